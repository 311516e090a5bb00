#include "core/index/tenant/tenant_search.h"

#include <algorithm>
#include <array>

#include "core/index/partition/partition_search.h"

namespace grape::index::tenant {

using base::Result;
using base::Status;

namespace {

// Of finding `count` of its rows. Partitions leave out about three quarters, but less under a
// narrow filter.
uint64_t cost_of(const Slot& slot, uint64_t count) {
    constexpr uint64_t kSlotCost = 128;
    return kSlotCost + slot.count / (slot.has_partitions && count > slot.count / 4 ? 4 : 1);
}

}  // namespace

// The slots that the sample has once or twice tell how many it misses (Chao, 1984).
bool TenantSearch::may_fit(const TenantIndex& index, std::span<const uint32_t> rows,
                           uint64_t row_cost, uint64_t budget) {
    constexpr size_t kSample = 128;
    const size_t step = rows.size() / kSample;
    if (step < 8) return true;
    std::array<uint32_t, kSample> slots;
    for (size_t i = 0; i < kSample; ++i) slots[i] = index.slot_of(rows[i * step]);
    std::ranges::sort(slots);
    uint64_t cost = 0, once = 0, twice = 0, cost_of_once = 0;
    for (auto first = slots.begin(); first != slots.end();) {
        const auto end = std::upper_bound(first, slots.end(), *first);
        const uint64_t count = static_cast<uint64_t>(end - first) * step;
        const uint64_t own =
            *first == kNoSlot ? count * row_cost
                              : std::min(count * row_cost, cost_of(index.slots()[*first], count));
        cost += own;
        once += count == step ? 1 : 0;
        cost_of_once += count == step ? own : 0;
        twice += count == 2 * step ? 1 : 0;
        first = end;
    }
    if (once != 0) cost += cost_of_once * (once - 1) / (2 * twice + 2);
    return cost <= budget + budget / 4;
}

TenantSearch::TenantSearch(const TenantIndex& index, const base::ChunkedBitset& outdated,
                           std::span<const uint32_t> rows, uint64_t row_cost)
    : index_(index), outdated_(outdated) {
    std::vector<uint32_t> counts(index.slots().size());
    // A loop without branches lets the lookups wait for the memory together.
    std::vector<uint16_t> slots(rows.size());
    std::ranges::transform(rows, slots.begin(), [&index](uint32_t row) {
        return static_cast<uint16_t>(index.slot_of(row));
    });
    for (size_t i = 0; !outdated.empty() && i < rows.size(); ++i) {
        if (outdated.test(rows[i])) slots[i] = kNoSlot;
    }
    // Most rows have the slot of the one before, which is counted in a register.
    uint32_t last = kNoSlot, run = 0;
    const auto end_run = [&](uint32_t next) {
        if (last != kNoSlot && counts[last] == 0) slots_.emplace_back(0, last);
        if (last != kNoSlot) counts[last] += run;
        last = next;
        run = 0;
    };
    for (size_t i = 0; i < rows.size(); ++i, ++run) {
        if (slots[i] != last) end_run(slots[i]);
        if (slots[i] == kNoSlot) other_rows_.push_back(rows[i]);
    }
    end_run(kNoSlot);
    bool has_unused = false;
    for (auto& [count, number] : slots_) {
        count = counts[number];
        const uint64_t cost = cost_of(index.slots()[number], count);
        if (cost < count * row_cost) {
            cost_ += cost;
        } else {
            count = counts[number] = 0;
            has_unused = true;
        }
    }
    std::erase_if(slots_, [](const auto& each) { return each.first == 0; });
    std::ranges::sort(slots_, std::greater());
    for (size_t i = 0; has_unused && i < rows.size(); ++i) {
        if (slots[i] != kNoSlot && counts[slots[i]] == 0) other_rows_.push_back(rows[i]);
    }
    cost_ += other_rows_.size() * row_cost;
}

Status TenantSearch::run(const FlatQuery& query, bool is_exact, const partition::FindPlace& find,
                         float recall, uint64_t results) const {
    const auto find_in = [&](uint32_t slot, const partition::Estimate& entry) {
        const bool is_current = index_.slot_of(entry.item) == slot && !outdated_.test(entry.item);
        return is_current && query.test->may_match(entry.item) ? find(entry) : partition::Place();
    };
    for (const auto& [count, number] : slots_) {
        const Slot& slot = index_.slots()[number];
        if (!slot.has_partitions) index_.blob().announce(slot.bytes.offset, slot.bytes.length);
    }
    for (const auto& [count, number] : slots_) {
        const partition::PartitionIndex* const partitions = index_.partitions(number);
        if (partitions == nullptr) continue;
        // Without a test, the search may end at the measured rank.
        FlatQuery own = query;
        if (is_exact && count > partitions->count() / 5 * 4) own.test = nullptr;
        const auto find_here = [&, slot = number](const partition::Estimate& entry) {
            return find_in(slot, entry);
        };
        const Status searched = search_partitions(*partitions, own, find_here, recall, results);
        if (!searched.ok()) return partitions->is_damaged() ? index_.noted(searched) : searched;
    }
    partition::Candidates candidates(
        index_.space(), query, partition::Candidates::Items::rows,
        [&](const partition::Estimate& entry) { return find_in(entry.list, entry); },
        partition::deviations_for(recall));
    // The bound improves less and less, and each step costs a wait for vectors.
    uint32_t lists = 0;
    for (const auto& [count, number] : slots_) {
        if (index_.slots()[number].has_partitions) continue;
        GRAPE_TRY(index_.for_each_list(number, [&, slot = number](const partition::CodeList& list) {
            GRAPE_TRY(candidates.add(list, slot).status());
            ++lists;
            return lists == 1 || lists == 6 ? candidates.improve() : Status();
        }));
    }
    return candidates.finish();
}

}  // namespace grape::index::tenant
