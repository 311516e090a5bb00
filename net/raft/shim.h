// The part of libraft that Grape uses, as plain C. Its own header does not compile as C++, so
// shim.c is the only file that includes it. Each function below is one call of raft_step().
//
// libraft stores the terms of entries and the members of the group, but no commands. Debian builds
// it without assertions, so Group must check that each call is allowed in the current state. The
// functions end the process if libraft reports an error, such as a lack of memory.
// Not thread-safe.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct shim;

struct shim_member {
    uint64_t id;
    bool is_voter;
};

struct shim_members {
    const struct shim_member* items;
    size_t count;
};

struct shim_entry {
    uint64_t term;
    struct shim_members members;  // empty unless the entry changes the configuration
};

struct shim_snapshot {
    uint64_t index, term, configuration_index;
    struct shim_members members;
};

// The values of libraft.
enum shim_type {
    SHIM_APPEND = 1,
    SHIM_APPEND_RESULT,
    SHIM_VOTE,
    SHIM_VOTE_RESULT,
    SHIM_INSTALL,
    SHIM_TIMEOUT_NOW
};

// raft::Message (types.h) explains the members.
struct shim_message {
    enum shim_type type;
    uint64_t peer, term, index, log_term, commit, rejected;
    bool is_granted, is_pre_vote, is_forced;
    size_t entry_count;
    const struct shim_entry* entries;  // only in received messages
    struct shim_snapshot snapshot;     // only in received messages
};

// What the caller must do after a step.
struct shim_update {
    bool has_new_vote;  // store the term and the vote before any message is sent
    bool installs;      // replace the log by the received snapshot
    // If `count` is not 0, replace the log from `first_index` on by this many entries.
    uint64_t first_index;
    size_t count;
    size_t message_count;  // see shim_sent()
};

enum shim_role { SHIM_FOLLOWER, SHIM_CANDIDATE, SHIM_LEADER };

struct shim_state {
    enum shim_role role;
    uint64_t term, voted_for, commit, timeout_ms;
    bool is_transferring;
};

struct shim_log {
    uint64_t term, voted_for;
    struct shim_snapshot snapshot;  // its index is 0 if there is none
    const struct shim_entry* entries;
    size_t entry_count;
};

struct shim* shim_create(uint64_t id, unsigned seed, unsigned election_ms, unsigned heartbeat_ms);
void shim_destroy(struct shim* shim);
// Sets the time of the following steps, unless it is earlier than before.
void shim_set_time(struct shim* shim, uint64_t now_ms);

struct shim_update shim_start(struct shim* shim, const struct shim_log* start);
struct shim_update shim_receive(struct shim* shim, const struct shim_message* message);
// Requires that `timeout_ms` of the state is reached.
struct shim_update shim_timeout(struct shim* shim);
// Starts an election without waiting for the timeout.
struct shim_update shim_campaign(struct shim* shim);
struct shim_update shim_submit(struct shim* shim, struct shim_entry entry);
struct shim_update shim_transfer(struct shim* shim, uint64_t to);
struct shim_update shim_stored_entries(struct shim* shim, uint64_t index);
struct shim_update shim_stored_snapshot(struct shim* shim, const struct shim_snapshot* snapshot);
// Reports that the configuration at `index` is committed.
struct shim_update shim_commit_members(struct shim* shim, uint64_t index,
                                       struct shim_members members);
// Forgets the entries up to the index of the snapshot.
struct shim_update shim_compact(struct shim* shim, const struct shim_snapshot* snapshot);

// Returns a message of the last step.
struct shim_message shim_sent(const struct shim* shim, size_t number);
struct shim_state shim_get_state(const struct shim* shim);
// Returns the last index that a member has stored, as far as the leader knows; 0 for others.
uint64_t shim_match_index(const struct shim* shim, uint64_t id);

#ifdef __cplusplus
}
#endif
