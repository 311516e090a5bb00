#include "net/server/grpc/rules.h"

#include <algorithm>

namespace grape::net::server::grpc {

namespace {

// Messages without an object in JSON: each of their fields is kWhole.
constexpr std::string_view kWrappers[] = {
    "Value",
    "Struct",
    "ListValue",
    "PointId",
    "PointsIdsList",
    "ShardKey",
    "FacetValue",
    "DenseVector",
    "MultiDenseVector",
    "SparseIndices",
    "NamedVectors",
    "Vectors",
    "VectorInput",
    "VectorExample",
    "TargetVector",
    "ContextInput",
    "StartFrom",
    "VectorsSelector",
    "WithVectorsSelector",
    "WithPrefetchScoresSelector",
    "PayloadIncludeSelector",
    "PayloadExcludeSelector",
    "RepeatedStrings",
    "RepeatedIntegers",
    "HasIdCondition",
    "HasVectorCondition",
    "MultExpression",
    "SumExpression",
    "MaxExpression",
    "MinExpression",
    "VectorsConfig",
    "VectorParamsMap",
    "VectorParamsDiffMap",
    "SparseVectorConfig",
    "MaxOptimizationThreads",
    "StrictModeSparseConfig",
    "StrictModeMultivectorConfig",
    "BinaryQuantizationQueryEncoding",
};

struct Renamed {
    std::string_view message;  // empty: all messages
    std::string_view field, name;
};

// The first match counts.
constexpr Renamed kRenamed[] = {
    // Collections
    {"QuantizationConfig", "turboquant", "turbo"},
    {"QuantizationConfigDiff", "turboquant", "turbo"},
    {"QuantizationConfigDiff", "disabled", kWhole},
    {"OptimizersConfigDiff", "deprecated_max_optimization_threads", kDropped},
    {"CreateVectorNameRequest", "dense_config", "dense"},
    {"CreateVectorNameRequest", "sparse_config", "sparse"},
    {"CreateSnapshotResponse", "snapshot_description", "result"},
    {"ListSnapshotsResponse", "snapshot_descriptions", "result"},
    {"CreateShardKeyRequest", "request", kMerged},
    {"DeleteShardKeyRequest", "request", kMerged},
    {"UpdateCollectionClusterSetupRequest", "create_shard_key", "create_sharding_key"},
    {"UpdateCollectionClusterSetupRequest", "delete_shard_key", "drop_sharding_key"},
    {"", "indexing_algorithm", kDropped},
    {"", "indexing_effort", kDropped},
    {"", "rescoring_strategy", kDropped},
    {"", "vectors_config", "vectors"},
    {"", "sparse_vectors_config", "sparse_vectors"},

    // Writes
    {"PointStruct", "vectors", "vector"},
    {"PointVectors", "vectors", "vector"},
    {"DeletePointVectors", "vectors", "vector"},
    {"DeletePoints", "points", kMerged},
    {"ClearPayloadPoints", "points", kMerged},
    {"PointsUpdateOperation", "delete_deprecated", "delete"},
    {"PointsUpdateOperation", "delete_points", "delete"},
    {"PointsUpdateOperation", "clear_payload_deprecated", "clear_payload"},
    {"PointsUpdateOperation.DeleteVectors", "vectors", "vector"},
    {"PointsUpdateOperation.DeletePoints", "points", kMerged},
    {"PointsUpdateOperation.ClearPayload", "points", kMerged},
    {"", "points_selector", kMerged},

    // Filters
    {"Condition", "field", kWhole},
    {"Condition", "filter", kWhole},
    {"FieldCondition", "datetime_range", "range"},
    {"Match", "keyword", "value"},
    {"Match", "integer", "value"},
    {"Match", "boolean", "value"},
    {"Match", "keywords", "any"},
    {"Match", "integers", "any"},
    {"Match", "except_keywords", "except"},
    {"Match", "except_integers", "except"},

    // Reads
    {"Query", "nearest_with_mmr", kWhole},
    {"Query", "formula", kWhole},
    {"Formula", "expression", "formula"},
    {"Expression", "constant", kWhole},
    {"Expression", "variable", kWhole},
    {"Expression", "condition", kWhole},
    {"WithPayloadSelector", "enable", kWhole},
    {"LookupLocation", "collection_name", "collection"},
    {"LookupLocation", "vector_name", "vector"},
    {"WithLookup", "with_vectors", "with_vectors"},
    {"", "with_vectors", "with_vector"},
    {"", "query_points", "searches"},
    {"", "search_points", "searches"},
    {"", "recommend_points", "searches"},
    {"", "discover_points", "searches"},

    // Parameters of the URL in REST, which have no effect without a cluster
    {"", "ordering", kDropped},
    {"", "read_consistency", kDropped},
    {"", "shard_key_selector", "shard_key"},
};

constexpr std::string_view kPackage = "qdrant.";

std::string_view without_package(std::string_view message) {
    return message.starts_with(kPackage) ? message.substr(kPackage.size()) : message;
}

}  // namespace

std::string_view json_name(std::string_view message, std::string_view field) {
    message = without_package(message);
    if (std::ranges::count(kWrappers, message) != 0) return kWhole;
    for (const Renamed& rule : kRenamed) {
        if ((rule.message.empty() || rule.message == message) && rule.field == field) {
            return rule.name;
        }
    }
    return field;
}

Adapters adapters_of(std::string_view message) {
    for (const auto& [name, adapters] : all_adapters()) {
        if (name == without_package(message)) return adapters;
    }
    return {};
}

std::vector<std::string> names_in_rules() {
    std::vector<std::string> names;
    for (const std::string_view name : kWrappers) names.push_back(base::cat(kPackage, name));
    for (const Renamed& rule : kRenamed) {
        if (rule.message.empty()) continue;
        names.push_back(base::cat(kPackage, rule.message, '.', rule.field));
    }
    for (const auto& [name, adapters] : all_adapters()) {
        names.push_back(base::cat(name.starts_with("google.") ? "" : kPackage, name));
    }
    return names;
}

}  // namespace grape::net::server::grpc
