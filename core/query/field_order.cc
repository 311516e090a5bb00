#include "core/query/field_order.h"

#include <algorithm>
#include <utility>

namespace grape::query {

using base::Result;
using base::Status;

namespace {

bool is_wanted(const FieldRows& of, uint32_t row, index::field::VersionInterval interval) {
    return of.rows.alive(row) && interval.contains(of.rows.written_at(row)) &&
           (of.filter == nullptr || of.filter->may_match(row));
}

template <typename Visit>
Status visit_payloads(const FieldRows& of, index::field::VersionInterval interval,
                      const Visit& visit) {
    const index::field::RowBitset& rows = of.rows.written_in(interval);
    index::field::FieldValues values;
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        if (!is_wanted(of, row, interval)) continue;
        GRAPE_ASSIGN(const std::string payload, of.rows.payload(row));
        index::field::extract_field(payload::PayloadView(payload), of.path, of.field.type, values);
        for (size_t i = 0; i < values.size(); ++i) visit(row, values[i]);
    }
    return {};
}

// The keys of all rows that the index does not cover, from their payloads.
class UncoveredCursor final : public index::field::FieldCursor {
  public:
    Status read(const FieldRows& of, bool descending, const std::optional<std::string>& from) {
        const auto add = [&](uint32_t row, std::string_view key) {
            if (from && (descending ? key > *from : key < *from)) return;
            entries_.emplace_back(std::string(key), row);
        };
        for (const auto each : of.field.uncovered()) GRAPE_TRY(visit_payloads(of, each, add));
        std::sort(entries_.begin(), entries_.end());
        if (descending) std::reverse(entries_.begin(), entries_.end());
        return {};
    }
    Result<bool> next() override { return ++at_ < entries_.size(); }
    std::string_view key() const override { return entries_[at_].first; }
    std::span<const uint32_t> rows() const override { return {&entries_[at_].second, 1}; }
    index::field::VersionInterval interval() const override { return {0, UINT64_MAX}; }

  private:
    std::vector<std::pair<std::string, uint32_t>> entries_;
    size_t at_ = SIZE_MAX;  // before the first
};

// Keys in sorted order, each with its rows. There is one lane for each segment of the index, and
// one for all rows that the index does not cover. visit_values() merges the lanes.
using Lane = std::unique_ptr<index::field::FieldCursor>;  // null at its end

// The next key can be the same one again.
Status advance_lane(Lane& lane) {
    GRAPE_ASSIGN(const bool more, lane->next());
    if (!more) lane.reset();
    return {};
}

Result<std::vector<Lane>> open_lanes(const FieldRows& of, bool descending,
                                     const std::optional<std::string>& from) {
    std::vector<Lane> lanes;
    for (const auto& source : of.field.sources) {
        GRAPE_ASSIGN(lanes.emplace_back(), source->ordered(descending, from));
        GRAPE_TRY(advance_lane(lanes.back()));
    }
    auto rest = std::make_unique<UncoveredCursor>();
    GRAPE_TRY(rest->read(of, descending, from));
    GRAPE_TRY(advance_lane(lanes.emplace_back(std::move(rest))));
    return lanes;
}

// Returns the smallest current key of all lanes, or the largest if `descending`. Returns nothing if
// all lanes are done.
std::optional<std::string> first_key(const std::vector<Lane>& lanes, bool descending) {
    std::optional<std::string> best;
    for (const Lane& lane : lanes) {
        if (lane == nullptr) continue;
        const std::string_view key = lane->key();
        if (!best || (descending ? key > *best : key < *best)) best = std::string(key);
    }
    return best;
}

}  // namespace

Status visit_values(const FieldRows& of, bool descending, std::optional<std::string> from,
                    const ValueVisit& visit) {
    GRAPE_ASSIGN(std::vector<Lane> lanes, open_lanes(of, descending, from));
    std::vector<uint32_t> rows;
    while (const std::optional<std::string> key = first_key(lanes, descending)) {
        GRAPE_TRY(of.rows.stop().check());
        rows.clear();
        for (Lane& lane : lanes) {
            while (lane != nullptr && lane->key() == *key) {
                const index::field::VersionInterval interval = lane->interval();
                for (const uint32_t row : lane->rows()) {
                    if (is_wanted(of, row, interval)) rows.push_back(row);
                }
                GRAPE_TRY(advance_lane(lane));
            }
        }
        GRAPE_ASSIGN(const bool more, visit(*key, rows));
        if (!more) break;
    }
    return {};
}

Status visit_in_order(const FieldRows& of, bool descending, std::optional<std::string> from,
                      const OrderedVisit& visit) {
    std::vector<std::pair<payload::PointId, uint32_t>> heap;
    const auto is_later = [](const auto& a, const auto& b) { return b.first < a.first; };
    const auto visit_rows = [&](std::string_view key, std::vector<uint32_t>& rows) -> Result<bool> {
        // Many rows can have the same key, and callers often need only the first ones.
        heap.clear();
        for (const uint32_t row : rows) heap.emplace_back(of.rows.id(row), row);
        std::make_heap(heap.begin(), heap.end(), is_later);
        for (std::optional<uint32_t> last; !heap.empty(); heap.pop_back()) {
            std::pop_heap(heap.begin(), heap.end(), is_later);
            const uint32_t row = heap.back().second;
            if (std::exchange(last, row) == row) continue;
            GRAPE_ASSIGN(const bool more, visit(row, key));
            if (!more) return false;
        }
        return true;
    };
    return visit_values(of, descending, std::move(from), visit_rows);
}

Result<uint64_t> count_rows_with_values(const FieldRows& of) {
    const index::field::KeySet any_key{{}, true};
    GRAPE_ASSIGN(index::field::RowBitset found, find_entries(of.field, any_key, of.rows));
    constexpr uint32_t kPayloadReadsMax = 50'000;
    const uint64_t after = of.field.covered_after;
    if (after != 0 && of.rows.written_in({0, after}).count() <= kPayloadReadsMax) {
        GRAPE_TRY(visit_payloads(of, {0, after},
                                 [&](uint32_t row, std::string_view) { found.set(row); }));
    }
    return uint64_t{found.count()};
}

}  // namespace grape::query
