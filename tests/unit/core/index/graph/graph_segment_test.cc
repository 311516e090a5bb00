// Graph sections in files: round trips, the documented format, and damaged sections.
#include "core/index/graph/graph_segment.h"

#include <bit>

#include "tests/support/format_page.h"
#include "tests/unit/core/index/graph/graph_tester.h"
#include "tests/unit/source_root.h"

namespace grape::index::graph {
namespace {

constexpr size_t kCentres = 128;

std::string content_of(const storage::Blob& blob) {
    return std::string(base::as_text(blob.read(0, blob.content_bytes())->bytes()));
}

// Opens a section that may be damaged and calls everything that reads it. No call may crash or
// hang.
Code use(GraphFiles& files, const TestVectors& vectors, std::string_view content,
         SectionLocation location) {
    const auto section = files.write_raw(content, location);
    const auto segment = GraphSegment::open(files.blob(section, storage::Placement::pinned),
                                            location, vectors.shape);
    if (!segment.ok()) return segment.status().code();
    for (uint32_t row = 0; row < 20; ++row) static_cast<void>((*segment)->find(row));
    static_cast<void>(GraphTester(vectors).search(**segment, 0, 5));
    auto builder = GraphBuilder::create(vectors.shape, {}, {}, {}, {*segment, {}});
    if (builder.ok()) static_cast<void>((*builder)->run());
    return (*segment)->verify().code();
}

TEST(GraphSegment, gives_back_what_was_written) {
    const TestVectors vectors = make_vectors(graph_shape(30), 700, 1);
    const BuiltGraph graph = build_graph(vectors);
    GraphFiles files;
    const auto segment = files.open(files.write(graph, 77), vectors.shape);
    ASSERT_EQ(segment->count(), 700u);
    EXPECT_TRUE(segment->verify().ok());
    EXPECT_EQ(segment->scale().parameters().centres, graph.scale.parameters().centres);
    std::vector<VectorEntry> entries(700);
    ASSERT_TRUE(segment->entries(0, entries).ok());
    for (uint32_t node = 0; node < 700; ++node) {
        const VectorEntry& wanted = graph.entries[graph.order[node]];
        ASSERT_EQ(entries[node].row, wanted.row);
        ASSERT_EQ(entries[node].version, wanted.version);
        ASSERT_EQ(*segment->find(wanted.row), node);
        ASSERT_EQ(*segment->find(wanted.row + 1), kNoNode);
        const auto block = segment->blocks().read(node, 1);
        ASSERT_EQ(std::memcmp(block->bytes().data(), graph.blocks.code(graph.order[node]),
                              vectors.shape.code_bytes()),
                  0);
    }
}

TEST(GraphSegment, refuses_a_section_of_another_vector) {
    const TestVectors vectors = make_vectors(graph_shape(30), 50, 2);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    const auto code = [&](const GraphShape& shape) {
        return GraphSegment::open(files.blob(section, storage::Placement::pinned), section.location,
                                  shape)
            .status()
            .code();
    };
    EXPECT_EQ(code(vectors.shape), Code::ok);
    GraphShape other = vectors.shape;
    other.vector = 4;
    EXPECT_EQ(code(other), Code::corrupt);
    EXPECT_EQ(code(graph_shape(31)), Code::corrupt);
    EXPECT_EQ(code(graph_shape(30, Distance::dot)), Code::corrupt);
    EXPECT_EQ(code(graph_shape(30, Distance::euclid, Datatype::f16)), Code::corrupt);
}

TEST(GraphSegment, tells_an_earlier_version_from_damage) {
    const TestVectors vectors = make_vectors(graph_shape(4), 5, 4, 1);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    std::string content = files.content(section);
    for (uint32_t version = 0; version < 13; ++version) {
        base::store_le(content.data() + 4, version);
        const Code other = version >= 4 && version < 11 ? Code::unsupported : Code::corrupt;
        EXPECT_EQ(use(files, vectors, content, section.location), version == 11 ? Code::ok : other);
    }
}

TEST(GraphSegment, refuses_a_place_that_does_not_fit) {
    const TestVectors vectors = make_vectors(graph_shape(4), 20, 3);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors), 64);
    const auto [offset, length] = section.location;
    const SectionLocation wrong[] = {
        {offset, 0},          {offset, 127},        {offset, length - 1},
        {offset, length + 1}, {0, length},          {offset + 64, length},
        {UINT64_MAX, length}, {offset, UINT64_MAX}, {1ull << 62, length}};
    for (const SectionLocation& location : wrong) {
        EXPECT_EQ(GraphSegment::open(files.blob(section, storage::Placement::pinned), location,
                                     vectors.shape)
                      .status()
                      .code(),
                  Code::corrupt)
            << location.offset << " " << location.length;
    }
}

