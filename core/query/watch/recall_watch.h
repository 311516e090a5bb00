// RecallWatch: measures the recall of real searches of one named vector. It keeps a few of their
// queries, and background work repeats each of them twice on one snapshot: as it was, and exactly.
//
// Invariants: checks take less than 2 % of the time of the searches that were noted. Queries stay
// in memory, and only until their check.
// Thread-safe. Only one thread may check at a time.
#pragma once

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
        float recall = 0, aim = 0;
        bool misses_aim = false;  // by more than chance explains
    };

    bool watches(const Effort& effort) const override;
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

    static base::Result<std::vector<float>> measure(const SearchSpace& space,
                                                    std::span<const Sample> samples);
    Report summarise() const GRAPE_REQUIRES(mutex_);

    // In microseconds of searches: the sum of all, and when the next one is kept.
    std::atomic<uint64_t> spent_us_{0}, next_us_{0};
    mutable base::Mutex mutex_;
    uint64_t apart_us_ GRAPE_GUARDED_BY(mutex_) = 0;  // between samples; 0: nothing was checked
    std::vector<Sample> samples_ GRAPE_GUARDED_BY(mutex_);
    std::vector<float> recalls_ GRAPE_GUARDED_BY(mutex_);
    float aim_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool was_missed_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::query::watch
