// The writers of JSON that the generated ones call. Thread-safe: pure functions; a JsonWriter
// belongs to one reply.
#pragma once

#include "core/base/json.h"
#include "core/reply/replies.h"

namespace grape::reply {

void write_json(const payload::PointId& id, base::JsonWriter& out);
void write_json(const query::MatchScalar& value, base::JsonWriter& out);
void write_json(const payload::Number& number, base::JsonWriter& out);
void write_json(const ReplyPoint& point, base::JsonWriter& out);
void write_json(const ScoredPoint& hit, base::JsonWriter& out);
void write_json(const Alias& alias, base::JsonWriter& out);
void write_json(const request::CollectionConfig& config, base::JsonWriter& out);
inline void write_json(const std::string& text, base::JsonWriter& out) {
    out.value(std::string_view(text));
}
template <typename Number>
requires std::is_arithmetic_v<Number>
void write_json(Number number, base::JsonWriter& out) {
    out.value(std::conditional_t<std::is_same_v<Number, uint32_t>, uint64_t, Number>{number});
}
template <typename Item>
void write_json(const std::vector<Item>& items, base::JsonWriter& out) {
    out.begin_array();
    for (const Item& each : items) write_json(each, out);
    out.end_array();
}
template <typename Value>
void write_json(const std::optional<Value>& value, base::JsonWriter& out) {
    value ? write_json(*value, out) : static_cast<void>(out.null());
}
template <typename Item>
void write_by_key(const std::vector<Item>& items, const auto& key_of, base::JsonWriter& out) {
    out.begin_object();
    for (const Item& each : items) write_json(each, out.key(key_of(each)));
    out.end_object();
}
bool is_set(const auto& value) {
    if constexpr (requires { value.empty(); }) {
        return !value.empty();
    } else {
        return static_cast<bool>(value);
    }
}

// The functions that schema/reply.fbs names.
void write_estimate(const ExplainReply::Condition& condition, base::JsonWriter& out);
void write_reads_payloads(const ExplainReply& plan, base::JsonWriter& out);
void write_optimizer_status(const CollectionInfo& info, base::JsonWriter& out);
void write_history_hash(const CollectionInfo& info, base::JsonWriter& out);
void write_hit_rate(const DatabaseInfoReply& info, base::JsonWriter& out);
void write_hit_rate(const ResultCacheInfo& cache, base::JsonWriter& out);

}  // namespace grape::reply
