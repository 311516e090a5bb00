// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
#include "core/request/decode/message_fields.h"

#include "core/base/limits.h"
#include "core/request/decode/message_readers.h"

namespace grape::request::decode {

namespace limits = base::limits;

namespace {

constexpr Field kVectorParams[] = {
    field<&VectorParams::name, as::VectorName>("", 0),
    field<&VectorParams::size>("size", 1, {.mandatory = true, .min = 1, .max = limits::dim_max}),
    field<&VectorParams::distance>("distance", 2, {.mandatory = true}),
    field<&VectorParams::datatype>("datatype", 3),
    field<&VectorParams::memory>("memory", 4, {.alias = "on_disk"}),
    field<&VectorParams::multi, as::MaxSim>("multivector_config", 5),
    field<&VectorParams::in_object>("", 6),
    field<&VectorParams::model, as::ModelName>("model", 7),
    field<&VectorParams::quantization_config, as::Quantization>("quantization_config", 8),
    field<&VectorParams::qdrant_settings, as::Object>("", 9),
};
constexpr Field kSparseVectorParams[] = {
    field<&SparseVectorParams::name, as::VectorName>("", 0),
    field<&SparseVectorParams::idf, as::Modifier>("modifier", 1),
    field<&SparseVectorParams::model, as::SparseModelName>("model", 2),
    field<&SparseVectorParams::qdrant_settings, as::Object>("", 3),
    field<&SparseVectorParams::token_version>("token_version", 4, {.min = 1, .max = 2}),
    field<&SparseVectorParams::options, as::Object>("options", 5),
};
constexpr Field kCollectionConfig[] = {
    field<&CollectionConfig::vectors>("vectors", 0),
    field<&CollectionConfig::metadata, as::Object>("metadata", 1),
    field<&CollectionConfig::sparse_vectors>("sparse_vectors", 2),
    field<&CollectionConfig::hnsw_config, as::Object>("hnsw_config", 3),
    field<&CollectionConfig::optimizers_config, as::Object>("optimizers_config", 4),
    field<&CollectionConfig::wal_config, as::Object>("wal_config", 5),
    field<&CollectionConfig::quantization_config, as::Quantization>("quantization_config", 6),
    field<&CollectionConfig::ttl_field, as::TtlPath>("ttl_field", 7),
    field<&CollectionConfig::strict_mode_config, as::Object>("strict_mode_config", 8),
    field<&CollectionConfig::qdrant_settings, as::Object>("", 9),
    field<&CollectionConfig::change_feed_commits>("change_feed_commits", 10),
    field<&CollectionConfig::recall>("recall", 11),
    field<&CollectionConfig::vector_index>("vector_index", 12),
    field<&CollectionConfig::result_cache_bytes>("result_cache_bytes", 13),
    field<&CollectionConfig::is_small>("small", 14),
};
constexpr Field kCreateCollection[] = {
    field<&CreateCollection::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    inlined<&CreateCollection::config>("config", 1),
    field<&CreateCollection::if_not_exists>("if_not_exists", 2),
};
constexpr Field kVectorDiff[] = {
    field<&VectorDiff::name, as::VectorName>("", 0),
    field<&VectorDiff::memory>("memory", 1, {.alias = "on_disk"}),
    field<&VectorDiff::model, as::ModelName>("model", 2),
    field<&VectorDiff::quantization_config, as::QuantizationDiff>("quantization_config", 3),
    field<&VectorDiff::qdrant_settings, as::Object>("", 4),
};
constexpr Field kSparseVectorDiff[] = {
    field<&SparseVectorDiff::name, as::VectorName>("", 0),
    field<&SparseVectorDiff::idf, as::Modifier>("modifier", 1),
    field<&SparseVectorDiff::qdrant_settings, as::Object>("", 2),
};
constexpr Field kUpdateCollection[] = {
    field<&UpdateCollection::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&UpdateCollection::vectors>("vectors", 1, {.max = limits::vectors_per_collection_max}),
    field<&UpdateCollection::metadata, as::Object>("metadata", 2),
    field<&UpdateCollection::hnsw_config, as::Object>("hnsw_config", 3),
    field<&UpdateCollection::optimizers_config, as::Object>("optimizers_config", 4),
    field<&UpdateCollection::quantization_config, as::QuantizationDiff>("quantization_config", 5),
    field<&UpdateCollection::ttl_field, as::TtlPath>("ttl_field", 6),
    field<&UpdateCollection::sparse_vectors>("sparse_vectors", 7,
                                             {.max = limits::vectors_per_collection_max}),
    field<&UpdateCollection::strict_mode_config, as::Object>("strict_mode_config", 8),
    field<&UpdateCollection::qdrant_settings, as::Object>("", 9),
    field<&UpdateCollection::change_feed_commits>("change_feed_commits", 10),
    field<&UpdateCollection::recall>("recall", 11),
    field<&UpdateCollection::vector_index>("vector_index", 12),
    field<&UpdateCollection::result_cache_bytes>("result_cache_bytes", 13),
    field<&UpdateCollection::is_small>("small", 14),
};
constexpr Field kDeleteCollection[] = {
    field<&DeleteCollection::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
};
constexpr Field kGetCollection[] = {
    field<&GetCollection::collection, as::CollectionName>("collection_name", 0,
                                                          {.mandatory = true}),
};
constexpr Field kCollectionExists[] = {
    field<&CollectionExists::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
};
constexpr Field kCreateAlias[] = {
    field<&CreateAlias::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&CreateAlias::alias, as::CollectionName>("alias_name", 1, {.mandatory = true}),
};
constexpr Field kDeleteAlias[] = {
    field<&DeleteAlias::alias, as::CollectionName>("alias_name", 0, {.mandatory = true}),
};
constexpr Field kRenameAlias[] = {
    field<&RenameAlias::old_alias, as::CollectionName>("old_alias_name", 0, {.mandatory = true}),
    field<&RenameAlias::new_alias, as::CollectionName>("new_alias_name", 1, {.mandatory = true}),
};
constexpr Field kUpdateAliases[] = {
    field<&UpdateAliases::actions>("actions", 0,
                                   {.mandatory = true, .max = limits::operations_per_batch_max}),
};
constexpr Field kGetAliases[] = {
    field<&GetAliases::collection, as::CollectionName>("collection_name", 0),
};
constexpr Field kCreateFieldIndex[] = {
    field<&CreateFieldIndex::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&CreateFieldIndex::field, as::IndexedPath>("field_name", 1, {.mandatory = true}),
    field<&CreateFieldIndex::schema, as::Schema>("field_schema", 2, {.mandatory = true}),
};
constexpr Field kDeleteFieldIndex[] = {
    field<&DeleteFieldIndex::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&DeleteFieldIndex::field, as::IndexedPath>("field_name", 1, {.mandatory = true}),
};
constexpr Field kCreateVectorName[] = {
    field<&CreateVectorName::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&CreateVectorName::name, as::NonemptyVectorName>("vector_name", 1, {.mandatory = true}),
    field<&CreateVectorName::dense>("dense", 2),
    field<&CreateVectorName::sparse>("sparse", 3),
};
constexpr Field kDeleteVectorName[] = {
    field<&DeleteVectorName::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&DeleteVectorName::name, as::NonemptyVectorName>("vector_name", 1, {.mandatory = true}),
};
constexpr Field kRenameCollection[] = {
    field<&RenameCollection::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    field<&RenameCollection::new_name, as::CollectionName>("new_name", 1, {.mandatory = true}),
    field<&RenameCollection::replace>("replace", 2),
};
constexpr Field kCopyCollection[] = {
    field<&CopyCollection::collection, as::CollectionName>("collection_name", 0,
                                                           {.mandatory = true}),
    field<&CopyCollection::new_name, as::CollectionName>("new_name", 1, {.mandatory = true}),
    field<&CopyCollection::replace>("replace", 2),
};

}  // namespace

template <>
const MessageType& type_of<VectorParams>() {
    static constexpr MessageType type{
        .fields = kVectorParams, .ignored = "hnsw_config", .finish = finisher<VectorParams>()};
    return type;
}

template <>
const MessageType& type_of<SparseVectorParams>() {
    static constexpr MessageType type{.fields = kSparseVectorParams,
                                      .ignored = "index datatype",
                                      .finish = finisher<SparseVectorParams>()};
    return type;
}

template <>
const MessageType& type_of<CollectionConfig>() {
    static constexpr MessageType type{.fields = kCollectionConfig,
                                      .finish = finisher<CollectionConfig>()};
    return type;
}

template <>
const MessageType& type_of<CreateCollection>() {
    static constexpr MessageType type{
        .fields = kCreateCollection,
        .ignored =
            "timeout shard_number replication_factor write_consistency_factor on_disk_payload "
            "sharding_method payload",
        .finish = finisher<CreateCollection>()};
    return type;
}

template <>
const MessageType& type_of<VectorDiff>() {
    static constexpr MessageType type{
        .fields = kVectorDiff, .ignored = "hnsw_config", .finish = finisher<VectorDiff>()};
    return type;
}

template <>
const MessageType& type_of<SparseVectorDiff>() {
    static constexpr MessageType type{
        .fields = kSparseVectorDiff, .ignored = "index", .finish = finisher<SparseVectorDiff>()};
    return type;
}

template <>
const MessageType& type_of<UpdateCollection>() {
    static constexpr MessageType type{.fields = kUpdateCollection,
                                      .ignored = "timeout params",
                                      .finish = finisher<UpdateCollection>()};
    return type;
}

template <>
const MessageType& type_of<DeleteCollection>() {
    static constexpr MessageType type{
        .fields = kDeleteCollection, .ignored = "timeout", .finish = finisher<DeleteCollection>()};
    return type;
}

template <>
const MessageType& type_of<GetCollection>() {
    static constexpr MessageType type{.fields = kGetCollection,
                                      .finish = finisher<GetCollection>()};
    return type;
}

template <>
const MessageType& type_of<GetCollections>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<GetCollections>()};
    return type;
}

