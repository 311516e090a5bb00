#include "core/index/cells/selection.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "core/index/cells/lowest.h"

namespace grape::index::cells {
namespace {

using base::Status;

// The stopping rule needs this many results, so a search for fewer also finds this many.
constexpr uint64_t kResultsMin = 10;
// The first round only finds a bound for the others.
constexpr uint64_t kFirstRowsPerResult = 16;

// The stopping rule for one recall. A search compares at least `rows` times the square root of the
// matching rows, and `times` as many rows as it had compared up to its last result.
struct Patience {
    double rows = 0, times = 0;
};

// The steps suit filters that select a region far from the query, whose results lie in many cells.
Patience patience_for(float recall) {
    constexpr Patience kSteps[] = {{9, 2.1}, {12, 2.5}, {18, 3.4}, {25, 4.5}, {40, 6}, {1e9, 1e9}};
    return kSteps[WalkCurve::step_of(recall)];
}

}  // namespace

uint64_t rows_compared(uint64_t rows, uint64_t results, float recall) {
    const double more =
        std::sqrt(static_cast<double>(std::max(results, kResultsMin)) / kResultsMin);
    const double least = patience_for(recall).rows * std::sqrt(static_cast<double>(rows) * more);
    return static_cast<uint64_t>(std::min(least, static_cast<double>(rows)));
}

Selection::Selection(const CellSet& set, std::shared_ptr<const field::RowBitset> homes)
    : homes_(std::move(homes)) {
    uint32_t home = homes_->next(0);
    for (const CellSet::Part& part : set.parts()) {
        const std::span<const uint32_t> ends = part.file->home_ends();
        cells_.reserve(cells_.size() + std::min(ends.size(), static_cast<size_t>(rows_)));
        for (auto end = ends.begin(); home < part.first_home + ends.back(); ++end) {
            const uint32_t own = home - part.first_home;
            for (int steps = 0; steps < 8 && *end <= own; ++steps) ++end;
            if (*end <= own) end = std::upper_bound(end, ends.end(), own);
            cells_.push_back({&part, static_cast<uint32_t>(end - ends.begin())});
            home = homes_->next(part.first_home + *end);
        }
    }
}

// The places of the selected homes in their cell. They are valid until the next call.
std::span<const uint32_t> Selection::indexes_in(const Cell& cell) {
    const CellFile& file = *cell.part->file;
    const uint32_t end = cell.part->first_home + file.home_ends()[cell.number];
    return homes_->list_from(end - file.cells()[cell.number].homes, end, indexes_);
}

void Selection::rank_cells(Scanner& scanner, float deviations) {
    centres_.reserve(cells_.size());
    scanner.collect(centres_, HUGE_VAL, deviations);
    for (auto cell = cells_.begin(); cell != cells_.end();) {
        const CellSet::Part* const part = cell->part;
        const Group& group = part->file->group_of(cell->number);
        const uint32_t end = group.first_cell + group.centres.facts.count;
        for (indexes_.clear(); cell != cells_.end() && cell->part == part && cell->number < end;
             ++cell)
            indexes_.push_back(cell->number - group.first_cell);
        scanner.begin(group.centres, scanner.centre_of(group.centres));
        scanner.add_some(indexes_);
    }
    scanner.flush();
    GRAPE_DCHECK(centres_.size() == cells_.size());
    ranks_.resize(cells_.size());
    for (size_t i = 0; i < cells_.size(); ++i) {
        const ListFacts& facts = cells_[i].part->file->cells()[cells_[i].number];
        ranks_[i] = uint64_t{ordered_bits(rank_of(scanner, centres_[i].likely, facts))} << 32 | i;
    }
}

// Takes the cells in the order of the files, so that those with one origin are compared together.
// The true value of a centre costs as much as an exact score, so few rows do without.
Status Selection::scan(std::span<Ranked> round, Candidates& candidates) {
    constexpr size_t kRowsForCentre = 64, kHeldMax = 64;
    field::RowBitset chosen(static_cast<uint32_t>(cells_.size()));
    for (const Ranked each : round) chosen.set(static_cast<uint32_t>(each));
    const std::vector<uint32_t> places = chosen.list(round.size());
    for (const uint32_t place : places) {
        const CellFile& file = *cells_[place].part->file;
        if (!file.is_cold()) break;
        file.announce(cells_[place].number);
    }
    Scanner& scanner = candidates.scanner();
    std::vector<storage::BlobView> views;
    for (const uint32_t place : places) {
        Cell& cell = cells_[place];
        const CellFile& file = *cell.part->file;
        CellFile::Held held;
        GRAPE_ASSIGN(const CodeList list, file.read(cell.number, held));
        const std::span<const uint32_t> homes = indexes_in(cell);
        const bool is_exact = homes.size() >= kRowsForCentre || file.is_cold();
        scanner.begin(list, is_exact ? scanner.centre_of(list) : centres_[place], place);
        scanner.add_some(homes);
        compared_ += cell.compared = static_cast<uint32_t>(homes.size());
        if (!held.view.bytes().empty()) views.push_back(std::move(held.view));
        if (views.size() == kHeldMax) {
            scanner.flush();
            views.clear();
        }
        GRAPE_TRY(candidates.limit());
    }
    return candidates.improve();
}

uint64_t Selection::rows_before_last(const TopK& top, const Candidates& candidates,
                                     std::span<const Ranked> done) const {
    Ranked last = 0;
    for (const Candidate& each : top.unordered())
        last = std::max(last, ranks_[*candidates.list_of(each.row)]);
    uint64_t rows = 0;
    for (const Ranked each : done)
        rows += each <= last ? cells_[static_cast<uint32_t>(each)].compared : 0;
    return rows;
}

Status Selection::run(const FlatQuery& query, const FindPlace& find, float recall,
                      uint64_t results) {
    if (cells_.empty()) return {};
    const uint64_t all = rows(), rows_min = rows_compared(all, results, recall);
    if (rows_min < all) results = std::max(results, kResultsMin);
    // The more results there are, the smaller is the share of those near the last one.
    const double ease = std::sqrt(static_cast<double>(kResultsMin) /
                                  static_cast<double>(std::max(results, kResultsMin)));
    const double times = 1 + (patience_for(recall).times - 1) * ease;
    TopK top = query.top->like(static_cast<size_t>(results));
    const float deviations = deviations_for(recall, results);
    Candidates candidates(cells_.front().part->file->space(),
                          {query.query, &top, query.test, query.stop}, Candidates::Items::rows,
                          find, deviations);
    // The errors of a centre and of an entry are independent, so half of the first is enough.
    rank_cells(candidates.scanner(), deviations / 2);
    candidates.collect();
    std::vector<Ranked> order = ranks_;
    const uint64_t first_rows = std::min(results * kFirstRowsPerResult, all);
    size_t done = 0;
    // Scans until nearly `rows` are compared. A last short round would not be worth its cost.
    const auto scan_until = [&](uint64_t rows, bool doubles) -> Status {
        while (done < order.size() && (rows >= all ? compared_ < all : compared_ * 10 < rows * 9)) {
            const size_t left = order.size() - done;
            const uint64_t expected =
                (std::min(rows, all) - compared_) * left / (all - compared_) + 1;
            const auto size = static_cast<size_t>(
                std::min<uint64_t>(left, std::max<uint64_t>(expected, doubles ? done : 0)));
            const std::span<Ranked> rest = std::span(order).subspan(done);
            move_lowest_to_front(rest, size, std::identity());
            GRAPE_TRY(scan(rest.first(size), candidates));
            done += size;
        }
        return {};
    };
    GRAPE_TRY(scan_until(first_rows, true));
    GRAPE_TRY(scan_until(rows_min, false));
    for (size_t before = 0; done != before;) {
        before = done;
        GRAPE_TRY(candidates.finish());
        const double more = times * static_cast<double>(rows_before_last(
                                        top, candidates, std::span(order).first(done)));
        GRAPE_TRY(scan_until(
            top.size() < results ? all : static_cast<uint64_t>(std::min(more, 1e18)), false));
    }
    for (const Candidate& each : top.unordered()) query.top->offer(each);
    return {};
}

}  // namespace grape::index::cells
