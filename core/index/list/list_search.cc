#include "core/index/list/list_search.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "core/base/system/prefetch.h"
#include "core/index/list/lowest.h"
#include "core/index/list/partition_search.h"

namespace grape::index::list {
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
    return kSteps[ReachCurve::step_of(recall)];
}

// Entries are aligned to 16 bytes, so the last byte can lie in one more cache line.
void prefetch_entry(const uint8_t* entry, size_t bytes) {
    constexpr size_t kLine = vector::codes::kCodeLineBytes;
    for (size_t at = 0; at < bytes; at += kLine) base::system::prefetch_far(entry + at);
    base::system::prefetch_far(entry + bytes - 1);
}

}  // namespace

uint64_t rows_compared(uint64_t rows, uint64_t results, float recall) {
    const double more =
        std::sqrt(static_cast<double>(std::max(results, kResultsMin)) / kResultsMin);
    const double least = patience_for(recall).rows * std::sqrt(static_cast<double>(rows) * more);
    return static_cast<uint64_t>(std::min(least, static_cast<double>(rows)));
}

ListSearch::ListSearch(const ListSet& lists, std::span<const uint32_t> rows, bool takes_all)
    : lists_(lists),
      takes_all_(takes_all),
      selected_(std::make_shared<field::RowBitset>(lists.entries_of(rows, unlisted_))),
      rows_(rows.size() - unlisted_.size()) {
    if (takes_all) ascending_ = selected_->list(selected_->count());
    add_selected_cells();
}

void ListSearch::add_selected_cells() {
    uint32_t entry = selected_->next(0);
    for (const ListSet::Part& part : lists_.parts()) {
        const std::span<const ListFile::Cell> cells = part.file->cells();
        cells_.reserve(cells_.size() + std::min(cells.size(), static_cast<size_t>(rows_)));
        for (auto cell = cells.begin(); entry < part.first_entry + part.file->entries(); ++cell) {
            if (part.first_entry + cell->end <= entry)
                cell = std::ranges::upper_bound(cell, cells.end(), entry - part.first_entry, {},
                                                &ListFile::Cell::end);
            if (const ListFile::Group& group = part.file->groups()[cell->group]; takes_all_)
                cell = cells.begin() + group.first_cell + group.cells - 1;
            add_cell(part, static_cast<uint32_t>(cell - cells.begin()), entry);
            entry = selected_->next(cells_.back().end);
        }
    }
}

ListSearch::ListSearch(const ListSet& lists, const field::RowBitset& rows, uint64_t count,
                       std::shared_ptr<const field::RowBitset> entries)
    : lists_(lists),
      unlisted_(lists.unlisted(rows)),
      selected_(std::move(entries)),
      passing_(&rows),
      rows_(count - unlisted_.size()) {
    GRAPE_DCHECK(count == rows.count());
    if (selected_ != nullptr) {
        GRAPE_DCHECK(rows_ == selected_->count());
        add_selected_cells();
        return;
    }
    for (const ListSet::Part& part : lists.parts()) {
        cells_.reserve(cells_.size() + part.file->cells().size());
        for (uint32_t number = 0, first = 0; number < part.file->cells().size(); ++number) {
            const uint32_t end = part.file->cells()[number].end;
            if (end != first) add_cell(part, number, part.first_entry + first);
            first = end;
        }
    }
}

void ListSearch::add_cell(const ListSet::Part& part, uint32_t number, uint32_t first) {
    const ListFile::Cell& cell = part.file->cells()[number];
    const ListFile::Group* const place = &part.file->groups()[cell.group];
    if (groups_.empty() || groups_.back().place != place) groups_.push_back({&part, place});
    cells_.push_back(
        {first, part.first_entry + cell.end, static_cast<uint32_t>(groups_.size() - 1), number});
}