TEST(GraphSegment, refuses_a_section_that_leaves_the_file) {
    const TestVectors vectors = make_vectors(graph_shape(4), 5, 4);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    const std::string content = content_of(*files.blob(section, storage::Placement::pinned));
    for (size_t size = 0; size < content.size(); size += 3) {
        EXPECT_EQ(use(files, vectors, content.substr(0, size), section.location), Code::corrupt);
    }
}

// A changed byte must be reported as corrupt or be harmless. Changes to the first 40 bytes must
// always be reported.
TEST(GraphSegment, stands_hostile_bytes) {
    const TestVectors vectors = make_vectors(graph_shape(4), 12, 5, 1);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    const std::string content = content_of(*files.blob(section, storage::Placement::pinned));
    ASSERT_EQ(use(files, vectors, content, section.location), Code::ok);
    size_t refused = 0;
    for (size_t at = 0; at < content.size(); ++at) {
        for (const int change : {1, 0x80, 0xff}) {
            std::string damaged = content;
            damaged[at] = static_cast<char>(damaged[at] ^ change);
            const Code code = use(files, vectors, damaged, section.location);
            if (at == 4 && change == 1) continue;  // version 8
            refused += code == Code::corrupt ? 1 : 0;
            EXPECT_TRUE(code == Code::ok || code == Code::corrupt) << at;
            EXPECT_TRUE(at >= 40 || code == Code::corrupt) << at;
        }
    }
    EXPECT_GT(refused, content.size());
    for (size_t field = 0; field < 52; field += 4) {
        for (const uint32_t value : {0u, 1u, 0x7FFFFFFFu, 0x80000000u, 0xFFFFFFFFu}) {
            std::string damaged = content;
            base::store_le(damaged.data() + field, value);
            // A smaller number of entry points can go undetected: the others then look like
            // padding.
            if (field >= 36) {
                static_cast<void>(use(files, vectors, damaged, section.location));
            } else if (damaged != content) {
                EXPECT_EQ(use(files, vectors, damaged, section.location), Code::corrupt) << field;
            }
        }
    }
}

TEST(GraphSegment, refuses_a_scale_that_is_no_number) {
    const TestVectors vectors = make_vectors(graph_shape(4), 5, 6, 1);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    const std::string content = content_of(*files.blob(section, storage::Placement::pinned));
    for (const size_t at : {size_t{40}, size_t{44}, size_t{48}, kCentres, kCentres + 12}) {
        for (const float value :
             {std::numeric_limits<float>::quiet_NaN(), std::numeric_limits<float>::infinity()}) {
            std::string damaged = content;
            base::store_le(damaged.data() + at, std::bit_cast<uint32_t>(value));
            EXPECT_EQ(use(files, vectors, damaged, section.location), Code::corrupt) << at;
        }
    }
    std::string damaged = content;
    base::store_le(damaged.data() + 40, std::bit_cast<uint32_t>(0.0F));
    EXPECT_EQ(use(files, vectors, damaged, section.location), Code::corrupt);
}

