// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
//
// All requests as plain structs.
#pragma once

#include "core/request/values.h"

namespace grape::request {

struct VectorParams {
    // missing: the unnamed vector
    std::string name;
    // number of dimensions
    uint32_t size = 0;
    // how vectors are compared
    vector::Distance distance = vector::Distance::cosine;
    // type of the stored elements; with the Hamming distance, `float32` means `uint8`
    vector::Datatype datatype = vector::Datatype::f32;
    // how vectors are read from disk
    storage::Placement memory = storage::Placement::cached;
    // each point has a list of vectors under this name; missing: one vector
    bool multi = false;
    // the unnamed vector was given in an object, with the name ""; replies show it in the same way
    bool in_object = false;
    // the model that computes these vectors from texts; missing: that of the first text
    std::string model;
    // how much smaller than one byte per dimension the codes in graphs are; missing: that of the
    // collection
    std::optional<base::JsonValue> quantization_config = std::nullopt;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
};

struct SparseVectorParams {
    static constexpr size_t first_late = 4;
    // its name
    std::string name;
    // `"idf"`: values count more if few points have the index; missing: `"none"`
    bool idf = false;
    // the model that computes these vectors from texts; missing: that of the first text
    std::string model;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
    // with the model `bm25`: 1 for the tokens of version 0.3; missing: 2
    std::optional<uint32_t> token_version = std::nullopt;
    // with the model `bm25`: the options for texts that have none; missing: those of the first text
    std::optional<base::JsonValue> options = std::nullopt;
};

struct CollectionConfig {
    static constexpr size_t first_late = 13;
    // the vectors that each point can have
    std::vector<VectorParams> vectors;
    // any data about the collection; missing: empty
    base::JsonValue metadata = base::JsonValue::make_object();
    // the sparse vectors that each point can have
    std::vector<SparseVectorParams> sparse_vectors;
    // stored and returned for programs that expect it; only `m` and `payload_m` have an effect, in
    // strict mode and for multi-vectors
    std::optional<base::JsonValue> hnsw_config = std::nullopt;
    // only `indexing_threshold` has an effect: a graph is built when the vectors reach this size in
    // KiB (at least 48 vectors) or number 10,000. With 0, only `optimize` builds graphs
    std::optional<base::JsonValue> optimizers_config = std::nullopt;
    // stored and returned for programs that expect it, without effect
    std::optional<base::JsonValue> wal_config = std::nullopt;
    // `quantization_config` of the vectors that have none; missing: one byte per dimension
    std::optional<base::JsonValue> quantization_config = std::nullopt;
    // a payload field with dates: each point is deleted when its date has passed; missing: never
    std::string ttl_field;
    // limits for requests and for the size of the collection (strict mode); missing: none
    std::optional<base::JsonValue> strict_mode_config = std::nullopt;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
    // how many of the latest commits the change feed keeps; 0: no change feed
    uint32_t change_feed_commits = 0;
    // the share of the nearest points that searches should find, above 0 and up to 1; missing:
    // about 0.99
    std::optional<float> recall = std::nullopt;
    // the index of dense vectors; missing: `"automatic"`, a graph if it fits into memory and is
    // fast enough
    std::optional<VectorIndex> vector_index = std::nullopt;
    // memory for the results of recent searches, which are reused until a point changes; missing:
    // none
    std::optional<uint32_t> result_cache_bytes = std::nullopt;
    // rounds `float32` vectors to one byte per dimension and gives them the smallest index, so that
    // the collection takes about a third of their size; missing: `false`
    std::optional<bool> is_small = std::nullopt;
};

// Creates a collection.
struct CreateCollection {
    // the name of the new collection
    std::string collection;
    CollectionConfig config;
    // succeed if the collection exists with the same vectors and rules
    bool if_not_exists = false;
};

struct VectorDiff {
    std::string name;
    // how vectors are read from disk; missing: unchanged
    std::optional<storage::Placement> memory = std::nullopt;
    // another model for texts; `""`: that of the next text; missing: unchanged
    std::optional<std::string> model = std::nullopt;
    // another quantisation; `"Disabled"`: that of the collection; missing: unchanged
    std::optional<base::JsonValue> quantization_config = std::nullopt;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
};

struct SparseVectorDiff {
    std::string name;
    // `"idf"` or `"none"`; missing: unchanged
    std::optional<bool> idf = std::nullopt;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
};

// Changes the settings of a collection.
struct UpdateCollection {
    static constexpr size_t first_late = 13;
    std::string collection;
    // new settings of vectors; missing: unchanged
    std::vector<VectorDiff> vectors;
    // merged into the metadata at the top level; `null` removes a key; missing: unchanged
    std::optional<base::JsonValue> metadata = std::nullopt;
    // merged into the stored settings; missing: unchanged
    std::optional<base::JsonValue> hnsw_config = std::nullopt;
    // merged into the stored settings; missing: unchanged
    std::optional<base::JsonValue> optimizers_config = std::nullopt;
    // another quantisation; `"Disabled"`: one byte per dimension; missing: unchanged
    std::optional<base::JsonValue> quantization_config = std::nullopt;
    // another `ttl_field`; `""`: points no longer expire; missing: unchanged
    std::optional<std::string> ttl_field = std::nullopt;
    // new settings of sparse vectors; missing: unchanged
    std::vector<SparseVectorDiff> sparse_vectors;
    // merged into the stored limits; missing: unchanged
    std::optional<base::JsonValue> strict_mode_config = std::nullopt;
    // settings that only Qdrant's REST API reads and writes, such as `on_disk`
    std::optional<base::JsonValue> qdrant_settings = std::nullopt;
    // another number of commits for the change feed; 0 deletes the feed; missing: unchanged
    std::optional<uint32_t> change_feed_commits = std::nullopt;
    // another `recall`; 0: the default; missing: unchanged
    std::optional<float> recall = std::nullopt;
    // another `vector_index`; missing: unchanged
    std::optional<VectorIndex> vector_index = std::nullopt;
    // another `result_cache_bytes`; 0: no cache; missing: unchanged
    std::optional<uint32_t> result_cache_bytes = std::nullopt;
    // `true` makes the collection `small` for good, and rounds its stored vectors; missing:
    // unchanged
    std::optional<bool> is_small = std::nullopt;
};

// Deletes a collection with all its points.
struct DeleteCollection {
    // the name of the collection; an alias is not allowed
    std::string collection;
};

// Returns the settings and the state of a collection.
struct GetCollection {
    std::string collection;
};

// Lists the collections.
struct GetCollections {};

// Returns whether a collection or an alias has this name.
struct CollectionExists {
    // the name of a collection or an alias
    std::string collection;
};

struct CreateAlias {
    std::string collection;
    std::string alias;
};

struct DeleteAlias {
    std::string alias;
};

struct RenameAlias {
    std::string old_alias;
    std::string new_alias;
};

using AliasOperation = std::variant<CreateAlias, DeleteAlias, RenameAlias>;

// Changes aliases. The actions are applied in order and atomically.
struct UpdateAliases {
    // the changes, applied in order
    std::vector<AliasOperation> actions;
};

// Lists aliases.
struct GetAliases {
    // only list the aliases of this collection; missing: all collections
    std::optional<std::string> collection = std::nullopt;
};

struct PointInput {
    static constexpr size_t first_late = 4;
    // the id of the point
    payload::PointId id;
    // its vectors; missing: none
    std::vector<NamedVector> vectors;
    // any JSON object; missing: empty
    std::string payload;
    // fail unless the point has this version; 0: it must not exist
    std::optional<uint64_t> if_version = std::nullopt;
    // an upsert in Qdrant's API has no `vector`, so it must not erase a stored one
    bool lacks_vector = false;
};

// Inserts points. Points with the same ids are replaced.
struct UpsertPoints {
    std::string collection;
    // the points to write
    std::vector<PointInput> points;
    // whether to write points that exist, points that do not, or both
    UpdateMode mode = UpdateMode::upsert;
    // skip points that exist and do not match; missing: none are skipped
    FilterPtr update_filter = nullptr;
};

// The points that an operation applies to. An empty filter selects all points.
struct PointSelection {
    // the points with these ids
    std::vector<payload::PointId> ids;
    // all points that match
    FilterPtr filter = nullptr;
    // only with ids: fail unless each point has this version
    std::optional<uint64_t> if_version = std::nullopt;
};

// Deletes points.
struct DeletePoints {
    std::string collection;
    PointSelection selection;
};

// Replaces the given vectors of points and keeps the others.
struct UpdateVectors {
    std::string collection;
    // the points with their new vectors, without payloads
    std::vector<PointInput> points;
    // skip points that do not match; missing: none are skipped
    FilterPtr update_filter = nullptr;
};

// Deletes vectors of points.
struct DeleteVectors {
    std::string collection;
    PointSelection selection;
    // names of the vectors to delete; `""` is the unnamed vector
    std::vector<std::string> names;
};

// Merges `payload` into the payloads of the points: keys that exist are replaced.
struct SetPayload {
    std::string collection;
    PointSelection selection;
    // the values to merge; `null` removes a key
    base::JsonValue payload;
    // merge into the object at this path; missing: the whole payload
    std::optional<payload::JsonPath> key = std::nullopt;
};

// Replaces the payloads of the points.
struct OverwritePayload {
    std::string collection;
    PointSelection selection;
    // the new payload
    base::JsonValue payload;
};

// Deletes parts of the payloads of the points.
struct DeletePayload {
    std::string collection;
    PointSelection selection;
    // the values to delete
    std::vector<payload::JsonPath> keys;
};

// Deletes the whole payloads of the points.
struct ClearPayload {
    std::string collection;
    PointSelection selection;
};

using PointOperation = std::variant<UpsertPoints, DeletePoints, UpdateVectors, DeleteVectors,
                                    SetPayload, OverwritePayload, DeletePayload, ClearPayload>;

// Runs several operations in order and atomically.
struct BatchUpdate {
    // the collection of operations that do not name one
    std::string collection;
    // the writes, applied in order
    std::vector<PointOperation> operations;
};

// Returns points by id.
struct GetPoints {
    std::string collection;
    // the points to return
    std::vector<payload::PointId> ids;
    // which parts of the payload to return; missing: all
    WithPayload with_payload = WithPayload{WithPayload::Kind::all, {}};
    // which vectors to return; missing: none
    WithVectors with_vectors;
};

// Returns points page by page, in the order of their ids or of a payload field.
struct ScrollPoints {
    static constexpr size_t first_late = 7;
    std::string collection;
    // the id to start from; not allowed with `order_by`; missing: the first id
    std::optional<payload::PointId> offset = std::nullopt;
    // maximum number of points
    uint64_t limit = 10;
    // which parts of the payload to return; missing: all
    WithPayload with_payload = WithPayload{WithPayload::Kind::all, {}};
    // which vectors to return; missing: none
    WithVectors with_vectors;
    // only return points that match; missing: all points
    FilterPtr filter = nullptr;
    // the payload field to sort by; missing: sort by id
    std::optional<OrderBy> order_by = std::nullopt;
    // read in the fastest order; `offset` must then come from `next_page_offset`; missing: `false`
    std::optional<bool> any_order = std::nullopt;
};

// Counts points.
struct CountPoints {
    std::string collection;
    // only count points that match; missing: all points
    FilterPtr filter = nullptr;
};

// How a search uses the codes of a collection with `quantization_config`.
struct QuantizationParams {
    // compare codes with one byte per dimension instead, which is slower
    bool ignore = false;
    // has no effect: results always have exact scores
    std::optional<bool> rescore = std::nullopt;
    // how many candidates to find for each result; missing: depends on the quantisation
    std::optional<float> oversampling = std::nullopt;
};

struct SearchParams {
    static constexpr size_t first_late = 6;
    // compare all vectors instead of using the graph
    bool exact = false;
    // `ef` of the graph search: higher is slower, with better recall; missing: automatic
    std::optional<uint32_t> hnsw_ef = std::nullopt;
    // has no effect: unindexed vectors are always searched, too
    bool indexed_only = false;
    // `{"corpus": filter}`: count how many of these points have an index, for sparse vectors with
    // `idf`; missing: `"global"`
    FilterPtr idf = nullptr;
    // how to use the codes of quantised vectors
    std::optional<QuantizationParams> quantization = std::nullopt;
    // the share of the nearest points to find, above 0 and up to 1; not with `hnsw_ef`; missing:
    // that of the collection
    std::optional<float> recall = std::nullopt;
    // search only with this many values of a sparse vector, those farthest from 0; not with
    // `exact`; missing: all
    std::optional<uint32_t> max_sparse_dims = std::nullopt;
};

// Where the points are whose ids are used as examples.
struct LookupFrom {
    std::string collection;
    // name of their vectors; missing: the same as `using`
    std::optional<std::string> vector = std::nullopt;
};

// A search whose results are the input of another one.
struct Prefetch {
    // searches whose results are the input of this one
    std::vector<Prefetch> prefetch;
    // what to search for; missing: all points, sorted by id
    Query query;
    // name of the vectors to search, or the payload field to rank; missing: the unnamed vector
    std::string using_vector;
    // maximum number of points
    uint64_t limit = 10;
    // only return points with a better score than this; missing: any score
    std::optional<float> score_threshold = std::nullopt;
    // settings of the search
    SearchParams params;
    // only search points that match; missing: all points
    FilterPtr filter = nullptr;
    // where the points are whose ids are in `query`; missing: in this collection
    std::optional<LookupFrom> lookup_from = std::nullopt;
    // raise `limit` for pages beyond it, without changing earlier pages
    bool expand = false;
};

// Finds points and sorts them by their score.
struct QueryPoints {
    static constexpr size_t first_late = 12;
    std::string collection;
    // what to search for; missing: all points, sorted by id
    Query query;
    // name of the vectors to search, or the payload field to rank; missing: the unnamed vector
    std::string using_vector;
    // maximum number of points, or of groups
    uint64_t limit = 10;
    // number of points to skip
    uint64_t offset = 0;
    // only return points with a better score than this; missing: any score
    std::optional<float> score_threshold = std::nullopt;
    // settings of the search
    SearchParams params;
    // only search points that match; missing: all points
    FilterPtr filter = nullptr;
    // which parts of the payload to return; missing: none
    WithPayload with_payload;
    // which vectors to return; missing: none
    WithVectors with_vectors;
    // searches whose results are the input of this one
    std::vector<Prefetch> prefetch;
    // where the points are whose ids are in `query`; missing: in this collection
    std::optional<LookupFrom> lookup_from = std::nullopt;
    // a key that is added to the returned payloads, with the positions of the words found; missing:
    // none
    std::string matches_key;
};

// Runs several searches.
struct QueryBatch {
    static constexpr size_t first_late = 2;
    // the collection of searches that do not name one
    std::string collection;
    // the searches, each with the members of `query_points`
    std::vector<QueryPoints> searches;
    // how many cores the searches of dense vectors may use; missing: one. A cluster ignores it
    std::optional<uint32_t> threads = std::nullopt;
};

// Counts the points that have each value of a payload field.
struct FacetPoints {
    std::string collection;
    // the payload field
    payload::JsonPath key;
    // maximum number of values; the most frequent ones are returned
    uint64_t limit = 10;
    // only count points that match; missing: all points
    FilterPtr filter = nullptr;
};

// Explains how a filter, and a search with it, are answered. Runs the search if there is a `query`.
struct ExplainQuery {
    std::string collection;
    // the filter to explain; missing: all points
    FilterPtr filter = nullptr;
    // name of the vectors to search, or the payload field to rank; missing: the unnamed vector
    std::string using_vector;
    // `limit` of the search
    uint64_t limit = 10;
    // `params` of the search
    SearchParams params;
    // `offset` of the search
    uint64_t offset = 0;
    // `query` of the search; missing: the search does not run
    Query query;
    // `prefetch` of the search
    std::vector<Prefetch> prefetch;
    // `score_threshold` of the search; missing: any score
    std::optional<float> score_threshold = std::nullopt;
    // `lookup_from` of the search
    std::optional<LookupFrom> lookup_from = std::nullopt;
};

// Creates a payload index.
struct CreateFieldIndex {
    std::string collection;
    // the payload field
    payload::JsonPath field;
    // the type, such as `"keyword"`, or an object with the type and options
    FieldSchema schema;
};

// Deletes a payload index.
struct DeleteFieldIndex {
    std::string collection;
    // the payload field
    payload::JsonPath field;
};

// Returns the state and the counters of the database.
struct DatabaseInfo {};

// Writes committed vectors from memory to files. Very small collections stay in the store.
struct Flush {};

// Flushes, returns the space of deleted data and builds graphs. Returns when this is finished.
struct Optimize {
    // the collection to optimize; missing: all collections
    std::string collection;
};

// Stops background work until resume_background, or until the database is closed.
struct PauseBackground {};

struct ResumeBackground {};

// Checks all files for damage.
struct VerifyDatabase {};

struct BeginTransaction {
    // the transaction is rolled back if it is still open after this time; missing: 60,000
    std::optional<uint64_t> timeout_ms = std::nullopt;
    // refuse writes in this transaction
    bool read_only = false;
};

struct CommitTransaction {};

struct RollbackTransaction {};

struct SetSavepoint {
    // any name; a later savepoint can have the same one
    std::string name;
};

// Discards the writes since a savepoint.
struct RollbackToSavepoint {
    // the latest savepoint with this name
    std::string name;
};

// Points of another collection that describe the groups: their ids are the values of `group_by`.
struct WithLookup {
    std::string collection;
    // which parts of their payload to return; missing: all
    WithPayload with_payload = WithPayload{WithPayload::Kind::all, {}};
    // which of their vectors to return; missing: none
    WithVectors with_vectors;
};

// Searches and groups the points by a payload field.
struct QueryGroups {
    // the search; `limit` is the maximum number of groups
    QueryPoints search;
    // the payload field; its values are strings or integers
    payload::JsonPath group_by;
    // maximum number of points in a group
    uint64_t group_size = 3;
    // another collection with a point for each group; missing: none
    std::optional<WithLookup> with_lookup = std::nullopt;
};

// Compares randomly chosen points with each other.
struct SearchMatrix {
    std::string collection;
    // number of points to choose
    uint64_t sample = 10;
    // maximum number of nearest points for each
    uint64_t limit = 3;
    // name of the vectors to compare; missing: the unnamed vector
    std::string using_vector;
    // only choose points that match; missing: all points
    FilterPtr filter = nullptr;
};

// Adds a vector to a collection. Its points do not have this vector yet.
struct CreateVectorName {
    std::string collection;
    // the name of the new vector
    std::string name;
    // the settings of a dense vector or a multi-vector
    std::optional<VectorParams> dense = std::nullopt;
    // the settings of a sparse vector
    std::optional<SparseVectorParams> sparse = std::nullopt;
};

// Deletes a vector from a collection and all its points.
struct DeleteVectorName {
    std::string collection;
    // the name of the vector
    std::string name;
};

// Returns the next commits from the change feed of a collection.
struct GetChanges {
    std::string collection;
    // the version of the first commit to return; missing: that of the next commit
    std::optional<uint64_t> from_version = std::nullopt;
    // `position` of an earlier reply, to continue after it; overrides `from_version`; missing: none
    std::optional<std::string> position = std::nullopt;
    // maximum number of ids in all commits
    uint64_t limit = 1000;
};

// Succeeds only if no file contains payloads or vectors that were deleted or replaced before.
struct EraseDeleted {};

// Gives a collection another name. Its aliases stay with it.
struct RenameCollection {
    // the name of the collection; an alias is not allowed
    std::string collection;
    // must not be the name of an alias
    std::string new_name;
    // if a collection has the new name, delete it and take over its aliases, in the same commit
    bool replace = false;
};

// Returns the minimum, the maximum, the sum and a histogram of the numbers or dates in a payload
// field.
struct FacetNumbers {
    std::string collection;
    // the payload field
    payload::JsonPath key;
    // the width of a bucket, for dates in microseconds; missing: no histogram
    std::optional<double> interval = std::nullopt;
    // count dates instead of numbers; implied if the field has a datetime index
    bool dates = false;
    // only count points that match; missing: all points
    FilterPtr filter = nullptr;
};

// Returns pairs of similar points page by page: duplicates, the nearest of each point, or a join
// with another collection.
struct FindPairs {
    std::string collection;
    // only return pairs with this score or a better one; missing: any score
    std::optional<float> threshold = std::nullopt;
    // maximum number of pairs for each point; missing: all with a `threshold`, otherwise 10
    std::optional<uint64_t> limit = std::nullopt;
    // name of the vectors to compare; missing: the unnamed vector
    std::string using_vector;
    // only use points that match; missing: all points
    FilterPtr filter = nullptr;
    // the collection that has the second point of each pair; missing: the same points are on both
    // sides
    std::optional<std::string> other = std::nullopt;
    // name of the vectors in `other`; missing: the same as `using`
    std::optional<std::string> other_using = std::nullopt;
    // only use points of `other` that match; missing: all points
    FilterPtr other_filter = nullptr;
    // settings of the searches
    SearchParams params;
    // how many cores the searches of dense vectors may use; missing: one. A cluster ignores it
    std::optional<uint32_t> threads = std::nullopt;
    // the id of the first point whose pairs are returned; missing: the first id
    std::optional<payload::PointId> offset = std::nullopt;
    // maximum number of points whose pairs are in one reply
    uint64_t page_size = 1000;
};

// Makes an independent copy of a collection, with its settings and indexes.
struct CopyCollection {
    // the name of the collection, or an alias
    std::string collection;
    // the name of the copy; must not be the name of an alias
    std::string new_name;
    // if a collection has the new name, delete it and take over its aliases, in the same commit
    bool replace = false;
};

}  // namespace grape::request
