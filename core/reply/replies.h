// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.
#pragma once

#include "core/reply/values.h"

namespace grape::reply {

struct WriteReply {
    uint64_t commit = {};
    // The version of all points that the write changed; 0 if it changed none, or points of several
    // collections.
    uint64_t version = {};
    request::Durability durability = request::Durability::full;
    // the idempotency key was used before; `commit` and `version` are those of the earlier commit
    bool repeated = {};
    // DeleteCollection: whether the collection existed
    bool existed = true;
    // in JSON, `result` is `existed`, as in Qdrant, and the other values are in the member `grape`
    bool boolean_result = {};
    // the write is part of a transaction that has not been committed yet
    bool pending = {};
    // Number of points written or deleted, summed over all operations; missing if `repeated`.
    std::optional<uint64_t> points = {};
};

struct PointsReply {
    std::vector<ReplyPoint> points = {};
    ReplyMemory memory = {};
};

struct ScrollReply {
    std::vector<ReplyPoint> points = {};
    // first id of the next page; missing on the last page
    std::optional<payload::PointId> next_page_offset = {};
    std::optional<uint64_t> payload_reads = {};
    ReplyMemory memory = {};
    // With Request::wants_columns, the points may be here instead.
    std::optional<PointColumns> columns = {};
    static constexpr size_t first_late = 4;
};

struct CountReply {
    uint64_t count = {};
    std::optional<uint64_t> payload_reads = {};
};

struct QueryReply {
    std::vector<ScoredPoint> points = {};
    std::optional<uint64_t> payload_reads = {};
    ReplyMemory memory = {};
    // With Request::wants_flat, the points may be here instead.
    std::optional<PointColumns> columns = {};
    static constexpr size_t first_late = 3;
};

struct QueryBatchReply {
    std::vector<QueryReply> results = {};
};

struct FacetHit {
    query::MatchScalar value = {};
    // number of points with this value
    uint64_t count = {};
};

struct FacetReply {
    // the most frequent values first, then by value
    std::vector<FacetHit> hits = {};
    std::optional<uint64_t> payload_reads = {};
};

// The plan of a query. According to the indexes, at least `matches_min` and at most `matches_max`
// points match the filter. If the two differ, payloads must be read.
struct ExplainReply {
    struct Condition {
        std::string place = {};
        std::string about = {};
        // kind of the index, if one is used
        std::optional<index::field::FieldKind> index = {};
        // estimated number of matches
        uint64_t min = {};
        uint64_t expected = {};
        uint64_t max = {};
        uint64_t matches_min = {};
        uint64_t matches_max = {};
    };
    // A search that was run, and the searches whose results were its input.
    struct Stage {
        std::string method = {};
        uint64_t candidates = {};
        uint64_t found = {};
        // without its inputs
        double time_s = {};
        std::vector<Stage> inputs = {};
    };
    uint64_t points = {};
    uint64_t matches_min = {};
    uint64_t matches_max = {};
    // see query::SearchWay
    std::string search = {};
    std::vector<Condition> conditions = {};
    std::optional<Stage> stage = {};
    // see query::expected_recall(); only for vectors that have an index
    std::optional<float> recall = {};
};

// The counts start at 0 when the database is opened, or the settings of the collection change.
struct ResultCacheInfo {
    uint64_t bytes = {};
    uint64_t hits = {};
    uint64_t misses = {};
};

struct CollectionInfo {
    struct VectorCounts {
        std::string name = {};
        uint64_t all = {};
        uint64_t indexed = {};
    };
    struct GraphInfo {
        // name of the vector
        std::string vector = {};
        // "fast", "compact" or "partitions"
        std::string layout = {};
        uint64_t file_bytes = {};
        // used by searches without `hnsw_ef`
        uint32_t default_ef = {};
        // of searches with the default settings: "graph", "partitions" or "scan"
        std::string method = "graph";
        // what a graph search compares: "bytes", "floats", "bits" or "quantized"
        std::string codes = "bytes";
        // measured, with the default settings; 0: not measured
        float recall = {};
        // how many of the latest real searches were repeated exactly, and their recall
        uint32_t checked_queries = {};
        float checked_recall = {};
        static constexpr size_t first_late = 7;
    };
    // A payload index.
    struct FieldInfo {
        std::string path = {};
        // JSON, as in CreateFieldIndex
        request::FieldSchema schema = {};
        // number of points with a value in the index
        uint64_t points = {};
    };
    // "green", "yellow" (an index must be built) or "red" (damaged)
    std::string status = "green";
    uint64_t points_count = {};
    // segments of vectors, in files and in memory
    uint64_t segments_count = {};
    // vectors in memory that are not in a file yet
    uint64_t unflushed_vectors = {};
    // all vectors: a point with two named vectors counts twice
    uint64_t vectors = {};
    // vectors in indexes; searches scan the others
    uint64_t indexed_vectors = {};
    // vectors in files
    uint64_t file_bytes = {};
    // memory that the collection has allocated
    uint64_t heap_bytes = {};
    // of the current vectors, in files and in memory
    uint64_t vector_bytes = {};
    // on disk; see storage::Store::estimate_bytes()
    uint64_t payload_bytes = {};
    std::vector<VectorCounts> vector_counts = {};
    // number of commits that changed points of the collection
    uint64_t version = {};
    // checksum of all changes up to this version
    uint64_t history_hash = {};
    request::CollectionConfig config = {};
    std::vector<GraphInfo> graphs = {};
    // sorted by path
    std::vector<FieldInfo> fields = {};
    // missing if the collection has no such cache
    std::optional<ResultCacheInfo> result_cache = {};
    // why background work fails; empty if it does not
    std::string background_error = {};
    // vectors that the running build of an index adds, and how many of them it has added
    uint64_t building = {};
    uint64_t built = {};
    // all that the collection has on disk: vectors, indexes, ids and payloads
    uint64_t disk_bytes = {};
    // its files that are mapped into memory; the system keeps the used parts while it has room
    uint64_t mapped_bytes = {};
    static constexpr size_t first_late = 20;
};

struct CollectionNames {
    // sorted
    std::vector<std::string> names = {};
};

struct ExistsReply {
    bool exists = {};
};

struct AliasesReply {
    // sorted
    std::vector<Alias> aliases = {};
};

// The counters of flushes, compactions, graphs and garbage collection start at 0 when the database
// is opened.
struct DatabaseInfoReply {
    std::string version = {};
    // CPU instructions used by the distance functions, such as "avx2"
    std::string cpu_target = {};
    uint64_t last_commit = {};
    uint64_t collections = {};
    uint64_t points = {};
    bool background_paused = {};
    uint64_t flushes_started = {};
    uint64_t flushes_done = {};
    uint64_t compactions_started = {};
    uint64_t compactions_done = {};
    uint64_t vectors_flushed = {};
    // vectors written by compactions
    uint64_t vectors_compacted = {};
    uint64_t graphs_started = {};
    uint64_t graphs_done = {};
    // vectors added to graphs
    uint64_t vectors_linked = {};
    // vectors that the running graph build adds; 0: none runs
    uint64_t graph_vectors = {};
    // how many of them have been added so far
    uint64_t graph_vectors_linked = {};
    // deleted or replaced points removed by garbage collection
    uint64_t points_purged = {};
    // failed background tasks
    uint64_t background_failures = {};
    // the latest of these errors
    std::string background_error = {};
    uint64_t file_bytes = {};
    // vectors that are not flushed to a file yet
    uint64_t log_bytes = {};
    uint64_t heap_bytes = {};
    // files mapped into memory
    uint64_t mapped_bytes = {};
    // incomplete writes removed when the database was opened
    uint64_t discarded_log_bytes = {};
    // "ok", or the reason why writes are refused
    std::string health = {};
    // blocks of cold files; a part of heap_bytes
    uint64_t cache_bytes = {};
    uint64_t cache_hits = {};
    // each is a read of a file
    uint64_t cache_misses = {};
};

struct VerifyReply {
    uint64_t files = {};
    uint64_t pages = {};
    uint64_t keys = {};
    uint64_t points = {};
    uint64_t commits = {};
    // at most 1,000; empty if the database is intact
    std::vector<std::string> problems = {};
};

struct TransactionReply {
    // its id
    uint64_t transaction = {};
    // the transaction reads the state after this commit
    uint64_t view = {};
    // number of writes that wait for the transaction's commit
    uint64_t operations = {};
};

struct GroupsReply {
    struct Group {
        // the value of the payload field; never a boolean
        query::MatchScalar value = {};
        std::vector<ScoredPoint> points = {};
        // the point of the other collection; missing if there is none
        std::optional<ReplyPoint> lookup = {};
    };
    std::vector<Group> groups = {};
    std::optional<uint64_t> payload_reads = {};
    ReplyMemory memory = {};
};

// Pair i consists of the points `a[i]` and `b[i]`. It is listed once for each of its points that
// has the other one among its nearest.
struct MatrixReply {
    struct Pair {
        payload::PointId a = {};
        payload::PointId b = {};
        float score = {};
    };
    std::vector<Pair> pairs = {};
};

struct ChangesReply {
    // What a commit changed in a collection, or a part of that.
    struct Commit {
        // of the collection, created by this commit
        uint64_t version = {};
        uint64_t commit = {};
        // points that were inserted or changed
        std::vector<payload::PointId> upserted = {};
        std::vector<payload::PointId> deleted = {};
        // a named vector was deleted from all points
        bool vector_deleted = {};
        // false: the next reply continues this commit
        bool complete = {};
    };
    std::vector<Commit> commits = {};
    // for the next request
    std::string position = {};
};

// Dates are microseconds since 1970.
struct NumbersReply {
    struct Bucket {
        // the least number that belongs to the bucket
        payload::Number start = {};
        uint64_t count = {};
    };
    // number of values
    uint64_t count = {};
    std::optional<payload::Number> min = {};
    std::optional<payload::Number> max = {};
    // missing if it is too large for a 64-bit float
    std::optional<payload::Number> sum = {};
    // those with values, ascending
    std::vector<Bucket> buckets = {};
    std::optional<uint64_t> payload_reads = {};
};

// Pair i consists of the points `a[i]` and `b[i]`.
struct PairsReply {
    std::vector<payload::PointId> a = {};
    std::vector<payload::PointId> b = {};
    std::vector<float> scores = {};
    // `offset` for the next page; missing on the last page
    std::optional<payload::PointId> next_page_offset = {};
};

void write_json(const WriteReply& in, base::JsonWriter& out);
void write_json(const PointsReply& in, base::JsonWriter& out);
void write_json(const ScrollReply& in, base::JsonWriter& out);
void write_json(const CountReply& in, base::JsonWriter& out);
void write_json(const QueryReply& in, base::JsonWriter& out);
void write_json(const QueryBatchReply& in, base::JsonWriter& out);
void write_json(const FacetHit& in, base::JsonWriter& out);
void write_json(const FacetReply& in, base::JsonWriter& out);
void write_json(const ExplainReply::Condition& in, base::JsonWriter& out);
void write_json(const ExplainReply::Stage& in, base::JsonWriter& out);
void write_json(const ExplainReply& in, base::JsonWriter& out);
void write_json(const CollectionInfo::VectorCounts& in, base::JsonWriter& out);
void write_json(const CollectionInfo::GraphInfo& in, base::JsonWriter& out);
void write_json(const CollectionInfo::FieldInfo& in, base::JsonWriter& out);
void write_json(const ResultCacheInfo& in, base::JsonWriter& out);
void write_json(const CollectionInfo& in, base::JsonWriter& out);
void write_json(const CollectionNames& in, base::JsonWriter& out);
void write_json(const ExistsReply& in, base::JsonWriter& out);
void write_json(const AliasesReply& in, base::JsonWriter& out);
void write_json(const DatabaseInfoReply& in, base::JsonWriter& out);
void write_json(const VerifyReply& in, base::JsonWriter& out);
void write_json(const TransactionReply& in, base::JsonWriter& out);
void write_json(const GroupsReply::Group& in, base::JsonWriter& out);
void write_json(const GroupsReply& in, base::JsonWriter& out);
void write_json(const MatrixReply::Pair& in, base::JsonWriter& out);
void write_json(const MatrixReply& in, base::JsonWriter& out);
void write_json(const ChangesReply::Commit& in, base::JsonWriter& out);
void write_json(const ChangesReply& in, base::JsonWriter& out);
void write_json(const NumbersReply::Bucket& in, base::JsonWriter& out);
void write_json(const NumbersReply& in, base::JsonWriter& out);
void write_json(const PairsReply& in, base::JsonWriter& out);

}  // namespace grape::reply
