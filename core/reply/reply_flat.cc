#include "core/reply/reply_flat.h"

#include <utility>
#include <vector>

#include "core/reply/flat_fields.h"
#include "core/reply/flat_points.h"
#include "core/reply/json_parts.h"

namespace grape::reply {
namespace {

using base::Result;

// A member of the union ReplyBody.
struct Body {
    fb::ReplyBody type;
    Offset<void> offset;
};

template <typename T>
Body body(fb::ReplyBody type, Offset<T> offset) {
    return {type, offset.Union()};
}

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

Offset<fb::CollectionConfig> encode_config(Builder& builder,
                                           const request::CollectionConfig& config) {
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
        const auto model = builder.CreateString(vector.model);
        sparse.push_back(fb::CreateSparseVectorParams(builder, name, vector.idf, model));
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
            config.vector_index ? 1 + static_cast<int>(*config.vector_index) : 0));
}

// Encodes the body of a reply; one overload for each type.
struct Encoder {
    Builder& builder;
    size_t bytes_max;

    Result<Body> operator()(const WriteReply& in) {
        return body(fb::ReplyBody::WriteReply,
                    fb::CreateWriteReply(
                        builder, in.commit, static_cast<fb::Durability>(in.durability), in.repeated,
                        in.existed, in.pending, encode_optional(in.points), in.version));
    }
    Result<Body> operator()(const TransactionReply& in) {
        return body(fb::ReplyBody::TransactionReply,
                    fb::CreateTransactionReply(builder, in.transaction, in.view, in.operations));
    }
    Result<Body> operator()(const PointsReply& in) {
        GRAPE_ASSIGN(const auto points, encode_points(builder, bytes_max, in.points));
        return body(fb::ReplyBody::PointsReply, fb::CreatePointsReply(builder, points));
    }
    Result<Body> operator()(const ScrollReply& in) {
        GRAPE_ASSIGN(const auto points, encode_points(builder, bytes_max, in.points));
        Offset<fb::PointId> next;
        if (in.next_page_offset.has_value()) next = encode_id(builder, *in.next_page_offset);
        return body(fb::ReplyBody::ScrollReply, fb::CreateScrollReply(builder, points, next));
    }
    Result<Body> operator()(const CountReply& in) {
        return body(fb::ReplyBody::CountReply, fb::CreateCountReply(builder, in.count));
    }
    Result<Body> operator()(const QueryReply& in) {
        GRAPE_ASSIGN(const auto hits, encode_hits(builder, bytes_max, in.points));
        return body(fb::ReplyBody::QueryReply, fb::CreateQueryReply(builder, hits));
    }
    Result<Body> operator()(const QueryBatchReply& in) {
        std::vector<Offset<fb::QueryReply>> results;
        for (const QueryReply& result : in.results) {
            GRAPE_ASSIGN(const auto hits, encode_hits(builder, bytes_max, result.points));
            results.push_back(fb::CreateQueryReply(builder, hits));
        }
        const auto list = builder.CreateVector(results);
        return body(fb::ReplyBody::QueryBatchReply, fb::CreateQueryBatchReply(builder, list));
    }
    Result<Body> operator()(const GroupsReply& in) {
        std::vector<Offset<fb::Group>> groups;
        for (const GroupsReply::Group& group : in.groups) {
            GRAPE_ASSIGN(const auto points, encode_hits(builder, bytes_max, group.points));
            Offset<fb::Points> lookup;
            if (group.lookup) {
                GRAPE_ASSIGN(lookup,
                             encode_points(builder, bytes_max, std::span(&*group.lookup, 1)));
            }
            const auto value = encode_scalar(builder, group.value);
            groups.push_back(fb::CreateGroup(builder, value, points, lookup));
        }
        const auto list = builder.CreateVector(groups);
        return body(fb::ReplyBody::GroupsReply, fb::CreateGroupsReply(builder, list));
    }
    Result<Body> operator()(const MatrixReply& in) {
        std::vector<Offset<fb::PointId>> a, b;
        std::vector<float> scores;
        for (const MatrixReply::Pair& pair : in.pairs) {
            a.push_back(encode_id(builder, pair.a));
            b.push_back(encode_id(builder, pair.b));
            scores.push_back(pair.score);
        }
        const auto first = builder.CreateVector(a), second = builder.CreateVector(b);
        return body(fb::ReplyBody::MatrixReply,
                    fb::CreateMatrixReply(builder, first, second, builder.CreateVector(scores)));
    }
    Result<Body> operator()(const FacetReply& in) {
        GRAPE_ASSIGN(const auto facet, encode_facet(builder, bytes_max, in));
        return body(fb::ReplyBody::FacetReply, facet);
    }
    Result<Body> operator()(const ChangesReply& in) {
        const auto encode_list = [this](const std::vector<payload::PointId>& ids) {
            std::vector<Offset<fb::PointId>> list;
            for (const payload::PointId& id : ids) list.push_back(encode_id(builder, id));
            return builder.CreateVector(list);
        };
        std::vector<Offset<fb::CommitChanges>> commits;
        for (const ChangesReply::Commit& each : in.commits) {
            const auto upserted = encode_list(each.upserted), deleted = encode_list(each.deleted);
            commits.push_back(fb::CreateCommitChanges(builder, each.version, each.commit, upserted,
                                                      deleted, each.vector_deleted, each.complete));
        }
        const auto list = builder.CreateVector(commits);
        return body(fb::ReplyBody::ChangesReply,
                    fb::CreateChangesReply(builder, list, builder.CreateString(in.position)));
    }
    Result<Body> operator()(const ExplainReply& in) {
        std::string json;
        base::JsonWriter writer(json);
        write_explain(in, writer);
        const auto plan = builder.CreateString(json);
        return body(fb::ReplyBody::ExplainReply, fb::CreateExplainReply(builder, plan));
    }
    Result<Body> operator()(const CollectionInfo& in) {
        const auto status = builder.CreateString(in.status);
        const auto config = encode_config(builder, in.config);
        const auto fields = encode_field_infos(builder, in.fields);
        std::vector<flatbuffers::Offset<fb::GraphInfo>> list;
        for (const CollectionInfo::GraphInfo& graph : in.graphs) {
            const auto name = builder.CreateString(graph.vector);
            const auto layout = builder.CreateString(graph.layout);
            const auto method = builder.CreateString(graph.method);
            const auto codes = builder.CreateString(graph.codes);
            list.push_back(fb::CreateGraphInfo(builder, name, layout, graph.file_bytes,
                                               graph.default_ef, method, codes, graph.recall));
        }
        const auto graphs = builder.CreateVector(list);
        return body(fb::ReplyBody::CollectionInfo,
                    fb::CreateCollectionInfo(builder, status, in.points_count, in.segments_count,
                                             in.unflushed_vectors, in.file_bytes, in.heap_bytes,
                                             in.version, config, fields, in.indexed_vectors,
                                             in.vectors, in.history_hash, graphs));
    }
    Result<Body> operator()(const CollectionNames& in) {
        const auto names = builder.CreateVectorOfStrings(in.names);
        return body(fb::ReplyBody::CollectionNames, fb::CreateCollectionNames(builder, names));
    }
    Result<Body> operator()(const ExistsReply& in) {
        return body(fb::ReplyBody::ExistsReply, fb::CreateExistsReply(builder, in.exists));
    }
    Result<Body> operator()(const AliasesReply& in) {
        std::vector<Offset<fb::AliasEntry>> aliases;
        for (const auto& [alias, collection] : in.aliases) {
            const auto name = builder.CreateString(alias);
            const auto target = builder.CreateString(collection);
            aliases.push_back(fb::CreateAliasEntry(builder, name, target));
        }
        const auto list = builder.CreateVector(aliases);
        return body(fb::ReplyBody::AliasesReply, fb::CreateAliasesReply(builder, list));
    }
    Result<Body> operator()(const DatabaseInfoReply& in);
    Result<Body> operator()(const VerifyReply& in) {
        const auto problems = builder.CreateVectorOfStrings(in.problems);
        return body(fb::ReplyBody::VerifyReply,
                    fb::CreateVerifyReply(builder, in.files, in.pages, in.keys, in.points,
                                          in.commits, problems));
    }
};

