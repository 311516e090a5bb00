#include "core/index/list/partition_measure.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <limits>
#include <numeric>

#include "core/index/recall_meter.h"
#include "core/vector/convert.h"

namespace grape::index::list {
namespace {

using base::Result;
using base::Status;

enum class QueryKind : uint8_t { any, newest, blend, foreign, narrow };
constexpr size_t kKinds = 5;

struct Needs {
    std::vector<float> reaches, ranks;
};

// A query, which leaves out the rows that it was made from. With far vectors, the exact scores of
// all probes would take tens of thousands of requests, so the best estimates count as results.
// A narrow query lacks the wide_directions(), so the codes may rule out no vector for it. In a
// large file, it therefore sees only one row in `step_`, and wants that share of the results.
class Probe {
  public:
    Probe(const ListFile& index, const FindPlace& find, QueryKind kind,
          std::span<const float> values, std::array<uint32_t, 2> own, bool is_far)
        : kind_(kind),
          step_(kind == QueryKind::narrow && !is_far ? index.entries() / kNarrowRows + 1 : 1),
          query_(encoded(index.space().shape(), values)),
          walk_(
              index, {query_.data(), &top_, nullptr, {}, is_far},
              [&find, own, step = step_](const Estimate& entry) -> Result<Place> {
                  const bool is_seen = entry.item * 0x9E3779B9u <= UINT32_MAX / step;
                  return !is_seen || entry.item == own[0] || entry.item == own[1] ? Place()
                                                                                  : find(entry);
              },
              is_far ? deviations_for(kDefaultRecall, 10) : kDeviations) {
        if (!is_far) walk_.candidates().keep_few();  // hundreds of probes exist at once
    }

    // Gives the pass over all partitions a good bound.
    Status start() {
        const std::vector<float> values = walk_.estimate_centres();
        std::vector<PartitionWalk::Near> left = numbered(values);
        if (kind_ == QueryKind::foreign) {
            const auto own = std::ranges::min_element(left);
            done_.push_back(own->second);
            left.erase(own);
        }
        PartitionWalk::sort_nearest(left, walk_.keys_of(values), 8);
        left.resize(std::min<size_t>(left.size(), 8));
        for (const PartitionWalk::Near& each : left) done_.push_back(each.second);
        walk_.announce(left);
        return walk_.scan_round(left);
    }
    Status scan(const CodeList& list, uint32_t partition) {
        return std::ranges::count(done_, partition) != 0 ? Status() : walk_.scan(list, partition);
    }
    // Appends what each true result needs.
    Status finish(std::array<Needs, kKinds>& all) {
        const std::span<const Estimate> guesses = walk_.candidates().guesses();
        std::vector<Estimate> results(guesses.begin(), guesses.end());
        if (results.empty()) GRAPE_TRY(walk_.candidates().finish());
        const double bound = walk_.candidates().bound();
        const std::vector<float> values = walk_.estimate_centres();
        const std::vector<PartitionWalk::Near> order = numbered(walk_.keys_of(values));
        const std::span<const Candidates::Hit> hits = walk_.candidates().hits();
        for (const Candidate& result : top_.take()) {
            const auto hit = std::ranges::find(hits, result.row, &Estimate::item);
            if (hit != hits.end()) results.push_back(*hit);  // or else as near as the last result
        }
        for (const Estimate& hit : results) {
            const PartitionWalk::Near own(values[hit.list], hit.list);
            Needs& needs = all[static_cast<size_t>(kind_)];
            needs.reaches.push_back(
                static_cast<float>(std::clamp(walk_.reach_of(own, bound), 0.0, 1e30)));
            needs.ranks.push_back(static_cast<float>(std::ranges::count_if(
                order, [&](const auto& each) { return each <= order[hit.list]; })));
        }
        return {};
    }

  private:
    static constexpr double kDeviations = 3.5;
    static constexpr uint32_t kNarrowRows = 32'768;
    static std::vector<PartitionWalk::Near> numbered(std::span<const float> values) {
        std::vector<PartitionWalk::Near> out;
        for (const float value : values) out.emplace_back(value, static_cast<uint32_t>(out.size()));
        return out;
    }
    static std::vector<uint8_t> encoded(const FlatShape& shape, std::span<const float> values) {
        std::vector<uint8_t> out(shape.dim * vector::query_element_bytes(shape.datatype));
        vector::encode_query(values, shape.datatype, shape.distance, out.data());
        return out;
    }

