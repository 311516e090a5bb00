#include "core/engine/negations.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/cat.h"
#include "core/engine/database_impl.h"
#include "core/payload/payload_values.h"
#include "core/query/value_check.h"
#include "core/request/decode/slips.h"
#include "core/request/filter_guard.h"
#include "core/request/filter_rules.h"
#include "core/request/json_object.h"
#include "core/request/shard_keys.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

// What the negations of a filter compare one field with. Without a type, any value will do.
struct Compared {
    bool numbers = false, strings = false, booleans = false, dates = false;
    bool is_untyped = false;
    bool selects_missing = false;  // a point without the field passes a negation
    bool names_values = false;     // not only flags and presence, which no point may have yet

    void operator()(const query::MatchValue& match) { add({&match.value, 1}); }
    void operator()(const query::MatchAny& match) { add(match.values); }
    void operator()(const query::MatchExcept& match) { add(match.values); }
    void operator()(const query::MatchText&) { strings = names_values = true; }
    void operator()(const query::MatchPattern&) { strings = names_values = true; }
    void operator()(const query::Range&) { numbers = names_values = true; }
    void operator()(const query::DatetimeRange&) { dates = names_values = true; }
    void operator()(const query::ValuesCount&) { is_untyped = true; }
    void operator()(const auto&) { is_untyped = names_values = true; }  // areas

    void add(std::span<const query::MatchScalar> values) {
        for (const query::MatchScalar& each : values) {
            const bool is_boolean = std::holds_alternative<bool>(each);
            const bool is_string = std::holds_alternative<std::string>(each);
            booleans |= is_boolean;
            strings |= is_string;
            numbers |= !is_boolean && !is_string;
            names_values |= !is_boolean;
        }
    }
    std::string_view type_name() const {
        return numbers ? "a number" : strings ? "a string" : dates ? "a date" : "a boolean";
    }
};

// Returns the path of the field if the leaf is a negation, and adds what it compares.
std::optional<std::string> add_negation(const request::Leaf& leaf, Compared& out) {
    const payload::PayloadView nothing(payload::empty_payload());
    const auto add = [&]<typename Kind>(const Kind& each) -> std::optional<std::string> {
        if constexpr (std::is_same_v<Kind, query::FieldCondition>) {
            const bool is_count = std::holds_alternative<query::ValuesCount>(each.check);
            const bool is_except = std::holds_alternative<query::MatchExcept>(each.check);
            const bool passes_missing =
                (is_count && query::compile(each, std::nullopt)(nothing)) != leaf.is_negated;
            // `except` is a negation itself, which points without the field fail.
            if (passes_missing == is_except) return std::nullopt;
            out.selects_missing |= passes_missing;
            std::visit(out, each.check);
            return base::cat(leaf.prefix, each.key.to_string());
        } else if constexpr (requires { each.wanted; }) {
            if (query::compile(each)(nothing) == leaf.is_negated) return std::nullopt;
            out.is_untyped = out.selects_missing = true;
            return base::cat(leaf.prefix, each.key.to_string());
        }
        return std::nullopt;
    };
    return std::visit(add, leaf.condition);
}

// Returns a filter for the points that have a value of one of the types.
query::Filter having(const payload::JsonPath& path, const Compared& types) {
    query::Filter out;
    const auto add = [&](bool is_wanted, auto check) {
        if (is_wanted) out.should.emplace_back(query::FieldCondition{path, std::move(check)});
    };
    add(types.is_untyped, query::MatchExcept());
    add(types.numbers, query::Range());
    add(types.strings, query::MatchText{query::MatchText::Kind::prefix, ""});
    add(types.booleans, query::MatchAny{{false, true}});
    add(types.dates, query::DatetimeRange());
    GRAPE_DCHECK(!out.empty());
    return out;
}

// `filter` is a result of having().
bool payload_has(std::string_view stored, const query::Filter& filter) {
    return std::ranges::any_of(filter.should, [stored](const query::Condition& each) {
        return query::compile(std::get<query::FieldCondition>(each),
                              std::nullopt)(payload::PayloadView(stored));
    });
}

