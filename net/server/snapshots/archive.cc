#include "net/server/snapshots/archive.h"

#include <archive.h>
#include <archive_entry.h>
#include <openssl/evp.h>

#include <algorithm>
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
        std::vector<uint8_t> block;
        for (uint64_t offset = 0; offset < size; offset += block.size()) {
            block.resize(static_cast<size_t>(std::min<uint64_t>(kBlockBytes, size - offset)));
            GRAPE_TRY(file.read_at(offset, block));
            GRAPE_TRY(check(archive_write_data(archive_.get(), block.data(), block.size())));
        }
        return {};
    }

    File file_;
    uint64_t size_bytes_ = 0;
    Sha256 checksum_;
    Status failure_;
    // The last member, because its destructor may still call write_block().
    const std::unique_ptr<archive, int (*)(archive*)> archive_{archive_write_new(),
                                                               archive_write_free};
};

}  // namespace

Result<std::string> write_archive(const std::string& directory, const std::string& path) {
    GRAPE_ASSIGN(File file, File::open(path, File::Mode::create, nullptr));
    return ArchiveWriter(std::move(file)).write(directory);
}

std::string sha256_of(std::string_view bytes) {
    Sha256 checksum;
    checksum.add(base::as_bytes(bytes));
    return checksum.finish();
}

}  // namespace grape::net::server::snapshots
