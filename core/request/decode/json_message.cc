#include "core/request/decode/json_message.h"

#include "core/request/decode/field_rules.h"
#include "core/request/decode/slips.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonKind;
using base::JsonValue;
using base::Status;

namespace {

// Checks a member with two values, of which Grape supports only the default.
Status check_default(const JsonValue& value, const FieldPath& at, std::string_view usual,
                     std::string_view other) {
    GRAPE_ASSIGN(const size_t index, read_word(value, at, {usual, other}));
    return index == 0 ? Status() : unsupported(at, other);
}

// ACORN helps Qdrant's graphs with selective filters. Grape chooses its own method for these.
Status check_acorn(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(expect_kind(value, JsonKind::object, at));
    if (const JsonValue* enable = find_member(value, "enable"))
        GRAPE_TRY(read_bool(*enable, FieldPath(at, "enable")).status());
    const JsonValue* selectivity = find_member(value, "max_selectivity");
    if (selectivity == nullptr) return {};
    const FieldPath here(at, "max_selectivity");
    GRAPE_ASSIGN(const double share, read_number(*selectivity, here));
    return share >= 0 && share <= 1 ? Status()
                                    : Status::make_limit(here.say("must be from 0 to 1"));
}

// Checks a member that has no effect on the operation: an embedded database replies when the work
// is done. decode_request() reads `timeout` and the numbers of shards and replicas.
Status check_ignored(std::string_view name, const JsonValue& value, const FieldPath& at) {
    // Settings of Qdrant for speed and memory.
    if (name.ends_with("_config") || name == "index") return {};
    if (name == "payload" || name == "params") return expect_kind(value, JsonKind::object, at);
    if (name == "acorn") return check_acorn(value, at);
    if (name == "datatype") return read_word(value, at, {"float32", "float16", "uint8"}).status();
    if (name == "wait" || name == "exact" || name == "on_disk_payload")
        return read_bool(value, at).status();
    if (name == "ordering") return read_word(value, at, {"weak", "medium", "strong"}).status();
    if (name == "sharding_method") return check_default(value, at, "auto", "custom");
    if (name == "on_error") return check_default(value, at, "fail_batch", "fail_query");
    if (name != "consistency" || value.is_integer()) return read_integer(value, at, 1).status();
    return read_word(value, at, {"majority", "quorum", "all"}).status();
}

// Calls visit(field) for the fields that are members of the object, until it returns true.
template <typename Visit>
bool any_field(const MessageType& type, const Visit& visit) {
    for (const Field& field : type.fields) {
        if (field.inlined != nullptr ? any_field(field.inlined(), visit) : visit(field))
            return true;
    }
    return false;
}

Status unknown_member(std::string_view name, const FieldPath& at, const MessageType& type) {
    std::string known;
    const auto add = [&known](std::string_view each) {
        if (!each.empty()) base::cat_append(known, base::cat(known.empty() ? "" : ", ", each));
    };
    any_field(type, [&](const Field& field) {
        add(field.name);
        return false;
    });
    for (const std::string_view each : words_of(type.ignored)) add(each);
    return Status::make_invalid(
               at.say("unknown member ", quoted(name),
                      known.empty() ? "; no members are allowed" : "; allowed: ", known))
        .because(base::Reason::unknown_member);
}

std::vector<std::string_view> names_of_fields(const MessageType& type) {
    std::vector<std::string_view> out;
    any_field(type, [&out](const Field& field) {
        out.push_back(field.name);
        return false;
    });
    for (const std::string_view each : words_of(type.unsupported)) out.push_back(each);
    return out;
}

Status check_members(const JsonValue& object, const FieldPath& at, const MessageType& type,
                     const Context& context) {
    for (const auto& [name, value] : object.members()) {
        const auto is_named = [name = std::string_view(name)](const Field& field) {
            return !field.name.empty() && (field.name == name || field.rules.alias == name);
        };
        if (any_field(type, is_named)) continue;
        const FieldPath member(at, name);
        if (has_word(type.ignored, name)) {
            if (!value.is(JsonKind::null)) GRAPE_TRY(check_ignored(name, value, member));
        } else if (has_word(type.unsupported, name)) {
            if (!asks_for_nothing(value)) return unsupported(member);
        } else if (!context.ignores_unknown) {
            return unknown_member(name, at, type);
        } else if (!asks_for_nothing(value)) {
            GRAPE_TRY(refuse_slip(name, names_of_fields(type), at));
        }
    }
    return {};
}

Status check_one_of_fields(const JsonValue& object, const FieldPath& at, const MessageType& type) {
    size_t set = 0;
    for (const std::string_view name : words_of(type.one_of)) {
        set += size_t{find_member(object, name) != nullptr};
    }
    return check_one_of(set, type, at);
}

// Finds the value of a field by its name or its alias.
base::Result<const JsonValue*> find_value(const JsonValue& object, const FieldPath& at,
                                          const Field& field, std::string_view* name) {
    *name = field.name;
    const JsonValue* const value = find_member(object, field.name);
    if (field.rules.alias.empty()) return value;
    const JsonValue* const other = find_member(object, field.rules.alias);
    if (other == nullptr) return value;
    *name = field.rules.alias;
    if (value == nullptr) return other;
    return Status::make_invalid(FieldPath(at, field.rules.alias)
                                    .say("means the same as ", field.name, "; give one of them"));
}

Status read_field(const JsonValue& object, const FieldPath& at, const Field& field,
                  Context& context, void* message) {
    std::string_view name;
    GRAPE_ASSIGN(const JsonValue* value, find_value(object, at, field, &name));
    const FieldPath here(at, name);
    if (value != nullptr) return field.from_json(*value, {here, context, field.rules}, message);
    if (inherit_collection(field, context, message) || !field.rules.mandatory) return {};
    return here.missing();
}

Status read_fields(const JsonValue& object, const FieldPath& at, const MessageType& type,
                   Context& context, void* message) {
    GRAPE_TRY(check_one_of_fields(object, at, type));
    for (const Field& field : type.fields) {
        if (field.name.empty()) continue;
        if (field.inlined != nullptr) {
            GRAPE_TRY(read_fields(object, at, field.inlined(), context, field.member(message)));
        } else {
            GRAPE_TRY(read_field(object, at, field, context, message));
        }
        if (type.is_batch) share_collection(field, context, message);
    }
    return type.finish == nullptr ? Status() : type.finish(message, at);
}

std::string names_of(std::span<const Alternative> alternatives) {
    std::string out;
    for (const Alternative& each : alternatives) {
        base::cat_append(out, base::cat(out.empty() ? "" : ", ", each.name));
    }
    return out;
}

}  // namespace

