#include "net/server/call/leases.h"

#include "core/base/limits.h"
#include "core/base/nomem.h"

namespace grape::net::server::call {

using base::Code;
using base::Result;
using base::Status;

namespace {

uint64_t monotonic_us() {
    return base::Clock::system().monotonic_us();
}

// Returns false if it must be tried again, because a request is using the transaction.
bool roll_back(engine::Database& database, uint64_t transaction) {
    const Status status = base::catch_nomem([&] {
        return database.execute({request::RollbackTransaction{}, {}, transaction}).status();
    });
    return status.code() != Code::busy && status.code() != Code::nomem;
}

bool has_ended(const request::Request& request, Code code) {
    const bool ends = std::holds_alternative<request::CommitTransaction>(request.body) ||
                      std::holds_alternative<request::RollbackTransaction>(request.body);
    return ends && code != Code::busy && code != Code::cancelled && code != Code::invalid &&
           code != Code::nomem;
}

}  // namespace

Result<reply::Reply> Leases::run(engine::Database& database, Caller caller,
                                 const request::Request& request, const Run& run) {
    const auto* const begin = std::get_if<request::BeginTransaction>(&request.body);
    if (begin == nullptr) GRAPE_TRY(admit(caller, request));
    Result<reply::Reply> reply = run();
    if (begin != nullptr && reply.ok()) {
        const uint64_t id = std::get<reply::TransactionReply>(reply->body).transaction;
        const Status added =
            add(database, caller.client, id,
                begin->timeout_ms.value_or(base::limits::transaction_timeout_ms_default));
        if (added.ok()) return reply;
        roll_back(database, id);
        return added;
    }
    if (has_ended(request, reply.status().code())) {
        const base::MutexLock lock(mutex_);
        by_transaction_.erase(request.transaction);
    }
    return reply;
}

Status Leases::add(engine::Database& database, uint64_t client, uint64_t transaction,
                   uint64_t timeout_ms) {
    const base::MutexLock lock(mutex_);
    if (!is_watched_) {
        GRAPE_TRY(feeds_.add(
            [this, &database](bool is_closing) { return !is_closing && expire(database); }));
        is_watched_ = true;
    }
    const uint64_t now_us = monotonic_us();
    by_transaction_[transaction] = {client, now_us + lease_us_, now_us + timeout_ms * 1000};
    return {};
}

// Without a lease, the database says why the transaction has ended.
Status Leases::admit(Caller caller, const request::Request& request) {
    const base::MutexLock lock(mutex_);
    const auto found = by_transaction_.find(request.transaction);
    if (found == by_transaction_.end()) return {};
    Lease& lease = found->second;
    if (lease.client != caller.client && !lease.is_rolled_back)
        return Status::make_retry("transaction: was not begun by this handle");
    const bool changes = request::kind_of(request.body) == request::Kind::points ||
                         std::holds_alternative<request::SetSavepoint>(request.body) ||
                         std::holds_alternative<request::RollbackToSavepoint>(request.body);
    if (changes && lease.why_lost == nullptr && !lease.calls.insert(caller.call).second)
        lease.why_lost = "the reply to one of its requests was lost";
    if (lease.why_lost != nullptr)
        return Status::make_retry("transaction: was rolled back, because ", lease.why_lost);
    lease.until_us = monotonic_us() + lease_us_;
    return {};
}

bool Leases::renew(uint64_t client) {
    const base::MutexLock lock(mutex_);
    bool has_any = false;
    for (auto& [transaction, lease] : by_transaction_) {
        if (lease.client != client || lease.why_lost != nullptr) continue;
        lease.until_us = monotonic_us() + lease_us_;
        has_any = true;
    }
    return has_any;
}

void Leases::end(uint64_t client) {
    const base::MutexLock lock(mutex_);
    for (auto& [transaction, lease] : by_transaction_) {
        if (lease.client != client) continue;
        lease.why_lost = "its handle was closed";
        lease.timeout_us = 0;
    }
}

// A lost lease stays until the timeout, so that its client learns the reason.
bool Leases::expire(engine::Database& database) {
    const uint64_t now_us = monotonic_us();
    const base::MutexLock lock(mutex_);
    for (auto each = by_transaction_.begin(); each != by_transaction_.end();) {
        Lease& lease = each->second;
        if (lease.why_lost == nullptr && now_us >= lease.until_us)
            lease.why_lost = "its client was silent for too long";
        if (lease.why_lost != nullptr && !lease.is_rolled_back)
            lease.is_rolled_back = roll_back(database, each->first);
        const bool is_over =
            now_us >= lease.timeout_us && (lease.why_lost == nullptr || lease.is_rolled_back);
        each = is_over ? by_transaction_.erase(each) : std::next(each);
    }
    return is_watched_ = !by_transaction_.empty();
}

}  // namespace grape::net::server::call
