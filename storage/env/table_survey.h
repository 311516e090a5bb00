// TableSurvey: measures how much of LevelDB's tables is dead, which LevelDB cannot tell. An entry
// is dead if it is a tombstone, or if any table has a newer entry for its key.
//
// Thread-safe.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/result.h"

namespace grape::storage::env {

struct EnvContext;

// A slice is a range of keys in which no table ends, so it touches few tables.
struct SliceSurvey {
    std::string end;                     // the first key after the slice; empty: no limit
    uint64_t bytes = 0, dead_bytes = 0;  // of the keys and values in the slice, uncompressed
    uint64_t file_bytes = 0;             // of the tables that it touches
    std::vector<std::string> dead_keys;  // the first of each table that has any in the slice
};

class TableSurvey {
  public:
    // Surveys the slice that begins at `first`. It ends at `end` at the latest, unless that is
    // empty. Returns Code::not_found if one of the tables is gone.
    base::Result<SliceSurvey> run(const EnvContext& context, std::span<const uint64_t> tables,
                                  std::string_view first, std::string_view end)
        GRAPE_EXCLUDES(mutex_);

  private:
    struct Bounds {
        std::string first_key, last_key;
    };
    base::Status update_bounds(const EnvContext& context, std::span<const uint64_t> tables)
        GRAPE_REQUIRES(mutex_);

    base::Mutex mutex_;
    std::map<uint64_t, Bounds> bounds_ GRAPE_GUARDED_BY(mutex_);  // by table
};

}  // namespace grape::storage::env
