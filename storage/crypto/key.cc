#include "storage/crypto/key.h"

#include <string.h>

#include <algorithm>
#include <memory>

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/crypto/libcrypto.h"

namespace grape::storage::crypto {

using base::Bytes;
using base::MutableBytes;
using base::Result;
using base::Status;

Seal Seal::load(const uint8_t* from) {
    Seal seal;
    std::copy_n(from, kNonceBytes, seal.nonce.begin());
    std::copy_n(from + kNonceBytes, kTagBytes, seal.tag.begin());
    return seal;
}

void Seal::store(uint8_t* to) const {
    std::copy(tag.begin(), tag.end(), std::copy(nonce.begin(), nonce.end(), to));
}

void wipe(MutableBytes secret) {
    std::fill(secret.begin(), secret.end(), 0);
    // Otherwise the compiler may drop writes that nothing reads.
    __asm__ __volatile__("" : : "r"(secret.data()) : "memory");
}

Key::Key(std::span<const uint8_t, kKeyBytes> bytes) {
    std::copy(bytes.begin(), bytes.end(), bytes_.begin());
}

Result<Key> Key::random() {
    Key key;
    GRAPE_TRY(base::fill_randomly(key.bytes_));
    return key;
}

Result<Key> Key::of_passphrase(std::string_view passphrase, Bytes salt) {
    // These are part of the file format.
    constexpr uint64_t kCost = 1u << 15, kBlockSize = 8, kRuns = 3;
    constexpr uint64_t kMemoryMax = 64u << 20;
    GRAPE_ASSIGN(const LibcryptoUse library, load_libcrypto());
    Key key;
    const int done =
        library->EVP_PBE_scrypt(passphrase.data(), passphrase.size(), salt.data(), salt.size(),
                                kCost, kBlockSize, kRuns, kMemoryMax, key.bytes_.data(), kKeyBytes);
    if (done == 1) return key;
    return Status::make_nomem(
        "key: scrypt failed; it needs 32 MiB and is not allowed in FIPS mode");
}

Result<Key> Key::derive(std::string_view label, std::initializer_list<uint64_t> numbers) const {
    GRAPE_ASSIGN(const LibcryptoUse library, load_libcrypto());
    std::string message(label);
    for (const uint64_t number : numbers) base::append_le(message, number);
    Key key;
    const uint8_t* const done =
        library->HMAC(library->sha_256, bytes_.data(), kKeyBytes, base::as_bytes(message).data(),
                      message.size(), key.bytes_.data(), nullptr);
    if (done == nullptr) return base::out_of_memory();
    return key;
}

// With valid arguments, libcrypto fails only if it has no memory.
Status Key::run_gcm(bool encrypts, Bytes context, MutableBytes data, Seal& seal) const {
    constexpr size_t kPieceBytes = 1u << 30;  // libcrypto's sizes have the type int
    GRAPE_ASSIGN(const LibcryptoUse library, load_libcrypto());
    const std::unique_ptr<Libcrypto::Context, void (*)(Libcrypto::Context*)> owner(
        library->EVP_CIPHER_CTX_new(), library->EVP_CIPHER_CTX_free);
    Libcrypto::Context* const gcm = owner.get();
    int size = 0;
    bool works = gcm != nullptr &&
                 library->EVP_CipherInit_ex2(gcm, library->aes_256_gcm, bytes_.data(),
                                             seal.nonce.data(), encrypts ? 1 : 0, nullptr) == 1 &&
                 library->EVP_CipherUpdate(gcm, nullptr, &size, context.data(),
                                           static_cast<int>(context.size())) == 1;
    while (works && !data.empty()) {
        const size_t piece = std::min(data.size(), kPieceBytes);
        works = library->EVP_CipherUpdate(gcm, data.data(), &size, data.data(),
                                          static_cast<int>(piece)) == 1;
        data = data.subspan(piece);
    }
    const auto pass_tag = [&](int direction) {
        return library->EVP_CIPHER_CTX_ctrl(gcm, direction, kTagBytes, seal.tag.data()) == 1;
    };
    uint8_t rest[kTagBytes];  // GCM leaves it empty
    if (!works || (!encrypts && !pass_tag(Libcrypto::kSetTag))) return base::out_of_memory();
    const bool ended = library->EVP_CipherFinal_ex(gcm, rest, &size) == 1;
    if (!encrypts) return ended ? Status() : Status::make_corrupt("authentication failed");
    return ended && pass_tag(Libcrypto::kGetTag) ? Status() : base::out_of_memory();
}

Result<Seal> Key::encrypt(Bytes context, MutableBytes data) const {
    Seal seal;
    GRAPE_TRY(base::fill_randomly(seal.nonce));
    GRAPE_TRY(run_gcm(true, context, data, seal));
    return seal;
}

Status Key::decrypt(Bytes context, MutableBytes data, Seal seal) const {
    return run_gcm(false, context, data, seal);
}

}  // namespace grape::storage::crypto
