// Ownership: which requests the data of a shard accepts while it is split (splitter.h). It is part
// of that data, and only the steps in its log change it, so all replicas agree.
//
//     open --freeze--> frozen --take_back--> open
//
// Up to the format 4, `fork` takes the place of `freeze`, and the shard continues:
//
//     frozen --finish--> trimming --finish, until no other points are left--> open
//
// These structs are stored: see codec.h. Not thread-safe: plain values.
#pragma once

#include <optional>

#include "net/cluster/catalogue.h"

namespace grape::net::cluster {

// A command in the log of a shard. It can be repeated. Its result is the encoded Ownership.
struct SplitStep {
    enum class Kind : uint8_t { fork, finish, take_back, freeze };

    Kind kind = Kind::fork;
    GroupId child = 0;                      // later splits have higher ones
    uint32_t first_slot = 0, end_slot = 0;  // for `finish`: what this shard keeps
};

struct Ownership {
    enum class Phase : uint8_t { open, frozen, trimming };

    Phase phase = Phase::open;
    uint64_t splits = 0;
    GroupId child = 0;  // of the last split that was begun
    uint64_t fork_index = 0;
    bool is_taken_back = false;

    // `known_splits` are those of the catalogue that has led the request to this shard.
    bool accepts(uint64_t known_splits, bool is_write) const {
        return known_splits == splits &&
               (phase == Phase::open || (phase == Phase::frozen && !is_write));
    }
    // Returns whether the step must delete the points outside of its slots, or else end that.
    bool trims(const SplitStep& step) const {
        return phase == Phase::trimming && step.kind == SplitStep::Kind::finish &&
               step.child == child;
    }
    // Returns the state after the entry `index`, if that has found no points to delete. If its
    // `fork_index` is `index`, the logs of the new shards begin after this entry.
    Ownership after(const SplitStep& step, uint64_t index) const;
};

// Precedes a step in the log. No request begins with it.
inline constexpr char kSplitMark = '\2';

raft::Data encode_step(const SplitStep& step);
// Returns nothing for other commands.
std::optional<SplitStep> decode_step(std::string_view bytes);
std::string encode_ownership(const Ownership& ownership);
base::Result<Ownership> decode_ownership(std::string_view bytes);

}  // namespace grape::net::cluster
