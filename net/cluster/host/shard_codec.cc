#include "net/cluster/host/shard_codec.h"

#include "net/cluster/codec.h"
#include "net/cluster/host/old_data/zero_vectors.h"
#include "net/cluster/ownership.h"

// The forms specialise a template of the enclosing namespace, so they cannot be in this one.
#define GRAPE_ENUM_FORM(Type, lowest, highest)                            \
    template <>                                                           \
    struct grape::net::cluster::Form<grape::Type> {                       \
        static constexpr auto first = Type::lowest, last = Type::highest; \
    }

GRAPE_ENUM_FORM(index::field::FieldKind, keyword, text);
GRAPE_ENUM_FORM(index::text::TextOptions::Kind, prefix, code);
GRAPE_ENUM_FORM(query::MatchPattern::Kind, any, wildcard);
GRAPE_ENUM_FORM(query::MatchText::Kind, text, substring);
GRAPE_ENUM_FORM(query::formula::Function, sum, gauss_decay);
GRAPE_ENUM_FORM(query::formula::PayloadNumber::Kind, number, geo_distance);
GRAPE_ENUM_FORM(request::Durability, full, none);
GRAPE_ENUM_FORM(request::Fusion::Kind, rrf, dbsf);
GRAPE_ENUM_FORM(request::Recommend::Strategy, average_vector, sum_scores);
GRAPE_ENUM_FORM(request::UpdateMode, upsert, update_only);
GRAPE_ENUM_FORM(request::VectorIndex, automatic, partitions);
GRAPE_ENUM_FORM(request::WithPayload::Kind, none, exclude);
GRAPE_ENUM_FORM(request::WithVectors::Kind, none, some);
GRAPE_ENUM_FORM(storage::Placement, cached, cold);
GRAPE_ENUM_FORM(vector::Datatype, f32, i8);
GRAPE_ENUM_FORM(vector::Distance, cosine, hamming);
GRAPE_ENUM_FORM(vector::VectorKind, dense, sparse);

#undef GRAPE_ENUM_FORM

template <>
inline constexpr size_t grape::net::cluster::kSizeInFormat5<grape::query::MatchAny> = 1;
template <>
inline constexpr size_t grape::net::cluster::kSizeInFormat5<grape::query::MatchExcept> = 1;
template <>
inline constexpr size_t grape::net::cluster::kSizeInFormat5<grape::query::MatchText> = 3;
template <>
inline constexpr size_t grape::net::cluster::kSizeInFormat5<grape::request::Request> = 14;

template <>
struct grape::net::cluster::Form<float> {
    static void write(Writer& out, float value) {
        base::append_le(out.bytes, std::bit_cast<uint32_t>(value));
    }
    static void read(Reader& in, float& value) {
        value = std::bit_cast<float>(in.bytes.le<uint32_t>());
    }
};

// Each bound begins with its kind. Without integers, these are the bytes of a struct of four
// optional doubles, which logs of version 0.3 contain.
template <>
struct grape::net::cluster::Form<grape::query::Range> {
    static constexpr uint64_t kBounds = 4, kNone = 0, kReal = 1, kNumber = 2;

    static void write(Writer& out, const query::Range& range) {
        out.put(kBounds);
        for (const auto& bound : {range.lt, range.gt, range.lte, range.gte}) {
            if (!bound) {
                out.put(kNone);
            } else if (payload::exact(*bound).rest == 0) {
                out.put_all(kReal, payload::rounded(*bound));
            } else {
                out.put_all(kNumber, *bound);
            }
        }
    }
    static void read(Reader& in, query::Range& range) {
        if (in.take<uint64_t>() != kBounds) return in.bytes.fail();
        for (auto* bound : {&range.lt, &range.gt, &range.lte, &range.gte}) {
            const auto kind = in.take<uint64_t>();
            if (kind == kReal) *bound = in.take<double>();
            if (kind == kNumber) *bound = in.take<payload::Number>();
            if (kind > kNumber) return in.bytes.fail();
        }
    }
};

