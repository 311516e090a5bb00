// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
#include "core/request/decode/message_fields.h"

#include "core/base/limits.h"
#include "core/request/decode/message_readers.h"

namespace grape::request::decode {

namespace limits = base::limits;

namespace {

constexpr Field kGetPoints[] = {
    field<&GetPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&GetPoints::ids>("ids", 1, {.mandatory = true}),
    field<&GetPoints::with_payload>("with_payload", 2),
    field<&GetPoints::with_vectors>("with_vector", 3, {.alias = "with_vectors"}),
};
constexpr Field kScrollPoints[] = {
    field<&ScrollPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&ScrollPoints::offset>("offset", 1),
    field<&ScrollPoints::limit>("limit", 2, {.min = 1}),
    field<&ScrollPoints::with_payload>("with_payload", 3),
    field<&ScrollPoints::with_vectors>("with_vector", 4, {.alias = "with_vectors"}),
    field<&ScrollPoints::filter, as::Filter>("filter", 5),
    field<&ScrollPoints::order_by>("order_by", 6),
    field<&ScrollPoints::any_order>("any_order", 7),
};
constexpr Field kCountPoints[] = {
    field<&CountPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&CountPoints::filter, as::Filter>("filter", 1),
};
constexpr Field kQuantizationParams[] = {
    field<&QuantizationParams::ignore>("ignore", 0),
    field<&QuantizationParams::rescore>("rescore", 1),
    field<&QuantizationParams::oversampling>("oversampling", 2),
};
constexpr Field kSearchParams[] = {
    field<&SearchParams::exact>("exact", 0),
    field<&SearchParams::hnsw_ef>("hnsw_ef", 1, {.min = 1, .max = limits::hnsw_ef_max}),
    field<&SearchParams::indexed_only>("indexed_only", 2),
    field<&SearchParams::idf, as::IdfCorpus>("idf", 3),
    field<&SearchParams::quantization>("quantization", 4),
    field<&SearchParams::recall>("recall", 5),
    field<&SearchParams::max_sparse_dims>("max_sparse_dims", 6, {.min = 1}),
};
constexpr Field kLookupFrom[] = {
    field<&LookupFrom::collection, as::CollectionName>("collection", 0, {.mandatory = true}),
    field<&LookupFrom::vector, as::VectorName>("vector", 1),
};
constexpr Field kPrefetch[] = {
    field<&Prefetch::prefetch>("prefetch", 0),
    field<&Prefetch::query>("query", 2),
    field<&Prefetch::using_vector, as::Using>("using", 3),
    field<&Prefetch::limit>("limit", 4, {.min = 1}),
    field<&Prefetch::score_threshold>("score_threshold", 5),
    field<&Prefetch::params>("params", 6),
    field<&Prefetch::filter, as::Filter>("filter", 7),
    field<&Prefetch::lookup_from>("lookup_from", 8),
    field<&Prefetch::expand>("expand", 9),
};
constexpr Field kQueryPoints[] = {
    field<&QueryPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&QueryPoints::query>("query", 2),
    field<&QueryPoints::using_vector, as::Using>("using", 3),
    field<&QueryPoints::limit>("limit", 4, {.min = 1}),
    field<&QueryPoints::offset>("offset", 5),
    field<&QueryPoints::score_threshold>("score_threshold", 6),
    field<&QueryPoints::params>("params", 7),
    field<&QueryPoints::filter, as::Filter>("filter", 8),
    field<&QueryPoints::with_payload>("with_payload", 9),
    field<&QueryPoints::with_vectors>("with_vector", 10, {.alias = "with_vectors"}),
    field<&QueryPoints::prefetch>("prefetch", 11),
    field<&QueryPoints::lookup_from>("lookup_from", 12),
    field<&QueryPoints::matches_key, as::TextTag>("matches_key", 13),
};
constexpr Field kQueryBatch[] = {
    field<&QueryBatch::collection, as::CollectionName>("collection_name", 0),
    field<&QueryBatch::searches>("searches", 1,
                                 {.mandatory = true, .max = limits::queries_per_batch_max}),
    field<&QueryBatch::threads>("threads", 2, {.min = 1}),
};
constexpr Field kFacetPoints[] = {
    field<&FacetPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&FacetPoints::key, as::Path>("key", 1, {.mandatory = true}),
    field<&FacetPoints::limit>("limit", 2, {.min = 1}),
    field<&FacetPoints::filter, as::Filter>("filter", 3),
};
constexpr Field kExplainQuery[] = {
    field<&ExplainQuery::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&ExplainQuery::filter, as::Filter>("filter", 1),
    field<&ExplainQuery::using_vector, as::Using>("using", 2),
    field<&ExplainQuery::limit>("limit", 3, {.min = 1}),
    field<&ExplainQuery::params>("params", 4),
    field<&ExplainQuery::offset>("offset", 5),
    field<&ExplainQuery::query>("query", 7),
    field<&ExplainQuery::prefetch>("prefetch", 8),
    field<&ExplainQuery::score_threshold>("score_threshold", 9),
    field<&ExplainQuery::lookup_from>("lookup_from", 10),
};
constexpr Field kWithLookup[] = {
    field<&WithLookup::collection, as::CollectionName>("collection", 0, {.mandatory = true}),
    field<&WithLookup::with_payload>("with_payload", 1),
    field<&WithLookup::with_vectors>("with_vectors", 2, {.alias = "with_vector"}),
};
constexpr Field kQueryGroups[] = {
    inlined<&QueryGroups::search>("search", 0),
    field<&QueryGroups::group_by, as::Path>("group_by", 1, {.mandatory = true}),
    field<&QueryGroups::group_size>("group_size", 2, {.min = 1}),
    field<&QueryGroups::with_lookup>("with_lookup", 3),
};
constexpr Field kSearchMatrix[] = {
    field<&SearchMatrix::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&SearchMatrix::sample>("sample", 1, {.min = 2}),
    field<&SearchMatrix::limit>("limit", 2, {.min = 1}),
    field<&SearchMatrix::using_vector, as::VectorName>("using", 3),
    field<&SearchMatrix::filter, as::Filter>("filter", 4),
};
constexpr Field kGetChanges[] = {
    field<&GetChanges::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&GetChanges::from_version>("from_version", 1, {.min = 1}),
    field<&GetChanges::position, as::TextTag>("position", 2),
    field<&GetChanges::limit>("limit", 3, {.min = 1, .max = 10000}),
};
constexpr Field kFacetNumbers[] = {
    field<&FacetNumbers::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&FacetNumbers::key, as::Path>("key", 1, {.mandatory = true}),
    field<&FacetNumbers::interval>("interval", 2),
    field<&FacetNumbers::dates>("dates", 3),
    field<&FacetNumbers::filter, as::Filter>("filter", 4),
};
constexpr Field kFindPairs[] = {
    field<&FindPairs::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&FindPairs::threshold>("threshold", 1),
    field<&FindPairs::limit>("limit", 2, {.min = 1, .max = limits::batch_result_count_max}),
    field<&FindPairs::using_vector, as::VectorName>("using", 3),
    field<&FindPairs::filter, as::Filter>("filter", 4),
    field<&FindPairs::other, as::CollectionName>("other", 5),
    field<&FindPairs::other_using, as::VectorName>("other_using", 6),
    field<&FindPairs::other_filter, as::Filter>("other_filter", 7),
    field<&FindPairs::params>("params", 8),
    field<&FindPairs::threads>("threads", 9, {.min = 1}),
    field<&FindPairs::offset>("offset", 10),
    field<&FindPairs::page_size>("page_size", 11, {.min = 1, .max = limits::queries_per_batch_max}),
};

}  // namespace

template <>
const MessageType& type_of<GetPoints>() {
    static constexpr MessageType type{.fields = kGetPoints,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<GetPoints>()};
    return type;
}

template <>
const MessageType& type_of<ScrollPoints>() {
    static constexpr MessageType type{.fields = kScrollPoints,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<ScrollPoints>()};
    return type;
}

template <>
const MessageType& type_of<CountPoints>() {
    static constexpr MessageType type{.fields = kCountPoints,
                                      .ignored = "exact timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<CountPoints>()};
    return type;
}

template <>
const MessageType& type_of<QuantizationParams>() {
    static constexpr MessageType type{.fields = kQuantizationParams,
                                      .finish = finisher<QuantizationParams>()};
    return type;
}

template <>
const MessageType& type_of<SearchParams>() {
    static constexpr MessageType type{
        .fields = kSearchParams, .ignored = "acorn", .finish = finisher<SearchParams>()};
    return type;
}

template <>
const MessageType& type_of<LookupFrom>() {
    static constexpr MessageType type{
        .fields = kLookupFrom, .unsupported = "shard_key", .finish = finisher<LookupFrom>()};
    return type;
}

template <>
const MessageType& type_of<Prefetch>() {
    static constexpr MessageType type{.fields = kPrefetch, .finish = finisher<Prefetch>()};
    return type;
}

template <>
const MessageType& type_of<QueryPoints>() {
    static constexpr MessageType type{.fields = kQueryPoints,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key with_prefetch_scores",
                                      .finish = finisher<QueryPoints>()};
    return type;
}

template <>
const MessageType& type_of<QueryBatch>() {
    static constexpr MessageType type{.fields = kQueryBatch,
                                      .ignored = "timeout consistency on_error",
                                      .is_batch = true,
                                      .finish = finisher<QueryBatch>()};
    return type;
}

template <>
const MessageType& type_of<FacetPoints>() {
    static constexpr MessageType type{.fields = kFacetPoints,
                                      .ignored = "exact timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<FacetPoints>()};
    return type;
}

template <>
const MessageType& type_of<ExplainQuery>() {
    static constexpr MessageType type{.fields = kExplainQuery,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<ExplainQuery>()};
    return type;
}

template <>
const MessageType& type_of<WithLookup>() {
    static constexpr MessageType type{.fields = kWithLookup, .finish = finisher<WithLookup>()};
    return type;
}

template <>
const MessageType& type_of<QueryGroups>() {
    static constexpr MessageType type{.fields = kQueryGroups,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<QueryGroups>()};
    return type;
}

template <>
const MessageType& type_of<SearchMatrix>() {
    static constexpr MessageType type{.fields = kSearchMatrix,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<SearchMatrix>()};
    return type;
}

template <>
const MessageType& type_of<GetChanges>() {
    static constexpr MessageType type{.fields = kGetChanges, .finish = finisher<GetChanges>()};
    return type;
}

template <>
const MessageType& type_of<FacetNumbers>() {
    static constexpr MessageType type{.fields = kFacetNumbers,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<FacetNumbers>()};
    return type;
}

template <>
const MessageType& type_of<FindPairs>() {
    static constexpr MessageType type{.fields = kFindPairs,
                                      .ignored = "timeout consistency",
                                      .unsupported = "shard_key",
                                      .finish = finisher<FindPairs>()};
    return type;
}

}  // namespace grape::request::decode
