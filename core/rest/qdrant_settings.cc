#include "core/rest/qdrant_settings.h"

#include <span>
#include <utility>

#include "core/request/bm25_options.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"
#include "core/rest/key_routes.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using request::FieldPath;

namespace {

struct SettingRule {
    enum class Kind : uint8_t {
        flag,
        count,
        count32,
        share,
        threads,
        memory,
        payload_memory,
        sparse_datatype,
        word,
        object
    };
    std::string_view name;
    Kind kind = Kind::count;
    uint64_t min = 0;                         // of a count
    std::span<const SettingRule> inner = {};  // of an object
};
using SettingRules = std::span<const SettingRule>;
using Is = SettingRule::Kind;

constexpr SettingRule kHnswRules[] = {
    {"m"},
    {"ef_construct", Is::count, 4},
    {"full_scan_threshold"},
    {"max_indexing_threads"},
    {"payload_m"},
    {"on_disk", Is::flag},
    {"memory", Is::memory},
    {"inline_storage", Is::flag},
};
constexpr SettingRule kOptimizerRules[] = {
    {"deleted_threshold", Is::share},
    {"vacuum_min_vector_number", Is::count, 100},
    {"default_segment_number"},
    {"max_segment_size", Is::count, 1},
    {"memmap_threshold"},
    {"indexing_threshold"},
    {"flush_interval_sec"},
    {"max_optimization_threads", Is::threads},
    {"prevent_unoptimized", Is::flag},
};
constexpr SettingRule kWalRules[] = {
    {"wal_capacity_mb", Is::count, 1}, {"wal_segments_ahead"}, {"wal_retain_closed"}};
constexpr SettingRule kPayloadRules[] = {{"memory", Is::payload_memory}};
constexpr SettingRule kCollectionRules[] = {
    {"on_disk_payload", Is::flag},
    {"payload", Is::object, 0, kPayloadRules},
    {"read_fan_out_factor"},
    {"read_fan_out_delay_ms"},
    {"shard_number", Is::count32, 1},
    {"sharding_method", Is::word},
    {"replication_factor", Is::count32, 1},
    {"write_consistency_factor", Is::count32, 1},
};
// Grape has its own `memory`, `datatype` and `modifier`. These record what was given.
constexpr SettingRule kVectorRules[] = {
    {"on_disk", Is::flag},
    {"memory", Is::word},
    {"datatype", Is::word},
    {"hnsw_config", Is::object, 0, kHnswRules},
};
constexpr SettingRule kSparseIndexRules[] = {
    {"full_scan_threshold"},
    {"on_disk", Is::flag},
    {"memory", Is::memory},
    {"datatype", Is::sparse_datatype},
};
constexpr SettingRule kSparseRules[] = {{"modifier", Is::word},
                                        {"index", Is::object, 0, kSparseIndexRules}};

// In the order of SettingsOf.
constexpr SettingRules kAllRules[] = {kCollectionRules, kVectorRules,    kSparseRules,
                                      kHnswRules,       kOptimizerRules, kWalRules};

bool is_word(const JsonValue& value, std::string_view word) {
    return value.as_string() == word;
}

// Errors with Code::limit have the status 422.
Status check_setting(const SettingRule& rule, const JsonValue& value, const FieldPath& at) {
    switch (rule.kind) {
        case Is::flag:
            return request::read_bool(value, at).status();
        case Is::threads:
            if (is_word(value, "auto")) return {};
            [[fallthrough]];
        case Is::count:
            return request::read_integer(value, at, rule.min).status();
        case Is::count32:
            GRAPE_TRY(request::read_integer(value, at, rule.min).status());
            return request::check_count(value.as_unsigned(), UINT32_MAX, at);
        case Is::share:
            GRAPE_TRY(request::read_number(value, at).status());
            if (value.as_real() >= 0 && value.as_real() <= 1) return {};
            return Status::make_limit(at.say("must be from 0 to 1"));
        case Is::payload_memory:
            if (is_word(value, "pinned"))
                return Status::make_limit(at.say("payloads cannot be pinned"));
            [[fallthrough]];
        case Is::memory:
            return request::read_word(value, at, {"cached", "pinned", "cold"}).status();
        case Is::sparse_datatype:
            if (is_word(value, "turbo4"))
                return Status::make_limit(at.say("sparse vectors do not support turbo4"));
            return request::read_word(value, at, {"float32", "float16", "uint8"}).status();
        case Is::word:
        case Is::object:
            break;
    }
    return {};
}

// Returns the members that have a rule and are not null.
Result<JsonValue> known_settings(const JsonValue& given, SettingRules rules, const FieldPath& at) {
    GRAPE_TRY(request::expect_kind(given, JsonKind::object, at));
    JsonValue out = JsonValue::make_object();
    for (const SettingRule& rule : rules) {
        const JsonValue* value = request::find_member(given, rule.name);
        if (value == nullptr) continue;
        const FieldPath here(at, rule.name);
        GRAPE_TRY(check_setting(rule, *value, here));
        // The decoder checks words.
        JsonValue& kept = out.members().emplace_back(rule.name, *value).second;
        if (rule.kind == Is::object) {
            GRAPE_ASSIGN(kept, known_settings(*value, rule.inner, here));
        }
    }
    return out;
}

// Qdrant accepts both names.
void rename_quantization(JsonValue& settings) {
    if (find_value(settings, "quantization") == nullptr ||
        find_value(settings, "quantization_config") != nullptr)
        return;
    set_member(settings, "quantization_config", take(settings, "quantization"));
}

// In Qdrant, `on_disk` and `cold` mean mapped files, which Grape calls `cached`.
void convert_storage(JsonValue& vector) {
    if (JsonValue* on_disk = find_value(vector, "on_disk")) *on_disk = JsonValue::of(false);
    if (JsonValue* memory = find_value(vector, "memory")) {
        if (is_word(*memory, "cold")) *memory = JsonValue::of_string("cached");
        take(vector, "on_disk");  // `memory` overrides it
    }
}

Status convert_vector(Call& call, std::string_view name, JsonValue& vector, SettingRules rules,
                      const FieldPath& at) {
    GRAPE_ASSIGN(JsonValue kept, known_settings(vector, rules, at));
    rename_quantization(vector);
    if (rules.data() == kVectorRules) convert_storage(vector);
    if (!kept.members().empty()) call.vector_settings.members().emplace_back(name, std::move(kept));
    return {};
}

// Converts an object that has settings for each name of a vector.
Status convert_named_vectors(Call& call, std::string_view member, SettingRules rules) {
    JsonValue* vectors = call.body.find(member);
    if (vectors == nullptr || !vectors->is(JsonKind::object)) return {};
    const FieldPath root, at(root, member);
    for (auto& [name, vector] : vectors->members()) {
        if (name.empty() && member == "sparse_vectors")
            return Status::make_limit(at.say("Sparse vector name cannot be empty"));
        GRAPE_TRY(convert_vector(call, name, vector, rules, FieldPath(at, name)));
    }
    return {};
}

// The settings that are the same when a collection is created and when it is changed.
Status convert_common_settings(Call& call) {
    const FieldPath root;
    const std::pair<std::string_view, SettingRules> all[] = {{"hnsw_config", kHnswRules},
                                                             {"optimizers_config", kOptimizerRules},
                                                             {"wal_config", kWalRules}};
    for (const auto& [name, rules] : all) {
        JsonValue* given = find_value(call.body, name);
        if (given == nullptr) continue;
        GRAPE_ASSIGN(*given, known_settings(*given, rules, FieldPath(root, name)));
    }
    rename_quantization(call.body);
    return convert_named_vectors(call, "sparse_vectors", kSparseRules);
}

std::optional<JsonValue> unless_empty(const JsonValue* settings) {
    if (settings == nullptr || settings->members().empty()) return std::nullopt;
    return *settings;
}

void attach_to_vector(const JsonValue* settings, std::optional<JsonValue>& out) {
    const std::string options = request::bm25_options_in(out);
    out = unless_empty(settings);
    request::remember_bm25_options(out, options);
}

// `collection` is a CollectionConfig or an UpdateCollection.
void attach_to_collection(const Call& call, auto& collection) {
    collection.qdrant_settings = unless_empty(&call.collection_settings);
    for (auto& each : collection.vectors)
        each.qdrant_settings = unless_empty(call.vector_settings.find(each.name));
    for (auto& each : collection.sparse_vectors)
        attach_to_vector(call.vector_settings.find(each.name), each.qdrant_settings);
}

}  // namespace

