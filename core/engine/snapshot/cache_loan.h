// CacheLoan: lends the cache of blocks the memory that some budgets do not use, and takes it back
// before a reservation returns (docs/design/0009-memory.md).
//
// Invariant: the cache and the reservations together have at most `own_bytes` + `lent_bytes_max`,
// or the cache has only `own_bytes`.
// Thread-safe after start().
#pragma once

#include <memory>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "storage/blob.h"
#include "storage/heap_trimmer.h"

namespace grape::engine::snapshot {

class CacheLoan final : public base::BudgetObserver {
  public:
    // Call it before the first reservation.
    void start(std::weak_ptr<storage::BlobStore> blobs, uint64_t own_bytes, uint64_t lent_bytes_max)
        GRAPE_EXCLUDES(mutex_);
    void on_taken(uint64_t bytes) noexcept override GRAPE_EXCLUDES(mutex_);
    void on_given_back(uint64_t bytes) noexcept override GRAPE_EXCLUDES(mutex_);

  private:
    void resize() noexcept GRAPE_EXCLUDES(mutex_);

    std::weak_ptr<storage::BlobStore> blobs_;
    uint64_t own_bytes_ = 0, lent_bytes_max_ = 0;
    uint64_t spare_bytes_ = 0;  // is withheld too, so that small requests change nothing
    std::atomic<uint64_t> used_bytes_{0}, withheld_bytes_{0};
    base::Mutex mutex_;
    storage::HeapTrimmer trimmer_;
};

}  // namespace grape::engine::snapshot
