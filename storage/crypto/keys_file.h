// Reads and writes the file KEYS, which consists of two equal copies of one encrypted message. A
// checksum tells damage from a wrong key. Layout: docs/formats/encryption.md.
//
// Not thread-safe: only one thread may write the file of a directory at a time.
#pragma once

#include <string>

#include "core/base/path.h"
#include "storage/crypto/master_key.h"

namespace grape::storage::crypto {

// Bytes that are overwritten when they are no longer needed.
struct Secret {
    std::string bytes;
    ~Secret() { wipe(base::as_mutable_bytes(bytes)); }
};

// Decrypts the first intact copy. Returns Code::key if `user_key` is wrong.
base::Result<MasterKey> read_keys_file(const base::Path& directory, std::string_view user_key,
                                       Secret& out);
// The same for bytes from elsewhere. `directory` is only for messages.
base::Result<MasterKey> decode_keys(std::string_view bytes, const base::Path& directory,
                                    std::string_view user_key, Secret& out);
// Returns one of the two copies.
base::Result<std::string> encode_copy(const MasterKey& master, const Secret& secret);
// Replaces the file atomically, and then overwrites the old one. Returns Code::unknown_outcome if
// either file may be there after a crash.
base::Status write_keys_file(const base::Path& directory, const MasterKey& master,
                             const Secret& secret);
// Returns Code::corrupt unless both copies are intact.
base::Status verify_keys_file(const base::Path& directory);

}  // namespace grape::storage::crypto