Result<Body> Encoder::operator()(const DatabaseInfoReply& in) {
    const auto version = builder.CreateString(in.version);
    const auto cpu_target = builder.CreateString(in.cpu_target);
    const auto background_error = builder.CreateString(in.background_error);
    const auto health = builder.CreateString(in.health);
    fb::DatabaseInfoReplyBuilder out(builder);
    out.add_version(version);
    out.add_cpu_target(cpu_target);
    out.add_last_commit(in.last_commit);
    out.add_collections(in.collections);
    out.add_points(in.points);
    out.add_background_paused(in.background_paused);
    out.add_flushes_started(in.flushes_started);
    out.add_flushes_done(in.flushes_done);
    out.add_compactions_started(in.compactions_started);
    out.add_compactions_done(in.compactions_done);
    out.add_vectors_flushed(in.vectors_flushed);
    out.add_vectors_compacted(in.vectors_compacted);
    out.add_points_purged(in.points_purged);
    out.add_background_failures(in.background_failures);
    out.add_graphs_started(in.graphs_started);
    out.add_graphs_done(in.graphs_done);
    out.add_vectors_linked(in.vectors_linked);
    out.add_graph_vectors(in.graph_vectors);
    out.add_graph_vectors_linked(in.graph_vectors_linked);
    out.add_background_error(background_error);
    out.add_file_bytes(in.file_bytes);
    out.add_log_bytes(in.log_bytes);
    out.add_heap_bytes(in.heap_bytes);
    out.add_mapped_bytes(in.mapped_bytes);
    out.add_cache_bytes(in.cache_bytes);
    out.add_cache_hits(in.cache_hits);
    out.add_cache_misses(in.cache_misses);
    out.add_discarded_log_bytes(in.discarded_log_bytes);
    out.add_health(health);
    return body(fb::ReplyBody::DatabaseInfoReply, out.Finish());
}

}  // namespace

Result<std::string> encode_reply_flatbuffers(const Reply& reply, size_t bytes_max) {
    Builder builder;
    GRAPE_ASSIGN(const Body body, std::visit(Encoder{builder, bytes_max}, reply.body));
    fb::FinishReplyBuffer(builder, fb::CreateReply(builder, body.type, body.offset, reply.time_s,
                                                   encode_optional(payload_reads(reply.body))));
    return std::string(reinterpret_cast<const char*>(builder.GetBufferPointer()),
                       builder.GetSize());
}

}  // namespace grape::reply
