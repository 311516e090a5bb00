#include "core/index/field/field_values.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/base/datetime.h"
#include "core/index/field/field_key.h"
#include "core/index/field/geo.h"
#include "core/index/field/uuid_spellings.h"
#include "core/payload/payload_values.h"

namespace grape::index::field {
namespace {

using base::JsonKind;
using payload::PayloadView;

bool add_number(PayloadView value, FieldKind kind, FieldValues& out) {
    const std::optional<payload::Number> number = payload::number_in(value);
    if (!number) return false;
    const auto* real = std::get_if<double>(&*number);
    if (kind == FieldKind::integer && real != nullptr && !payload::whole({*real})) return false;
    out.add(number_key(*number));
    return true;
}

bool add_datetime(PayloadView value, FieldValues& out) {
    if (value.kind() != JsonKind::string) return false;
    const std::optional<int64_t> datetime_us = base::parse_datetime_us(value.as_string());
    if (datetime_us.has_value()) out.add(number_key(*datetime_us));
    return datetime_us.has_value();
}

bool add_uuid(PayloadView value, FieldValues& out) {
    if (value.kind() != JsonKind::string) return false;
    const std::optional<std::string> key = uuid_key(value.as_string());
    if (key.has_value()) out.add(*key);
    return key.has_value();
}

bool add_geo(PayloadView value, FieldValues& out) {
    const std::optional<GeoPoint> point = geo_point_of(value);
    if (point.has_value()) out.add(geo_key(*point));
    return point.has_value();
}

bool add_text(PayloadView value, const text::Tokenizer* tokenizer, FieldValues& out) {
    if (value.kind() != JsonKind::string || tokenizer == nullptr) return false;
    tokenizer->document(value.as_string(), [&](std::string_view token) { out.add(token); });
    return true;
}

// Returns false if this kind of index does not store the value.
bool add_value(PayloadView value, const FieldType& type, FieldValues& out) {
    switch (type.kind) {
        case FieldKind::keyword:
            if (value.kind() != JsonKind::string) return false;
            if (is_mixed_case_uuid(value.as_string())) return false;
            out.add(value.as_string());
            return true;
        case FieldKind::boolean:
            if (value.kind() != JsonKind::boolean) return false;
            out.add(boolean_key(value.as_bool()));
            return true;
        case FieldKind::integer:
        case FieldKind::floating:
            return add_number(value, type.kind, out);
        case FieldKind::datetime:
            return add_datetime(value, out);
        case FieldKind::uuid:
            return add_uuid(value, out);
        case FieldKind::geo:
            return add_geo(value, out);
        case FieldKind::text:
            return add_text(value, type.tokenizer.get(), out);
    }
    return false;
}

// For a value that the index stores.
ValueForm form_of(PayloadView value, FieldKind kind, std::string_view key) {
    if (value.kind() == JsonKind::array || kind == FieldKind::datetime || kind == FieldKind::geo ||
        (kind == FieldKind::uuid && uuid_of_key(key) != value.as_string()))
        return ValueForm::unknown;
    if (value.kind() != JsonKind::real) return ValueForm::plain;
    return value.as_real() == 0 && std::signbit(value.as_real()) ? ValueForm::unknown
                                                                 : ValueForm::real;
}

// `visited` is the number of values that the path matched before this one.
void note_value(PayloadView value, size_t visited, FieldFacts& facts) {
    size_t count = 1;
    switch (value.kind()) {
        case JsonKind::null:
            facts.is_null = true;
            count = 0;
            break;
        case JsonKind::array:
            count = value.size();
            for (size_t i = 0; i < count && !facts.is_null; ++i) {
                facts.is_null = value.item(i).kind() == JsonKind::null;
            }
            break;
        default:
            break;
    }
    facts.is_empty = facts.is_empty && count == 0;
    facts.has_several = visited > 0;
    facts.values_count = static_cast<uint32_t>(std::min<size_t>(count, FieldFacts::kCountMax));
}

}  // namespace

void FieldValues::clear() {
    facts = {};
    bytes_.clear();
    ends_.clear();
}

void FieldValues::add(std::string_view key) {
    bytes_.append(key);
    ends_.push_back(static_cast<uint32_t>(bytes_.size()));
}

void FieldValues::sort_unique() {
    if (ends_.size() < 2) return;
    const KeyList list = keys();
    order_.resize(ends_.size());
    std::iota(order_.begin(), order_.end(), 0u);
    std::sort(order_.begin(), order_.end(),
              [&](uint32_t a, uint32_t b) { return list[a] < list[b]; });
    sorted_bytes_.clear();
    sorted_ends_.clear();
    for (size_t i = 0; i < order_.size(); ++i) {
        if (i > 0 && list[order_[i]] == list[order_[i - 1]]) continue;
        sorted_bytes_.append(list[order_[i]]);
        sorted_ends_.push_back(static_cast<uint32_t>(sorted_bytes_.size()));
    }
    bytes_.swap(sorted_bytes_);
    ends_.swap(sorted_ends_);
}

void extract_field(PayloadView payload, const payload::JsonPath& path, const FieldType& type,
                   FieldValues& out) {
    out.clear();
    size_t visited = 0;
    PayloadView last;
    const auto take = [&](PayloadView value) {
        if (value.kind() == JsonKind::null) return;
        out.facts.has_other = !add_value(value, type, out) || out.facts.has_other;
    };
    payload::for_each_value_at(payload, path, [&](PayloadView value) {
        last = value;
        note_value(value, visited++, out.facts);
        if (value.kind() != JsonKind::array) return take(value);
        for (size_t i = 0; i < value.size(); ++i) take(value.item(i));
    });
    if (type.kind == FieldKind::text) return;
    out.sort_unique();
    if (visited == 0) out.facts.form = ValueForm::plain;
    if (visited == 1 && out.size() == 1) out.facts.form = form_of(last, type.kind, out[0]);
}

}  // namespace grape::index::field
