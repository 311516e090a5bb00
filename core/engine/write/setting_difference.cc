#include "core/engine/write/setting_difference.h"

#include <algorithm>

#include "core/payload/payload.h"
#include "core/request/bm25_options.h"

namespace grape::engine::write {
namespace {

using base::JsonValue;

// The binary form does not depend on the order of members.
bool is_same_json(const JsonValue* existing, const JsonValue& wanted) {
    return existing != nullptr &&
           payload::encode_payload_value(*existing) == payload::encode_payload_value(wanted);
}

std::string strict_mode_difference(const std::optional<JsonValue>& existing,
                                   const std::optional<JsonValue>& wanted) {
    if (!wanted || !is_same_json(wanted->find("enabled"), JsonValue::of(true))) return {};
    for (const auto& [name, value] : wanted->members()) {
        if (value.is(base::JsonKind::null)) continue;
        if (!is_same_json(existing ? existing->find(name) : nullptr, value))
            return base::cat("its strict_mode_config.", name, " differs");
    }
    return {};
}

// Returns a difference that update_collection can remove.
std::string changeable_difference(const request::CollectionConfig& existing,
                                  const request::CollectionConfig& wanted) {
    constexpr float kDefaultRecall = 0.99F;
    if (!wanted.ttl_field.empty() && wanted.ttl_field != existing.ttl_field)
        return base::cat("its ttl_field is not '", wanted.ttl_field, "'");
    if (wanted.change_feed_commits > existing.change_feed_commits) {
        return base::cat("its change_feed_commits is ", existing.change_feed_commits, ", not ",
                         wanted.change_feed_commits);
    }
    if (wanted.recall > existing.recall.value_or(kDefaultRecall))
        return base::cat("its recall is below ", *wanted.recall);
    return strict_mode_difference(existing.strict_mode_config, wanted.strict_mode_config);
}

}  // namespace

std::string setting_difference(const request::CollectionConfig& existing,
                               const request::CollectionConfig& wanted) {
    for (const request::SparseVectorParams& vector : wanted.sparse_vectors) {
        const std::optional<JsonValue> options = request::reported_bm25_options(vector);
        const auto same = std::ranges::find(existing.sparse_vectors, vector.name,
                                            &request::SparseVectorParams::name);
        if (!options || same == existing.sparse_vectors.end()) continue;
        const std::optional<JsonValue> known = request::reported_bm25_options(*same);
        if (!is_same_json(known ? &*known : nullptr, *options))
            return base::cat("its vector '", vector.name, "' has other options");
    }
    if (wanted.is_small == false && existing.is_small == true)
        return "it is small, so it rounds its vectors";
    const std::string found = changeable_difference(existing, wanted);
    return found.empty() ? found : found + "; update the collection to change that";
}

}  // namespace grape::engine::write
