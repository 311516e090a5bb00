#include "core/request/decode/request_json.h"

#include "core/base/limits.h"
#include "core/request/decode/field_rules.h"
#include "core/request/decode/json_limits.h"
#include "core/request/decode/json_message.h"
#include "core/request/decode/message_fields.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::cat;
using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

// Operations that Qdrant has and Grape does not.
constexpr std::string_view kUnsupportedOperations[] = {
    "search_matrix_offsets", "create_snapshot",  "list_snapshots",   "delete_snapshot",
    "recover_from_snapshot", "create_shard_key", "delete_shard_key", "list_shard_keys",
};

const Alternative* find_operation(std::string_view name) {
    for (const Alternative& each : alternatives_of<RequestBody>()) {
        if (each.name == name || each.alias == name) return &each;
    }
    return nullptr;
}

Status unknown_operation(std::string_view name) {
    for (const std::string_view each : kUnsupportedOperations) {
        if (each == name) return Status::make_unsupported("operation ", name, ": not supported");
    }
    std::string list;
    for (const Alternative& each : alternatives_of<RequestBody>()) {
        base::cat_append(list, cat(" ", each.name));
    }
    return Status::make_invalid("unknown operation ", quoted(name), "; allowed:", list);
}

// "full", "none" or {"group": milliseconds}
Status read_durability(const JsonValue& value, WriteOptions& out) {
    const FieldPath root;
    const FieldPath at(root, "durability");
    if (!value.is(JsonKind::object)) {
        GRAPE_ASSIGN(const size_t index, read_word(value, at, {"full", "none"}));
        out.durability = index == 0 ? Durability::full : Durability::none;
        return {};
    }
    GRAPE_TRY(check_members(value, at, {"group"}));
    GRAPE_ASSIGN(const uint64_t delay_ms,
                 read_required(value, "group", at, read_integer, 0U, limits::group_delay_ms_max));
    out.durability = Durability::group;
    out.group_delay_ms = static_cast<uint32_t>(delay_ms);
    return {};
}

Status read_idempotency_key(const JsonValue& value, WriteOptions& out) {
    const FieldPath root;
    const FieldPath at(root, "idempotency_key");
    GRAPE_ASSIGN(out.idempotency_key, read_string(value, at));
    if (out.idempotency_key.empty()) return Status::make_invalid(at.say("must not be empty"));
    return {};
}

struct Envelope {
    const Alternative* operation = nullptr;
    const JsonValue* body = nullptr;
    WriteOptions write;
    std::optional<uint64_t> transaction;
};

// Reads an option of the request, such as `durability`. Returns false if the member is not an
// option.
Result<bool> read_option(const std::string& name, const JsonValue& value, Envelope& out) {
    const bool is_write = name == "durability" || name == "idempotency_key";
    if (!is_write && name != "transaction" && name != "guard_filters") return false;
    if (value.is(JsonKind::null)) return true;
    const FieldPath root, at(root, name);
    if (name == "transaction") {
        GRAPE_ASSIGN(out.transaction, read_integer(value, at));
    } else if (!is_write) {
        GRAPE_TRY(read_bool(value, at).status());  // it has no effect
    } else {
        GRAPE_TRY(name == "durability" ? read_durability(value, out.write)
                                       : read_idempotency_key(value, out.write));
    }
    return true;
}

// Splits the root object into the operation and the options.
Result<Envelope> read_envelope(const JsonValue& root) {
    if (!root.is(JsonKind::object)) {
        return Status::make_invalid("request: expected an object with an operation, got ",
                                    root.kind_name())
            .because(base::Reason::wrong_type);
    }
    Envelope out;
    for (const auto& [name, value] : root.members()) {
        GRAPE_ASSIGN(const bool is_option, read_option(name, value, out));
        if (is_option) continue;
        const Alternative* operation = find_operation(name);
        if (operation == nullptr) return unknown_operation(name);
        if (out.operation != nullptr) {
            return Status::make_invalid("request: expected one operation, got ",
                                        out.operation->name, " and ", name);
        }
        out.operation = operation;
        out.body = &value;
    }
    if (out.operation == nullptr) return Status::make_invalid("request: an operation is required");
    return out;
}

// The value was checked with the other members of the operation, unless these may be unknown.
uint64_t timeout_of(const JsonValue& operation) {
    const JsonValue* timeout = operation.find("timeout");
    return timeout != nullptr && timeout->is_integer() ? timeout->as_unsigned() : 0;
}

// The numbers of shards and replicas have an effect only in a cluster, but programs read them back.
Status keep_numbers(const JsonValue& object, const FieldPath& at, std::string_view names,
                    std::optional<JsonValue>& settings) {
    for (const std::string_view name : words_of(names)) {
        const JsonValue* number = find_member(object, name);
        if (number == nullptr) continue;
        GRAPE_TRY(read_integer(*number, FieldPath(at, name), 1, UINT32_MAX).status());
        if (!settings) settings = JsonValue::make_object();
        settings->members().emplace_back(name, *number);
    }
    return {};
}

Status read_layout(const JsonValue& operation, RequestBody& body) {
    const FieldPath root, at(root, "params");
    if (auto* create = std::get_if<CreateCollection>(&body)) {
        return keep_numbers(operation, root,
                            "shard_number replication_factor write_consistency_factor",
                            create->config.qdrant_settings);
    }
    auto* update = std::get_if<UpdateCollection>(&body);
    const JsonValue* params = update == nullptr ? nullptr : find_member(operation, "params");
    if (params == nullptr) return {};
    GRAPE_TRY(
        check_members(*params, at,
                      {"replication_factor", "write_consistency_factor", "read_fan_out_factor",
                       "read_fan_out_delay_ms", "on_disk_payload", "payload"}));
    return keep_numbers(*params, at, "replication_factor write_consistency_factor",
                        update->qdrant_settings);
}

}  // namespace

Result<Request> decode_request_json(std::string_view json, std::span<const RequestBlob> blobs,
                                    base::MemoryHold* memory) {
    GRAPE_TRY(check_count(json.size(), limits::json_request_bytes_max, "bytes of the request"));
    GRAPE_ASSIGN(const JsonValue root, parse_request_json(json, JsonSubject::request));
    return decode_request(root, blobs, UnknownMembers::refused, memory);
}

Result<Request> decode_request(const JsonValue& root, std::span<const RequestBlob> blobs,
                               UnknownMembers unknown, base::MemoryHold* memory) {
    std::vector<RequestBlob> checked(blobs.begin(), blobs.end());
    GRAPE_TRY(check_blobs(checked));
    GRAPE_ASSIGN(Envelope envelope, read_envelope(root));
    GRAPE_TRY(check_writes(*envelope.operation, envelope.write));
    GRAPE_TRY(check_write_options(envelope.write));
    Request request;
    request.write = std::move(envelope.write);
    request.transaction = envelope.transaction.value_or(0);
    Context context{
        .blobs = checked, .ignores_unknown = unknown == UnknownMembers::ignored, .memory = memory};
    GRAPE_TRY(read_message(*envelope.body, FieldPath(), envelope.operation->type(), context,
                           envelope.operation->emplace(&request.body)));
    GRAPE_TRY(read_layout(*envelope.body, request.body));
    request.timeout_s = timeout_of(*envelope.body);
    GRAPE_TRY(check_transaction(request, envelope.transaction.has_value()));
    return request;
}

}  // namespace grape::request::decode
