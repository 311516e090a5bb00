// Builds a graph of one data set without the engine, and prints recall and speed for several values
// of `ef` (here --ef). For tuning; `./dev bench ann` compares Grape with other libraries.
//
//   usage: graph_curve SET [--folder DIR] [--rows N] [--queries N] [--threads N] [--ef N]...
//                      [--build-ef N] [--in-links N] [--self N] [--unindexed N] [--packing N]
//                      [--seed N]
//
// --packing is a value of vector::codes::Packing (core/vector/codes/packing.h).
// --ef 0 is the default of the graph.
#include <ctime>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "bench/dataset.h"
#include "core/index/cells/unindexed_search.h"
#include "core/index/flat_search.h"
#include "core/index/graph/connect.h"
#include "core/index/graph/graph_builder.h"
#include "core/index/graph/graph_search.h"
#include "core/index/vector_memory_segment.h"
#include "core/vector/convert.h"
#include "storage/blobs/blob_store.h"

namespace grape::bench {
namespace {

constexpr size_t kAnswers = 10;

struct Arguments {
    std::string set, folder = "build/data";
    size_t rows = SIZE_MAX, queries = 1000;
    index::graph::GraphBuildOptions options;
    std::vector<uint32_t> efforts;
    uint32_t unindexed = 0;  // rows left out of the graph
    uint32_t self = 0;       // rows to search by their own vector
};

double cpu_seconds() {
    timespec now{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return static_cast<double>(now.tv_sec) + 1e-9 * static_cast<double>(now.tv_nsec);
}

class Rows final : public index::RowOrder {
  public:
    bool before(uint32_t a, uint32_t b) const override { return a < b; }
};

// A data set as f32 rows, with the ground truth for its queries.
struct Work {
    index::graph::GraphShape shape;
    Matrix base, queries;
    std::vector<float> truth;  // per query: key of its k-th exact neighbour

    const float* row(size_t index) const { return base.row(index); }
};

void find_truth(Work& work) {
    const Rows order;
    index::VectorMemorySegment memory(1, static_cast<uint32_t>(work.shape.row_bytes()));
    for (uint32_t i = 0; i < work.base.rows(); ++i) {
        std::memcpy(memory.put(i, i, 1, memory.row_bytes()), work.row(i), work.shape.row_bytes());
    }
    const index::SegmentView segment{
        std::shared_ptr<const index::VectorSegment>(&memory, [](const auto*) {}),
        static_cast<uint32_t>(work.base.rows()),
        {}};
    std::vector<index::TopK> tops(work.queries.rows(), index::TopK(kAnswers, order));
    std::vector<index::FlatQuery> queries;
    for (size_t i = 0; i < tops.size(); ++i) queries.push_back({work.queries.row(i), &tops[i]});
    const index::FlatShape shape{work.shape.datatype, work.shape.distance, work.shape.dim};
    if (!index::flat_search({&segment, 1}, shape, queries).ok()) std::exit(1);
    for (index::TopK& top : tops) work.truth.push_back(top.take().back().key);
}

Work load(const Arguments& arguments) {
    auto loaded = load_dataset(arguments.folder, arguments.set);
    if (!loaded.ok()) {
        std::fprintf(stderr, "%s\n", loaded.status().to_string().c_str());
        std::exit(1);
    }
    Work out;
    out.base = std::move(loaded->base);
    out.queries = std::move(loaded->queries);
    out.base.values.resize(std::min(arguments.rows, out.base.rows()) * out.base.dim);
    out.queries.values.resize(std::min(arguments.queries, out.queries.rows()) * out.base.dim);
    const bool cosine = loaded->distance == "Cosine";
    out.shape = {0, vector::Datatype::f32,
                 cosine ? vector::Distance::cosine : vector::Distance::euclid, out.base.dim};
    for (Matrix* matrix : {&out.base, &out.queries}) {
        for (size_t i = 0; i < matrix->rows(); ++i) {
            float* values = matrix->values.data() + i * matrix->dim;
            vector::encode({values, matrix->dim}, out.shape.datatype, out.shape.distance, values);
        }
    }
    find_truth(out);
    return out;
}

std::shared_ptr<index::graph::GraphSegment> build(const Work& work, const Arguments& arguments) {
    std::vector<index::VectorEntry> entries(work.base.rows() - arguments.unindexed);
    for (uint32_t i = 0; i < entries.size(); ++i) entries[i] = {i, 1};
    const auto read = [&](uint32_t first, uint32_t count, uint8_t* out) {
        std::memcpy(out, work.row(first), count * work.shape.row_bytes());
        return base::Status();
    };
    const double start = cpu_seconds();
    auto builder = index::graph::GraphBuilder::create(work.shape, arguments.options, entries, read);
    if (!builder.ok() || !(*builder)->run().ok()) std::exit(1);
    const uint64_t distances = (*builder)->progress().distances;
    index::graph::BuiltGraph graph = (*builder)->take();
    const double seconds = cpu_seconds() - start;
    uint64_t links = 0;
    for (uint32_t node = 0; node < entries.size(); ++node) {
        links += index::graph::link_count(graph.blocks.links(node), graph.degree);
    }
    std::printf("%s: %zu rows, build %.2f CPU-s, %.0f us and %.0f distances per row, %.1f links\n",
                arguments.set.c_str(), entries.size(), seconds,
                1e6 * seconds / static_cast<double>(entries.size()),
                static_cast<double>(distances) / static_cast<double>(entries.size()),
                static_cast<double>(links) / static_cast<double>(entries.size()));
    static const auto blobs = storage::blobs::make_memory_blob_store();
    auto writer = blobs->create(1, storage::BlobKind::vectors);
    const auto location = index::graph::write_graph_section(**writer, graph);
    const auto identity = (*writer)->finish();
    auto blob = blobs->open(*identity, storage::BlobKind::vectors, storage::Placement::pinned);
    auto segment = index::graph::GraphSegment::open(*blob, *location, work.shape);
    if (!segment.ok() || !(*segment)->verify().ok()) std::exit(1);
    return *segment;
}

index::graph::ExactKeys exact_keys(const Work& work, const void* query) {
    const vector::ScoreBlock kernel = vector::score_block(work.shape.datatype, work.shape.distance);
    return [&work, query, kernel](std::span<const index::graph::GraphCandidate> all,
                                  std::span<float> keys) {
        for (const auto& each : all) __builtin_prefetch(work.row(each.row));
        for (size_t c = 0; c < all.size(); ++c) {
            float score = 0;
            kernel(query, work.row(all[c].row), 0, 1, work.shape.dim, &score);
            keys[c] = index::key_of_score(score, work.shape.distance);
        }
        return base::Status();
    };
}

// Searches for each of the first `rows` rows by its own vector. Prints how often the top result is
// that row or an identical one.
void find_themselves(const Work& work, const index::graph::GraphSegment& segment, uint32_t rows) {
    const Rows order;
    index::graph::GraphScratchPool scratch;
    uint32_t found = 0;
    rows = std::min(rows, static_cast<uint32_t>(work.base.rows()));
    for (uint32_t row = 0; row < rows; ++row) {
        index::TopK top(1, order);
        index::graph::GraphQuery query;
        query.query = work.row(row);
        query.k = 1;
        query.top = &top;
        query.exact_keys = exact_keys(work, query.query);
        if (!index::graph::graph_search(segment, query, scratch).ok()) std::exit(1);
        const std::vector<index::Candidate> best = top.take();
        if (best.empty()) continue;
        const float* const other = work.row(best.front().row);
        found += std::equal(other, other + work.shape.dim, work.row(row)) ? 1 : 0;
    }
    std::printf("  %u of %u rows found by their own vector\n", found, rows);
}

void measure(const Work& work, const index::graph::GraphSegment& segment, uint32_t ef) {
    const Rows order;
    index::graph::GraphScratchPool scratch;
    size_t found = 0;
    uint64_t visits = 0, scored = 0;
    double best = 1e9;
    for (int round = 0; round < 4; ++round) {
        found = visits = scored = 0;
        const double start = cpu_seconds();
        for (size_t i = 0; i < work.queries.rows(); ++i) {
            index::TopK top(kAnswers, order);
            index::graph::GraphQuery query;
            query.query = work.queries.row(i);
            query.ef = ef;
            query.top = &top;
            query.exact_keys = exact_keys(work, query.query);
            const auto reply = index::graph::graph_search(segment, query, scratch);
            if (!reply.ok()) std::exit(1);
            visits += reply->visits;
            scored += reply->scored;
            const float limit = work.truth[i] + std::abs(work.truth[i]) * 1e-5F;
            for (const auto& each : top.take()) found += each.key <= limit ? 1 : 0;
        }
        best = std::min(best, cpu_seconds() - start);
    }
    const auto queries = static_cast<double>(work.queries.rows());
    std::printf("  ef %4u  recall %.4f  QPS %7.0f  visits %.0f  scored %.1f\n", ef,
                static_cast<double>(found) / (queries * kAnswers), queries / best,
                static_cast<double>(visits) / queries, static_cast<double>(scored) / queries);
}

// Measures searches while the last rows are not in the graph: the time of the graph search, and of
// the search of the unindexed rows, once with quantised vectors and once with a full scan. Also
// prints how many unindexed rows are among the answers.
void search_unindexed(const Work& work, const std::shared_ptr<index::graph::GraphSegment>& segment,
                      uint32_t rows) {
    const Rows order;
    index::graph::GraphScratchPool scratch;
    const auto begin = static_cast<uint32_t>(work.base.rows()) - rows;
    auto memory = std::make_shared<index::VectorMemorySegment>(
        1, static_cast<uint32_t>(work.shape.row_bytes()));
    for (uint32_t i = 0; i < rows; ++i) {
        std::memcpy(memory->put(i, begin + i, 1, memory->row_bytes()), work.row(begin + i),
                    work.shape.row_bytes());
    }
    const index::SegmentView view{memory, rows, {}};
    const index::FlatShape shape{work.shape.datatype, work.shape.distance, work.shape.dim};
    index::cells::UnindexedVectors unindexed(shape);
    const double start = cpu_seconds();
    if (!unindexed.encode({&view, 1}).ok()) std::exit(1);
    const double encoded = cpu_seconds() - start;
    double graph = 1e9, best[2] = {1e9, 1e9};
    size_t found[2] = {0, 0};  // unindexed rows among the answers
    for (size_t round = 0; round < 10; ++round) {
        const size_t way = round % 2;
        double walked = 0, scanned = 0;
        found[way] = 0;
        for (size_t i = 0; i < work.queries.rows(); ++i) {
            index::TopK top(kAnswers, order);
            index::graph::GraphQuery query;
            query.query = work.queries.row(i);
            query.top = &top;
            query.exact_keys = exact_keys(work, query.query);
            const double began = cpu_seconds();
            if (!index::graph::graph_search(*segment, query, scratch).ok()) std::exit(1);
            const double reached = cpu_seconds();
            const index::FlatQuery flat{query.query, &top};
            const base::Status searched = way == 0
                                              ? unindexed.search({&view, 1}, flat)
                                              : index::flat_search({&view, 1}, shape, {&flat, 1});
            scanned += cpu_seconds() - reached;
            walked += reached - began;
            if (!searched.ok()) std::exit(1);
            for (const auto& each : top.take()) found[way] += each.row >= begin ? 1 : 0;
        }
        graph = std::min(graph, walked);
        best[way] = std::min(best[way], scanned);
    }
    const auto queries = static_cast<double>(work.queries.rows());
    std::printf(
        "  %u unindexed rows, quantised in %.2f us each\n"
        "  per query: graph search %.0f us; unindexed rows %.0f us quantised, %.0f us by full "
        "scan\n"
        "  unindexed rows among the answers: %zu quantised, %zu by full scan\n",
        rows, 1e6 * encoded / rows, 1e6 * graph / queries, 1e6 * best[0] / queries,
        1e6 * best[1] / queries, found[0], found[1]);
}

Arguments parse(int count, char** words) {
    Arguments out;
    out.set = count > 1 ? words[1] : "";
    for (int i = 2; i + 1 < count; i += 2) {
        const std::string name = words[i];
        const auto number = static_cast<uint32_t>(std::strtoul(words[i + 1], nullptr, 10));
        if (name == "--folder") out.folder = words[i + 1];
        if (name == "--rows") out.rows = number;
        if (name == "--queries") out.queries = number;
        if (name == "--threads") out.options.threads = number;
        if (name == "--build-ef") out.options.ef = number;
        if (name == "--in-links") out.options.in_links = number;
        if (name == "--unindexed") out.unindexed = number;
        if (name == "--packing") out.options.packing = static_cast<vector::codes::Packing>(number);
        if (name == "--seed") out.options.seed = number;
        if (name == "--self") out.self = number;
        if (name == "--ef") out.efforts.push_back(number);
    }
    if (out.efforts.empty()) out.efforts = {10, 14, 20, 28, 40, 56, 80, 100, 112, 160, 224};
    return out;
}

int run(int count, char** words) {
    const Arguments arguments = parse(count, words);
    const Work work = load(arguments);
    const auto graph = build(work, arguments);
    // Do not measure recall, because the graph lacks rows that are among the true answers.
    if (arguments.unindexed != 0) {
        search_unindexed(work, graph, arguments.unindexed);
        return 0;
    }
    for (const uint32_t ef : arguments.efforts) measure(work, *graph, ef);
    if (arguments.self != 0) find_themselves(work, *graph, arguments.self);
    return 0;
}

}  // namespace
}  // namespace grape::bench

int main(int argc, char** argv) {
    return grape::bench::run(argc, argv);
}
