#include "core/query/field_condition.h"

#include <algorithm>

#include "core/base/cat.h"
#include "core/index/text/patterns.h"
#include "core/index/text/typos.h"
#include "core/query/scalars.h"
#include "core/query/text_check.h"

namespace grape::query {
namespace {

using index::field::FieldKind;
using index::field::KeySet;
using index::field::RowFact;

using Answer = std::optional<FieldQuestion>;

Answer question(index::field::FieldLookup lookup) {
    return FieldQuestion{std::move(lookup), std::nullopt, RowFact{RowFact::Kind::other}, false};
}
// For conditions on a type that this kind of index never contains, for example a range with a
// keyword index. Only rows with values that are not in the index can match; their payloads are
// checked.
Answer only_others() {
    return question(KeySet{});
}
Answer no_help() {
    return std::nullopt;
}

bool has_numbers(FieldKind kind) {
    return kind == FieldKind::integer || kind == FieldKind::floating;
}

// Whether equal keys always mean equal values.
bool keys_are_exact(FieldKind kind) {
    return kind == FieldKind::keyword || has_numbers(kind) || kind == FieldKind::boolean ||
           kind == FieldKind::uuid;
}

// Whether this kind of index never contains strings.
bool strings_are_other(FieldKind kind) {
    return has_numbers(kind) || kind == FieldKind::boolean || kind == FieldKind::geo;
}

class Asker {
  public:
    Asker(const index::field::FieldType& type, index::field::UuidSpellings spellings)
        : type_(type), spellings_(spellings) {}

    Answer operator()(const MatchValue& match) const { return in_list({match.value}, false); }
    Answer operator()(const MatchAny& match) const {
        if (match.compares_times && type_.kind == FieldKind::datetime) return at_times(match);
        if (match.compares_times && type_.kind == FieldKind::keyword)
            return by_spellings(match.values, false);
        return in_list(match.values, false);
    }
    Answer operator()(const MatchExcept& match) const {
        if (match.compares_times && type_.kind == FieldKind::keyword)
            return by_spellings(match.values, true);
        return in_list(match.values, true);
    }

    Answer operator()(const MatchText& match) const {
        using Kind = MatchText::Kind;
        if (strings_are_other(type_.kind)) return only_others();
        if (match.kind == Kind::prefix && type_.kind == FieldKind::keyword) {
            return question(index::field::prefix_range(match.text));
        }
        const bool tokens =
            match.kind == Kind::text || match.kind == Kind::text_any || match.kind == Kind::phrase;
        if (!tokens || type_.kind != FieldKind::text) return no_help();
        return match.typos ? by_similar_tokens(match) : by_tokens(match);
    }
    Answer operator()(const MatchPattern& match) const {
        if (strings_are_other(type_.kind)) return only_others();
        if (type_.kind != FieldKind::keyword) return no_help();
        index::field::KeyScan scan{
            {},
            compile_text(match),
            base::cat(static_cast<int>(match.kind), match.ignores_case ? "i" : "")};
        for (const std::string& each : match.texts)
            scan.name += base::cat(" ", each.size(), ":", each);
        if (match.kind == MatchPattern::Kind::wildcard && !match.texts.empty()) {
            const auto pattern = index::text::Wildcard::make(match.texts[0], match.ignores_case);
            if (pattern.ok()) scan.range = index::field::prefix_range(pattern->prefix());
        }
        return question(std::move(scan));
    }

    Answer operator()(const Range& range) const {
        if (!has_numbers(type_.kind)) return only_others();
        return question(index::field::number_range({range.lt, range.gt, range.lte, range.gte}));
    }
    Answer operator()(const DatetimeRange& range) const {
        if (type_.kind == FieldKind::datetime) {
            return question(index::field::number_range({range.lt, range.gt, range.lte, range.gte}));
        }
        return strings_are_other(type_.kind) ? only_others() : no_help();
    }
    Answer operator()(const index::field::GeoBox& box) const { return in_area({box}); }
    Answer operator()(const index::field::GeoRadius& circle) const { return in_area({circle}); }
    Answer operator()(const index::field::GeoPolygon& polygon) const { return in_area({polygon}); }

