#include "core/engine/snapshot/row_hints.h"

#include <algorithm>
#include <array>

#include "core/base/check.h"

namespace grape::engine::snapshot {

// A slot has a row, and above it a tag from the hash of the id. An empty slot is 0.
class RowHints::Table {
  public:
    explicit Table(uint32_t rows) : buckets_(rows / kRowsPerNewBucket + 1) {}

    bool has_room_for(uint32_t rows) const { return rows / kRowsPerBucketMax < buckets_.size(); }
    size_t heap_bytes() const { return buckets_.size() * sizeof(Bucket); }

    std::optional<uint32_t> find(const RowTable& rows, const payload::PointId& id) const {
        const uint64_t hash = id.hash();
        for (const std::atomic<uint32_t>& each : buckets_[bucket_of(hash)].slots) {
            const uint32_t row = each.load(std::memory_order_relaxed) ^ tag_of(hash);
            if (row < kRowsMax && rows.alive(row) && rows.id(row) == id) return row;
        }
        return std::nullopt;
    }
    // In a full bucket, the new hint replaces an arbitrary one.
    void add(const RowTable& rows, uint32_t row) {
        GRAPE_DCHECK(row < kRowsMax && rows.alive(row));
        const uint64_t hash = rows.id(row).hash();
        const uint32_t hint = tag_of(hash) | row;
        auto& slots = buckets_[bucket_of(hash)].slots;
        const auto found = std::ranges::find_if(slots, [hint](const std::atomic<uint32_t>& each) {
            const uint32_t slot = each.load(std::memory_order_relaxed);
            return slot == 0 || slot == hint;
        });
        (found != slots.end() ? *found : slots[row % kSlots])
            .store(hint, std::memory_order_relaxed);
    }

  private:
    static constexpr uint32_t kSlots = 16, kRowsPerNewBucket = 8, kRowsPerBucketMax = 12;
    struct Bucket {
        std::array<std::atomic<uint32_t>, kSlots> slots = {};
    };

    static uint32_t tag_of(uint64_t hash) {
        return std::max(static_cast<uint32_t>(hash) / kRowsMax, 1u) * kRowsMax;
    }
    size_t bucket_of(uint64_t hash) const {
        return static_cast<size_t>((hash >> 32) * buckets_.size() >> 32);
    }

    std::vector<Bucket> buckets_;
};

std::shared_ptr<RowHints::Table> RowHints::table() const {
    const base::MutexLock lock(mutex_);
    return table_;
}

std::optional<uint32_t> RowHints::find(const RowTable& rows, const payload::PointId& id) const {
    const std::shared_ptr<const Table> known = table();
    return known == nullptr ? std::nullopt : known->find(rows, id);
}

void RowHints::note_lookup(const RowTable& rows, std::optional<uint32_t> row) {
    if (rows.high() < kRowsMin || rows.high() > kRowsMax) return;
    std::shared_ptr<Table> known;
    uint32_t first = 0, end = 0;
    {
        const base::MutexLock lock(mutex_);
        if (table_ == nullptr || !table_->has_room_for(rows.high())) {
            if (++lookups_ < kLookupsMin) return;
            table_ = std::make_shared<Table>(rows.high());
            lookups_ = next_row_ = 0;
        }
        known = table_;
        first = next_row_;
        end = next_row_ = std::clamp(rows.high(), first, first + kRowsPerLookup);
    }
    if (row) known->add(rows, *row);
    for (uint32_t each = first; each < end; ++each) {
        if (rows.alive(each)) known->add(rows, each);
    }
}

void RowHints::clear() {
    const base::MutexLock lock(mutex_);
    table_ = nullptr;
    lookups_ = 0;
}

size_t RowHints::heap_bytes() const {
    const std::shared_ptr<const Table> known = table();
    return known == nullptr ? 0 : known->heap_bytes();
}

}  // namespace grape::engine::snapshot
