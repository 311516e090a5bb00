#include "tools/grape/input/line_reader.h"

#include <algorithm>
#include <vector>

namespace grape::cli::input {

bool LineReader::fill() {
    if (ended_) return false;
    // The checksum of gzip data is at its end, so read the whole file before using any line.
    if (line_number_ == 0 && buffer_.empty() && text_.is_gzip()) (void)count();
    buffer_.erase(0, begin_);
    begin_ = 0;
    const size_t there = buffer_.size();
    buffer_.resize(there + kReadBytes);
    const size_t got = text_.read_some(buffer_.data() + there, kReadBytes);
    buffer_.resize(there + got);
    ended_ = got == 0;
    return !ended_;
}

bool LineReader::next(std::string_view& line) {
    size_t searched = 0;  // bytes after begin_ without a line end
    size_t end = std::string::npos;
    while (true) {
        end = buffer_.find('\n', begin_ + searched);
        if (end != std::string::npos) break;
        searched = buffer_.size() - begin_;
        if (searched > line_bytes_max_) {
            ++line_number_;
            throw wrong("is longer than ", line_bytes_max_ >> 20, " MiB");
        }
        if (!fill()) break;
    }
    if (end == std::string::npos && begin_ == buffer_.size()) return false;
    const size_t stop = end == std::string::npos ? buffer_.size() : end;
    line = std::string_view(buffer_).substr(begin_, stop - begin_);
    begin_ = end == std::string::npos ? stop : stop + 1;
    if (++line_number_ == 1 && line.starts_with(kByteOrderMark)) {
        line.remove_prefix(kByteOrderMark.size());
    }
    return true;
}

std::optional<uint64_t> LineReader::count() const {
    if (!file().is_regular()) return std::nullopt;
    TextFile file(this->file().path());
    std::vector<char> buffer(kReadBytes);
    uint64_t lines = 0;
    char last = '\n';
    while (const size_t got = file.read_some(buffer.data(), buffer.size())) {
        lines += static_cast<uint64_t>(
            std::count(buffer.begin(), buffer.begin() + static_cast<std::ptrdiff_t>(got), '\n'));
        last = buffer[got - 1];
    }
    return lines + (last == '\n' ? 0 : 1);
}

}  // namespace grape::cli::input
