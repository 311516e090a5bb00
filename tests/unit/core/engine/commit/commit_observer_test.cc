// Tests that a durable commit succeeds even if its observers run out of memory.
#include "core/engine/commit/commit_observer.h"

#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/graph_worker.h"
#include "core/engine/transaction/conflict_ring.h"
#include "tests/support/failing_memory.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::commit {
namespace {

using test::FailingMemory;

// Makes all allocations of the commit queue's leader fail once a commit is durable.
class Starver final : public CommitObserver {
  public:
    void on_written(const StagedCommit&) noexcept override { FailingMemory::starve(true); }
};

struct Observed {
    explicit Observed(const snapshot::Sizes& sizes) : parts(sizes) {
        graphs.start();
        parts.commit_queue->observe(
            {&starver, &ring, parts.garbage_collector.get(), &background, &graphs});
    }
    ~Observed() {
        graphs.stop();
        background.stop();
    }
    Status run(request::PointOperation operation) {
        const auto change = parts.change_of({std::move(operation)});
        Status done = parts.commit_queue->run(*change);
        FailingMemory::starve(false);
        return done;
    }

    EngineParts parts;
    Starver starver;
    transaction::ConflictRing ring{transaction::ConflictRing::Limits{}};
    maintenance::Background background{parts.services(), *parts.commit_queue,
                                       *parts.garbage_collector};
    maintenance::GraphWorker graphs{parts.services(), *parts.commit_queue, background};
};

snapshot::Sizes small_sizes() {
    snapshot::Sizes sizes = log_sizes();
    sizes.flush_vector_bytes = 4000;
    sizes.small_shard_bytes = 1000;
    sizes.graph_vectors_min = 10;
    return sizes;
}

TEST(CommitObserver, a_durable_commit_succeeds_without_memory_for_observers) {
    Observed observed(small_sizes());
    ASSERT_TRUE(observed.run(pairs("points", 0, 100)).ok());
    ASSERT_TRUE(observed.run(deletion("points", 0, 10)).ok());
    EXPECT_TRUE(observed.parts.commit_queue->health().ok());
    EXPECT_EQ(observed.parts.versions().size(), 90u);
    EXPECT_TRUE(observed.parts.garbage_collector->pending());
}

TEST(CommitObserver, background_work_finds_a_commit_that_there_was_no_memory_to_note) {
    Observed observed(small_sizes());
    ASSERT_TRUE(observed.run(pairs("points", 0, 1000)).ok());
    ASSERT_TRUE(observed.background.start().ok());
    EXPECT_TRUE(test::wait_until([&] { return observed.background.counts().flushes_done != 0; }));
}

TEST(CommitObserver, is_told_nothing_of_background_work) {
    Observed observed(small_sizes());
    ASSERT_TRUE(observed.parts.flush().ok());
    const std::string text(100, 'x');  // allocates: fails if on_written() was called
    EXPECT_EQ(text.size(), 100u);
}

// A failed group must leave no garbage to collect, because the next commits get the same numbers.
TEST(CommitObserver, a_commit_of_a_failed_group_is_not_purged) {
    EngineParts parts(log_sizes());
    ASSERT_TRUE(parts.run(pairs("points", 0, 20)).ok());
    parts.log->before_append = [] { return Status::make_io("no space left"); };
    EXPECT_EQ(parts.run(pairs("points", 0, 20)).code(), Code::io);
    parts.log->before_append = nullptr;
    ASSERT_TRUE(parts.run(pairs("points", 50, 1)).ok());
    EXPECT_FALSE(parts.garbage_collector->pending());
}

}  // namespace
}  // namespace grape::engine::commit
