// Finds the moment of an archive that a commit or a time names (docs/design/0033).
//
// The periods are in the order of the history, whatever their times say. A time is refused unless
// it names one moment, and the archive has all commits up to it.
//
// Thread-safe: no shared state.
#pragma once

#include <algorithm>
#include <memory>
#include <span>
#include <vector>

#include "storage/archive/history.h"

namespace grape::storage::archive {

// A time in which every moment can be restored.
struct Span {
    Moment first, last;
};
// Joins the periods that follow each other without a gap, and whose times ascend.
std::vector<Span> spans_of(const std::vector<Outline>& periods);

// The time up to which the archive has all commits, or UINT64_MAX after its writer has closed.
uint64_t complete_until_ms(const Head& head);

// An idle writer records the time in its head. It waits this long before it does so again.
inline uint64_t mark_pause_ms(uint64_t idle_ms) {
    return std::clamp<uint64_t>(idle_ms, 1000, 60'000);
}

// A period that may have the moment of a time.
struct Candidate {
    size_t period = 0;
    bool is_complete = false;  // no commit between its last one and that time is missing
};
// Returns the candidates in the order of the history. There are several only if a clock was set
// back. `periods` ends with that of the head.
std::vector<Candidate> candidates_for(uint64_t wall_ms, std::span<const Outline> periods,
                                      const Head& head);

struct Found {
    Period period;
    std::unique_ptr<State> state;
};
// Returns Code::not_found, with the nearest moments, if the archive lacks the wanted one.
base::Result<Found> find_state(const std::shared_ptr<Fetcher>& fetcher, const Head& head,
                               const Wish& wish, const crypto::Key* store_key,
                               const objects::Stop& stop);

}  // namespace grape::storage::archive