    const QueryKind kind_;
    const uint32_t step_;
    const std::vector<uint8_t> query_;
    const RowsAscending order_{};
    TopK top_{std::max(10 / step_, 1u), order_};
    std::vector<uint32_t> done_;
    PartitionWalk walk_;
};

// Whether queries may point in any direction, as the users of a recommender do among its items.
bool has_any_queries(const FlatShape& shape) {
    return shape.distance == vector::Distance::dot && !vector::is_byte(shape.datatype);
}

using Direction = std::vector<double>;

double product(const Direction& a, const Direction& b) {
    return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

void add_times(double times, const Direction& part, Direction& sum) {
    for (size_t d = 0; d < sum.size(); ++d) sum[d] += times * part[d];
}

// Returns a unit vector that is orthogonal to `units`, or zeros.
Direction unit_without(std::span<const Direction> units, Direction rest) {
    for (const Direction& unit : units) add_times(-product(rest, unit), unit, rest);
    const double length = std::sqrt(product(rest, rest));
    for (double& value : rest) value = length > 1e-100 ? value / length : 0;
    return rest;
}

// Partitions follow the directions in which the vectors vary most, and so help least with a query
// that has none of them. Each round of this subspace iteration turns the units towards them.
Result<std::vector<Direction>> wide_directions(const ListFile& index, const FindPlace& find,
                                               std::span<const uint32_t> rows) {
    std::vector<Direction> sample;
    for (const uint32_t row : rows) {
        GRAPE_ASSIGN(const std::vector<float> values, values_of(index.space(), find, row));
        sample.emplace_back(values.begin(), values.end());
    }
    const size_t dim = index.space().dim();
    std::vector<Direction> units = sample;
    units.resize(std::min(rows.size(), dim) / 4);
    for (int round = 0; round < 3; ++round) {
        for (size_t i = 0; i < units.size(); ++i) {
            Direction sum(dim);
            for (const Direction& each : sample) add_times(product(each, units[i]), each, sum);
            units[i] = unit_without(std::span(units).first(i), std::move(sum));
        }
    }
    return units;
}

void blend(const FlatShape& shape, std::vector<float>& values, const std::vector<float>& other) {
    const bool flips = has_any_queries(shape);
    for (size_t d = 0; d < values.size(); ++d) {
        const float sign = flips && (d * 0x9E3779B9u >> 15 & 1) != 0 ? -1 : 1;
        values[d] = sign * (0.625F * values[d] + 0.375F * other[d]);
    }
}

}  // namespace

Result<ReachCurve> measure_reach(const ListFile& index, const FindPlace& find,
                                 std::span<const uint32_t> any_rows,
                                 std::span<const uint32_t> new_rows,
                                 const std::function<bool()>& stop) {
    const FlatShape& shape = index.space().shape();
    bool is_far = false;
    for (const std::span<const uint32_t> rows : {any_rows, new_rows}) {
        for (const uint32_t row : rows) {
            GRAPE_ASSIGN(const Place place, find({.item = row}));
            if (place.data == nullptr || !place.data->is_far()) continue;
            place.data->announce(place.position);
            is_far = true;
        }
    }
    GRAPE_ASSIGN(
        const auto wide,
        wide_directions(index, find, has_any_queries(shape) ? any_rows : any_rows.first(0)));
    std::deque<Probe> probes;
    const auto add = [&](QueryKind kind, uint32_t row, uint32_t second) -> Status {
        GRAPE_ASSIGN(std::vector<float> values, values_of(index.space(), find, row));
        if (kind == QueryKind::blend) {
            GRAPE_ASSIGN(const std::vector<float> other, values_of(index.space(), find, second));
            blend(shape, values, other);
        }
        if (kind == QueryKind::narrow) {
            std::ranges::transform(unit_without(wide, {values.begin(), values.end()}),
                                   values.begin(),
                                   [](double each) { return static_cast<float>(each); });
        }
        // Such queries are exact, and would need a score of each vector.
        if (std::ranges::count(values, 0.0F) == std::ssize(values)) return {};
        return probes.emplace_back(index, find, kind, values, std::array{row, second}, is_far)
            .start();
    };
    for (size_t i = 0; i < any_rows.size(); ++i) {
        GRAPE_TRY(add(QueryKind::any, any_rows[i], any_rows[i]));
        GRAPE_TRY(add(QueryKind::foreign, any_rows[i], any_rows[i]));
        GRAPE_TRY(add(QueryKind::blend, any_rows[i], any_rows[(i * 29 + 17) % any_rows.size()]));
        if (!wide.empty() && i < any_rows.size() / 2)
            GRAPE_TRY(add(QueryKind::narrow, any_rows[i], any_rows[i]));
    }
    // A single odd vector must not decide.
    const QueryKind of_new =
        new_rows.size() < kQueriesPerKind / 4 ? QueryKind::any : QueryKind::newest;
    for (const uint32_t row : new_rows) GRAPE_TRY(add(of_new, row, row));
    for (uint32_t partition = 0; partition < index.partitions(); ++partition) {
        if (stop()) return Status::make_cancelled("partitions: stopped");
        ListFile::Held held;
        GRAPE_ASSIGN(const CodeList list, index.read(partition, held));
        for (Probe& probe : probes) GRAPE_TRY(probe.scan(list, partition));
    }
    std::array<Needs, kKinds> needed;
    for (Probe& probe : probes) GRAPE_TRY(probe.finish(needed));
    ReachCurve out;
    const auto widen = [](std::span<float> limits, std::vector<float> needs) {
        for (size_t i = 0; i < limits.size(); ++i)
            limits[i] =
                std::max(limits[i], effort_for_recall<float>(needs, ReachCurve::recalls[i]));
    };
    for (const Needs& needs : needed) widen(out.reaches, needs.reaches);
    out.unit = std::clamp(out.reaches[ReachCurve::step_of(kDefaultRecall)] / 2, 0.01F, 1.0F);
    for (Needs& needs : needed) {
        for (size_t i = 0; i < needs.ranks.size(); ++i)
            needs.ranks[i] =
                static_cast<float>(std::min(out.weighted(needs.ranks[i], needs.reaches[i]), 1e30));
        widen(out.ranks, needs.ranks);
    }
    return out;
}

}  // namespace grape::index::list
