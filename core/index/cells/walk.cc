#include "core/index/cells/walk.h"

#include <algorithm>
#include <cmath>

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

// Each round reads its cells together, and improves the bound for the next one.
constexpr size_t kFirstRound = 4, kRoundMax = 32;

// The limits are a little wider than measured, because the codes also miss some results. Results
// that are many, or pass a filter, lie in more cells.
double limit_of(const CellFile& file, const WalkAim& aim, size_t step, double share) {
    constexpr double kMore = 1.2;
    const double depth =
        std::max(1.0, static_cast<double>(aim.results) / 10) / std::max(share, 1e-9);
    return kMore * share_of_effort(aim.recall) * file.curve().limits[step] * std::sqrt(depth);
}

class Walk {
  public:
    Walk(const CellFile& file, const FlatQuery& query, const FindPlace& find, const WalkAim& aim)
        : file_(file),
          query_(query),
          aim_(aim),
          candidates_(file.space(), query, Candidates::Items::rows, find,
                      deviations_for(aim.recall, aim.results)),
          order_(order_of_walk(file, scanner_)) {
        if (query.has_far_vectors) candidates_.defer();
    }
    Result<WalkReport> run();

  private:
    using Round = std::span<const CellOrder::Near>;

    // The entries that the walk has passed. Cells with few rows of a filter count less.
    double passed() const {
        const auto compared = static_cast<double>(compared_);
        return aim_.passing == nullptr
                   ? compared
                   : std::min(compared / aim_.share, static_cast<double>(tested_));
    }
    bool can_judge(double bound) const;
    double limit() const;
    // These choose the cells of the next round. They leave it empty if there are no more.
    void choose_measured(size_t count);
    void choose_patiently(size_t count, double until);
    double patient_until() const;
    void announce();
    base::Bytes wanted_of(const CodeList& list, bool only_homes) const;
    // `after` is the cell that will probably follow, if any.
    Status scan(Round round, Round after, bool only_homes);
    void add_passing(const CodeList& list, uint32_t count);
    Status scan_rest();

    const CellFile& file_;
    const FlatQuery& query_;
    const WalkAim& aim_;
    const size_t step_ = WalkCurve::step_of(aim_.recall);
    const bool has_other_results_ = query_.top->size() != 0;
    Candidates candidates_;
    Scanner& scanner_ = candidates_.scanner();
    CellOrder order_;
    struct Scanned {
        uint32_t cell = 0;
        double passed = 0;  // by the end of it
    };
    std::vector<Scanned> scanned_;  // the numbers of the lists of candidates are places in this
    uint64_t compared_ = 0, tested_ = 0;
    double nearest_ = HUGE_VAL;  // the lowest value of a centre whose entries were compared
    std::vector<CellOrder::Near> round_;
    Round after_;  // the cell that will probably follow, if any
    std::vector<CellOrder::Near> skipped_;
    double skipped_entries_ = 0;
    std::vector<CellFile::Held> held_;
    std::vector<uint32_t> passing_;
};

// Zero vectors are nearer to their centres than their scores say.
bool Walk::can_judge(double bound) const {
    return std::isfinite(bound) &&
           (file_.space().shape().distance != vector::Distance::cosine || bound < 2);
}

double Walk::limit() const {
    size_t step = step_;
    // If most results come from elsewhere, misses matter less.
    if (has_other_results_ && scanned_.size() >= kFirstRound && query_.test == nullptr) {
        const auto is_own = [this](const Candidate& each) {
            return candidates_.list_of(each.row).has_value();
        };
        const auto own =
            static_cast<size_t>(std::ranges::count_if(query_.top->unordered(), is_own));
        if ((own + candidates_.guesses().size()) * 4 <= aim_.results)
            step -= std::min<size_t>(step, 2);
    }
    return limit_of(file_, aim_, step, aim_.share * candidates_.yield());
}

// The reach grows along the order, except with the dot product, where it depends on the radius.
void Walk::choose_measured(size_t count) {
    const double bound = candidates_.bound();
    const bool can_stop = can_judge(bound) && compared_ != 0;
    const double most = can_stop ? limit() : 0;
    double entries = passed() + skipped_entries_;
    for (Round next; round_.size() < count; next = next.subspan(1), order_.skip(1)) {
        if (next.empty()) next = order_.peek(count - round_.size());
        if (next.empty()) return;
        const ListFacts& cell = file_.cells()[next.front().cell];
        const double reach = reach_of(file_, scanner_, next.front(), nearest_, bound);
        if (!can_stop || file_.curve().weighted(entries, reach) <= most ||
            std::isinf(cell.spread)) {
            round_.push_back(next.front());
        } else if (file_.space().is_dot() && entries <= most) {
            skipped_.push_back(next.front());
            skipped_entries_ += cell.count;
        } else {
            return;
        }
        entries += cell.count;
    }
    if (!file_.is_cold()) after_ = order_.peek(1);
}

