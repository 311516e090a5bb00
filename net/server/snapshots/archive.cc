#include "net/server/snapshots/archive.h"

#include <archive.h>
#include <archive_entry.h>
#include <openssl/evp.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <memory>
#include <new>
#include <vector>

#include "core/base/clock.h"
#include "core/base/file.h"

namespace grape::net::server::snapshots {

using base::File;
using base::Result;
using base::Status;

namespace {

constexpr size_t kBlockBytes = 256u << 10;
constexpr std::string_view kFolders[] = {"store", "files"};

class Sha256 {
  public:
    Sha256() {
        if (state_ == nullptr || EVP_DigestInit_ex(state_.get(), EVP_sha256(), nullptr) != 1) {
            throw std::bad_alloc();
        }
    }
    void add(base::Bytes bytes) { EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size()); }
    std::string finish() {
        unsigned char digest[32];
        EVP_DigestFinal_ex(state_.get(), digest, nullptr);
        std::string text;
        for (const unsigned char byte : digest) {
            text += base::cat("0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]);
        }
        return text;
    }

  private:
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state_{EVP_MD_CTX_new(),
                                                                    EVP_MD_CTX_free};
};

class ArchiveWriter {
  public:
    explicit ArchiveWriter(File file) : file_(std::move(file)) {}

    Result<std::string> write(const std::string& directory) {
        if (archive_ == nullptr) return Status::make_nomem("snapshot: not enough memory");
        GRAPE_TRY(check(archive_write_set_format_pax_restricted(archive_.get())));
        GRAPE_TRY(check(archive_write_set_bytes_per_block(archive_.get(), kBlockBytes)));
        GRAPE_TRY(check(archive_write_set_bytes_in_last_block(archive_.get(), 1)));
        GRAPE_TRY(check(archive_write_open(archive_.get(), this, nullptr, write_block, nullptr)));
        GRAPE_TRY(add_directory(directory, ""));
        GRAPE_TRY(check(archive_write_close(archive_.get())));
        GRAPE_TRY(file_.sync());
        return checksum_.finish();
    }

  private:
    static la_ssize_t write_block(archive*, void* writer, const void* data, size_t size) {
        auto& self = *static_cast<ArchiveWriter*>(writer);
        const base::Bytes bytes(static_cast<const uint8_t*>(data), size);
        if (self.failure_.ok()) self.failure_ = self.file_.write_at(self.size_bytes_, bytes);
        self.size_bytes_ += size;
        self.checksum_.add(bytes);
        return self.failure_.ok() ? static_cast<la_ssize_t>(size) : -1;
    }

    Status check(la_ssize_t result) const {
        if (!failure_.ok() || result >= 0) return failure_;
        const char* text = archive_error_string(archive_.get());
        return Status::make_io(file_.path(), ": ", text != nullptr ? text : "cannot be written");
    }

    Status add_header(const std::string& name, mode_t mode, uint64_t size_bytes) {
        const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                             archive_entry_free);
        if (entry == nullptr) return Status::make_nomem("snapshot: not enough memory");
        archive_entry_set_pathname(entry.get(), name.c_str());
        archive_entry_set_mode(entry.get(), mode);
        archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size_bytes));
        archive_entry_set_mtime(entry.get(),
                                static_cast<time_t>(base::Clock::system().wall_ms() / 1000), 0);
        return check(archive_write_header(archive_.get(), entry.get()));
    }

    // `prefix` is the name of the directory in the archive.
    Status add_directory(const std::string& directory, const std::string& prefix) {
        GRAPE_ASSIGN(const auto names, base::list_directory(directory, nullptr));
        for (const std::string& name : names) {
            const std::string path = base::cat(directory, "/", name);
            std::error_code ignored;  // add_file() reports it
            if (std::filesystem::is_directory(path, ignored)) {
                GRAPE_TRY(add_header(prefix + name, AE_IFDIR | 0700, 0));
                GRAPE_TRY(add_directory(path, base::cat(prefix, name, "/")));
            } else {
                GRAPE_TRY(add_file(path, prefix + name));
            }
        }
        return {};
    }

    Status add_file(const std::string& path, const std::string& name) {
        GRAPE_ASSIGN(const File file, File::open(path, File::Mode::read, nullptr));
        GRAPE_ASSIGN(const uint64_t size, file.size());
        GRAPE_TRY(add_header(name, AE_IFREG | 0600, size));
        return read_parts(file, [this](std::string_view part) {
            return check(archive_write_data(archive_.get(), part.data(), part.size()));
        });
    }

    File file_;
    uint64_t size_bytes_ = 0;
    Sha256 checksum_;
    Status failure_;
    // The last member, because its destructor may still call write_block().
    const std::unique_ptr<archive, int (*)(archive*)> archive_{archive_write_new(),
                                                               archive_write_free};
};

