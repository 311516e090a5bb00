// Tests the repair of a write that arrives later than any message in the simulator.
#include "net/cluster/repair/clean_up.h"

#include <gtest/gtest.h>

namespace grape::net::cluster::repair {
namespace {

// The only node of a cluster. The collection of its tasks has no shards to wait for.
struct LoneNode final : TaskSteps {
    LoneNode() { catalogue.shards[kMetadataGroup].settled = {kReplica}; }

    std::shared_ptr<const View> view() override {
        auto out = std::make_shared<View>();
        out->self = node_of(kReplica);
        out->now_ms = now_ms;
        out->catalogue = std::make_shared<const Catalogue>(catalogue);
        return out;
    }
    OwnTasks& own_tasks() override { return tasks; }
    base::Status change_catalogue(const Command& command) override {
        if (const auto* set = std::get_if<SetTask>(&command)) {
            catalogue.tasks[set->key] = set->task;
        } else {
            catalogue.tasks.erase(std::get<EndTask>(command).key);
        }
        return {};
    }
    base::Status delete_extra_copies(const std::string&, const Ids&) override {
        has_extra_copy = false;
        return {};
    }

    static constexpr ReplicaId kReplica = 1;
    uint64_t now_ms = 1;
    Catalogue catalogue;
    OwnTasks tasks{[this] { return now_ms; }};
    bool has_extra_copy = true;
};

TEST(CleanUp, repairs_a_write_that_arrives_after_the_first_repair) {
    for (uint64_t late_ms = 500; late_ms < 10'000; late_ms += 500) {
        LoneNode node;
        node.tasks.fail(node.tasks.add(7, "c"), {payload::PointId::number(1)});
        RepairTimes times;
        for (uint64_t ms = 0; ms < 15'000; ms += 500, node.now_ms += 500) {
            if (ms == late_ms) node.has_extra_copy = true;
            ASSERT_TRUE(clean_up(node, times, 60'000).ok());
            ASSERT_TRUE(ms != 0 || !node.has_extra_copy);
        }
        EXPECT_FALSE(node.has_extra_copy) << late_ms;
        EXPECT_TRUE(node.catalogue.tasks.empty() && !node.tasks.contains(7)) << late_ms;
    }
}

}  // namespace
}  // namespace grape::net::cluster::repair
