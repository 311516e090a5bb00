// The values that the replicas of a group store and exchange. Not thread-safe: plain values. The
// commands and configurations behind pointers never change, so threads may share them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace grape::net::raft {

// A replica that has lost its data never gets the same id again. 0: none.
using ReplicaId = uint64_t;
using Data = std::shared_ptr<const std::string>;

struct Member {
    ReplicaId id = 0;
    bool is_voter = false;  // otherwise a standby, which only receives the log

    friend bool operator==(const Member&, const Member&) = default;
};

struct Configuration {
    std::vector<Member> members;
    uint64_t epoch = 0;  // of the plan that the leader has followed; see cluster::Shard

    const Member* find(ReplicaId id) const;
    bool is_voter(ReplicaId id) const;
    size_t voters() const;
};

// A command, a new configuration, or neither: the first entry of a term.
struct Entry {
    uint64_t term = 0;
    uint64_t call = 0;  // identifies a command, so that it is not appended twice
    Data command = nullptr;
    std::shared_ptr<const Configuration> configuration = nullptr;

    // Approximate size in memory.
    uint64_t bytes() const { return 128 + (command == nullptr ? 0 : command->size()); }
};

// Describes the entries that were removed from the beginning of a log.
struct Snapshot {
    uint64_t index = 0, term = 0;  // of the last one
    uint64_t configuration_index = 0;
    Configuration configuration;
};

struct Message {
    // The members that each type uses, besides `from`, `to` and `term`. The values are part of the
    // protocol.
    enum class Type : uint8_t {
        append = 1,     // `entries` follow `index` and `log_term`; `commit`
        append_result,  // `index`: the last stored entry; `rejected`: that of the request, or 0
        vote,           // `index` and `log_term`: the last entry; `is_pre_vote`, `is_forced`
        vote_result,    // `is_granted`, `is_pre_vote`
        install,        // `snapshot`: the leader has no earlier entries
        timeout_now,    // asks for an election, if the last entry has `index` and `log_term`
        probe,          // asks whether `term` is still current; `round`
        probe_result,   // it is; `round`
        ask_commit,     // asks the leader for its confirmed commit index; `round`
        commit,         // the entry with `index` and `log_term` is committed; `round` or 0
    };

    Type type = Type::append;
    ReplicaId from = 0, to = 0;
    uint64_t term = 0, index = 0, log_term = 0, commit = 0, rejected = 0, round = 0;
    bool is_granted = false, is_pre_vote = false;
    bool is_forced = false;  // the receiver votes even if it has a leader
    // The message should not overtake earlier entries. This is not sent.
    bool is_in_log_order = false;
    std::vector<Entry> entries = {};
    std::shared_ptr<const Snapshot> snapshot = nullptr;
};

// Returns whether a correct replica could have sent the message.
bool is_well_formed(const Message& message);

// What a replica stores besides its entries.
struct Header {
    uint64_t term = 0;
    ReplicaId voted_for = 0;
    Snapshot snapshot;
};

struct StoredLog {
    Header header;
    std::vector<Entry> entries;  // they follow the snapshot
};

// Changes must become durable in their order, and each one completely or not at all.
struct LogChange {
    uint64_t number = 0;  // for Group::stored()
    std::optional<Header> header = std::nullopt;
    uint64_t erase_begin = 0, erase_end = 0;  // indexes of entries, which are deleted first
    uint64_t first_index = 0;
    std::vector<Entry> entries = {};
};

}  // namespace grape::net::raft