void list_paths(payload::PayloadView value, const std::string& path, std::set<std::string>& out) {
    constexpr size_t kPathsMax = 1000, kItemsMax = 4;
    if (value.kind() == base::JsonKind::array) {
        for (size_t i = 0; i < std::min(value.size(), kItemsMax); ++i)
            list_paths(value.item(i), path + "[]", out);
    }
    if (value.kind() != base::JsonKind::object) return;
    for (size_t i = 0; i < value.size() && out.size() < kPathsMax; ++i) {
        const std::string_view key = value.key(i);
        const char* const quote = key.find_first_of(". []") == key.npos ? "" : "\"";
        const std::string inner = base::cat(path, path.empty() ? "" : ".", quote, key, quote);
        if (inner != request::kShardKeyField) out.insert(inner);
        list_paths(value.member(i), inner, out);
    }
}

// Describes the first value at the path, for a message.
std::string describe_value(std::string_view stored, const payload::JsonPath& path) {
    std::string out;
    payload::any_element_at(payload::PayloadView(stored), path, [&](payload::PayloadView each) {
        if (each.kind() == base::JsonKind::null) return false;
        out = each.kind() == base::JsonKind::string
                  ? base::cat("the string ", request::quoted(each.as_string()))
                  : std::string(payload::decode_payload(each).kind_name());
        return true;
    });
    return out;
}

// One write with a filter.
struct FilteredWrite {
    std::string collection, field;  // `field` is the path of the filter in the request
    request::FilterPtr filter;
    // The keys of the top level that it sets or deletes. A job that marks points, or that runs
    // again, finds none that has them.
    std::set<std::string> changed_keys = {};
    bool replaces_payloads = false;

    Status refuse(const std::string& problem) const {
        return Status::make_invalid(field, ": ", problem)
            .because(base::Reason::filter_without_value);
    }
};

class NegationCheck {
  public:
    // `written` has the payloads of this operation, and of those before it in a batch.
    NegationCheck(const FilteredWrite& write, std::span<const std::string> written,
                  const OwnRead& read)
        : write_(write), written_(written), read_(read) {}

    Status run(const std::map<std::string, Compared>& negations) {
        std::set<std::string> missing;
        for (const auto& [text, types] : negations) {
            const Result<payload::JsonPath> path = payload::JsonPath::parse(text, "key");
            if (!path.ok()) continue;  // too deep for a payload
            GRAPE_ASSIGN(const Payloads found, find_selected(having(*path, kAnyType), 1));
            if (!found.empty()) {
                GRAPE_TRY(check_type(*path, types, found[0]));
            } else if (types.selects_missing &&
                       !write_.changed_keys.contains(path->steps()[0].key)) {
                GRAPE_TRY(check_name(*path));
                if (types.names_values || overlaps_sampled_name(text)) missing.insert(text);
            }
        }
        return check_rest(std::move(missing));
    }

  private:
    using Payloads = std::vector<std::string>;
    static constexpr Compared kAnyType = {.is_untyped = true};

    Result<Payloads> find(query::Filter filter, uint64_t limit) const {
        request::ScrollPoints scroll;
        scroll.collection = write_.collection;
        scroll.limit = limit;
        scroll.filter = std::make_shared<const query::Filter>(std::move(filter));
        scroll.any_order = true;
        GRAPE_ASSIGN(reply::ReplyBody found, read_(std::move(scroll)));
        Payloads out;
        for (reply::ReplyPoint& each : std::get<reply::ScrollReply>(found).points)
            out.push_back(each.payload.value_or(std::string(payload::empty_payload())));
        return out;
    }
    // Looks only at the points of the write, so that it costs no more than the write.
    Result<Payloads> find_selected(query::Filter also, uint64_t limit) const {
        query::Filter both = *write_.filter;
        if (!also.empty())
            both.must.emplace_back(
                query::SubFilter{std::make_shared<query::Filter>(std::move(also))});
        return find(std::move(both), limit);
    }
    Result<bool> exists(const query::Filter& filter) const {
        const auto has = [&filter](const std::string& each) { return payload_has(each, filter); };
        if (std::ranges::any_of(written_, has)) return true;
        GRAPE_ASSIGN(const Payloads found, find(filter, 1));
        return !found.empty();
    }
    // An index shows that the field is no typo.
    Result<bool> is_known(const payload::JsonPath& path) const {
        GRAPE_ASSIGN(const bool has_values, exists(having(path, kAnyType)));
        if (has_values) return true;
        GRAPE_ASSIGN(const reply::ReplyBody info, read_(request::GetCollection{write_.collection}));
        return std::ranges::any_of(
            std::get<reply::CollectionInfo>(info).fields,
            [&path](const auto& each) { return each.path == path.to_string(); });
    }

