#include "core/engine/transaction/transaction_table.h"

#include <algorithm>

namespace grape::engine::transaction {

using base::MutexLock;
using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

constexpr size_t kEndedMax = 1024;  // ended transactions whose outcome is remembered

}  // namespace

TransactionTable::TransactionTable(snapshot::Services& services, uint64_t last_id)
    : services_(services),
      ring_({.commits_max = static_cast<size_t>(services.sizes.compared_commits_max)}),
      first_id_(last_id + 1),
      last_id_(last_id) {}

Result<TransactionTable::Use> TransactionTable::begin(const request::BeginTransaction& request) {
    TransactionOptions options;
    options.read_only = request.read_only;
    options.timeout_ms = request.timeout_ms.value_or(limits::transaction_timeout_ms_default);
    const uint64_t now_us = services_.clock->monotonic_us();
    options.deadline_us = now_us + options.timeout_ms * 1000;
    {
        const MutexLock lock(mutex_);
        if (open_.size() >= services_.sizes.transactions_max) {
            return Status::make_limit("begin_transaction: too many open transactions (maximum ",
                                      services_.sizes.transactions_max, ")");
        }
        options.id = ++last_id_;
        open_[options.id].used = true;
    }
    // Without the lock: the id is reserved, and no other thread knows it yet.
    std::shared_ptr<Transaction> made;
    try {
        made = std::make_shared<Transaction>(services_, ring_, options);
    } catch (const std::bad_alloc&) {
        const MutexLock lock(mutex_);
        open_.erase(options.id);
        throw;
    }
    const MutexLock lock(mutex_);
    open_[options.id].transaction = made;
    find_next_deadline();
    return Use(*this, std::move(made));
}

Result<TransactionTable::Entry*> TransactionTable::find(uint64_t id) {
    const auto found = open_.find(id);
    if (found != open_.end() && found->second.transaction != nullptr) {
        if (!found->second.used) return &found->second;
        return Status::make_busy("transaction: ", id, " is in use by another call");
    }
    if (first_id_ != 1 && (id < first_id_ || id > last_id_)) {
        return Status::make_retry("transaction: ", id,
                                  " was rolled back when the process that had ",
                                  "the database open ended or closed it; run it again")
            .with_detail(base::Detail::transaction);
    }
    const auto ended = ended_.find(id);
    if (ended == ended_.end()) {
        return Status::make_not_found("transaction: there is no transaction ", id)
            .with_detail(base::Detail::transaction);
    }
    return Status(ended->second.code, base::cat("transaction: ", id, " ", ended->second.how))
        .with_detail(base::Detail::transaction);
}

Result<TransactionTable::Use> TransactionTable::use(uint64_t id) {
    const MutexLock lock(mutex_);
    GRAPE_ASSIGN(Entry * entry, find(id));
    entry->used = true;
    return Use(*this, entry->transaction);
}

void TransactionTable::end_use(uint64_t id) {
    const MutexLock lock(mutex_);
    const auto found = open_.find(id);
    if (found != open_.end()) found->second.used = false;
}

Result<std::shared_ptr<Transaction>> TransactionTable::finish(uint64_t id, const char* how) {
    const MutexLock lock(mutex_);
    GRAPE_ASSIGN(Entry * entry, find(id));
    std::shared_ptr<Transaction> out = std::move(entry->transaction);
    open_.erase(id);
    note_end(id, {base::Code::not_found, how});
    find_next_deadline();
    return out;
}

void TransactionTable::reopen(std::shared_ptr<Transaction> transaction) {
    const MutexLock lock(mutex_);
    Entry& entry = open_[transaction->id()];
    GRAPE_DCHECK(entry.transaction == nullptr);
    entry.transaction = std::move(transaction);
    find_next_deadline();
}

void TransactionTable::note_end(uint64_t id, Ended ended) {
    ended_[id] = std::move(ended);
    ended_ids_.push_back(id);
    if (ended_ids_.size() <= kEndedMax) return;
    ended_.erase(ended_ids_.front());
    ended_ids_.pop_front();
}

void TransactionTable::expire(uint64_t now_us) {
    // Read without the lock. If another thread is just setting an earlier deadline, the next call
    // of expire() sees it.
    if (now_us < next_deadline_us_.load(std::memory_order_relaxed)) return;
    std::vector<std::shared_ptr<Transaction>> dropped;
    const MutexLock lock(mutex_);
    for (auto at = open_.begin(); at != open_.end();) {
        const auto& [id, entry] = *at;
        if (entry.used || entry.transaction->deadline_us() > now_us) {
            ++at;
            continue;
        }
        note_end(id, {base::Code::retry,
                      base::cat("was rolled back after its timeout of ",
                                entry.transaction->timeout_ms(), " ms; run it again")});
        dropped.push_back(entry.transaction);
        at = open_.erase(at);
    }
    find_next_deadline();
}

void TransactionTable::find_next_deadline() {
    uint64_t next = UINT64_MAX;
    for (const auto& [id, entry] : open_) {
        if (entry.transaction != nullptr) next = std::min(next, entry.transaction->deadline_us());
    }
    next_deadline_us_.store(next, std::memory_order_relaxed);
}

}  // namespace grape::engine::transaction
