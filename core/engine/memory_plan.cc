#include "core/engine/memory_plan.h"

#include <algorithm>

#include "core/base/system/machine.h"
#include "storage/stores/leveldb_store.h"

namespace grape::engine {
namespace {

template <typename Size>
void at_most(Size& size, uint64_t bytes) {
    size = static_cast<Size>(std::min<uint64_t>(size, bytes));
}

}  // namespace

// The budget in sixteenths:
// - 3 for unflushed vectors: flushes begin at 1, commits wait at 2
// - 1 for a running flush
// - 3 for LevelDB: two memtables, the block cache and table metadata
// - 4 for requests and replies
// - 3 for builds of graphs and partitions
// - 1 for pinned files and the codes of unindexed vectors
// - 1 for cached results of payload indexes, and for blocks of cold files
//
// The blocks also get what LevelDB leaves of its parts, and borrow what requests, builds and pinned
// files leave of theirs. One part of that is held back for what no part counts.
base::Result<MemoryPlan> MemoryPlan::make(uint64_t memory_bytes_max, snapshot::Sizes& sizes,
                                          storage::stores::StoreOptions& store) {
    MemoryPlan plan;
    const uint64_t usable_bytes = base::system::usable_machine().memory_bytes;
    at_most(sizes.graph_bytes_max, usable_bytes / 2);
    at_most(sizes.partition_build_bytes_max, usable_bytes / 8);
    if (memory_bytes_max == 0) return plan;
    if (memory_bytes_max < base::limits::memory_bytes_min) {
        return base::Status::make_limit("memory_bytes_max: ", memory_bytes_max,
                                        " is too small (minimum ", base::limits::memory_bytes_min,
                                        ")");
    }
    const uint64_t part = memory_bytes_max / 16;
    at_most(sizes.unflushed_bytes_max, 2 * part);
    at_most(sizes.flush_vector_bytes, part);
    at_most(sizes.flush_row_bytes, part);
    at_most(sizes.flush_row_bytes_max, part);
    at_most(sizes.small_shard_bytes, part / 4);
    at_most(sizes.batch_bytes, part / 2);
    at_most(sizes.transaction_bytes_max, part);
    at_most(sizes.graph_build_bytes_max, 3 * part);
    at_most(store.write_buffer_bytes, 3 * part / 4);
    at_most(store.block_cache_bytes, part);
    plan.requests_bytes_max = 4 * part;
    plan.request_bytes_max = 2 * part;
    plan.builds_bytes_max = 3 * part;
    plan.pinned_bytes_max = part;
    at_most(plan.field_answers_bytes, part / 2);
    const uint64_t store_bytes = 4 * uint64_t{store.write_buffer_bytes} + store.block_cache_bytes;
    sizes.cache_bytes =
        part - plan.field_answers_bytes + (3 * part - std::min(3 * part, store_bytes));
    sizes.lent_bytes_max =
        plan.requests_bytes_max + plan.builds_bytes_max + plan.pinned_bytes_max - part;
    at_most(sizes.cache_bytes, std::min<uint64_t>(usable_bytes / 4, SIZE_MAX / 8));
    at_most(sizes.lent_bytes_max, std::min<uint64_t>(usable_bytes / 2, SIZE_MAX / 8));
    return plan;
}

}  // namespace grape::engine
