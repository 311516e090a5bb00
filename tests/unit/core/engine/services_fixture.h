// Test helper: the parts of the engine on in-memory stores that can be made to fail, with a
// collection `points` that has one vector of two dimensions.
//
// run() is thread-safe.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "core/engine/maintenance/compaction.h"
#include "core/engine/maintenance/garbage_collector.h"
#include "core/engine/read/read_points.h"
#include "core/engine/recovery/recovery.h"
#include "core/engine/verify/verify.h"
#include "core/engine/write/write_collections.h"
#include "core/engine/write/write_points.h"
#include "storage/blobs/blob_store.h"
#include "storage/stores/memory_store.h"
#include "storage/vlog/log.h"
#include "tests/support/fault_store.h"
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {

using base::Code;
using base::Status;

// Sizes with which a commit of more than a few vectors uses the vector log.
inline snapshot::Sizes log_sizes() {
    snapshot::Sizes sizes;
    sizes.pending_bytes_max = 64;
    return sizes;
}

// Sizes with which a commit of about ten points or more is split into several batches.
inline snapshot::Sizes sizes_with_parts(snapshot::Sizes sizes = {}) {
    sizes.batch_bytes = 2000;
    return sizes;
}

class EngineParts {
  public:
    explicit EngineParts(const snapshot::Sizes& sizes = {}) {
        auto made_store =
            std::make_unique<testing_support::FaultStore>(storage::stores::make_memory_store());
        store = made_store.get();
        auto made_blobs =
            std::make_shared<testing_support::FaultBlobs>(storage::blobs::make_memory_blob_store());
        blobs = made_blobs.get();
        auto made_log =
            std::make_unique<testing_support::FaultLog>(storage::vlog::make_memory_vector_log(
                sizes.log_file_bytes, [this] { return services().next_file_number(); }));
        log = made_log.get();
        services().sizes = sizes;
        services().clock = &clock;
        services().store = std::move(made_store);
        services().blobs = std::move(made_blobs);
        services().log = std::move(made_log);
        services().files =
            std::make_unique<snapshot::FileTable>(services().blobs, services().pinned_memory);
        start();
        request::CreateCollection create;
        create.collection = "points";
        request::VectorParams& params = create.config.vectors.emplace_back();
        params.size = 2;
        params.distance = vector::Distance::euclid;
        commit::Change change;
        change.apply = [&](commit::StagedCommit& staged) {
            return write::apply_create(staged, create);
        };
        EXPECT_TRUE(commit_queue->run(change).ok());
    }
    ~EngineParts() {
        services().snapshots.clear();
        garbage_collector.reset();
        commit_queue.reset();
    }
    // Simulates a crash: discards the state in memory and runs recovery on the stored data.
    void reopen() {
        services().snapshots.clear();
        garbage_collector.reset();
        commit_queue.reset();
        auto next = std::make_unique<snapshot::Services>();
        next->sizes = services().sizes;
        next->clock = services().clock;
        next->store = std::move(services().store);
        next->blobs = std::move(services().blobs);
        next->log = std::move(services().log);
        next->files = std::make_unique<snapshot::FileTable>(next->blobs, next->pinned_memory);
        services_ = std::move(next);
        services().log->roll();  // a new process starts a new log file
        start();
    }

    snapshot::Services& services() const { return *services_; }

    // Returns a change that applies all operations in one commit.
    std::unique_ptr<commit::Change> change_of(std::vector<request::PointOperation> operations) {
        auto change = std::make_unique<commit::Change>();
        const auto list =
            std::make_shared<std::vector<request::PointOperation>>(std::move(operations));
        change->apply = [list](commit::StagedCommit& staged) -> Status {
            for (const request::PointOperation& each : *list) {
                GRAPE_TRY(write::apply_operation(staged, write::operation_ref(each), "", nullptr));
            }
            return {};
        };
        return change;
    }
    Status run(request::PointOperation operation) {
        return commit_queue->run(*change_of({std::move(operation)}));
    }
    Status flush(std::vector<uint32_t> files = {}) {
        return maintenance::run_compaction(services(), *commit_queue, {1, std::move(files)})
            .status();
    }

    // Returns all points of the current snapshot.
    std::vector<reply::ReplyPoint> points(request::WithVectors::Kind with_vectors) const {
        request::ScrollPoints scroll;
        scroll.collection = "points";
        scroll.limit = 1'000'000;
        scroll.with_vectors.kind = with_vectors;
        auto reply = read::scroll_points(services(), *services().snapshots.current(), scroll);
        EXPECT_TRUE(reply.ok()) << reply.status().to_string();
        return reply.ok() ? std::move(reply->points) : std::vector<reply::ReplyPoint>();
    }
    std::map<uint64_t, uint64_t> versions() const {
        std::map<uint64_t, uint64_t> out;
        for (const reply::ReplyPoint& point : points(request::WithVectors::Kind::none)) {
            out[point.id.as_number()] = point.version;
        }
        return out;
    }
    // Returns the vector of each point that has one.
    std::map<uint64_t, std::vector<float>> vectors() const {
        std::map<uint64_t, std::vector<float>> out;
        for (const reply::ReplyPoint& point : points(request::WithVectors::Kind::all)) {
            if (!point.vectors->empty()) out[point.id.as_number()] = point.vectors->at(0).values;
        }
        return out;
    }
    // Makes the n-th and all later writes to the store fail, until before_write is reset.
    void break_writes_from(uint64_t n) {
        store->before_write = [writes = uint64_t{0}, n](const storage::WriteBatch&,
                                                        storage::Sync) mutable {
            return ++writes >= n ? Status::make_unknown_outcome("broken") : Status();
        };
    }
    std::shared_ptr<const snapshot::ShardState> shard() const {
        const auto view = services().snapshots.current();
        return view->state().collections.find(1)->shard->get().value();
    }
    uint64_t commit() const { return services().snapshots.current()->commit(); }
    size_t keys(storage::Tree tree) const {
        size_t count = 0;
        const auto iterator = services().store->iterate(storage::tree_prefix(tree));
        for (; iterator->valid(); iterator->next()) ++count;
        return count;
    }

    FakeClock clock;
    testing_support::FaultStore* store = nullptr;
    testing_support::FaultLog* log = nullptr;
    testing_support::FaultBlobs* blobs = nullptr;
    std::unique_ptr<commit::CommitQueue> commit_queue;
    std::unique_ptr<maintenance::GarbageCollector> garbage_collector;

  private:
    std::unique_ptr<snapshot::Services> services_ = std::make_unique<snapshot::Services>();
    void start() {
        auto recovered = recovery::recover(services());
        ASSERT_TRUE(recovered.ok()) << recovered.status().to_string();
        commit_queue =
            std::make_unique<commit::CommitQueue>(services(), std::move(recovered->state));
        for (const auto& [file, key] : recovered->log_uses) commit_queue->add_log_use(file, key);
        garbage_collector =
            std::make_unique<maintenance::GarbageCollector>(services(), *commit_queue);
        commit_queue->observe({garbage_collector.get()});
        garbage_collector->set_records(recovered->first_record, recovered->recorded_rows);
        for (commit::Garbage& item : recovered->garbage) garbage_collector->add(std::move(item));
    }
};

// Runs an operation in a commit group of its own.
inline Status run_alone(EngineParts& parts, request::PointOperation operation) {
    const auto change = parts.change_of({std::move(operation)});
    change->alone = true;
    return parts.commit_queue->run(*change);
}

}  // namespace grape::engine
