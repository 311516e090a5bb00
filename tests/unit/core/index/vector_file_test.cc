// Vector sections in files: round trips and damaged sections.
#include "core/index/vector_file.h"

#include "core/base/bytes.h"
#include "tests/unit/core/index/index_fixture.h"

namespace grape::index {
namespace {

std::vector<TestEntry> random_entries(std::mt19937_64& random, uint32_t count, uint32_t dim) {
    std::vector<TestEntry> out;
    for (uint32_t i = 0; i < count; ++i) {
        out.push_back({{static_cast<uint32_t>(random()), random()}, small_vector(random, dim)});
    }
    return out;
}

std::string content_of(const storage::Blob& blob) {
    const auto view = blob.read(0, blob.content_bytes());
    EXPECT_TRUE(view.ok());
    return std::string(base::as_text(view->bytes()));
}

Code open_code(std::shared_ptr<storage::Blob> blob, SectionLocation location,
               const VectorShape& shape) {
    return VectorFile::open(std::move(blob), location, shape, 1).status().code();
}

TEST(VectorFile, gives_back_what_was_written) {
    for (const uint64_t seed : {1u, 2u, 3u, 4u, 5u, 6u}) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        const auto dim = static_cast<uint32_t>(1 + random() % 20);
        const auto count = static_cast<uint32_t>(random() % 300);
        const std::vector<TestEntry> entries = random_entries(random, count, dim);
        std::vector<VectorEntry> absent(random() % 5);
        for (VectorEntry& each : absent) each = {static_cast<uint32_t>(random()), random()};
        TestFiles files;
        const auto file = files.open(files.write(f32_shape(dim), entries, absent, random() % 200),
                                     f32_shape(dim), 17);
        EXPECT_EQ(file->id(), 17u);
        EXPECT_EQ(file->count(), count);
        EXPECT_TRUE(file->in_file());
        std::vector<VectorEntry> columns(count);
        std::vector<uint32_t> rows(count);
        ASSERT_TRUE(file->entries(0, columns).ok());
        ASSERT_TRUE(file->rows(0, rows).ok());
        for (uint32_t i = 0; i < count; ++i) {
            ASSERT_EQ(columns[i].row, entries[i].entry.row);
            ASSERT_EQ(rows[i], entries[i].entry.row);
            ASSERT_EQ(columns[i].version, entries[i].entry.version);
            ASSERT_EQ(floats_at(file->block(i, 1)->vectors, dim), entries[i].values);
        }
        const auto found = file->tombstones();
        ASSERT_TRUE(found.ok());
        ASSERT_EQ(found->size(), absent.size());
        for (size_t i = 0; i < absent.size(); ++i) {
            EXPECT_EQ((*found)[i].row, absent[i].row);
            EXPECT_EQ((*found)[i].version, absent[i].version);
        }
    }
}

TEST(VectorFile, a_block_is_as_long_as_asked_up_to_the_end) {
    std::mt19937_64 random(7);
    TestFiles files;
    const auto file =
        files.open(files.write(f32_shape(4), random_entries(random, 100, 4)), f32_shape(4), 1);
    EXPECT_EQ(file->block(0, 30)->count, 30u);
    EXPECT_EQ(file->block(90, 30)->count, 10u);
    EXPECT_EQ(file->block(90, 30)->first, 90u);
}

TEST(VectorFile, a_section_is_aligned_and_found_behind_others) {
    std::mt19937_64 random(8);
    TestFiles files;
    const auto section = files.write(f32_shape(4), random_entries(random, 3, 4), {}, 100);
    EXPECT_EQ(section.location.offset, 128u);
    EXPECT_EQ(section.location.length, section.blob->content_bytes() - 128);
}

TEST(VectorFile, the_same_vectors_give_the_same_bytes) {
    std::string first;
    for (int round = 0; round < 2; ++round) {
        std::mt19937_64 random(9);
        TestFiles files;
        const auto section = files.write(f32_shape(5), random_entries(random, 40, 5), {{3, 4}});
        const std::string content = content_of(*section.blob);
        if (round == 0) first = content;
        EXPECT_EQ(content, first);
    }
}

TEST(VectorFile, refuses_a_section_of_another_shape) {
    std::mt19937_64 random(10);
    TestFiles files;
    const auto section = files.write(f32_shape(4, 2), random_entries(random, 10, 4));
    EXPECT_EQ(open_code(section.blob, section.location, f32_shape(4, 2)), Code::ok);
    EXPECT_EQ(open_code(section.blob, section.location, f32_shape(4, 3)), Code::corrupt);
    EXPECT_EQ(open_code(section.blob, section.location, f32_shape(5, 2)), Code::corrupt);
    const VectorShape halves{2, vector::VectorKind::dense, vector::Datatype::f16, 8};
    EXPECT_EQ(open_code(section.blob, section.location, halves), Code::corrupt);
    const VectorShape multi{2, vector::VectorKind::multi, vector::Datatype::f32, 4};
    EXPECT_EQ(open_code(section.blob, section.location, multi), Code::corrupt);
}

TEST(VectorFile, refuses_a_place_that_does_not_fit) {
    std::mt19937_64 random(11);
    TestFiles files;
    const auto section = files.write(f32_shape(4), random_entries(random, 10, 4), {}, 64);
    const auto [offset, length] = section.location;
    const SectionLocation wrong[] = {
        {offset, 0},          {offset, 63},         {offset, length - 1},
        {offset, length + 1}, {0, length},          {offset + 64, length},
        {UINT64_MAX, length}, {offset, UINT64_MAX}, {1ull << 62, length}};
    for (const SectionLocation& location : wrong) {
        EXPECT_NE(open_code(section.blob, location, f32_shape(4)), Code::ok)
            << location.offset << " " << location.length;
    }
}

// A truncated file must be detected when it is opened, not during a search.
TEST(VectorFile, refuses_a_section_that_leaves_the_file) {
    std::mt19937_64 random(12);
    TestFiles files;
    const auto section = files.write(f32_shape(4), random_entries(random, 10, 4));
    const std::string content = content_of(*section.blob);
    for (size_t size = 0; size < content.size(); ++size) {
        EXPECT_EQ(
            open_code(files.write_raw(content.substr(0, size)), section.location, f32_shape(4)),
            Code::corrupt)
            << size;
    }
}

// Damaged footers must be refused.
TEST(VectorFile, refuses_hostile_footers) {
    std::mt19937_64 random(13);
    TestFiles files;
    for (const VectorShape& shape : {f32_shape(4), multi_shape(2)}) {
        const auto section = files.write(shape, random_entries(random, 10, 4), {{1, 2}});
        const std::string content = content_of(*section.blob);
        const size_t footer = content.size() - 64;
        for (size_t at = 0; at < 40; ++at) {
            for (const int change : {1, 0x80, 0xff}) {
                std::string damaged = content;
                damaged[footer + at] = static_cast<char>(damaged[footer + at] ^ change);
                const auto file =
                    VectorFile::open(files.write_raw(damaged), section.location, shape, 1);
                if (at == 28 && file.ok()) {
                    // One tombstone fewer: the last one looks like padding, so only the page
                    // checksum detects this.
                    EXPECT_TRUE((*file)->tombstones()->empty());
                    continue;
                }
                EXPECT_EQ(file.status().code(), Code::corrupt) << at;
            }
        }
        for (const uint64_t huge :
             {uint64_t{1} << 31, uint64_t{1} << 33, UINT64_MAX, UINT64_MAX / 4}) {
            std::string damaged = content;
            base::store_le(damaged.data() + footer + 32, huge);
            EXPECT_EQ(open_code(files.write_raw(damaged), section.location, shape), Code::corrupt);
        }
    }
}

TEST(VectorFile, refuses_a_wrong_mark_of_rounding) {
    std::mt19937_64 random(14);
    TestFiles files;
    const auto section = files.write(f32_shape(4), random_entries(random, 10, 4));
    for (const char mark : {'\1', '\2'}) {
        std::string damaged = content_of(*section.blob);
        damaged[damaged.size() - 8] = mark;
        EXPECT_EQ(open_code(files.write_raw(damaged), section.location, f32_shape(4)),
                  Code::corrupt);
    }
}

std::vector<TestEntry> multi_entries(std::mt19937_64& random, uint32_t count, uint32_t dim) {
    std::vector<TestEntry> out = random_entries(random, count, 0);
    for (TestEntry& each : out) {
        const auto vectors = static_cast<uint32_t>(1 + random() % (random() % 50 == 0 ? 9000 : 20));
        each.values = small_vector(random, dim * vectors);
    }
    return out;
}

TEST(VectorFile, keeps_vectors_of_any_size) {
    for (const uint64_t seed : {1u, 2u, 3u, 4u, 5u, 6u}) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        const auto dim = static_cast<uint32_t>(1 + random() % 5);
        const auto count = static_cast<uint32_t>(random() % 300);
        const std::vector<TestEntry> entries = multi_entries(random, count, dim);
        TestFiles files;
        const auto file = files.open(
            files.write(multi_shape(dim), entries, {{1, 2}}, random() % 99), multi_shape(dim), 17);
        uint64_t total = 0;
        for (const TestEntry& each : entries) total += each.values.size() * 4;
        EXPECT_EQ(file->stored_bytes(count), total);
        EXPECT_EQ(file->row_bytes(), kAnySize);
        EXPECT_EQ(file->tombstones()->size(), 1u);
        for (uint32_t first = 0; first < count;) {
            const auto block = file->block(first, static_cast<uint32_t>(1 + random() % 100));
            ASSERT_TRUE(block.ok());
            ASSERT_GE(block->count, 1u);
            uint64_t block_bytes = 0;
            for (uint32_t i = first; i < first + block->count; ++i) {
                ASSERT_EQ(base::as_text(block->at(i)), base::as_text(bytes_of(entries[i].values)));
                block_bytes += block->at(i).size();
            }
            EXPECT_TRUE(block->count == 1 || block_bytes <= kBlockBytes);
            first += block->count;
        }
    }
}

