// Converts between the structs of shim.h and those of libraft 0.22.1. The ownership of memory in
// raft_step() is that of this version; later versions change it.
#include "net/raft/shim.h"

#include <inttypes.h>
#include <raft.h>
#include <stdlib.h>

enum {
    kInFlightEntriesMax = 256,
    // The message about a snapshot contains no data, so it can be repeated often.
    kSnapshotRepeatMs = 1000,
    // With an older version of a vote, libraft would ignore `pre_vote`.
    kMessageVersion = 2
};

struct shim {
    struct raft raft;
    struct raft_update update;
    uint64_t now_ms;
    unsigned election_ms;
};

static void require(int error) {
    if (error == 0) return;
    fprintf(stderr, "grape-server: libraft: %s\n", raft_strerror(error));
    abort();
}

static void* allocate(size_t count, size_t size) {
    void* memory = raft_calloc(count + 1, size);
    require(memory == NULL ? RAFT_NOMEM : 0);
    return memory;
}

static struct raft_configuration to_configuration(struct shim_members members) {
    struct raft_configuration out;
    raft_configuration_init(&out);
    for (size_t i = 0; i < members.count; ++i) {
        const struct shim_member* each = &members.items[i];
        char address[24];  // not used, but it must be unique
        snprintf(address, sizeof(address), "%" PRIu64, each->id);
        require(raft_configuration_add(&out, each->id, address,
                                       each->is_voter ? RAFT_VOTER : RAFT_STANDBY));
    }
    return out;
}

// libraft takes the ownership of the configuration.
static struct raft_snapshot_metadata to_metadata(const struct shim_snapshot* snapshot) {
    return (struct raft_snapshot_metadata){.index = snapshot->index,
                                           .term = snapshot->term,
                                           .configuration = to_configuration(snapshot->members),
                                           .configuration_index = snapshot->configuration_index};
}

static struct raft_entry* to_entries(const struct shim_entry* entries, size_t count) {
    struct raft_entry* out = allocate(count, sizeof(*out));
    for (size_t i = 0; i < count; ++i) {
        out[i].term = entries[i].term;
        out[i].type = entries[i].members.count == 0 ? RAFT_COMMAND : RAFT_CHANGE;
        if (out[i].type == RAFT_COMMAND) continue;
        struct raft_configuration configuration = to_configuration(entries[i].members);
        require(raft_configuration_encode(&configuration, &out[i].buf));
        raft_configuration_close(&configuration);
    }
    return out;
}

static void free_entries(struct raft_entry* entries, size_t count) {
    for (size_t i = 0; i < count; ++i) raft_free(entries[i].buf.base);
    raft_free(entries);
}

static struct shim_update step(struct shim* shim, struct raft_event event) {
    struct raft_update* update = &shim->update;
    event.time = shim->now_ms;
    require(raft_step(&shim->raft, &event, update));
    struct shim_update out = {0};
    out.has_new_vote = (update->flags & (RAFT_UPDATE_CURRENT_TERM | RAFT_UPDATE_VOTED_FOR)) != 0;
    out.message_count = update->messages.n;
    if (update->flags & RAFT_UPDATE_ENTRIES) {
        out.first_index = update->entries.index;
        out.count = update->entries.n;
        if (update->entries.batch->type == RAFT_BARRIER) raft_free(update->entries.batch->buf.base);
    }
    if (update->flags & RAFT_UPDATE_SNAPSHOT) {
        out.installs = true;
        raft_configuration_close(&update->snapshot.metadata.configuration);
    }
    return out;
}

struct shim* shim_create(uint64_t id, unsigned seed, unsigned election_ms, unsigned heartbeat_ms) {
    struct shim* shim = allocate(0, sizeof(*shim));
    require(raft_init(&shim->raft, NULL, NULL, id, "self"));
    shim->raft.tracer = NULL;  // the default one formats a text for each step, and discards it
    shim->election_ms = election_ms;
    raft_seed(&shim->raft, seed);
    raft_set_pre_vote(&shim->raft, true);
    raft_set_election_timeout(&shim->raft, election_ms);
    raft_set_heartbeat_timeout(&shim->raft, heartbeat_ms);
    raft_set_install_snapshot_timeout(&shim->raft, kSnapshotRepeatMs);
    raft_set_max_inflight_entries(&shim->raft, kInFlightEntriesMax);
    return shim;
}

void shim_destroy(struct shim* shim) {
    raft_close(&shim->raft, NULL);
    raft_free(shim);
}

