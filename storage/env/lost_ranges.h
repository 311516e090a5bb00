// LostRanges: the ranges of keys whose blocks in LevelDB's tables are damaged.
//
// If a compaction cannot read a block, LevelDB stops all writes. So Grape gives it an empty block
// instead, and records here which keys the block could contain. The store refuses to read these
// keys, because it would miss some and find outdated values for others. All other keys work as
// before.
//
// Invariant: a range is in CURRENT before the manifest records a compaction that has skipped it.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/result.h"

namespace grape::storage::env {

struct LostRange {
    uint64_t table = 0;
    std::string first, end;  // `end` is not in the range
};

class LostRanges {
  public:
    // Records the keys from `first` to `last`. Returns false if CURRENT has no room for more.
    // Adjacent blocks share one range.
    bool add(uint64_t table, std::string_view first, std::string_view last) GRAPE_EXCLUDES(mutex_);
    void remove_table(uint64_t table) GRAPE_EXCLUDES(mutex_);
    // Removes the ranges whose keys all have the prefix.
    void remove_within(std::string_view prefix) GRAPE_EXCLUDES(mutex_);
    std::vector<LostRange> all() const GRAPE_EXCLUDES(mutex_);
    bool is_empty() const { return is_empty_.load(std::memory_order_acquire); }
    // Returns Code::corrupt if a key in [first, end) may be lost. An empty `end` means no limit.
    base::Status check(std::string_view first, std::string_view end) const GRAPE_EXCLUDES(mutex_);

    std::string encode() const GRAPE_EXCLUDES(mutex_);
    base::Status decode(std::string_view bytes) GRAPE_EXCLUDES(mutex_);

  private:
    std::atomic<bool> is_empty_{true};
    mutable base::Mutex mutex_;
    std::vector<LostRange> ranges_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::storage::env
