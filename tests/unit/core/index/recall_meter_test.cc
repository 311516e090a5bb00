#include "core/index/recall_meter.h"

#include <gtest/gtest.h>

#include <random>

namespace grape::index {
namespace {

TEST(RecallMeter, counts_ties_but_no_more_than_was_wanted) {
    RecallMeter meter;
    EXPECT_EQ(meter.recall(), 1);
    meter.add(std::vector<Candidate>{{1, 7}, {2, 8}, {2, 9}, {3, 5}}, 2, 2);
    meter.add(std::vector<Candidate>{{1, 7}, {3, 8}}, 2, 2);
    EXPECT_EQ(meter.recall(), 0.75);
}

TEST(RecallMeter, the_effort_for_a_recall_is_the_least_that_exceeds_it) {
    std::mt19937 random(1);
    for (int round = 0; round < 200; ++round) {
        std::vector<double> needs(random() % 64 + 1);
        for (double& need : needs) need = static_cast<double>(random() % 20);
        const double recall = static_cast<double>(random() % 64) / 64;
        const double effort = effort_for_recall<double>(needs, recall);
        const auto found = [&](double most) {
            return static_cast<double>(
                std::ranges::count_if(needs, [most](double need) { return need <= most; }));
        };
        EXPECT_GT(found(effort), recall * static_cast<double>(needs.size()));
        EXPECT_LE(found(effort - 1), recall * static_cast<double>(needs.size()));
    }
}

}  // namespace
}  // namespace grape::index
