// RecallWatch: measures the recall of real searches of one named vector. It keeps a few of their
// queries, and background work repeats each of them on one snapshot: exactly, with the usual
// effort, and while results are missing with ever more. If the usual effort misses the aim,
// searches get the least one that has reached it. More effort means looking for more results,
// which works for every kind of index.
//
// Invariants: checks take less than 2 % of the time of the searches that were noted, except for the
// few that confirm a first result far below the aim. Queries stay in memory, and only until their
// check.
// Thread-safe. Only one thread may check at a time.
#pragma once

#include <array>
#include <atomic>
#include <optional>
#include <span>

#include "core/base/mutex.h"
#include "core/index/field/row_bitset.h"
#include "core/query/nearest_search.h"

namespace grape::query::watch {

class RecallWatch final : public SearchWatch {
  public:
    struct Report {
        uint32_t queries = 0;  // the latest ones that were checked
        float recall = 0;      // with the effort that searches now have
        float usual_recall = 0, aim = 0;
        bool misses_aim = false;  // with the usual effort, by more than chance explains
    };

    bool watches(const Effort& effort) const override;
    uint32_t extra_results() const override {
        return extra_of(step_.load(std::memory_order_relaxed));
    }
    bool note(const SearchSpace& space, std::span<const Nearest> queries,
              uint64_t spent_us) override GRAPE_EXCLUDES(mutex_);
    // Does nothing unless a check is due. Returns whether the recall has begun to miss its aim.
    base::Result<bool> check(const SearchSpace& space) GRAPE_EXCLUDES(mutex_);
    Report report() const GRAPE_EXCLUDES(mutex_);

  private:
    struct Sample {
        Nearest query;
        std::optional<index::field::RowBitset> rows;  // that passed its filter
    };

    // The recall of one query at each step of the effort. Step 0 is the usual effort.
    using Recalls = std::array<float, 14>;
    static uint32_t extra_of(uint32_t step) { return step == 0 ? 0 : 4U << step; }

    static base::Result<std::vector<Recalls>> measure(const SearchSpace& space,
                                                      std::span<const Sample> samples);
    double mean_at(uint32_t step) const GRAPE_REQUIRES(mutex_);
    bool clearly_misses_aim() const GRAPE_REQUIRES(mutex_);

    // In microseconds of searches: the sum of all, and when the next one is kept.
    std::atomic<uint64_t> spent_us_{0}, next_us_{0};
    std::atomic<uint32_t> step_{0};  // changed under the mutex
    mutable base::Mutex mutex_;
    uint64_t apart_us_ GRAPE_GUARDED_BY(mutex_) = 0;  // between samples; 0: nothing was checked
    std::vector<Sample> samples_ GRAPE_GUARDED_BY(mutex_);
    std::vector<Recalls> recalls_ GRAPE_GUARDED_BY(mutex_);
    float aim_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::query::watch
