#include "core/index/list/partition_search.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/index/list/lowest.h"

namespace grape::index::list {
namespace {

using base::Status;

constexpr double kEndless = std::numeric_limits<double>::infinity();
// Each round reads its partitions together, and improves the bound for the next one.
constexpr size_t kFirstRound = 4, kRoundMax = 32;

}  // namespace

PartitionWalk::PartitionWalk(const ListFile& index, const FlatQuery& query, FindPlace find,
                             double deviations)
    : index_(index),
      candidates_(index.space(), query, Candidates::Items::untested_rows, std::move(find),
                  deviations),
      nearest_(kEndless) {}

std::vector<PartitionWalk::Near> PartitionWalk::estimate_centres() {
    std::vector<float> values;
    values.reserve(index_.partitions());
    for (const CodeList& group : index_.centres()) candidates_.scanner().scan_all(group, 1, values);
    GRAPE_DCHECK(values.size() == index_.partitions());
    std::vector<Near> out(values.size());
    for (uint32_t i = 0; i < out.size(); ++i) out[i] = {values[i], i};
    return out;
}

Status PartitionWalk::scan_nearest(size_t count, std::vector<Near>& left,
                                   std::vector<uint32_t>& done) {
    // With the dot product, the best vectors are often far from the centres.
    const auto key_of = [](double value, uint32_t partition) {
        return uint64_t{ordered_bits(static_cast<float>(value))} << 32 | partition;
    };
    const auto dot_key_of = [&](const Near& near) {
        const double radius = std::min(index_.radius(near.second), 1e30F);
        return key_of(near.first - candidates_.scanner().length() * radius / 2, near.second);
    };
    count = std::min(count, left.size());
    if (index_.space().is_dot()) {
        move_lowest_to_front(std::span(left), count, dot_key_of);
    } else {
        move_lowest_to_front(std::span(left), count,
                             [&](const Near& near) { return key_of(near.first, near.second); });
    }
    const std::span<Near> nearest = std::span(left).first(count);
    std::ranges::sort(nearest, {},
                      [&](const Near& near) { return key_of(near.first, near.second); });
    for (const Near& each : index_.is_cold() ? nearest : nearest.first(0))
        index_.announce(each.second);
    for (const Near& each : nearest) {
        if (&each != &nearest.back())
            candidates_.scanner().expect(index_.bytes_of((&each)[1].second));
        ListFile::Held held;
        GRAPE_ASSIGN(const CodeList list, index_.read(each.second, held));
        GRAPE_TRY(scan(list, each.second));
        done.push_back(each.second);
    }
    left.erase(left.begin(), left.begin() + static_cast<std::ptrdiff_t>(count));
    return candidates_.improve();
}

Status PartitionWalk::scan(const CodeList& list, uint32_t partition) {
    GRAPE_ASSIGN(const double centre, candidates_.add(list, partition));
    if (std::isfinite(centre)) nearest_ = std::min(nearest_, centre);
    return {};
}

double PartitionWalk::reach_of(const Near& near, double bound) {
    const double radius = index_.radius(near.second);
    const bool is_cosine = index_.space().shape().distance == vector::Distance::cosine;
    // Zero vectors are nearer to their centres than their scores say.
    if (!std::isfinite(bound + radius + near.first) || (is_cosine && bound >= 2)) return -kEndless;
    if (index_.space().is_dot()) {
        return (near.first - bound) / std::max(2 * candidates_.scanner().length() * radius, 1e-36);
    }
    const auto root = [](double value) { return std::sqrt(std::max(value, 1e-36)); };
    return (root(near.first) - root(std::max(nearest_, bound - radius * radius))) /
           (2 * root(bound));
}

double PartitionWalk::value_beyond(double reach, double bound) const {
    const bool is_cosine = index_.space().shape().distance == vector::Distance::cosine;
    if (index_.space().is_dot() || (is_cosine && bound >= 2)) return kEndless;
    const double distance = 2 * reach * std::sqrt(std::max(bound, 1e-36)) +
                            std::sqrt(std::max({nearest_, bound, 1e-36}));
    return distance * distance;
}

double PartitionWalk::value_within(double reach, double bound) const {
    if (index_.space().is_dot()) return -kEndless;
    const double distance =
        2 * reach * std::sqrt(std::max(bound, 1e-36)) + std::sqrt(std::max(nearest_, 1e-36));
    return distance * distance;
}

bool PartitionWalk::is_beyond_nearest(const Near& near, double bound) const {
    const double radius = index_.radius(near.second);
    return bound - radius * radius > nearest_;
}

float measured_recall(float recall) {
    const size_t step = ReachCurve::step_of(recall);
    return step < ReachCurve::recalls.size() ? ReachCurve::recalls[step] : 1;
}

double deviations_for(float recall) {
    constexpr double kDeviations[] = {1.4, 1.7, 2, 2.3, 2.6, 3.5};
    return kDeviations[ReachCurve::step_of(recall)];
}

// Each of the two limits would miss its share, so both are a little wider than measured.
Status search_partitions(const ListFile& index, const FlatQuery& query, const FindPlace& find,
                         float recall, uint64_t results) {
    constexpr double kMoreReach = 1.1, kMoreRanks = 1.5;
    const ReachCurve& curve = index.curve();
    const size_t step = ReachCurve::step_of(recall);
    const bool has_rank_limit = query.test == nullptr && !index.space().is_dot();
    const double more_ranks =
        kMoreRanks * std::sqrt(std::max(1.0, static_cast<double>(results) / 10));
    PartitionWalk walk(index, query, find, deviations_for(recall));
    std::vector<PartitionWalk::Near> left = walk.estimate_centres();
    std::vector<uint32_t> done;
    // Without a bound, every entry is a candidate. In memory, a further round costs less than that.
    const auto first_round = static_cast<size_t>(
        index.is_cold() ? kFirstRound : std::min<uint64_t>(results / 16 + 1, kFirstRound));
    for (size_t round = first_round; !left.empty();) {
        GRAPE_TRY(walk.scan_nearest(round, left, done));
        round = std::min(std::max(2 * round, kFirstRound), kRoundMax);
        if (step == ReachCurve::recalls.size()) continue;
        // If most results come from elsewhere, misses matter less.
        const bool matters = walk.candidates().hits().size() * 4 > results ||
                             query.test != nullptr || done.size() < kFirstRound;
        const size_t now = matters ? step : step - std::min<size_t>(step, 2);
        const double ranks_left =
            has_rank_limit ? more_ranks * curve.ranks[now] - static_cast<double>(done.size())
                           : kEndless;
        const double bound = walk.candidates().bound();
        const double reach_max = kMoreReach * curve.reaches[now];
        const double far = walk.value_beyond(reach_max, bound);
        const double sure = ranks_left < 1 ? -kEndless : walk.value_within(reach_max, bound);
        const auto may_stay = [&](const PartitionWalk::Near& near) {
            return !(near.first > far) | !std::isfinite(near.first + index.radius(near.second));
        };
        left.resize(move_to_front(std::span(left), may_stay));
        const auto is_sure = [sure](const PartitionWalk::Near& near) { return near.first < sure; };
        const auto unsure =
            left.begin() + static_cast<std::ptrdiff_t>(move_to_front(std::span(left), is_sure));
        const auto is_left_out = [&](const PartitionWalk::Near& near) {
            const double reach = walk.reach_of(near, bound);
            return reach > reach_max ||
                   (ranks_left < 1 && reach != -kEndless && !walk.is_beyond_nearest(near, bound));
        };
        left.erase(std::remove_if(unsure, left.end(), is_left_out), left.end());
        if (ranks_left >= 1)
            round = static_cast<size_t>(std::min(static_cast<double>(round), ranks_left));
    }
    return walk.candidates().finish();
}

// The oldest file is the largest, and gives the others a bound.
Status search_partitions(const ListSet& partitions, const FlatQuery& query, const FindPlace& find,
                         float recall, uint64_t results) {
    for (const ListSet::Part& part : partitions.parts()) {
        const auto find_own = [&](const Estimate& entry) -> base::Result<Place> {
            return part.newer != nullptr && part.newer->test(entry.item) ? Place() : find(entry);
        };
        GRAPE_TRY(search_partitions(*part.file, query, find_own, recall, results));
    }
    return {};
}

}  // namespace grape::index::list
