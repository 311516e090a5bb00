#include "core/query/watch/recall_watch.h"

#include <algorithm>
#include <cmath>

#include "core/index/recall_meter.h"
#include "core/query/row_filter.h"

namespace grape::query::watch {
namespace {

// They share one scan, which then takes far less than eight times as long.
constexpr size_t kSamplesPerCheck = 8;
constexpr size_t kRecallsMax = 256, kRecallsMin = 32;
constexpr uint64_t kSampledLimitMax = 1000;
// Searches take this many times as long as checks, and longer once the aim is known to be met.
constexpr uint64_t kSearchesPerCheck = 64, kSearchesPerLateCheck = 512;
// While the first checks are this far below the aim, the next ones follow soon.
constexpr double kFarBelowAim = 0.05;
constexpr uint64_t kSearchesPerUrgentCheck = 2;
constexpr uint64_t kApartUsMin = 10'000;
// The least that a graph accepts without a `recall`.
constexpr float kDefaultAim = 0.98F;

// Before the first check, assumes that a scan compares 2 GB in a second.
uint64_t first_apart_us(const SearchSpace& space) {
    constexpr uint64_t kBytesPerUs = 2000;
    const uint64_t bytes =
        space.current() * vector::row_bytes(space.shape.datatype, space.shape.dim);
    return std::max(kApartUsMin, bytes / kBytesPerUs * kSearchesPerCheck);
}

float recall_of(std::span<const Hit> found, std::span<const Hit> exact, vector::Distance distance) {
    std::vector<index::Candidate> results;
    for (const Hit& hit : found) results.push_back({index::key_of_score(hit.score, distance)});
    index::RecallMeter meter;
    meter.add(results, exact.size(), index::key_of_score(exact.back().score, distance));
    return static_cast<float>(meter.recall());
}

}  // namespace

bool RecallWatch::watches(const Effort& effort) const {
    return !effort.exact && effort.ef == 0 && effort.recall == 0 && !effort.codes.ignore_packing &&
           effort.codes.oversampling == 0;
}

// A single search is judged by the time before it. Otherwise, slow ones would be kept more often.
bool RecallWatch::note(const SearchSpace& space, std::span<const Nearest> queries,
                       uint64_t spent_us) {
    const uint64_t before_us = spent_us_.fetch_add(spent_us, std::memory_order_relaxed);
    const uint64_t now_us = before_us + (queries.size() > 1 ? spent_us : 0);
    if (now_us < next_us_.load(std::memory_order_relaxed)) return false;
    const base::MutexLock lock(mutex_);
    const uint64_t apart_us = apart_us_ != 0 ? apart_us_ : first_apart_us(space);
    if (next_us_ == 0) next_us_ = apart_us;
    for (size_t i = 0; i < queries.size() && now_us >= next_us_; ++i) {
        const Nearest& query = queries[static_cast<size_t>((before_us + i) % queries.size())];
        const RowFilter* const filter = query.filter;
        next_us_ += apart_us;
        if (!watches(query.effort) || query.limit > kSampledLimitMax) continue;
        if (filter != nullptr && !filter->is_exact()) continue;
        Sample sample{query, filter != nullptr ? std::optional(filter->possible()) : std::nullopt};
        sample.query.filter = nullptr;
        samples_.push_back(std::move(sample));
        if (samples_.size() < kSamplesPerCheck) continue;
        next_us_ = UINT64_MAX;
        return true;
    }
    return false;
}

base::Result<std::vector<RecallWatch::Recalls>> RecallWatch::measure(
    const SearchSpace& space, std::span<const Sample> samples) {
    std::vector<std::unique_ptr<RowFilter>> filters;
    std::vector<Nearest> queries;
    for (const Sample& each : samples) {
        queries.push_back(each.query);
        if (!each.rows) continue;
        queries.back().filter = filters.emplace_back(RowFilter::of(*each.rows, space.shard)).get();
    }
    std::vector<Nearest> exact_queries = queries;
    for (Nearest& each : exact_queries) {
        each.effort.exact = true;
        if (space.is_random_part && each.filter == nullptr) each.limit = (each.limit + 3) / 4;
    }
    GRAPE_ASSIGN(const auto exact, run_nearest(space, exact_queries));
    std::vector<Recalls> out;
    for (size_t i = 0; i < queries.size(); ++i) {
        if (exact[i].empty()) continue;
        Recalls& recalls = out.emplace_back();
        recalls.fill(1);
        for (uint32_t step = 0; step < recalls.size(); ++step) {
            if (is_slower_than_exact(space, extra_of(step))) break;
            queries[i].limit = samples[i].query.limit + extra_of(step);
            GRAPE_ASSIGN(const std::vector<Hit> found, run_nearest(space, queries[i]));
            recalls[step] = recall_of(found, exact[i], space.shape.distance);
            if (recalls[step] == 1) break;
        }
    }
    return out;
}

base::Result<bool> RecallWatch::check(const SearchSpace& space) {
    GRAPE_DCHECK(space.watch == nullptr && space.clock != nullptr);
    std::vector<Sample> samples;
    uint64_t paid_us = 0;
    {
        const base::MutexLock lock(mutex_);
        if (samples_.size() < kSamplesPerCheck) return false;
        samples.swap(samples_);
        paid_us = kSamplesPerCheck * (apart_us_ != 0 ? apart_us_ : first_apart_us(space));
        next_us_ = spent_us_ + paid_us;  // if the check fails
    }
    const uint64_t start_us = space.clock->monotonic_us();
    GRAPE_ASSIGN(const std::vector<Recalls> recalls, measure(space, samples));
    const uint64_t took_us = space.clock->monotonic_us() - start_us;

    const base::MutexLock lock(mutex_);
    const float aim = space.recall != 0 ? space.recall : kDefaultAim;
    if (std::exchange(aim_, aim) != aim) {
        recalls_.clear();
        step_ = 0;
    }
    recalls_.insert(recalls_.end(), recalls.begin(), recalls.end());
    if (recalls_.size() > kRecallsMax)
        recalls_.erase(recalls_.begin(), recalls_.end() - kRecallsMax);
    // A recall near the aim must not change the effort, and cause a warning, at each check.
    uint32_t step = 0;
    if (step_ != 0 || clearly_misses_aim()) {
        while (step + 1 < Recalls().size() && mean_at(step) < aim) ++step;
    }
    const bool begins = step_.exchange(step) == 0 && step != 0;
    const bool is_settled = recalls_.size() == kRecallsMax && step == 0;
    const bool is_urgent =
        recalls_.size() < kRecallsMin && !recalls_.empty() && mean_at(0) < aim - kFarBelowAim;
    const uint64_t cost_us = took_us * (is_urgent ? kSearchesPerUrgentCheck : kSearchesPerCheck),
                   debt_us = cost_us - std::min(cost_us, paid_us);
    apart_us_ = std::max(
        kApartUsMin, (is_settled ? took_us * kSearchesPerLateCheck : cost_us) / kSamplesPerCheck);
    next_us_ = spent_us_ + debt_us + apart_us_;
    return begins;
}

double RecallWatch::mean_at(uint32_t step) const {
    GRAPE_DCHECK(!recalls_.empty());
    double sum = 0;
    for (const Recalls& each : recalls_) sum += each[step];
    return sum / static_cast<double>(recalls_.size());
}

bool RecallWatch::clearly_misses_aim() const {
    constexpr double kDeviations = 3;
    if (recalls_.size() < kRecallsMin) return false;
    const double mean = mean_at(0);
    double squares = 0;
    for (const Recalls& each : recalls_) squares += (each[0] - mean) * (each[0] - mean);
    const double error = std::sqrt(squares) / static_cast<double>(recalls_.size());
    return static_cast<float>(mean + kDeviations * error) < aim_;
}

RecallWatch::Report RecallWatch::report() const {
    const base::MutexLock lock(mutex_);
    if (recalls_.empty()) return {};
    return {static_cast<uint32_t>(recalls_.size()), static_cast<float>(mean_at(step_)),
            static_cast<float>(mean_at(0)), aim_, step_ != 0};
}

}  // namespace grape::query::watch