void shim_set_time(struct shim* shim, uint64_t now_ms) {
    if (now_ms > shim->now_ms) shim->now_ms = now_ms;
}

struct shim_update shim_start(struct shim* shim, const struct shim_log* start) {
    struct raft_snapshot_metadata metadata = to_metadata(&start->snapshot);
    struct raft_event event = {.type = RAFT_START};
    event.start.term = start->term;
    event.start.voted_for = start->voted_for;
    event.start.metadata = metadata.index == 0 ? NULL : &metadata;
    event.start.start_index = metadata.index + 1;
    event.start.entries = to_entries(start->entries, start->entry_count);
    event.start.n_entries = (unsigned)start->entry_count;
    const struct shim_update out = step(shim, event);
    free_entries(event.start.entries, start->entry_count);
    return out;
}

static struct shim_update receive(struct shim* shim, struct raft_message* message) {
    return step(shim, (struct raft_event){.type = RAFT_RECEIVE, .receive = {message}});
}

static struct shim_update receive_entries(struct shim* shim, const struct shim_message* in,
                                          struct raft_message* message) {
    struct raft_entry* entries = to_entries(in->entries, in->entry_count);
    if (in->entry_count != 0) entries[0].batch = allocate(0, 1);
    message->append_entries = (struct raft_append_entries){.term = in->term,
                                                           .prev_log_index = in->index,
                                                           .prev_log_term = in->log_term,
                                                           .leader_commit = in->commit,
                                                           .entries = entries,
                                                           .n_entries = (unsigned)in->entry_count};
    const struct shim_update out = receive(shim, message);
    if (out.count != 0) raft_free(entries[0].batch);  // otherwise libraft has freed it
    free_entries(entries, in->entry_count);
    return out;
}

// Guard G5. libraft refuses its vote if it is a standby in its own configuration. But the candidate
// may have a newer one and need this vote. So the replica is a voter for the time of this step.
static struct shim_update receive_vote(struct shim* shim, struct raft_message* message) {
    struct raft_server* self = NULL;
    const struct raft_configuration* configuration = &shim->raft.configuration;
    for (unsigned i = 0; i < configuration->n; ++i) {
        if (configuration->servers[i].id == shim->raft.id) self = &configuration->servers[i];
    }
    if (self == NULL || self->role == RAFT_VOTER) return receive(shim, message);
    self->role = RAFT_VOTER;
    const struct shim_update out = receive(shim, message);
    self->role = RAFT_STANDBY;
    return out;
}

struct shim_update shim_receive(struct shim* shim, const struct shim_message* in) {
    struct raft_message message = {
        .type = (enum raft_message_type)in->type, .server_id = in->peer, .server_address = "peer"};
    switch (in->type) {
        case SHIM_APPEND:
            return receive_entries(shim, in, &message);
        case SHIM_APPEND_RESULT:
            message.append_entries_result = (struct raft_append_entries_result){
                .term = in->term, .rejected = in->rejected, .last_log_index = in->index};
            break;
        case SHIM_VOTE:
            message.request_vote = (struct raft_request_vote){.version = kMessageVersion,
                                                              .term = in->term,
                                                              .candidate_id = in->peer,
                                                              .last_log_index = in->index,
                                                              .last_log_term = in->log_term,
                                                              .disrupt_leader = in->is_forced,
                                                              .pre_vote = in->is_pre_vote};
            return receive_vote(shim, &message);
        case SHIM_VOTE_RESULT:
            message.request_vote_result =
                (struct raft_request_vote_result){.version = kMessageVersion,
                                                  .term = in->term,
                                                  .vote_granted = in->is_granted,
                                                  .pre_vote = in->is_pre_vote};
            break;
        case SHIM_INSTALL:
            message.install_snapshot =
                (struct raft_install_snapshot){.term = in->term,
                                               .last_index = in->snapshot.index,
                                               .last_term = in->snapshot.term,
                                               .conf = to_configuration(in->snapshot.members),
                                               .conf_index = in->snapshot.configuration_index};
            break;
        case SHIM_TIMEOUT_NOW:
            message.timeout_now = (struct raft_timeout_now){
                .term = in->term, .last_log_index = in->index, .last_log_term = in->log_term};
            break;
    }
    return receive(shim, &message);
}

// Guard G10. libraft repeats a failed election in a new term, without a pre-vote, and forced if the
// first one was. A candidate that gets no answers would then depose one leader after another.
struct shim_update shim_timeout(struct shim* shim) {
    if (raft_state(&shim->raft) == RAFT_CANDIDATE) {
        shim->raft.candidate_state.in_pre_vote = true;
        shim->raft.candidate_state.disrupt_leader = false;
    }
    return step(shim, (struct raft_event){.type = RAFT_TIMEOUT});
}

