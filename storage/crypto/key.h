// Key: a secret of 256 bits that encrypts with AES-256-GCM and derives other keys.
//
// Each message gets a random nonce, so no counter has to survive crashes, backups or cloned
// machines. Random nonces are safe for 2^32 messages per key, so each file has its own derived key.
//
// Immutable and thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace grape::storage::crypto {

inline constexpr size_t kKeyBytes = 32;
inline constexpr size_t kNonceBytes = 12, kTagBytes = 16;

// What is stored with each encrypted message.
struct Seal {
    static constexpr size_t kBytes = kNonceBytes + kTagBytes;
    std::array<uint8_t, kNonceBytes> nonce = {};
    std::array<uint8_t, kTagBytes> tag = {};

    // These use the nonce, directly followed by the tag.
    static Seal load(const uint8_t* from);
    void store(uint8_t* to) const;
};

// Overwrites a secret with zeros.
void wipe(base::MutableBytes secret);

class Key {
  public:
    Key() = default;  // all zeros
    explicit Key(std::span<const uint8_t, kKeyBytes> bytes);
    Key(const Key&) = default;
    Key& operator=(const Key&) = default;
    ~Key() { wipe(bytes_); }

    static base::Result<Key> random();
    // Uses scrypt, which takes about 0.2 s and 32 MiB.
    static base::Result<Key> of_passphrase(std::string_view passphrase, base::Bytes salt);
    // Returns the HMAC-SHA-256 of `label`, followed by the numbers as u64.
    base::Result<Key> derive(std::string_view label, std::initializer_list<uint64_t> numbers) const;

    // These two work in place. `context` is authenticated, but not encrypted. decrypt() returns
    // Code::corrupt if the key, the data, the context or the seal differs; `data` is useless then.
    base::Result<Seal> encrypt(base::Bytes context, base::MutableBytes data) const;
    base::Status decrypt(base::Bytes context, base::MutableBytes data, Seal seal) const;

    base::Bytes bytes() const { return bytes_; }

  private:
    base::Status run_gcm(bool encrypts, base::Bytes context, base::MutableBytes data,
                         Seal& seal) const;

    std::array<uint8_t, kKeyBytes> bytes_ = {};
};

}  // namespace grape::storage::crypto