void ListSearch::take_selected(const Cell& cell, const uint8_t* entries, size_t bytes) {
    const auto take = [&](size_t entry) {
        entries_.push_back(entries + (entry - cell.first) * bytes);
        prefetch_entry(entries_.back(), bytes);
    };
    if (takes_all_) {
        for (auto at = std::ranges::lower_bound(ascending_, cell.first);
             at != ascending_.end() && *at < cell.end; ++at)
            take(*at);
        return;
    }
    const std::span<const uint64_t> words = selected_->words();
    for (uint32_t at = cell.first; at < cell.end; at = (at | 63) + 1) {
        uint64_t word = words[at / 64] >> at % 64;
        if (cell.end - at < 64) word &= (uint64_t{1} << (cell.end - at)) - 1;
        for (; word != 0; word &= word - 1) take(at + static_cast<size_t>(std::countr_zero(word)));
    }
}

Status ListSearch::take_passing(const Cell& cell, const uint8_t* entries, size_t bytes) {
    constexpr uint32_t kAtOnce = 256;
    const ListSet::Part& part = *groups_[cell.group].part;
    ListFile::Held held;
    GRAPE_TRY(
        part.file->read_rows(cell.first - part.first_entry, cell.end - part.first_entry, held));
    const auto row_at = [rows = held.data](size_t i) {
        return base::load_le<uint32_t>(rows + 4 * i);
    };
    const bool has_unused = part.listed != part.file->entries();
    const uint64_t* const words = passing_->words().data();
    const uint32_t rows_end = passing_->size(), count = cell.end - cell.first;
    for (uint32_t first = 0; first < count; first += kAtOnce) {
        uint32_t found[kAtOnce];
        size_t size = 0;
        // Without a branch on the test, which the CPU could not predict.
#pragma GCC unroll 4
        for (uint32_t i = first; i < std::min(first + kAtOnce, count); ++i) {
            const uint32_t row = row_at(i);
            found[size] = i;
            if (row < rows_end) size += words[row / 64] >> row % 64 & 1;
        }
        for (const uint32_t i : std::span(found, size)) {
            if (has_unused && lists_.entry_of(row_at(i)) != cell.first + i) continue;
            entries_.push_back(entries + i * bytes);
            prefetch_entry(entries_.back(), bytes);
        }
    }
    return {};
}

Status ListSearch::rank_cells(ListScanner& scanner) {
    for (const Group& group : groups_) {
        if (group.part->file->is_cold()) group.part->file->announce_centres(*group.place);
    }
    std::vector<float> values;
    ranks_.reserve(cells_.size());
    for (const Cell& cell : cells_) {
        Group& group = groups_[cell.group];
        const ListFile& file = *group.part->file;
        if (group.centre == nullptr) {
            GRAPE_ASSIGN(const CodeList centres, file.read_centres(*group.place, group.held));
            group.centre = centres.centre();
            values.clear();
            if (takes_all_) {
                values.assign(centres.count(),
                              static_cast<float>(scanner.value_of_centre(centres)));
            } else {
                scanner.scan_all(centres, 0, values, &group.frame);
            }
        }
        double value = values[cell.number - group.place->first_cell];
        // With the dot product, the best vectors are often far from the centres.
        if (file.space().is_dot())
            value -= scanner.length() * std::min(file.cells()[cell.number].radius, 1e30F) / 2;
        ranks_.push_back(uint64_t{ordered_bits(static_cast<float>(value))} << 32 | ranks_.size());
    }
    return {};
}

// Takes the cells in the order of the files, so that those of a group are compared together.
Status ListSearch::scan(std::span<Ranked> round, Candidates& candidates) {
    field::RowBitset chosen(static_cast<uint32_t>(cells_.size()));
    for (const Ranked each : round) chosen.set(static_cast<uint32_t>(each));
    const std::vector<uint32_t> places = chosen.list(round.size());
    for (const uint32_t place : places) {
        const Cell& cell = cells_[place];
        const ListSet::Part& part = *groups_[cell.group].part;
        if (!part.file->is_cold()) break;
        part.file->announce_entries(*groups_[cell.group].place, cell.first - part.first_entry,
                                    cell.end - part.first_entry);
    }
    std::vector<storage::BlobView> views;
    for (size_t i = 0; i < places.size(); ++i) {
        Cell& cell = cells_[places[i]];
        Group& group = groups_[cell.group];
        const ListFile& file = *group.part->file;
        const uint32_t before = group.part->first_entry;
        ListFile::Held held;
        GRAPE_TRY(file.read_entries(*group.place, cell.first - before, cell.end - before, held));
        if (!held.view.bytes().empty()) views.push_back(std::move(held.view));
        const size_t bytes = file.layout().packed_bytes(), size = entries_.size();
        if (selected_ != nullptr) take_selected(cell, held.data, bytes);
        if (selected_ == nullptr) GRAPE_TRY(take_passing(cell, held.data, bytes));
        compared_ += cell.compared = static_cast<uint32_t>(entries_.size() - size);
        if (entries_.empty() ||
            (i + 1 < places.size() && cells_[places[i + 1]].group == cell.group))
            continue;
        const auto list =
            CodeList::gather(file.layout(), group.place->header, group.centre, entries_);
        // A group that is one cell is scanned once, and needs no frame of its own.
        GRAPE_TRY(candidates.add(list, 0, takes_all_ ? nullptr : &group.frame).status());
        entries_.clear();
        views.clear();
    }
    return {};
}