// The elements are as in memory: Grape runs only on little-endian machines.
template <>
struct grape::net::cluster::Form<grape::request::VectorData> {
    static uint64_t bytes_of(const request::VectorData& data) {
        return uint64_t{data.dim} * std::max(data.vectors, 1u) * vector::element_bytes(data.type);
    }
    static void write(Writer& out, const request::VectorData& data) {
        const std::string_view elements(static_cast<const char*>(data.data), bytes_of(data));
        out.put_all(data.type, data.dim, data.vectors, data.model, elements);
    }
    static void read(Reader& in, request::VectorData& data) {
        in.get(data.type);
        in.get(data.dim);
        in.get(data.vectors);
        in.get(data.model);
        const std::string_view elements = in.take_text();
        if (vector::is_packed(data.type) || data.dim > elements.size() ||
            data.vectors > elements.size() || elements.size() != bytes_of(data)) {
            return in.bytes.fail();
        }
        auto owned = std::make_shared<std::vector<float>>((elements.size() + 3) / sizeof(float));
        elements.copy(reinterpret_cast<char*>(owned->data()), elements.size());
        data.data = owned->data();
        data.owned = std::move(owned);
    }
};

template <>
struct grape::net::cluster::Form<grape::payload::PointId> {
    static void write(Writer& out, const payload::PointId& id) {
        std::string key;
        out.has_format_5 ? id.append_key(key) : id.append_spelled_key(key);
        out.put(key);
    }
    static void read(Reader& in, payload::PointId& id) {
        const base::Result<payload::PointId> read =
            payload::PointId::from_spelled_key(in.take_text());
        read.ok() ? static_cast<void>(id = *read) : in.bytes.fail();
    }
};

template <>
struct grape::net::cluster::Form<grape::payload::JsonPath> {
    static void write(Writer& out, const payload::JsonPath& path) { out.put(path.to_string()); }
    static void read(Reader& in, payload::JsonPath& path) {
        const base::Result<payload::JsonPath> read = payload::JsonPath::parse(in.take_text(), "");
        read.ok() ? static_cast<void>(path = *read) : in.bytes.fail();
    }
};

// As text, which keeps the order of members and the kinds of numbers.
template <>
struct grape::net::cluster::Form<grape::base::JsonValue> {
    static void write(Writer& out, const base::JsonValue& value) {
        std::string text;
        base::JsonWriter(text).value(value);
        out.put(text);
    }
    static void read(Reader& in, base::JsonValue& value) {
        base::Result<base::JsonValue> read = base::parse_json(in.take_text());
        read.ok() ? static_cast<void>(value = std::move(read).value()) : in.bytes.fail();
    }
};

template <>
struct grape::net::cluster::Form<grape::reply::ReplyMemory> {
    static void write(Writer&, const reply::ReplyMemory&) {}
    static void read(Reader&, reply::ReplyMemory&) {}
};

namespace grape::net::cluster::host {

raft::Data encode_request(const request::Request& request, uint64_t format) {
    Writer out;
    out.has_format_5 = format <= 5;
    if (old_data::needs_zero_vector_mark(request)) out.bytes += old_data::kZeroVectorMark;
    out.put(request);
    return std::make_shared<const std::string>(std::move(out.bytes));
}

base::Result<request::Request> decode_request(std::string_view bytes) {
    if (bytes.starts_with(old_data::kZeroVectorMark)) bytes.remove_prefix(1);
    return decode<request::Request>(bytes);
}

base::Status check_command(std::string_view bytes) {
    if (bytes.size() <= kCommandBytesMax && (decode_step(bytes) || decode_request(bytes).ok()))
        return {};
    return base::Status::make_invalid("request: cannot be stored in the log of a shard");
}

raft::Data encode_reply(const ShardReply& reply) {
    return std::make_shared<const std::string>(encode(reply));
}

ShardReply decode_reply(std::string_view bytes) {
    base::Result<ShardReply> reply = decode<ShardReply>(bytes);
    return reply.ok() ? std::move(reply).value() : ShardReply{reply.status()};
}

}  // namespace grape::net::cluster::host
