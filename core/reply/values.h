// The parts of replies that are written by hand. The generated structs in replies.h consist of
// them. Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/memory_budget.h"
#include "core/payload/payload.h"
#include "core/payload/point_id.h"
#include "core/request/messages.h"

namespace grape::reply {

struct ReplyVector {
    std::string name;
    vector::Datatype datatype = vector::Datatype::f32;
    std::vector<float> values;  // of a multi-vector: of all its vectors, one after the other
    vector::VectorKind kind = vector::VectorKind::dense;
    uint32_t dim = 0;                    // multi-vectors only: the size of each vector
    std::vector<uint32_t> indices = {};  // sparse vectors only: the index of each value
};
struct ReplyPoint {
    payload::PointId id;
    uint64_t version = 0;                // 0: not written to JSON, except for a point with a score
    std::optional<std::string> payload;  // in binary form (core/payload/payload.h)
    std::optional<std::vector<ReplyVector>> vectors;
    // Only for scrolls with `order_by`: the value of the field.
    std::optional<request::OrderValue> order_value = std::nullopt;
    static constexpr size_t first_late = 5;                      // see net/cluster/codec.h
    std::shared_ptr<const base::JsonValue> shard_key = nullptr;  // only in Qdrant's API
};
struct ScoredPoint {
    ReplyPoint point;
    float score = 0;
};

// One key of the payloads of a list of points; see ReplyField in schema/reply.fbs.
struct ReplyField {
    std::string name;
    std::vector<uint32_t> points = {}, ends = {};
    std::string values = {};
};
// Points without vectors.
struct PointColumns {
    std::vector<payload::PointId> ids;
    std::vector<uint64_t> versions;
    std::vector<ReplyField> fields;  // sorted by name; each has a value
    static constexpr size_t first_late = 3;
    std::vector<float> scores = {};  // only for a search
};

// How FlatBuffers hold points: see GRAPE_BINARY_PAYLOADS and GRAPE_COLUMNS in the C API.
enum class PointsForm : uint8_t { json_payloads, binary_payloads, columns };

// Memory reserved for the points of a reply, until the reply is destroyed. May be null.
using ReplyMemory = std::shared_ptr<base::MemoryHold>;

using Alias = std::pair<std::string, std::string>;  // the alias, and its collection

}  // namespace grape::reply