uint64_t ListSearch::rows_before_last(const TopK& top, std::span<const Ranked> done) const {
    Ranked last = 0;
    for (const Candidate& each : top.unordered()) {
        // Only a damaged file has an entry whose row was not selected.
        const auto after =
            std::ranges::upper_bound(cells_, lists_.entry_of(each.row), {}, &Cell::first);
        if (after != cells_.begin())
            last = std::max(last, ranks_[static_cast<size_t>(after - cells_.begin()) - 1]);
    }
    uint64_t rows = 0;
    for (const Ranked each : done)
        rows += each <= last ? cells_[static_cast<uint32_t>(each)].compared : 0;
    return rows;
}

Status ListSearch::run(const FlatQuery& query, const FindPlace& find, float recall,
                       uint64_t results) {
    if (cells_.empty()) return {};
    const uint64_t rows_min = takes_all_ ? rows_ : rows_compared(rows_, results, recall);
    if (rows_min < rows_) results = std::max(results, kResultsMin);
    // The more results there are, the smaller is the share of those near the last one.
    const double ease = std::sqrt(static_cast<double>(kResultsMin) /
                                  static_cast<double>(std::max(results, kResultsMin)));
    const double times = 1 + (patience_for(recall).times - 1) * ease;
    TopK top = query.top->like(static_cast<size_t>(results));
    const Space& space = groups_.front().part->file->space();
    Candidates candidates(space, {query.query, &top, query.test, query.stop},
                          Candidates::Items::tested_rows, find, deviations_for(recall, results));
    GRAPE_TRY(rank_cells(candidates.scanner()));
    std::vector<Ranked> order = ranks_;
    entries_.reserve(256);
    const uint64_t first_rows = std::min(results * kFirstRowsPerResult, rows_);
    size_t done = 0;
    // Scans until nearly `rows` are compared. A last short round would not be worth its cost.
    const auto scan_until = [&](uint64_t rows, bool doubles) -> Status {
        while (done < order.size() &&
               (rows >= rows_ ? compared_ < rows_ : compared_ * 10 < rows * 9)) {
            const size_t left = order.size() - done;
            const uint64_t expected =
                (std::min(rows, rows_) - compared_) * left / (rows_ - compared_) + 1;
            const auto size = static_cast<size_t>(
                std::min<uint64_t>(left, std::max<uint64_t>(expected, doubles ? done : 0)));
            const std::span<Ranked> rest = std::span(order).subspan(done);
            move_lowest_to_front(rest, size, std::identity());
            GRAPE_TRY(scan(rest.first(size), candidates));
            GRAPE_TRY(candidates.improve());
            done += size;
        }
        return {};
    };
    GRAPE_TRY(scan_until(first_rows, true));
    GRAPE_TRY(scan_until(rows_min, false));
    for (size_t before = 0; done != before;) {
        before = done;
        GRAPE_TRY(candidates.finish());
        const double more =
            times * static_cast<double>(rows_before_last(top, std::span(order).first(done)));
        GRAPE_TRY(scan_until(
            top.size() < results ? rows_ : static_cast<uint64_t>(std::min(more, 1e18)), false));
    }
    for (const Candidate& each : top.unordered()) query.top->offer(each);
    return {};
}

}  // namespace grape::index::list
