#include "core/query/column/field_column.h"

#include <algorithm>

#include "core/index/field/field_segment.h"
#include "core/payload/payload_append.h"

namespace grape::query::column {

using base::Result;
using index::field::FieldKind;
using index::field::FieldValues;
using index::field::ValueForm;

namespace {

constexpr size_t kColumnsMax = 8;  // with more, one read of the payload is preferred

void append_key_as_value(std::string& out, std::string_view key, FieldKind kind, ValueForm form) {
    if (kind == FieldKind::keyword) return payload::append_text(out, key);
    if (kind == FieldKind::uuid) return payload::append_text(out, index::field::uuid_of_key(key));
    if (kind == FieldKind::boolean) {
        const bool is_true = index::field::boolean_of_key(key);
        return payload::append_tag(out, is_true ? payload::kTagTrue : payload::kTagFalse);
    }
    const payload::Number number = index::field::number_of_key(key);
    if (form == ValueForm::plain) {
        if (const auto* whole = std::get_if<int64_t>(&number))
            return payload::append_integer(out, *whole);
        if (const auto* large = std::get_if<uint64_t>(&number))
            return payload::append_unsigned(out, *large);
    }
    payload::append_real(out, payload::rounded(number));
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

Result<bool> FieldColumn::read_source(size_t number, uint32_t row, uint64_t version) {
    constexpr size_t kScanStepsMin = 16;
    const index::field::FieldSource& source = *field_->sources[number];
    const index::field::FieldSegment* const segment = source.as_segment();
    if (segment != nullptr && !segment->interval().contains(version)) return false;
    if (segment == nullptr || steps_ < kScanStepsMin || !EntryRun::suits(segment->section())) {
        last_run_ = SIZE_MAX;
        return source.read(row, version, values_);
    }
    runs_.resize(field_->sources.size());
    const bool is_kept = std::exchange(last_run_, number) == number;
    return runs_[number].read(segment->section(), row, is_kept, values_);
}

Result<const FieldValues*> FieldColumn::read(uint32_t row) {
    constexpr const FieldValues* kUnknown = nullptr;
    if (!exists()) return kUnknown;
    constexpr uint32_t kStepMax = 16, kStepsPerCheck = 16;
    steps_ = row - std::exchange(last_row_, row) <= kStepMax ? steps_ + 1 : 0;
    if (steps_ % kStepsPerCheck == 0) GRAPE_TRY(shard_->stop().check());
    const uint64_t version = shard_->written_at(row);
    if (version <= field_->covered_after || version > field_->covered_until) return kUnknown;
    for (size_t i = 0; i < field_->sources.size(); ++i) {
        GRAPE_ASSIGN(const bool is_found, read_source(i, row, version));
        if (!is_found) continue;
        const bool may_be_damaged = values_.size() == 0 && values_.facts.form == ValueForm::unknown;
        return values_.facts.has_other || may_be_damaged ? kUnknown : &values_;
    }
    return kUnknown;
}

Result<bool> FieldColumn::append_value(uint32_t row, std::string& out) {
    GRAPE_ASSIGN(const FieldValues* values, read(row));
    if (values == nullptr || values->facts.form == ValueForm::unknown) return false;
    if (values->size() != 0) append_key_as_value(out, (*values)[0], kind(), values->facts.form);
    return true;
}

ColumnPayloads::ColumnPayloads(const ShardSource& shard, std::span<const payload::JsonPath> paths) {
    if (paths.size() > kColumnsMax) return;
    bool is_usable = true;
    for (const payload::JsonPath& path : paths) {
        Member& member = members_.emplace_back(Member{{shard, path}, {}});
        is_usable = is_usable && member.column.exists();
        for (const payload::JsonPath::Step& step : path.steps()) {
            is_usable = is_usable && step.kind == payload::JsonPath::Step::Kind::key;
            member.keys.push_back(step.key);
        }
        levels_.resize(std::max(levels_.size(), member.keys.size()));
    }
    std::ranges::sort(members_, {}, &Member::keys);
    const auto contains = [](const Member& outer, const Member& inner) {
        return std::ranges::mismatch(outer.keys, inner.keys).in1 == outer.keys.end();
    };
    if (!is_usable || std::ranges::adjacent_find(members_, contains) != members_.end())
        members_.clear();
}

Result<bool> ColumnPayloads::append_object(uint32_t row, std::span<Member> members, size_t depth,
                                           std::string& out) {
    auto& [keys, values] = levels_[depth];
    keys.clear();
    values.clear();
    size_t ends[2 * kColumnsMax], value_ends[kColumnsMax], count = 0;
    while (!members.empty()) {
        const std::string& key = members.front().keys[depth];
        size_t size = 1;
        while (size < members.size() && members[size].keys[depth] == key) ++size;
        const size_t before = values.size();
        GRAPE_ASSIGN(const bool is_known,
                     members.front().keys.size() == depth + 1
                         ? members.front().column.append_value(row, values)
                         : append_object(row, members.first(size), depth + 1, values));
        // The objects around a missing value may exist.
        if (!is_known || (values.size() == before && depth != 0)) return false;
        members = members.subspan(size);
        if (values.size() == before) continue;
        ends[count] = keys.append(key).size();
        value_ends[count++] = values.size();
    }
    std::copy_n(value_ends, count, ends + count);
    payload::append_container(out, payload::kTagObject, {ends, 2 * count}, keys, values);
    return true;
}

Result<bool> ColumnPayloads::read(uint32_t row, std::string& out) {
    if (members_.empty()) return false;
    return append_object(row, members_, 0, out);
}

}  // namespace grape::query::column
