// Tests RowHints with several snapshots of changing rows, against a map.
#include "core/engine/snapshot/row_hints.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace grape::engine::snapshot {
namespace {

struct Points {
    RowTable rows{1};
    std::map<uint64_t, uint32_t> row_of;

    // Looks an id up as a reader does, and returns whether a hint was enough.
    bool look_up(RowHints& hints, uint64_t id) const {
        const auto found = row_of.find(id);
        const auto row = found == row_of.end() ? std::nullopt : std::optional(found->second);
        const std::optional<uint32_t> hint = hints.find(rows, payload::PointId::number(id));
        EXPECT_TRUE(!hint || hint == row) << id;
        if (!hint) hints.note_lookup(rows, row);
        return hint.has_value();
    }
    void put(uint64_t id, uint32_t row, uint64_t writer) {
        if (row_of.contains(id)) rows.remove(row_of[id], writer);
        if (rows.alive(row)) {
            row_of.erase(rows.id(row).as_number());
            rows.remove(row, writer);
        }
        rows.insert(row, payload::PointId::number(id), writer);
        row_of[id] = row;
    }
};

TEST(RowHints, know_nearly_all_rows_after_few_lookups) {
    constexpr uint32_t kRows = 20'000;
    Points points;
    RowHints hints;
    for (uint32_t row = 0; row < kRows; ++row) points.put(row, row, 1);
    for (uint32_t i = 1; i < RowHints::kLookupsMin; ++i) points.look_up(hints, i);
    EXPECT_EQ(hints.heap_bytes(), 0u);
    for (uint32_t i = 0; i <= kRows / RowHints::kRowsPerLookup; ++i) points.look_up(hints, kRows);
    uint32_t known = 0;
    for (uint32_t id = 0; id < kRows; ++id) known += points.look_up(hints, id) ? 1 : 0;
    EXPECT_GT(known, kRows - kRows / 100);
    EXPECT_LT(hints.heap_bytes(), 9 * kRows);
    hints.clear();
    EXPECT_FALSE(points.look_up(hints, 7));
    EXPECT_EQ(hints.heap_bytes(), 0u);
}

TEST(RowHints, give_each_snapshot_its_own_row) {
    std::mt19937 random(1);
    std::vector<Points> snapshots(1);
    RowHints hints;
    uint32_t known = 0;
    for (uint32_t commit = 1; commit < 30; ++commit) {
        Points next = snapshots.back();
        for (int i = 0; i < 500; ++i)
            next.put(random() % 4000, static_cast<uint32_t>(random() % (uint64_t{200} * commit)),
                     commit);
        snapshots.push_back(std::move(next));
        for (int i = 0; i < 2000; ++i)
            known += snapshots[random() % snapshots.size()].look_up(hints, random() % 4000) ? 1 : 0;
    }
    EXPECT_GT(known, 1000u);
}

}  // namespace
}  // namespace grape::engine::snapshot
