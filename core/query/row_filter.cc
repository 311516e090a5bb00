#include "core/query/row_filter.h"

#include <algorithm>

namespace grape::query {

using base::Result;
using base::Status;

namespace {

// Sorts `few` only if it is short: sorting a long list costs more than a search gains.
void sort_few(RowSets& sets) {
    constexpr size_t kWordsPerSortedRow = 16;
    if (sets.few && sets.few->size() * kWordsPerSortedRow < sets.possible.words().size() &&
        !std::ranges::is_sorted(*sets.few))
        std::ranges::sort(*sets.few);
}

// With an index that is `nested`, `is_empty` asks whether one element of the array lacks the field.
std::optional<Condition> ask_elements(const Condition& condition, const ShardSource& rows) {
    const auto* empty = std::get_if<IsEmpty>(&condition);
    const FieldIndex* field = empty == nullptr ? nullptr : rows.field(empty->key);
    if (field == nullptr || field->type.nested_bytes == 0) return std::nullopt;
    const std::string path = empty->key.to_string();
    const size_t size = field->type.nested_bytes;
    if (size + 3 > path.size()) return std::nullopt;
    const auto array = payload::JsonPath::parse(path.substr(0, size), "");
    const auto inside = payload::JsonPath::parse(path.substr(size + 3), "");
    if (!array.ok() || !inside.ok()) return std::nullopt;
    const auto element = std::make_shared<Filter>();
    element->must.emplace_back(IsEmpty{*inside, empty->wanted});
    return Nested{*array, element};
}

bool has_one_condition(const Filter& filter) {
    if (filter.must.size() != 1 || !filter.should.empty() || !filter.must_not.empty() ||
        filter.min_should) {
        return false;
    }
    const auto* inner = std::get_if<SubFilter>(&filter.must.front());
    return inner == nullptr || has_one_condition(*inner->filter);
}

// Returns the number of rows that the checks of one condition reject, if that is fast.
Result<std::optional<uint64_t>> count_rejected(const ColumnChecks& checks) {
    std::optional<uint64_t> sum = 0;
    for (const index::field::check::ColumnCheck& each : checks) {
        GRAPE_ASSIGN(const std::optional<uint64_t> count, each.count_rejected());
        if (!count) return count;
        *sum += *count;
    }
    return sum;
}

}  // namespace

TextFields text_fields(const ShardSource& rows) {
    return [&rows](const payload::JsonPath& path) -> std::optional<TextField> {
        const FieldIndex* found = rows.field(path);
        if (found == nullptr || found->type.kind != index::field::FieldKind::text) return {};
        return TextField{found->type.tokenizer, found->type.phrase_matching};
    };
}

Result<std::unique_ptr<RowFilter>> RowFilter::make(const Filter& given, const ShardSource& rows,
                                                   bool may_defer) {
    std::unique_ptr<RowFilter> out(new RowFilter(rows));
    out->replaced_ = replace_conditions(
        given, [&rows](const Condition& each) { return ask_elements(each, rows); });
    const Filter& filter = out->replaced_ == nullptr ? given : *out->replaced_;
    const bool defers = may_defer && has_one_condition(filter);
    GRAPE_ASSIGN(out->sets_, find_rows(filter, rows, defers ? &out->deferred_ : nullptr));
    if (!out->deferred_.empty() && out->sets_.exact()) {
        GRAPE_DCHECK(!out->sets_.few);
        GRAPE_ASSIGN(const std::optional<uint64_t> rejected, count_rejected(out->deferred_));
        out->count_ = out->sets_.possible.count() - rejected.value_or(0);
        if (rejected) return out;
    }
    GRAPE_TRY(apply_checks(std::exchange(out->deferred_, {}), out->sets_));
    out->count_ = out->sets_.few ? out->sets_.few->size() : out->sets_.possible.count();
    GRAPE_DCHECK(out->count_ == out->sets_.possible.count());
    sort_few(out->sets_);
    if (out->sets_.sure == out->sets_.possible) out->sets_.sure.reset();
    if (out->sets_.exact()) return out;
    GRAPE_ASSIGN(out->check_, PayloadCheck::make(filter, text_fields(rows)));
    return out;
}

std::unique_ptr<RowFilter> RowFilter::of(const index::field::RowBitset& given,
                                         const ShardSource& rows) {
    std::unique_ptr<RowFilter> out(new RowFilter(rows));
    out->sets_.possible = index::field::RowBitset(rows.high());
    const uint32_t end = std::min(given.size(), rows.high());
    for (uint32_t row = given.next(0); row < end; row = given.next(row + 1)) {
        if (rows.alive(row)) out->sets_.possible.set(row);
    }
    out->count_ = out->sets_.possible.count();
    return out;
}

bool RowFilter::passes_deferred(uint32_t row) const {
    return std::ranges::none_of(deferred_, [&](const index::field::check::ColumnCheck& each) {
        const Result<bool> is_rejected = each.rejects(row);
        if (!is_rejected.ok()) status_ = is_rejected.status();
        return !is_rejected.ok() || *is_rejected;
    });
}

void RowFilter::prepare_for(uint64_t candidates) const {
    const auto pays = [candidates](const auto& each) { return each.pays_for(candidates); };
    if (std::ranges::none_of(deferred_, pays)) complete();
}

void RowFilter::complete() const {
    if (deferred_.empty()) return;
    const Status applied = apply_checks(std::exchange(deferred_, {}), sets_);
    if (!applied.ok()) status_ = applied;
    // Callers rely on the count, which a damaged file may not agree with.
    count_ = sets_.possible.count();
}

Result<bool> RowFilter::matches(uint32_t row) {
    if (!deferred_.empty()) return may_match(row);
    if (sets_.surely().test(row)) return true;
    if (!sets_.possible.test(row)) return false;
    const payload::PointId id = rows_.id(row);
    RowFacts facts(rows_, row, id);
    GRAPE_ASSIGN(const bool matches, check_->matches(facts));
    payload_reads_ += facts.was_read() ? 1 : 0;
    if (matches) {
        sets_.sure->set(row);
    } else {
        sets_.possible.clear(row);
        count_ -= 1;
    }
    return matches;
}

void RowFilter::exclude(const index::field::RowBitset& rows) {
    complete();
    sets_.possible.and_not(rows);
    if (sets_.sure) sets_.sure->and_not(rows);
    if (sets_.few) std::erase_if(*sets_.few, [&rows](uint32_t row) { return rows.test(row); });
    count_ = sets_.possible.count();
}

Status RowFilter::settle() {
    complete();
    if (sets_.exact()) return status_;
    index::field::RowBitset open = sets_.possible;
    open.and_not(*sets_.sure);
    for (uint32_t row = open.next(0); row < open.size(); row = open.next(row + 1)) {
        GRAPE_TRY(matches(row).status());
    }
    return {};
}

}  // namespace grape::query
