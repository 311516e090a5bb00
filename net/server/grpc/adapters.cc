#include "net/server/grpc/adapters.h"

#include <cstdio>
#include <ctime>
#include <utility>

#include "core/base/datetime.h"
#include "core/rest/json_tree.h"

namespace grape::net::server::grpc {

using base::JsonKind;
using base::JsonValue;
using base::Status;
using rest::set_member;
using rest::take;

namespace {

constexpr std::string_view kIndexSuffix = "_index_params";

JsonValue object_with(std::string_view name, JsonValue value) {
    JsonValue object = JsonValue::make_object();
    set_member(object, name, std::move(value));
    return object;
}

JsonValue sparse_vector(JsonValue indices, JsonValue values) {
    JsonValue vector = object_with("indices", std::move(indices));
    set_member(vector, "values", std::move(values));
    return vector;
}

base::Result<JsonValue> split_vectors(const std::vector<JsonValue>& numbers, uint64_t count) {
    if (count == 0 || numbers.empty() || numbers.size() % count != 0) {
        return Status::make_invalid("vectors_count: ", count, " does not fit ", numbers.size(),
                                    " numbers");
    }
    const auto dim = static_cast<ptrdiff_t>(numbers.size() / count);
    JsonValue vectors = JsonValue::make_array();
    for (auto first = numbers.begin(); first != numbers.end(); first += dim) {
        vectors.items().emplace_back(JsonValue::make_array()).items().assign(first, first + dim);
    }
    return vectors;
}

Status timestamp_to_rest(JsonValue& value) {
    constexpr int64_t kYear1S = -62'135'596'800, kYear10000S = 253'402'300'800;
    const time_t seconds = take(value, "seconds").as_integer();
    const int64_t nanoseconds = take(value, "nanos").as_integer();
    if (seconds < kYear1S || seconds >= kYear10000S || nanoseconds < 0 ||
        nanoseconds > 999'999'999) {
        return Status::make_invalid("is not a time between the years 1 and 9999");
    }
    tm parts = {};
    ::gmtime_r(&seconds, &parts);
    char text[96];
    std::snprintf(text, sizeof(text), "%04d-%02d-%02dT%02d:%02d:%02d.%09dZ", parts.tm_year + 1900,
                  parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                  static_cast<int>(nanoseconds));
    value = JsonValue::of_string(text);
    return {};
}

// Older clients put all kinds of vectors into `data`.
Status vector_to_rest(JsonValue& value) {
    JsonValue data = take(value, "data"), indices = take(value, "indices");
    const JsonValue count = take(value, "vectors_count");
    if (!value.members().empty()) {
        value = std::move(value.members().front().second);
    } else if (!indices.is(JsonKind::null)) {
        value = sparse_vector(std::move(indices), std::move(data));
    } else if (!count.is(JsonKind::null)) {
        GRAPE_ASSIGN(value, split_vectors(data.items(), count.as_unsigned()));
    } else {
        value = std::move(data);
    }
    return {};
}

Status search_to_rest(JsonValue& value) {
    if (JsonValue indices = take(value, "sparse_indices"); !indices.is(JsonKind::null)) {
        set_member(value, "vector", sparse_vector(std::move(indices), take(value, "vector")));
    }
    set_member(value, "using", take(value, "vector_name"));
    return {};
}

// In REST, ids and vectors are in the same lists.
Status recommendation_to_rest(JsonValue& value) {
    for (const std::string_view side : {"positive", "negative"}) {
        JsonValue vectors = take(value, base::cat(side, "_vectors"));
        for (JsonValue& each : vectors.items())
            value.find(side)->items().push_back(std::move(each));
    }
    return {};
}

// As in Qdrant, only the collection of the batch counts.
Status searches_to_rest(JsonValue& value) {
    for (JsonValue& search : value.find("searches")->items()) take(search, "collection_name");
    return {};
}

// In REST, changes of the unnamed vector have the name "".
Status vector_changes_to_rest(JsonValue& value) {
    JsonValue unnamed = take(value, "params");
    value = unnamed.is(JsonKind::null) ? take(value, "params_map")
                                       : object_with("", std::move(unnamed));
    return {};
}

Status shard_keys_to_rest(JsonValue& value) {
    JsonValue keys = take(value, "shard_keys");
    if (value.find("fallback") == nullptr) {
        value = std::move(keys);
        return {};
    }
    if (keys.items().size() != 1) return Status::make_invalid("fallback: needs exactly one key");
    set_member(value, "target", std::move(keys.items()[0]));
    return {};
}

Status placement_to_rest(JsonValue& value) {
    if (value.find("placement")->items().empty()) take(value, "placement");
    return {};
}

Status weights_to_rest(JsonValue& value) {
    if (value.find("weights")->items().empty()) take(value, "weights");
    return {};
}

Status idf_to_rest(JsonValue& value) {
    if (value.members().empty()) value = JsonValue::of_string("global");
    return {};
}

Status text_query_to_rest(JsonValue& value) {
    if (value.find("bm25") == nullptr) return {};
    set_member(value, "scoring", object_with("bm25", take(value, "bm25")));
    return {};
}

Status index_request_to_rest(JsonValue& value) {
    JsonValue type = take(value, "field_type"), params = take(value, "field_index_params");
    const JsonValue* other = params.find("type");
    if (other != nullptr && type.is(JsonKind::string) && other->as_string() != type.as_string()) {
        return Status::make_invalid("field_index_params: are not those of field_type");
    }
    set_member(value, "field_schema", std::move(other != nullptr ? params : type));
    return {};
}

// Changes {"text_index_params": {...}} to {"type": "text", ...}.
Status index_params_to_rest(JsonValue& value) {
    auto [name, params] = std::move(value.members().front());
    name.resize(name.size() - kIndexSuffix.size());
    set_member(params, "type", JsonValue::of_string(std::move(name)));
    value = std::move(params);
    return {};
}

Status prefix_to_rest(JsonValue& value) {
    value = JsonValue::of(true);
    return {};
}

Status stemmer_to_rest(JsonValue& value) {
    const bool is_disabled = value.members().front().first == "disabled";
    value = std::move(value.members().front().second);
    set_member(value, "type", JsonValue::of_string(is_disabled ? "none" : "snowball"));
    return {};
}

Status disabled_to_rest(JsonValue& value) {
    value = JsonValue::of_string("Disabled");
    return {};
}

JsonValue timestamp_from_rest(const JsonValue& value) {
    const int64_t time_us = base::parse_datetime_us(value.as_string()).value_or(0);
    JsonValue out = object_with("seconds", JsonValue::of_integer(time_us / 1'000'000));
    set_member(out, "nanos", JsonValue::of_integer(time_us % 1'000'000 * 1000));
    return out;
}

JsonValue index_params_from_rest(const JsonValue& value) {
    const JsonValue* type = value.find("type");
    return object_with(base::cat((type != nullptr ? *type : value).as_string(), kIndexSuffix),
                       type != nullptr ? value : JsonValue::make_object());
}

JsonValue stemmer_from_rest(const JsonValue& value) {
    return object_with(value.find("language") != nullptr ? "snowball" : "disabled", value);
}

JsonValue stopwords_from_rest(const JsonValue& value) {
    if (value.is(JsonKind::object)) return value;
    JsonValue languages = JsonValue::make_array();
    languages.items().push_back(value);
    return object_with("languages", std::move(languages));
}

// The message has no type for integers above 2^63 - 1. As text, they keep their value.
JsonValue facet_value_from_rest(const JsonValue& value) {
    if (!value.is(JsonKind::unsigned_integer)) return value;
    return JsonValue::of_string(std::to_string(value.as_unsigned()));
}

JsonValue optimizer_status_from_rest(const JsonValue& value) {
    return value.is(JsonKind::object) ? value : object_with("ok", JsonValue::of(true));
}

// Protobuf cannot tell an empty list from a missing one, but the guard of writes does.
Status filter_to_rest(JsonValue& filter) {
    std::erase_if(filter.members(), [](const JsonValue::Member& member) {
        return (member.first == "should" || member.first == "must_not") &&
               member.second.items().empty();
    });
    return {};
}

constexpr std::pair<std::string_view, Adapters> kAdapters[] = {
    {"google.protobuf.Timestamp", {timestamp_to_rest, timestamp_from_rest}},
    {"Vector", {vector_to_rest}},
    {"Filter", {filter_to_rest}},
    {"SearchPoints", {search_to_rest}},
    {"SearchPointGroups", {search_to_rest}},
    {"RecommendPoints", {recommendation_to_rest}},
    {"RecommendPointGroups", {recommendation_to_rest}},
    {"QueryBatchPoints", {searches_to_rest}},
    {"SearchBatchPoints", {searches_to_rest}},
    {"RecommendBatchPoints", {searches_to_rest}},
    {"DiscoverBatchPoints", {searches_to_rest}},
    {"VectorsConfigDiff", {vector_changes_to_rest}},
    {"ShardKeySelector", {shard_keys_to_rest}},
    {"CreateShardKey", {placement_to_rest}},
    {"Rrf", {weights_to_rest}},
    {"Dbsf", {weights_to_rest}},
    {"IdfParams", {idf_to_rest}},
    {"TextQuery", {text_query_to_rest}},
    {"CreateFieldIndexCollection", {index_request_to_rest}},
    {"PayloadIndexParams", {index_params_to_rest, index_params_from_rest}},
    {"KeywordPrefixParams", {prefix_to_rest}},
    {"StemmingAlgorithm", {stemmer_to_rest, stemmer_from_rest}},
    {"StopwordsSet", {nullptr, stopwords_from_rest}},
    {"Disabled", {disabled_to_rest}},
    {"FacetValue", {nullptr, facet_value_from_rest}},
    {"OptimizerStatus", {nullptr, optimizer_status_from_rest}},
};

}  // namespace

std::span<const std::pair<std::string_view, Adapters>> all_adapters() {
    return kAdapters;
}

}  // namespace grape::net::server::grpc
