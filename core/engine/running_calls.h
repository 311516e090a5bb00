// RunningCalls: knows which calls are using a database, so that closing can wait for them and name
// them, and records how long finished ones took and whether they found damage. Thread-safe.
#pragma once

#include <array>
#include <string_view>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/status.h"

namespace grape::engine {

enum class CallKind : uint8_t { search, read, write, maintenance, backup, restore, other };
inline constexpr std::array<std::string_view, 7> kCallKindNames = {
    "search", "read", "write", "maintenance", "backup", "restore", "other"};

struct Latencies {
    static constexpr std::array<uint64_t, 15> kBoundsUs = {
        100,    250,     500,     1'000,   2'500,     5'000,     10'000,    25'000,
        50'000, 100'000, 250'000, 500'000, 1'000'000, 5'000'000, 30'000'000};
    std::array<uint64_t, kBoundsUs.size() + 1> counts = {};  // the last one is for longer calls
    uint64_t total_us = 0;
};
using LatenciesByKind = std::array<Latencies, kCallKindNames.size()>;

class RunningCalls {
  public:
    // Registers a call for its own lifetime. `collection` may be empty, and must stay valid.
    class Call {
      public:
        Call(RunningCalls& calls, CallKind kind, std::string_view collection = {});
        ~Call();
        Call(const Call&) = delete;
        Call& operator=(const Call&) = delete;

        // Returns Code::closed if the call must not use the database.
        base::Status status() const;
        uint64_t elapsed_us() const { return calls_.clock_.monotonic_us() - begin_us_; }
        uint64_t begin_us() const { return begin_us_; }

      private:
        friend class RunningCalls;
        RunningCalls& calls_;
        const CallKind kind_;
        const std::string_view collection_;
        const uint64_t begin_us_;
        bool is_admitted_ = false;
        Call *newer_ = nullptr, *older_ = nullptr;
    };

    explicit RunningCalls(const base::Clock& clock) : clock_(clock) {}

    // Refuses new calls, except those of the kind `other`, and waits for running ones. After
    // `timeout_ms`, returns Code::busy with a list of them.
    base::Status drain(uint64_t timeout_ms) GRAPE_EXCLUDES(mutex_);
    // Refuses all new calls and waits for running ones. Returns false if it was called before.
    bool close() GRAPE_EXCLUDES(mutex_);
    LatenciesByKind latencies() const GRAPE_EXCLUDES(mutex_);
    // Keeps the error of a call that found damage. recent_damage() returns it for two minutes.
    void note_damage(const base::Status& damage) GRAPE_EXCLUDES(mutex_);
    base::Status recent_damage() const GRAPE_EXCLUDES(mutex_);

  private:
    base::Status list_calls() const GRAPE_REQUIRES(mutex_);

    const base::Clock& clock_;
    mutable base::Mutex mutex_;
    base::Condition idle_;
    Call* newest_ GRAPE_GUARDED_BY(mutex_) = nullptr;
    bool is_draining_ GRAPE_GUARDED_BY(mutex_) = false, is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
    LatenciesByKind latencies_ GRAPE_GUARDED_BY(mutex_);
    base::Status damage_ GRAPE_GUARDED_BY(mutex_);
    uint64_t damage_us_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::engine
