// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.
#pragma once

#include "core/reply/flat_parts.h"

namespace grape::reply {

Offset<fb::WriteReply> to_flat(const WriteReply& in, FlatWriter& out);
Offset<fb::PointsReply> to_flat(const PointsReply& in, FlatWriter& out);
Offset<fb::ScrollReply> to_flat(const ScrollReply& in, FlatWriter& out);
Offset<fb::CountReply> to_flat(const CountReply& in, FlatWriter& out);
Offset<fb::QueryReply> to_flat(const QueryReply& in, FlatWriter& out);
Offset<fb::QueryBatchReply> to_flat(const QueryBatchReply& in, FlatWriter& out);
Offset<fb::FacetHit> to_flat(const FacetHit& in, FlatWriter& out);
Offset<fb::FacetReply> to_flat(const FacetReply& in, FlatWriter& out);
Offset<fb::ExplainReply> to_flat(const ExplainReply& in, FlatWriter& out);
Offset<fb::GraphInfo> to_flat(const CollectionInfo::GraphInfo& in, FlatWriter& out);
Offset<fb::FieldInfo> to_flat(const CollectionInfo::FieldInfo& in, FlatWriter& out);
Offset<fb::ResultCacheInfo> to_flat(const ResultCacheInfo& in, FlatWriter& out);
Offset<fb::CollectionInfo> to_flat(const CollectionInfo& in, FlatWriter& out);
Offset<fb::CollectionNames> to_flat(const CollectionNames& in, FlatWriter& out);
Offset<fb::ExistsReply> to_flat(const ExistsReply& in, FlatWriter& out);
Offset<fb::AliasesReply> to_flat(const AliasesReply& in, FlatWriter& out);
Offset<fb::DatabaseInfoReply> to_flat(const DatabaseInfoReply& in, FlatWriter& out);
Offset<fb::VerifyReply> to_flat(const VerifyReply& in, FlatWriter& out);
Offset<fb::TransactionReply> to_flat(const TransactionReply& in, FlatWriter& out);
Offset<fb::Group> to_flat(const GroupsReply::Group& in, FlatWriter& out);
Offset<fb::GroupsReply> to_flat(const GroupsReply& in, FlatWriter& out);
Offset<fb::MatrixReply> to_flat(const MatrixReply& in, FlatWriter& out);
Offset<fb::CommitChanges> to_flat(const ChangesReply::Commit& in, FlatWriter& out);
Offset<fb::ChangesReply> to_flat(const ChangesReply& in, FlatWriter& out);
Offset<fb::NumberBucket> to_flat(const NumbersReply::Bucket& in, FlatWriter& out);
Offset<fb::NumbersReply> to_flat(const NumbersReply& in, FlatWriter& out);
Offset<fb::PairsReply> to_flat(const PairsReply& in, FlatWriter& out);

}  // namespace grape::reply
