#include "core/reply/reply.h"

namespace grape::reply {

GRAPE_DEFINE_VARIANT(ReplyBody);

std::optional<uint64_t> payload_reads(const ReplyBody& body) {
    std::optional<uint64_t> sum;
    const auto add = [&sum](const auto& reply) {
        if constexpr (requires { reply.payload_reads; }) {
            if (reply.payload_reads) sum = sum.value_or(0) + *reply.payload_reads;
        }
    };
    std::visit(add, body);
    if (const auto* batch = std::get_if<QueryBatchReply>(&body)) {
        for (const QueryReply& each : batch->results) add(each);
    }
    return sum;
}

}  // namespace grape::reply