template <>
const MessageType& type_of<CollectionExists>() {
    static constexpr MessageType type{.fields = kCollectionExists,
                                      .finish = finisher<CollectionExists>()};
    return type;
}

template <>
const MessageType& type_of<CreateAlias>() {
    static constexpr MessageType type{.fields = kCreateAlias, .finish = finisher<CreateAlias>()};
    return type;
}

template <>
const MessageType& type_of<DeleteAlias>() {
    static constexpr MessageType type{.fields = kDeleteAlias, .finish = finisher<DeleteAlias>()};
    return type;
}

template <>
const MessageType& type_of<RenameAlias>() {
    static constexpr MessageType type{.fields = kRenameAlias, .finish = finisher<RenameAlias>()};
    return type;
}

template <>
const MessageType& type_of<UpdateAliases>() {
    static constexpr MessageType type{
        .fields = kUpdateAliases, .ignored = "timeout", .finish = finisher<UpdateAliases>()};
    return type;
}

template <>
const MessageType& type_of<GetAliases>() {
    static constexpr MessageType type{.fields = kGetAliases, .finish = finisher<GetAliases>()};
    return type;
}

template <>
const MessageType& type_of<CreateFieldIndex>() {
    static constexpr MessageType type{.fields = kCreateFieldIndex,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<CreateFieldIndex>()};
    return type;
}

