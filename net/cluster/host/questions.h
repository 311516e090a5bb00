// The questions that a node asks another one outside of any group: to found, join or revive a
// cluster, to copy the data of shards, and to erase deleted data. These structs are sent: see
// codec.h. Thread-safe: pure functions.
#pragma once

#include "net/cluster/codec.h"
#include "net/cluster/link/network.h"

namespace grape::net::cluster::host {

// Reply: Identity.
struct AskIdentity {};

struct Identity {
    uint64_t key = 0;
    std::string catalogue;  // empty if the node is not a member of a cluster yet
};

// Reply: a catalogue that contains the node.
struct AskToJoin {
    uint64_t key = 0;
    std::string address;  // empty: the one that the connection comes from, with `port`
    uint16_t port = 0;
};

// Makes a backup of a replica, which exists until the connection closes. Reply: its files.
struct AskForCopy {
    uint64_t cluster_id = 0;
    GroupId group = 0;
};

struct CopiedFile {
    std::string name;  // such as "files/000017.vec"
    uint64_t size_bytes = 0;
};

// Reply: the next bytes of a file of the backup.
struct AskForPart {
    uint64_t file = 0, offset = 0;
};

// Erases what the entries up to these indexes have deleted. Reply: Shards::fetch_mark() before
// that.
struct AskToErase {
    uint64_t cluster_id = 0;
    std::map<GroupId, uint64_t> indexes;
};

// Waits until the node has no temporary copies. Reply: Shards::fetch_mark() after that.
struct AskIfErased {};

// Reply: Traits. Version 0.3 does not know this question.
struct AskTraits {};

struct Traits {
    uint64_t format = 0;
    std::string zone;
    bool is_gateway = false;
};

// Makes new writes of clients wait, until the time is over or the connection closes. Replaces the
// previous hold of the connection. Reply: the number of writes that still run after `wait_ms`.
struct AskToHold {
    uint64_t cluster_id = 0;
    std::string collection;  // empty: all
    uint64_t hold_ms = 0, wait_ms = 0;
};

// Keeps the present state of replicas for the AskForCopy of this connection. Reply: their indexes.
struct AskToKeep {
    uint64_t cluster_id = 0;
    std::vector<GroupId> groups;
};

// Reply: whether the bytes of the AskForPart have this checksum.
struct AskIfSame {
    AskForPart part;
    uint64_t checksum = 0;
};

// Reply: Remains, if the node waits for a revival without the same nodes.
struct AskRemains {
    uint64_t cluster_id = 0;
    std::vector<NodeId> lost_nodes;
};

using Question = std::variant<AskIdentity, AskToJoin, AskForCopy, AskForPart, AskToErase,
                              AskIfErased, AskTraits, AskToHold, AskToKeep, AskIfSame, AskRemains>;

template <typename Reply>
std::string encode_answer(const base::Result<Reply>& reply) {
    return encode(std::pair(reply.status(), reply.ok() ? *reply : Reply()));
}

template <typename Reply>
base::Result<Reply> ask(link::Conversation& conversation, const Question& question,
                        uint64_t timeout_ms) {
    using Both = std::pair<base::Status, Reply>;
    GRAPE_ASSIGN(const raft::Data bytes, conversation.ask(encode(question), timeout_ms));
    GRAPE_ASSIGN(Both both, decode<Both>(*bytes));
    GRAPE_TRY(both.first);
    return std::move(both.second);
}

}  // namespace grape::net::cluster::host
