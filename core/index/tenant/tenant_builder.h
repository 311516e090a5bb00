// TenantBuilder: writes a TenantIndex. It copies the slots of an old index, and adds new ones.
//
// Invariant: the same input and memory give the same file on every CPU, with any number of threads.
// Not thread-safe.
#pragma once

#include "core/index/partition/partition_builder.h"
#include "core/index/tenant/tenant_index.h"

namespace grape::index::tenant {

struct TenantOptions {
    // Its `progress` gets the rows that add() has received.
    partition::PartitionOptions build;
    uint32_t slot_rows_min = 0;       // smaller tenants share a slot
    uint32_t partition_rows_min = 0;  // larger ones get partitions
};

// Returns a slot_rows_min with which there are at most a quarter of the possible slots.
uint32_t slot_rows_for(uint64_t rows);

class TenantBuilder {
  public:
    // `find` must know all rows that are added. `out` must outlive this object.
    TenantBuilder(storage::BlobWriter& out, const FlatShape& shape, partition::FindPlace find,
                  TenantOptions options);

    // Call it before add(). The rows in `outdated` lose their slots.
    base::Status keep(const TenantIndex& old, const base::ChunkedBitset& outdated);
    // Adds the rows of one tenant, which must have no slot yet.
    base::Status add(std::span<const uint32_t> rows);
    base::Status finish(TenantFacts facts);
    // Gives the index that finish() has written its curves.
    base::Status measure(TenantIndex& index);

  private:
    base::Status add_slot(std::span<const uint32_t> rows);
    base::Status write_list(std::span<const uint32_t> rows);
    base::Status write_partitions(std::span<const uint32_t> rows);

    storage::BlobWriter& out_;
    const partition::Space space_;
    const partition::FindPlace find_;
    const TenantOptions options_;
    std::vector<Slot> slots_;
    std::vector<uint8_t> slots_of_rows_;
    std::vector<uint32_t> waiting_;  // rows of small tenants
    std::string curves_;             // of the kept slots
    // For each new slot with partitions: its number, and the rows of its queries.
    std::vector<std::pair<uint32_t, std::vector<uint32_t>>> samples_;
    uint64_t done_ = 0;
};

}  // namespace grape::index::tenant
