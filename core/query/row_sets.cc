// Evaluates filters as operations on RowSets. For a condition without an index, every live row may
// match and none matches for certain.
#include "core/query/row_sets.h"

#include <map>

#include "core/index/field/field_overlay.h"
#include "core/index/field/field_segment.h"
#include "core/query/field_condition.h"
#include "core/query/row_counts.h"

namespace grape::query {

using base::Result;
using base::Status;
using index::field::RowBitset;

namespace {

bool is_tested_by_row(const Condition& condition) {
    return std::holds_alternative<HasVector>(condition) || std::holds_alternative<Slice>(condition);
}

// Whether the check is true of several values if it is true of one of them.
bool needs_one_value(const FieldCondition& condition) {
    return !std::holds_alternative<MatchExcept>(condition.check) &&
           !std::holds_alternative<MatchText>(condition.check) &&
           !std::holds_alternative<ValuesCount>(condition.check);
}

// Adds a condition with "and". `sets` is absent before the first one.
void narrow_sets(std::optional<RowSets>& sets, RowSets by) {
    if (sets) {
        sets->narrow(by);
    } else {
        sets = std::move(by);
    }
}

class Finder {
  public:
    explicit Finder(const ShardSource& rows) : rows_(rows) {}

    // These two may leave it to new checks in `deferred` to remove rows from their results.
    Result<RowSets> find(const Filter& filter, ColumnChecks* deferred = nullptr) const;
    Status add_entries(const FieldIndex& field, const index::field::FieldLookup& lookup,
                       RowSets& out, ColumnChecks* deferred = nullptr) const;

    // FieldCondition, IsEmpty and IsNull.
    template <typename OnField>
    Result<RowSets> operator()(const OnField& condition) const {
        const std::optional<IndexQuestion> asked = ask(condition, rows_);
        return asked ? answer(*asked->field, asked->question) : unknown();
    }
    Result<RowSets> operator()(const HasId& condition) const {
        RowSets out = nothing();
        for (const payload::PointId& id : condition.ids) {
            GRAPE_ASSIGN(const std::optional<uint32_t> row, rows_.find_row(id));
            if (row) out.add(*row);
        }
        return out;
    }
    Result<RowSets> operator()(const HasVector& condition) const {
        return test_rows(condition, rows_.live_rows());
    }
    Result<RowSets> operator()(const Slice& condition) const {
        return test_rows(condition, rows_.live_rows());
    }
    Result<RowSets> operator()(const SubFilter& condition) const { return find(*condition.filter); }
    Result<RowSets> operator()(const Nested& condition) const;

  private:
    RowSets nothing() const { return RowSets::nothing(rows_.high()); }
    RowSets everything() const { return {rows_.live_rows(), {}}; }
    RowSets unknown() const { return {rows_.live_rows(), RowBitset(rows_.high())}; }
    RowSets negation(const RowSets& of) const {
        RowSets out = everything();
        if (!of.exact()) {
            out.sure = rows_.live_rows();
            out.sure->and_not(of.possible);
        }
        out.possible.and_not(of.surely());
        return out;
    }
    Result<RowSets> condition(const Condition& of) const {
        GRAPE_TRY(rows_.stop().check());
        return std::visit(*this, of);
    }

    // is_tested_by_row() must be true.
    RowSets test_rows(const Condition& of, const RowBitset& among) const {
        const auto* const vector = std::get_if<HasVector>(&of);
        const auto* const slice = std::get_if<Slice>(&of);
        RowSets out = nothing();
        among.for_each([&](uint32_t row) {
            if (vector != nullptr ? rows_.has_vector(row, vector->name)
                                  : slice_of(rows_.id(row), slice->total) == slice->index) {
                out.add(row);
            }
        });
        return out;
    }

