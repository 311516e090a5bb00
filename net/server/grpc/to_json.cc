#include "net/server/grpc/to_json.h"

#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <bit>
#include <cfloat>
#include <cmath>
#include <deque>
#include <optional>
#include <utility>

#include "core/base/limits.h"
#include "core/base/utf8.h"
#include "net/server/grpc/wire.h"

namespace grape::net::server::grpc {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

using Field = protobuf::FieldDescriptor;

// One level of a payload is up to three messages.
constexpr size_t kMessageDepthMax = 3 * base::limits::json_depth_max;
constexpr size_t kNamedDepthMax = 8;  // errors name only the outer fields
// Estimates of the memory in the tree, besides the characters of strings.
constexpr uint64_t kNumberBytes = 16, kContainerBytes = 64, kMemberBytes = 64;

Status damaged() {
    return Status::make_invalid("is not a valid protobuf message");
}

WireType wire_type_of(const Field& field) {
    switch (field.type()) {
        case Field::TYPE_DOUBLE:
            return WireType::fixed64;
        case Field::TYPE_FLOAT:
            return WireType::fixed32;
        case Field::TYPE_STRING:
        case Field::TYPE_MESSAGE:
            return WireType::bytes;
        default:
            return WireType::varint;
    }
}

Result<JsonValue> finite_number(double value) {
    if (std::isfinite(value)) return JsonValue::of_real(value);
    return Status::make_invalid("is not a finite number");
}

// Returns null for values that mean "not set".
Result<JsonValue> enum_word(const FieldForm& form, uint64_t number) {
    if (form.field->enum_type()->name() == "NullValue") return JsonValue();
    const auto found = form.words.find(static_cast<int>(number));
    if (found == form.words.end())
        return Status::make_invalid("unknown value ", std::to_string(number));
    return found->second.empty() ? JsonValue() : JsonValue::of_string(found->second);
}

// Turns entries {"key": ..., "value": ...} into an object. If a key appears twice, the last wins.
JsonValue object_of_entries(JsonValue entries) {
    std::map<std::string, JsonValue> sorted;
    for (JsonValue& entry : entries.items()) {
        JsonValue* value = entry.find("value");
        sorted[entry.find("key")->as_string()] = value != nullptr ? std::move(*value) : JsonValue();
    }
    JsonValue object = JsonValue::make_object();
    for (auto& [key, value] : sorted) object.members().emplace_back(key, std::move(value));
    return object;
}

Status add_member(JsonValue& object, std::string_view name, JsonValue value) {
    if (object.find(name) != nullptr) return Status::make_invalid(name, ": is given twice");
    if (object.is(JsonKind::null)) {
        object = JsonValue::make_object();
        object.members().reserve(4);
    }
    object.members().emplace_back(name, std::move(value));
    return {};
}

class MessageReader {
  public:
    explicit MessageReader(uint64_t bytes_max) : bytes_left_(bytes_max) {}

    Result<JsonValue> read_message(const MessageForm& form, std::string_view bytes) {
        const size_t depth = ++depth_;
        if (depth > kMessageDepthMax) return Status::make_limit("is nested too deeply");
        if (levels_.size() < depth) levels_.emplace_back();
        Slots& slots = levels_[depth - 1];
        slots.clear();
        slots.resize(form.fields.size());
        while (!bytes.empty()) {
            const std::optional<WireField> wire = take_field(bytes);
            if (!wire) return damaged();
            const Field* field = form.type->FindFieldByNumber(wire->number);
            if (field == nullptr && form.refuses_unknown) {
                return Status::make_invalid("unknown field ", std::to_string(wire->number));
            }
            if (field == nullptr) continue;
            const Status status = read_field(form, *field, *wire, slots);
            if (!status.ok())
                return depth <= kNamedDepthMax ? status.with_context(field->name()) : status;
        }
        if (form.type->options().map_entry()) GRAPE_TRY(add_default_value(form, slots));
        --depth_;
        GRAPE_ASSIGN(JsonValue value, assemble(form, slots));
        if (form.adapters.to_rest != nullptr) GRAPE_TRY(form.adapters.to_rest(value));
        return value;
    }

  private:
    using Slots = std::vector<std::optional<JsonValue>>;  // the value of each field

    Status spend(uint64_t bytes) {
        if (bytes > bytes_left_)
            return Status::make_limit("has too many values; split the request");
        bytes_left_ -= bytes;
        return {};
    }

    // Some clients leave out the value of an entry if it is an empty message. A payload value
    // without a kind stays null.
    Status add_default_value(const MessageForm& entry, Slots& slots) {
        const MessageForm* value = entry.fields[1].message;
        if (slots[1] || value == nullptr || value->type->name() == "Value") return {};
        return read_field(entry, *entry.fields[1].field, {2, WireType::bytes, 0, ""}, slots);
    }

    Status read_field(const MessageForm& parent, const Field& field, const WireField& wire,
                      Slots& slots) {
        const FieldForm& form = parent.fields[static_cast<size_t>(field.index())];
        std::optional<JsonValue>& slot = slots[static_cast<size_t>(field.index())];
        if (form.is_vector && !slot && wire.type == WireType::bytes && !wire.bytes.empty()) {
            GRAPE_ASSIGN(slot, read_floats(wire.bytes));
            return {};
        }
        if (field.is_repeated()) {
            if (!slot) slot = JsonValue::make_array();
            return read_items(form, wire, slot->items());
        }
        // Protobuf would merge the two. Taking only one could lose the conditions of a filter.
        if (slot && form.message != nullptr) return Status::make_invalid("is given twice");
        const protobuf::OneofDescriptor* choice = field.real_containing_oneof();
        for (int i = 0; choice != nullptr && i < choice->field_count(); ++i) {
            slots[static_cast<size_t>(choice->field(i)->index())].reset();
        }
        GRAPE_ASSIGN(slot, read_value(form, wire));
        return {};
    }