    // `stored` is a payload that the write selects, with a value at the path.
    Status check_type(const payload::JsonPath& path, const Compared& types,
                      const std::string& stored) const {
        const query::Filter fitting = having(path, types);
        if (payload_has(stored, fitting)) return {};
        GRAPE_ASSIGN(const bool fits, exists(fitting));
        if (fits) return {};
        return write_.refuse(
            base::cat("'", path.to_string(), "' is compared with ", types.type_name(),
                      ", but no point has one there, so the negation excludes no point; "
                      "one has ",
                      describe_value(stored, path)));
    }

    Status check_name(const payload::JsonPath& path) {
        if (!sample_) {
            constexpr uint64_t kSamplePoints = 16;
            GRAPE_ASSIGN(sample_, find_selected({}, kSamplePoints));
            for (const std::string& each : *sample_)
                list_paths(payload::PayloadView(each), "", sampled_paths_);
        }
        const std::string typed = path.to_string();
        if (sampled_paths_.contains(typed)) return {};  // its values are null
        const auto similar = std::ranges::find_if(sampled_paths_, [&](const std::string& each) {
            return request::decode::are_similar_names(typed, each) || each.ends_with("." + typed);
        });
        if (similar == sampled_paths_.end()) return {};
        GRAPE_ASSIGN(const bool is_field, is_known(path));
        if (is_field) return {};
        return write_.refuse(base::cat("no point has a value for '", typed, "'; did you mean ",
                                       *similar, "? If not, create an index of the field first"));
    }

    // As `active` and `is_active` do.
    bool overlaps_sampled_name(const std::string& typed) const {
        constexpr size_t kBytesMin = 4;
        return std::ranges::any_of(sampled_paths_, [&typed](const std::string& each) {
            return std::min(each.size(), typed.size()) >= kBytesMin &&
                   (each.contains(typed) || typed.contains(each));
        });
    }

    // Without a similar name, a missing field is a mistake only if nothing else restricts the
    // write.
    Status check_rest(std::set<std::string> missing) const {
        const auto is_changed = [this](const std::string& path) {
            return write_.changed_keys.contains(path.substr(0, path.find_first_of(".[")));
        };
        const auto matches_all = [&] {
            return request::matches_all_if(*write_.filter, [&missing](const request::Leaf& leaf) {
                Compared unused;
                const auto* field = std::get_if<query::FieldCondition>(&leaf.condition);
                if (const auto path = add_negation(leaf, unused)) return missing.contains(*path);
                return field != nullptr && field->key.to_string() == request::kShardKeyField;
            });
        };
        if (missing.empty() || sample_->empty() || !matches_all()) return {};
        if (write_.replaces_payloads && std::ranges::all_of(sampled_paths_, is_changed)) return {};
        for (const std::string& text : std::set(missing)) {
            GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(text, "key"));
            GRAPE_ASSIGN(const bool is_field, is_known(path));
            if (is_field || sampled_paths_.contains(text)) missing.erase(text);
        }
        if (missing.empty() || !matches_all()) return {};
        return write_.refuse(
            base::cat("no point has a value for '", *missing.begin(),
                      "', so all points match; if the name is right, create an index of "
                      "the field first"));
    }

    const FilteredWrite& write_;
    const std::span<const std::string> written_;
    const OwnRead& read_;
    std::optional<Payloads> sample_;  // of the points that the write selects
    std::set<std::string> sampled_paths_;
};

