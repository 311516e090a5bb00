#include "storage/crypto/libcrypto.h"

#include <atomic>
#include <memory>

#include "core/base/system/process.h"

namespace grape::storage::crypto {
namespace {

using base::Result;
using base::Status;

// Set once and never freed: threads of a database may still run while the process exits.
constinit std::atomic<const Libcrypto*> loaded_libcrypto{nullptr};

template <typename Function>
Status find_function(void* library, const char* name, Function*& function) {
    function = reinterpret_cast<Function*>(base::system::find_function(library, name));
    if (function != nullptr) return {};
    return Status::make_unsupported("encryption: ", base::system::libcrypto_name(),
                                    " has no function ", name);
}

Status find_algorithms(void* library, Libcrypto& out) {
    // Otherwise libcrypto would free its data in exit(), even while a database is open.
    constexpr uint64_t kNoExitHandler = 0x80000;
    int (*initialise)(uint64_t, const void*) = nullptr;
    const Libcrypto::Cipher* (*fetch_cipher)(void*, const char*, const char*) = nullptr;
    const Libcrypto::Digest* (*fetch_digest)(void*, const char*, const char*) = nullptr;
    GRAPE_TRY(find_function(library, "OPENSSL_init_crypto", initialise));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_fetch", fetch_cipher));
    GRAPE_TRY(find_function(library, "EVP_MD_fetch", fetch_digest));
    if (initialise(kNoExitHandler, nullptr) == 1) {
        out.aes_256_gcm = fetch_cipher(nullptr, "AES-256-GCM", nullptr);
        out.sha_256 = fetch_digest(nullptr, "SHA2-256", nullptr);
    }
    if (out.aes_256_gcm != nullptr && out.sha_256 != nullptr) return {};
    return Status::make_unsupported(
        "encryption: libcrypto does not provide AES-256-GCM and SHA-256");
}

Status open_libcrypto(Libcrypto& out) {
    if (!kHasEncryption) {
        return Status::make_unsupported(
            "encryption: this library was built without the option `encryption`");
    }
    void* const library = base::system::load_library(base::system::libcrypto_name());
    if (library == nullptr) {
        return Status::make_unsupported("encryption: cannot load ", base::system::libcrypto_name(),
                                        "; install OpenSSL 3");
    }
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_new", out.EVP_CIPHER_CTX_new));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_free", out.EVP_CIPHER_CTX_free));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_ctrl", out.EVP_CIPHER_CTX_ctrl));
    GRAPE_TRY(find_function(library, "EVP_CipherInit_ex2", out.EVP_CipherInit_ex2));
    GRAPE_TRY(find_function(library, "EVP_CipherUpdate", out.EVP_CipherUpdate));
    GRAPE_TRY(find_function(library, "EVP_CipherFinal_ex", out.EVP_CipherFinal_ex));
    GRAPE_TRY(find_function(library, "EVP_PBE_scrypt", out.EVP_PBE_scrypt));
    GRAPE_TRY(find_function(library, "HMAC", out.HMAC));
    return find_algorithms(library, out);
}

}  // namespace

Result<const Libcrypto*> load_libcrypto() {
    const Libcrypto* known = loaded_libcrypto.load(std::memory_order_acquire);
    if (known != nullptr) return known;
    auto opened = std::make_unique<Libcrypto>();
    GRAPE_TRY(open_libcrypto(*opened));
    if (!loaded_libcrypto.compare_exchange_strong(known, opened.get())) return known;
    return opened.release();
}

}  // namespace grape::storage::crypto