    Result<RowSets> answer(const FieldIndex& field, const FieldQuestion& question,
                           ColumnChecks* deferred = nullptr) const;
    Result<RowSets> required(const Condition& of, ColumnChecks& deferred) const;
    Result<std::optional<RowBitset>> open_rows(const FieldIndex& field,
                                               const FieldQuestion& question) const;
    // Returns a sink that adds the rows of current entries to `out`.
    index::field::EntrySink adding_to(RowSets& out) const;
    Status add_segment(const index::field::FieldSegment& segment,
                       const index::field::FieldLookup& lookup, RowSets& out,
                       ColumnChecks* deferred) const;
    // `conditions` must not be empty.
    Result<RowSets> all_of(const std::vector<Condition>& conditions, ColumnChecks& deferred) const;
    Result<RowSets> any_of(const std::vector<Condition>& conditions) const;
    Result<RowSets> at_least(const MinShould& part) const;

    const ShardSource& rows_;
};

// Adds the rows to `out` whose current index entry matches the lookup.
Status Finder::add_entries(const FieldIndex& field, const index::field::FieldLookup& lookup,
                           RowSets& out, ColumnChecks* deferred) const {
    if (field.overlay != nullptr) {
        out.few.reset();
        field.overlay->find(lookup, out.possible);
    }
    for (const auto& source : field.sources) {
        if (field.overlay_replaces_memory && source->as_memory() != nullptr) continue;
        const index::field::FieldSegment* segment = source->as_segment();
        GRAPE_TRY(segment != nullptr ? add_segment(*segment, lookup, out, deferred)
                                     : source->find(lookup, adding_to(out)));
    }
    const auto* scan = std::get_if<index::field::KeyScan>(&lookup);
    return scan == nullptr ? Status() : scan->check_stop();
}

index::field::EntrySink Finder::adding_to(RowSets& out) const {
    return [this, &out](std::span<const uint32_t> rows, index::field::VersionInterval interval) {
        // An in-memory segment reports the rows of one version at a time.
        // Checking these rows one by one is cheaper than a bitset for each
        // version. A segment in a file covers many versions.
        if (interval.high - interval.low == 1) {
            for (const uint32_t row : rows) {
                if (rows_.alive(row) && rows_.written_at(row) == interval.high) out.add(row);
            }
            return;
        }
        out.add(rows, rows_.written_in(interval));
    };
}

// If only few rows match, looking them up again is as fast as reading a cached bitset.
Status Finder::add_segment(const index::field::FieldSegment& segment,
                           const index::field::FieldLookup& lookup, RowSets& out,
                           ColumnChecks* deferred) const {
    const index::field::check::CachedAnswer answer(segment, lookup, rows_.answers());
    std::shared_ptr<const RowBitset> found = answer.find();
    if (found == nullptr) {
        GRAPE_ASSIGN(const bool is_done,
                     segment.find_if_few(lookup, out.few_max(), adding_to(out)));
        if (is_done) return {};
    }
    out.few.reset();
    const RowBitset& current = rows_.written_in(segment.interval());
    if (found == nullptr && deferred != nullptr) {
        const index::field::check::SegmentUse use{
            &segment, &current, rows_.count_written_in(segment.interval()), rows_.answers()};
        GRAPE_ASSIGN(auto check, index::field::check::ColumnCheck::make(use, lookup));
        if (check) {
            deferred->push_back(std::move(*check));
            out.possible.or_with(current);
            return {};
        }
    }
    if (found == nullptr) {
        GRAPE_ASSIGN(found, answer.list(rows_.high()));
    }
    out.possible.or_with_both(*found, current);
    return {};
}

// Returns the rows that the index does not cover or cannot decide. Their payloads must be checked.
Result<std::optional<RowBitset>> Finder::open_rows(const FieldIndex& field,
                                                   const FieldQuestion& question) const {
    RowSets out = nothing();
    if (question.unknown) GRAPE_TRY(add_entries(field, *question.unknown, out));
    const auto add = [&](index::field::VersionInterval versions) {
        out.few.reset();
        out.possible.or_with(rows_.written_in(versions));
    };
    if (field.covered_after != 0) add({0, field.covered_after});
    if (field.covered_until != UINT64_MAX && field.overlay == nullptr) {
        add({field.covered_until, UINT64_MAX});
    }
    return out.any() ? std::optional(std::move(out.possible)) : std::nullopt;
}

Result<RowSets> Finder::answer(const FieldIndex& field, const FieldQuestion& question,
                               ColumnChecks* deferred) const {
    RowSets out = nothing();
    const bool is_plain = !question.negated && !question.sure_if && field.uncovered().empty();
    GRAPE_TRY(add_entries(field, question.lookup, out, is_plain ? deferred : nullptr));
    GRAPE_DCHECK(question.also.empty() || !is_plain);
    for (size_t i = 0; i < question.also.size() && out.any(); ++i) {
        GRAPE_TRY(rows_.stop().check_now());
        RowSets other = nothing();
        GRAPE_TRY(add_entries(field, question.also[i], other));
        out.narrow(other);
    }
    if (question.sure_if) {
        RowSets sure = nothing();
        GRAPE_TRY(add_entries(field, *question.sure_if, sure));
        out.sure = std::move(sure.possible);
        out.sure->and_with(out.possible);
    }
    GRAPE_ASSIGN(const std::optional<RowBitset> open, open_rows(field, question));
    if (question.negated) out = negation(out);
    if (open) {
        if (out.exact()) out.sure = out.possible;
        if (question.negated) out.sure->and_not(*open);
        out.few.reset();
        out.possible.or_with(*open);
    }
    return out;
}

// As condition(), for one that all results must meet.
Result<RowSets> Finder::required(const Condition& of, ColumnChecks& deferred) const {
    GRAPE_TRY(rows_.stop().check());
    if (const auto* inner = std::get_if<SubFilter>(&of)) return find(*inner->filter, &deferred);
    const auto* field = std::get_if<FieldCondition>(&of);
    if (field == nullptr) return condition(of);
    const std::optional<IndexQuestion> asked = ask(*field, rows_);
    return asked ? answer(*asked->field, asked->question, &deferred) : unknown();
}

Result<RowSets> Finder::all_of(const std::vector<Condition>& conditions,
                               ColumnChecks& deferred) const {
    std::optional<RowSets> out;
    for (const Condition& each : conditions) {
        if (is_tested_by_row(each)) continue;
        GRAPE_ASSIGN(RowSets found, required(each, deferred));
        narrow_sets(out, std::move(found));
        if (!out->any()) break;
    }
    if (!out) out = everything();
    for (const Condition& each : conditions) {
        if (!is_tested_by_row(each)) continue;
        GRAPE_TRY(rows_.stop().check());
        out->narrow(test_rows(each, out->possible));
    }
    return std::move(*out);
}

// An index of `a[].b` cannot tell which element has a value, but it excludes the other points.
Result<RowSets> Finder::operator()(const Nested& nested) const {
    RowSets out = unknown();
    const std::string prefix = nested.key.array().value_or(nested.key).to_string() + "[].";
    for (const Condition& each : nested.filter->must) {
        const auto* const inner = std::get_if<FieldCondition>(&each);
        if (inner == nullptr || !needs_one_value(*inner)) continue;
        auto key = payload::JsonPath::parse(prefix + inner->key.to_string(), "key");
        if (!key.ok()) continue;  // too long to have an index
        GRAPE_ASSIGN(const RowSets found, condition(FieldCondition{std::move(*key), inner->check}));
        out.possible.and_with(found.possible);
    }
    return out;
}

// Matches of one field become one lookup, because each lookup reads all recent entries.
Result<RowSets> Finder::any_of(const std::vector<Condition>& conditions) const {
    RowSets out = nothing();
    std::map<std::string, FieldCondition> lists;  // by key
    for (const Condition& each : conditions) {
        const auto* const field = std::get_if<FieldCondition>(&each);
        const auto* const match =
            field == nullptr ? nullptr : std::get_if<MatchValue>(&field->check);
        if (match != nullptr) {
            const auto list =
                lists.try_emplace(field->key.to_string(), FieldCondition{field->key, MatchAny()});
            std::get<MatchAny>(list.first->second.check).values.push_back(match->value);
            continue;
        }
        GRAPE_ASSIGN(const RowSets found, condition(each));
        out.widen(found);
    }
    for (auto& [key, list] : lists) {
        GRAPE_ASSIGN(const RowSets found, condition(std::move(list)));
        out.widen(found);
    }
    return out;
}

Result<RowSets> Finder::at_least(const MinShould& part) const {
    if (part.conditions.empty() || part.min_count == 0) return everything();
    if (part.min_count > part.conditions.size()) return nothing();
    RowCounts possible(rows_.high());
    std::optional<RowCounts> sure;  // absent if equal to `possible`
    for (const Condition& each : part.conditions) {
        GRAPE_ASSIGN(const RowSets found, condition(each));
        if (!sure && !found.exact()) sure = possible;
        if (sure) sure->add(found.surely());
        possible.add(found.possible);
    }
    RowSets out{possible.at_least(part.min_count), {}};
    if (sure) out.sure = sure->at_least(part.min_count);
    return out;
}

Result<RowSets> Finder::find(const Filter& filter, ColumnChecks* deferred) const {
    std::optional<RowSets> out;
    ColumnChecks own;
    if (!filter.must.empty()) {
        GRAPE_ASSIGN(out, all_of(filter.must, deferred != nullptr ? *deferred : own));
    }
    if (!filter.should.empty()) {
        GRAPE_ASSIGN(RowSets found, any_of(filter.should));
        narrow_sets(out, std::move(found));
    }
    if (!filter.must_not.empty()) {
        GRAPE_ASSIGN(const RowSets found, any_of(filter.must_not));
        narrow_sets(out, negation(found));
    }
    if (filter.min_should) {
        GRAPE_ASSIGN(RowSets found, at_least(*filter.min_should));
        narrow_sets(out, std::move(found));
    }
    if (!out) return everything();
    GRAPE_TRY(apply_checks(own, *out));
    return std::move(*out);
}

}  // namespace

void RowSets::add(uint32_t row) {
    if (few && few->size() >= few_max()) few.reset();
    if (few && row < possible.size() && !possible.test(row)) few->push_back(row);
    possible.set(row);
}

void RowSets::add(std::span<const uint32_t> rows, const RowBitset& among) {
    if (few && few->size() + rows.size() > few_max()) few.reset();
    uint32_t* next = nullptr;
    if (few) {
        few->resize(few->size() + rows.size());
        next = few->data() + few->size() - rows.size();
    }
    for (const uint32_t row : rows) {
        if (row >= possible.size() || !among.test(row) || possible.test(row)) continue;
        possible.set(row);
        if (next != nullptr) *next++ = row;
    }
    if (few) few->resize(static_cast<size_t>(next - few->data()));
}

void RowSets::narrow(const RowSets& by) {
    if (exact() && !by.exact()) sure = possible;
    if (sure) sure->and_with(by.surely());
    possible.and_with(by.possible);
    if (!few) few = by.few;
    if (few) std::erase_if(*few, [this](uint32_t row) { return !possible.test(row); });
}

void RowSets::widen(const RowSets& by) {
    if (exact() && !by.exact()) sure = possible;
    if (sure) sure->or_with(by.surely());
    if (by.few) {
        add(*by.few, by.possible);
    } else {
        few.reset();
        possible.or_with(by.possible);
    }
}

Result<RowSets> find_rows(const Filter& filter, const ShardSource& rows, ColumnChecks* deferred) {
    return Finder(rows).find(filter, deferred);
}

Status apply_checks(const ColumnChecks& checks, RowSets& sets) {
    for (const index::field::check::ColumnCheck& check : checks) {
        if (sets.few && check.pays_for(sets.few->size())) {
            for (const uint32_t row : *sets.few) {
                GRAPE_ASSIGN(const bool is_rejected, check.rejects(row));
                if (is_rejected) sets.possible.clear(row);
            }
        } else {
            GRAPE_ASSIGN(const RowBitset rejected, check.list_rejected());
            sets.possible.and_not(rejected);
        }
        if (sets.sure) sets.sure->and_with(sets.possible);
        if (sets.few)
            std::erase_if(*sets.few, [&](uint32_t row) { return !sets.possible.test(row); });
    }
    return {};
}

Result<RowBitset> find_entries(const FieldIndex& field, const index::field::FieldLookup& lookup,
                               const ShardSource& rows) {
    RowSets out{RowBitset(rows.high()), std::nullopt};
    GRAPE_TRY(Finder(rows).add_entries(field, lookup, out));
    return std::move(out.possible);
}

}  // namespace grape::query
