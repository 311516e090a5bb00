// Encodes and decodes the file GRAPE, which identifies a database directory. 64 bytes,
// little-endian; see docs/formats/directory.md.
//
//    0 magic "GRAPE-DB"         16 u64 database id, random     28 zeros
//    8 u32 format version       24 u32 key id (0: not          56 u64 checksum of the first 56
//   12 u32 flags                     encrypted)
//
// Flags: 1 has a store, 2 may have change feeds, 4 may have data that version 0.3 cannot read,
// 8 may have payload files, 16 may have data that version 0.5 cannot read.
//
// Thread-safe: pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "core/base/result.h"

namespace grape::storage::directory {

using IdentityBytes = std::array<uint8_t, 64>;

struct Identity {
    uint64_t database_id = 0;
    bool has_store = false;  // the store was created; if it is missing now, it was lost
    bool has_feeds = false;  // a change feed was enabled at some time
    bool is_encrypted = false;
    bool needs_version_0_4 = false;  // it had data that version 0.3 cannot read
    bool has_payload_files = false;  // it may have had some, which version 0.4 cannot read
    bool needs_version_0_6 = false;  // it had ids with a spelling
};

IdentityBytes encode_identity(const Identity& identity);
// Returns Code::corrupt if the file is damaged, Code::unsupported if it has a newer format.
// `path` appears in the error message.
base::Result<Identity> decode_identity(const IdentityBytes& bytes, const std::string& path);

}  // namespace grape::storage::directory
