// Tests the age of an archive against the true time, with clocks that are wrong.
#include "storage/archive/lifetime.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace grape::storage::archive {
namespace {

constexpr uint64_t kDayMs = 86'400'000, kKeepMs = 7 * kDayMs;

class World {
  public:
    // The database is closed for `pause_ms`, and then open for `ran_ms`.
    void open(uint64_t pause_ms, uint64_t ran_ms, int64_t clock_error_ms = 0) {
        true_ms_ += pause_ms;
        for (const uint64_t step_ms : {uint64_t{0}, ran_ms}) {
            true_ms_ += step_ms;
            life_.advance(step_ms, true_ms_ + static_cast<uint64_t>(clock_error_ms));
            stamps_.emplace(life_.run_ms, true_ms_);
        }
        if (const auto cutoff_ms = life_.cutoff(kKeepMs)) {
            expired_ms_ = std::max(expired_ms_, std::prev(stamps_.upper_bound(*cutoff_ms))->second);
            life_.forget_before(*cutoff_ms);
        }
        ASSERT_LE(life_.pauses.size(), Lifetime::kPausesMax);
    }
    // The true age of the youngest time that has expired, or of the archive if none has.
    uint64_t kept_ms() const { return true_ms_ - std::max(expired_ms_, kBeginMs); }
    bool has_expired_some() const { return expired_ms_ != 0; }

  private:
    static constexpr uint64_t kBeginMs = 20'000 * kDayMs;
    uint64_t true_ms_ = kBeginMs, expired_ms_ = 0;
    Lifetime life_ = {.wall_ms = kBeginMs};
    std::map<uint64_t, uint64_t> stamps_ = {{0, kBeginMs}};  // true times by run times
};

TEST(Lifetime, a_wrong_clock_expires_nothing_early) {
    for (uint64_t seed = 0; seed < 300; ++seed) {
        std::mt19937_64 random(seed);
        World world;
        const uint64_t pause_ms_max = 2 * kDayMs >> seed % 8, ran_ms_max = kDayMs >> seed % 20;
        const auto open = [&](int64_t error_days) {
            world.open(random() % pause_ms_max, random() % ran_ms_max,
                       error_days * static_cast<int64_t>(kDayMs));
            if (world.has_expired_some()) {
                ASSERT_GE(world.kept_ms(), kKeepMs - 1000) << seed;
            }
        };
        for (int episode = 0; episode < 30; ++episode) {
            for (uint64_t left = 1 + random() % 5; left != 0; --left) open(0);
            const auto days = static_cast<int64_t>(30 + random() % 10'000);
            const int64_t error_days = random() % 2 == 0 ? days : -days;
            for (uint64_t left = random() % 4; left != 0; --left) open(error_days);
        }
    }
}

TEST(Lifetime, an_open_database_keeps_exactly_its_time) {
    World world;
    for (int hour = 0; hour < 1000; ++hour) world.open(0, kDayMs / 24);
    EXPECT_EQ(world.kept_ms(), kKeepMs);
}

TEST(Lifetime, short_openings_let_moments_expire) {
    for (const uint64_t pause_ms : {kDayMs / 1440, kDayMs / 24, kDayMs, 30 * kDayMs}) {
        // The second is a device that begins each day in 1970.
        for (const int64_t first_error_ms : {int64_t{0}, -20'000 * static_cast<int64_t>(kDayMs)}) {
            World world;
            for (uint64_t passed_ms = 0; passed_ms < 3 * kKeepMs + 9 * pause_ms;
                 passed_ms += pause_ms) {
                world.open(pause_ms, 100, first_error_ms);
                world.open(0, 100);
            }
            EXPECT_GE(world.kept_ms(), kKeepMs) << pause_ms;
            EXPECT_LE(world.kept_ms(), kKeepMs + kKeepMs / 10 + 3 * pause_ms) << pause_ms;
        }
    }
}

}  // namespace
}  // namespace grape::storage::archive
