#include "core/index/cells/token_search.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <utility>

#include "core/index/max_sim.h"

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

struct EffortStep {
    uint32_t patience = 0, probes = 0;
};
constexpr EffortStep kEffortSteps[kEffortMax] = {{2, 64},  {2, 144},  {4, 144}, {6, 192},
                                                 {9, 256}, {16, 384}, {24, 768}};
// A row gains for entries that are nearer than the centre at this part of the scanned cells.
constexpr size_t kCutoffPart = 32;

// Tokens that lie close together, as their mean.
struct TokenGroup {
    std::vector<float> sum;
    float count = 0;
};

// The usual distance of a vector from its centre. For products, relative to its length.
double usual_radius(const CellFile& index) {
    constexpr uint32_t kSample = 32;
    const Space& space = index.space();
    double radii = 0, lengths = 0;
    for (uint32_t i = 0; i < kSample; ++i) {
        const ListFacts& cell =
            index.cells()[static_cast<size_t>(uint64_t{i} * index.cell_count() / kSample)];
        // The index has the greatest radius for the dot product.
        const double radius = cell.radius * (space.is_dot() ? 0.75 : 1);
        radii += radius * radius;
        lengths += double{cell.length} * cell.length + radius * radius;
    }
    const double radius = std::sqrt(radii / (space.is_dot() ? lengths : kSample));
    return std::isfinite(radius) ? radius : 0;
}

// Joins each token to the nearest earlier one that began a group, if that is within `distance`.
// Models that pad queries make many such tokens.
std::vector<TokenGroup> group_tokens(const Space& space, base::Bytes tokens, size_t token_bytes,
                                     double distance) {
    constexpr size_t kComparedMax = 256;
    std::vector<TokenGroup> out;
    std::vector<float> firsts, distances, scaled;
    Point point;
    for (size_t at = 0; at < tokens.size(); at += token_bytes) {
        space.point_of_query(&tokens[at], point);
        scaled = point.values;
        if (space.is_dot()) {
            const float length = std::sqrt(space.product(scaled.data(), scaled.data()));
            for (float& value : scaled) value /= std::max(length, 1e-30F);
        }
        distances.resize(firsts.size() / space.dim());
        space.distances(scaled.data(), firsts.data(), distances.size(), distances.data());
        const auto nearest = std::ranges::min_element(distances);
        if (nearest != distances.end() && *nearest <= distance) {
            TokenGroup& group = out[static_cast<size_t>(nearest - distances.begin())];
            std::ranges::transform(group.sum, point.values, group.sum.begin(), std::plus());
            ++group.count;
            continue;
        }
        out.push_back({point.values, 1});
        if (out.size() <= kComparedMax) firsts.insert(firsts.end(), scaled.begin(), scaled.end());
    }
    return out;
}

// The rows that have gained: a hash table, or an array by row if that is hardly larger.
class Gains {
  public:
    Gains(uint64_t rows, uint64_t expected)
        : is_array_(rows <= 4 * expected),
          slots_(static_cast<size_t>(is_array_ ? rows : std::bit_ceil(2 * expected + 2))) {}
    // Tokens must come in ascending order.
    void add(uint32_t row, uint32_t token, float gain) {
        while (is_array_ ? row >= slots_.size() : 2 * used_ >= slots_.size()) grow();
        Slot& slot = is_array_ ? slots_[row] : slot_of(row);
        used_ += slot.row == kFree ? 1 : 0;
        const float before = slot.token == token ? slot.best : 0;
        slot = {row, token, std::max(before, gain), slot.sum + std::max(gain - before, 0.0F)};
    }
    // Returns the sums with their rows.
    std::vector<std::pair<float, uint32_t>> sums() const {
        std::vector<std::pair<float, uint32_t>> out(used_ + 1);
        size_t size = 0;
        for (const Slot& slot : slots_) {
            out[size] = {slot.sum, slot.row};
            size += slot.row != kFree ? 1 : 0;
        }
        out.resize(size);
        return out;
    }

  private:
    static constexpr uint32_t kFree = UINT32_MAX;
    struct Slot {
        uint32_t row = kFree, token = 0;
        float best = 0, sum = 0;  // of the last token, and of all
    };
    Slot& slot_of(uint32_t row) {
        const size_t mask = slots_.size() - 1;
        const uint32_t hash = row * 0x9E3779B1u;
        auto at = static_cast<size_t>(uint64_t{hash} * slots_.size() >> 32);
        while (slots_[at].row != row && slots_[at].row != kFree) at = (at + 1) & mask;
        return slots_[at];
    }
    // Deletions leave gaps between the rows, which can be of any size.
    void grow() {
        std::vector<Slot> old(std::bit_ceil(2 * slots_.size() + 2));
        old.swap(slots_);
        is_array_ = is_array_ && std::exchange(may_grow_, false);
        for (const Slot& slot : old) {
            if (slot.row != kFree) (is_array_ ? slots_[slot.row] : slot_of(slot.row)) = slot;
        }
    }