template <typename Write>
FilteredWrite filtered_write_of(const Write& write, const std::string& path) {
    if constexpr (requires { write.update_filter; }) {
        query::HasId own;  // the filter applies only to these points
        for (const request::PointInput& each : write.points) own.ids.push_back(each.id);
        request::finish_ids(own);
        const auto filter = std::make_shared<query::Filter>(*write.update_filter);
        filter->must.emplace_back(std::move(own));
        return {write.collection, path + "update_filter", filter};
    } else {
        FilteredWrite out = {write.collection, path + "filter", write.selection.filter};
        if constexpr (requires { write.payload; }) {
            for (const auto& [key, value] : write.payload.members()) out.changed_keys.insert(key);
        }
        if constexpr (requires { write.key; }) {
            if (write.key) out.changed_keys = {write.key->steps()[0].key};
        }
        if constexpr (requires { write.keys; }) {
            for (const payload::JsonPath& each : write.keys)
                out.changed_keys.insert(each.steps()[0].key);
        }
        out.replaces_payloads = std::is_same_v<Write, request::OverwritePayload> ||
                                std::is_same_v<Write, request::ClearPayload>;
        return out;
    }
}

// Each field costs a read, so a filter with more of them is checked only in part.
std::map<std::string, Compared> negations_in(const query::Filter& filter) {
    constexpr size_t kFieldsMax = 16;
    std::map<std::string, Compared> out;
    request::matches_all_if(filter, [&out](const request::Leaf& leaf) {
        Compared unused;
        const std::optional<std::string> path = add_negation(leaf, unused);
        if (path && (out.size() < kFieldsMax || out.contains(*path)))
            add_negation(leaf, out[*path]);
        return false;
    });
    return out;
}

// Refuses a negated `has_vector` with a name that the collection lacks.
Status check_vector_names(const FilteredWrite& write, const OwnRead& read) {
    std::set<std::string> names;
    request::matches_all_if(*write.filter, [&names](const request::Leaf& leaf) {
        const auto* vector = std::get_if<query::HasVector>(&leaf.condition);
        if (vector != nullptr && leaf.is_negated) names.insert(vector->name);
        return false;
    });
    if (names.empty()) return {};
    GRAPE_ASSIGN(const reply::ReplyBody info, read(request::GetCollection{write.collection}));
    const request::CollectionConfig& config = std::get<reply::CollectionInfo>(info).config;
    for (const auto& each : config.vectors) names.erase(each.name);
    for (const auto& each : config.sparse_vectors) names.erase(each.name);
    if (names.empty()) return {};
    return write.refuse(base::cat("the collection has no vector ", request::quoted(*names.begin()),
                                  ", so the negation excludes no point"));
}

void add_written_payloads(const write::OperationRef& operation, std::vector<std::string>& out) {
    const auto add = [&out](const auto* each) {
        if constexpr (requires { each->points; }) {
            for (const request::PointInput& point : each->points) {
                if (!point.payload.empty()) out.push_back(point.payload);
            }
        } else if constexpr (requires { each->payload; }) {
            out.push_back(payload::encode_payload_value(each->payload));
        }
    };
    std::visit(add, operation);
}

}  // namespace

Status check_negations(const request::Request& request, const OwnRead& read) {
    if (request.is_internal || request::kind_of(request.body) != request::Kind::points) return {};
    const bool is_batch = std::holds_alternative<request::BatchUpdate>(request.body);
    const std::vector<write::OperationRef> operations = point_operations(request.body);
    std::vector<std::string> written;
    size_t added = 0;  // operations in `written`
    const auto has_filter = [](const auto* each) {
        if constexpr (requires { each->update_filter; }) {
            return each->update_filter != nullptr;
        } else {
            return each->selection.filter != nullptr;
        }
    };
    for (size_t i = 0; i < operations.size(); ++i) {
        if (!std::visit(has_filter, operations[i])) continue;
        const std::string path = write::operation_path(is_batch, i);
        const FilteredWrite filtered = std::visit(
            [&path](const auto* each) { return filtered_write_of(*each, path); }, operations[i]);
        GRAPE_TRY(check_vector_names(filtered, read));
        const std::map<std::string, Compared> negations = negations_in(*filtered.filter);
        if (negations.empty()) continue;
        for (; added <= i; ++added) add_written_payloads(operations[added], written);
        GRAPE_TRY(NegationCheck(filtered, written, read).run(negations));
    }
    return {};
}

}  // namespace grape::engine
