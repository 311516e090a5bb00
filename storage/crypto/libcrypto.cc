#include "storage/crypto/libcrypto.h"

#include <atomic>
#include <memory>
#include <thread>

#include "core/base/system/process.h"

namespace grape::storage::crypto {
namespace {

using base::Result;
using base::Status;

// Set once and never freed: threads of a database may still run while the process exits.
constinit std::atomic<const Libcrypto*> loaded_libcrypto{nullptr};
constinit std::atomic<uint32_t> libcrypto_uses = 0;
constinit std::atomic<bool> libcrypto_has_ended = false;

// The wait has a limit, because a forked child inherits the uses of threads that it does not have.
void end_libcrypto() {
    libcrypto_has_ended = true;
    const uint64_t end_us = base::system::monotonic_us() + 2'000'000;
    while (libcrypto_uses != 0 && base::system::monotonic_us() < end_us) std::this_thread::yield();
}

template <typename Function>
Status find_function(void* library, const char* name, Function*& function) {
    function = reinterpret_cast<Function*>(base::system::find_function(library, name));
    if (function != nullptr) return {};
    return Status::make_unsupported("encryption: ", base::system::libcrypto_name(),
                                    " has no function ", name);
}

Status find_algorithms(void* library, Libcrypto& out) {
    // Otherwise libcrypto would free its data in exit(), even while a database is open. It
    // has no effect if the program has used libcrypto first.
    constexpr uint64_t kNoExitHandler = 0x80000;
    int (*initialise)(uint64_t, const void*) = nullptr;
    const Libcrypto::Cipher* (*fetch_cipher)(void*, const char*, const char*) = nullptr;
    const Libcrypto::Digest* (*fetch_digest)(void*, const char*, const char*) = nullptr;
    int (*before_cleanup)(void (*)()) = nullptr;
    GRAPE_TRY(find_function(library, "OPENSSL_atexit", before_cleanup));
    GRAPE_TRY(find_function(library, "OPENSSL_init_crypto", initialise));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_fetch", fetch_cipher));
    GRAPE_TRY(find_function(library, "EVP_MD_fetch", fetch_digest));
    if (initialise(kNoExitHandler, nullptr) == 1) {
        // OPENSSL_atexit() is not thread-safe.
        static constinit std::atomic<bool> is_registered = false;
        if (!is_registered.exchange(true)) before_cleanup(end_libcrypto);
        out.aes_256_gcm = fetch_cipher(nullptr, "AES-256-GCM", nullptr);
        out.sha_256 = fetch_digest(nullptr, "SHA2-256", nullptr);
    }
    if (out.aes_256_gcm != nullptr && out.sha_256 != nullptr) return {};
    return Status::make_unsupported(
        "encryption: libcrypto does not provide AES-256-GCM and SHA-256");
}

Status find_functions(void* library, Libcrypto& out) {
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_new", out.EVP_CIPHER_CTX_new));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_free", out.EVP_CIPHER_CTX_free));
    GRAPE_TRY(find_function(library, "EVP_CIPHER_CTX_ctrl", out.EVP_CIPHER_CTX_ctrl));
    GRAPE_TRY(find_function(library, "EVP_CipherInit_ex2", out.EVP_CipherInit_ex2));
    GRAPE_TRY(find_function(library, "EVP_CipherUpdate", out.EVP_CipherUpdate));
    GRAPE_TRY(find_function(library, "EVP_CipherFinal_ex", out.EVP_CipherFinal_ex));
    GRAPE_TRY(find_function(library, "EVP_PBE_scrypt", out.EVP_PBE_scrypt));
    GRAPE_TRY(find_function(library, "EVP_Q_digest", out.EVP_Q_digest));
    GRAPE_TRY(find_function(library, "HMAC", out.HMAC));
    return find_algorithms(library, out);
}

Status open_libcrypto(Libcrypto& out) {
    if (!kHasEncryption) {
        return Status::make_unsupported(
            "encryption: this library was built without the option `encryption`");
    }
    // Some programs, such as Node.js, export an OpenSSL of their own. The system's would call parts
    // of that one, and crash.
    void* const program = base::system::load_library(nullptr);
    if (program != nullptr && find_functions(program, out).ok()) return {};
    void* const library = base::system::load_library(base::system::libcrypto_name());
    if (library == nullptr) {
        return Status::make_unsupported("encryption: cannot load ", base::system::libcrypto_name(),
                                        "; install OpenSSL 3");
    }
    return find_functions(library, out);
}

Result<const Libcrypto*> load_once() {
    const Libcrypto* known = loaded_libcrypto.load(std::memory_order_acquire);
    if (known != nullptr) return known;
    auto opened = std::make_unique<Libcrypto>();
    GRAPE_TRY(open_libcrypto(*opened));
    if (!loaded_libcrypto.compare_exchange_strong(known, opened.get())) return known;
    return opened.release();
}

}  // namespace

void EndUse::operator()(const Libcrypto*) const {
    --libcrypto_uses;
}

Result<LibcryptoUse> load_libcrypto() {
    GRAPE_ASSIGN(const Libcrypto* library, load_once());
    ++libcrypto_uses;
    LibcryptoUse use(library);
    if (libcrypto_has_ended)
        return Status::make_io("encryption: the program has shut OpenSSL down");
    return use;
}

}  // namespace grape::storage::crypto