    Answer operator()(const ValuesCount& count) const {
        index::field::CountRange range;
        if (count.gt == UINT64_MAX || count.lt == uint64_t{0}) return no_help();
        if (count.gt) range.first = *count.gt + 1;
        if (count.gte) range.first = std::max(range.first, *count.gte);
        if (count.lt) range.last = *count.lt - 1;
        if (count.lte) range.last = std::min(range.last, *count.lte);
        return FieldQuestion{range, std::nullopt, RowFact{RowFact::Kind::several}, false};
    }

  private:
    Answer in_list(const std::vector<MatchScalar>& values, bool except) const {
        if (!keys_are_exact(type_.kind)) return no_help();
        std::vector<std::string> keys;
        for (const MatchScalar& value : values) add_keys(value, keys);
        return question(KeySet::of(std::move(keys), except));
    }
    // Appends the keys that values equal to `value` have in the index.
    void add_keys(const MatchScalar& value, std::vector<std::string>& keys) const {
        const auto* text = std::get_if<std::string>(&value);
        const auto* flag = std::get_if<bool>(&value);
        if (text != nullptr && type_.kind == FieldKind::keyword) {
            const std::optional<payload::UuidBytes> uuid = payload::parse_uuid(*text);
            uuid ? index::field::spell_uuid(*uuid, spellings_, keys) : keys.push_back(*text);
        } else if (text != nullptr && type_.kind == FieldKind::uuid) {
            if (auto key = index::field::uuid_key(*text)) keys.push_back(std::move(*key));
        } else if (flag != nullptr && type_.kind == FieldKind::boolean) {
            keys.push_back(index::field::boolean_key(*flag));
        } else if (const auto number = scalar_number(value); number && has_numbers(type_.kind)) {
            keys.push_back(index::field::number_key(*number));
        }
    }
    // The index has only microseconds, and also dates that are compared as strings.
    static Answer at_times(const MatchAny& match) {
        std::vector<std::string> keys;
        for (const MatchScalar& value : match.values) {
            const auto* text = std::get_if<std::string>(&value);
            if (const auto us = text == nullptr ? std::nullopt : base::parse_datetime_us(*text))
                keys.push_back(index::field::number_key(*us));
        }
        Answer out = question(KeySet::of(std::move(keys)));
        out->sure_if = KeySet{};
        return out;
    }
    // A time has too many spellings to look up each of them.
    static Answer by_spellings(const std::vector<MatchScalar>& values, bool except) {
        const auto set = std::make_shared<const ScalarSet>(values, true);
        index::field::KeyScan scan{
            {},
            [set, except](std::string_view key) { return set->contains(key) != except; },
            except ? "except" : "any"};
        for (const MatchScalar& value : values) {
            if (const auto* text = std::get_if<std::string>(&value))
                scan.name += base::cat(" ", text->size(), ":", *text);
        }
        if (!except)
            scan.failing_prefix = [set](std::string_view key) { return set->excluded_prefix(key); };
        return question(std::move(scan));
    }
    Answer in_area(index::field::GeoArea area) const {
        return type_.kind == FieldKind::geo ? question(std::move(area)) : only_others();
    }
    // The index treats all strings of a row as one document, but the condition requires a single
    // string that contains all tokens. The payload must therefore be checked if a row has several
    // values.
    Answer by_tokens(const MatchText& match) const {
        using Kind = index::field::TokenMatch::Kind;
        index::field::TokenMatch wanted;
        wanted.kind = match.kind == MatchText::Kind::text       ? Kind::all
                      : match.kind == MatchText::Kind::text_any ? Kind::any
                                                                : Kind::phrase;
        if (wanted.kind == Kind::phrase && !type_.phrase_matching) return no_help();
        const size_t words =
            wanted.kind == Kind::phrase ? type_.tokenizer->count_words(match.text) : 0;
        if (words > 1 && type_.tokenizer->has_prefixes()) return no_help();
        wanted.tokens = wanted.kind == Kind::phrase ? type_.tokenizer->phrase(match.text)
                                                    : type_.tokenizer->query(match.text);
        if (wanted.kind == Kind::phrase && type_.tokenizer->drops_words()) {
            if (wanted.tokens.empty()) return no_help();
            Answer out = question(std::move(wanted));
            if (words > 1) out->sure_if = KeySet{};  // only the payloads have the dropped words
            return out;
        }
        const bool one_is_enough = wanted.kind == Kind::any || wanted.tokens.size() <= 1;
        Answer out = question(std::move(wanted));
        if (!one_is_enough) out->sure_if = index::field::CountRange{0, 1};
        return out;
    }