template <>
const MessageType& type_of<DeleteFieldIndex>() {
    static constexpr MessageType type{.fields = kDeleteFieldIndex,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<DeleteFieldIndex>()};
    return type;
}

template <>
const MessageType& type_of<CreateVectorName>() {
    static constexpr MessageType type{.fields = kCreateVectorName,
                                      .one_of = "dense sparse",
                                      .ignored = "wait ordering timeout",
                                      .finish = finisher<CreateVectorName>()};
    return type;
}

template <>
const MessageType& type_of<DeleteVectorName>() {
    static constexpr MessageType type{.fields = kDeleteVectorName,
                                      .ignored = "wait ordering timeout",
                                      .finish = finisher<DeleteVectorName>()};
    return type;
}

template <>
const MessageType& type_of<RenameCollection>() {
    static constexpr MessageType type{
        .fields = kRenameCollection, .ignored = "timeout", .finish = finisher<RenameCollection>()};
    return type;
}

template <>
const MessageType& type_of<CopyCollection>() {
    static constexpr MessageType type{
        .fields = kCopyCollection, .ignored = "timeout", .finish = finisher<CopyCollection>()};
    return type;
}

template <>
std::span<const Alternative> alternatives_of<AliasOperation>() {
    static constexpr Alternative list[] = {
        {.name = "create_alias",
         .type = type_of<CreateAlias>,
         .emplace = emplace<AliasOperation, CreateAlias>},
        {.name = "delete_alias",
         .type = type_of<DeleteAlias>,
         .emplace = emplace<AliasOperation, DeleteAlias>},
        {.name = "rename_alias",
         .type = type_of<RenameAlias>,
         .emplace = emplace<AliasOperation, RenameAlias>},
    };
    return list;
}

}  // namespace grape::request::decode
