#include "tools/grape/transfer/export_file.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include <new>

#include "tools/grape/support/failure.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {

ExportFile::ExportFile(const std::string& path) : path_(path) {
    if (path_ == "-") {
        path_ = "stdout";
        descriptor_ = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
    } else {
        if (::access(path_.c_str(), F_OK) == 0) {
            throw support::Failure(support::Exit::exists,
                                   support::cat(path_, ": the file exists; delete it first"));
        }
        part_path_ = path_ + ".part";
        descriptor_ = ::open(part_path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
        if (descriptor_ < 0 && errno == EEXIST) {
            throw support::Failure(support::Exit::exists,
                                   support::cat(part_path_, ": the file exists; delete it first"));
        }
    }
    if (descriptor_ < 0) throw support::system_failure("cannot create", path_, errno);
    // The mode T writes plain text. Level 1 is four times as fast as the default, and the files are
    // a quarter larger. gzclose() closes only the copy of the descriptor.
    const int copy = ::fcntl(descriptor_, F_DUPFD_CLOEXEC, 0);
    stream_ = ::gzdopen(copy, path_.ends_with(".gz") ? "wb1" : "wbT");
    if (stream_ == nullptr) throw std::bad_alloc();
}

ExportFile::~ExportFile() {
    if (stream_ != nullptr) ::gzclose(stream_);
    ::close(descriptor_);
    if (!part_path_.empty()) ::unlink(part_path_.c_str());
}

void ExportFile::fail() {
    throw support::system_failure("cannot write to", path_, errno);
}

void ExportFile::write(std::string_view text) {
    if (text.empty()) return;
    errno = EIO;  // zlib does not set it for errors of its own
    if (::gzwrite(stream_, text.data(), static_cast<unsigned>(text.size())) <= 0) fail();
}

void ExportFile::line(std::string_view text) {
    write(text);
    write("\n");
}

void ExportFile::finish() {
    errno = EIO;
    const int closed = ::gzclose(stream_);
    stream_ = nullptr;
    if (closed != Z_OK) fail();
    if (part_path_.empty()) return;
    if (::fsync(descriptor_) != 0) fail();
    if (::rename(part_path_.c_str(), path_.c_str()) != 0) fail();
    part_path_.clear();
}

}  // namespace grape::cli::transfer
