// Computes a master key with an AES key that stays in a PKCS#11 token, such as a hardware security
// module. The token is used only during this call. Thread-safe.
#pragma once

#include <string_view>

#include "storage/crypto/key.h"

namespace grape::storage::crypto {

// Lets the token encrypt `salt` with AES-CBC and an initial vector of zeros. `uri` is a URI of RFC
// 7512 without its scheme, for example
// "token=db;object=main?module-path=/lib/p11.so&pin-value=1234".
base::Result<Key> key_of_token(std::string_view uri, std::span<const uint8_t, kKeyBytes> salt);

}  // namespace grape::storage::crypto
