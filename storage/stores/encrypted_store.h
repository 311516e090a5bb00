// Encrypts payloads, pending vectors and change feeds with the key of their collection, before the
// store encrypts its files with its own key. LevelDB keeps deleted values for an unknown time; this
// makes them unreadable as soon as the collection's key is destroyed.
//
// A collection can have more than 2^32 values in its life. After 2^40, two of them have the same
// nonce with a probability of 2^-17. That would weaken only this layer, not the one of the files.
//
// Thread-safe.
#pragma once

#include <memory>

#include "storage/crypto/keyring.h"
#include "storage/store.h"

namespace grape::storage::stores {

std::unique_ptr<Store> make_encrypted_store(std::unique_ptr<Store> store,
                                            std::shared_ptr<const crypto::Keyring> keys);

// Decrypts a value of the underlying store in place. The values of a collection without a key
// become empty: only garbage collection and `verify` still visit them.
base::Status decrypt_value(const crypto::Keyring& keys, std::string_view key, std::string& value);

}  // namespace grape::storage::stores
