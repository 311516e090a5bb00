#include "core/request/decode/slips.h"

#include <algorithm>
#include <string>

#include "core/index/text/typos.h"
#include "core/request/decode/field_rules.h"
#include "core/request/json_object.h"

namespace grape::request::decode {

using base::Status;

namespace {

// A member whose absence widens a request or drops data, and its names in other APIs.
struct Important {
    std::string_view name, synonyms;
};

constexpr Important kImportant[] = {
    {"payload", "metadata metadatas meta properties attributes fields document data"},
    {"payloads", "metadata metadatas meta properties attributes fields documents data"},
    {"vector", "embedding embeddings values"},
    {"vectors", "embedding embeddings values"},
    {"points", "id ids point_ids points_selector"},
    {"key", "path"},
    {"if_version", ""},
    {"if_versions", ""},
    {"update_mode", "mode"},
    {"score_threshold", "threshold min_score"},
    {"query", "vector query_vector"},
    {"prefetch", "prefetches"},
    {"shard_key", "shard_key_selector"},
};

// Members of other operations, which would make a write change less.
struct Misplaced {
    std::string_view beside, names;
};

constexpr Misplaced kMisplaced[] = {
    {"if_version filter", "limit key keys vector vectors"},  // writes with a selection
    {"update_mode", "payload payloads metadata metadatas"},  // upserts
};

std::string letters_of(std::string_view name) {
    std::string out;
    for (const char each : name) {
        if (std::string_view("_- .[]\"").contains(each)) continue;
        out += each >= 'A' && each <= 'Z' ? static_cast<char>(each - 'A' + 'a') : each;
    }
    return out;
}

Status slip(std::string_view name, std::string_view advice, const FieldPath& at) {
    return Status::make_invalid(at.say("unknown member ", quoted(name), "; ", advice))
        .because(base::Reason::unknown_member);
}

}  // namespace

bool are_similar_names(std::string_view typed, std::string_view known) {
    const std::string letters = letters_of(typed), wanted = letters_of(known);
    bool is_similar = letters == wanted;
    index::text::Typos({&wanted, 1}).for_each_match(letters, [&](size_t, unsigned errors) {
        is_similar |= errors <= 1;
    });
    return is_similar;
}

bool means_filter(std::string_view name) {
    constexpr std::string_view kNames[] = {"filter",     "update_filter", "where",
                                           "must",       "should",        "must_not",
                                           "min_should", "expr",          "conditions"};
    const std::string letters = letters_of(name);
    const auto is_meant = [name](std::string_view each) { return are_similar_names(name, each); };
    return letters.starts_with("filter") || letters.ends_with("filter") ||
           letters.ends_with("filters") || std::ranges::any_of(kNames, is_meant);
}

Status refuse_slip(std::string_view name, std::span<const std::string_view> known,
                   const FieldPath& at) {
    const auto is_known = [known](std::string_view each) {
        return std::ranges::count(known, each) != 0;
    };
    if (means_filter(name)) {
        return slip(name,
                    is_known("filter")          ? "conditions belong in filter"
                    : is_known("update_filter") ? "conditions belong in update_filter"
                                                : "a filter has no effect here",
                    at);
    }
    for (const Important& each : kImportant) {
        if (is_known(each.name) &&
            (has_word(each.synonyms, name) || are_similar_names(name, each.name)))
            return slip(name, base::cat("did you mean ", each.name, "?"), at);
    }
    for (const Misplaced& each : kMisplaced) {
        if (std::ranges::all_of(words_of(each.beside), is_known) && has_word(each.names, name))
            return slip(name, "it has no effect here", at);
    }
    return {};
}

Status refuse_slips(const base::JsonValue& object, std::span<const std::string_view> known,
                    const FieldPath& at) {
    GRAPE_TRY(expect_kind(object, base::JsonKind::object, at));
    for (const auto& [name, value] : object.members()) {
        if (std::ranges::count(known, name) == 0 && !asks_for_nothing(value))
            GRAPE_TRY(refuse_slip(name, known, at));
    }
    return {};
}

}  // namespace grape::request::decode
