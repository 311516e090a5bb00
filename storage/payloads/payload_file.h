// PayloadFile: the payloads of some rows of a shard, each compressed alone with the dictionary of
// the file. docs/formats/payload_file.md describes each byte.
//
//   dictionary | records | entries | fences | trailer
//
// An entry has a row, the version that wrote its payload, and the end of its record. Entries are
// sorted by row, in blocks of one page. A fence has the first row of a block. So a payload takes
// two reads: one block, and its record.
//
// Invariants: a damaged file never causes a read outside the file or a write outside the result.
// Payloads are not validated.
//
// Thread-safe: immutable.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/blob.h"

namespace grape::storage::payloads {

inline constexpr uint32_t kPayloadFileMagic = 0x3150'5247;  // "GRP1"
inline constexpr uint32_t kBlockEntries = 256, kEntryBytes = 16, kFenceBytes = 8;
inline constexpr uint32_t kPayloadTrailerBytes = 36, kDictionaryBytesMax = 32u << 10;

struct PayloadEntry {
    uint32_t row = 0;
    uint64_t version = 0;
    uint32_t begin = 0, end = 0;  // of its record
};

// All entries of a file are within these rows and versions.
struct PayloadBounds {
    uint32_t first_row = UINT32_MAX, last_row = 0;
    uint64_t first_version = UINT64_MAX, last_version = 0;

    bool contains(uint32_t row, uint64_t version) const {
        return version <= last_version && version >= first_version && row <= last_row &&
               row >= first_row;
    }
};

class PayloadFile {
  public:
    // Returns Code::corrupt if the trailer, the fences or the dictionary are damaged.
    // `size_bytes` is that of the content, which a blob with a damaged footer does not know.
    static base::Result<std::shared_ptr<const PayloadFile>> open(std::shared_ptr<Blob> blob,
                                                                 uint64_t size_bytes);

    const Blob& blob() const { return *blob_; }
    const PayloadBounds& bounds() const { return bounds_; }
    uint32_t count() const { return count_; }
    uint32_t blocks() const { return static_cast<uint32_t>(fences_.size()); }
    size_t heap_bytes() const;

    // Returns nothing if the file has no entry for the row.
    base::Result<std::optional<PayloadEntry>> find(uint32_t row) const;
    base::Result<std::vector<PayloadEntry>> entries(uint32_t block) const;
    // `entry` must come from this file.
    base::Result<std::string> read(const PayloadEntry& entry) const;
    // For a far file: hints at the entries around the row, and at their records if these have at
    // most `bytes_max`. The second function reads the entry, and hints at its record.
    void announce_block(uint32_t row, uint64_t bytes_max) const;
    void announce_record(uint32_t row) const;
    // Reads all pages again, and checks the order of the entries.
    base::Status verify() const;

  private:
    struct Fence {
        uint32_t row = 0, begin = 0;  // of the block's first entry and its record
    };

    base::Status parse(uint64_t size);
    base::Status damaged(std::string_view what) const;
    base::Result<BlobView> read_block(uint32_t block) const;
    base::Result<PayloadEntry> entry_at(uint32_t block, base::Bytes bytes, size_t index) const;

    std::shared_ptr<Blob> blob_;
    BlobView dictionary_;
    std::vector<Fence> fences_;
    PayloadBounds bounds_;
    uint32_t count_ = 0, entries_at_ = 0;
};

}  // namespace grape::storage::payloads
