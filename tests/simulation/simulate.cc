// Runs simulated clusters (docs/testing.md#the-simulator):
//
//   simulate FIRST_SEED SEEDS [MINUTES]
//
// Prints each seed that fails, and the totals. With FIRST_SEED 0, a random one is chosen.
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <random>

#include "tests/simulation/scenario.h"

namespace {

char g_crash_note[64];

void report_crash(int number) {
    std::fputs(g_crash_note, stderr);
    std::signal(number, SIG_DFL);
    std::raise(number);
}

}  // namespace

int main(int count, char** words) {
    using grape::base::cat;
    if (count < 3) {
        std::fputs("usage: simulate FIRST_SEED SEEDS [MINUTES]\n", stderr);
        return 2;
    }
    uint64_t first = std::strtoull(words[1], nullptr, 10);
    if (first == 0) first = std::random_device()();
    const uint64_t seeds = std::strtoull(words[2], nullptr, 10);
    const uint64_t minutes = count > 3 ? std::strtoull(words[3], nullptr, 10) : 10;
    std::signal(SIGABRT, report_crash);
    std::signal(SIGSEGV, report_crash);
    std::setvbuf(stdout, nullptr, _IOLBF, 0);

    grape::simulation::Counts counts;
    uint64_t failures = 0;
    for (uint64_t seed = first; seed < first + seeds; ++seed) {
        std::snprintf(g_crash_note, sizeof(g_crash_note), "seed %s: crashed\n", cat(seed).c_str());
        try {
            grape::simulation::run_scenario(seed, minutes * 60'000, counts);
        } catch (const grape::simulation::Violation& violation) {
            ++failures;
            std::puts(cat("seed ", seed, ": ", violation.what()).c_str());
        }
    }
    std::puts(cat(seeds, " seeds from ", first, " on, ", minutes, " minutes each\n", counts.events,
                  " events, ", counts.writes, " acknowledged writes, ", counts.reads, " reads, ",
                  counts.failed_calls, " failed calls, ", counts.elections, " elections, ",
                  counts.crashes, " crashes, ", counts.fetches, " fetches, ", counts.moves,
                  " requested moves, ", counts.splits, " splits, ", counts.resizes,
                  " changes of replication, ", counts.upgrades, " upgrades, ", counts.sleeps,
                  " sleeping groups, ", counts.renewals, " renewed replicas, ", counts.outdated,
                  " outdated ones, ", counts.restores, " restores, ", counts.arbiters,
                  " arbiters, ", counts.revivals, " revivals, ", counts.placed_upserts,
                  " upserts into regions, ", counts.rewrites, " repeated ones, ",
                  counts.repaired_points, " repaired points\n", seeds - failures, " passed, ",
                  failures, " failed, 0 skipped")
                  .c_str());
    return failures == 0 ? 0 : 1;
}
