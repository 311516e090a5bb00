// MemoryPlan: divides the memory budget of a database (OpenOptions::memory_bytes_max) into fixed
// parts. If each user of memory keeps to its part, the database keeps to the budget
// (docs/design/0009-memory.md). Threads: a plain value, computed once at open.
#pragma once

#include "core/base/result.h"
#include "core/engine/snapshot/services.h"
#include "storage/stores/leveldb_store.h"

namespace grape::engine {

struct MemoryPlan {
    uint64_t requests_bytes_max = base::MemoryBudget::kUnlimited;  // all requests and replies
    uint64_t request_bytes_max = base::MemoryBudget::kUnlimited;   // one request and its reply
    uint64_t builds_bytes_max = base::MemoryBudget::kUnlimited;    // graph builds
    uint64_t pinned_bytes_max = base::MemoryBudget::kUnlimited;    // pinned files
    uint64_t field_answers_bytes = base::limits::field_answers_bytes;

    // Returns Code::limit if the budget is below the minimum. Lowers limits in `sizes` and `store`
    // to fit the budget. With a budget of 0, nothing is limited.
    static base::Result<MemoryPlan> make(uint64_t memory_bytes_max, snapshot::Sizes& sizes,
                                         storage::stores::StoreOptions& store);
};

}  // namespace grape::engine
