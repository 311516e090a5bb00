// RowHints: a hash table from ids to rows, which spares most reads by id a lookup in the store.
// All snapshots of a shard share it, and writes never touch it: a hint counts only if the reader's
// own row table has the id in that row.
//
// It appears after some lookups in the store, and each further one adds a few rows. So no request
// hashes all ids, and a collection that is only searched has none.
//
// Thread-safe. Hints that threads lose by racing do not matter.
#pragma once

#include <atomic>
#include <optional>

#include "core/base/mutex.h"
#include "core/engine/snapshot/row_table.h"

namespace grape::engine::snapshot {

class RowHints {
  public:
    // In a smaller shard, the store is fast enough. A slot has no room for the rows of a larger
    // one.
    static constexpr uint32_t kRowsMin = 1024, kRowsMax = 1u << 24;
    static constexpr uint32_t kLookupsMin = 256, kRowsPerLookup = 64;

    // Returns nothing if only the store can tell.
    std::optional<uint32_t> find(const RowTable& rows, const payload::PointId& id) const
        GRAPE_EXCLUDES(mutex_);
    // Call it after a lookup in the store, with the row that it has found.
    void note_lookup(const RowTable& rows, std::optional<uint32_t> row) GRAPE_EXCLUDES(mutex_);
    void clear() GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    class Table;
    std::shared_ptr<Table> table() const GRAPE_EXCLUDES(mutex_);

    mutable base::Mutex mutex_;
    std::shared_ptr<Table> table_ GRAPE_GUARDED_BY(mutex_);
    uint32_t lookups_ GRAPE_GUARDED_BY(mutex_) = 0;   // since the table was missing or too small
    uint32_t next_row_ GRAPE_GUARDED_BY(mutex_) = 0;  // the first that was not added yet
};

}  // namespace grape::engine::snapshot
