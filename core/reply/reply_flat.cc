#include "core/reply/reply_flat.h"

#include <utility>
#include <vector>

#include "core/reply/json_parts.h"
#include "core/reply/replies_flat.h"
#include "core/request/bm25_options.h"
#include "core/request/field_schema.h"

namespace grape::reply {
namespace {

using base::Result;

// The enums of the schema have the same values, except that 0 means "not set".
static_assert(static_cast<int>(fb::Datatype::U8) == static_cast<int>(vector::Datatype::u8));
static_assert(static_cast<int>(fb::Distance::MANHATTAN) ==
              static_cast<int>(vector::Distance::manhattan));
static_assert(static_cast<int>(fb::Placement::COLD) ==
              1 + static_cast<int>(storage::Placement::cold));
static_assert(static_cast<int>(fb::Durability::NONE) ==
              static_cast<int>(request::Durability::none));

Offset<flatbuffers::String> encode_setting(Builder& builder,
                                           const std::optional<base::JsonValue>& setting) {
    if (!setting) return {};
    std::string json;
    base::JsonWriter(json).value(*setting);
    return builder.CreateString(json);
}

template <typename Table>
Offset<fb::Reply> reply_with(Offset<Table> body, const Reply& reply, Builder& builder) {
    const std::optional<uint64_t> reads = payload_reads(reply.body);
    return fb::CreateReply(builder, fb::ReplyBodyTraits<Table>::enum_value, body.Union(),
                           reply.time_s,
                           reads ? flatbuffers::Optional<uint64_t>(*reads) : flatbuffers::nullopt);
}

}  // namespace

Offset<fb::CollectionConfig> to_flat(const request::CollectionConfig& config, FlatWriter& out) {
    Builder& builder = out.builder;
    std::vector<Offset<fb::VectorParams>> vectors;
    for (const request::VectorParams& vector : config.vectors) {
        const auto name = builder.CreateString(vector.name);
        const auto model = builder.CreateString(vector.model);
        const auto quantization = encode_setting(builder, vector.quantization_config);
        vectors.push_back(fb::CreateVectorParams(
            builder, name, vector.size, static_cast<fb::Distance>(vector.distance),
            static_cast<fb::Datatype>(vector.datatype),
            static_cast<fb::Placement>(1 + static_cast<uint8_t>(vector.memory)), vector.multi,
            vector.in_object, model, quantization));
    }
    std::vector<Offset<fb::SparseVectorParams>> sparse;
    for (const request::SparseVectorParams& vector : config.sparse_vectors) {
        const auto name = builder.CreateString(vector.name);
        const auto model = builder.CreateString(request::without_version(vector.model));
        flatbuffers::Optional<uint32_t> version;
        if (request::without_version(vector.model) == request::kBm25)
            version = vector.model == request::kBm25 ? 1U : 2U;
        Offset<flatbuffers::String> options;
        if (request::reported_bm25_options(vector))
            options = builder.CreateString(request::bm25_options_in(vector.qdrant_settings));
        sparse.push_back(
            fb::CreateSparseVectorParams(builder, name, vector.idf, model, 0, version, options));
    }
    std::string metadata;
    base::JsonWriter(metadata).value(config.metadata);
    const auto list = builder.CreateVector(vectors);
    const auto sparse_list = builder.CreateVector(sparse);
    const auto hnsw = encode_setting(builder, config.hnsw_config);
    const auto wal = encode_setting(builder, config.wal_config);
    const auto optimizers = encode_setting(builder, config.optimizers_config);
    const auto quantization = encode_setting(builder, config.quantization_config);
    const auto ttl_field = config.ttl_field.empty() ? 0 : builder.CreateString(config.ttl_field);
    const auto strict_mode = encode_setting(builder, config.strict_mode_config);
    return fb::CreateCollectionConfig(
        builder, list, builder.CreateString(metadata), sparse_list, hnsw, optimizers, wal,
        quantization, ttl_field, strict_mode, 0, config.change_feed_commits,
        config.recall ? flatbuffers::Optional<float>(*config.recall) : flatbuffers::nullopt,
        static_cast<fb::VectorIndex>(
            config.vector_index ? 1 + static_cast<int>(*config.vector_index) : 0),
        config.result_cache_bytes ? flatbuffers::Optional<uint32_t>(*config.result_cache_bytes)
                                  : flatbuffers::nullopt,
        config.is_small ? flatbuffers::Optional<bool>(*config.is_small) : flatbuffers::nullopt);
}

Offset<fb::AliasEntry> to_flat(const Alias& alias, FlatWriter& out) {
    const auto name = to_flat(alias.first, out), collection = to_flat(alias.second, out);
    return fb::CreateAliasEntry(out.builder, name, collection);
}

Offset<fb::FieldInfo> to_flat(const CollectionInfo::FieldInfo& in, FlatWriter& out) {
    const auto path = to_flat(in.path, out);
    const auto schema = encode_setting(out.builder, request::reported_schema_json(in.schema));
    return fb::CreateFieldInfo(out.builder, path, schema, in.points, in.schema.automatic);
}

Offset<fb::MatrixReply> to_flat(const MatrixReply& in, FlatWriter& out) {
    std::vector<Offset<fb::PointId>> a, b;
    std::vector<float> scores;
    for (const MatrixReply::Pair& pair : in.pairs) {
        a.push_back(to_flat(pair.a, out));
        b.push_back(to_flat(pair.b, out));
        scores.push_back(pair.score);
    }
    return fb::CreateMatrixReplyDirect(out.builder, &a, &b, &scores);
}

Offset<fb::ExplainReply> to_flat(const ExplainReply& in, FlatWriter& out) {
    std::string json;
    base::JsonWriter writer(json);
    write_json(in, writer);
    return fb::CreateExplainReply(out.builder, to_flat(json, out));
}

Result<std::string> encode_reply_flatbuffers(const Reply& reply, size_t bytes_max,
                                             PointsForm form) {
    FlatWriter out{bytes_max, form};
    Builder& builder = out.builder;
    const auto encode = [&](const auto& body) {
        return reply_with(to_flat(body, out), reply, builder);
    };
    fb::FinishReplyBuffer(builder, std::visit(encode, reply.body));
    GRAPE_TRY(out.status);
    return std::string(reinterpret_cast<const char*>(builder.GetBufferPointer()),
                       builder.GetSize());
}

}  // namespace grape::reply
