#include "core/index/cells/walk_measure.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <numeric>

#include "core/index/recall_meter.h"
#include "core/vector/convert.h"

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

enum class QueryKind : uint8_t { any, newest, blend, foreign, narrow };
constexpr size_t kKinds = 5;

// What a walk has behind it when it comes to a true result.
struct Need {
    double entries = 0, reach = 0;
};
// The cells in which each true result has entries.
using CellsOfRows = std::map<uint32_t, std::vector<uint32_t>>;

std::vector<uint8_t> encoded(const FlatShape& shape, std::span<const float> values) {
    std::vector<uint8_t> out(shape.dim * vector::query_element_bytes(shape.datatype));
    vector::encode_query(values, shape.datatype, shape.distance, out.data());
    return out;
}

// A query, which leaves out the rows that it was made from. With far vectors, the exact scores of
// all probes would take tens of thousands of requests, so the best estimates count as results.
// A narrow query lacks the wide_directions(), so the codes may rule out no vector for it. In a
// large file, it therefore sees only one row in `step_`, and wants that share of the results.
class Probe {
  public:
    Probe(const CellFile& file, const FindPlace& find, QueryKind kind,
          std::span<const float> values, std::array<uint32_t, 2> own, bool is_far)
        : file_(file),
          kind_(kind),
          step_(kind == QueryKind::narrow && !is_far ? file.homes() / kNarrowRows + 1 : 1),
          query_(encoded(file.space().shape(), values)),
          find_([&find, own, step = step_](const Estimate& entry) -> Result<Place> {
              const bool is_seen = entry.item * 0x9E3779B9u <= UINT32_MAX / step;
              return !is_seen || entry.item == own[0] || entry.item == own[1] ? Place()
                                                                              : find(entry);
          }),
          candidates_(file.space(), {query_.data(), &top_}, Candidates::Items::homes, find_,
                      is_far ? deviations_for(kDefaultRecall, 10) : kDeviations) {
        if (is_far) candidates_.defer();
        if (!is_far) candidates_.keep_few();  // hundreds of probes exist at once
    }

    QueryKind kind() const { return kind_; }
    // Gives the pass over all cells a good bound.
    Status start() {
        CellOrder order = order_of_walk(file_, candidates_.scanner());
        order.start();
        const std::span<const CellOrder::Near> first = order.peek(8);
        candidates_.collect();
        if (kind_ == QueryKind::foreign) done_.push_back(left_out_ = first.front().cell);
        for (const CellOrder::Near& each : first) file_.announce(each.cell);
        for (const CellOrder::Near& each : first) {
            CellFile::Held held;
            GRAPE_ASSIGN(const CodeList list, file_.read(each.cell, held));
            GRAPE_TRY(scan(list, each.cell));
            GRAPE_TRY(improve());
            done_.push_back(each.cell);
        }
        return {};
    }
    // The list must stay valid until improve().
    Status scan(const CodeList& list, uint32_t cell) {
        if (std::ranges::count(done_, cell) != 0 || list.facts.homes == 0) return {};
        Scanner& scanner = candidates_.scanner();
        const Estimate centre = scanner.centre_of(list);
        nearest_ = std::min<double>(nearest_, centre.likely);
        scanner.begin(list, centre);
        scanner.add_first(list.facts.homes);
        return candidates_.limit();
    }
    Status improve() { return candidates_.improve(); }
    // Adds the rows of the true results.
    Status finish(CellsOfRows& all) {
        for (const Estimate& guess : candidates_.guesses()) results_.push_back(guess.item);
        if (results_.empty()) GRAPE_TRY(candidates_.finish());
        for (const Candidate& result : top_.unordered()) results_.push_back(result.row);
        for (const uint32_t row : results_) all[row];
        return {};
    }
    // Appends what each true result needs.
    void find_needs(const CellsOfRows& all, std::vector<Need>& needs) {
        std::multimap<uint32_t, uint32_t> rows;  // by cell
        for (const uint32_t row : results_) {
            for (const uint32_t cell : all.at(row)) rows.emplace(cell, row);
        }
        const double bound = candidates_.bound();
        CellOrder order = order_of_walk(file_, candidates_.scanner());
        order.start();
        for (double entries = 0; !results_.empty() && !order.peek(1).empty(); order.skip(1)) {
            const CellOrder::Near near = order.peek(1).front();
            if (near.cell == left_out_) continue;
            for (auto [each, end] = rows.equal_range(near.cell); each != end; ++each) {
                if (std::erase(results_, each->second) != 0)
                    needs.push_back(
                        {entries, reach_of(file_, candidates_.scanner(), near, nearest_, bound)});
            }
            entries += file_.cells()[near.cell].count;
        }
    }
    Result<WalkReport> walk_once() const {
        TopK top(10, order_);
        return walk(file_, {query_.data(), &top}, find_, {.results = 10});
    }

  private:
    static constexpr float kDeviations = 3.5;
    static constexpr uint32_t kNarrowRows = 32'768;

