// GraphBuilder: builds a graph over stored vectors, either from scratch or by adding new vectors to
// an existing graph. It quantises all vectors to codes and sketches, links the nodes in batches,
// and makes every node reachable from the entry points.
//
// Invariants: the same input, options and seed give the same graph on every CPU and with any number
// of threads. For this reason, the nodes of a batch search the graph as it was before the batch.
// Not thread-safe, except progress(), which any thread may call.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/result.h"
#include "core/index/graph/built_graph.h"

namespace grape::index::graph {

class GraphSegment;
struct LinkScratch;

struct GraphBuildOptions {
    uint32_t degree = 32;   // links per node: 16, 32, 48 or 64
    uint32_t ef = 100;      // first `ef` of the search for a new node's neighbours
    uint32_t in_links = 8;  // wanted incoming links per node
    uint32_t threads = 1;
    uint64_t seed = 1;
    vector::codes::Packing packing = vector::codes::Packing::none;
    // Quantises the vectors of a new graph. If it is missing, the build trains one.
    std::optional<CodeScale> scale = std::nullopt;
};

// Copies the stored vectors of the new entries [first, first + count) to `out`, without gaps.
// GraphBuilder calls it only on the thread that calls run(), mostly in ascending order.
using ReadVectors = std::function<base::Status(uint32_t first, uint32_t count, uint8_t* out)>;

// Allocates memory for the blocks, for example in a mapped file if they exceed the memory budget.
using ScratchMaker =
    std::function<base::Result<std::unique_ptr<storage::ScratchMemory>>(size_t size_bytes)>;

// An existing graph to extend. Its nodes keep their codes, except the deleted ones, which are
// removed. At least one node must remain, and the graph must have the shape of the new one. Its
// packing may differ.
struct GraphReuse {
    std::shared_ptr<const GraphSegment> graph;
    ChunkedBitset dead;  // deleted nodes
};

// Counters that never decrease.
struct GraphProgress {
    std::atomic<uint64_t> nodes_linked{0};  // nodes in the graph, including reused ones
    std::atomic<uint64_t> distances{0};     // code distances computed so far
};

class GraphBuilder {
  public:
    // `entries` belong to the new vectors. Returns Code::invalid if an option is out of range.
    static base::Result<std::unique_ptr<GraphBuilder>> create(
        const GraphShape& shape, const GraphBuildOptions& options, std::vector<VectorEntry> entries,
        ReadVectors read, GraphReuse reuse = {}, ScratchMaker scratch = {});
    ~GraphBuilder();

    // Builds the graph to the end. If `stop` returns true, run() returns Code::cancelled, and the
    // next call continues from there. `stop` is called up to thousands of times per second. It may
    // block to pause the build, but other worker threads then still finish the current step.
    base::Status run(const std::function<bool()>& stop = {});
    // Changes the number of threads from the next step on. `stop` may call it.
    void set_threads(uint32_t threads) { threads_ = threads; }
    // Writes a graph section with the nodes that have their links, which only serves for
    // GraphReuse. Call it after run() was cancelled, if progress() has any nodes.
    base::Status write_draft(storage::BlobWriter& out);
    // Moves the finished graph out. Call it once, after run() has succeeded.
    BuiltGraph take();

    const GraphProgress& progress() const { return progress_; }
    // The most memory that a build of `count` nodes needs, in bytes: for the blocks and sketches,
    // and for everything else except what ReadVectors uses.
    struct Memory {
        uint64_t block_bytes = 0, other_bytes = 0;
    };
    static Memory memory(const GraphShape& shape, const GraphBuildOptions& options, uint64_t count);

  private:
    // A part of the build. It sets step_ to the next one once it is complete.
    using Step = base::Status (GraphBuilder::*)();

    GraphBuilder(const GraphShape& shape, const GraphBuildOptions& options, ReadVectors read);
    void place_new(std::vector<VectorEntry> entries);
    void start_workers();
    base::Status reuse();
    base::Status train();
    base::Status read_vectors();
    base::Status sketch();
    base::Status survey();
    void choose_entry_points(uint32_t spread_end, uint32_t end, bool for_sketches);
    void sort_by_place(std::vector<uint32_t>& nodes) const;
    base::Status link_batch();
    void link_first(uint32_t end, uint32_t node, size_t worker);
    void link_node(uint32_t node, size_t worker);
    void search_links(uint32_t node, std::span<const uint32_t> entries, uint32_t ef,
                      LinkScratch& scratch);
    void search_sketches(uint32_t node, LinkScratch& scratch);
    void adapt_ef(uint32_t searches);
    void choose_links(uint32_t node, size_t worker);
    base::Status link_back(uint32_t first, uint32_t end);
    void add_links(std::span<const uint64_t> back_links, size_t worker);
    base::Status trim();
    base::Status connect();
    base::Status fill();
    uint32_t batch_end() const;

    const GraphBuildOptions options_;
    const ReadVectors read_;
    uint32_t ef_;
    bool searches_sketches_ = false;
    uint32_t threads_, threads_started_ = 0;
    GraphReuse reuse_;
    BuiltGraph graph_;
    Step step_ = nullptr;                                // null once the graph is finished
    uint32_t kept_ = 0;                                  // nodes from the old graph
    uint32_t linked_ = 0;                                // nodes that have their links
    uint32_t read_count_ = 0;                            // new entries quantised so far
    std::vector<uint32_t> node_of_;                      // by new entry
    std::vector<uint32_t> places_;                       // by node; see NearCells::place()
    std::vector<uint32_t> landmarks_;                    // see entry_points.h
    std::vector<uint64_t> back_links_;                   // target << 32 | source
    std::vector<std::unique_ptr<LinkScratch>> scratch_;  // one for each worker
    std::unique_ptr<Workers> workers_;
    const std::function<bool()>* stop_ = nullptr;
    GraphProgress progress_;
};

}  // namespace grape::index::graph
