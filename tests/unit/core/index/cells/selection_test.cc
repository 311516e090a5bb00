// Builds cells of vectors of many shapes, and compares the searches of selected rows
// with exact ones.
#include <numeric>
#include <set>

#include "core/index/cells/cell_builder.h"
#include "core/index/cells/lowest.h"
#include "core/index/cells/selection.h"
#include "tests/unit/core/index/graph/graph_fixture.h"

namespace grape::index::cells {
namespace {

using graph::graph_shape;
using graph::make_vectors;
using vector::Datatype;
using vector::Distance;

class Selected final : public RowTest {
  public:
    explicit Selected(const field::RowBitset& rows) : rows_(rows) {}
    bool may_match(uint32_t row) const override { return rows_.test(row); }
    base::Result<bool> matches(uint32_t row) override { return row % 11 != 0; }
    uint64_t count_max() const override { return rows_.count(); }

  private:
    const field::RowBitset& rows_;
};

// One vector file. A vector's row is its position, and each version has 100 vectors.
class Listed {
  public:
    explicit Listed(graph::TestVectors all) : vectors(std::move(all)) {
        const VectorShape shape{3, vector::VectorKind::dense, flat.datatype, flat.dim};
        std::vector<VectorEntry> entries;
        for (uint32_t i = 0; i < count; ++i) entries.push_back({i, i / 100 + 1});
        const auto out = create();
        const auto location = write_section(*out, shape, entries, {}, [&](uint32_t i) {
            return base::Result(base::Bytes(vectors.at(i), shape.row_bytes()));
        });
        segment = {*VectorFile::open(finish(*out), *location, shape, 1), count, {}};
    }

    std::unique_ptr<storage::BlobWriter> create() {
        return blobs_->create(++last_file_, storage::BlobKind::graph).value();
    }
    std::shared_ptr<storage::Blob> finish(storage::BlobWriter& out) {
        return *blobs_->open(*out.finish(), storage::BlobKind::graph, storage::Placement::pinned);
    }
    // Appends a file for the rows [first, end), as tenants of `tenant_rows` each.
    void append(uint32_t first, uint32_t end, uint64_t version, uint32_t tenant_rows = UINT32_MAX,
                uint32_t threads = 1) {
        std::vector<uint32_t> rows(end - first);
        std::iota(rows.begin(), rows.end(), first);
        const auto out = create();
        CellBuilder builder(flat, false, find_, {64u << 20, [threads] { return threads; }});
        CellWriter writer = builder.writer(*out);
        for (std::span<const uint32_t> rest = rows; !rest.empty();) {
            const size_t size = std::min<size_t>(tenant_rows, rest.size());
            EXPECT_TRUE(builder.add_tenant(writer, rest.first(size), 256).ok());
            rest = rest.subspan(size);
        }
        EXPECT_TRUE(builder.end_tenants(writer).ok() &&
                    writer.finish(3, {.field = 0, .version = version}).ok());
        std::vector<CellSet::Part> parts(lists.parts().begin(), lists.parts().end());
        parts.push_back({*CellFile::open(finish(*out), 3, flat)});
        lists = *CellSet::of(std::move(parts), std::span(&segment, 1), count);
    }
    void remove(uint32_t row) {
        const uint64_t writer = base::next_writer();
        segment.mark_deleted(row, writer);
        EXPECT_TRUE(lists.mark_deleted(segment, row, writer).ok());
    }
    field::RowBitset each(uint32_t step) const {
        field::RowBitset rows(count);
        for (uint32_t row = 0; row < count; row += step) {
            if (!segment.deleted.test(row)) rows.set(row);
        }
        return rows;
    }
    // The share of the exact results that searches find.
    double recall(const field::RowBitset& rows, float wanted = 0.99F, size_t results = 10) {
        const std::vector<uint32_t> listed = rows.list(rows.count());
        field::RowBitset known = rows;
        std::vector<uint32_t> unlisted;
        for (const uint32_t row : listed) {
            if (lists.home_of(row) != CellSet::no_home) continue;
            unlisted.push_back(row);
            known.clear(row);
        }
        Selected test(known);
        size_t found = 0, all = 0;
        for (const std::vector<float>& values : vectors.queries) {
            std::vector<uint8_t> query(flat.dim * vector::query_element_bytes(flat.datatype));
            vector::encode_query(values, flat.datatype, flat.distance, query.data());
            TopK exact(results, order_);
            const FlatQuery scan{query.data(), &exact, &test};
            EXPECT_TRUE(flat_search(std::span(&segment, 1), flat, std::span(&scan, 1)).ok());
            const std::vector<Candidate> truth = exact.take();
            EXPECT_EQ(lists.unlisted(rows), unlisted);
            for (const bool asks_cache : {false, true}) {
                auto homes = asks_cache ? lists.cached_homes(rows, cache) : nullptr;
                if (homes == nullptr)
                    homes = std::make_shared<field::RowBitset>(lists.homes_of(listed));
                Selection search(lists, homes);
                TopK top(results, order_);
                EXPECT_TRUE(search.run({query.data(), &top, &test}, find_, wanted, results).ok());
                EXPECT_EQ(top.size(), truth.size());
                std::set<uint32_t> seen;
                for (const Candidate& each : top.take()) {
                    EXPECT_TRUE(known.test(each.row) && seen.insert(each.row).second);
                    found += each.key <= truth.back().key ? 1 : 0;
                }
                all += truth.size();
            }
        }
        return static_cast<double>(found) / static_cast<double>(all);
    }

