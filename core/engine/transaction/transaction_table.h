// TransactionTable: the open transactions by id. Limits their number and their lifetime, and lets
// one thread at a time use each of them.
//
// Thread-safe. Transactions are destroyed without holding the lock.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/engine/transaction/transaction.h"

namespace grape::engine::transaction {

class TransactionTable {
  public:
    // Ids start after `last_id`. If it is not 0, requests for other ids fail with Code::retry
    // instead of Code::not_found: such a transaction was open in another process that had the
    // database.
    explicit TransactionTable(snapshot::Services& services, uint64_t last_id = 0);
    TransactionTable(const TransactionTable&) = delete;
    TransactionTable& operator=(const TransactionTable&) = delete;

    // Exclusive use of a transaction by the calling thread, until this object is destroyed.
    class Use {
      public:
        Use(TransactionTable& table, std::shared_ptr<Transaction> transaction)
            : table_(&table), transaction_(std::move(transaction)) {}
        ~Use() {
            if (transaction_ != nullptr) table_->end_use(transaction_->id());
        }
        Use(Use&& other) noexcept = default;
        Use& operator=(Use&& other) = delete;
        Transaction& operator*() const { return *transaction_; }
        Transaction* operator->() const { return transaction_.get(); }

      private:
        TransactionTable* table_;
        std::shared_ptr<Transaction> transaction_;
    };

    base::Result<Use> begin(const request::BeginTransaction& request) GRAPE_EXCLUDES(mutex_);
    // Fails with Code::busy while another thread uses the transaction, with Code::retry if it was
    // rolled back after its timeout, and with Code::not_found if it ended otherwise or never
    // existed.
    base::Result<Use> use(uint64_t id) GRAPE_EXCLUDES(mutex_);
    // Removes the transaction from the table, even if its commit fails later. `how` says how it
    // ended, for the error message of later requests.
    base::Result<std::shared_ptr<Transaction>> finish(uint64_t id, const char* how)
        GRAPE_EXCLUDES(mutex_);
    // Undoes finish(), for a commit that was stopped.
    void reopen(std::shared_ptr<Transaction> transaction) GRAPE_EXCLUDES(mutex_);
    // Rolls back transactions whose timeout is over and which no thread is using.
    void expire(uint64_t now_us) GRAPE_EXCLUDES(mutex_);
    // 0 stands for any transaction.
    bool has_open(uint64_t id) const GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        return id == 0 ? !open_.empty() : open_.contains(id);
    }
    ConflictRing& ring() { return ring_; }

  private:
    struct Entry {
        std::shared_ptr<Transaction> transaction;
        bool used = false;
    };
    struct Ended {
        base::Code code = base::Code::not_found;
        std::string how;
    };
    base::Result<Entry*> find(uint64_t id) GRAPE_REQUIRES(mutex_);
    void end_use(uint64_t id) GRAPE_EXCLUDES(mutex_);
    void note_end(uint64_t id, Ended ended) GRAPE_REQUIRES(mutex_);
    void find_next_deadline() GRAPE_REQUIRES(mutex_);

    snapshot::Services& services_;
    ConflictRing ring_;
    std::atomic<uint64_t> next_deadline_us_{UINT64_MAX};  // lets expire() return early
    mutable base::Mutex mutex_;
    std::map<uint64_t, Entry> open_ GRAPE_GUARDED_BY(mutex_);
    std::map<uint64_t, Ended> ended_ GRAPE_GUARDED_BY(mutex_);  // the most recent ones
    std::deque<uint64_t> ended_ids_ GRAPE_GUARDED_BY(mutex_);   // in the order in which they ended
    const uint64_t first_id_;
    uint64_t last_id_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::transaction
