// Reply: the result of Database::execute(). reply_json.h and reply_flat.h encode it as JSON and
// FlatBuffers. Not thread-safe: belongs to one call.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/memory_budget.h"
#include "core/payload/payload.h"
#include "core/payload/point_id.h"
#include "core/reply/info.h"
#include "core/request/request.h"

namespace grape::reply {

// `commit` is the number of the commit. If the idempotency key was used before, `repeated` is set,
// and `commit` and `version` are those of the earlier commit.
struct WriteReply {
    uint64_t commit = 0;
    // The version of all points that the write changed (Qdrant's operation_id); 0 if it changed
    // none, or points of several collections.
    uint64_t version = 0;
    request::Durability durability = request::Durability::full;
    bool repeated = false;
    bool existed = true;  // delete_collection: whether the collection existed
    // In JSON, `result` is the value of `existed`, as in Qdrant's replies to changes of collections
    // and aliases. The other values are in the member `grape`.
    bool boolean_result = false;
    // The write is part of a transaction that has not been committed yet, so it has no commit
    // number.
    bool pending = false;
    // Number of points written or deleted, summed over all operations; missing if `repeated`.
    std::optional<uint64_t> points = std::nullopt;
};

// The reply to begin_transaction, rollback_transaction, set_savepoint and rollback_to_savepoint.
struct TransactionReply {
    uint64_t transaction = 0;  // its id
    uint64_t view = 0;         // the transaction reads the state after this commit
    uint64_t operations = 0;   // number of writes that wait for the transaction's commit
};

struct ReplyVector {
    std::string name;
    vector::Datatype datatype = vector::Datatype::f32;
    std::vector<float> values;  // of a multi-vector: of all its vectors, one after the other
    vector::VectorKind kind = vector::VectorKind::dense;
    uint32_t dim = 0;                    // multi-vectors only: the size of each vector
    std::vector<uint32_t> indices = {};  // sparse vectors only: the index of each value
};
struct ReplyPoint {
    payload::PointId id;
    uint64_t version = 0;                // 0: not written to JSON, except for a point with a score
    std::optional<std::string> payload;  // in binary form (core/payload/payload.h)
    std::optional<std::vector<ReplyVector>> vectors;
    // Only for scrolls with `order_by`: the value of the field.
    std::optional<request::OrderValue> order_value = std::nullopt;
};
struct ScoredPoint {
    ReplyPoint point;
    float score = 0;
};

// Memory reserved for the points of a reply, until the reply is destroyed. May be null.
using ReplyMemory = std::shared_ptr<base::MemoryHold>;

struct PointsReply {
    std::vector<ReplyPoint> points;
    ReplyMemory memory = nullptr;
};
// `payload_reads` is the number of payloads read to evaluate a filter or a facet because no index
// could decide it. Payloads that are only read to return them do not count.
struct ScrollReply {
    std::vector<ReplyPoint> points;
    std::optional<payload::PointId> next_page_offset;
    std::optional<uint64_t> payload_reads = std::nullopt;
    ReplyMemory memory = nullptr;
};
struct CountReply {
    uint64_t count = 0;
    std::optional<uint64_t> payload_reads = std::nullopt;
};
struct FacetHit {
    query::MatchScalar value;
    uint64_t count = 0;
};
struct FacetReply {
    std::vector<FacetHit> hits;  // the most frequent values first, then by value
    std::optional<uint64_t> payload_reads = std::nullopt;
};
struct QueryReply {
    std::vector<ScoredPoint> points;
    std::optional<uint64_t> payload_reads = std::nullopt;
    ReplyMemory memory = nullptr;
};
struct QueryBatchReply {
    std::vector<QueryReply> results;
};
struct GroupsReply {
    struct Group {
        query::MatchScalar value;  // of the field; never a boolean
        std::vector<ScoredPoint> points;
        std::optional<ReplyPoint> lookup;  // the point of the other collection
    };
    std::vector<Group> groups;
    std::optional<uint64_t> payload_reads = std::nullopt;
    ReplyMemory memory = nullptr;
};
// How similar pairs of points are. Each pair is listed once for each of its points that has the
// other one among its nearest.
struct MatrixReply {
    struct Pair {
        payload::PointId a, b;
        float score = 0;
    };
    std::vector<Pair> pairs;
};

struct ChangesReply {
    // What a commit changed in the collection, or a part of that.
    struct Commit {
        uint64_t version = 0, commit = 0;
        std::vector<payload::PointId> upserted, deleted;
        bool vector_deleted = false;  // a named vector was deleted from all points
        bool complete = false;        // false: the next reply continues this commit
    };
    std::vector<Commit> commits;
    std::string position;  // for the next request
};

// The plan of a query. According to the indexes, at least `matches_min` and at most `matches_max`
// points match the filter. If the two differ, payloads must be read.
struct ExplainReply {
    uint64_t points = 0, matches_min = 0, matches_max = 0;
    // The method of a search: "rows", "codes", "graph" or "scan" (query::SearchWay).
    std::string search;
    struct Condition {
        std::string place, about;
        std::optional<index::field::FieldKind> index;  // kind of the index, if one is used
        uint64_t min = 0, expected = 0, max = 0;       // estimated number of matches
        uint64_t matches_min = 0, matches_max = 0;
    };
    std::vector<Condition> conditions;
    // A search that was run, and those that its input came from. `method` is one of
    // docs/requests.md.
    struct Stage {
        std::string method;
        uint64_t candidates = 0, found = 0;
        double time_s = 0;  // without its inputs
        std::vector<Stage> inputs;
    };
    std::optional<Stage> stage;
    // See query::expected_recall(). Only for vectors that have a graph.
    std::optional<float> recall = std::nullopt;
};

using ReplyBody =
    std::variant<WriteReply, PointsReply, ScrollReply, CountReply, QueryReply, QueryBatchReply,
                 FacetReply, ExplainReply, CollectionInfo, CollectionNames, ExistsReply,
                 AliasesReply, DatabaseInfoReply, VerifyReply, TransactionReply, GroupsReply,
                 MatrixReply, ChangesReply>;

// Returns `payload_reads` of a reply, or nothing if it has none. For a batch, returns the sum.
std::optional<uint64_t> payload_reads(const ReplyBody& body);

struct Reply {
    ReplyBody body;
    double time_s = 0;  // time spent in the library, in seconds
};

}  // namespace grape::reply
