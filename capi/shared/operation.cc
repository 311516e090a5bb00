#include "capi/shared/operation.h"

#include <new>
#include <variant>

namespace grape::capi::shared {

using base::Result;
using base::Status;

Status Runner::run(Operation& operation) {
    try {
        const Status status = operation.run(*this);
        return interruption_.ok() ? status : interruption_;  // REST has made a response of it
    } catch (const std::bad_alloc&) {
        if (!has_written_) throw;
        return Status::make_unknown_outcome("write applied, but out of memory for the reply");
    }
}

Result<reply::Reply> Runner::execute(request::Request& request) {
    request::WriteOptions& options = request.write;
    if (options.idempotency_key.empty()) options.idempotency_key = defaults_.idempotency_key;
    if (!options.durability) {
        options.durability = defaults_.durability;
        options.group_delay_ms = defaults_.group_delay_ms;
    }
    // A call that is stopped must have changed nothing.
    Result<reply::Reply> reply =
        database_.execute(request, nullptr, has_written_ ? nullptr : interrupt_);
    if (reply.status().code() == base::Code::cancelled && interrupt_ != nullptr && !has_written_)
        interruption_ = interrupt_->check();
    was_stopped_ |= reply.status().code() == base::Code::closed;
    if (reply.ok() && std::holds_alternative<reply::WriteReply>(reply->body)) has_written_ = true;
    return reply;
}

}  // namespace grape::capi::shared
