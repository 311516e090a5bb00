// The numbers of fields are those of the message that each function names, in proto/.
#include "net/server/grpc/points_reply.h"

#include <bit>
#include <span>

namespace grape::net::server::grpc {

using base::JsonKind;
using payload::PayloadView;

namespace {

void write_value(PayloadView value, WireWriter& out);

// map<string, Value>
void write_members(int number, PayloadView object, WireWriter& out) {
    for (size_t i = 0; i < object.size(); ++i) {
        out.nested(number, [&] {
            out.bytes(1, object.key(i));
            out.nested(2, [&] { write_value(object.member(i), out); });
        });
    }
}

// Value
void write_value(PayloadView value, WireWriter& out) {
    switch (value.kind()) {
        case JsonKind::null:
            return out.varint(1, 0);
        case JsonKind::real:
            return out.real(2, value.as_real());
        case JsonKind::unsigned_integer:  // too large for the integers of gRPC
            return out.real(2, static_cast<double>(value.as_unsigned()));
        case JsonKind::integer:
            return out.varint(3, static_cast<uint64_t>(value.as_integer()));
        case JsonKind::string:
            return out.bytes(4, value.as_string());
        case JsonKind::boolean:
            return out.varint(5, value.as_bool() ? 1 : 0);
        case JsonKind::object:
            return out.nested(6, [&] { write_members(1, value, out); });
        case JsonKind::array:
            return out.nested(7, [&] {
                for (size_t i = 0; i < value.size(); ++i) {
                    out.nested(1, [&] { write_value(value.item(i), out); });
                }
            });
    }
}

// PointId
void write_id(const payload::PointId& id, WireWriter& out) {
    id.kind() == payload::IdKind::number ? out.varint(1, id.as_number())
                                         : out.bytes(2, id.to_string());
}

// DenseVector, or the values of a SparseVector
void write_numbers(std::span<const float> numbers, WireWriter& out) {
    static_assert(std::endian::native == std::endian::little);
    out.bytes(1, {reinterpret_cast<const char*>(numbers.data()), numbers.size_bytes()});
}

// VectorOutput
void write_vector(const reply::ReplyVector& vector, WireWriter& out) {
    const std::span<const float> numbers = vector.values;
    if (vector.kind == vector::VectorKind::dense) {
        out.nested(101, [&] { write_numbers(numbers, out); });
    } else if (vector.kind == vector::VectorKind::multi) {
        out.nested(103, [&] {
            for (size_t at = 0; at < numbers.size(); at += vector.dim) {
                out.nested(1, [&] { write_numbers(numbers.subspan(at, vector.dim), out); });
            }
        });
    } else {
        out.nested(102, [&] {
            write_numbers(numbers, out);
            out.nested(2, [&] {
                for (const uint32_t index : vector.indices) out.raw_varint(index);
            });
        });
    }
}

// VectorsOutput
void write_vectors(const std::vector<reply::ReplyVector>& vectors, WireWriter& out) {
    if (vectors.size() == 1 && vectors[0].name.empty()) {
        return out.nested(1, [&] { write_vector(vectors[0], out); });
    }
    out.nested(2, [&] {
        for (const reply::ReplyVector& vector : vectors) {
            out.nested(1, [&] {
                out.bytes(1, vector.name);
                out.nested(2, [&] { write_vector(vector, out); });
            });
        }
    });
}

// RetrievedPoint and ScoredPoint, in which the last fields have different numbers
void write_point_fields(const reply::ReplyPoint& point, int vectors_number, int order_number,
                        WireWriter& out) {
    out.nested(1, [&] { write_id(point.id, out); });
    if (point.payload && !point.payload->empty())
        write_members(2, PayloadView(*point.payload), out);
    if (point.vectors) out.nested(vectors_number, [&] { write_vectors(*point.vectors, out); });
    if (const base::JsonValue* key = point.shard_key.get()) {
        out.nested(order_number - 1, [&] {
            key->is_integer() ? out.varint(2, key->as_unsigned()) : out.bytes(1, key->as_string());
        });
    }
    if (!point.order_value) return;
    out.nested(order_number, [&] {
        const auto* integer = std::get_if<int64_t>(&*point.order_value);
        integer != nullptr ? out.varint(1, static_cast<uint64_t>(*integer))
                           : out.real(2, payload::rounded(*point.order_value));
    });
}

// RetrievedPoint
void write_point(int number, const reply::ReplyPoint& point, WireWriter& out) {
    out.nested(number, [&] { write_point_fields(point, 4, 6, out); });
}

// repeated PrefetchResult
void write_prefetch(int number, const base::JsonValue& results, WireWriter& out) {
    for (const base::JsonValue& each : results.items()) {
        out.nested(number, [&] {
            const base::JsonValue *score = each.find("score"), *inner = each.find("prefetch");
            if (score == nullptr) return;
            score->is_number() ? out.real(1, static_cast<float>(score->as_real()))
                               : out.bytes(3, "");
            if (inner != nullptr) write_prefetch(2, *inner, out);
        });
    }
}

// repeated ScoredPoint
void write_hits(int number, const std::vector<reply::ScoredPoint>& hits, WireWriter& out,
                const rest::SearchExtra* extra = nullptr) {
    for (size_t i = 0; i < hits.size(); ++i) {
        out.nested(number, [&] {
            write_point_fields(hits[i].point, 6, 8, out);
            out.real(3, hits[i].score);
            out.varint(5, hits[i].point.version);
            if (extra != nullptr && !extra->prefetch.empty())
                write_prefetch(9, extra->prefetch[i], out);
        });
    }
}

// QueryBatchError
void write_error(const base::JsonValue& error, WireWriter& out) {
    const std::string& code = error.find("code")->as_string();
    out.varint(1, code == "point_not_found" ? 1 : code == "not_found" ? 2 : 3);
    out.bytes(2, error.find("message")->as_string());
    if (const base::JsonValue* id = error.find("point_id"))
        out.nested(3, [&] {
            id->is_integer() ? out.varint(1, id->as_unsigned()) : out.bytes(2, id->as_string());
        });
}

// BatchResult
void write_result(const reply::QueryReply& found, const rest::SearchExtra* extra, WireWriter& out) {
    write_hits(1, found.points, out, extra);
    if (extra != nullptr && extra->error.is(base::JsonKind::object))
        out.nested(2, [&] { write_error(extra->error, out); });
}

// PointGroup
void write_group(const reply::GroupsReply::Group& group, WireWriter& out) {
    out.nested(1, [&] {
        if (const auto* text = std::get_if<std::string>(&group.value)) return out.bytes(3, *text);
        if (const auto* large = std::get_if<uint64_t>(&group.value)) return out.varint(1, *large);
        const int64_t integer = std::get<int64_t>(group.value);
        out.varint(integer < 0 ? 2 : 1, static_cast<uint64_t>(integer));
    });
    write_hits(2, group.points, out);
    if (group.lookup) write_point(3, *group.lookup, out);
}

// ScrollResponse
void write_page(const reply::ScrollReply& page, double time_s, WireWriter& out) {
    if (page.next_page_offset) out.nested(1, [&] { write_id(*page.next_page_offset, out); });
    for (const reply::ReplyPoint& point : page.points) write_point(2, point, out);
    out.real(3, time_s);
}

}  // namespace

// Except for scrolls, all these responses have `result` as field 1 and `time` as field 2.
bool write_points_reply(const rest::Answer& answer, WireWriter& out) {
    const reply::Reply& reply = answer.reply;
    const auto extra = [&answer](size_t i) {
        return answer.extras.empty() ? nullptr : &answer.extras[i];
    };
    if (const auto* page = std::get_if<reply::ScrollReply>(&reply.body)) {
        write_page(*page, reply.time_s, out);
        return true;
    }
    if (const auto* search = std::get_if<reply::QueryReply>(&reply.body)) {
        write_hits(1, search->points, out, extra(0));
    } else if (const auto* batch = std::get_if<reply::QueryBatchReply>(&reply.body)) {
        for (size_t i = 0; i < batch->results.size(); ++i) {
            out.nested(1, [&] { write_result(batch->results[i], extra(i), out); });
        }
    } else if (const auto* found = std::get_if<reply::PointsReply>(&reply.body)) {
        for (const reply::ReplyPoint& point : found->points) write_point(1, point, out);
    } else if (const auto* groups = std::get_if<reply::GroupsReply>(&reply.body)) {
        out.nested(1, [&] {
            for (const auto& group : groups->groups)
                out.nested(1, [&] { write_group(group, out); });
        });
    } else {
        return false;
    }
    out.real(2, reply.time_s);
    return true;
}

// grape.ChangesResponse, in docs/changes.md
void write_changes(const reply::ChangesReply& changes, WireWriter& out) {
    for (const reply::ChangesReply::Commit& each : changes.commits) {
        out.nested(1, [&] {
            out.varint(1, each.version);
            out.varint(2, each.commit);
            for (const auto& id : each.upserted) out.nested(3, [&] { write_id(id, out); });
            for (const auto& id : each.deleted) out.nested(4, [&] { write_id(id, out); });
            if (each.vector_deleted) out.varint(5, 1);
            if (each.complete) out.varint(6, 1);
        });
    }
    out.bytes(2, changes.position);
}

}  // namespace grape::net::server::grpc
