// The functions of OpenSSL's libcrypto that Grape uses. The library is loaded when the first key is
// needed, so Grape neither builds nor runs against it otherwise. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "core/base/result.h"

namespace grape::storage::crypto {

#ifdef GRAPE_WITHOUT_ENCRYPTION
inline constexpr bool kHasEncryption = false;
#else
inline constexpr bool kHasEncryption = true;
#endif

// Each function has the name and the arguments that it has in OpenSSL 3.
struct Libcrypto {
    struct Context;
    struct Cipher;
    struct Digest;
    static constexpr int kGetTag = 0x10, kSetTag = 0x11;  // for EVP_CIPHER_CTX_ctrl()

    Context* (*EVP_CIPHER_CTX_new)();
    void (*EVP_CIPHER_CTX_free)(Context*);
    int (*EVP_CIPHER_CTX_ctrl)(Context*, int type, int size, void* data);
    int (*EVP_CipherInit_ex2)(Context*, const Cipher*, const uint8_t* key, const uint8_t* nonce,
                              int encrypts, const void* parameters);
    int (*EVP_CipherUpdate)(Context*, uint8_t* out, int* out_size, const uint8_t* in, int in_size);
    int (*EVP_CipherFinal_ex)(Context*, uint8_t* out, int* out_size);
    int (*EVP_PBE_scrypt)(const char* passphrase, size_t passphrase_size, const uint8_t* salt,
                          size_t salt_size, uint64_t n, uint64_t r, uint64_t p, uint64_t memory_max,
                          uint8_t* key, size_t key_size);
    int (*EVP_Q_digest)(void* context, const char* name, const char* properties, const void* data,
                        size_t data_size, uint8_t* out, size_t* out_size);
    uint8_t* (*HMAC)(const Digest*, const void* key, int key_size, const uint8_t* data,
                     size_t data_size, uint8_t* out, unsigned* out_size);

    const Cipher* aes_256_gcm;
    const Digest* sha_256;
};

// OpenSSL's cleanup, which exit() may run, waits up to two seconds for all LibcryptoUse objects.
struct EndUse {
    void operator()(const Libcrypto* library) const;
};
using LibcryptoUse = std::unique_ptr<const Libcrypto, EndUse>;

// Returns Code::unsupported if libcrypto is not installed, or without kHasEncryption, and Code::io
// after libcrypto has freed its data.
base::Result<LibcryptoUse> load_libcrypto();

}  // namespace grape::storage::crypto
