#include "tools/grape/input/line_reader.h"

#include <algorithm>
#include <vector>

namespace grape::cli::input {

bool LineReader::fill() {
    if (ended_) return false;
    const bool is_first = !std::exchange(started_, true);
    if (is_first) text_.check_compression();
    buffer_.erase(0, begin_);
    begin_ = 0;
    const size_t there = buffer_.size();
    if (there > line_bytes_max_) {
        line_number_ = next_line_;
        throw wrong("is longer than ", line_bytes_max_ >> 20, " MiB");
    }
    buffer_.resize(there + kReadBytes);
    const size_t got = text_.read_some(buffer_.data() + there, kReadBytes);
    buffer_.resize(there + got);
    if (is_first) decoder_ = Decoder(encoding_of_start(buffer_));
    decoder_.convert(buffer_, there);
    if (is_first && buffer_.starts_with(kByteOrderMark)) buffer_.erase(0, kByteOrderMark.size());
    ended_ = got == 0;
    return !ended_ || buffer_.size() != there;
}

int LineReader::skip_spaces() {
    int next = peek(0);
    for (; next == ' ' || next == '\t' || next == '\r' || next == '\n'; next = peek(0)) take(1);
    if (next >= 0) line_number_ = next_line_;
    return next;
}

std::string_view LineReader::take(size_t size) {
    const std::string_view part = std::string_view(buffer_).substr(begin_, size);
    begin_ += size;
    next_line_ += static_cast<uint64_t>(std::ranges::count(part, '\n'));
    return part;
}

bool LineReader::read(char* out, size_t size) {
    size_t done = buffer_.copy(out, size, begin_);
    begin_ += done;
    for (size_t got = 1; done < size && got != 0; done += got)
        got = text_.read_some(out + done, size - done);
    return done == size;
}

bool LineReader::next(std::string_view& line) {
    size_t searched = 0;  // bytes after begin_ without a line end
    size_t end = std::string::npos;
    while (true) {
        end = buffer_.find('\n', begin_ + searched);
        if (end != std::string::npos) break;
        searched = buffer_.size() - begin_;
        if (!fill()) break;
    }
    if (end == std::string::npos && begin_ == buffer_.size()) return false;
    const size_t stop = end == std::string::npos ? buffer_.size() : end;
    line = std::string_view(buffer_).substr(begin_, stop - begin_);
    begin_ = end == std::string::npos ? stop : stop + 1;
    line_number_ = next_line_++;
    return true;
}

}  // namespace grape::cli::input
