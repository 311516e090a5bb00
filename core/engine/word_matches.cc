#include "core/engine/word_matches.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/limits.h"
#include "core/index/text/question_words.h"
#include "core/index/text/typos.h"
#include "core/index/text/unicode.h"
#include "core/payload/payload_values.h"

namespace grape::engine {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

// The words that a search looks for in one field.
struct SoughtWords {
    payload::JsonPath path;
    std::shared_ptr<const index::text::Tokenizer> tokenizer;
    std::set<std::string, std::less<>> exact = {};
    std::set<std::string> with_typos = {};
};
using SoughtFields = std::map<std::string, SoughtWords>;  // by path

Status add_sought(std::string name, const request::TextRanking& query,
                  const read::TextIndexes& indexes, SoughtFields& out) {
    if (name.empty()) {
        GRAPE_ASSIGN(name, indexes.default_field({}));
    }
    GRAPE_ASSIGN(payload::JsonPath path, payload::JsonPath::parse(name, "using"));
    const auto found = indexes.tokenizers.find(path.to_string());
    if (found == indexes.tokenizers.end()) return {};  // a cluster has deleted it meanwhile
    SoughtWords& field =
        out.try_emplace(found->first, SoughtWords{std::move(path), found->second}).first->second;
    std::vector<std::string> tokens = field.tokenizer->query(query.text);
    std::ranges::sort(tokens);
    tokens.erase(std::unique(tokens.begin(), tokens.end()), tokens.end());
    std::vector<index::text::WordRole> roles(tokens.size(), index::text::WordRole::plain);
    if (query.is_question)
        roles = index::text::roles_in_question(query.text, *field.tokenizer, tokens);
    for (size_t i = 0; i < tokens.size(); ++i) {
        if (roles[i] == index::text::WordRole::common) continue;
        field.exact.insert(tokens[i]);
        if (query.typos) field.with_typos.insert(tokens[i]);
    }
    return {};
}

template <typename Search>
Status find_sought(const Search& search, const read::TextIndexes& indexes, SoughtFields& out) {
    if (const auto* words = std::get_if<request::TextRanking>(&search.query))
        GRAPE_TRY(add_sought(search.using_vector, *words, indexes, out));
    if (const auto* question = std::get_if<request::Question>(&search.query))
        GRAPE_TRY(add_sought(question->field, read::words_of(*question), indexes, out));
    for (const request::Prefetch& each : search.prefetch)
        GRAPE_TRY(find_sought(each, indexes, out));
    return {};
}

bool is_returned(const payload::JsonPath& field, const request::WithPayload& selector) {
    const auto keys_of = [](const payload::JsonPath& path) {
        std::vector<std::string_view> keys;
        for (const payload::JsonPath::Step& step : path.steps()) {
            if (step.kind == payload::JsonPath::Step::Kind::key) keys.emplace_back(step.key);
        }
        return keys;
    };
    const auto keys = keys_of(field);
    const bool is_listed = std::ranges::any_of(selector.paths, [&](const payload::JsonPath& each) {
        const auto prefix = keys_of(each);
        const auto is_index = [](const auto& step) {
            return step.kind == payload::JsonPath::Step::Kind::index;
        };
        // An element that is returned alone has another position.
        if (selector.kind == request::WithPayload::Kind::include &&
            std::ranges::any_of(each.steps(), is_index))
            return false;
        return std::ranges::mismatch(prefix, keys).in1 == prefix.end();
    });
    using Kind = request::WithPayload::Kind;
    return selector.kind != Kind::none && is_listed == (selector.kind == Kind::include);
}

// Appends the matches in the value with this index. Matches that overlap become one.
void append_matches(std::string_view text, uint64_t index, const SoughtWords& field,
                    const index::text::Typos& typos, index::StopToken stop,
                    std::vector<JsonValue>& out) {
    std::vector<std::pair<size_t, size_t>> spans;
    const size_t room = base::limits::matches_per_field_max - out.size();
    field.tokenizer->locate(text, [&](std::string_view token, size_t begin, size_t end) {
        if (stop.is_requested() || (!field.exact.contains(token) && !typos.has_match(token)))
            return;
        if (!spans.empty() && begin < spans.back().second) {
            spans.back() = {std::min(spans.back().first, begin), end};
        } else if (spans.size() < room) {
            spans.emplace_back(begin, end);
        }
    });
    size_t bytes = 0;
    uint64_t characters = 0;
    const auto position_of = [&](size_t byte) {
        GRAPE_DCHECK(bytes <= byte && byte <= text.size());
        characters += index::text::count_characters(text.substr(bytes, byte - bytes));
        bytes = byte;
        return JsonValue::of_unsigned(characters);
    };
    for (const auto& [begin, end] : spans) {
        auto& members = out.emplace_back(JsonValue::make_object()).members();
        members.emplace_back("index", JsonValue::of_unsigned(index));
        members.emplace_back("start", position_of(begin));
        members.emplace_back("end", position_of(end));
    }
}

JsonValue matches_in(payload::PayloadView payload, const SoughtWords& field,
                     const index::text::Typos& typos, index::StopToken stop) {
    JsonValue out = JsonValue::make_array();
    uint64_t index = 0;
    payload::for_each_element_at(payload, field.path, [&](payload::PayloadView value) {
        if (value.kind() == base::JsonKind::string)
            append_matches(value.as_string(), index, field, typos, stop, out.items());
        ++index;
    });
    return out;
}

}  // namespace

Status WordMatches::add(const request::QueryPoints& search, const read::TextIndexes& indexes,
                        const HitLists& lists) {
    GRAPE_DCHECK(!search.matches_key.empty());
    SoughtFields fields;
    GRAPE_TRY(find_sought(search, indexes, fields));
    std::vector<index::text::Typos> typos;
    for (const auto& [name, field] : fields) {
        if (!is_returned(field.path, search.with_payload))
            return Status::make_invalid("matches_key: with_payload must include '", name,
                                        "', with whole arrays");
        if (field.path.steps().front().key == search.matches_key)
            return Status::make_invalid("matches_key: would replace the text in '", name, "'");
        typos.emplace_back(std::vector(field.with_typos.begin(), field.with_typos.end()));
    }
    for (const std::span<reply::ScoredPoint> hits : lists) {
        for (reply::ScoredPoint& hit : hits) {
            std::optional<std::string>& stored = hit.point.payload;
            const payload::PayloadView view(stored && !stored->empty() ? std::string_view(*stored)
                                                                       : payload::empty_payload());
            JsonValue added = JsonValue::make_object(), whole = payload::decode_payload(view);
            JsonValue& found =
                added.members().emplace_back(search.matches_key, JsonValue::make_object()).second;
            for (const auto& [name, field] : fields) {
                JsonValue list = matches_in(view, field, typos[found.members().size()], stop_);
                GRAPE_TRY(stop_.check());
                count_ += list.items().size();
                found.members().emplace_back(name, std::move(list));
            }
            if (count_ > base::limits::matches_per_reply_max) {
                return Status::make_limit("matches_key: too many matches (maximum ",
                                          base::limits::matches_per_reply_max,
                                          "); request fewer points");
            }
            payload::merge_payload(whole, added);
            stored = payload::encode_payload_value(whole);
        }
    }
    return {};
}

HitLists lists_of(std::span<reply::GroupsReply::Group> groups) {
    HitLists lists;
    for (reply::GroupsReply::Group& each : groups) lists.emplace_back(each.points);
    return lists;
}

}  // namespace grape::engine
