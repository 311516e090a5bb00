// Writes points, search results and facets as JSON.
#include <span>

#include "core/reply/json_parts.h"

namespace grape::reply {

using base::JsonWriter;

namespace {

// Elements of u8 vectors are written as integers.
void write_elements(std::span<const float> values, vector::Datatype datatype, JsonWriter& out) {
    out.begin_array();
    for (const float value : values) {
        if (datatype == vector::Datatype::u8) {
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

}  // namespace

void write_id(const payload::PointId& id, JsonWriter& out) {
    if (id.kind() == payload::IdKind::number) {
        out.value(id.as_number());
    } else {
        out.value(std::string_view(id.to_string()));
    }
}

void write_point(const ReplyPoint& point, const float* score, JsonWriter& out) {
    out.begin_object().key("id");
    write_id(point.id, out);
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
    if (point.order_value) {
        out.key("order_value");
        std::visit([&out](const auto value) { out.value(value); }, *point.order_value);
    }
    out.end_object();
}

void write_points(const std::vector<ReplyPoint>& points, JsonWriter& out) {
    out.begin_array();
    for (const ReplyPoint& point : points) write_point(point, nullptr, out);
    out.end_array();
}

namespace {

void write_scalar(const query::MatchScalar& value, JsonWriter& out) {
    if (const auto* text = std::get_if<std::string>(&value)) {
        out.value(std::string_view(*text));
    } else if (const auto* number = std::get_if<int64_t>(&value)) {
        out.value(*number);
    } else if (const auto* large = std::get_if<uint64_t>(&value)) {
        out.value(*large);
    } else {
        out.value(std::get<bool>(value));
    }
}

void write_hits(const std::vector<ScoredPoint>& points, JsonWriter& out) {
    out.begin_array();
    for (const ScoredPoint& scored : points) write_point(scored.point, &scored.score, out);
    out.end_array();
}

}  // namespace

void write_facet(const FacetReply& reply, JsonWriter& out) {
    out.begin_object().key("hits").begin_array();
    for (const FacetHit& hit : reply.hits) {
        out.begin_object().key("value");
        write_scalar(hit.value, out);
        out.key("count").value(hit.count).end_object();
    }
    out.end_array().end_object();
}

void write_query(const QueryReply& reply, JsonWriter& out) {
    out.begin_object().key("points");
    write_hits(reply.points, out);
    out.end_object();
}

void write_groups(const GroupsReply& reply, JsonWriter& out) {
    out.begin_object().key("groups").begin_array();
    for (const GroupsReply::Group& group : reply.groups) {
        out.begin_object().key("id");
        write_scalar(group.value, out);
        out.key("hits");
        write_hits(group.points, out);
        if (group.lookup) {
            out.key("lookup");
            write_point(*group.lookup, nullptr, out);
        }
        out.end_object();
    }
    out.end_array().end_object();
}

void write_matrix(const MatrixReply& reply, JsonWriter& out) {
    out.begin_object().key("pairs").begin_array();
    for (const MatrixReply::Pair& pair : reply.pairs) {
        out.begin_object().key("a");
        write_id(pair.a, out);
        out.key("b");
        write_id(pair.b, out);
        out.key("score").value(pair.score).end_object();
    }
    out.end_array().end_object();
}

}  // namespace grape::reply
