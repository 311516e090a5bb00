// Context: what the parts of the gateway share while they run one request of a client.
// Not thread-safe: belongs to the thread of the request.
#pragma once

#include <set>
#include <span>

#include "core/engine/database.h"
#include "net/cluster/host/host.h"
#include "net/cluster/host/shard_codec.h"

namespace grape::net::cluster::gateway {

// How long a request waits for a group, unless it has its own timeout.
inline constexpr uint64_t kUnavailableMs = 15'000;

// What a client has asked for (docs/cluster-reference.md#consistency).
struct Consistency {
    Level write = Level::quorum, read = Level::linearizable;
    // The last index of each group that the client has seen. Requests add to it.
    std::map<GroupId, uint64_t> session = {};
    // Unless this is 0, the request applies only to the collection with this first shard, and not
    // to a later one with the same name.
    GroupId first_shard = 0;
    // GetCollection asks no other node. For their shards, it adds only the reported points.
    bool is_local = false;
    // Unless this is empty, the request applies to this staged collection.
    std::string staged = {};
    // Host::mark() when the request arrived. 0: the present moment.
    uint64_t arrival = 0;
    // The collections that had no shard keys when the server translated the request.
    std::span<const std::string> without_keys = {};
    host::Client client = {};
};

struct Context {
    host::Host& host;
    Consistency& consistency;
    const request::Request& request;  // its options also apply to the requests for shards
    // The groups whose index in the session includes all writes from before this request.
    mutable std::set<GroupId> confirmed = {};

    // Waits until this node has the changes of the catalogue from before the request, unless the
    // client accepts old data. Later calls return the same result at once.
    base::Status confirm_catalogue() const;
    // Returns the catalogue of this node after confirm_catalogue().
    base::Result<std::shared_ptr<const Catalogue>> catalogue() const;
    // Like Host::run(), and does the work of confirm_catalogue() at the same time.
    std::vector<Outcome> run(std::vector<Call> calls) const;
    // Returns how long to try, including elections.
    uint64_t timeout_ms(bool is_read) const;
    base::Status change_catalogue(const Command& command) const;
    // The same for a command that must not be applied again if the client repeats its request.
    base::Status change_catalogue_once(const Command& command) const;
    // Pauses for a split, and updates the catalogue. Returns Code::busy when the time is over.
    base::Status wait_for_split() const;

    // For the writes to shards. Each shard gets at most one that succeeds, until this is cleared.
    mutable std::string idempotency_key = request.write.idempotency_key;
    mutable bool is_repeated = false;     // a shard has known the key
    mutable uint64_t split_since_ms = 0;  // when the request first met a split
    // The result of confirm_catalogue(), and the index of the catalogue that it has confirmed.
    mutable std::optional<Outcome> confirmation = std::nullopt;
    // For the replies of shards, which are merged here.
    mutable base::MemoryHold memory{host.memory().replies(), host.memory().replies().bytes_max()};
};

// Runs a request in a database or in the cluster, without the limits of strict mode.
using Place = std::function<base::Result<reply::Reply>(request::RequestBody)>;

template <typename Read>
base::Result<reply::ReplyTo<Read>> get_from(const Place& place, Read body) {
    GRAPE_ASSIGN(reply::Reply reply, place(std::move(body)));
    return std::get<reply::ReplyTo<Read>>(std::move(reply.body));
}

// Returns Code::limit if the request is too large for a shard.
base::Result<raft::Data> encode_for_shard(const request::Request& part, uint64_t format = kFormat);

// A database in memory, for work that does not belong to one shard.
using Scratch = std::unique_ptr<engine::Database>;
base::Result<Scratch> open_scratch();

// Returns the error for what only works within one shard.
base::Status cross_shard_error(std::string_view what);

}  // namespace grape::net::cluster::gateway
