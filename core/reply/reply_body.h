// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.
#pragma once

#include <tuple>

#include "core/reply/replies.h"

namespace grape::reply {

struct ReplyBody
    : std::variant<WriteReply, PointsReply, ScrollReply, CountReply, QueryReply, QueryBatchReply,
                   FacetReply, ExplainReply, CollectionInfo, CollectionNames, ExistsReply,
                   AliasesReply, DatabaseInfoReply, VerifyReply, TransactionReply, GroupsReply,
                   MatrixReply, ChangesReply, NumbersReply, PairsReply> {
    GRAPE_DECLARE_VARIANT(ReplyBody);
};

// The reply to each alternative of request::RequestBody.
using RepliesOfRequests =
    std::tuple<WriteReply, WriteReply, WriteReply, CollectionInfo, CollectionNames, ExistsReply,
               WriteReply, AliasesReply, WriteReply, WriteReply, WriteReply, WriteReply, WriteReply,
               WriteReply, WriteReply, WriteReply, WriteReply, PointsReply, ScrollReply, CountReply,
               QueryReply, QueryBatchReply, FacetReply, ExplainReply, WriteReply, WriteReply,
               DatabaseInfoReply, WriteReply, WriteReply, WriteReply, WriteReply, VerifyReply,
               TransactionReply, WriteReply, TransactionReply, TransactionReply, TransactionReply,
               GroupsReply, MatrixReply, WriteReply, WriteReply, ChangesReply, WriteReply,
               WriteReply, NumbersReply, PairsReply, WriteReply>;

}  // namespace grape::reply
