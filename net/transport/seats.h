// Seats: decides which connection is closed when a server has too many. Strangers go first, oldest
// first. Then the client with the most connections makes room for clients that have fewer.
//
// Invariants: clients have at most `connections_max` seats. Only a request shows whose connection
// is new, so up to `strangers_min` further connections are open.
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/base/mutex.h"
#include "net/transport/limits.h"

namespace grape::net::transport {

class Seats {
  public:
    struct Place {
        void* loop = nullptr;
        uint64_t id = 0;  // in that loop
    };
    struct Verdict {
        bool has_seat = true;
        std::optional<Place> evicted = std::nullopt;  // the caller must have it closed
    };

    explicit Seats(Limits& limits) : limits_(limits) {}

    // Adds a connection of a stranger. `number` orders connections by their age. `is_idle` must
    // stay valid until leave().
    Verdict enter(uint64_t number, Place place, const std::atomic<bool>& is_idle)
        GRAPE_EXCLUDES(mutex_);
    // Gives a connection to a client, which is only compared, or to a stranger. Without a seat, it
    // may finish its request, and counts as a stranger's.
    Verdict assign(uint64_t number, std::optional<const void*> client) GRAPE_EXCLUDES(mutex_);
    // Must be called when a connection that enter() has accepted is closed.
    void leave(uint64_t number) GRAPE_EXCLUDES(mutex_);

  private:
    struct Seat {
        Place place;
        const std::atomic<bool>* is_idle = nullptr;
        std::optional<const void*> client = std::nullopt;
    };
    using Numbers = std::set<uint64_t>;

    void unlist(uint64_t number, Seat& seat) GRAPE_REQUIRES(mutex_);
    Place evict(uint64_t number) GRAPE_REQUIRES(mutex_);
    // Returns a connection of the client with the most, if that has more than `count`.
    std::optional<uint64_t> surplus_over(size_t count) const GRAPE_REQUIRES(mutex_);

    Limits& limits_;
    base::Mutex mutex_;
    std::map<uint64_t, Seat> seats_ GRAPE_GUARDED_BY(mutex_);  // by number
    Numbers strangers_ GRAPE_GUARDED_BY(mutex_);
    std::map<const void*, Numbers> clients_ GRAPE_GUARDED_BY(mutex_);
    size_t evicted_ GRAPE_GUARDED_BY(mutex_) = 0;  // but not yet closed
};

}  // namespace grape::net::transport
