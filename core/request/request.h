// Request: a decoded request, which Database::execute() runs. Both encodings produce the same
// structs. Everything that can be checked without the database has been checked: names, ids,
// numbers, limits. Not thread-safe: belongs to one call. Vectors can point into the blobs and the
// message of the caller, which must outlive the request.
#pragma once

#include <optional>
#include <string>

#include "core/index/text/word_counts.h"
#include "core/request/messages.h"
#include "core/request/operations.h"

namespace grape::request {

// The position of a type of request in RequestBody.
template <typename Body, size_t kFrom = 0>
constexpr size_t index_of() {
    if constexpr (std::is_same_v<Body,
                                 std::variant_alternative_t<kFrom, RequestBody::Alternatives>>) {
        return kFrom;
    } else {
        return index_of<Body, kFrom + 1>();
    }
}
template <typename Body>
inline constexpr Kind kKindOf = kOperations[index_of<Body>()].kind;
inline Kind kind_of(const RequestBody& body) {
    return kOperations[body.index()].kind;
}

struct WriteOptions {
    std::optional<Durability> durability = {};  // else that of the database
    uint32_t group_delay_ms = 0;       // for Durability::group; 0: the database's own delay
    std::string idempotency_key = {};  // empty: none
};

// What a shard needs to know about the others, for its part of one stage of a search.
struct SearchPart {
    // If this is set and the scores depend on `words`, the search only fills these in, and ends
    // with Code::cancelled.
    bool counts_words = false;
    std::optional<index::text::WordCounts> words = std::nullopt;  // missing: those of this shard
    // For a formula: the results of its prefetches, instead of those that this shard finds.
    std::vector<std::vector<std::pair<payload::PointId, float>>> prefetched = {};
};

struct Request {
    RequestBody body;
    WriteOptions write;
    uint64_t transaction = 0;  // the transaction that it belongs to; 0: none
    uint64_t timeout_s = 0;    // a read fails after this time; 0: no limit. Writes ignore it
    // Only a server sets these two. Strict mode does not limit what it chooses itself.
    uint64_t server_timeout_s = 0;  // if not 0, it is used instead of `timeout_s`
    bool is_internal = false;       // the request is not that of a client
    // Only the nodes of a cluster set the next ones (net/cluster/host/shard_codec.h).
    static constexpr size_t first_late = 6;
    uint64_t splits = 0;      // that the shard has had, as far as the sender knows
    uint64_t room_bytes = 0;  // for the payloads that a write sets or writes again; 0: any
    std::shared_ptr<SearchPart> part = nullptr;
    bool counts_indexes = false;  // `room_bytes` is for the entries of payload indexes, too
    // For the reads with which a replica applies an entry, which must not fail. It is never sent.
    bool ignores_memory_limit = false;
    // The time by which points have expired for a write. Without it, a replica lets none expire.
    uint64_t wall_ms = 0;
    // Only the C API sets this, for a reply in columns: a scroll may fill ScrollReply::columns.
    bool wants_columns = false;
    // The same for any reply in FlatBuffers: a search may fill QueryReply::columns.
    bool wants_flat = false;
    // Only the nodes of a cluster set this, once all have version 0.6. A replica applies other
    // writes as version 0.5 does.
    bool has_format_6 = false;
    bool is_copy = false;   // the write has stored points, whose values must not be refused
    bool is_local = false;  // the writer is this process, whose time zone is known

    // Returns a read with the same client and the same limits of time.
    Request with_body(RequestBody read) const {
        return {std::move(read), {}, 0, timeout_s, server_timeout_s, is_internal};
    }
};

}  // namespace grape::request