    Answer by_similar_tokens(const MatchText& match) const {
        const auto any_of = [](std::span<const std::string> words) {
            const auto test = [typos = index::text::Typos(words)](std::string_view key) {
                return typos.has_match(key);
            };
            std::string name = "typos";
            for (const std::string& each : words) name += base::cat(" ", each.size(), ":", each);
            return index::field::KeyScan{{}, test, std::move(name)};
        };
        const std::vector<std::string> words = KeySet::of(type_.tokenizer->query(match.text)).keys;
        if (match.kind == MatchText::Kind::text_any || words.empty())
            return question(any_of(words));
        std::vector<index::field::FieldLookup> lookups;
        for (const std::string& each : words) {
            if (index::text::Typos::errors_allowed(each) == 0) {
                lookups.emplace_back(index::field::TokenMatch{.tokens = {each}});
            } else {
                lookups.emplace_back(any_of({&each, 1}));
            }
        }
        Answer out = question(std::move(lookups.back()));
        lookups.pop_back();
        out->also = std::move(lookups);
        if (words.size() > 1) out->sure_if = index::field::CountRange{0, 1};
        return out;
    }

    const index::field::FieldType& type_;
    const index::field::UuidSpellings spellings_;
};

}  // namespace

std::optional<FieldQuestion> ask(const FieldCondition& condition,
                                 const index::field::FieldType& type,
                                 index::field::UuidSpellings spellings) {
    return std::visit(Asker(type, spellings), condition.check);
}

namespace {

// Whether the condition has the same result for the path `a[]` as for `a` if `a` is an array. This
// is not true of counts, nor of texts: their tokens depend on whether the path itself has a text
// index.
bool is_about_elements(const FieldCondition& condition) {
    return !std::holds_alternative<ValuesCount>(condition.check) &&
           !std::holds_alternative<MatchText>(condition.check);
}

}  // namespace

std::optional<IndexQuestion> ask(const FieldCondition& condition, const ShardSource& rows) {
    const FieldIndex* field = rows.field(condition.key);
    const std::optional<payload::JsonPath> array = condition.key.array();
    const bool by_array = field == nullptr && array && is_about_elements(condition);
    if (by_array) field = rows.field(*array);
    if (field == nullptr) return std::nullopt;
    std::optional<FieldQuestion> question = ask(condition, field->type, field->uuid_spellings());
    if (!question) return std::nullopt;
    const auto add_stop = [stop = rows.stop()](index::field::FieldLookup& lookup) {
        if (auto* scan = std::get_if<index::field::KeyScan>(&lookup))
            scan->check_stop = [stop] { return stop.check(); };
    };
    add_stop(question->lookup);
    std::ranges::for_each(question->also, add_stop);
    // The index of `a` has the same entry for "x" and ["x"], but `a[]` matches only elements of
    // arrays. A row with two or more values certainly has an array; the payloads of the others are
    // checked.
    if (by_array && !question->sure_if) question->sure_if = index::field::CountRange{2, UINT64_MAX};
    return IndexQuestion{field, std::move(*question)};
}

FieldQuestion ask(const IsEmpty& condition) {
    return {RowFact{RowFact::Kind::empty}, std::nullopt, std::nullopt, !condition.wanted};
}

FieldQuestion ask(const IsNull& condition) {
    return {RowFact{RowFact::Kind::null}, std::nullopt, std::nullopt, !condition.wanted};
}

}  // namespace grape::query
