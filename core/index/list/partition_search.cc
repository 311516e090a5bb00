#include "core/index/list/partition_search.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/index/list/lowest.h"

namespace grape::index::list {
namespace {

using base::Status;

constexpr float kRecallMin = 0.8F;
constexpr double kEndless = std::numeric_limits<double>::infinity();
// Each round reads its partitions together, and improves the bound for the next one.
constexpr size_t kFirstRound = 4, kRoundMax = 32, kFirstSorted = 16;

// Returns a value that at least kFirstSorted of these do not exceed, and usually few more.
float first_limit(std::span<const float> values) {
    std::array<float, kFirstSorted> least;
    least.fill(std::numeric_limits<float>::infinity());
    for (; values.size() >= least.size(); values = values.subspan(least.size())) {
        for (size_t i = 0; i < least.size(); ++i)
            least[i] = values[i] < least[i] ? values[i] : least[i];
    }
    return std::ranges::max(least);
}

// A search for less than the lowest measured recall gives up ranks in proportion to its misses.
double share_of_ranks(float recall) {
    constexpr float kMeasuredMin = ReachCurve::recalls[0];
    return (1.0 - kMeasuredMin) / (1.0 - std::clamp(recall, kRecallMin, kMeasuredMin));
}

// Most searches end within a quarter of the ranks that the curve allows.
double ranks_ahead(const ReachCurve& curve, size_t step, double more_ranks, size_t rank) {
    if (step == curve.ranks.size()) return kEndless;
    return std::max(more_ranks * curve.ranks[step] / 4, 2.5 * static_cast<double>(rank));
}

// Estimates of centres are floats, so the limit allows for their rounding.
double value_after(double start, double reach, double bound) {
    if (reach == kEndless) return kEndless;
    const double distance =
        2 * reach * std::sqrt(std::max(bound, 1e-36)) + std::sqrt(std::max(start, 1e-36));
    return reach < 0 ? std::numeric_limits<float>::lowest() : distance * distance * (1 + 1e-6);
}

// Returns the centres whose keys pass the test, without a branch for each.
template <typename Test>
std::vector<PartitionWalk::Near> centres_if(std::span<const float> values,
                                            std::span<const float> keys, Test test) {
    std::vector<PartitionWalk::Near> out(values.size());
    size_t size = 0;
    for (uint32_t i = 0; i < values.size(); ++i) {
        out[size] = {values[i], i};
        size += test(keys[i]) ? 1U : 0U;
    }
    out.resize(size);
    return out;
}

}  // namespace

PartitionWalk::PartitionWalk(const ListFile& index, const FlatQuery& query, FindPlace find,
                             double deviations)
    : index_(index),
      test_(query.test),
      top_(*query.top),
      ranks_(index.partitions()),
      candidates_(index.space(), query, Candidates::Items::untested_rows, std::move(find),
                  deviations),
      nearest_(kEndless) {
    if (query.has_far_vectors) candidates_.defer();
}

std::vector<float> PartitionWalk::estimate_centres() {
    std::vector<float> values;
    values.reserve(index_.partitions());
    for (const CodeList& group : index_.centres()) candidates_.scanner().scan_all(group, 1, values);
    GRAPE_DCHECK(values.size() == index_.partitions());
    // With the dot product, the best vectors are often far from the centres.
    const double per_radius = candidates_.scanner().length() / 2;
    dot_keys_.resize(is_dot_ ? values.size() : 0);
    for (uint32_t i = 0; i < dot_keys_.size(); ++i)
        dot_keys_[i] =
            static_cast<float>(values[i] - per_radius * std::min(index_.radius(i), 1e30F));
    return values;
}

void PartitionWalk::sort_nearest(std::span<Near> all, std::span<const float> keys, size_t count) {
    const auto key_of = [keys](const Near& near) {
        return uint64_t{ordered_bits(keys[near.second])} << 32 | near.second;
    };
    move_lowest_to_front(all, count, key_of);
    std::ranges::sort(all.first(std::min(count, all.size())), {}, key_of);
}

void PartitionWalk::read_ahead(std::span<const float> keys, double ranks) const {
    constexpr uint64_t kBytesMax = 12u << 20;
    const uint64_t fitting = kBytesMax * index_.partitions() / index_.blob().content_bytes();
    const auto count = static_cast<size_t>(
        std::min(ranks, static_cast<double>(std::min<uint64_t>(fitting, keys.size()))));
    std::vector<Near> all = centres_if(keys, keys, [](float) { return true; });
    sort_nearest(all, keys, count);
    for (const Near& each : std::span(all).first(count)) index_.announce(each.second);
}

bool PartitionWalk::announce(std::span<const Near> round) const {
    bool will_fetch = false;
    for (const Near& each : index_.is_cold() ? round : round.first(0))
        will_fetch |= index_.announce(each.second);
    return will_fetch;
}

Status PartitionWalk::scan_round(std::span<const Near> round) {
    ListFile::Held held, next;
    if (!round.empty()) GRAPE_TRY(index_.hold(round.front().second, next));
    for (const Near& each : round) {
        std::swap(held, next);
        if (&each != &round.back()) {
            GRAPE_TRY(index_.hold((&each)[1].second, next));
            candidates_.scanner().expect({next.data, index_.bytes_of((&each)[1].second)});
        }
        GRAPE_ASSIGN(const CodeList list, index_.parse(each.second, held));
        GRAPE_TRY(scan(list, each.second));
    }
    return candidates_.improve();
}

Status PartitionWalk::scan(const CodeList& list, uint32_t partition) {
    GRAPE_ASSIGN(const double centre, candidates_.add(list, partition));
    const double bound = candidates_.bound();
    if (is_dot_ && !(centre > bound)) {
        ++barren_;
    } else if (test_ != nullptr) {
        uint32_t entry = 0;
        const bool is_ranked = is_dot_ || !is_beyond_nearest(partition, bound);
        const uint32_t end = is_ranked ? std::min(list.count(), kBlockEntries) : 0;
        while (entry < end && !test_->may_match(list.item(entry))) ++entry;
        barren_ += entry == end ? 1 : 0;
    }
    if (std::isfinite(centre)) nearest_ = std::min(nearest_, centre);
    ranks_[partition] = ++scanned_;
    return {};
}

size_t PartitionWalk::ranks_wanted(double times) const {
    std::vector<uint32_t> ranks;
    ranks.reserve(top_.size());
    for (const Candidates::Hit& hit : candidates_.hits()) {
        if (hit.key <= top_.bound()) ranks.push_back(ranks_[hit.list]);
    }
    // If most results come from elsewhere, misses matter less.
    if (ranks.size() * 4 <= top_.size()) return 0;
    const auto late = ranks.end() - 1 - std::ssize(ranks) / 10;
    std::ranges::nth_element(ranks, late);
    // A filter can rule out the first partitions.
    const uint32_t first = test_ == nullptr ? 0 : *std::min_element(ranks.begin(), late + 1) - 1;
    return std::min(first + static_cast<size_t>(times * (*late - first)), ranks_.size());
}

Status PartitionWalk::outlast(std::span<const float> values, std::span<const float> keys,
                              double times) {
    for (;;) {
        GRAPE_TRY(candidates_.finish());
        const size_t wanted = ranks_wanted(times);
        // A short round would not be worth its cost.
        if (wanted <= scanned_ || (wanted < ranks_.size() && wanted * 9 <= size_t{scanned_} * 10))
            return {};
        std::vector<Near> rest = centres_if(values, keys, [](float) { return true; });
        std::erase_if(rest, [this](const Near& each) { return ranks_[each.second] != 0; });
        const auto round = std::span(rest).first(wanted - scanned_);
        sort_nearest(rest, keys, round.size());
        announce(round);
        GRAPE_TRY(scan_round(round));
    }
}

// Zero vectors are nearer to their centres than their scores say.
bool PartitionWalk::can_judge(double bound) const {
    return std::isfinite(bound) &&
           (index_.space().shape().distance != vector::Distance::cosine || bound < 2);
}

double PartitionWalk::reach_of(const Near& near, double bound) {
    const double radius = index_.radius(near.second);
    if (!can_judge(bound) || !std::isfinite(radius + near.first)) return -kEndless;
    if (index_.space().is_dot()) {
        return (near.first - bound) / std::max(2 * candidates_.scanner().length() * radius, 1e-36);
    }
    const auto root = [](double value) { return std::sqrt(std::max(value, 1e-36)); };
    return (root(near.first) - root(std::max(nearest_, bound - radius * radius))) /
           (2 * root(bound));
}

double PartitionWalk::value_at(double reach, double bound) const {
    if (is_dot_) return std::max(reach, 0.0);
    return can_judge(bound) ? value_after(nearest_, reach, bound) : kEndless;
}

double PartitionWalk::any_value_at(double reach, double bound) const {
    if (!can_judge(bound) || is_dot_ || index_.has_endless_radius()) return kEndless;
    return value_after(std::max(nearest_, bound), reach, bound);
}

float measured_recall(float recall) {
    if (recall < ReachCurve::recalls[0]) return std::max(recall, kRecallMin);
    const size_t step = ReachCurve::step_of(recall);
    return step < ReachCurve::recalls.size() ? ReachCurve::recalls[step] : 1;
}

// The more results there are, the smaller is the share of those near the last one.
double deviations_for(float recall, uint64_t results) {
    constexpr double kDeviations[] = {1.4, 1.7, 2, 2.3, 2.6, 3.5};
    const double ease = std::sqrt(10 / std::max(static_cast<double>(results), 10.0));
    return kDeviations[ReachCurve::step_of(recall)] * (recall > 0.995F ? 1 : 0.65 + 0.35 * ease);
}

// The limits are a little wider than measured, because the codes also miss some results.
Status search_partitions(const ListFile& index, const FlatQuery& query, const FindPlace& find,
                         float recall, uint64_t results, double share) {
    using Near = PartitionWalk::Near;
    constexpr double kMoreReach = 1.1, kMoreRanks = 1.2;
    const ReachCurve& curve = index.curve();
    const size_t step = ReachCurve::step_of(recall), steps = ReachCurve::recalls.size();
    const double more_ranks =
        kMoreRanks * share_of_ranks(recall) *
        std::sqrt(std::max(1.0, static_cast<double>(results) / 10) / std::max(share, 1e-9));
    PartitionWalk walk(index, query, find, deviations_for(recall, results));
    const std::vector<float> values = walk.estimate_centres();
    const std::span<const float> keys = walk.keys_of(values);
    float taken = first_limit(keys);  // most centres never need a place in the order
    std::vector<Near> round,
        all = centres_if(values, keys, [taken](float key) { return !(key > taken); });
    std::span<Near> left = all;
    size_t sorted = 0, rank = 1;  // the first of `left`, and the rank of the very first
    // Without a bound, every entry is a candidate. In memory, a further round costs less than that.
    auto round_max = static_cast<size_t>(
        index.is_cold() ? kFirstRound : std::min<uint64_t>(results / 16 + 1, kFirstRound));
    while (!left.empty() || taken != HUGE_VALF) {
        // If most results come from elsewhere, misses matter less.
        const size_t found = walk.candidates().hits().size() + walk.candidates().guesses().size();
        const bool matters = found * 4 > results || query.test != nullptr || rank <= kFirstRound;
        const size_t now = matters ? step : step - std::min<size_t>(step, 2);
        const bool takes_all = rank == 1 || step == steps;
        const double bound = walk.candidates().bound();
        const double reach_max = takes_all ? kEndless : kMoreReach * curve.reaches[now];
        const auto value_max = [&] {
            return walk.value_at(
                takes_all || share == 0
                    ? reach_max
                    : curve.reach_at(static_cast<double>(rank - walk.barren()) / more_ranks, now),
                bound);
        };
        if (sorted == 0) {
            const auto stays = [&, most = value_max()](const Near& near) {
                return walk.is_within(near, bound, most, reach_max);
            };
            if (!takes_all) left = left.first(move_to_front(left, stays));
            if (left.empty()) {
                const double most = std::max(value_max(), walk.any_value_at(reach_max, bound));
                all = centres_if(values, keys,
                                 [=](float key) { return key > taken && !(key > most); });
                left = std::span(all).first(move_to_front(std::span(all), stays));
                taken = HUGE_VALF;
            }
            sorted = std::min(std::max(2 * rank, kFirstSorted), left.size());
            PartitionWalk::sort_nearest(left, keys, sorted);
        }
        for (round.clear(); sorted != 0 && round.size() < round_max;
             --sorted, left = left.subspan(1)) {
            if (takes_all || walk.is_within(left[0], bound, value_max(), reach_max))
                round.push_back(left[0]);
            ++rank;
        }
        if (walk.announce(round) && query.has_far_vectors)
            walk.read_ahead(keys, ranks_ahead(curve, step, more_ranks, rank));
        if (!round.empty()) GRAPE_TRY(walk.scan_round(round));
        round_max = std::min(std::max(2 * round_max, kFirstRound), kRoundMax);
    }
    return walk.outlast(values, keys, step == steps ? 0 : curve.patience[step]);
}

// The oldest file is the largest, and gives the others a bound.
Status search_partitions(const ListSet& partitions, const FlatQuery& query, const FindPlace& find,
                         float recall, uint64_t results, double share) {
    for (const ListSet::Part& part : partitions.parts()) {
        const auto find_own = [&](const Estimate& entry) -> base::Result<Place> {
            return part.newer != nullptr && part.newer->test(entry.item) ? Place() : find(entry);
        };
        GRAPE_TRY(search_partitions(*part.file, query, find_own, recall, results, share));
    }
    return {};
}

}  // namespace grape::index::list