// Whether the name is that of a file at the top of a database, or in one of its folders.
bool is_database_file(std::string_view name) {
    for (const std::string_view folder : kFolders) {
        if (!name.starts_with(base::cat(folder, '/'))) continue;
        name.remove_prefix(folder.size() + 1);
        break;
    }
    const auto is_plain = [](unsigned char each) {
        return std::isalnum(each) != 0 || each == '.' || each == '-';
    };
    return !name.empty() && name.size() <= 64 && name.front() != '.' &&
           std::ranges::all_of(name, is_plain);
}

class ArchiveReader {
  public:
    Status unpack(const File& file, const std::string& directory) {
        if (archive_ == nullptr) return Status::make_nomem("snapshot: not enough memory");
        GRAPE_ASSIGN(bytes_left_, file.size());
        GRAPE_TRY(check(archive_read_support_format_tar(archive_.get())));
        GRAPE_TRY(check(archive_read_open_fd(archive_.get(), file.descriptor(), kBlockBytes)));
        GRAPE_TRY(base::make_new_directory(directory, nullptr));
        for (const std::string_view folder : kFolders) {
            GRAPE_TRY(base::make_new_directory(base::cat(directory, '/', folder), nullptr));
        }
        for (archive_entry* entry = nullptr;;) {
            const int result = archive_read_next_header(archive_.get(), &entry);
            if (result == ARCHIVE_EOF) return {};
            GRAPE_TRY(check(result));
            if (archive_entry_filetype(entry) != AE_IFDIR) GRAPE_TRY(unpack_file(entry, directory));
        }
    }

  private:
    Status check(la_ssize_t result) const {
        if (result >= 0) return {};
        const char* text = archive_error_string(archive_.get());
        return Status::make_invalid("snapshot: not a complete tar file: ",
                                    text != nullptr ? text : "damaged");
    }

    Status unpack_file(archive_entry* entry, const std::string& directory) {
        const char* const given = archive_entry_pathname(entry);
        std::string_view name = given != nullptr ? given : "";
        if (name.starts_with("./")) name.remove_prefix(2);
        if (archive_entry_filetype(entry) != AE_IFREG || archive_entry_hardlink(entry) != nullptr ||
            !is_database_file(name)) {
            return Status::make_invalid("snapshot: '", name.substr(0, 100),
                                        "' is not a file of a Grape database");
        }
        GRAPE_ASSIGN(File file,
                     File::open(base::cat(directory, '/', name), File::Mode::create, nullptr));
        for (uint64_t offset = 0;;) {
            const la_ssize_t result =
                archive_read_data(archive_.get(), block_.data(), block_.size());
            if (result <= 0) return check(result);
            const auto size = static_cast<size_t>(result);
            // Sparse files could fill the disk.
            if (size > bytes_left_)
                return Status::make_invalid("snapshot: the files are larger than their archive");
            bytes_left_ -= size;
            GRAPE_TRY(file.write_at(offset, base::Bytes(block_.data(), size)));
            offset += size;
        }
    }

    uint64_t bytes_left_ = 0;
    std::vector<uint8_t> block_ = std::vector<uint8_t>(kBlockBytes);
    const std::unique_ptr<archive, int (*)(archive*)> archive_{archive_read_new(),
                                                               archive_read_free};
};

}  // namespace

Status unpack_archive(const File& file, const std::string& directory) {
    return ArchiveReader().unpack(file, directory);
}

Status read_parts(const File& file, const Sink& sink) {
    GRAPE_ASSIGN(const uint64_t size, file.size());
    std::vector<uint8_t> block;
    for (uint64_t offset = 0; offset < size; offset += block.size()) {
        block.resize(static_cast<size_t>(std::min<uint64_t>(kBlockBytes, size - offset)));
        GRAPE_TRY(file.read_at(offset, block));
        GRAPE_TRY(sink(base::as_text(block)));
    }
    return {};
}

Result<std::string> sha256_of(const File& file) {
    Sha256 checksum;
    GRAPE_TRY(read_parts(file, [&checksum](std::string_view part) {
        checksum.add(base::as_bytes(part));
        return Status();
    }));
    return checksum.finish();
}

Result<std::string> write_archive(const std::string& directory, const base::Path& path) {
    GRAPE_ASSIGN(File file, File::open(path, File::Mode::create, nullptr));
    return ArchiveWriter(std::move(file)).write(directory);
}

std::string sha256_of(std::string_view bytes) {
    Sha256 checksum;
    checksum.add(base::as_bytes(bytes));
    return checksum.finish();
}

}  // namespace grape::net::server::snapshots
