#include "core/rest/key_routes.h"

#include "core/request/json_object.h"
#include "core/rest/errors.h"
#include "core/rest/key_states.h"
#include "core/rest/keyed_request.h"
#include "core/rest/service.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using request::FieldPath;

namespace {

// Returns the members that a cluster needs.
Result<JsonValue> read_key_options(const JsonValue& body, bool has_cluster) {
    const FieldPath root;
    JsonValue out = JsonValue::make_object();
    for (const std::string_view name : {"shards_number", "replication_factor"}) {
        const JsonValue* number = request::find_member(body, name);
        if (number == nullptr) continue;
        GRAPE_TRY(request::read_integer(*number, FieldPath(root, name), 1, UINT32_MAX).status());
        set_member(out, name, *number);
    }
    const JsonValue* state = request::find_member(body, "initial_state");
    if (state != nullptr && state->as_string() == "Partial") {
        set_member(out, "state", *state);
    } else if (state != nullptr && state->as_string() != "Active") {
        return Status::make_invalid("initial_state: must be Active or Partial");
    }
    const JsonValue* placement = request::find_member(body, "placement");
    if (placement == nullptr) return out;
    const FieldPath at(root, "placement");
    GRAPE_TRY(request::expect_kind(*placement, JsonKind::array, at));
    for (const JsonValue& each : placement->items())
        GRAPE_TRY(request::read_integer(each, at).status());
    if (has_cluster) set_member(out, "placement", *placement);
    return out;
}

Status create_key(const std::string& collection, const std::string& tag, const JsonValue& body,
                  const request::ShardKeys& keys, const Execute& execute) {
    GRAPE_ASSIGN(JsonValue options, read_key_options(body, keys.has_own_shards));
    GRAPE_ASSIGN(const KeyState state, state_of_key(collection, tag, execute));
    if (state != KeyState::missing) {
        return Status::make_invalid("Sharding key ", key_text(tag),
                                    " already exists for collection ", collection);
    }
    // An automatic index counts towards no quota, and replaces no other.
    request::CreateFieldIndex index = {collection, key_field(), {}};
    index.schema.automatic = true;
    if (keys.tags.empty()) GRAPE_TRY(run_own(std::move(index), execute).status());
    return set_key(collection, tag, std::move(options), execute);
}

// The points go first, so that the request can be repeated after a crash. The second deletion is
// for writes in between; those that are later still clean up themselves (keyed_request.cc).
Status delete_key(const std::string& collection, const std::string& tag, const JsonValue&,
                  const request::ShardKeys& keys, const Execute& execute) {
    GRAPE_ASSIGN(const KeyState state, state_of_key(collection, tag, execute));
    if (state == KeyState::missing) {
        return Status::make_invalid("Sharding key ", key_text(tag),
                                    " does not exist for collection ", collection);
    }
    if (keys.has_own_shards) return set_key(collection, tag, {}, execute);
    GRAPE_TRY(delete_points_of(collection, tag, execute));
    GRAPE_TRY(set_key(collection, tag, {}, execute));
    return delete_points_of(collection, tag, execute);
}

HttpReply change_key(decltype(create_key) change, const Match& match, const Result<JsonValue>& body,
                     const Execute& execute) {
    const std::string collection(match.part("collection_name"));
    if (!execute.shard_keys) return operation_error(set_key(collection, "", {}, execute));
    if (!body.ok()) return decoding_error(body.status());
    const Result<const JsonValue*> key = request::require_member(*body, "shard_key", {});
    const Result<std::string> tag = key.ok() ? request::tag_of(**key, "shard_key") : key.status();
    if (!tag.ok()) return decoding_error(tag.status());
    const Result<request::ShardKeysPtr> keys = require_keys(collection, execute);
    const Status changed =
        keys.ok() ? change(collection, *tag, *body, **keys, execute) : keys.status();
    return changed.ok() ? HttpReply{200, success_body(JsonValue::of(true), 0)}
                        : operation_error(changed);
}

}  // namespace

HttpReply create_shard_key(const Match& match, const Execute& execute) {
    return change_key(create_key, match, base::parse_json(match.body), execute);
}

HttpReply delete_shard_key(const Match& match, const Execute& execute) {
    return change_key(delete_key, match, base::parse_json(match.body), execute);
}

HttpReply update_collection_cluster(const Match& match, const Execute& execute) {
    const Result<JsonValue> body = base::parse_json(match.body);
    if (const JsonValue* create = body.ok() ? body->find("create_sharding_key") : nullptr)
        return change_key(create_key, match, *create, execute);
    if (const JsonValue* drop = body.ok() ? body->find("drop_sharding_key") : nullptr)
        return change_key(delete_key, match, *drop, execute);
    return no_cluster(match, execute);
}

void write_shard_keys(const reply::CollectionInfo& info, base::JsonWriter& out) {
    const std::optional<JsonValue>& settings = info.config.qdrant_settings;
    out.begin_object();
    if (settings && request::shard_keys_in(*settings) != nullptr) {
        out.key("shard_keys").begin_array();
        for (const auto& [tag, state] : keys_in(*settings))
            out.begin_object().key("key").value(request::key_of(tag)).end_object();
        out.end_array();
    }
    out.end_object();
}

std::optional<HttpReply> describe_keyed_shards(const Match& match, const Execute& execute) {
    const std::string collection(match.part("collection_name"));
    if (!execute.shard_keys || execute.shard_keys(collection) == nullptr) return std::nullopt;
    const auto info = run_own(request::GetCollection{collection}, execute);
    if (!info.ok()) return operation_error(info.status());
    JsonValue shards = JsonValue::make_array(), transfers = shards;
    const JsonValue zero = JsonValue::of_unsigned(0);
    const auto keys = keys_in(info->config.qdrant_settings.value_or(JsonValue()));
    for (const auto& [tag, state] : keys) {
        const JsonValue id = JsonValue::of_unsigned(shards.items().size());
        if (state == KeyState::copying || state == KeyState::switching) {
            transfers.items().push_back(object_of(
                {{"shard_id", id}, {"from", zero}, {"to", zero}, {"sync", JsonValue::of(true)}}));
        }
        const auto found =
            run_own(request::CountPoints{collection, within({tag}, nullptr)}, execute);
        if (!found.ok()) return operation_error(found.status());
        shards.items().push_back(object_of(
            {{"shard_id", id},
             {"shard_key", request::key_of(tag)},
             {"points_count", JsonValue::of_unsigned(found->count)},
             {"state", JsonValue::of_string(state == KeyState::active ? "Active" : "Partial")}}));
    }
    const JsonValue result = object_of({{"peer_id", zero},
                                        {"shard_count", JsonValue::of_unsigned(keys.size())},
                                        {"local_shards", std::move(shards)},
                                        {"remote_shards", JsonValue::make_array()},
                                        {"shard_transfers", std::move(transfers)}});
    return HttpReply{200, success_body(result, 0)};
}

}  // namespace grape::rest
