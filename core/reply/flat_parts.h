// The writers of FlatBuffers that the generated ones call. Thread-safe: pure functions; a
// FlatWriter belongs to one reply.
#pragma once

#include "core/base/result.h"
#include "core/reply/replies.h"
#include "schema/reply_generated.h"

namespace grape::reply {

template <typename T>
using Offset = flatbuffers::Offset<T>;
using Builder = flatbuffers::FlatBufferBuilder;

// Returns Code::limit if the message is larger than `bytes_max` after `more_bytes` are added to it.
// Called for each large value, because a FlatBuffers message cannot exceed 2 GiB.
base::Status check_size(const Builder& builder, size_t bytes_max, size_t more_bytes = 0);

struct FlatWriter {
    size_t bytes_max = 0;
    PointsForm form = PointsForm::json_payloads;
    Builder builder = Builder();
    base::Status status = {};  // after an error, lists stay empty
};

Offset<fb::PointId> to_flat(const payload::PointId& id, FlatWriter& out);
Offset<fb::Scalar> to_flat(const query::MatchScalar& value, FlatWriter& out);
Offset<fb::Scalar> to_flat(const payload::Number& number, FlatWriter& out);
Offset<fb::AliasEntry> to_flat(const Alias& alias, FlatWriter& out);
Offset<fb::CollectionConfig> to_flat(const request::CollectionConfig& config, FlatWriter& out);
// Points are written in columns.
Offset<fb::Points> to_flat(const ReplyPoint& point, FlatWriter& out);
Offset<fb::Points> to_flat(const std::vector<ReplyPoint>& points, FlatWriter& out);
Offset<fb::Points> to_flat(const std::vector<ScoredPoint>& hits, FlatWriter& out);
inline Offset<flatbuffers::String> to_flat(const std::string& text, FlatWriter& out) {
    return out.builder.CreateString(text);
}
template <typename Value>
auto to_flat(const std::optional<Value>& value, FlatWriter& out) {
    return value ? to_flat(*value, out) : decltype(to_flat(*value, out))();
}
inline auto to_flat(const std::vector<float>& values, FlatWriter& out) {
    return out.builder.CreateVector(values);
}
template <typename Item>
auto to_flat(const std::vector<Item>& items, FlatWriter& out) {
    std::vector<decltype(to_flat(items[0], out))> list;
    for (size_t i = 0; i < items.size() && out.status.ok(); ++i) {
        list.push_back(to_flat(items[i], out));
        if (out.status.ok()) out.status = check_size(out.builder, out.bytes_max);
    }
    return out.builder.CreateVector(list);
}

}  // namespace grape::reply
