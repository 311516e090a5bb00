// Tests the ends of moves between regions that the simulator reaches too seldom.
#include "net/cluster/repair/one_copy.h"

#include <gtest/gtest.h>

namespace grape::net::cluster::repair {
namespace {

// The copies of one point. Nothing else writes them.
struct QuietRegions final : RegionSteps {
    explicit QuietRegions(Versions first) : copies(std::move(first)) {}

    base::Result<Located> look_for(const std::vector<payload::PointId>&) override {
        return Located{{id, copies}};
    }
    base::Status touch(const Targets& targets) override {
        ++copies.at(targets.at(id));
        return {};
    }
    base::Status write_again(const Targets& targets) override {
        ++copies[targets.at(id)];
        return {};
    }
    base::Result<Located> erase(const Located& wanted) override {
        Located erased;
        for (const auto& [region, version] : wanted.at(id)) {
            if (!copies.contains(region) || copies.at(region) != version) continue;
            copies.erase(region);
            erased[id][region] = version;
        }
        return erased;
    }
    base::Result<std::shared_ptr<const Catalogue>> latest_catalogue() override {
        return std::make_shared<const Catalogue>();
    }
    bool begin_round(int round) override { return round < 10; }

    const payload::PointId id = payload::PointId::number(7);
    Versions copies;
};

// The upsert has seen version 1 in region 0, and has written to region 1.
TEST(OneCopy, an_upsert_with_a_condition_gives_way_only_to_new_copies) {
    const auto regions_after = [](Versions copies) {
        QuietRegions steps(std::move(copies));
        const bool is_done =
            delete_old_copies(steps, {"c", {{steps.id, {{0, 1}}}}, {{steps.id, 1}}, true}).ok();
        std::string out = is_done ? "" : "failed ";
        for (const auto& each : steps.copies) out += std::to_string(each.first);
        return out;
    };
    EXPECT_EQ(regions_after({{0, 1}, {1, 1}}), "1");
    EXPECT_EQ(regions_after({{0, 2}, {1, 1}}), "1");  // a janitor has touched the old copy
    EXPECT_EQ(regions_after({{0, 2}, {1, 1}, {2, 1}}), "2");
    EXPECT_EQ(regions_after({{0, 2}}), "failed 0");
}

}  // namespace
}  // namespace grape::net::cluster::repair
