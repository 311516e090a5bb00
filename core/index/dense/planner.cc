#include "core/index/dense/planner.h"

#include <algorithm>
#include <limits>

#include "core/index/graph/search_limits.h"
#include "core/vector/convert.h"

namespace grape::index::dense {
namespace {

// With at most this many rows, or twice the results, comparing their codes first does not pay off.
constexpr uint64_t kCodesRowsMin = 128;
// If a filter has to read payloads, it is applied to the candidates after the graph search, which
// therefore keeps at least this many.
constexpr uint32_t kUncheckedEfMin = 100;

constexpr double kImpossible = std::numeric_limits<double>::infinity();

Costs costs_of(const Indexes& indexes, const FlatShape& shape) {
    const storage::Blob* const blob =
        indexes.graph != nullptr        ? &indexes.graph->blob()
        : indexes.partitions != nullptr ? &indexes.partitions->parts()[0].file->blob()
        : indexes.tenants != nullptr    ? &indexes.tenants->parts()[0].file->blob()
                                        : nullptr;
    return {shape, blob != nullptr && blob->placement() == storage::Placement::cold};
}

}  // namespace

float recall_of(const Source& source, const Effort& effort, float otherwise) {
    if (effort.ef != 0)
        return std::max(1 - 1.28F / static_cast<float>(effort.ef), cells::WalkCurve::recalls[0]);
    return effort.recall != 0 ? effort.recall : source.recall != 0 ? source.recall : otherwise;
}

cells::FindPlace places_in(const Source& source, bool is_partitioned) {
    return [&source, is_partitioned](const cells::Estimate& entry) {
        cells::Place place{.row = entry.item};
        const SegmentView* const segment =
            source.rows.locate(source.number, place.row, &place.position);
        if (segment != nullptr && (!is_partitioned || segment->partitioned.test(place.position)))
            place.data = segment->data.get();
        return place;
    };
}

Indexes::Indexes(const Source& source)
    : segments(source.vectors.all),
      current(source.vectors.current()),
      is_random_part(source.is_random_part) {
    const Parts& parts = source.vectors.parts();
    if (parts.graph) {
        graph = parts.graph->segment.get();
        deleted_nodes = &parts.graph->deleted;
    }
    if (!parts.partitions.empty()) partitions = &parts.partitions;
    if (!parts.tenants.empty()) tenants = &parts.tenants;
}

Wish::Wish(const Source& source, const Query& query)
    : limit(query.limit),
      filter(query.filter),
      ef(query.effort.ef),
      recall(query.effort.recall != 0 ? query.effort.recall : source.recall),
      cell_recall(recall_of(source, query.effort, cells::kDefaultRecall)),
      codes(query.effort.codes) {
    // With cosine, all scores of a zero query are 0, so the ids decide. Only a scan finds these.
    const FlatShape& shape = source.shape;
    const bool is_zero =
        shape.distance == vector::Distance::cosine && !query.vector.empty() &&
        vector::is_zero(query.vector.data(), vector::query_type(shape.datatype), shape.dim);
    is_exact = query.effort.exact || (recall >= 1 && ef == 0) || is_zero;
}

Planner::Planner(const Source& source, const Query& query)
    : indexes_(source), wish_(source, query), costs_(costs_of(indexes_, source.shape)) {}

Method Planner::way() const {
    if (wish_.filter == nullptr && tried_ == 0 && uses_graph()) return Method::graph;
    const Method best = cheapest(Method::scan).second;
    if ((best != Method::lists && best != Method::tenants) || selection_of(best)) return best;
    // The true cost of a selection is known once its rows are selected.
    const PlannedFilter& filter = *wish_.filter;
    const cells::CellSet& set = *set_of(best);
    std::shared_ptr<const field::RowBitset> homes;
    if (filter.cache() != nullptr && static_cast<double>(matching()) * Costs::looked_up_row >
                                         Costs::cached_home * set.homes_end())
        homes = set.cached_homes(filter.possible(), *filter.cache());
    if (homes == nullptr)
        homes = std::make_shared<field::RowBitset>(set.homes_of(possible_rows(true)));
    selection_of(best).emplace(set, std::move(homes));
    return way();
}

std::optional<float> Planner::expected_recall() const {
    const Method first = way();
    if (first == Method::rows || first == Method::scan) return 1.0F;
    if (first == Method::lists || first == Method::tenants)
        return cells::measured_recall(std::max(wish_.cell_recall, cells::WalkCurve::recalls[0]));
    if (first == Method::partitions) return cells::measured_recall(wish_.cell_recall);
    const float measured = indexes_.graph->recall().recall_at(ef() != 0 ? ef() : default_ef());
    return measured == 0 ? std::nullopt : std::optional(measured);
}

// Damage to the cells of the graph's vectors does not affect searches of the graph.
bool Planner::has_damaged_partitions() const {
    const auto is_damaged = [](const cells::CellSet::Part& part) {
        return part.has_marks && part.file->is_damaged();
    };
    return indexes_.partitions != nullptr &&
           std::ranges::any_of(indexes_.partitions->parts(), is_damaged);
}

bool Planner::uses_graph() const {
    const graph::GraphSegment* const graph = indexes_.graph;
    return graph != nullptr && !graph->is_damaged() && !has_damaged_partitions() &&
           !wish_.is_exact && default_ef() != 0 &&
           kept() * 4 <= graph->count() - graph->zero_nodes();
}

const std::vector<uint32_t>& Planner::possible_rows(bool in_any_order) const {
    const PlannedFilter& filter = *wish_.filter;
    const field::RowBitset& possible = filter.possible();
    if (filter.few_rows() && filter.few_rows()->size() == filter.count_max() &&
        (in_any_order || std::ranges::is_sorted(*filter.few_rows())))
        return *filter.few_rows();
    if (!rows_ || rows_->size() != filter.count_max())
        rows_ = possible.list(static_cast<size_t>(filter.count_max()));
    return *rows_;
}

// The `ef` for ten results that reaches the wanted recall. 0 if only a scan does.
uint32_t Planner::default_ef() const {
    const graph::GraphSegment& graph = *indexes_.graph;
    if (wish_.ef != 0) return wish_.ef;
    // The first results are the easiest to find, so they need less margin beyond the measurement.
    const bool needs_margin = !indexes_.is_random_part || wish_.filter != nullptr;
    const graph::RecallCurve::Step* const step =
        graph.recall().step_for(wish_.recall, graph.defaults().ef / (needs_margin ? 1 : 4));
    return step == nullptr ? 0 : step->ef;
}

uint32_t Planner::ef() const {
    const bool unchecked = wish_.filter != nullptr && !wish_.filter->is_exact();
    if (wish_.ef != 0 || !unchecked) return wish_.ef;
    // The recall was measured with a search that keeps more candidates for hard queries.
    const graph::GraphSegment& graph = *indexes_.graph;
    const bool is_hard = graph.is_fast() && default_ef() > graph.defaults().ef;
    return std::max(default_ef() * (is_hard ? 2 : 1), kUncheckedEfMin);
}

// Assumes that the rows that may match the filter are spread evenly over the graph.
double Planner::expected_visits() const {
    const double share =
        static_cast<double>(matching() + 1) / static_cast<double>(indexes_.current + 1);
    const bool adapts = indexes_.graph->is_fast() && ef() == 0;
    const uint64_t candidates = adapts ? graph::ef_under_filter(kept(), wanted(), share) : kept();
    return static_cast<double>(candidates) * Costs::visits_per_candidate(*indexes_.graph) / share;
}

double Planner::cost_of_unindexed() const {
    uint64_t count = 0;
    // A walk through the partitions costs about as much as this many codes.
    constexpr uint64_t kWalkedMax = 8192;
    uint64_t marked = 0;
    for (const SegmentView& segment : indexes_.segments) {
        count += segment.uncovered();
        marked += segment.current_partitioned();
    }
    count += std::min(marked, kWalkedMax);
    return static_cast<double>(count) * costs_.scanned_code();
}

double Planner::cost_of_unlisted(const cells::CellSet& set) const {
    const auto all = static_cast<double>(indexes_.current), rows = static_cast<double>(matching());
    const auto listed = static_cast<double>(set.current(indexes_.segments));
    // Rows that only the graph has always get exact scores.
    const double in_graph =
        indexes_.graph == nullptr ? 0 : indexes_.graph->count() - indexes_.deleted_nodes->count();
    const double row = costs_.row() * rows / all;
    return std::min(std::max(0.0, all - listed) * row,
                    cost_of_unindexed() + std::max(0.0, in_graph - listed) * row);
}

cells::WalkAim Planner::aim_of_walk() const {
    return {.recall = wish_.cell_recall,
            .results = wanted(),
            .share = static_cast<double>(std::max<uint64_t>(matching(), 1)) /
                     static_cast<double>(std::max<uint64_t>(indexes_.current, 1))};
}

// Next to a graph, a walk needs the rows of a filter to find those that the cells lack.
double Planner::cost_of_walk() const {
    const cells::CellSet* const set = indexes_.partitions;
    if (set == nullptr || set->is_damaged() || wish_.is_exact || wanted() * 16 > indexes_.current ||
        (indexes_.graph != nullptr && (wish_.filter == nullptr || !set->has_table())))
        return kImpossible;
    const cells::WalkAim aim = aim_of_walk();
    const cells::CellFile& file = *set->parts()[0].file;
    const double size = static_cast<double>(file.entries()) / file.cell_count();
    const double own =
        costs_.walk(static_cast<double>(wanted()), entries_walked(file, aim), size, aim.share);
    return own + (wish_.filter != nullptr && set->has_table() ? cost_of_unlisted(*set) : 0);
}

// Until the rows are selected, the estimate assumes that they are listed like all rows, and spread
// over all cells unless they are a tenant's.
double Planner::cost_of_selection(Method way) const {
    const cells::CellSet* const set = set_of(way);
    if (set == nullptr || !set->has_table() || set->is_damaged() || has_damaged_partitions() ||
        wanted() == 0 || wanted() * 4 > matching())
        return kImpossible;
    const std::optional<cells::Selection>& known = selection_of(way);
    const uint64_t all = matching(),
                   rows = known
                              ? known->rows()
                              : all * std::min(set->current(indexes_.segments), indexes_.current) /
                                    indexes_.current;
    const cells::CellFile& file = *set->parts()[0].file;
    const double per_cell = static_cast<double>(rows) / file.cell_count();
    const double cells = known ? static_cast<double>(known->cells())
                         : way == Method::tenants
                             ? 1 + static_cast<double>(rows) * file.cell_count() / file.homes()
                             : file.cell_count() * per_cell / (0.7 + per_cell);
    const double finding =
        known ? 0 : Costs::looked_up_row + (wish_.filter->is_deferred() ? Costs::completed_row : 0);
    const double passing = known ? 0 : Costs::passed_home * set->homes_end();
    return passing + finding * static_cast<double>(all) + cost_of_unlisted(*set) +
           costs_.selection(
               static_cast<double>(wanted()), static_cast<double>(rows),
               static_cast<double>(cells::rows_compared(rows, wanted(), wish_.cell_recall)), cells);
}

double Planner::cost_of(Method way) const {
    const auto all = static_cast<double>(indexes_.current), rows = static_cast<double>(matching());
    if (way == Method::scan) return all * costs_.scanned();
    if (way == Method::partitions) return cost_of_walk();
    if (wish_.filter == nullptr) return kImpossible;
    if (way == Method::rows) return rows * costs_.row();
    if (wish_.is_exact) return kImpossible;
    const bool selects = way == Method::lists || way == Method::tenants;
    if (matching() <= std::max(kCodesRowsMin, 2 * wanted()) && (!selects || !costs_.is_cold))
        return kImpossible;
    if (selects) return cost_of_selection(way);
    if (!uses_graph()) return kImpossible;
    if (way == Method::graph)
        return expected_visits() * Costs::visit(*indexes_.graph) + cost_of_unindexed();
    return !indexes_.graph->is_in_memory()
               ? kImpossible
               : Costs::listed_nodes(*indexes_.graph, static_cast<double>(wanted()), rows) +
                     cost_of_unindexed();
}

std::pair<double, Method> Planner::cheapest(Method except) const {
    using enum Method;
    std::pair best(cost_of(scan), scan);
    for (const Method each : {rows, codes, graph, partitions, lists, tenants}) {
        if (each != except && (tried_ >> static_cast<unsigned>(each) & 1) == 0)
            best = std::min(best, {cost_of(each), each});
    }
    return best;
}

}  // namespace grape::index::dense