    const CellFile& file_;
    const QueryKind kind_;
    const uint32_t step_;
    const std::vector<uint8_t> query_;
    const FindPlace find_;
    const RowsAscending order_{};
    TopK top_{std::max(10 / step_, 1u), order_};
    Candidates candidates_;
    uint32_t left_out_ = UINT32_MAX;
    std::vector<uint32_t> done_, results_;
    double nearest_ = HUGE_VAL;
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

// Cells follow the directions in which the vectors vary most, and so help least with a query
// that has none of them. Each round of this subspace iteration turns the units towards them.
Result<std::vector<Direction>> wide_directions(const CellFile& file, const FindPlace& find,
                                               std::span<const uint32_t> rows) {
    std::vector<Direction> sample;
    for (const uint32_t row : rows) {
        GRAPE_ASSIGN(const std::vector<float> values, values_of(file.space(), find, row));
        sample.emplace_back(values.begin(), values.end());
    }
    const size_t dim = file.space().dim();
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

// Reads a few cells at a time, which stay in the CPU's cache for all probes.
Status find_true_results(const CellFile& file, std::deque<Probe>& probes, CellsOfRows& results,
                         const std::function<bool()>& stop) {
    constexpr uint32_t kAtOnce = 16;
    for (uint32_t first = 0; first < file.cell_count(); first += kAtOnce) {
        if (stop()) return Status::make_cancelled("cells: stopped");
        std::array<CellFile::Held, kAtOnce> held;
        std::vector<CodeList> lists(std::min(kAtOnce, file.cell_count() - first));
        for (uint32_t i = 0; i < lists.size(); ++i) {
            GRAPE_ASSIGN(lists[i], file.read(first + i, held[i]));
        }
        for (Probe& probe : probes) {
            for (uint32_t i = 0; i < lists.size(); ++i) GRAPE_TRY(probe.scan(lists[i], first + i));
            GRAPE_TRY(probe.improve());
        }
    }
    for (Probe& probe : probes) GRAPE_TRY(probe.finish(results));
    field::RowBitset rows(results.empty() ? 0 : results.rbegin()->first + 1);
    for (const auto& [row, cells] : results) rows.set(row);
    for (uint32_t cell = 0; cell < file.cell_count(); ++cell) {
        if (stop()) return Status::make_cancelled("cells: stopped");
        CellFile::Held held;
        GRAPE_ASSIGN(const CodeList list, file.read(cell, held));
        for (uint32_t i = 0; i < list.facts.count; ++i) {
            if (rows.test(list.item(i))) results[list.item(i)].push_back(cell);
        }
    }
    return {};
}

// Blends and foreign queries are harder than most real ones, so they may miss twice as many
// results. A query between two cells needs both, even if no probe did.
WalkCurve curve_for(const CellFile& file, std::span<const std::vector<Need>> kinds) {
    constexpr double kCellsMin = 3;
    const auto hardest = [kinds](float recall, const auto& effort_of) {
        double most = 0;
        for (const std::vector<Need>& needs : kinds) {
            const auto kind = static_cast<QueryKind>(&needs - kinds.data());
            const bool is_made_up = kind == QueryKind::blend || kind == QueryKind::foreign;
            std::vector<double> efforts(needs.size());
            std::ranges::transform(needs, efforts.begin(), effort_of);
            most = std::max(most, effort_for_recall<double>(
                                      efforts, is_made_up ? 1 - 2.0 * (1 - recall) : recall));
        }
        return static_cast<float>(std::min(most, 1e30));
    };
    WalkCurve out;
    out.unit = std::clamp(hardest(kDefaultRecall, &Need::reach) * 0.4F, 0.01F, 1.0F);
    const auto least =
        static_cast<float>(kCellsMin * static_cast<double>(file.entries()) / file.cell_count());
    for (size_t i = 0; i < out.limits.size(); ++i) {
        out.limits[i] = std::max(least, hardest(WalkCurve::recalls[i], [&out](const Need& need) {
                                     return out.weighted(need.entries, need.reach);
                                 }));
    }
    return out;
}

}  // namespace

Status measure_walks(CellFile& file, const FindPlace& find, std::span<const uint32_t> any_rows,
                     std::span<const uint32_t> new_rows, const std::function<bool()>& stop) {
    const FlatShape& shape = file.space().shape();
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
        wide_directions(file, find, has_any_queries(shape) ? any_rows : any_rows.first(0)));
    std::deque<Probe> probes;
    const auto add = [&](QueryKind kind, uint32_t row, uint32_t second) -> Status {
        GRAPE_ASSIGN(std::vector<float> values, values_of(file.space(), find, row));
        if (kind == QueryKind::blend) {
            GRAPE_ASSIGN(const std::vector<float> other, values_of(file.space(), find, second));
            blend(shape, values, other);
        }
        if (kind == QueryKind::narrow) {
            std::ranges::transform(unit_without(wide, {values.begin(), values.end()}),
                                   values.begin(),
                                   [](double each) { return static_cast<float>(each); });
        }
        // Such queries are exact, and would need a score of each vector.
        if (std::ranges::count(values, 0.0F) == std::ssize(values)) return {};
        return probes.emplace_back(file, find, kind, values, std::array{row, second}, is_far)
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
    CellsOfRows results;
    GRAPE_TRY(find_true_results(file, probes, results, stop));
    std::array<std::vector<Need>, kKinds> needs;
    for (Probe& probe : probes) probe.find_needs(results, needs[static_cast<size_t>(probe.kind())]);
    WalkCurve curve = curve_for(file, needs);
    file.set_curve(curve);
    double entries = 0, walks = 0;
    for (const Probe& probe : probes) {
        if (is_far || probe.kind() != QueryKind::any) continue;
        if (stop()) return Status::make_cancelled("cells: stopped");
        GRAPE_ASSIGN(const WalkReport report, probe.walk_once());
        entries += static_cast<double>(report.compared);
        ++walks;
    }
    curve.usual_entries = walks == 0 ? curve.limits[WalkCurve::step_of(kDefaultRecall)] / 4
                                     : static_cast<float>(entries / walks);
    file.set_curve(curve);
    return {};
}

}  // namespace grape::index::cells
