#include "core/request/decode/json_limits.h"

#include <array>
#include <string>

#include "core/base/json_outline.h"
#include "core/base/limits.h"
#include "core/payload/payload_limit.h"
#include "core/request/filter_rules.h"
#include "core/request/validate.h"

namespace grape::request::decode {
namespace {

namespace limits = base::limits;
using base::JsonContainer;
using base::Status;

// A member whose name says what its value is, and how long that may be.
struct KnownMember {
    JsonSubject parent;
    std::string_view name;
    JsonSubject subject;
    uint64_t children_max = limits::points_per_request_max;
};

constexpr auto kKnownMembers = std::to_array<KnownMember>({
    {JsonSubject::message, "payload", JsonSubject::payload},
    {JsonSubject::message, "metadata", JsonSubject::payload},
    {JsonSubject::message, "payloads", JsonSubject::payloads},
    {JsonSubject::message, "filter", JsonSubject::filter},
    {JsonSubject::message, "update_filter", JsonSubject::filter},
    {JsonSubject::message, "vector", JsonSubject::vector},
    {JsonSubject::message, "query", JsonSubject::vector},
    {JsonSubject::message, "target", JsonSubject::vector},
    {JsonSubject::message, "vectors", JsonSubject::vectors},
    {JsonSubject::message, "positive", JsonSubject::vectors},
    {JsonSubject::message, "negative", JsonSubject::vectors},
    {JsonSubject::message, "searches", JsonSubject::message, limits::queries_per_batch_max},
    {JsonSubject::message, "operations", JsonSubject::message, limits::operations_per_batch_max},
    {JsonSubject::message, "actions", JsonSubject::message, limits::operations_per_batch_max},
    {JsonSubject::message, "prefetch", JsonSubject::message, limits::prefetches_max},
    {JsonSubject::message, "stopwords", JsonSubject::other, limits::stopwords_max},
    // A vector can have any of these names too, and then only gets a higher limit.
    {JsonSubject::vector, "positive", JsonSubject::vectors},
    {JsonSubject::vector, "negative", JsonSubject::vectors},
    {JsonSubject::vector, "indices", JsonSubject::other, limits::sparse_elements_max},
    {JsonSubject::vector, "values", JsonSubject::other, limits::sparse_elements_max},
    {JsonSubject::vector, "formula", JsonSubject::other},
    {JsonSubject::vector, "defaults", JsonSubject::other},
    {JsonSubject::vector, "options", JsonSubject::other},
    {JsonSubject::vectors, "indices", JsonSubject::other},
    {JsonSubject::vectors, "values", JsonSubject::other},
    {JsonSubject::vectors, "options", JsonSubject::other},
});

// Returns what a child of `parent` is. The elements of an array have no name.
KnownMember child_of(JsonSubject parent, bool is_element, std::string_view name) {
    for (const KnownMember& member : kKnownMembers) {
        if (member.parent == parent && member.name == name) return member;
    }
    JsonSubject subject = parent;
    if (parent == JsonSubject::request) subject = JsonSubject::message;
    if (parent == JsonSubject::payloads) subject = JsonSubject::payload;
    if (parent == JsonSubject::vectors && is_element) subject = JsonSubject::vector;
    return {parent, name, subject};
}

Status check_vector_list(const JsonContainer& list, JsonSubject subject, const FieldPath& at) {
    const char first = list.first();
    if (first == '-' || (first >= '0' && first <= '9')) return check_dim(list.children, at.text());
    if (first != '[' || subject != JsonSubject::vector) return {};
    const uint64_t dim = (list.values - list.children) / list.children;
    return dim == 0 ? check_count(list.children, limits::multi_elements_max, at)
                    : check_multi(list.children, dim, at);
}

Status check_filter_part(const JsonContainer& part, const FieldPath& at) {
    FilterBudget budget;
    const std::string_view name = part.name;
    if (name == "must" || name == "should" || name == "must_not" || name == "conditions")
        GRAPE_TRY(take_conditions(budget, part.children, at.text()));
    // A corner of a polygon is three JSON values, and no condition has as many as a million.
    constexpr uint64_t kJsonValuesPerValue = 4;
    return take_values(budget, std::max(part.children, part.values / kJsonValuesPerValue),
                       at.text());
}

// Checks the last container of `path`, whose first one is `member`, at the place `at`.
Status check_path(std::span<const JsonContainer> path, const KnownMember& member,
                  const FieldPath& at) {
    const JsonContainer& container = path.front();
    if (member.subject == JsonSubject::payload) {
        return payload::may_fit_payload(path.back()) ? Status()
                                                     : payload::payload_too_large(at.text());
    }
    if (path.size() > 1) {
        const std::string_view name = path[1].name;
        const KnownMember child = child_of(member.subject, !container.is_object(), name);
        // Errors do not name the operation.
        if (member.subject == JsonSubject::request) return check_path(path.subspan(1), child, at);
        if (container.is_object()) return check_path(path.subspan(1), child, FieldPath(at, name));
        return check_path(path.subspan(1), child,
                          FieldPath(at, static_cast<size_t>(container.children - 1)));
    }
    if (member.subject == JsonSubject::filter) return check_filter_part(container, at);
    const bool has_vectors =
        member.subject == JsonSubject::vector || member.subject == JsonSubject::vectors;
    if (has_vectors && !container.is_object())
        GRAPE_TRY(check_vector_list(container, member.subject, at));
    return check_count(container.children, member.children_max, at);
}

}  // namespace

base::Result<base::JsonValue> parse_request_json(std::string_view text, JsonSubject root) {
    const auto limit = [root](std::span<const JsonContainer> path) {
        const bool needs_object = root == JsonSubject::request || root == JsonSubject::message;
        if (needs_object && !path.front().is_object())
            return Status::make_invalid("expected an object, got an array");
        return check_path(path, {root, "", root}, FieldPath());
    };
    return base::parse_json(text, {.limit = limit});
}

}  // namespace grape::request::decode
