// Transactions: begin, savepoints, commit and rollback, and the requests inside a transaction.
#include "core/engine/database_impl.h"
#include "core/engine/negations.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

reply::TransactionReply reply_of(const transaction::Transaction& transaction) {
    return {transaction.id(), transaction.snapshot().commit(), transaction.operations()};
}

}  // namespace

Result<reply::ReplyBody> DatabaseImpl::transact(const request::Request& request,
                                                index::StopToken stop) {
    if (const auto* r = std::get_if<request::BeginTransaction>(&request.body)) {
        GRAPE_ASSIGN(const transaction::TransactionTable::Use begun, transactions_->begin(*r));
        return reply::ReplyBody(reply_of(*begun));
    }
    if (std::holds_alternative<request::CommitTransaction>(request.body)) {
        GRAPE_ASSIGN(const reply::WriteReply committed, commit_transaction(request, stop));
        return reply::ReplyBody(committed);
    }
    if (std::holds_alternative<request::RollbackTransaction>(request.body)) {
        GRAPE_ASSIGN(const std::shared_ptr<transaction::Transaction> ended,
                     transactions_->finish(request.transaction, "was rolled back"));
        return reply::ReplyBody(reply_of(*ended));
    }
    GRAPE_ASSIGN(const transaction::TransactionTable::Use transaction,
                 transactions_->use(request.transaction));
    if (const auto* r = std::get_if<request::SetSavepoint>(&request.body)) {
        GRAPE_TRY(transaction->set_savepoint(r->name));
        return reply::ReplyBody(reply_of(*transaction));
    }
    if (const auto* r = std::get_if<request::RollbackToSavepoint>(&request.body)) {
        GRAPE_TRY(transaction->roll_back_to(r->name));
        return reply::ReplyBody(reply_of(*transaction));
    }
    if (request::kind_of(request.body) == request::Kind::points) {
        if (services_.is_read_only()) return commit_queue_->health();
        const auto read_own = [&](const request::RequestBody& body) -> Result<reply::ReplyBody> {
            GRAPE_ASSIGN(const snapshot::Snapshot* own, transaction->read_snapshot(stop));
            return read(read::ReadView(*own, stop), body);
        };
        GRAPE_TRY(check_negations(request, read_own));
        const bool batch = std::holds_alternative<request::BatchUpdate>(request.body);
        GRAPE_TRY(
            transaction->write(point_operations(request.body), batch, origin_of(request), stop));
        reply::WriteReply reply;
        reply.pending = true;
        return reply::ReplyBody(reply);
    }
    return read_in(*transaction, request, stop);
}

Result<reply::ReplyBody> DatabaseImpl::read_in(transaction::Transaction& transaction,
                                               const request::Request& request,
                                               index::StopToken stop) {
    const request::RequestBody& body = request.body;
    GRAPE_TRY(transaction.note_read(body));
    GRAPE_ASSIGN(const snapshot::Snapshot* snapshot, transaction.read_snapshot(stop));
    read::ReadView view(*snapshot, stop);
    view.hides_expired = true;
    view.wants_columns = request.wants_columns;
    view.wall_ms = transaction.first_read_ms();
    GRAPE_ASSIGN(reply::ReplyBody reply, read(view, body));
    if (const auto* scroll = std::get_if<request::ScrollPoints>(&body)) {
        transaction.note_scroll(*scroll, std::get<reply::ScrollReply>(reply));
    }
    return reply;
}

// If the idempotency key was used before, returns the commit that used it, even if the transaction
// no longer exists. So a client that lost the reply to a commit can learn its result.
Result<reply::WriteReply> DatabaseImpl::commit_transaction(const request::Request& request,
                                                           index::StopToken stop) {
    const auto taken =
        transactions_->finish(request.transaction, "was already committed or rejected");
    if (taken.status().code() == base::Code::busy) return taken.status();
    if (!taken.ok()) return repeat_or_refuse(taken.status(), request.write, stop);
    Result<reply::WriteReply> reply = commit_taken(**taken, request.write, stop);
    // A call that is stopped must have changed nothing, so that the caller can repeat it.
    if (reply.status().code() == base::Code::cancelled) transactions_->reopen(*taken);
    return reply;
}

Result<reply::WriteReply> DatabaseImpl::commit_taken(transaction::Transaction& transaction,
                                                     const request::WriteOptions& options,
                                                     index::StopToken stop) {
    if (transaction.operations() == 0) {
        // A transaction without writes cannot conflict, and needs no commit. The reply contains the
        // commit of its snapshot.
        const Status nothing = Status::make_not_found("the transaction has no writes");
        const Result<reply::WriteReply> earlier = repeat_or_refuse(nothing, options, stop);
        if (earlier.status().code() != base::Code::not_found) return earlier;
        reply::WriteReply reply;
        reply.commit = transaction.snapshot().commit();
        return reply;
    }
    transaction.finish_reading();
    const Result<uint64_t> checked = transaction.check(stop);
    if (!checked.ok()) return repeat_or_refuse(checked.status(), options, stop);
    commit::Change change;
    change.stop = stop;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        GRAPE_TRY(transaction.check_rest(staged, *checked));
        return transaction.replay(staged);
    };
    return commit(change, options, transaction.written_bytes(counts_all()));
}

}  // namespace grape::engine
