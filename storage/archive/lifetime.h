// Lifetime: how much time has certainly passed for an archive (docs/design/0033).
//
// The *run time* is the time for which writers were open, by their monotonic clocks. A *pause* is
// what the wall clock shows beyond that: the database was closed, or the clock is wrong. So pauses
// age an archive only if there are several, and the clock has not taken them back.
//
// A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace grape::storage::archive {

struct Lifetime {
    static constexpr size_t kPausesMax = 64;

    struct Pause {
        uint64_t run_ms = 0, length_ms = 0;  // the run time before it
    };

    uint64_t run_ms = 0;
    uint64_t wall_ms = 0;  // at the last advance()
    // By how much the clock may be behind, and since which run time. Its correction is no pause.
    uint64_t behind_ms = 0, behind_run_ms = 0;
    std::vector<Pause> pauses = {};  // the oldest first

    // A writer has run for `ran_ms` since the last call, and its clock shows `now_ms`.
    void advance(uint64_t ran_ms, uint64_t now_ms);
    // Returns the latest run time that is at least `keep_ms` ago, if there is one.
    std::optional<uint64_t> cutoff(uint64_t keep_ms) const;
    void forget_before(uint64_t cutoff_ms);

  private:
    void add_pause(uint64_t length_ms);
    void take_back(uint64_t length_ms);
};

}  // namespace grape::storage::archive