Status convert_new_collection(Call& call) {
    const FieldPath root;
    GRAPE_TRY(convert_common_settings(call));
    GRAPE_ASSIGN(call.collection_settings, known_settings(call.body, kCollectionRules, root));
    // Only a cluster reads this (net/cluster/gateway/regions.h).
    if (JsonValue placement = take(call.body, "placement"); !placement.is(JsonKind::null)) {
        GRAPE_TRY(request::expect_kind(placement, JsonKind::object, FieldPath(root, "placement")));
        set_member(call.collection_settings, "placement", std::move(placement));
    }
    // The decoder refuses all methods but `auto`.
    const JsonValue* method = call.body.find("sharding_method");
    if (method != nullptr && is_word(*method, "custom")) take(call.body, "sharding_method");
    JsonValue* vectors = call.body.find("vectors");
    if (vectors != nullptr && request::is_unnamed_vector(*vectors)) {
        return convert_vector(call, "", *vectors, kVectorRules, FieldPath(root, "vectors"));
    }
    return convert_named_vectors(call, "vectors", kVectorRules);
}

Status convert_collection_update(Call& call) {
    GRAPE_TRY(convert_common_settings(call));
    GRAPE_TRY(convert_named_vectors(call, "vectors", kVectorRules));
    JsonValue params = take(call.body, "params");
    if (params.is(JsonKind::null)) return {};
    const FieldPath root, at(root, "params");
    take(params, "shard_number");  // Qdrant ignores these here
    take(params, "sharding_method");
    GRAPE_ASSIGN(call.collection_settings, known_settings(params, kCollectionRules, at));
    return {};
}