void Walk::choose_patiently(size_t count, double until) {
    size_t taken = 0;
    for (double entries = passed(); round_.size() < count && entries < until;) {
        if (taken < skipped_.size()) {
            round_.push_back(skipped_[taken++]);
            skipped_entries_ -= file_.cells()[round_.back().cell].count;
        } else if (const Round next = order_.peek(1); !next.empty()) {
            round_.push_back(next.front());
            order_.skip(1);
        } else {
            break;
        }
        entries += file_.cells()[round_.back().cell].count;
    }
    skipped_.erase(skipped_.begin(), skipped_.begin() + static_cast<ptrdiff_t>(taken));
}

// A multiple of the entries that it took to find nine tenths of the results.
double Walk::patient_until() const {
    constexpr double kTimes[] = {1.6, 2.2, 2.7, 3.2, 3.6};
    std::vector<uint32_t> lists;
    lists.reserve(query_.top->size());
    for (const Candidate& each : query_.top->unordered()) {
        if (const std::optional<uint32_t> list = candidates_.list_of(each.row))
            lists.push_back(*list);
    }
    // If most results come from elsewhere, misses matter less.
    if (lists.size() * 4 <= query_.top->size()) return 0;
    const auto late = lists.end() - 1 - std::ssize(lists) / 10;
    std::ranges::nth_element(lists, late);
    return kTimes[step_] * scanned_[*late].passed;
}

// A request to an archive also brings the cells that the walk will probably need.
void Walk::announce() {
    constexpr double kBytesMax = 12u << 20;
    bool will_fetch = false;
    for (const CellOrder::Near& each : round_) will_fetch |= file_.announce(each.cell);
    if (!will_fetch || !query_.has_far_vectors) return;
    const double cells = file_.cell_count();
    const auto entries = static_cast<double>(file_.entries());
    const double ahead = std::max(2.5 * entries_walked(file_, aim_) * cells / entries,
                                  1.5 * static_cast<double>(scanned_.size() + round_.size()));
    const double fitting = kBytesMax * cells / static_cast<double>(file_.blob().content_bytes());
    for (const CellOrder::Near& each : order_.peek(static_cast<size_t>(std::min(ahead, fitting))))
        file_.announce(each.cell);
}

void Walk::add_passing(const CodeList& list, uint32_t count) {
    const uint64_t* const words = aim_.passing->words().data();
    const uint32_t rows_end = aim_.passing->size();
    const uint8_t* const items = list.items();
    passing_.resize(count);
    uint32_t* const found = passing_.data();
    size_t size = 0;
    // Without a branch on the test, which the CPU could not predict.
#pragma GCC unroll 4
    for (uint32_t i = 0; i < count; ++i) {
        const auto row = base::load_le<uint32_t>(items + size_t{4} * i);
        found[size] = i;
        if (row < rows_end) size += words[row / 64] >> row % 64 & 1;
    }
    tested_ += count;
    if (size == 0) return;
    const Estimate centre = scanner_.centre_of(list);
    nearest_ = std::min<double>(nearest_, centre.likely);
    scanner_.begin(list, centre, static_cast<uint32_t>(scanned_.size()));
    scanner_.add_some({found, size});
    compared_ += size;
}

// The bytes of a cell that are worth prefetching.
base::Bytes Walk::wanted_of(const CodeList& list, bool only_homes) const {
    const size_t count = aim_.passing != nullptr ? 0
                         : only_homes            ? list.facts.homes
                                                 : list.facts.count;
    return {list.data, list.entries() + count * list.layout.entry_bytes()};
}

Status Walk::scan(Round round, Round after, bool only_homes) {
    GRAPE_DCHECK(!round.empty());
    held_.resize(round.size() + 1);
    GRAPE_ASSIGN(CodeList next, file_.read(round.front().cell, held_.front()));
    for (size_t i = 0; i < round.size(); ++i) {
        const CodeList list = next;
        const Round later = i + 1 < round.size() ? round.subspan(i + 1) : after;
        if (!later.empty()) {
            GRAPE_ASSIGN(next, file_.read(later.front().cell, held_[i + 1]));
        }
        scanner_.expect(later.empty() ? base::Bytes() : wanted_of(next, only_homes));
        const uint32_t count = only_homes ? list.facts.homes : list.facts.count;
        if (aim_.passing != nullptr) {
            add_passing(list, count);
        } else if (count != 0) {
            const Estimate centre = scanner_.centre_of(list);
            nearest_ = std::min<double>(nearest_, centre.likely);
            scanner_.begin(list, centre, static_cast<uint32_t>(scanned_.size()));
            scanner_.add_first(count);
            compared_ += count;
        }
        scanned_.push_back({round[i].cell, passed()});
        GRAPE_TRY(candidates_.limit());
    }
    return candidates_.improve();
}