Status read_message(const JsonValue& value, const FieldPath& at, const MessageType& type,
                    Context& context, void* message) {
    GRAPE_TRY(expect_kind(value, JsonKind::object, at));
    GRAPE_TRY(check_members(value, at, type, context));
    return read_fields(value, at, type, context, message);
}

Status read_alternative(const JsonValue& value, const Place& place,
                        std::span<const Alternative> alternatives, void* variant) {
    GRAPE_TRY(expect_kind(value, JsonKind::object, place.at));
    if (value.members().size() != 1) {
        return Status::make_invalid(place.at.say("expected an object with one of ",
                                                 names_of(alternatives), ", got ",
                                                 value.members().size(), " members"));
    }
    const auto& [name, body] = value.members()[0];
    for (const Alternative& each : alternatives) {
        if (each.name != name) continue;
        return read_message(body, FieldPath(place.at, name), each.type(), place.context,
                            each.emplace(variant));
    }
    return Status::make_invalid(
               place.at.say("unknown member ", quoted(name), "; allowed: ", names_of(alternatives)))
        .because(base::Reason::unknown_member);
}

Status for_each_item(const JsonValue& array, const Place& place, const ReadItem& read) {
    GRAPE_TRY(expect_kind(array, JsonKind::array, place.at));
    const std::vector<JsonValue>& items = array.items();
    GRAPE_TRY(check_count(items.size(), place.rules.max, place.at));
    for (size_t i = 0; i < items.size(); ++i) {
        const FieldPath here(place.at, i);
        GRAPE_TRY(read(items[i], {here, place.context}));
    }
    return {};
}

}  // namespace grape::request::decode
