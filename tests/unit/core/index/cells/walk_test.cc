// Builds partitions of vectors of many shapes, and compares their searches with exact ones.
#include <ranges>
#include <set>

#include "core/base/cat.h"
#include "core/base/radix.h"
#include "core/index/cells/cell_builder.h"
#include "core/index/cells/walk_measure.h"
#include "tests/unit/core/index/graph/graph_fixture.h"

namespace grape::index::cells {
namespace {

using graph::graph_shape;
using graph::make_vectors;
using graph::TestVectors;
using vector::Datatype;
using vector::Distance;
using Index = std::shared_ptr<CellFile>;

class Rows final : public RowTest {
  public:
    explicit Rows(std::function<bool(uint32_t)> has) : has_(std::move(has)) {}
    bool may_match(uint32_t row) const override { return has_(row); }
    base::Result<bool> matches(uint32_t row) override { return row % 11 != 0; }
    uint64_t count_max() const override { return UINT64_MAX; }

  private:
    const std::function<bool(uint32_t)> has_;
};

// One vector file. A vector's row is its position, and each version has 100 vectors.
class World {
  public:
    explicit World(TestVectors all) : vectors(std::move(all)) {
        const auto count = static_cast<uint32_t>(vectors.count());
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
    // Adds the first `count` vectors in `slices` steps.
    void build(uint32_t slices = 1, CellUse use = CellUse::walks_with_copies, uint32_t count = 0) {
        if (count == 0) count = segment.length;
        CellBuilder builder(flat, false, find_, options);
        const CellPlan plan = *builder.plan(rows_in(0, count), 1, use);
        index = nullptr;
        for (uint32_t slice = 1; slice <= slices; ++slice)
            write(builder, plan, use, slice * count / slices);
        measure();
    }
    // Adds the other vectors.
    void extend() {
        CellBuilder builder(flat, false, find_, options);
        CellPlan plan{*index->read_centres(), index->facts().entries};
        EXPECT_TRUE(builder.split(plan, *index, rows_in(index->rows(), segment.length), 1).ok());
        write(builder, plan, index->facts().use, segment.length);
        measure();
    }
    std::string content() const {
        return std::string(
            base::as_text(index->blob().read(0, index->blob().content_bytes())->bytes()));
    }
    void delete_if(const std::function<bool(uint32_t)>& is_gone) {
        const uint64_t writer = base::next_writer();
        for (uint32_t i = 0; i < segment.length; ++i) {
            if (is_gone(i)) segment.mark_deleted(i, writer);
        }
    }
    // The share of the exact results that searches find.
    double recall(float wanted = kDefaultRecall, RowTest* test = nullptr, size_t results = 10) {
        size_t found = 0, all = 0;
        looked_up = 0;
        compared = 0;
        field::RowBitset passing(segment.length);
        for (uint32_t row = 0; test != nullptr && row < segment.length; ++row) {
            if (test->may_match(row)) passing.set(row);
        }
        WalkAim aim{.recall = wanted, .results = results};
        if (test != nullptr && tells_rows) {
            aim.passing = &passing;
            aim.share = static_cast<double>(passing.count()) / segment.length;
        }
        for (const std::vector<float>& values : vectors.queries) {
            std::vector<uint8_t> query(flat.dim * vector::query_element_bytes(flat.datatype));
            vector::encode_query(values, flat.datatype, flat.distance, query.data());
            TopK exact(results, order_), top(results, order_);
            const FlatQuery scan{query.data(), &exact, test};
            EXPECT_TRUE(flat_search(std::span(&segment, 1), flat, std::span(&scan, 1)).ok());
            compared += walk(*index, {query.data(), &top, test}, find_, aim).value().compared;
            EXPECT_EQ(top.size(), exact.size());
            const std::vector<Candidate> truth = exact.take();
            std::set<uint32_t> rows;
            for (const Candidate& each : top.take()) {
                EXPECT_TRUE(rows.insert(each.row).second);
                found += each.key <= truth.back().key ? 1 : 0;
            }
            all += truth.size();
        }
        return static_cast<double>(found) / static_cast<double>(all);
    }

    const TestVectors vectors;
    const FlatShape flat{vectors.shape.datatype, vectors.shape.distance, vectors.shape.dim};
    SegmentView segment;
    BuildOptions options{64u << 20};
    Index index;
    bool tells_rows = true;  // of a test
    size_t looked_up = 0;    // candidates of the last recall()
    uint64_t compared = 0;   // its entries

  private:
    field::RowBitset rows_in(uint32_t first, uint32_t end) const {
        field::RowBitset out(segment.length);
        for (uint32_t row = first; row < end; ++row) out.set(row);
        return out;
    }
    // Copies the entries of the index, and adds the next rows.
    void write(CellBuilder& builder, const CellPlan& plan, CellUse use, uint32_t end) {
        const field::RowBitset kept = rows_in(0, index == nullptr ? 0 : index->rows());
        std::vector<Place> places;
        for (uint32_t i = kept.count(); i < end; ++i) places.push_back({segment.data.get(), i, i});
        const auto out = create();
        CellWriter writer = builder.writer(*out);
        EXPECT_TRUE(builder.write(writer, plan, places, {index.get(), &kept}).ok());
        EXPECT_TRUE(writer.finish(3, {.entries = plan.entries, .use = use}).ok());
        index = *CellFile::open(finish(*out), 3, flat);
    }
    void measure() {
        EXPECT_TRUE(index->verify().ok());
        const std::vector<uint32_t> rows = sample_of(rows_in(0, index->rows()), kQueriesPerKind);
        EXPECT_TRUE(measure_walks(*index, find_, rows, {}, options.stop).ok());
    }

    const std::unique_ptr<storage::BlobStore> blobs_ = storage::blobs::make_memory_blob_store();
    uint64_t last_file_ = 0;
    const RowNumbers order_;
    const FindPlace find_ = [this](const Estimate& entry) {
        ++looked_up;
        const bool is_gone = entry.item >= segment.length || segment.deleted.test(entry.item);
        return is_gone ? Place() : Place{segment.data.get(), entry.item, entry.item};
    };
};

// Changes the f32 vectors and the queries, which count as vectors from `count` on.
TestVectors changed(TestVectors vectors,
                    const std::function<void(size_t, std::span<float>)>& change) {
    std::vector<float> values(vectors.shape.dim);
    for (size_t i = 0; i < vectors.count(); ++i) {
        uint8_t* const stored = &vectors.stored[i * vectors.shape.row_bytes()];
        vector::decode(stored, Datatype::f32, values);
        change(i, values);
        vector::encode(values, Datatype::f32, vectors.shape.distance, stored);
    }
    for (size_t i = 0; i < vectors.queries.size(); ++i)
        change(vectors.count() + i, vectors.queries[i]);
    return vectors;
}

TEST(Partitions, reach_their_recall_with_every_distance_type_and_size) {
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        for (const auto& [dim, datatype] : {std::pair(1u, Datatype::f32),
                                            {3, Datatype::f16},
                                            {20, Datatype::u8},
                                            {70, Datatype::f32},
                                            {300, Datatype::f16}}) {
            SCOPED_TRACE(base::cat(int(distance), " ", dim));
            World world(make_vectors(graph_shape(dim, distance, datatype), 8000, dim));
            world.build(1, dim == 3 || dim == 70 ? CellUse::walks : CellUse::walks_with_copies);
            EXPECT_GE(world.recall(), 0.97);
            if (dim >= 20) {
                EXPECT_LT(world.looked_up, 50u * 800);
            }
            EXPECT_GE(world.recall(0.9F), 0.87);
            EXPECT_GE(world.recall(0.999F), 0.998);
            EXPECT_GE(world.recall(kDefaultRecall, nullptr, 300), 0.96);
        }
    }
}

TEST(Partitions, can_be_a_single_one) {
    World world(make_vectors(graph_shape(20, Distance::euclid, Datatype::f32), 1, 1));
    world.build();
    ASSERT_EQ(world.index->cell_count(), 1u);
    EXPECT_GE(world.recall(), 0.96);
}

TEST(Partitions, reach_their_recall_on_badly_shaped_data) {
    using Values = std::span<float>;
    const auto times = [](Values values, float factor) {
        for (float& value : values) value *= factor;
    };
    const std::pair<const char*, std::function<void(size_t, Values)>> shapes[] = {
        {"tiny", [&](size_t, Values values) { times(values, 1e-15F); }},
        {"huge", [&](size_t, Values values) { times(values, 1e17F); }},
        {"one clipped", [&](size_t i, Values values) { times(values, i == 77 ? 1e17F : 1); }},
        {"outliers", [&](size_t i, Values values) { times(values, i % 997 == 0 ? 1e7F : 1); }},
        {"lengths", [&](size_t i, Values values) { times(values, 0.1F * float(1 + i * i % 101)); }},
        {"one large feature", [](size_t i, Values values) { values[0] = float(i % 7) * 3000; }},
        {"far from the origin", [](size_t, Values values) { values[1] += 1e5F; }},
        {"zeros", [&](size_t i, Values values) { times(values, i % 2 == 0 && i < 6000 ? 0 : 1); }},
        {"copies",
         [](size_t i, Values values) {
             if (i % 3 != 0) std::ranges::fill(values.subspan(0), float(i % 5) - 2.5F);
         }},
        {"a small topic",
         [&](size_t i, Values values) {
             if (i >= 6000 || i % 200 == 0) times(values, 0.01F), values[2] += 30;
         }},
    };
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        for (const auto& [name, change] : shapes) {
            SCOPED_TRACE(base::cat(int(distance), " ", name));
            World world(changed(make_vectors(graph_shape(24, distance), 6000, 5), change));
            world.build();
            EXPECT_GE(world.recall(), 0.96);
        }
    }
}

TEST(Partitions, reach_their_recall_if_all_vectors_have_near_copies_and_queries_have_none) {
    constexpr size_t kCount = 24'000, kOriginals = 400;
    const auto copy = [](size_t i, std::span<float> values) {
        std::mt19937 original(static_cast<uint32_t>(i < kCount ? i % kOriginals : i));
        std::normal_distribution<float> normal;
        for (float& value : values) value = value / 20 + normal(original);
    };
    TestVectors vectors = make_vectors(graph_shape(48), kCount, 8);
    vectors.queries.resize(500, std::vector<float>(48));
    World world(changed(std::move(vectors), copy));
    world.build();
    EXPECT_GE(world.recall(), 0.96);
}

TEST(Partitions, find_results_beyond_filtered_and_deleted_vectors) {
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        SCOPED_TRACE(int(distance));
        World world(make_vectors(graph_shape(16, distance), 20'000, 2));
        world.build();
        const auto is_far = [&](uint32_t row) {
            float first = 0;
            std::memcpy(&first, world.vectors.at(row), sizeof(first));
            return first > (distance == Distance::cosine ? 0.4F : 2);
        };
        Rows few([](uint32_t row) { return row % 100 == 1; }), far(is_far);
        for (const bool tells_rows : {false, true}) {
            world.tells_rows = tells_rows;
            EXPECT_GE(world.recall(kDefaultRecall, &few), 0.96);
            EXPECT_GE(world.recall(kDefaultRecall, &far), 0.96);
        }
        world.delete_if(std::not_fn(is_far));
        EXPECT_GE(world.recall(), 0.96);
    }
}

TEST(Partitions, with_copies_have_each_vector_in_three_cells_and_one_home) {
    World world(make_vectors(graph_shape(48), 5000, 4));
    world.build(2);
    std::vector<std::set<uint32_t>> cells(5000);
    std::vector<int> homes(5000);
    for (uint32_t cell = 0; cell < world.index->cell_count(); ++cell) {
        CellFile::Held held;
        const CodeList list = *world.index->read(cell, held);
        for (uint32_t i = 0; i < list.facts.count; ++i) {
            cells.at(list.item(i)).insert(cell);
            homes.at(list.item(i)) += i < list.facts.homes ? 1 : 0;
        }
    }
    EXPECT_EQ(std::ranges::count(cells, 3U, &std::set<uint32_t>::size), 5000);
    EXPECT_EQ(std::ranges::count(homes, 1), 5000);
}

TEST(Partitions, go_on_while_results_come_if_their_limits_are_too_low) {
    World world(make_vectors(graph_shape(48), 20'000, 4));
    world.build();
    world.index->set_curve({});
    EXPECT_GE(world.recall(), 0.7);
}

TEST(Partitions, go_as_far_for_a_filter_that_passes_the_near_vectors_as_without_one) {
    // The first half of the rows lies in the topic of the queries.
    const auto is_near = [](size_t row) { return row < 20'000 || row >= 40'000; };
    World world(changed(
        make_vectors(graph_shape(8), 40'000, 4),
        [&](size_t i, std::span<float> values) { values[0] += is_near(i) ? 100.0F : 0.0F; }));
    world.build();
    WalkCurve curve{.unit = 1e6F};
    curve.limits.fill(6000);
    world.index->set_curve(curve);
    world.recall();
    const uint64_t without = world.compared;
    Rows topic(is_near);
    EXPECT_GE(world.recall(kDefaultRecall, &topic), 0.99);
    EXPECT_GE(world.compared, without);
}

TEST(Partitions, split_where_new_vectors_crowd_and_keep_their_old_entries) {
    constexpr uint32_t kOld = 8000, kAll = 12'000;
    for (const float drift : {0.0F, 30.0F}) {
        World world(changed(
            make_vectors(graph_shape(48), kAll, 4),
            [&](size_t i, std::span<float> values) { values[0] += i >= kOld ? drift : 0; }));
        world.build(1, CellUse::walks_with_copies, kOld);
        const uint32_t before = world.index->cell_count();
        world.extend();
        const auto homes = world.index->cells() | std::views::transform(&ListFacts::homes);
        EXPECT_LT(std::ranges::max(homes), 6 * 80U);
        EXPECT_EQ(world.index->cell_count() > before + 25, drift != 0) << world.index->cell_count();
        EXPECT_GE(world.recall(), 0.97);
    }
}

TEST(Partitions, give_up_when_they_have_tested_too_many_rows) {
    World world(make_vectors(graph_shape(16), 20'000, 4, 1));
    world.build();
    field::RowBitset one(20'000);
    one.set(7);
    const FindPlace find = [&](const Estimate& entry) {
        return Place{world.segment.data.get(), entry.item, entry.item};
    };
    for (const uint64_t most : {2000U, 60'000U}) {
        const RowNumbers order;
        TopK top(10, order);
        const WalkAim aim{
            .results = 10, .passing = &one, .share = 1.0 / 20'000, .tested_max = most};
        EXPECT_EQ(walk(*world.index, {world.vectors.at(0), &top}, find, aim)->is_complete,
                  most != 2000);
        EXPECT_TRUE(most == 2000 || top.take().at(0).row == 7);
    }
}

TEST(Partitions, with_the_dot_product_find_results_after_the_long_vectors_are_deleted) {
    const auto stretch = [](size_t i, std::span<float> values) {
        for (float& value : values) value *= i % 6 == 0 ? 4.0F : 1.0F;
    };
    World world(changed(make_vectors(graph_shape(24, Distance::dot), 30'000, 4), stretch));
    world.build();
    EXPECT_GE(world.recall(), 0.97);
    world.delete_if([](uint32_t row) { return row % 6 == 0; });
    EXPECT_GE(world.recall(), 0.97);
}

TEST(Partitions, scan_less_for_a_recall_below_the_measured_ones) {
    World world(make_vectors(graph_shape(48), 20'000, 4));
    world.build();
    const double lowest = world.recall(0.8F);
    EXPECT_GE(lowest, 0.8);
    EXPECT_LT(lowest, world.recall(0.9F));
    EXPECT_EQ(lowest, world.recall(0.1F));
    EXPECT_EQ(measured_recall(0.1F), 0.8F);
}

TEST(WalkCurve, keeps_its_numbers_and_refuses_others) {
    WalkCurve curve{{1, 2, 3, 4, 5}, 0.05F, 700};
    EXPECT_EQ(WalkCurve::decode(curve.encode()).value().encode(), curve.encode());
    EXPECT_FALSE(WalkCurve::decode(curve.encode().substr(4)));
    curve.limits[1] = NAN;
    EXPECT_FALSE(WalkCurve::decode(curve.encode()));
    EXPECT_FALSE(WalkCurve::decode(WalkCurve{.unit = 0}.encode()));
}

TEST(Partitions, do_not_depend_on_threads_and_are_complete_in_slices) {
    World one(make_vectors(graph_shape(16), 9000, 3)), three(one.vectors);
    three.options.threads = [calls = 0u]() mutable { return ++calls % 3 + 1; };
    one.build(4);
    three.build(4);
    EXPECT_TRUE(one.content() == three.content());
    EXPECT_EQ(one.index->rows(), 9000u);
    EXPECT_GE(one.recall(0.999F), 0.998);
}

TEST(Partitions, are_not_built_without_memory_or_after_a_stop) {
    World world(make_vectors(graph_shape(12), 2000, 1));
    const auto prepare = [&] {
        field::RowBitset all(2000);
        all.set_all();
        const auto find = [&](const Estimate& entry) {
            return Place{world.segment.data.get(), entry.item, entry.item};
        };
        return CellBuilder(world.flat, false, find, world.options)
            .plan(all, 1, CellUse::walks)
            .status()
            .code();
    };
    world.options.memory_bytes = 10'000;
    EXPECT_EQ(prepare(), base::Code::nomem);
    world.options.memory_bytes = 1u << 20;
    world.options.stop = [] { return true; };
    EXPECT_EQ(prepare(), base::Code::cancelled);
}

// Checksums hide such damage from a database, so only a sanitizer can show all of its effects.
TEST(Partitions, with_any_bytes_are_refused_or_searched) {
    World world(make_vectors(graph_shape(5), 600, 6, 1));
    world.build();
    const std::string good = world.content();
    const WalkCurve curve = world.index->curve();
    std::mt19937_64 random(7);
    size_t refused = 0;
    for (int round = 0; round < 3000; ++round) {
        std::string bytes = good;
        const size_t at =
            round % 2 == 0 ? random() % bytes.size() : bytes.size() - 1 - random() % 128;
        bytes[at] = static_cast<char>(round % 3 == 0 ? 0xFF : random());
        const auto out = world.create();
        ASSERT_TRUE(out->append(base::as_bytes(bytes)).ok());
        const auto index = CellFile::open(world.finish(*out), 3, world.flat);
        base::Status status = index.status();
        if (index.ok()) {
            const RowNumbers order;
            TopK top(10, order);
            (*index)->set_curve(curve);
            status = walk(**index, {world.vectors.at(0), &top},
                          [](const Estimate&) { return Place(); }, {.recall = 0.9F, .results = 10})
                         .status();
            EXPECT_EQ((*index)->is_damaged(), !status.ok());
        }
        EXPECT_TRUE(status.ok() || status.code() == base::Code::corrupt) << status.to_string();
        refused += status.ok() ? 0 : 1;
    }
    EXPECT_GT(refused, 300u);
}

}  // namespace
}  // namespace grape::index::cells
