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
        if (!has_written()) throw;
        return Status::make_unknown_outcome("write applied, but out of memory for the reply");
    }
}

Result<reply::Reply> Runner::execute(request::Request& request) {
    request::WriteOptions& options = request.write;
    // A route of REST may write several times. Its internal steps are safe to repeat without keys.
    if (options.idempotency_key.empty() && !defaults_.idempotency_key.empty() &&
        !request.is_internal && has_write_options(request::kind_of(request.body)))
        options.idempotency_key = base::cat(defaults_.idempotency_key, '-', writes_);
    if (!options.durability) {
        options.durability = defaults_.durability;
        options.group_delay_ms = defaults_.group_delay_ms;
    }
    // A call that is stopped must have changed nothing.
    Result<reply::Reply> reply = execute_as_is(request, has_written() ? nullptr : interrupt_);
    if (reply.status().code() == base::Code::cancelled && interrupt_ != nullptr && !has_written())
        interruption_ = interrupt_->check();
    was_stopped_ |= reply.status().code() == base::Code::closed;
    if (reply.ok() && std::holds_alternative<reply::WriteReply>(reply->body)) ++writes_;
    return reply;
}

}  // namespace grape::capi::shared
