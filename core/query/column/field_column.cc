#include "core/query/column/field_column.h"

#include <algorithm>

#include "core/index/field/field_segment.h"

namespace grape::query::column {

using base::JsonValue;
using base::Result;
using index::field::FieldKind;
using index::field::FieldValues;
using index::field::ValueForm;

namespace {

JsonValue value_of_key(std::string_view key, FieldKind kind, ValueForm form) {
    if (kind == FieldKind::keyword) return JsonValue::of_string(std::string(key));
    if (kind == FieldKind::uuid) return JsonValue::of_string(index::field::uuid_of_key(key));
    if (kind == FieldKind::boolean) return JsonValue::of(index::field::boolean_of_key(key));
    const payload::Number number = index::field::number_of_key(key);
    if (form == ValueForm::plain) {
        if (const auto* whole = std::get_if<int64_t>(&number)) return JsonValue::of_integer(*whole);
        if (const auto* large = std::get_if<uint64_t>(&number))
            return JsonValue::of_unsigned(*large);
    }
    return JsonValue::of_real(payload::rounded(number));
}

JsonValue& member_at(JsonValue& root, std::span<const payload::JsonPath::Step> steps) {
    JsonValue* at = &root;
    for (const payload::JsonPath::Step& step : steps) {
        if (!at->is(base::JsonKind::object)) *at = JsonValue::make_object();
        JsonValue* const found = at->find(step.key);
        at = found != nullptr ? found : &at->members().emplace_back(step.key, JsonValue()).second;
    }
    return *at;
}

}  // namespace

FieldColumn::FieldColumn(const ShardSource& shard, const payload::JsonPath& path)
    : shard_(&shard), field_(shard.field(path)) {
    // A value takes several reads, and each read of a cold file can go to the disk.
    const auto is_cold = [](const auto& source) {
        return source->as_segment() != nullptr &&
               source->as_segment()->section().blob().placement() == storage::Placement::cold;
    };
    if (is(FieldKind::text) || (exists() && std::ranges::any_of(field_->sources, is_cold)))
        field_ = nullptr;
}

Result<const FieldValues*> FieldColumn::read(uint32_t row) {
    constexpr const FieldValues* kUnknown = nullptr;
    if (!exists()) return kUnknown;
    GRAPE_TRY(shard_->stop().check());
    const uint64_t version = shard_->written_at(row);
    if (version <= field_->covered_after || version > field_->covered_until) return kUnknown;
    for (const auto& source : field_->sources) {
        GRAPE_ASSIGN(const bool is_found, source->read(row, version, values_));
        if (!is_found) continue;
        const bool may_be_damaged = values_.size() == 0 && values_.facts.form == ValueForm::unknown;
        return values_.facts.has_other || may_be_damaged ? kUnknown : &values_;
    }
    return kUnknown;
}

ColumnPayloads::ColumnPayloads(const ShardSource& shard, std::span<const payload::JsonPath> paths) {
    constexpr size_t kColumnsMax = 8;  // with more, one read of the payload is preferred
    const auto is_key = [](const auto& step) {
        return step.kind == payload::JsonPath::Step::Kind::key;
    };
    for (const payload::JsonPath& path : paths) {
        members_.push_back({{shard, path}, path.steps()});
        if (paths.size() > kColumnsMax || !members_.back().column.exists() ||
            !std::ranges::all_of(path.steps(), is_key)) {
            members_.clear();
            return;
        }
    }
}

Result<std::optional<std::string>> ColumnPayloads::read(uint32_t row) {
    std::optional<std::string> out;
    if (members_.empty()) return out;
    JsonValue root = JsonValue::make_object();
    for (Member& each : members_) {
        GRAPE_ASSIGN(const FieldValues* values, each.column.read(row));
        if (values == nullptr || values->facts.form == ValueForm::unknown) return out;
        if (values->size() != 0) {
            member_at(root, each.steps) =
                value_of_key((*values)[0], each.column.kind(), values->facts.form);
        } else if (each.steps.size() > 1) {
            return out;  // the objects around the missing value may exist
        }
    }
    out = payload::encode_payload_value(root);
    return out;
}

}  // namespace grape::query::column
