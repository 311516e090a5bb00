#include "net/server/grpc/from_json.h"

#include <algorithm>

namespace grape::net::server::grpc {

using base::JsonKind;
using base::JsonValue;

namespace {

using Type = protobuf::FieldDescriptor;

bool fits_message(const MessageForm& form, const JsonValue& value);

bool fits_item(const FieldForm& form, const JsonValue& value) {
    switch (form.field->type()) {
        case Type::TYPE_MESSAGE:
            return fits_message(*form.message, value);
        case Type::TYPE_ENUM:
            return value.is(form.field->enum_type()->name() == "NullValue" ? JsonKind::null
                                                                           : JsonKind::string);
        case Type::TYPE_STRING:
            return value.is(JsonKind::string);
        case Type::TYPE_BOOL:
            return value.is(JsonKind::boolean);
        case Type::TYPE_FLOAT:
        case Type::TYPE_DOUBLE:
            // In a choice, integers are left to the field for integers.
            return value.is_number() &&
                   (form.field->real_containing_oneof() == nullptr || !value.is(JsonKind::integer));
        default:
            return value.is_integer();
    }
}

bool fits_field(const FieldForm& form, const JsonValue& value) {
    if (!form.field->is_repeated()) return fits_item(form, value);
    return value.is(form.field->is_map() ? JsonKind::object : JsonKind::array);
}

// JSON does not say which of several alternatives a value is, so its form has to tell.
bool fits_message(const MessageForm& form, const JsonValue& value) {
    const std::string& name = form.type->name();
    if (name == "VectorParams")
        return value.find("size") != nullptr && value.find("size")->is_number();
    if (name == "KeywordPrefixParams" || name == "TextScoringParams") {
        return value.as_bool() || value.is(JsonKind::object);
    }
    if (form.fields.empty() || form.fields.front().name != kWhole) return !value.is(JsonKind::null);
    return std::ranges::any_of(form.fields,
                               [&](const FieldForm& field) { return fits_field(field, value); });
}

void write_message(const MessageForm& form, const JsonValue& value, WireWriter& out);

void write_item(const FieldForm& form, const JsonValue& value, WireWriter& out) {
    const int number = form.field->number();
    switch (form.field->type()) {
        case Type::TYPE_MESSAGE:
            return out.nested(number, [&] { write_message(*form.message, value, out); });
        case Type::TYPE_ENUM:
            for (const auto& [code, word] : form.words) {
                if (word != value.as_string() && !value.is(JsonKind::null)) continue;
                return out.varint(number, static_cast<uint64_t>(code));
            }
            return;
        case Type::TYPE_STRING:
            return out.bytes(number, value.as_string());
        case Type::TYPE_BOOL:
            return out.varint(number, value.as_bool() ? 1 : 0);
        case Type::TYPE_FLOAT:
            return out.real(number, static_cast<float>(value.as_real()));
        case Type::TYPE_DOUBLE:
            return out.real(number, value.as_real());
        default:
            return out.varint(number, value.as_unsigned());
    }
}

// Returns false and writes nothing if the value is not of the field's type.
bool write_field(const FieldForm& form, const JsonValue* value, WireWriter& out) {
    if (value == nullptr || !fits_field(form, *value)) return false;
    if (form.field->is_map()) {
        for (const JsonValue::Member& member : value->members()) {
            out.nested(form.field->number(), [&] {
                out.bytes(1, member.first);
                write_field(form.message->fields[1], &member.second, out);
            });
        }
    } else if (form.field->is_repeated()) {
        for (const JsonValue& item : value->items()) write_item(form, item, out);
    } else {
        write_item(form, *value, out);
    }
    return true;
}

void write_message(const MessageForm& form, const JsonValue& given, WireWriter& out) {
    JsonValue adapted;
    if (form.adapters.from_rest != nullptr) adapted = form.adapters.from_rest(given);
    const JsonValue& value = form.adapters.from_rest != nullptr ? adapted : given;
    for (const FieldForm& field : form.fields) {
        if (field.name != kWhole) {
            write_field(field, value.find(field.name), out);
        } else if (write_field(field, &value, out)) {
            return;
        }
    }
}

}  // namespace

// Some responses have the members of `result` as their own fields.
void write_response(const MessageForm& form, const JsonValue& body, WireWriter& out) {
    const JsonValue* result = body.find("result");
    for (const FieldForm& field : form.fields) {
        const JsonValue* value = body.find(field.name);
        if (value == nullptr && result != nullptr) value = result->find(field.name);
        if (field.name != "usage") write_field(field, value, out);
    }
}

}  // namespace grape::net::server::grpc
