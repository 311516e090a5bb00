#include <gtest/gtest.h>

#include "core/base/limits.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

// Replicas must agree on the keys that they know, so these depend on the commits alone.
TEST(ReplicaKeys, last_until_the_end_of_the_next_period_whatever_the_clock_says) {
    constexpr uint64_t kPeriod = base::limits::idempotency_key_commits_max;
    FakeClock clock;
    OpenOptions options;
    options.is_replica = true;
    options.background = false;
    options.clock = &clock;
    const std::unique_ptr<Database> replica = Database::open(options).value();
    const auto is_repeated_at = [&](uint64_t commit) {
        while (replica->last_commit().value() + 1 < commit)
            EXPECT_TRUE(replica->commit_nothing().ok());
        const reply::Reply reply =
            replica->execute({request::UpdateAliases{}, {.idempotency_key = "job"}}).value();
        return std::get<reply::WriteReply>(reply.body).repeated;
    };
    EXPECT_FALSE(is_repeated_at(5));
    clock.wall += 2 * base::limits::idempotency_key_age_ms_max;
    EXPECT_TRUE(is_repeated_at(6));
    EXPECT_TRUE(is_repeated_at(2 * kPeriod - 1));
    EXPECT_FALSE(is_repeated_at(2 * kPeriod));
    EXPECT_TRUE(is_repeated_at(2 * kPeriod + 1));
}

}  // namespace
}  // namespace grape::engine
