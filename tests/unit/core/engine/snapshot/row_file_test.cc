#include "core/engine/snapshot/row_file.h"

#include <gtest/gtest.h>

#include <random>

#include "core/base/bytes.h"
#include "storage/blobs/blob_store.h"

namespace grape::engine::snapshot {
namespace {

using base::Code;

constexpr uint32_t kVectors = 2;
const std::vector<uint32_t> kVectorIds = {3, 8};

payload::PointId random_id(std::mt19937_64& random) {
    if (random() % 3 == 0) return payload::PointId::number(random());
    if (random() % 2 == 0) {
        const uint64_t high = random(), low = random();
        return payload::PointId::uuid_of_halves(high, low, random() % 4);
    }
    std::string text;
    for (uint64_t i = 0, size = 1 + random() % 255; i < size; ++i) {
        text.push_back(static_cast<char>('a' + random() % 26));
    }
    return payload::PointId::from_text(text).value();
}

void change_rows(RowTable& table, std::mt19937_64& random, uint32_t range, int count) {
    const uint64_t edit = base::next_writer();
    for (int i = 0; i < count; ++i) {
        const auto row = static_cast<uint32_t>(random() % range);
        if (table.alive(row) && random() % 3 == 0) {
            table.remove(row, edit);
            continue;
        }
        if (!table.alive(row)) table.insert(row, random_id(random), edit);
        table.set_version(row, random(), edit);
        table.set_payload_version(row, random(), edit);
        table.set_location(
            row, static_cast<uint32_t>(random() % kVectors),
            {1 + static_cast<uint32_t>(random() % 5), static_cast<uint32_t>(random())}, edit);
    }
}

void expect_equal(const RowTable& found, const RowTable& expected) {
    ASSERT_EQ(found.high(), expected.high());
    ASSERT_EQ(found.live(), expected.live());
    for (uint32_t row = 0; row < expected.high(); ++row) {
        ASSERT_EQ(found.alive(row), expected.alive(row)) << row;
        ASSERT_EQ(found.id(row), expected.id(row)) << row;
        ASSERT_EQ(found.id(row).spelling(), expected.id(row).spelling()) << row;
        for (uint32_t v = 0; v < kVectors; ++v) {
            ASSERT_EQ(found.location(row, v), expected.location(row, v)) << row;
        }
        if (!expected.alive(row)) continue;
        ASSERT_EQ(found.version(row), expected.version(row)) << row;
        ASSERT_EQ(found.payload_version(row), expected.payload_version(row)) << row;
    }
}

class RowFileTest : public testing::Test {
  public:
    std::shared_ptr<storage::Blob> write(const RowTable& table,
                                         const std::vector<uint32_t>& chunks) {
        auto out = blobs_->create(++last_, storage::BlobKind::rows);
        const auto* const old = static_cast<const RowFiles*>(table.base().get());
        EXPECT_TRUE(write_row_file(**out, table, kVectorIds, chunks, old).ok());
        return finish(**out);
    }
    std::shared_ptr<storage::Blob> write_raw(std::string_view content) {
        auto out = blobs_->create(++last_, storage::BlobKind::rows);
        EXPECT_TRUE((*out)->append(base::as_bytes(content)).ok());
        return finish(**out);
    }
    static std::string content_of(const storage::Blob& blob) {
        return std::string(base::as_text(blob.read(0, blob.content_bytes())->bytes()));
    }
    static std::vector<uint32_t> all_chunks(const RowTable& table) {
        std::vector<uint32_t> out;
        for (uint32_t chunk = 0; chunk * kRowChunk < table.high(); ++chunk) out.push_back(chunk);
        return out;
    }
    static RowTable table_over(std::vector<std::shared_ptr<const RowFile>> files) {
        const auto base = RowFiles::make(std::move(files), kVectorIds);
        RowTable out(kVectors);
        out.reset(base, base->live());
        return out;
    }

