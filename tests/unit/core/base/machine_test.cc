// The limits of control groups are read from files in a temporary directory.
#include "core/base/system/machine.h"

#include <gtest/gtest.h>
#include <sched.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "tests/support/temporary_directory.h"

namespace grape::base::system {
namespace {

// Returns the cores and bytes that remain of a host with 64 cores and 1,000,000 bytes.
std::pair<uint32_t, uint64_t> limits(const std::string& groups,
                                     std::map<std::string, std::string> files) {
    const test::TemporaryDirectory directory;
    files["../../../proc/self/cgroup"] = groups;
    for (const auto& [name, text] : files) {
        const auto path =
            std::filesystem::path(directory.file("root/sys/fs/cgroup/" + name)).lexically_normal();
        std::filesystem::create_directories(path.parent_path());
        std::ofstream(path) << text << "\n";
    }
    const Machine machine = limit_by_control_groups({64, 1'000'000}, directory.file("root"));
    return {machine.cores, machine.memory_bytes};
}

using Limits = std::pair<uint32_t, uint64_t>;

TEST(Machine, follows_a_container) {
    EXPECT_EQ(limits("0::/", {{"cpu.max", "150000 100000"}, {"memory.max", "4096"}}),
              Limits(2, 4096));
    EXPECT_EQ(limits("5:memory:/docker/a\n3:cpu,cpuacct:/docker/a\n1:name=systemd:/b",
                     {{"cpu,cpuacct/cpu.cfs_quota_us", "300000"},
                      {"cpu,cpuacct/cpu.cfs_period_us", "100000"},
                      {"memory/memory.limit_in_bytes", "8192"}}),
              Limits(3, 8192));
}

TEST(Machine, takes_the_lowest_limit_of_a_group_and_its_parents) {
    EXPECT_EQ(limits("0::/a/b/c", {{"a/cpu.max", "1000 100000"},
                                   {"a/b/c/cpu.max", "800000 100000"},
                                   {"a/memory.max", "9000"},
                                   {"a/b/memory.max", "5000"},
                                   {"a/other/memory.max", "10"}}),
              Limits(1, 5000));
}

TEST(Machine, is_the_host_without_limits) {
    const Limits host(64, 1'000'000);
    EXPECT_EQ(limits("", {}), host);
    EXPECT_EQ(limits("0::/", {{"cpu.max", "max 100000"}, {"memory.max", "max"}}), host);
    EXPECT_EQ(limits("2:cpu:/\n1:memory:/", {{"cpu/cpu.cfs_quota_us", "-1"},
                                             {"cpu/cpu.cfs_period_us", "100000"},
                                             {"memory/memory.limit_in_bytes", "9000000000"}}),
              host);
}

TEST(Machine, follows_the_affinity) {
    cpu_set_t all, one;
    ASSERT_EQ(sched_getaffinity(0, sizeof(all), &all), 0);
    CPU_ZERO(&one);
    CPU_SET(static_cast<size_t>(sched_getcpu()), &one);
    ASSERT_EQ(sched_setaffinity(0, sizeof(one), &one), 0);
    EXPECT_EQ(usable_machine().cores, 1u);
    ASSERT_EQ(sched_setaffinity(0, sizeof(all), &all), 0);
}

}  // namespace
}  // namespace grape::base::system
