#include "net/server/snapshots/checksum.h"

#include <openssl/evp.h>

#include <memory>
#include <new>
#include <utility>

namespace grape::net::server::snapshots {

using base::File;
using base::Result;
using base::Status;

namespace {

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

}  // namespace

Result<std::string> write_with_checksum(File& file,
                                        const std::function<Status(const Sink&)>& source) {
    Sha256 checksum;
    uint64_t size = 0;
    GRAPE_TRY(source([&](std::string_view part) {
        checksum.add(base::as_bytes(part));
        return file.write_at(std::exchange(size, size + part.size()), base::as_bytes(part));
    }));
    return checksum.finish();
}

std::string sha256_of(std::string_view bytes) {
    Sha256 checksum;
    checksum.add(base::as_bytes(bytes));
    return checksum.finish();
}

}  // namespace grape::net::server::snapshots