    Result<JsonValue> read_floats(std::string_view bytes) {
        static_assert(std::endian::native == std::endian::little);
        if (bytes.size() % sizeof(float) != 0) return damaged();
        GRAPE_TRY(spend(kContainerBytes + bytes.size()));
        std::vector<float> numbers(bytes.size() / sizeof(float));
        bytes.copy(reinterpret_cast<char*>(numbers.data()), bytes.size());
        int is_wrong = 0;  // without a branch, so that the compiler can vectorise the loop
        for (const float each : numbers)
            is_wrong |= static_cast<int>(!(std::fabs(each) <= FLT_MAX));
        if (is_wrong != 0) return finite_number(NAN);
        return JsonValue::of_floats(std::move(numbers));
    }

    Status read_items(const FieldForm& form, const WireField& wire, std::vector<JsonValue>& out) {
        const WireType type = wire_type_of(*form.field);
        if (wire.type != WireType::bytes || type == WireType::bytes) {
            GRAPE_ASSIGN(JsonValue item, read_value(form, wire));
            out.push_back(std::move(item));
            return {};
        }
        if (out.empty() && type == WireType::fixed32)
            out.reserve(wire.bytes.size() / sizeof(float));
        for (std::string_view packed = wire.bytes; !packed.empty();) {
            const std::optional<WireField> each = take_value(type, packed);
            if (!each) return damaged();
            GRAPE_ASSIGN(JsonValue item, read_value(form, *each));
            out.push_back(std::move(item));
        }
        return {};
    }

    Result<JsonValue> read_value(const FieldForm& form, const WireField& wire) {
        if (wire.type != wire_type_of(*form.field)) return damaged();
        GRAPE_TRY(spend(wire.type == WireType::bytes ? kContainerBytes : kNumberBytes));
        switch (form.field->type()) {
            case Field::TYPE_MESSAGE:
                return read_message(*form.message, wire.bytes);
            case Field::TYPE_STRING:
                if (!base::is_utf8(wire.bytes)) return Status::make_invalid("is not UTF-8");
                return JsonValue::of_string(std::string(wire.bytes));
            case Field::TYPE_FLOAT:
                return finite_number(std::bit_cast<float>(static_cast<uint32_t>(wire.bits)));
            case Field::TYPE_DOUBLE:
                return finite_number(std::bit_cast<double>(wire.bits));
            case Field::TYPE_BOOL:
                return JsonValue::of(wire.bits != 0);
            case Field::TYPE_ENUM:
                return enum_word(form, wire.bits);
            case Field::TYPE_INT32:
            case Field::TYPE_INT64:
                return JsonValue::of_integer(static_cast<int64_t>(wire.bits));
            default:
                return JsonValue::of_unsigned(wire.bits);
        }
    }

    // Protobuf does not send empty lists, nor zeros in fields that cannot be missing.
    Status fill_default(const FieldForm& form, std::optional<JsonValue>& slot) {
        const Field& field = *form.field;
        if (!slot && field.is_repeated()) slot = JsonValue::make_array();
        if (field.is_map()) slot = object_of_entries(*std::move(slot));
        if (slot) return {};
        GRAPE_ASSIGN(slot, read_value(form, {0, wire_type_of(field), 0, {}}));
        return {};
    }

    Result<JsonValue> assemble(const MessageForm& form, Slots& slots) {
        JsonValue object;  // many messages become a single value instead
        for (size_t i = 0; i < slots.size(); ++i) {
            const std::string_view name = form.fields[i].name;
            if (form.fields[i].has_default) GRAPE_TRY(fill_default(form.fields[i], slots[i]));
            if (!slots[i] || name == kDropped) continue;
            if (name == kWhole) return *std::move(slots[i]);
            GRAPE_TRY(
                spend(kMemberBytes + (form.fields[i].field->is_repeated() ? kContainerBytes : 0)));
            if (name != kMerged) {
                if (slots[i]->is(JsonKind::null)) continue;
                GRAPE_TRY(add_member(object, name, *std::move(slots[i])));
                continue;
            }
            for (auto& [inner, value] : slots[i]->members()) {
                GRAPE_TRY(add_member(object, inner, std::move(value)));
            }
        }
        if (object.is(JsonKind::object)) return object;
        if (!form.is_choice) return JsonValue::make_object();
        if (form.type->name() == "Value") return JsonValue();
        // A newer client may have sent a kind of condition that this server does not know.
        return Status::make_invalid("is empty, or of an unknown kind");
    }

    uint64_t bytes_left_;
    size_t depth_ = 0;
    std::deque<Slots> levels_;  // the messages of one depth share their memory
};

}  // namespace

Result<JsonValue> to_json(const MessageForm& form, std::string_view message, uint64_t bytes_max) {
    GRAPE_ASSIGN(JsonValue body, MessageReader(bytes_max).read_message(form, message));
    if (body.depth() <= base::limits::json_depth_max) return body;
    return Status::make_limit("is nested too deeply");
}

}  // namespace grape::net::server::grpc