  private:
    std::shared_ptr<storage::Blob> finish(storage::BlobWriter& out) {
        const auto identity = out.finish();
        EXPECT_TRUE(identity.ok());
        return blobs_->open(*identity, storage::BlobKind::rows, storage::Placement::pinned).value();
    }
    std::unique_ptr<storage::BlobStore> blobs_ = storage::blobs::make_memory_blob_store();
    uint64_t last_ = 0;
};

TEST_F(RowFileTest, gives_back_the_rows) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        RowTable table(kVectors);
        const uint32_t range = seed % 2 == 0 ? 100 : 10000;
        change_rows(table, random, range, 2000);
        const auto file = RowFile::open(write(table, all_chunks(table)));
        ASSERT_TRUE(file.ok());
        expect_equal(table_over({*file}), table);
        // Changes of a table that is based on a file go to the overlay.
        RowTable over = table_over({*file});
        change_rows(over, random, range, 200);
        EXPECT_LE(over.overlay().size(), 200u);
    }
}

TEST_F(RowFileTest, an_empty_table_is_a_file) {
    const RowTable table(kVectors);
    const auto file = RowFile::open(write(table, {}));
    ASSERT_TRUE(file.ok());
    expect_equal(table_over({*file}), table);
}

TEST_F(RowFileTest, the_newest_file_that_has_a_chunk_wins) {
    for (uint64_t seed = 1; seed <= 6; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        RowTable table(kVectors);
        change_rows(table, random, 20000, 3000);
        std::vector<std::shared_ptr<const RowFile>> files;
        files.push_back(RowFile::open(write(table, all_chunks(table))).value());
        for (int round = 0; round < 4; ++round) {
            RowTable next = table_over(files);
            change_rows(next, random, 25000, 3);
            std::vector<uint32_t> changed;
            next.overlay().for_each([&](uint32_t leaf, const std::shared_ptr<const RowLeaf>&) {
                const uint32_t chunk = leaf / (kRowChunk / RowLeaf::kRows);
                if (changed.empty() || changed.back() != chunk) changed.push_back(chunk);
            });
            files.push_back(RowFile::open(write(next, changed)).value());
            ASSERT_EQ(files.back()->chunks().size(), changed.size());
            expect_equal(table_over(files), next);
        }
    }
}

// Numbers of all sizes, so that some fit into the columns of the old chunk, and others do not.
TEST_F(RowFileTest, copied_chunks_get_the_changes_of_their_rows) {
    std::mt19937_64 random(1);
    const auto number = [&random] {
        return static_cast<uint32_t>(random() >> (random() % 8 == 0 ? 32 + random() % 32 : 56));
    };
    RowTable table(kVectors);
    for (uint32_t row = 0; row < 4500; ++row)
        table.insert(row, payload::PointId::uuid_of_halves(1, row, 0), 1);
    for (int round = 0; round < 120; ++round) {
        const uint64_t edit = base::next_writer();
        const auto row = static_cast<uint32_t>(random() % 4600);
        if (const uint64_t kind = random() % 8; kind < 3 || !table.alive(row)) {
            if (table.alive(row)) table.remove(row, edit);
            if (kind == 0) continue;
            table.insert(row, payload::PointId::uuid_of_halves(kind, row, random() % 2), edit);
        }
        table.set_version(row, number(), edit);
        table.set_payload_version(row, number(), edit);
        table.set_location(row, random() % kVectors,
                           random() % 4 == 0 ? Location() : Location{1 + number() / 2, number()},
                           edit);
        const RowTable next = table_over({RowFile::open(write(table, all_chunks(table))).value()});
        ASSERT_NO_FATAL_FAILURE(expect_equal(next, table)) << round;
        table = next;
    }
}

