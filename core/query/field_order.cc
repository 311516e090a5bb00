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

// Visits the keys of all rows that the index does not cover, by reading their payloads.
template <typename Visit>
Status visit_uncovered(const FieldRows& of, const Visit& visit) {
    const uint64_t after = of.field.covered_after, until = of.field.covered_until;
    if (after != 0) GRAPE_TRY(visit_payloads(of, {0, after}, visit));
    return until == UINT64_MAX ? Status() : visit_payloads(of, {until, UINT64_MAX}, visit);
}

// Keys in sorted order, each with its rows. There is one lane for each segment of the index, and
// one for all rows that the index does not cover. visit_in_order() merges the lanes.
class Lane {
  public:
    virtual ~Lane() = default;
    virtual bool done() const = 0;
    virtual std::string_view key() const = 0;
    // Appends rows that have the current key to `rows`, except those that are deleted, outdated or
    // excluded by the filter. Then moves on; the next key can be the same one again.
    virtual Status take(const FieldRows& of, std::vector<uint32_t>& rows) = 0;
};

class SourceLane final : public Lane {
  public:
    explicit SourceLane(std::unique_ptr<index::field::FieldCursor> cursor)
        : cursor_(std::move(cursor)) {}

    Status start() { return step(); }
    bool done() const override { return done_; }
    std::string_view key() const override { return cursor_->key(); }
    Status take(const FieldRows& of, std::vector<uint32_t>& rows) override {
        for (const uint32_t row : cursor_->rows()) {
            if (is_wanted(of, row, cursor_->interval())) rows.push_back(row);
        }
        return step();
    }

  private:
    Status step() {
        GRAPE_ASSIGN(const bool more, cursor_->next());
        done_ = !more;
        return {};
    }

    const std::unique_ptr<index::field::FieldCursor> cursor_;
    bool done_ = false;
};

class UncoveredLane final : public Lane {
  public:
    UncoveredLane(bool descending, std::optional<std::string> from)
        : descending_(descending), from_(std::move(from)) {}

    Status start(const FieldRows& of) {
        GRAPE_TRY(visit_uncovered(of, [&](uint32_t row, std::string_view key) {
            if (from_ && (descending_ ? key > *from_ : key < *from_)) return;
            entries_.emplace_back(std::string(key), row);
        }));
        std::sort(entries_.begin(), entries_.end());
        if (descending_) std::reverse(entries_.begin(), entries_.end());
        return {};
    }
    bool done() const override { return next_ == entries_.size(); }
    std::string_view key() const override { return entries_[next_].first; }
    Status take(const FieldRows&, std::vector<uint32_t>& rows) override {
        rows.push_back(entries_[next_++].second);
        return {};
    }

  private:
    const bool descending_;
    const std::optional<std::string> from_;
    std::vector<std::pair<std::string, uint32_t>> entries_;
    size_t next_ = 0;
};

Result<std::vector<std::unique_ptr<Lane>>> open_lanes(const FieldRows& of, bool descending,
                                                      const std::optional<std::string>& from) {
    std::vector<std::unique_ptr<Lane>> lanes;
    for (const auto& source : of.field.sources) {
        GRAPE_ASSIGN(std::unique_ptr<index::field::FieldCursor> cursor,
                     source->ordered(descending, from));
        auto lane = std::make_unique<SourceLane>(std::move(cursor));
        GRAPE_TRY(lane->start());
        lanes.push_back(std::move(lane));
    }
    auto rest = std::make_unique<UncoveredLane>(descending, from);
    GRAPE_TRY(rest->start(of));
    lanes.push_back(std::move(rest));
    return lanes;
}

// Returns the smallest current key of all lanes, or the largest if `descending`. Returns nothing if
// all lanes are done.
std::optional<std::string> first_key(const std::vector<std::unique_ptr<Lane>>& lanes,
                                     bool descending) {
    std::optional<std::string> best;
    for (const auto& lane : lanes) {
        if (lane->done()) continue;
        const std::string_view key = lane->key();
        if (!best || (descending ? key > *best : key < *best)) best = std::string(key);
    }
    return best;
}

}  // namespace

Status visit_values(const FieldRows& of, bool descending, std::optional<std::string> from,
                    const ValueVisit& visit) {
    GRAPE_ASSIGN(const std::vector<std::unique_ptr<Lane>> lanes, open_lanes(of, descending, from));
    std::vector<uint32_t> rows;
    while (const std::optional<std::string> key = first_key(lanes, descending)) {
        GRAPE_TRY(of.rows.stop().check());
        rows.clear();
        for (const auto& lane : lanes) {
            while (!lane->done() && lane->key() == *key) GRAPE_TRY(lane->take(of, rows));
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
    index::field::RowBitset found(of.rows.high());
    const index::field::KeySet any_key{{}, true};
    for (const auto& source : of.field.sources) {
        GRAPE_TRY(source->find(
            any_key, [&](std::span<const uint32_t> rows, index::field::VersionInterval interval) {
                for (const uint32_t row : rows) {
                    if (is_wanted(of, row, interval)) found.set(row);
                }
            }));
    }
    constexpr uint32_t kPayloadReadsMax = 50'000;
    const uint64_t after = of.field.covered_after;
    if (after != 0 && of.rows.written_in({0, after}).count() <= kPayloadReadsMax) {
        GRAPE_TRY(visit_payloads(of, {0, after},
                                 [&](uint32_t row, std::string_view) { found.set(row); }));
    }
    return uint64_t{found.count()};
}

}  // namespace grape::query