// With every placement, a search must fail when it reaches a link to a node that does not exist.
TEST(GraphSegment, a_link_out_of_bounds_ends_the_search) {
    const std::string folder = ::testing::TempDir() + "grape_graph_links";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    const TestVectors vectors = make_vectors(graph_shape(4), 300, 7, 1);
    GraphFiles files(folder);
    const auto good = files.write(build_graph(vectors));
    std::string content = content_of(*files.blob(good, storage::Placement::cold));
    const BlockShape shape = files.open(good, vectors.shape)->block_shape();
    for (uint32_t node = 0; node < 300; ++node) {
        const size_t block = content.size() - shape.stride() * (300 - node);
        base::store_le(content.data() + block + shape.links_at(), 300u);
    }
    const auto bad = files.write_raw(content, good.location);
    for (const auto placement :
         {storage::Placement::pinned, storage::Placement::cached, storage::Placement::cold}) {
        const auto segment = files.open(bad, vectors.shape, placement);
        EXPECT_EQ(GraphTester(vectors).search(*segment, 0, 5).status.code(), Code::corrupt);
        EXPECT_EQ(segment->verify().code(), Code::corrupt);
    }
    std::filesystem::remove_all(folder);
}

// check_all() verifies all checksums in advance, so that searches do not have to.
TEST(GraphSegment, check_all_leaves_nothing_to_searches) {
    const std::string folder = ::testing::TempDir() + "grape_graph_check";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    const TestVectors vectors = make_vectors(graph_shape(4), 1000, 11, 1);
    GraphFiles files(folder);
    const auto good = files.write(build_graph(vectors));
    const auto cached = files.open(good, vectors.shape, storage::Placement::cached);
    EXPECT_FALSE(cached->blocks().all_checked());
    EXPECT_TRUE(cached->check_all().ok());
    EXPECT_TRUE(cached->blocks().all_checked());
    EXPECT_TRUE(files.open(good, vectors.shape, storage::Placement::pinned)->check_all().ok());
    EXPECT_TRUE(files.open(good, vectors.shape, storage::Placement::cold)->check_all().ok());
    std::filesystem::remove_all(folder);
}

// All links to one node are redirected. Every link is still valid, but searches cannot find the
// node.
TEST(GraphSegment, verify_says_that_a_node_cannot_be_reached) {
    const TestVectors vectors = make_vectors(graph_shape(4), 300, 9, 0);
    GraphFiles files;
    const auto good = files.write(build_graph(vectors));
    std::string content = content_of(*files.blob(good, storage::Placement::pinned));
    const BlockShape shape = files.open(good, vectors.shape)->block_shape();
    const size_t stride = shape.stride();
    for (size_t at = content.size() - stride * 300; at < content.size(); at += stride) {
        for (size_t link = at + shape.links_at(); link < at + stride; link += 4) {
            if (base::load_le<uint32_t>(content.data() + link) == 299) {
                base::store_le(content.data() + link, 0u);
            }
        }
    }
    EXPECT_TRUE(files.open(good, vectors.shape)->verify().ok());
    const auto cut_off = files.open(files.write_raw(content, good.location), vectors.shape);
    EXPECT_EQ(cut_off->verify().code(), Code::corrupt);
}

TEST(GraphSegment, the_page_shows_a_section) {
    TestVectors vectors = make_vectors(graph_shape(2), 3, 8, 0);
    const float values[] = {1, 0, 0, 2, -1, 0.5F};
    std::memcpy(vectors.stored.data(), values, sizeof(values));
    GraphBuildOptions options;
    options.degree = 16;
    GraphFiles files;
    const auto section = files.write(build_graph(vectors, options));
    testing_support::expect_dump(source_root() + "/docs/formats/graph_section.md", "graph",
                                 content_of(*files.blob(section, storage::Placement::pinned)));
}

}  // namespace
}  // namespace grape::index::graph