TEST_F(RowFileTest, dead_rows_take_no_room) {
    RowTable table(kVectors);
    const uint64_t edit = base::next_writer();
    for (const uint32_t row : {3u, 70u, 50'000u, 99'999u}) {
        table.insert(row, payload::PointId::number(row), edit);
    }
    const auto full = RowFile::open(write(table, all_chunks(table))).value();
    EXPECT_LT(full->bytes(), 400'000u);  // 5.6 MB if deleted rows took space
    expect_equal(table_over({full}), table);
    // A chunk without points must still replace the older version of the chunk.
    RowTable next = table_over({full});
    next.remove(50'000, base::next_writer());
    const auto changed = RowFile::open(write(next, {50'000 / kRowChunk})).value();
    EXPECT_LT(changed->bytes(), 100u);
    expect_equal(table_over({full, changed}), next);
}

TEST_F(RowFileTest, regular_rows_take_few_bytes) {
    for (const uint64_t first : {uint64_t{0}, uint64_t{1} << 40, UINT64_MAX - 5000}) {
        RowTable table(kVectors);
        const uint64_t edit = base::next_writer();
        for (uint32_t row = 0; row < 20'000; ++row) {
            table.insert(row, payload::PointId::number(first + row), edit);
            table.set_version(row, 1'000'000 + row / 100, edit);
            table.set_payload_version(row, 1'000'000 + row / 100, edit);
            table.set_location(row, 1, {7 + row / 15'000, row % 15'000}, edit);
        }
        const auto file = RowFile::open(write(table, all_chunks(table))).value();
        EXPECT_LT(file->bytes(), 20'000u * 5);
        RowTable over = table_over({file});
        expect_equal(over, table);
        over.remove(70, base::next_writer());
        EXPECT_EQ(over.run_length(3, 1), 61u);
        EXPECT_EQ(over.run_length(69, 1), 1u);
        EXPECT_EQ(over.run_length(14'999, 1), 1u);
    }
}

TEST_F(RowFileTest, equal_tables_have_equal_bytes) {
    std::string first;
    for (int round = 0; round < 2; ++round) {
        std::mt19937_64 random(3);
        RowTable table(kVectors);
        change_rows(table, random, 500, 500);
        const std::string bytes = content_of(*write(table, all_chunks(table)));
        if (round == 0) first = bytes;
        EXPECT_EQ(bytes, first);
    }
}

// A collection can have other vectors than at the time of the flush.
TEST_F(RowFileTest, finds_locations_by_the_ids_of_vectors) {
    RowTable table(kVectors);
    const uint64_t edit = base::next_writer();
    table.insert(5, payload::PointId::number(1), edit);
    table.set_location(5, 0, {2, 20}, edit);
    table.set_location(5, 1, {3, 30}, edit);
    const auto file = RowFile::open(write(table, {0}));
    ASSERT_TRUE(file.ok());
    const auto now = RowFiles::make({*file}, {8, 9, 3});
    EXPECT_EQ(now->location(5, 0), (Location{3, 30}));
    EXPECT_EQ(now->location(5, 1), Location());
    EXPECT_EQ(now->location(5, 2), (Location{2, 20}));
    RowLeaf leaf(3);
    now->fill(0, leaf);
    EXPECT_EQ(leaf.locations[5 * 3 + 0], (Location{3, 30}));
    EXPECT_EQ(leaf.locations[5 * 3 + 1], Location());
}

// Returns three rows whose ids are a number, a string and a UUID.
RowTable small_table() {
    RowTable table(kVectors);
    const uint64_t edit = base::next_writer();
    table.insert(0, payload::PointId::number(7), edit);
    table.insert(1, payload::PointId::from_text("ash tree").value(), edit);
    table.insert(2, payload::PointId::uuid({1, 2, 3}), edit);
    return table;
}

// Offsets in the file of small_table() in format version 1, and the size of a record.
constexpr size_t kDirectory = 32, kRecords = 56, kRecord = 56, kStrings = kRecords + 3 * kRecord;

std::string small_file_of_version_1() {
    std::string out = "GRW1";
    for (const uint32_t number : {1u, kVectors, 3u, 3u, 1u, 3u, 8u, 0u, 3u, 56u, 0u, 8u, 0u}) {
        base::append_le(out, number);
    }
    for (const auto& [start, high] :
         {std::pair<uint64_t, uint64_t>(1, 7), {0x803, 0}, {2, 0x0102030000000000}}) {
        for (const uint64_t number : {start, high}) base::append_le(out, number);
        out.append(kRecord - 16, '\0');
    }
    return out + "ash tree";
}

TEST_F(RowFileTest, reads_format_version_1) {
    std::string content = small_file_of_version_1();
    RowTable table = small_table();
    const uint64_t edit = base::next_writer();
    char* const last = &content[kStrings - kRecord];
    base::store_le(last + 24, uint64_t{5} << 40);
    table.set_version(2, uint64_t{5} << 40, edit);
    base::store_le(last + 32, uint64_t{4});
    table.set_payload_version(2, 4, edit);
    base::store_le(last + 48, uint64_t{70'000} << 32 | 9);
    table.set_location(2, 1, {9, 70'000}, edit);
    expect_equal(table_over({RowFile::open(write_raw(content)).value()}), table);
}

TEST_F(RowFileTest, refuses_files_that_were_cut) {
    for (const auto& content :
         {content_of(*write(small_table(), {0})), small_file_of_version_1()}) {
        for (size_t size = 0; size < content.find("ash tree") + 8; ++size) {
            EXPECT_EQ(RowFile::open(write_raw(content.substr(0, size))).status().code(),
                      Code::corrupt)
                << size;
        }
    }
}

TEST_F(RowFileTest, refuses_ids_that_are_none) {
    const std::string content = small_file_of_version_1();
    ASSERT_EQ(content.substr(kStrings, 8), "ash tree");
    const auto code_of = [&](const auto& change) {
        std::string damaged = content;
        change(damaged);
        return RowFile::open(write_raw(damaged)).status().code();
    };
    EXPECT_EQ(code_of([](std::string&) {}), Code::ok);
    EXPECT_EQ(code_of([](std::string& s) { s[kRecords] = 5; }), Code::corrupt);
    EXPECT_EQ(code_of([](std::string& s) { s[kStrings] = '\xff'; }), Code::corrupt);
    EXPECT_EQ(code_of([](std::string& s) { s[kRecords + kRecord + 1] = 0; }), Code::corrupt);
    EXPECT_EQ(code_of([](std::string& s) { s[kRecords + kRecord + 1] = 9; }), Code::corrupt);
    EXPECT_EQ(code_of([](std::string& s) { s[kRecords + kRecord + 4] = 1; }), Code::corrupt);
    EXPECT_EQ(code_of([](std::string& s) { s[kRecords + kRecord + 7] = '\xff'; }), Code::corrupt);
}

// Changes each byte in several ways: the file is rejected, or all its rows can be read.
TEST_F(RowFileTest, stands_hostile_bytes) {
    const std::string content = content_of(*write(small_table(), {0}));
    size_t refused = 0;
    for (size_t at = 0; at < content.size(); ++at) {
        for (const int change : {1, 2, 4, 0x80, 0xff}) {
            std::string damaged = content;
            damaged[at] = static_cast<char>(damaged[at] ^ change);
            const auto file = RowFile::open(write_raw(damaged));
            if (!file.ok()) {
                ASSERT_EQ(file.status().code(), Code::corrupt) << at;
                ++refused;
                continue;
            }
            const RowTable table = table_over({*file});
            for (uint32_t row = 0; row < 4; ++row) {
                if (!table.alive(row)) continue;
                std::string key;
                table.id(row).append_key(key);
                ASSERT_TRUE(payload::PointId::from_key(key).ok()) << at;
            }
            ASSERT_GE(table.leaf(0).locations.size(), 64u);
        }
    }
    EXPECT_GT(refused, 200u);
}

TEST_F(RowFileTest, refuses_chunks_that_lie) {
    const std::string content = content_of(*write(small_table(), {0}));
    const auto code_of = [&](size_t field, auto value) {
        std::string damaged = content;
        base::store_le(damaged.data() + field, value);
        return RowFile::open(write_raw(damaged)).status().code();
    };
    EXPECT_EQ(code_of(20, uint32_t{2}), Code::corrupt);  // chunks
    EXPECT_EQ(code_of(20, UINT32_MAX), Code::corrupt);
    EXPECT_EQ(code_of(16, uint32_t{4}), Code::corrupt);          // live
    EXPECT_EQ(code_of(kDirectory, uint32_t{1}), Code::corrupt);  // number
    EXPECT_EQ(code_of(kDirectory, UINT32_MAX), Code::corrupt);
    EXPECT_EQ(code_of(kDirectory + 4, uint32_t{4}), Code::corrupt);  // rows
    EXPECT_EQ(code_of(kDirectory + 4, kRowChunk + 1), Code::corrupt);
    EXPECT_EQ(code_of(kDirectory + 8, uint64_t{57 * 3 + 100}), Code::corrupt);  // offset
    EXPECT_EQ(code_of(kDirectory + 8, UINT64_MAX), Code::corrupt);
    EXPECT_EQ(code_of(kDirectory + 8, UINT64_MAX - 100), Code::corrupt);
    EXPECT_EQ(code_of(kDirectory + 16, UINT32_MAX), Code::corrupt);  // strings
}

}  // namespace
}  // namespace grape::engine::snapshot
