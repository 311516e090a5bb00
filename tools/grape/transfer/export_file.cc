#include "tools/grape/transfer/export_file.h"

#include <array>
#include <cerrno>
#include <new>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {
namespace {

constexpr size_t kWriteBytes = 1u << 16;
// Level 1 is four times as fast as the default, and the files are a quarter larger.
constexpr int kGzipLevel = 1;
constexpr int kGzipWindow = 15 + 16;  // largest window, with gzip header
constexpr int kGzipMemoryLevel = 8;   // the default

base::system::Name name_of_file(const std::string& path) {
    return {base::system::kNoHandle, path.c_str()};
}

support::Failure file_exists(const std::string& path) {
    return {support::Exit::exists, support::cat(path, ": the file exists; delete it first")};
}

}  // namespace

ExportFile::ExportFile(const std::string& path, const std::string& database)
    : path_(path == "-" ? "stdout" : path), is_gzip_(path.ends_with(".gz")) {
    if (path == "-") return;
    if (check_right(name_of_file(path_), base::system::Right::none) == 0) throw file_exists(path_);
    part_path_ = path_ + ".part";
    if (support::lowered(path).ends_with(".parquet")) {
        converter_ = support::python_words(path + ": Parquet", {"parquet", part_path_});
        std::string name;
        if (const int error = create_temporary(name, lines_))
            throw support::system_failure("cannot create", name, error);
    }
    const int error = create_output(
        part_path_, base::system::command::IfExists::fail, part_,
        base::system::Permissions::of_copy(name_of_file(database), name_of_file(part_path_)));
    if (error == EEXIST) throw file_exists(part_path_);
    if (error != 0) throw support::system_failure("cannot create", path_, error);
    if (is_gzip_ && deflateInit2(&stream_, kGzipLevel, Z_DEFLATED, kGzipWindow, kGzipMemoryLevel,
                                 Z_DEFAULT_STRATEGY) != Z_OK) {
        delete_part();
        throw std::bad_alloc();
    }
}

ExportFile::~ExportFile() {
    if (is_gzip_) ::deflateEnd(&stream_);
    if (!part_path_.empty()) delete_part();
}

// Windows may refuse to delete or rename a file that is open.
void ExportFile::delete_part() {
    part_.reset();
    base::system::remove_file(name_of_file(part_path_));
}

void ExportFile::check(int error) const {
    if (error != 0) throw support::system_failure("cannot write to", path_, error);
}

void ExportFile::write(std::string_view bytes) {
    const base::system::Handle target = part_path_.empty()
                                            ? handle_of(base::system::command::Stream::output)
                                        : converter_.empty() ? part_.get()
                                                             : lines_.get();
    check(base::system::command::write_all(target, bytes));
}

void ExportFile::write_waiting(bool is_last) {
    if (is_gzip_) {
        stream_.next_in = reinterpret_cast<Bytef*>(waiting_.data());
        stream_.avail_in = static_cast<uInt>(waiting_.size());
        std::array<char, kWriteBytes> packed;
        do {  // zlib has finished when it leaves room
            stream_.next_out = reinterpret_cast<Bytef*>(packed.data());
            stream_.avail_out = kWriteBytes;
            if (::deflate(&stream_, is_last ? Z_FINISH : Z_NO_FLUSH) == Z_STREAM_ERROR) check(EIO);
            write({packed.data(), packed.size() - stream_.avail_out});
        } while (stream_.avail_out == 0);
    } else {
        write(waiting_);
    }
    waiting_.clear();
}

void ExportFile::line(std::string_view text) {
    waiting_.append(text).append("\n");
    if (waiting_.size() >= kWriteBytes) write_waiting(false);
}

// The converter goes back to the beginning of its input.
void ExportFile::convert() {
    part_.reset();  // Windows may not let another program write to it
    const std::optional<std::string> problem = support::run_program(converter_, lines_.get());
    if (problem != "")
        throw support::Failure(
            support::Exit::io,
            support::cat(path_, ": ", support::trimmed(problem.value_or("cannot be written"))));
}

void ExportFile::finish() {
    write_waiting(true);
    if (part_path_.empty()) return;
    converter_.empty() ? check(base::system::sync(part_.get())) : convert();
    part_.reset();
    check(base::system::rename(name_of_file(part_path_), name_of_file(path_)));
    part_path_.clear();
}

}  // namespace grape::cli::transfer
