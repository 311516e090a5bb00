
#include "storage/directory/directory_format.h"

#include <cstring>

#include "core/base/bytes.h"
#include "core/base/checksum.h"

namespace grape::storage::directory {
namespace {

using base::load_le;
using base::Result;
using base::Status;
using base::store_le;

constexpr char kMagic[8] = {'G', 'R', 'A', 'P', 'E', '-', 'D', 'B'};
constexpr uint32_t kFormatVersion = 1;
constexpr size_t kVersionAt = 8;
constexpr size_t kFlagsAt = 12;
constexpr uint32_t kHasStore = 1, kHasFeeds = 2, kNeedsVersion04 = 4, kHasPayloadFiles = 8,
                   kNeedsVersion06 = 16;
constexpr size_t kDatabaseIdAt = 16;
constexpr size_t kKeyIdAt = 24;
constexpr size_t kChecksumAt = 56;

}  // namespace

IdentityBytes encode_identity(const Identity& identity) {
    IdentityBytes bytes{};
    std::memcpy(bytes.data(), kMagic, sizeof(kMagic));
    store_le<uint32_t>(bytes.data() + kVersionAt, kFormatVersion);
    store_le<uint32_t>(bytes.data() + kFlagsAt,
                       (identity.has_store ? kHasStore : 0) | (identity.has_feeds ? kHasFeeds : 0) |
                           (identity.needs_version_0_4 ? kNeedsVersion04 : 0) |
                           (identity.has_payload_files ? kHasPayloadFiles : 0) |
                           (identity.needs_version_0_6 ? kNeedsVersion06 : 0));
    store_le<uint64_t>(bytes.data() + kDatabaseIdAt, identity.database_id);
    store_le<uint32_t>(bytes.data() + kKeyIdAt, identity.is_encrypted ? 1 : 0);
    store_le<uint64_t>(bytes.data() + kChecksumAt,
                       base::checksum(base::Bytes(bytes.data(), kChecksumAt)));
    return bytes;
}

Result<Identity> decode_identity(const IdentityBytes& bytes, const std::string& path) {
    const uint8_t* at = bytes.data();
    if (std::memcmp(at, kMagic, sizeof(kMagic)) != 0) {
        return Status::make_corrupt(path, ": not a Grape database file");
    }
    if (load_le<uint64_t>(at + kChecksumAt) != base::checksum(base::Bytes(at, kChecksumAt))) {
        return Status::make_corrupt(path, ": wrong checksum");
    }
    const auto flags = load_le<uint32_t>(at + kFlagsAt);
    if (load_le<uint32_t>(at + kVersionAt) != kFormatVersion ||
        flags > (kHasStore | kHasFeeds | kNeedsVersion04 | kHasPayloadFiles | kNeedsVersion06)) {
        return Status::make_unsupported(path, ": unsupported database format ",
                                        load_le<uint32_t>(at + kVersionAt), " with flags ", flags,
                                        " (this library reads format ", kFormatVersion, ")");
    }
    const auto key_id = load_le<uint32_t>(at + kKeyIdAt);
    if (key_id > 1) {
        return Status::make_unsupported(path,
                                        ": encrypted in a way that this version does not know");
    }
    const auto database_id = load_le<uint64_t>(at + kDatabaseIdAt);
    if (database_id == 0) return Status::make_corrupt(path, ": invalid database id 0");
    return Identity{database_id,
                    (flags & kHasStore) != 0,
                    (flags & kHasFeeds) != 0,
                    key_id == 1,
                    (flags & kNeedsVersion04) != 0,
                    (flags & kHasPayloadFiles) != 0,
                    (flags & kNeedsVersion06) != 0};
}

}  // namespace grape::storage::directory
