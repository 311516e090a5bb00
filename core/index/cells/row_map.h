// RowMap: a hash table that keeps the least number for each row that a search has met.
// Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace grape::index::cells {

class RowMap {
  public:
    // Returns whether the row is new. `number` must be less than UINT32_MAX.
    bool add(uint32_t row, uint32_t number) {
        if (2 * size_ >= slots_.size()) grow();
        Slot& slot = slots_[place_of(row)];
        const bool is_new = slot.number == kFree;
        size_ += is_new ? 1 : 0;
        slot = {row, std::min(slot.number, number)};
        return is_new;
    }
    std::optional<uint32_t> find(uint32_t row) const {
        const uint32_t number = slots_.empty() ? kFree : slots_[place_of(row)].number;
        return number == kFree ? std::nullopt : std::optional(number);
    }

  private:
    static constexpr uint32_t kFree = UINT32_MAX;
    struct Slot {
        uint32_t row = 0, number = kFree;
    };

    size_t place_of(uint32_t row) const {
        const uint32_t hash = row * 0x9E3779B1U;
        auto at = static_cast<size_t>(uint64_t{hash} * slots_.size() >> 32);
        while (slots_[at].number != kFree && slots_[at].row != row)
            at = (at + 1) & (slots_.size() - 1);
        return at;
    }
    void grow() {
        std::vector<Slot> old(std::max<size_t>(4 * slots_.size(), 256));
        old.swap(slots_);
        for (const Slot& slot : old) {
            if (slot.number != kFree) slots_[place_of(slot.row)] = slot;
        }
    }

    std::vector<Slot> slots_;  // a power of two
    size_t size_ = 0;
};

}  // namespace grape::index::cells