    bool is_array_, may_grow_ = true;
    std::vector<Slot> slots_;
    size_t used_ = 0;
};

class TokenSearch {
  public:
    TokenSearch(std::span<const CellFile* const> files, const TokenQuery& query,
                const FindPlace& find)
        : files_(files),
          query_(query),
          find_(find),
          max_sim_(index_.space().shape(), query.stop),
          scanner_(index_.space(), index_.space().shape().distance != vector::Distance::euclid) {}

    Result<bool> run(EffortStep step);

  private:
    float choose_cells(size_t probes);
    Status add_gains(const TokenGroup& group, uint32_t token, size_t probes, Gains& gains);
    Status sort_ahead(std::span<std::pair<float, uint32_t>> rows, size_t& unsorted) const;
    Status score(uint32_t row);
    bool is_done(uint32_t patience) const;

    const std::span<const CellFile* const> files_;
    const CellFile& index_ = *files_.front();
    const TokenQuery& query_;
    const FindPlace& find_;
    MaxSim max_sim_;
    Scanner scanner_;
    std::vector<Estimate> entries_;
    std::vector<std::pair<const CellFile*, uint32_t>> chosen_;  // cells
    uint64_t scored_ = 0;
    std::vector<uint64_t> hits_;  // `scored_` whenever the heap took a row
};

// Fills `chosen_`, and returns the value below which entries gain. A smaller file has coarser
// cells, so it gets more than its share of the probes, and all of them if it is near.
float TokenSearch::choose_cells(size_t probes) {
    float cutoff = HUGE_VALF, last = HUGE_VALF;
    chosen_.clear();
    for (const CellFile* const file : files_) {
        CellOrder order(scanner_, file->groups(), {}, {.centres_min = file->cell_count()});
        order.start();
        const std::span<const CellOrder::Near> centres = order.peek(probes);
        // The last of very few centres can be the token itself, which would leave no gain.
        if (file == &index_ || centres.size() == probes)
            cutoff =
                std::min(cutoff, centres[std::min(probes / kCutoffPart, centres.size() - 1)].value);
        const double least =
            static_cast<double>(probes) *
            std::sqrt(file->cell_count() / static_cast<double>(index_.cell_count()));
        for (size_t i = 0; i < centres.size(); ++i) {
            if (static_cast<double>(i) >= least && centres[i].value > last) break;
            if (file->is_cold()) file->announce(centres[i].cell);
            chosen_.emplace_back(file, centres[i].cell);
        }
        if (file == &index_) last = centres.back().value;
    }
    return cutoff;
}

Status TokenSearch::add_gains(const TokenGroup& group, uint32_t token, size_t probes,
                              Gains& gains) {
    GRAPE_TRY(query_.stop.check());
    scanner_.point().values = group.sum;
    for (float& value : scanner_.point().values) value /= group.count;
    scanner_.start();
    const float cutoff = choose_cells(probes);
    entries_.clear();
    scanner_.collect(entries_, cutoff, 0);
    constexpr size_t kAtOnce = 16;
    for (size_t first = 0; first < chosen_.size(); first += kAtOnce) {
        const size_t count = std::min(kAtOnce, chosen_.size() - first);
        std::array<CellFile::Held, kAtOnce> held;
        std::array<CodeList, kAtOnce> lists;
        for (size_t i = 0; i < count; ++i) {
            const auto [file, cell] = chosen_[first + i];
            GRAPE_ASSIGN(lists[i], file->read(cell, held[i]));
        }
        for (size_t i = 0; i < count; ++i) {
            scanner_.expect(i + 1 < count ? held[i + 1].bytes : base::Bytes());
            scanner_.begin(lists[i], scanner_.centre_of(lists[i]));
            scanner_.add_first(lists[i].facts.count);
        }
        scanner_.flush();
    }
    for (const Estimate& entry : entries_) {
        if (query_.test != nullptr && !query_.test->may_match(entry.item)) continue;
        // Vectors that are too long have no estimate.
        constexpr float kMost = 1e30F;
        const float gain = group.count * (cutoff - entry.likely);
        gains.add(entry.item, token, gain < kMost ? gain : kMost);
    }
    return {};
}

