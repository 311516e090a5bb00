// RowSetCache: sets of rows that many filters need: all live rows, and the rows whose payload was
// written in a given interval of versions. A set is computed at its first use and kept with the
// state of the shard.
//
// Successive snapshots of a shard share their latest sets. A newer snapshot copies such a set and
// recomputes only the leaves of the row table that have changed. This keeps filters fast while
// points are written one by one.
//
// Invariants: only sets of published row tables are shared, because a staged commit changes the
// leaves of its own table in place.
// Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "core/base/mutex.h"
#include "core/engine/snapshot/row_table.h"
#include "core/index/field/field_kind.h"
#include "core/index/field/row_bitset.h"

namespace grape::engine::snapshot {

class RowSetCache {
  public:
    RowSetCache();
    // The copy belongs to a copy of the shard that is about to change. It therefore computes its
    // own sets, starting from the latest ones of published snapshots.
    RowSetCache(const RowSetCache& other) : shared_(other.shared_) {}
    RowSetCache& operator=(const RowSetCache& other);

    // Every call must pass the same `rows`. `published` means that `rows` will not change any more.
    // The result is valid until the cache is destroyed or assigned to.
    const index::field::RowBitset& live(const RowTable& rows, bool published) const
        GRAPE_EXCLUDES(mutex_);
    const index::field::RowBitset& written_in(index::field::VersionInterval interval,
                                              const RowTable& rows, bool published) const
        GRAPE_EXCLUDES(mutex_);
    uint32_t count_written_in(index::field::VersionInterval interval, const RowTable& rows,
                              bool published) const GRAPE_EXCLUDES(mutex_);
    // Brings the sets of an unpublished table up to date after these rows have changed.
    void update(const RowTable& rows, std::span<const uint32_t> changed) GRAPE_EXCLUDES(mutex_);
    void clear() GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    class Shared;
    using Key = std::pair<uint64_t, uint64_t>;  // low and high of a VersionInterval
    using Rows = std::shared_ptr<index::field::RowBitset>;

    const index::field::RowBitset& get(Key key, const RowTable& rows, bool published) const
        GRAPE_EXCLUDES(mutex_);

    std::shared_ptr<Shared> shared_;
    mutable base::Mutex mutex_;
    mutable std::map<Key, Rows> sets_ GRAPE_GUARDED_BY(mutex_);
    mutable std::map<Key, uint32_t> counts_ GRAPE_GUARDED_BY(mutex_);  // of some of the sets
};

}  // namespace grape::engine::snapshot
