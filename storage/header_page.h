// What blob files and the vector log have in common: the header page (docs/formats/blob.md), and
// the seeds of their checksums. `Name` is BlobName or LogName. Thread-safe: pure functions.
#pragma once

#include <algorithm>
#include <array>

#include "core/base/checksum.h"

namespace grape::storage {

using HeaderPage = std::array<uint8_t, 4096>;

// Offsets in the header page.
inline constexpr size_t kHeaderVersion = 8;
inline constexpr size_t kHeaderKind = 12;
inline constexpr size_t kHeaderDatabase = 16;
inline constexpr size_t kHeaderNumber = 24;
inline constexpr size_t kHeaderPageBytes = 32;
inline constexpr size_t kHeaderEntryBytes = 36;
inline constexpr size_t kHeaderKey = 40;
inline constexpr size_t kHeaderChecksum = sizeof(HeaderPage) - 8;

// `entry_bytes` is the size of the header of a page or frame. Only blobs have a kind and a key id.
template <typename Name>
HeaderPage encode_header_page(const Name& name, std::string_view magic, uint32_t version,
                              uint32_t entry_bytes, uint16_t kind = 0, uint32_t key_id = 0) {
    HeaderPage page{};
    std::ranges::copy(magic, page.begin());
    base::store_le(page.data() + kHeaderVersion, version);
    base::store_le(page.data() + kHeaderKind, kind);
    base::store_le(page.data() + kHeaderDatabase, name.database_id);
    base::store_le(page.data() + kHeaderNumber, name.file_number);
    base::store_le(page.data() + kHeaderPageBytes, static_cast<uint32_t>(page.size()));
    base::store_le(page.data() + kHeaderEntryBytes, entry_bytes);
    base::store_le(page.data() + kHeaderKey, key_id);
    const uint64_t checksum = base::checksum(base::Bytes(page).first(kHeaderChecksum));
    base::store_le(page.data() + kHeaderChecksum, checksum);
    return page;
}

// Makes a checksum valid only in its own database, file, part and page.
template <typename Name, typename Part>
uint64_t seed_of(const Name& name, Part part, uint64_t page) {
    uint8_t raw[32];
    base::store_le(raw, name.database_id);
    base::store_le(raw + 8, name.file_number);
    base::store_le(raw + 16, static_cast<uint64_t>(part));
    base::store_le(raw + 24, page);
    return base::checksum(base::Bytes(raw, sizeof(raw)));
}

}  // namespace grape::storage
