// Writes points, ids and values of payloads as JSON.
#include <span>

#include "core/reply/json_parts.h"

namespace grape::reply {

using base::JsonWriter;

namespace {

// Elements of u8 and i8 vectors are written as integers.
void write_elements(std::span<const float> values, vector::Datatype datatype, JsonWriter& out) {
    out.begin_array();
    for (const float value : values) {
        if (vector::is_byte(datatype)) {
            out.value(static_cast<int64_t>(value));
        } else {
            out.value(value);
        }
    }
    out.end_array();
}

void write_vector(const ReplyVector& vector, JsonWriter& out) {
    const std::span<const float> values = vector.values;
    if (vector.kind == vector::VectorKind::dense) {
        return write_elements(values, vector.datatype, out);
    }
    if (vector.kind == vector::VectorKind::multi) {
        out.begin_array();
        for (size_t at = 0; at < values.size(); at += vector.dim) {
            write_elements(values.subspan(at, vector.dim), vector.datatype, out);
        }
        out.end_array();
        return;
    }
    out.begin_object().key("indices").begin_array();
    for (const uint32_t index : vector.indices) out.value(uint64_t{index});
    out.end_array().key("values");
    write_elements(values, vector.datatype, out);
    out.end_object();
}

// As in Qdrant, the unnamed vector is written as an array if it is the only one. Otherwise, all
// vectors are members of an object.
void write_vectors(const std::vector<ReplyVector>& vectors, JsonWriter& out) {
    if (vectors.size() == 1 && vectors[0].name.empty()) return write_vector(vectors[0], out);
    out.begin_object();
    for (const ReplyVector& vector : vectors) {
        out.key(vector.name);
        write_vector(vector, out);
    }
    out.end_object();
}

void write_point(const ReplyPoint& point, const float* score, JsonWriter& out) {
    out.begin_object().key("id");
    write_json(point.id, out);
    if (point.version != 0 || score != nullptr) out.key("version").value(point.version);
    if (score != nullptr) out.key("score").value(*score);
    if (point.payload) {
        out.key("payload");
        const bool empty = point.payload->empty();
        payload::write_payload_json(payload::PayloadView(empty ? payload::empty_payload()
                                                               : std::string_view(*point.payload)),
                                    out);
    }
    if (point.vectors) {
        out.key("vector");
        write_vectors(*point.vectors, out);
    }
    if (point.shard_key != nullptr) out.key("shard_key").value(*point.shard_key);
    if (point.order_value) {
        out.key("order_value");
        std::visit([&out](const auto value) { out.value(value); }, *point.order_value);
    }
    out.end_object();
}

}  // namespace

void write_json(const payload::PointId& id, JsonWriter& out) {
    if (id.kind() == payload::IdKind::number) {
        out.value(id.as_number());
    } else {
        out.value(std::string_view(id.as_written()));
    }
}

void write_json(const query::MatchScalar& value, JsonWriter& out) {
    std::visit([&out](const auto& each) { write_json(each, out); }, value);
}

void write_json(const payload::Number& number, JsonWriter& out) {
    std::visit([&out](const auto each) { out.value(each); }, number);
}

void write_json(const ReplyPoint& point, JsonWriter& out) {
    write_point(point, nullptr, out);
}

void write_json(const ScoredPoint& hit, JsonWriter& out) {
    write_point(hit.point, &hit.score, out);
}

}  // namespace grape::reply