// The first `unsorted` rows are a heap. Moves its best ones behind it, and requests their vectors
// from the disk together.
Status TokenSearch::sort_ahead(std::span<std::pair<float, uint32_t>> rows, size_t& unsorted) const {
    const size_t ahead = index_.is_cold() ? 8 : 1;
    for (; unsorted != 0 && rows.size() - unsorted < ahead; --unsorted) {
        std::ranges::pop_heap(rows.first(unsorted));
        if (ahead == 1) continue;
        GRAPE_ASSIGN(const Place place, find_({.item = rows[unsorted - 1].second}));
        if (place.data != nullptr) place.data->announce(place.position);
    }
    return {};
}

Status TokenSearch::score(uint32_t row) {
    GRAPE_ASSIGN(const Place place, find_({.item = row}));
    if (place.data == nullptr) return {};
    if (query_.test != nullptr) {
        GRAPE_ASSIGN(const bool matches, query_.test->matches(row));
        if (!matches) return {};
    }
    GRAPE_ASSIGN(const VectorBlock block, place.data->block(place.position, 1));
    const Candidate candidate{max_sim_.key(query_.tokens, block.at(block.first)), row};
    GRAPE_TRY(query_.stop.check());
    ++scored_;
    if (!query_.top->takes(candidate)) return {};
    query_.top->offer(candidate);
    hits_.push_back(scored_);
    return {};
}

// Long lists of results may miss a few.
bool TokenSearch::is_done(uint32_t patience) const {
    constexpr uint64_t kResultsPerMiss = 40, kRowsMin = 10;
    const auto spared = static_cast<size_t>(query_.results / kResultsPerMiss);
    const uint64_t needed = hits_.size() > spared ? hits_[hits_.size() - 1 - spared] : 0;
    return scored_ >= patience * std::max({needed, query_.results, kRowsMin});
}

Result<bool> TokenSearch::run(EffortStep step) {
    constexpr double kScoredPerResult = 16;  // times the patience, before more cells are scanned
    uint64_t rows = 0;
    for (const CellFile* const file : files_) rows += file->rows();
    const uint64_t matching = query_.test ? std::min(rows, query_.test->count_max()) : rows;
    // Results that are many, or pass a filter, lie further away.
    const double depth = std::sqrt(std::max(1.0, static_cast<double>(query_.results) / 10) *
                                   static_cast<double>(rows) / static_cast<double>(matching + 1));
    double distance = usual_radius(index_);
    std::vector<uint32_t> tried;
    for (double more = 1;; more *= 3, distance /= 2) {
        const auto probes = static_cast<size_t>(std::ceil(step.probes * more * depth));
        if (more > 1 && probes / kCutoffPart > index_.cell_count()) return false;
        const std::vector<TokenGroup> groups =
            group_tokens(index_.space(), query_.tokens, max_sim_.token_bytes(), distance);
        // About a tenth of the scanned entries gains.
        const uint64_t scanned = std::min<uint64_t>(groups.size() * probes, index_.cell_count());
        Gains gains(rows, scanned * (index_.homes() / index_.cell_count()) / 10);
        for (uint32_t i = 0; i < groups.size(); ++i)
            GRAPE_TRY(add_gains(groups[i], i, probes, gains));
        std::vector<std::pair<float, uint32_t>> heap = gains.sums();
        std::ranges::sort(tried);
        std::erase_if(heap,
                      [&](auto each) { return std::ranges::binary_search(tried, each.second); });
        std::ranges::make_heap(heap);
        const double scored_max =
            kScoredPerResult * more *
            static_cast<double>(step.patience * std::max<uint64_t>(query_.results, 10));
        for (size_t unsorted = heap.size();
             !heap.empty() && static_cast<double>(scored_) < scored_max; heap.pop_back()) {
            GRAPE_TRY(sort_ahead(heap, unsorted));
            const uint32_t row = heap.back().second;
            tried.push_back(row);
            GRAPE_TRY(score(row));
            if (is_done(step.patience)) return true;
            if (scored_ > matching / 3) return false;
        }
    }
}

}  // namespace

TokenEffort effort_for(const CellFile& index, float recall) {
    const WalkCurve& curve = index.curve();
    const size_t step = WalkCurve::step_of(recall);
    if (step == curve.recalls.size() || curve.limits[step] < 1 || curve.limits[step] > kEffortMax) {
        return {};
    }
    return {static_cast<uint32_t>(curve.limits[step]), curve.recalls[step]};
}

Result<bool> search_tokens(std::span<const CellFile* const> files, const TokenQuery& query,
                           const FindPlace& find, uint32_t effort) {
    GRAPE_DCHECK(files.front()->is_multi() && effort >= 1 && effort <= kEffortMax);
    return TokenSearch(files, query, find).run(kEffortSteps[effort - 1]);
}

}  // namespace grape::index::cells
