// Converts JSON trees to the binary form of payloads, and the binary form to trees and text.
#include <algorithm>

#include "core/base/limits.h"
#include "core/payload/payload.h"
#include "core/payload/payload_append.h"
#include "core/payload/payload_limit.h"

namespace grape::payload {

namespace {

void append_value(std::string& out, const base::JsonValue& value);

void append_array(std::string& out, const std::vector<base::JsonValue>& items) {
    std::string values;
    std::vector<size_t> ends;
    ends.reserve(items.size());
    for (const base::JsonValue& item : items) {
        append_value(values, item);
        ends.push_back(values.size());
    }
    append_container(out, kTagArray, ends, {}, values);
}

// Returns the members sorted by key. If a key appears twice, the last one wins.
std::vector<const base::JsonValue::Member*> sorted_members(
    const std::vector<base::JsonValue::Member>& all) {
    std::vector<const base::JsonValue::Member*> sorted;
    sorted.reserve(all.size());
    for (const base::JsonValue::Member& member : all) sorted.push_back(&member);
    std::stable_sort(sorted.begin(), sorted.end(),
                     [](const auto* a, const auto* b) { return a->first < b->first; });
    const auto same_key = [](const auto* a, const auto* b) { return a->first == b->first; };
    sorted.erase(sorted.begin(), std::unique(sorted.rbegin(), sorted.rend(), same_key).base());
    return sorted;
}

void append_object(std::string& out, const std::vector<base::JsonValue::Member>& all) {
    const std::vector<const base::JsonValue::Member*> members = sorted_members(all);
    std::string keys;
    std::string values;
    std::vector<size_t> ends(2 * members.size());
    for (size_t i = 0; i < members.size(); ++i) {
        keys.append(members[i]->first);
        ends[i] = keys.size();
        append_value(values, members[i]->second);
        ends[members.size() + i] = values.size();
    }
    append_container(out, kTagObject, ends, keys, values);
}

void append_value(std::string& out, const base::JsonValue& value) {
    switch (value.kind()) {
        case base::JsonKind::null:
            return append_tag(out, kTagNull);
        case base::JsonKind::boolean:
            return append_tag(out, value.as_bool() ? kTagTrue : kTagFalse);
        case base::JsonKind::integer:
            return append_integer(out, value.as_integer());
        case base::JsonKind::unsigned_integer:
            return append_unsigned(out, value.as_unsigned());
        case base::JsonKind::real:
            return append_real(out, value.as_real());
        case base::JsonKind::string:
            return append_text(out, value.as_string());
        case base::JsonKind::array:
            return append_array(out, value.items());
        case base::JsonKind::object:
            return append_object(out, value.members());
    }
}

// Subtracts the minimum encoded size of `value` from `left`, the number of bytes that the payload
// may still use. Returns false if `left` is too small. This rejects most payloads that are too
// large without encoding them.
bool may_fit(const base::JsonValue& value, size_t& left) {
    const auto take = [&left](size_t bytes) {
        const bool fits = bytes <= left;
        left -= fits ? bytes : left;
        return fits;
    };
    if (!take(1)) return false;
    if (value.is(base::JsonKind::string)) return take(value.as_string().size());
    if (value.is(base::JsonKind::array)) {
        return std::all_of(
            value.items().begin(), value.items().end(),
            [&](const base::JsonValue& item) { return take(1) && may_fit(item, left); });
    }
    if (!value.is(base::JsonKind::object)) return true;
    return std::all_of(value.members().begin(), value.members().end(),
                       [&](const base::JsonValue::Member& member) {
                           return take(2 + member.first.size()) && may_fit(member.second, left);
                       });
}

}  // namespace

std::string_view empty_payload() {
    return {"\x18\x00", 2};
}

std::string encode_payload_value(const base::JsonValue& value) {
    std::string out;
    append_value(out, value);
    return out;
}

base::Result<std::string> encode_payload(const base::JsonValue& object, std::string_view field) {
    if (!object.is(base::JsonKind::object)) {
        return base::Status::make_invalid(field, ": expected an object, got ", object.kind_name())
            .because(base::Reason::wrong_type);
    }
    if (object.depth() > base::limits::payload_depth_max) {
        return base::Status::make_limit(field, ": nested ", object.depth(),
                                        " levels deep (maximum ", base::limits::payload_depth_max,
                                        ")");
    }
    size_t left = base::limits::payload_bytes_max;
    if (!may_fit(object, left)) return payload_too_large(field);
    std::string out = encode_payload_value(object);
    if (out.size() > base::limits::payload_bytes_max) return payload_too_large(field);
    return out;
}

base::JsonValue decode_payload(PayloadView view) {
    switch (view.kind()) {
        case base::JsonKind::null:
            return {};
        case base::JsonKind::boolean:
            return base::JsonValue::of(view.as_bool());
        case base::JsonKind::integer:
            return base::JsonValue::of_integer(view.as_integer());
        case base::JsonKind::unsigned_integer:
            return base::JsonValue::of_unsigned(view.as_unsigned());
        case base::JsonKind::real:
            return base::JsonValue::of_real(view.as_real());
        case base::JsonKind::string:
            return base::JsonValue::of_string(std::string(view.as_string()));
        case base::JsonKind::array: {
            base::JsonValue array = base::JsonValue::make_array();
            const size_t count = view.size();
            array.items().reserve(count);
            for (size_t i = 0; i < count; ++i)
                array.items().push_back(decode_payload(view.item(i)));
            return array;
        }
        case base::JsonKind::object: {
            base::JsonValue object = base::JsonValue::make_object();
            const size_t count = view.size();
            object.members().reserve(count);
            for (size_t i = 0; i < count; ++i) {
                object.members().emplace_back(view.key(i), decode_payload(view.member(i)));
            }
            return object;
        }
    }
    return {};
}

void write_payload_json(PayloadView view, base::JsonWriter& out) {
    switch (view.kind()) {
        case base::JsonKind::null:
            out.null();
            return;
        case base::JsonKind::boolean:
            out.value(view.as_bool());
            return;
        case base::JsonKind::integer:
            out.value(view.as_integer());
            return;
        case base::JsonKind::unsigned_integer:
            out.value(view.as_unsigned());
            return;
        case base::JsonKind::real:
            out.value(view.as_real());
            return;
        case base::JsonKind::string:
            out.value(view.as_string());
            return;
        case base::JsonKind::array:
            out.begin_array();
            for (size_t i = 0, n = view.size(); i < n; ++i) write_payload_json(view.item(i), out);
            out.end_array();
            return;
        case base::JsonKind::object:
            out.begin_object();
            for (size_t i = 0, n = view.size(); i < n; ++i) {
                out.key(view.key(i));
                write_payload_json(view.member(i), out);
            }
            out.end_object();
            return;
    }
}

}  // namespace grape::payload
