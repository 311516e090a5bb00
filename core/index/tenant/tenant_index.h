// TenantIndex: the codes of vectors in a blob, ordered by tenant. A *slot* has those of one tenant,
// or of several small ones: as lists (partition/code_list.h), or as partitions if they are many. A
// table gives the slot of each row, so no search depends on the payloads still being the same.
// docs/formats/tenant_section.md describes the format, and docs/design/0023 its use.
//
// Invariant: a row with a slot has one entry in it, for the vector that the row had at version().
// Thread-safe. The index itself is immutable.
#pragma once

#include "core/index/partition/partition_index.h"

namespace grape::index::tenant {

inline constexpr uint32_t kNoSlot = 0xFFFF;
// All lists of a slot but the last have this many entries.
inline constexpr uint32_t kListEntries = 512;

struct TenantFacts {
    uint32_t field = 0;    // the number of the payload index that gave the tenants
    uint64_t version = 0;  // later vectors have no entries
    uint32_t grouped = 0;  // entries of the last build from scratch
};

struct Slot {
    SectionLocation bytes;
    uint32_t count = 0;  // of entries, with those of rows that have another slot now
    bool has_partitions = false;
};

// Writes what follows the slots. `slots_of_rows` has a u16 for each row.
base::Status finish_tenants(storage::BlobWriter& out, uint32_t vector_id, const FlatShape& shape,
                            const TenantFacts& facts, std::span<const Slot> slots,
                            base::Bytes slots_of_rows);

class TenantIndex {
  public:
    // Returns Code::corrupt if the blob is no such index of this vector.
    static base::Result<std::shared_ptr<TenantIndex>> open(std::shared_ptr<storage::Blob> blob,
                                                           uint32_t vector_id,
                                                           const FlatShape& shape);
    // The curves of the slots with partitions, one after the other. Set them before the index is
    // shared.
    base::Status set_curves(std::string_view bytes);
    std::string curves() const;

    const partition::Space& space() const { return space_; }
    const TenantFacts& facts() const { return facts_; }
    const storage::Blob& blob() const { return *blob_; }
    std::span<const Slot> slots() const { return slots_; }
    // Null if the slot has lists.
    const partition::PartitionIndex* partitions(uint32_t slot) const {
        return partitions_[slot].get();
    }
    // Later rows have no slot.
    uint32_t rows() const { return static_cast<uint32_t>(table_.bytes().size() / 2); }
    uint32_t slot_of(uint32_t row) const {
        return row < rows() ? base::load_le<uint16_t>(&table_.bytes()[size_t{2} * row]) : kNoSlot;
    }
    // Of the rows with a slot, and of all entries.
    uint32_t count() const { return count_; }
    uint64_t entries() const { return entries_; }

    // Visits the lists of a slot without partitions.
    base::Status for_each_list(
        uint32_t slot, const std::function<base::Status(const partition::CodeList&)>& visit) const;
    // Reads the whole file again, and checks that each row with a slot has one entry in it.
    base::Status verify() const;
    bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }
    // Mark the index: if the status is Code::corrupt, and with a new error.
    base::Status noted(base::Status status) const;
    base::Status damaged(std::string_view reason) const;
    size_t heap_bytes() const;

  private:
    TenantIndex(std::shared_ptr<storage::Blob> blob, const FlatShape& shape);
    base::Status read_slots(uint64_t end, uint32_t count, uint32_t vector_id);

    const std::shared_ptr<storage::Blob> blob_;
    const partition::Space space_;
    TenantFacts facts_;
    std::vector<Slot> slots_;
    std::vector<std::shared_ptr<partition::PartitionIndex>> partitions_;  // by slot
    storage::BlobView table_;
    uint32_t count_ = 0;
    uint64_t entries_ = 0;
    mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace grape::index::tenant
