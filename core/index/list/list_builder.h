// ListBuilder: writes a ListFile. The rows of each large tenant get groups of their own, and small
// tenants share them.
//
// Invariant: the same input and memory give the same file on every CPU, with any number of threads.
// Not thread-safe.
#pragma once

#include "core/index/list/list_file.h"
#include "core/index/partition/partition_builder.h"

namespace grape::index::list {

class ListBuilder {
  public:
    // `find` must know all rows that are added. `out` must outlive this object. The `progress` of
    // the options gets the rows that were written. Tenants below `tenant_rows_min` are small.
    ListBuilder(storage::BlobWriter& out, const FlatShape& shape, partition::FindPlace find,
                partition::PartitionOptions options, uint32_t tenant_rows_min);

    // Adds the rows of one tenant, or all rows if there are no tenants.
    base::Status add(std::span<const uint32_t> rows);
    // Call it after at least one row was added.
    base::Status finish(ListFacts facts);

  private:
    base::Status write(std::span<const uint32_t> rows);
    base::Result<VectorBlock> read(std::span<const uint32_t> rows, size_t index,
                                   size_t ahead) const;
    base::Result<partition::Centres> cluster(std::span<const uint32_t> rows);
    // Returns the cell of each row.
    base::Result<std::vector<uint32_t>> encode(std::span<const uint32_t> rows,
                                               const partition::Centres& centres, uint8_t* entries);

    const partition::Space space_;
    const partition::FindPlace find_;
    const partition::PartitionOptions options_;
    const uint32_t tenant_rows_min_;
    ListWriter writer_;
    Workers workers_;
    std::vector<uint32_t> waiting_;  // rows of small tenants
    uint64_t done_ = 0;
};

}  // namespace grape::index::list