struct shim_update shim_campaign(struct shim* shim) {
    raft_set_election_timeout(&shim->raft, 1);  // 0 is not allowed
    shim->now_ms += 2;
    const struct shim_update out = shim_timeout(shim);
    raft_set_election_timeout(&shim->raft, shim->election_ms);
    return out;
}

struct shim_update shim_submit(struct shim* shim, struct shim_entry entry) {
    struct raft_entry* entries = to_entries(&entry, 1);
    entries->batch = entries;  // it must not be null, and is not freed
    const struct shim_update out =
        step(shim, (struct raft_event){.type = RAFT_SUBMIT, .submit = {entries, 1}});
    free_entries(entries, 1);
    return out;
}

struct shim_update shim_transfer(struct shim* shim, uint64_t to) {
    return step(shim, (struct raft_event){.type = RAFT_TRANSFER, .transfer = {to}});
}

struct shim_update shim_stored_entries(struct shim* shim, uint64_t index) {
    return step(shim,
                (struct raft_event){.type = RAFT_PERSISTED_ENTRIES, .persisted_entries = {index}});
}

struct shim_update shim_stored_snapshot(struct shim* shim, const struct shim_snapshot* snapshot) {
    return step(shim, (struct raft_event){.type = RAFT_PERSISTED_SNAPSHOT,
                                          .persisted_snapshot = {to_metadata(snapshot), 0, true}});
}

struct shim_update shim_commit_members(struct shim* shim, uint64_t index,
                                       struct shim_members members) {
    return step(shim, (struct raft_event){.type = RAFT_CONFIGURATION,
                                          .configuration = {index, to_configuration(members)}});
}

struct shim_update shim_compact(struct shim* shim, const struct shim_snapshot* snapshot) {
    return step(shim,
                (struct raft_event){.type = RAFT_SNAPSHOT, .snapshot = {to_metadata(snapshot), 0}});
}

struct shim_message shim_sent(const struct shim* shim, size_t number) {
    const struct raft_message* in = &shim->update.messages.batch[number];
    struct shim_message out = {.type = (enum shim_type)in->type, .peer = in->server_id};
    switch (in->type) {
        case RAFT_APPEND_ENTRIES:
            out.term = in->append_entries.term;
            out.index = in->append_entries.prev_log_index;
            out.log_term = in->append_entries.prev_log_term;
            out.commit = in->append_entries.leader_commit;
            out.entry_count = in->append_entries.n_entries;
            break;
        case RAFT_APPEND_ENTRIES_RESULT:
            out.term = in->append_entries_result.term;
            out.index = in->append_entries_result.last_log_index;
            out.rejected = in->append_entries_result.rejected;
            break;
        case RAFT_REQUEST_VOTE:
            out.term = in->request_vote.term;
            out.index = in->request_vote.last_log_index;
            out.log_term = in->request_vote.last_log_term;
            out.is_forced = in->request_vote.disrupt_leader;
            out.is_pre_vote = in->request_vote.pre_vote;
            break;
        case RAFT_REQUEST_VOTE_RESULT:
            out.term = in->request_vote_result.term;
            out.is_granted = in->request_vote_result.vote_granted;
            out.is_pre_vote = in->request_vote_result.pre_vote;
            break;
        case RAFT_INSTALL_SNAPSHOT:
            out.term = in->install_snapshot.term;
            break;
        case RAFT_TIMEOUT_NOW:
            out.term = in->timeout_now.term;
            out.index = in->timeout_now.last_log_index;
            out.log_term = in->timeout_now.last_log_term;
            break;
    }
    return out;
}

struct shim_state shim_get_state(const struct shim* shim) {
    const struct raft* raft = &shim->raft;
    const enum raft_state state = raft_state((struct raft*)raft);
    return (struct shim_state){.role = state == RAFT_LEADER      ? SHIM_LEADER
                                       : state == RAFT_CANDIDATE ? SHIM_CANDIDATE
                                                                 : SHIM_FOLLOWER,
                               .term = raft_current_term(raft),
                               .voted_for = raft_voted_for(raft),
                               .commit = raft_commit_index(raft),
                               .timeout_ms = raft_timeout(raft),
                               .is_transferring = raft_transferee(raft) != 0};
}

uint64_t shim_match_index(const struct shim* shim, uint64_t id) {
    raft_index index = 0;
    return raft_match_index(&shim->raft, id, &index) == 0 ? index : 0;
}
