// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
//
// The descriptions of all requests.
#pragma once

#include "core/request/decode/message_type.h"
#include "core/request/operations.h"

namespace grape::request::decode {

template <typename Message>
const MessageType& type_of();
// The kinds of a variant, in the order of the FlatBuffers union.
template <typename Variant>
std::span<const Alternative> alternatives_of();

template <>
const MessageType& type_of<VectorParams>();
template <>
const MessageType& type_of<SparseVectorParams>();
template <>
const MessageType& type_of<CollectionConfig>();
template <>
const MessageType& type_of<CreateCollection>();
template <>
const MessageType& type_of<VectorDiff>();
template <>
const MessageType& type_of<SparseVectorDiff>();
template <>
const MessageType& type_of<UpdateCollection>();
template <>
const MessageType& type_of<DeleteCollection>();
template <>
const MessageType& type_of<GetCollection>();
template <>
const MessageType& type_of<GetCollections>();
template <>
const MessageType& type_of<CollectionExists>();
template <>
const MessageType& type_of<CreateAlias>();
template <>
const MessageType& type_of<DeleteAlias>();
template <>
const MessageType& type_of<RenameAlias>();
template <>
const MessageType& type_of<UpdateAliases>();
template <>
const MessageType& type_of<GetAliases>();
template <>
const MessageType& type_of<PointInput>();
template <>
const MessageType& type_of<UpsertPoints>();
template <>
const MessageType& type_of<PointSelection>();
template <>
const MessageType& type_of<DeletePoints>();
template <>
const MessageType& type_of<UpdateVectors>();
template <>
const MessageType& type_of<DeleteVectors>();
template <>
const MessageType& type_of<SetPayload>();
template <>
const MessageType& type_of<OverwritePayload>();
template <>
const MessageType& type_of<DeletePayload>();
template <>
const MessageType& type_of<ClearPayload>();
template <>
const MessageType& type_of<BatchUpdate>();
template <>
const MessageType& type_of<GetPoints>();
template <>
const MessageType& type_of<ScrollPoints>();
template <>
const MessageType& type_of<CountPoints>();
template <>
const MessageType& type_of<QuantizationParams>();
template <>
const MessageType& type_of<SearchParams>();
template <>
const MessageType& type_of<LookupFrom>();
template <>
const MessageType& type_of<Prefetch>();
template <>
const MessageType& type_of<QueryPoints>();
template <>
const MessageType& type_of<QueryBatch>();
template <>
const MessageType& type_of<FacetPoints>();
template <>
const MessageType& type_of<ExplainQuery>();
template <>
const MessageType& type_of<CreateFieldIndex>();
template <>
const MessageType& type_of<DeleteFieldIndex>();
template <>
const MessageType& type_of<DatabaseInfo>();
template <>
const MessageType& type_of<Flush>();
template <>
const MessageType& type_of<Optimize>();
template <>
const MessageType& type_of<PauseBackground>();
template <>
const MessageType& type_of<ResumeBackground>();
template <>
const MessageType& type_of<VerifyDatabase>();
template <>
const MessageType& type_of<BeginTransaction>();
template <>
const MessageType& type_of<CommitTransaction>();
template <>
const MessageType& type_of<RollbackTransaction>();
template <>
const MessageType& type_of<SetSavepoint>();
template <>
const MessageType& type_of<RollbackToSavepoint>();
template <>
const MessageType& type_of<WithLookup>();
template <>
const MessageType& type_of<QueryGroups>();
template <>
const MessageType& type_of<SearchMatrix>();
template <>
const MessageType& type_of<CreateVectorName>();
template <>
const MessageType& type_of<DeleteVectorName>();
template <>
const MessageType& type_of<GetChanges>();
template <>
const MessageType& type_of<EraseDeleted>();
template <>
const MessageType& type_of<RenameCollection>();
template <>
const MessageType& type_of<FacetNumbers>();
template <>
const MessageType& type_of<FindPairs>();
template <>
const MessageType& type_of<CopyCollection>();
template <>
std::span<const Alternative> alternatives_of<AliasOperation>();
template <>
std::span<const Alternative> alternatives_of<PointOperation>();
template <>
std::span<const Alternative> alternatives_of<RequestBody>();

}  // namespace grape::request::decode
