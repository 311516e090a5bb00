// The requests for shards and their replies, as bytes. Writes are stored in this form in the log.
// Decoding checks the structure of the bytes. The rules of requests were checked by the node that
// got the request from its client. Thread-safe: pure functions.
#pragma once

#include "core/base/result.h"
#include "core/reply/reply.h"
#include "net/cluster/catalogue.h"

namespace grape::net::cluster::host {

// The largest write for one shard. A batch of the log store must hold it.
inline constexpr size_t kCommandBytesMax = 48u << 20;

struct ShardReply {
    base::Status status;
    std::optional<reply::ReplyBody> body = std::nullopt;  // if it succeeded
    // With the results of a search: the vectors for which a lower score is better.
    std::vector<std::string> distance_vectors = {};
    static constexpr size_t first_late = 3;
    std::optional<index::text::WordCounts> words =
        std::nullopt;  // instead of a body; see SearchPart
};

// Precedes a request that the shard only checks, against strict mode and its vectors. No request
// begins with it.
inline constexpr char kCheckMark = '\0';

// In the format 5, the request has the effect that it has in version 0.5.
raft::Data encode_request(const request::Request& request, uint64_t format = kFormat);
base::Result<request::Request> decode_request(std::string_view bytes);
// Must succeed before a write is appended to a log: an entry that the replicas cannot store or
// decode would stop all of them, also after a restart.
base::Status check_command(std::string_view bytes);
raft::Data encode_reply(const ShardReply& reply);
ShardReply decode_reply(std::string_view bytes);

}  // namespace grape::net::cluster::host
