#include "core/engine/snapshot/row_set_cache.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::engine::snapshot {

using index::field::RowBitset;
using index::field::VersionInterval;

namespace {

// The key for the set of all live rows. It differs from every interval because low > high.
constexpr std::pair<uint64_t, uint64_t> kLive = {UINT64_MAX, 0};

bool is_wanted(std::pair<uint64_t, uint64_t> key, uint64_t version) {
    return key == kLive || VersionInterval{key.first, key.second}.contains(version);
}

// Computes the bits of the set `key` for the 64 rows of one leaf.
uint64_t leaf_word(const RowTable& rows, uint32_t index, std::pair<uint64_t, uint64_t> key) {
    uint64_t out = 0;
    if (const RowLeaf* leaf = rows.overlay().find(index)) {
        for (uint64_t left = leaf->alive; left != 0; left &= left - 1) {
            const auto slot = static_cast<size_t>(std::countr_zero(left));
            if (is_wanted(key, leaf->payload_versions[slot])) out |= uint64_t{1} << slot;
        }
        return out;
    }
    const RowBase* const base = rows.base().get();
    const uint32_t first = index * RowLeaf::kRows;
    if (base == nullptr || first >= base->high()) return 0;
    const uint32_t count = std::min(RowLeaf::kRows, base->high() - first);
    for (uint32_t slot = 0; slot < count; ++slot) {
        const uint32_t row = first + slot;
        if (base->alive(row) && is_wanted(key, base->payload_version(row)))
            out |= uint64_t{1} << slot;
    }
    return out;
}

uint32_t leaf_count(const RowTable& rows) {
    return (rows.high() + RowLeaf::kRows - 1) / RowLeaf::kRows;
}

RowBitset make_set(const RowTable& rows, std::pair<uint64_t, uint64_t> key) {
    RowBitset out(rows.high());
    for (uint32_t leaf = 0; leaf < leaf_count(rows); ++leaf) {
        out.set_word(leaf, leaf_word(rows, leaf, key));
    }
    return out;
}

// A set and the row table for which it was computed. The weak pointer does not keep the table's row
// files open.
struct MadeSet {
    std::weak_ptr<const RowBase> base;
    base::Radix<RowLeaf> overlay;
    std::shared_ptr<const RowBitset> rows;

    bool has_files_of(const RowTable& table) const {
        return !base.owner_before(table.base()) && !table.base().owner_before(base);
    }
};

// Computes the set for `rows` from the set of an earlier table with the same row files.
RowBitset update_set(const RowTable& rows, std::pair<uint64_t, uint64_t> key,
                     const MadeSet& before) {
    RowBitset out = *before.rows;
    out.resize(rows.high());
    const auto update = [&](uint32_t leaf) {
        if (leaf < leaf_count(rows)) out.set_word(leaf, leaf_word(rows, leaf, key));
    };
    base::Radix<RowLeaf>::for_each_difference(before.overlay, rows.overlay(), update);
    return out;
}

}  // namespace

// The latest sets, shared by all snapshots of a shard. Each set is stored with the row table for
// which it was computed, so that a newer snapshot only has to update it.
class RowSetCache::Shared {
  public:
    Rows get(Key key, const RowTable& rows, bool published) GRAPE_EXCLUDES(mutex_) {
        const std::shared_ptr<const MadeSet> last = find(key);
        const bool usable = last != nullptr && last->has_files_of(rows);
        auto made = std::make_shared<RowBitset>(usable ? update_set(rows, key, *last)
                                                       : make_set(rows, key));
        if (published) {
            put(key, std::make_shared<const MadeSet>(MadeSet{rows.base(), rows.overlay(), made}));
        }
        return made;
    }

  private:
    static constexpr size_t kEntriesMax = 16;

    std::shared_ptr<const MadeSet> find(Key key) GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        const auto found = std::find_if(entries_.begin(), entries_.end(),
                                        [key](const auto& each) { return each.first == key; });
        return found == entries_.end() ? nullptr : found->second;
    }
    // Stores an entry as the newest one; a full cache evicts the oldest. get() stores a set again
    // whenever a published snapshot uses it, so the least recently used set is evicted.
    void put(Key key, std::shared_ptr<const MadeSet> entry) GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        std::erase_if(entries_, [key](const auto& each) { return each.first == key; });
        if (entries_.size() == kEntriesMax) entries_.erase(entries_.begin());
        entries_.emplace_back(key, std::move(entry));
    }

    base::Mutex mutex_;
    std::vector<std::pair<Key, std::shared_ptr<const MadeSet>>> entries_ GRAPE_GUARDED_BY(mutex_);
};

RowSetCache::RowSetCache() : shared_(std::make_shared<Shared>()) {}

RowSetCache& RowSetCache::operator=(const RowSetCache& other) {
    if (this == &other) return *this;
    const base::MutexLock lock(mutex_);
    shared_ = other.shared_;
    sets_.clear();
    counts_.clear();
    return *this;
}

const RowBitset& RowSetCache::live(const RowTable& rows, bool published) const {
    return get(kLive, rows, published);
}

const RowBitset& RowSetCache::written_in(VersionInterval interval, const RowTable& rows,
                                         bool published) const {
    return get({interval.low, interval.high}, rows, published);
}

uint32_t RowSetCache::count_written_in(VersionInterval interval, const RowTable& rows,
                                       bool published) const {
    const RowBitset& set = written_in(interval, rows, published);
    const base::MutexLock lock(mutex_);
    const auto [place, is_new] = counts_.try_emplace({interval.low, interval.high});
    if (is_new) place->second = set.count();
    return place->second;
}

const RowBitset& RowSetCache::get(Key key, const RowTable& rows, bool published) const {
    const base::MutexLock lock(mutex_);
    if (const auto found = sets_.find(key); found != sets_.end()) return *found->second;
    return *sets_.emplace(key, shared_->get(key, rows, published)).first->second;
}

void RowSetCache::update(const RowTable& rows, std::span<const uint32_t> changed) {
    const base::MutexLock lock(mutex_);
    counts_.clear();
    for (const auto& [key, set] : sets_) {
        GRAPE_DCHECK(set.use_count() == 1);
        set->resize(rows.high());
        for (const uint32_t row : changed) {
            set->clear(row);
            if (rows.alive(row) && is_wanted(key, rows.payload_version(row))) set->set(row);
        }
    }
}

void RowSetCache::clear() {
    const base::MutexLock lock(mutex_);
    sets_.clear();
    counts_.clear();
}

size_t RowSetCache::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t bytes = 0;
    for (const auto& [key, rows] : sets_) bytes += rows->heap_bytes();
    return bytes;
}

}  // namespace grape::engine::snapshot