// The homes of the other cells have all vectors that the walk has not met.
Status Walk::scan_rest() {
    candidates_.collect();
    field::RowBitset done(file_.cell_count());
    for (const Scanned& each : scanned_) done.set(each.cell);
    std::vector<CellOrder::Near> round;
    for (uint32_t cell = 0; cell < file_.cell_count();) {
        for (round.clear(); cell < file_.cell_count() && round.size() < 8 * kRoundMax; ++cell) {
            if (done.test(cell)) continue;
            round.push_back({0, cell});
            if (file_.is_cold()) file_.announce(cell);
        }
        for (Round rest = round; !rest.empty();
             rest = rest.subspan(std::min(rest.size(), kRoundMax)))
            GRAPE_TRY(scan(rest.first(std::min(rest.size(), kRoundMax)), {}, true));
    }
    return candidates_.finish();
}

Result<WalkReport> Walk::run() {
    const bool takes_all = step_ == WalkCurve::recalls.size() || scanner_.point().is_clipped;
    // Without a bound, every entry is a candidate. In memory, a further round costs less than that.
    auto round_max = static_cast<size_t>(
        file_.is_cold() ? kFirstRound : std::min<uint64_t>(aim_.results / 48 + 1, kRoundMax));
    order_.start();
    round_.reserve(kRoundMax);
    scanned_.reserve(2 * kRoundMax);
    held_.reserve(kRoundMax + 1);
    for (double until = 0;;) {
        if (tested_ > aim_.tested_max) return WalkReport{.is_complete = false};
        if (takes_all ? !scanned_.empty()
                      : file_.facts().entries > 1 && 3 * passed() > 2.0 * file_.homes()) {
            GRAPE_TRY(scan_rest());
            break;
        }
        round_.clear();
        after_ = {};
        choose_patiently(round_max, until);
        if (round_.empty()) choose_measured(round_max);
        if (round_.empty()) {
            // Exact scores show where the results lie, and how many candidates fail.
            GRAPE_TRY(candidates_.finish());
            until = patient_until();
            choose_patiently(round_max, until);
            if (round_.empty()) choose_measured(round_max);
            if (round_.empty()) break;
        }
        if (file_.is_cold() && !takes_all) announce();
        candidates_.collect();
        GRAPE_TRY(scan(round_, after_, false));
        // The later cells rarely change the bound.
        const size_t most =
            file_.is_cold() ? kRoundMax : std::clamp(scanned_.size() / 3, kRoundMax / 4, kRoundMax);
        round_max = std::clamp(2 * round_max, kFirstRound, most);
    }
    return WalkReport{.compared = compared_};
}

}  // namespace

Result<WalkReport> walk(const CellFile& file, const FlatQuery& query, const FindPlace& find,
                        const WalkAim& aim) {
    GRAPE_DCHECK(aim.share > 0 && (aim.passing != nullptr || aim.share == 1));
    return Walk(file, query, find, aim).run();
}

double entries_walked(const CellFile& file, const WalkAim& aim) {
    const size_t step = WalkCurve::step_of(aim.recall);
    const double all = file.homes();
    if (step == WalkCurve::recalls.size()) return all;
    const double usual = limit_of(file, {.results = 10}, WalkCurve::step_of(kDefaultRecall), 1);
    const double times = limit_of(file, aim, step, aim.share) / std::max(usual, 1.0);
    return std::min(2 * all, file.curve().usual_entries * times);
}

// With the dot product, a cell with long vectors can be the best in any group.
CellOrder order_of_walk(const CellFile& file, Scanner& scanner) {
    const size_t centres_min = file.space().is_dot() ? file.cell_count() : 192;
    return {scanner, file.groups(), file.cells(), {.centres_min = centres_min, .deviations = 1}};
}

double reach_of(const CellFile& file, const Scanner& scanner, CellOrder::Near cell, double nearest,
                double bound) {
    const double radius = file.cells()[cell.cell].radius;
    const auto root = [](double value) { return std::sqrt(std::max(value, 1e-36)); };
    const double reach =
        file.space().is_dot()
            ? (cell.value - bound) / std::max(2 * scanner.length() * radius, 1e-36)
            : (root(cell.value) - root(std::max(nearest, bound - radius * radius))) /
                  (2 * root(bound));
    return reach > 0 ? std::min(reach, 1e9) : 0;
}

}  // namespace grape::index::cells
