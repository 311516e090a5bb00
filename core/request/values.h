// The types of values in requests that are written by hand, because their JSON has no fixed shape
// or because the engine uses them directly. The generated structs in messages.h consist of them.
// The empty structs in the namespace `as` are tags. The schema names them in the attribute `as`,
// and they select how a value is read and checked (decode/json_values.h, decode/flat_values.h).
//
// Not thread-safe: a value belongs to one request.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/json.h"
#include "core/base/macros/large_variant.h"
#include "core/index/field/field_kind.h"
#include "core/index/text/tokenizer.h"
#include "core/payload/payload.h"
#include "core/payload/point_id.h"
#include "core/query/filter.h"
#include "core/query/formula/formula.h"
#include "core/request/value_tags.h"
#include "core/vector/datatype.h"
#include "storage/blob.h"

namespace grape::request {

enum class BlobType : uint32_t { f32 = 1, f16 = 2, u8 = 3, u64 = 4, i8 = 7 };  // as grape_blob.type

// An array that is passed next to a message: `rows` rows of `dim` elements, `stride_bytes` apart.
struct RequestBlob {
    const void* data = nullptr;
    BlobType type = BlobType::f32;
    uint64_t rows = 0;
    uint32_t dim = 0;
    uint64_t stride_bytes = 0;
};

// The name of the model that has computed a vector from a text; null for vectors given as numbers.
using ModelName = std::shared_ptr<const std::string>;

// A vector, or the vectors of a multi-vector, in a blob, in the message, or in `owned`.
struct VectorData {
    const void* data = nullptr;
    vector::Datatype type = vector::Datatype::f32;
    uint32_t dim = 0;  // of each vector
    std::shared_ptr<const std::vector<float>> owned;
    uint32_t vectors = 0;  // of a multi-vector, one after the other; 0: a single vector
    ModelName model = nullptr;
};
// The dimensions that are not zero, in ascending order, with their values.
struct SparseData {
    std::vector<uint32_t> indices;
    std::vector<float> values;
    ModelName model = nullptr;
    static constexpr size_t first_late = 3;  // see net/cluster/codec.h
    // The options of `bm25` as JSON, for the collection to remember if it has none.
    std::shared_ptr<const std::string> options = nullptr;
};
// A text that a model turns into a vector. The engine refuses it: replace it by the vector first
// (core/embed/).
struct Document {
    std::string text, model;
    base::JsonValue options = base::JsonValue::make_object();
    std::string field = {};  // where it is in the request, for error messages
};
using VectorInput = std::variant<VectorData, SparseData, Document>;
struct NamedVector {
    std::string name;  // empty: the unnamed vector
    VectorInput data;
};

using FilterPtr = std::shared_ptr<const query::Filter>;  // null: every point

enum class UpdateMode : uint8_t { upsert = 0, insert_only = 1, update_only = 2 };
enum class VectorIndex : uint8_t { automatic, graph, partitions };
inline constexpr std::string_view kVectorIndexNames[] = {"automatic", "graph", "partitions"};
enum class Durability : uint8_t { full = 1, group = 2, none = 3 };  // as in common.fbs and grape.h

// The settings of a payload index. Only `kind`, `text` and `nested` have an effect; the others are
// stored and returned for compatibility with Qdrant.
struct FieldSchema {
    index::field::FieldKind kind = index::field::FieldKind::keyword;
    index::text::TextOptions text;  // for the kind `text`
    std::optional<storage::Placement> memory;
    std::optional<bool> is_tenant, is_principal, on_disk, lookup, range, prefix, enable_hnsw;
    std::optional<bool> scoring;  // for the kind `text`; every text index supports ranking
    bool automatic = false;       // created by the database itself (automatic_fields.h)
    static constexpr size_t first_late = 12;  // see net/cluster/codec.h
    // The request names no version, so an index with otherwise equal settings stays.
    std::optional<bool> keeps_token_version;
    std::optional<std::string>
        nested;  // the path of an array that contains the field, without `[]`
};

// The values of a payload field by which points are sorted. Dates are microseconds since 1970.
using OrderValue = payload::Number;
struct OrderBy {
    payload::JsonPath key;
    bool descending = false;
    std::optional<OrderValue> start_from;  // the first value of the page
};

// A vector to compare with, or a point that has this vector.
using Example = std::variant<VectorData, SparseData, Document, payload::PointId>;

// The kinds of queries; docs/search.md explains them.
struct Mmr {
    float diversity = 0.5F;  // 0: only similarity to the query counts; 1: only diversity
    std::optional<uint64_t> candidates_limit;  // missing: the limit of the search
};
struct Nearest {
    Example example;
    std::optional<Mmr> mmr = std::nullopt;
};
struct Recommend {
    enum class Strategy : uint8_t { average_vector, best_score, sum_scores };
    std::vector<Example> positive, negative;
    Strategy strategy = Strategy::average_vector;
};
struct ContextPair {
    Example positive, negative;
};
struct Discover {
    Example target;
    std::vector<ContextPair> context;
};
struct ContextSearch {
    std::vector<ContextPair> context;
};
struct RelevanceFeedback {
    struct Feedback {
        Example example;
        float score = 0;
    };
    Example target;
    std::vector<Feedback> feedback;
    float a = 0, b = 0, c = 0;  // see query::feedback_score()
};
// Combines the results of the prefetches.
struct Fusion {
    enum class Kind : uint8_t { rrf, dbsf } kind = Kind::rrf;
    uint32_t k = 2;              // rrf only
    std::vector<float> weights;  // one for each prefetch, or empty
};
struct RandomSample {};
// Ranks points by the words in the payload field `using`.
struct TextRanking {
    std::string text;
    double k = 1.2, b = 0.75;
    static constexpr size_t first_late = 3;  // see net/cluster/codec.h
    bool is_question = false;                // it is a part of a Question
    bool typos = false;
};
// Ranks points by the vector `using` and by the words in a payload field.
struct Question {
    Example example;  // never an id
    std::string text;
    std::string field = {};  // empty: the text field of the collection
    float weight = 1;        // of the words
    bool typos = false;
};
// Computes each score from the scores of the prefetches and the payload.
struct FormulaQuery {
    std::shared_ptr<const query::formula::Expression> expression;
};
// Without a query, points are sorted by id.
struct Query
    : std::variant<std::monostate, Nearest, Recommend, Discover, ContextSearch, RelevanceFeedback,
                   OrderBy, Fusion, RandomSample, TextRanking, FormulaQuery, Question> {
    GRAPE_DECLARE_VARIANT(Query);
};

struct WithPayload {
    enum class Kind : uint8_t { none, all, include, exclude } kind = Kind::none;
    std::vector<payload::JsonPath> paths;
};
struct WithVectors {
    enum class Kind : uint8_t { none, all, some } kind = Kind::none;
    std::vector<std::string> names;
};

}  // namespace grape::request
