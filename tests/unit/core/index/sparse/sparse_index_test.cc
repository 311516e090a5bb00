// Sections of sparse indexes: format, damaged bytes, and verification.
#include "core/index/sparse/sparse_index.h"

#include "tests/support/format_page.h"
#include "tests/unit/core/index/sparse/sparse_fixture.h"
#include "tests/unit/source_root.h"

namespace grape::index::sparse {
namespace {

TestSource example() {
    TestSource source;
    source.vectors = {to_vector({{3, 0.5F}, {70000, 2.0F}}), to_vector({}),
                      to_vector({{3, 3.0F}, {70000, -1.0F}}), to_vector({{3, 1.0F}})};
    return source;
}

TEST(SparseIndex, format_page_shows_a_section) {
    SparseFiles files;
    const std::string page = source_root() + "/docs/formats/sparse_section.md";
    testing_support::expect_dump(page, "sparse section", files.write(example(), 2).content());
}

TEST(SparseIndex, an_empty_segment_has_an_empty_index) {
    SparseFiles files;
    const TestSource source;
    const TestSection section = files.write(source);
    const auto index = SparseIndex::open(section.blob, section.location, 0);
    ASSERT_TRUE(index.ok());
    EXPECT_TRUE((*index)->partitions().empty());
    EXPECT_TRUE((*index)->verify(source).ok());
}

TEST(SparseIndex, rejects_another_vector) {
    SparseFiles files;
    const TestSection section = files.write(example(), 2);
    EXPECT_TRUE(SparseIndex::open(section.blob, section.location, 2).ok());
    EXPECT_EQ(SparseIndex::open(section.blob, section.location, 1).status().code(), Code::corrupt);
}

TEST(SparseIndex, rejects_locations_outside_the_file) {
    SparseFiles files;
    const TestSection section = files.write(example(), 0, 64);
    const auto [offset, length] = section.location;
    const SparseLocation wrong[] = {
        {offset, 0},          {offset, 63},          {offset, length - 1},
        {offset, length + 1}, {offset - 64, length}, {0, length + 64},
        {UINT64_MAX, length}, {offset, UINT64_MAX},  {1ull << 62, length}};
    for (const SparseLocation& location : wrong) {
        EXPECT_EQ(SparseIndex::open(section.blob, location, 0).status().code(), Code::corrupt)
            << location.offset << " " << location.length;
    }
}

void expect_answer(const base::Status& status) {
    EXPECT_TRUE(status.ok() || status.code() == Code::corrupt) << status.to_string();
}

// Calls every read function. Each must succeed or return Code::corrupt.
void use(const SparseIndex& index, const TestSource& source) {
    const ChunkedBitset deleted;
    const SparseScope scope{source, static_cast<uint32_t>(source.vectors.size()), deleted};
    const TestVector query = to_vector({{0, 1.0F}, {1, 0.5F}, {3, -1.0F}, {UINT32_MAX, 2.0F}});
    DivisibleRows test(2);
    for (RowTest* const filter : {static_cast<RowTest*>(nullptr), static_cast<RowTest*>(&test)}) {
        const RowNumbers order;
        TopK top(3, order);
        SparseSearch search({query.view(), &top, filter});
        expect_answer(search.search(index, scope));
    }
    std::vector<uint64_t> counts(query.indices.size());
    expect_answer(index.count_vectors(scope, query.indices, counts));
    expect_answer(index.count_vectors({source, 5, deleted}, query.indices, counts));
}

// The blob store in memory has no checksums, so the index reads the damaged bytes.
TEST(SparseIndex, withstands_damaged_bytes) {
    std::mt19937_64 random(1);
    const TestSource source = random_source(random, {.vocabulary = 12, .length_max = 6}, 40);
    SparseFiles files;
    const TestSection section = files.write(source);
    const std::string content = section.content();
    size_t missed = 0;
    for (size_t at = 0; at < content.size(); ++at) {
        for (const int change : {1, 0x80, 0xff}) {
            std::string damaged = content;
            damaged[at] = static_cast<char>(damaged[at] ^ change);
            const auto index = SparseIndex::open(files.write_raw(damaged), section.location, 0);
            expect_answer(index.status());
            if (!index.ok()) continue;
            use(**index, source);
            const base::Status verified = (*index)->verify(source);
            expect_answer(verified);
            missed += verified.ok() ? 1 : 0;
        }
    }
    // Only the unused bytes of the footer are not compared.
    EXPECT_EQ(missed, 3 * (kFooterBytes - 20));
}

TEST(SparseIndex, rejects_truncated_files) {
    SparseFiles files;
    const TestSection section = files.write(example());
    const std::string content = section.content();
    for (size_t size = 0; size < content.size(); ++size) {
        const auto blob = files.write_raw(content.substr(0, size));
        EXPECT_EQ(SparseIndex::open(blob, section.location, 0).status().code(), Code::corrupt);
        const SparseLocation shorter{0, size};
        EXPECT_EQ(SparseIndex::open(blob, shorter, 0).status().code(), Code::corrupt);
    }
}

TEST(SparseIndex, verify_finds_changed_vectors) {
    std::mt19937_64 random(2);
    TestSource source = random_source(random, {}, 300);
    SparseFiles files;
    const TestSection section = files.write(source);
    const auto index = SparseIndex::open(section.blob, section.location, 0);
    ASSERT_TRUE(index.ok());
    EXPECT_TRUE((*index)->verify(source).ok());
    std::swap(source.vectors[17], source.vectors[200]);
    EXPECT_EQ((*index)->verify(source).code(), Code::corrupt);
}

// A long vector gets a partition of its own.
TEST(SparseIndex, limits_the_postings_of_a_partition) {
    TestSource source;
    TestVector vector;
    for (uint32_t i = 0; i < 900000; ++i) {
        vector.indices.push_back(i * 3);
        vector.values.push_back(static_cast<float>(i % 100));
    }
    source.vectors.assign(3, vector);
    SparseFiles files;
    const TestSection section = files.write(source);
    const auto index = SparseIndex::open(section.blob, section.location, 0);
    ASSERT_TRUE(index.ok());
    std::vector<uint32_t> sizes;
    for (const auto& partition : (*index)->partitions()) sizes.push_back(partition.shape.positions);
    EXPECT_EQ(sizes, (std::vector<uint32_t>{2, 1}));
    EXPECT_TRUE((*index)->verify(source).ok());
}

TEST(SparseIndex, idf) {
    EXPECT_FLOAT_EQ(idf(0, 0), 0.6931472F);
    EXPECT_FLOAT_EQ(idf(100, 0), 5.3082677F);
    EXPECT_FLOAT_EQ(idf(100, 100), 0.0049627893F);
}

}  // namespace
}  // namespace grape::index::sparse
