// RecentCalls: which calls the last entries of a log contain, and their results. With it, a leader
// recognises a repeated write. This is exact: every entry that can ever be committed before a new
// one is in the leader's log. Not thread-safe: belongs to its replica.
#pragma once

#include <deque>
#include <span>
#include <unordered_map>

#include "net/cluster/messages.h"

namespace grape::net::cluster {

class RecentCalls {
  public:
    explicit RecentCalls(uint64_t forgotten) : forgotten_(forgotten) {}

    // The calls of all later entries are known.
    uint64_t forgotten() const { return forgotten_; }
    uint64_t last_index() const { return forgotten_ + records_.size(); }
    // Returns the index of the call, or 0.
    uint64_t find(CallId call) const;
    // Returns null if the entry is not applied yet, or its result is not known.
    raft::Data result_at(uint64_t index) const;

    // Replaces the entries from `first_index` on.
    void write(uint64_t first_index, std::span<const raft::Entry> entries, uint64_t now_ms);
    void set_result(uint64_t index, raft::Data result);
    // Forgets old entries up to `applied`.
    void forget(uint64_t applied, uint64_t now_ms);

  private:
    struct Record {
        CallId call = 0;
        uint64_t written_ms = 0;
        raft::Data result;
    };

    uint64_t forgotten_;
    std::deque<Record> records_;
    std::unordered_map<CallId, uint64_t> indexes_;
};

}  // namespace grape::net::cluster
