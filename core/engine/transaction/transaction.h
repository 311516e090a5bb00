// Transaction: one open transaction, with its snapshot, its buffered writes and its read set. So
// that its reads include its own writes, they are applied to a private staged commit, which never
// reaches the store or other readers.
//
// Invariant: the private staged commit equals the snapshot plus the buffered operations. After a
// failed operation or a rollback to a savepoint, it is rebuilt from the list of operations.
//
// Not thread-safe: TransactionTable lets one thread at a time use it. Any thread may destroy it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/transaction/conflict_ring.h"
#include "core/engine/transaction/read_set.h"
#include "core/engine/write/write_points.h"
#include "core/reply/reply.h"

namespace grape::engine::transaction {

struct TransactionOptions {
    uint64_t id = 0;
    bool read_only = false;
    uint64_t timeout_ms = 0;
    uint64_t deadline_us = 0;  // on the monotonic clock
};

class Transaction {
  public:
    // Takes the current snapshot.
    Transaction(snapshot::Services& services, ConflictRing& ring,
                const TransactionOptions& options);
    ~Transaction();
    Transaction(const Transaction&) = delete;
    Transaction& operator=(const Transaction&) = delete;

    uint64_t id() const { return options_.id; }
    bool read_only() const { return options_.read_only; }
    uint64_t deadline_us() const { return options_.deadline_us; }
    uint64_t timeout_ms() const { return options_.timeout_ms; }
    const snapshot::Snapshot& snapshot() const { return *snapshot_; }
    size_t operations() const { return operations_.size(); }
    // The time of the first read or write. Points that expire later stay visible.
    uint64_t first_read_ms() {
        return first_read_ms_ != 0 ? first_read_ms_ : first_read_ms_ = services_.clock->wall_ms();
    }

    // Buffers all of the operations or none. With `batch`, error messages contain the index of the
    // operation.
    base::Status write(const std::vector<write::OperationRef>& operations, bool batch,
                       commit::WriteOrigin origin = {}, index::StopToken stop = {});
    // The snapshot with the transaction's own writes. Valid until the next call that changes the
    // transaction.
    base::Result<const snapshot::Snapshot*> read_snapshot(index::StopToken stop = {});
    // Adds what a request is about to read to the read set. Fails if the request is not allowed in
    // a transaction.
    base::Status note_read(const request::RequestBody& body);
    // Adds the range that a scroll by id has read, which is known only from its reply.
    void note_scroll(const request::ScrollPoints& request, const reply::ScrollReply& reply);

    base::Status set_savepoint(const std::string& name);
    // Discards the operations and savepoints that came after the named savepoint.
    base::Status roll_back_to(const std::string& name);

    // --- commit ---

    // check() runs on the caller's thread. It looks for conflicts with all commits published so far
    // and returns the number of the last one. check_rest() then checks the commits after `checked`,
    // and replay() applies the operations; both run on the leader of the commit queue.
    base::Result<uint64_t> check(index::StopToken stop = {}) const;
    base::Status check_rest(commit::StagedCommit& staged, uint64_t checked) const;
    base::Status replay(commit::StagedCommit& staged) const;
    write::WrittenBytes written_bytes(bool counts_payloads) const;
    // Frees the private staged commit, which only reads and further writes need. Called before the
    // transaction is committed.
    void finish_reading();

  private:
    struct Buffered {
        request::PointOperation operation;
        std::shared_ptr<const snapshot::Collection> collection;
        uint64_t bytes = 0;
        commit::WriteOrigin origin;
    };
    struct Savepoint {
        std::string name;
        size_t operations = 0;
    };

    base::Result<std::shared_ptr<const snapshot::Collection>> use_name(const std::string& name);
    base::Result<Buffered> take(const write::OperationRef& operation, const std::string& path,
                                commit::WriteOrigin origin);
    void note_write(const Buffered& buffered);
    base::Status apply(commit::StagedCommit& staged, const std::vector<Buffered>& operations,
                       bool batch);
    base::Status rebuild(index::StopToken stop);
    base::Status note_query(const request::QueryPoints& query);
    template <typename Search>
    base::Status note_examples(const Search& search,
                               const std::shared_ptr<const snapshot::Collection>& collection);
    base::Status note_range(const std::string& collection, const request::FilterPtr& filter);

    snapshot::Services& services_;
    uint64_t first_read_ms_ = 0;
    ConflictRing& ring_;
    const TransactionOptions options_;
    std::shared_ptr<const snapshot::Snapshot> snapshot_;
    ReadSet reads_;
    std::vector<Buffered> operations_;
    std::vector<Savepoint> savepoints_;
    uint64_t bytes_ = 0;                            // size of operations_
    std::unique_ptr<commit::StagedCommit> staged_;  // private; null: must be rebuilt
    std::unique_ptr<const snapshot::Snapshot> read_snapshot_;
};

}  // namespace grape::engine::transaction
