#include "tools/grape/input/text_file.h"

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "tools/grape/input/file_format.h"
#include "tools/grape/support/program.h"

namespace grape::cli::input {
namespace {

constexpr size_t kInputBytes = 1u << 16;
constexpr int kGzipWindow = 15 + 16;  // largest window, with gzip header

// Copies the text to a new temporary file.
InputFile unpack(TextFile& text) {
    std::string path;
    base::system::command::OwnedHandle file;
    if (const int error = base::system::command::create_temporary(path, file))
        throw support::system_failure("cannot create", path, error);
    std::vector<char> buffer(kInputBytes);
    uint64_t size_bytes = 0;
    while (const size_t got = text.read_some(buffer.data(), buffer.size())) {
        if (const int error = base::system::command::write_all(file.get(), {buffer.data(), got}))
            throw support::system_failure("cannot write the temporary file", path, error);
        size_bytes += got;
    }
    return InputFile(text.file().path(), std::move(file), size_bytes);
}

// The program reads the file from its stdin.
std::vector<std::string> unpacker_of(const std::string& path) {
    const char* name = decompressor_of(path);
    if (name == nullptr) return {};
    if (support::has_python()) return support::python_words(path, {"unpack", name});
    return {name, "-dc"};
}

}  // namespace

TextFile::TextFile(const std::string& path, const std::vector<std::string>& program)
    : file_(path, program.empty() ? unpacker_of(path) : program),
      has_unpacker_(program.empty() && decompressor_of(path) != nullptr) {}

TextFile::~TextFile() {
    if (state_ == State::gzip) ::inflateEnd(&stream_);
}

// Reads more input after the rest that is not yet used. Returns false at the end of the file.
bool TextFile::fill() {
    input_.erase(input_.begin(), input_.end() - static_cast<std::ptrdiff_t>(stream_.avail_in));
    const size_t left = input_.size();
    input_.resize(left + kInputBytes);
    const size_t got = file_.read_some(input_.data() + left, kInputBytes);
    input_.resize(left + got);
    bytes_read_ += got;
    stream_.next_in = reinterpret_cast<Bytef*>(input_.data());
    stream_.avail_in = static_cast<uInt>(input_.size());
    return got > 0;
}

void TextFile::open() {
    while (stream_.avail_in < 2 && fill()) {
    }
    const bool compressed =
        stream_.avail_in >= 2 && stream_.next_in[0] == 0x1F && stream_.next_in[1] == 0x8B;
    state_ = compressed ? State::gzip : State::plain;
    if (compressed && ::inflateInit2(&stream_, kGzipWindow) != Z_OK) throw std::bad_alloc();
}

bool TextFile::is_gzip() {
    if (state_ == State::unknown) open();
    return state_ == State::gzip;
}

void TextFile::check_compression() {
    if (!has_unpacker_ && !is_gzip()) return;
    if (!file_.can_reopen()) return unpacked_.reset(new InputFile(unpack(*this)));
    std::vector<char> unused(kReadBytes);
    for (TextFile whole(file_.path()); whole.read_some(unused.data(), unused.size()) != 0;) {
    }
}

size_t TextFile::read_some(char* out, size_t bytes) {
    if (unpacked_ != nullptr) return unpacked_->read_some(out, bytes);
    if (is_gzip()) return decompress(out, bytes);
    if (stream_.avail_in == 0 && !fill()) return 0;
    const size_t taken = std::min<size_t>(bytes, stream_.avail_in);
    std::memcpy(out, stream_.next_in, taken);
    stream_.next_in += taken;
    stream_.avail_in -= static_cast<uInt>(taken);
    return taken;
}

size_t TextFile::decompress(char* out, size_t bytes) {
    stream_.next_out = reinterpret_cast<Bytef*>(out);
    stream_.avail_out = static_cast<uInt>(bytes);
    while (stream_.avail_out == bytes) {
        if (stream_.avail_in == 0 && !fill()) {
            if (in_member_) throw file_.wrong("is cut off: incomplete gzip data");
            return 0;
        }
        in_member_ = true;
        const int result = ::inflate(&stream_, Z_NO_FLUSH);
        if (result == Z_MEM_ERROR) throw std::bad_alloc();
        if (result == Z_STREAM_END) {
            in_member_ = false;
            ::inflateReset(&stream_);
        } else if (result != Z_OK && result != Z_BUF_ERROR) {
            throw file_.wrong("invalid gzip data");
        }
    }
    return bytes - stream_.avail_out;
}

InputFile open_unpacked(const std::string& path) {
    TextFile packed(path);
    if (packed.file().is_regular() && !packed.is_gzip()) return InputFile(path);
    return unpack(packed);
}

}  // namespace grape::cli::input