// The page checksums protect against damage, but not against a file that was made to harm the
// reader.
TEST(VectorFile, reports_hostile_ends_of_vectors) {
    std::mt19937_64 random(14);
    TestFiles files;
    const auto section = files.write(multi_shape(2), random_entries(random, 10, 4));
    const std::string content = content_of(*section.blob);
    const size_t ends = content.size() - 64 - 10 * 8;
    for (const uint64_t end : {uint64_t{0}, uint64_t{4}, uint64_t{84}, uint64_t{161}, uint64_t{168},
                               uint64_t{1} << 40, UINT64_MAX}) {
        std::string damaged = content;
        base::store_le(damaged.data() + ends + 4 * 8, end);
        const auto file =
            files.open({files.write_raw(damaged), section.location}, multi_shape(2), 1);
        EXPECT_TRUE(file->block(3, 1).ok());
        EXPECT_EQ(file->block(4, 1).status().code(), Code::corrupt) << end;
        const auto next = file->block(5, 1);
        EXPECT_TRUE(!next.ok() || next->at(5).size() % 8 == 0) << end;
        EXPECT_EQ(file->block(0, 10).status().code(), Code::corrupt) << end;
        EXPECT_TRUE(file->block(6, 4).ok());
    }
    // Vector 5 has a valid size, but would not be aligned.
    std::string damaged = content;
    base::store_le(damaged.data() + ends + 4 * 8, uint64_t{82});
    base::store_le(damaged.data() + ends + 5 * 8, uint64_t{98});
    const auto file = files.open({files.write_raw(damaged), section.location}, multi_shape(2), 1);
    EXPECT_EQ(file->block(5, 1).status().code(), Code::corrupt);
}

}  // namespace
}  // namespace grape::index
