// The master key encrypts the file KEYS. It is computed from the key that the user names, and from
// a random salt in that file. The user's key has one of these forms (docs/encryption.md):
//
//   passphrase:TEXT
//   file:PATH          32 bytes, or 64 hexadecimal digits
//   pkcs11:ATTRIBUTES  an AES key in a token
//
// Error messages never contain a passphrase or a PIN. Thread-safe.
#pragma once

#include <array>
#include <string_view>

#include "storage/crypto/key.h"

namespace grape::storage::crypto {

struct MasterKey {
    using Salt = std::array<uint8_t, kKeyBytes>;
    Salt salt = {};
    Key key;

    // Returns Code::invalid if `user_key` is malformed, and Code::key if it is not available.
    static base::Result<MasterKey> of(std::string_view user_key, const Salt& salt);
    // The same with a new salt.
    static base::Result<MasterKey> create(std::string_view user_key);
};

// Returns the contents of a small file with a key or a PIN. Follows symbolic links, because
// container platforms provide secrets in this way.
base::Result<std::string> read_secret(const std::string& path);

}  // namespace grape::storage::crypto