Status convert_new_vector(Call& call) {
    const FieldPath root;
    if (JsonValue* dense = find_value(call.body, "dense")) {
        return convert_vector(call, "", *dense, kVectorRules, FieldPath(root, "dense"));
    }
    JsonValue* sparse = find_value(call.body, "sparse");
    if (sparse == nullptr) return {};
    return convert_vector(call, "", *sparse, kSparseRules, FieldPath(root, "sparse"));
}

void attach_settings(const Call& call, request::RequestBody& body) {
    if (auto* create = std::get_if<request::CreateCollection>(&body))
        attach_to_collection(call, create->config);
    if (auto* update = std::get_if<request::UpdateCollection>(&body))
        attach_to_collection(call, *update);
    if (auto* vector = std::get_if<request::CreateVectorName>(&body)) {
        attach_to_vector(call.vector_settings.find(""), vector->dense
                                                            ? vector->dense->qdrant_settings
                                                            : vector->sparse->qdrant_settings);
    }
}

bool has_turbo_datatype(const JsonValue& vector) {
    const JsonValue* type = vector.find("datatype");
    return type != nullptr &&
           (is_word(*type, "turbo4") || is_word(*type, "turbo8") || is_word(*type, "turbo16"));
}

JsonValue valid_settings(SettingsOf kind, const std::optional<JsonValue>& stored) {
    if (!stored) return JsonValue::make_object();
    Result<JsonValue> known = known_settings(*stored, kAllRules[static_cast<size_t>(kind)], {});
    return known.ok() ? std::move(known).value() : JsonValue::make_object();
}

}  // namespace grape::rest