    const graph::TestVectors vectors;
    const uint32_t count = static_cast<uint32_t>(vectors.count());
    const FlatShape flat{vectors.shape.datatype, vectors.shape.distance, vectors.shape.dim};
    SegmentView segment;
    CellSet lists;
    field::BitsetCache cache{1u << 20};

  private:
    const std::unique_ptr<storage::BlobStore> blobs_ = storage::blobs::make_memory_blob_store();
    uint64_t last_file_ = 0;
    const RowNumbers order_;
    const FindPlace find_ = [this](const Estimate& entry) {
        const bool is_gone = entry.item >= count || segment.deleted.test(entry.item);
        return is_gone ? Place() : Place{segment.data.get(), entry.item, entry.item};
    };
};

TEST(Selection, reaches_its_recall_with_every_distance_type_and_filter) {
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        for (const auto& [dim, datatype] :
             {std::pair(3u, Datatype::f32), {50, Datatype::u8}, {260, Datatype::f16}}) {
            Listed world(make_vectors(graph_shape(dim, distance, datatype), 3000, dim, 8));
            world.append(0, 3000, 30);
            for (const uint32_t step : {1u, 7u, 400u}) {
                EXPECT_GE(world.recall(world.each(step)), 0.97)
                    << dim << " " << static_cast<int>(distance) << " " << step;
            }
            EXPECT_GE(world.recall(world.each(2), 0.99F, 100), 0.98) << dim;
        }
    }
}

TEST(Selection, reaches_its_recall_in_a_region_that_the_queries_lie_outside_of) {
    constexpr uint32_t kDim = 24, kCount = 40'000;
    graph::TestVectors vectors = make_vectors(graph_shape(kDim), kCount, 1, 60);
    std::mt19937_64 random(1);
    const auto draw = [&] { return graph::clumped(random, std::vector<float>(kDim), 1); };
    field::RowBitset region(kCount);
    for (uint32_t row = 0; row < kCount; ++row) {
        const std::vector<float> values = draw();
        vector::encode(values, Datatype::f32, Distance::euclid,
                       &vectors.stored[size_t{row} * kDim * 4]);
        if (values[0] > 0.8F) region.set(row);
    }
    for (std::vector<float>& query : vectors.queries) (query = draw())[0] = -2;
    Listed world(std::move(vectors));
    world.append(0, kCount, kCount);
    for (const float wanted : {0.9F, 0.95F, 0.98F, 0.99F}) {
        EXPECT_GE(world.recall(region, wanted), wanted - (1 - wanted) / 4);
    }
}

TEST(Cells, use_the_newest_entry_of_each_current_vector) {
    Listed world(make_vectors(graph_shape(24, Distance::euclid), 3000, 1, 8));
    world.append(0, 2000, 15, 300);  // the rows from 1,500 on have changed since
    EXPECT_EQ(world.lists.current({&world.segment, 1}), 1500u);
    world.append(1000, 2500, 30, 70);
    EXPECT_EQ(world.lists.parts()[0].listed, 1000u);
    for (uint32_t row = 0; row < 3000; row += 5) world.remove(row);
    EXPECT_EQ(world.lists.current({&world.segment, 1}), 2000u);
    EXPECT_TRUE(world.lists.verify(std::span(&world.segment, 1), world.count).ok());
    for (const uint32_t step : {1u, 3u}) EXPECT_GE(world.recall(world.each(step)), 0.97);

    world.segment.mark_deleted(1, base::next_writer());
    EXPECT_EQ(world.lists.verify(std::span(&world.segment, 1), world.count).code(),
              base::Code::corrupt);
}

TEST(Cells, cache_the_homes_of_rows_that_repeat_until_these_or_the_files_change) {
    Listed world(make_vectors(graph_shape(8, Distance::euclid), 3000, 1, 2));
    field::RowBitset rows = world.each(3);
    const auto expect_new_entries = [&] {
        EXPECT_EQ(world.lists.cached_homes(rows, world.cache), nullptr);
        const auto entries = world.lists.cached_homes(rows, world.cache);
        ASSERT_NE(entries, nullptr);
        EXPECT_TRUE(*entries == world.lists.homes_of(rows.list(rows.count())));
        EXPECT_EQ(world.lists.cached_homes(rows, world.cache), entries);
    };
    world.append(0, 2000, 20);
    expect_new_entries();
    rows.set(2500);  // it is not listed
    EXPECT_NE(world.lists.cached_homes(rows, world.cache), nullptr);
    rows.set(1);
    expect_new_entries();
    world.remove(6);
    expect_new_entries();
    world.append(1000, 2000, 30);
    expect_new_entries();
}

TEST(Cells, select_the_lowest_values_like_a_sort) {
    std::mt19937_64 random(4);
    for (size_t round = 0; round < 2000; ++round) {
        // Few different values, a wide range, and the ends of the range.
        const uint64_t range = std::array<uint64_t, 3>{5, 1000, uint64_t{1} << 32}[round % 3];
        std::vector<uint64_t> keys(random() % 300);
        for (uint64_t& key : keys) key = random() % range << 32 | random() % 50;
        if (round % 7 == 0) keys.insert(keys.end(), {0, UINT64_MAX});
        const size_t count = random() % (keys.size() + 1);
        std::vector<uint64_t> wanted = keys;
        std::ranges::sort(wanted);
        move_lowest_to_front(std::span(keys), count, std::identity());
        std::ranges::sort(std::span(keys).first(count));
        std::ranges::sort(std::span(keys).subspan(count));
        ASSERT_EQ(keys, wanted) << round;
    }
}

TEST(Cells, do_not_depend_on_the_threads_of_their_build) {
    std::set<std::string> contents;
    for (const uint32_t threads : {1u, 3u}) {
        Listed world(make_vectors(graph_shape(24, Distance::cosine), 2000, 1, 2));
        world.append(0, 2000, 20, UINT32_MAX, threads);
        const storage::Blob& blob = world.lists.parts()[0].file->blob();
        contents.emplace(base::as_text(blob.read(0, blob.content_bytes())->bytes()));
    }
    EXPECT_EQ(contents.size(), 1u);
}

TEST(Cells, tell_the_indexes_of_earlier_versions_from_damage) {
    Listed world(make_vectors(graph_shape(4, Distance::dot), 10, 1, 3));
    for (const auto& [magic, code] : {std::pair("GTN1", base::Code::unsupported),
                                      {"GPT1", base::Code::unsupported},
                                      {"GLS1", base::Code::unsupported},
                                      {"GCL1", base::Code::unsupported},
                                      {"GTN2", base::Code::corrupt}}) {
        const auto out = world.create();
        ASSERT_TRUE(out->append(base::as_bytes(magic + std::string(60, '\0'))).ok());
        EXPECT_EQ(CellFile::open(world.finish(*out), 3, world.flat).status().code(), code);
    }
}

}  // namespace
}  // namespace grape::index::cells
