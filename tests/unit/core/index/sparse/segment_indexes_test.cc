// The indexes of the segments of a shard, as searches share them.
#include "core/index/sparse/segment_indexes.h"

#include "core/index/sparse/sparse_writer.h"
#include "storage/blobs/blob_store.h"
#include "tests/unit/core/index/sparse/sparse_fixture.h"

namespace grape::index::sparse {
namespace {

// Writes a file with one vector and its index, which lists it under `listed_at`.
std::shared_ptr<VectorFile> write_file(storage::BlobStore& blobs, uint32_t listed_at = 3) {
    TestSource source;
    source.vectors.push_back({{3}, {2.0F}});
    std::vector<uint8_t> stored(vector::sparse_bytes(1));
    vector::encode_sparse(source.vectors.front().view(), stored.data());
    source.vectors.front() = {{listed_at}, {2.0F}};
    const VectorEntry entry{5, 1};
    const auto writer = blobs.create(1, storage::BlobKind::vectors);
    const auto section = write_section(
        **writer, kSparseShape, std::span(&entry, 1), {},
        [&](uint32_t) { return base::Result<base::Bytes>(stored); },
        {.write_index = [&](storage::BlobWriter& out) -> base::Result<SectionLocation> {
            GRAPE_ASSIGN(const SparseLocation at, write_sparse_section(out, 0, source, 0, 1));
            return SectionLocation{at.offset, at.length};
        }});
    const auto identity = (*writer)->finish();
    auto blob = blobs.open(*identity, storage::BlobKind::vectors, storage::Placement::cached);
    return *VectorFile::open(std::move(*blob), *section, kSparseShape, 1);
}

TEST(SegmentIndexes, do_not_keep_a_file_that_was_replaced) {
    const auto blobs = storage::blobs::make_memory_blob_store();
    std::shared_ptr<VectorFile> file = write_file(*blobs);
    const std::weak_ptr<storage::Blob> blob = file->shared_blob();
    SegmentIndexes indexes;
    {
        const SegmentView segment{file, 1, {}};
        const uint32_t index = 3;
        uint64_t count = 0;
        ASSERT_TRUE(
            indexes
                .count_vectors(std::span(&segment, 1), std::span(&index, 1), std::span(&count, 1))
                .ok());
        EXPECT_EQ(count, 1u);
    }
    EXPECT_GT(indexes.heap_bytes(), sizeof(SegmentIndexes));
    file.reset();
    EXPECT_TRUE(blob.expired());
    EXPECT_GT(indexes.heap_bytes(), 0u);
}

TEST(SegmentIndexes, verification_finds_an_index_of_other_vectors) {
    const auto blobs = storage::blobs::make_memory_blob_store(),
               others = storage::blobs::make_memory_blob_store();
    EXPECT_TRUE(verify_index(*write_file(*blobs)).ok());
    EXPECT_EQ(verify_index(*write_file(*others, 4)).code(), base::Code::corrupt);
}

}  // namespace
}  // namespace grape::index::sparse
