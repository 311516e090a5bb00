#include "core/rest/telemetry.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/request/decode/field_rules.h"
#include "core/request/validate.h"
#include "core/rest/collection_form.h"
#include "core/rest/errors.h"
#include "core/rest/parameters.h"
#include "core/rest/routes.h"

namespace grape::rest {

using base::JsonValue;
using base::Result;
using reply::CollectionInfo;

namespace {

constexpr size_t kDescribedCollectionsMax = 1000;

JsonValue number_json(uint64_t number) {
    return JsonValue::of_unsigned(number);
}

JsonValue text_json(std::string text) {
    return JsonValue::of_string(std::move(text));
}

// Clients require a UUID for each segment. This one is the same in every report about a collection.
JsonValue segment_id(const std::string& collection) {
    uint64_t bits = base::checksum(base::as_bytes(collection));
    std::string id = "00000000-0000-8000-8000-";
    for (; id.size() < 36; bits >>= 4) id += "0123456789abcdef"[bits & 15];
    return text_json(id);
}

JsonValue shard_telemetry(const CollectionInfo& info) {
    JsonValue counts = JsonValue::make_object();
    for (const CollectionInfo::VectorCounts& each : info.vector_counts)
        set_member(counts, each.name, number_json(each.all));
    JsonValue shard =
        tree_of(R"({"id":0,"key":null,"remote":[],"replicate_states":{"0":"Active"}})");
    set_member(shard, "local",
               object_of({{"variant_name", text_json("local")},
                          {"status", text_json(info.status)},
                          {"total_optimized_points", number_json(info.indexed_vectors)},
                          {"vectors_size_bytes", number_json(info.vector_bytes)},
                          {"payloads_size_bytes", number_json(info.payload_bytes)},
                          {"num_points", number_json(info.points_count)},
                          {"num_vectors", number_json(info.vectors)},
                          {"num_vectors_by_name", counts},
                          {"update_queue", object_of({{"length", number_json(0)},
                                                      {"op_num", number_json(info.version)}})}}));
    return shard;
}

JsonValue collection_telemetry(const std::string& name, const CollectionInfo& info,
                               uint64_t level) {
    JsonValue result = collection_result(info);
    JsonValue config = take(result, "config");
    if (level == 1) {
        return object_of({{"vectors", number_json(info.vectors)},
                          {"optimizers_status", take(result, "optimizer_status")},
                          {"params", take(config, "params")}});
    }
    JsonValue out = object_of({{"id", text_json(name)}, {"config", config}});
    if (level == 2) return out;
    set_member(out, "shards", array_of({shard_telemetry(info)}));
    set_member(out, "transfers", array_of({}));
    set_member(out, "resharding", array_of({}));
    return out;
}

}  // namespace

std::vector<std::pair<std::string, CollectionInfo>> describe_collections(const Execute& execute) {
    std::vector<std::pair<std::string, CollectionInfo>> all;
    const Result<reply::Reply> list = execute({request::GetCollections{}, {}});
    if (!list.ok()) return all;
    const std::vector<std::string>& names = std::get<reply::CollectionNames>(list->body).names;
    if (names.size() > kDescribedCollectionsMax) return all;
    for (const std::string& name : names) {
        Result<reply::Reply> info = execute({request::GetCollection{name}, {}});
        if (info.ok()) all.emplace_back(name, std::get<CollectionInfo>(std::move(info->body)));
    }
    return all;
}

uint64_t details_level(const Match& match) {
    if (parameter(match.query, "anonymize") == "true") return 0;
    return number_parameter(match.query, "details_level").value_or(0);
}

Result<JsonValue> database_telemetry(uint64_t level, const Execute& execute) {
    GRAPE_ASSIGN(const reply::Reply list, execute({request::GetCollections{}, {}}));
    JsonValue collections =
        object_of({{"number_of_collections",
                    number_json(std::get<reply::CollectionNames>(list.body).names.size())}});
    if (level != 0) {
        JsonValue all = JsonValue::make_array();
        for (const auto& [name, info] : describe_collections(execute))
            all.items().push_back(collection_telemetry(name, info, level));
        set_member(collections, "collections", std::move(all));
    }
    return object_of({{"id", text_json("grape")},
                      {"collections", collections},
                      {"cluster", object_of({{"enabled", JsonValue::of(false)}})}});
}

HttpReply telemetry(const Match& match, const Execute& execute) {
    const Result<JsonValue> result = database_telemetry(details_level(match), execute);
    return result.ok() ? HttpReply{200, success_body(*result, 0)}
                       : operation_error(result.status());
}

// Finished work is not recorded, so `completed` is left out once a collection has an index.
HttpReply optimizations(const Match& match, const Execute& execute) {
    const std::string name(match.part("collection_name"));
    const base::Status named = request::check_collection_name(name, "collection_name");
    if (!named.ok()) return decoding_error(named);
    const Result<reply::Reply> reply = execute({request::GetCollection{name}, {}});
    if (!reply.ok()) return operation_error(reply.status());
    const CollectionInfo& info = std::get<CollectionInfo>(reply->body);
    const bool is_running = info.building != 0, is_due = info.status == "yellow" && !is_running;
    const JsonValue none = array_of({});
    const JsonValue segments = array_of({object_of(
        {{"uuid", segment_id(name)}, {"points_count", number_json(info.points_count)}})});
    const JsonValue summary =
        object_of({{"queued_optimizations", number_json(is_due ? 1 : 0)},
                   {"queued_segments", number_json(is_due ? 1 : 0)},
                   {"queued_points", number_json(is_due ? info.points_count : 0)},
                   {"idle_segments", number_json(is_due || is_running ? 0 : 1)}});
    const JsonValue lists =
        object_of({{"queued", is_due ? array_of({object_of({{"optimizer", text_json("indexing")},
                                                            {"segments", segments}})})
                                     : none},
                   {"idle_segments", is_due || is_running ? none : segments}});
    const JsonValue progress = object_of({{"name", text_json("indexing")},
                                          {"done", number_json(info.built)},
                                          {"total", number_json(info.building)}});
    const JsonValue running = object_of({{"uuid", segment_id(name)},
                                         {"optimizer", text_json("indexing")},
                                         {"status", text_json("optimizing")},
                                         {"segments", segments},
                                         {"progress", progress}});
    std::string wanted = parameter(match.query, "with");
    std::ranges::replace(wanted, ',', ' ');
    JsonValue result =
        object_of({{"summary", summary}, {"running", is_running ? array_of({running}) : none}});
    for (const auto& [list, items] : lists.members()) {
        if (request::decode::has_word(wanted, list)) set_member(result, list, items);
    }
    if (info.indexed_vectors == 0 && request::decode::has_word(wanted, "completed"))
        set_member(result, "completed", none);
    return {200, success_body(result, reply->time_s)};
}

}  // namespace grape::rest
