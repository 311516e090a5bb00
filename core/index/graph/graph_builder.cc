#include "core/index/graph/graph_builder.h"

#include <algorithm>
#include <iterator>
#include <numeric>

#include "core/base/nomem.h"
#include "core/index/graph/connect.h"
#include "core/index/graph/entry_points.h"
#include "core/index/graph/graph_header.h"
#include "core/index/graph/graph_reuse.h"
#include "core/index/graph/graph_segment.h"
#include "core/index/graph/link_choice.h"
#include "core/index/graph/link_filler.h"
#include "core/index/graph/scale_training.h"
#include "core/index/graph/sketch_search.h"
#include "core/index/workers.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

// The buffers of one worker.
struct LinkScratch {
    LinkScratch(const Blocks& blocks, vector::codes::CodeMeasure measure)
        : chooser(blocks, measure) {
        beam.expanded = &candidates;
    }
    BeamScratch beam;
    LinkChooser chooser;
    BucketSorter sorter;
    std::vector<uint64_t> candidates;
    std::vector<uint32_t> nodes;
    uint32_t late_finds = 0;  // in the current batch; see adapt_ef()
};

namespace {

constexpr uint32_t kFirstNodes = 256;  // size of the first batch, which compares all pairs of nodes
constexpr uint32_t kBatchPart = 16;    // later batches are this part of the new nodes
constexpr uint32_t kReadAtOnce = 256;
constexpr uint32_t kThreadsMax = 64;
constexpr uint32_t kEfMax = 10'000;
// The least that searches keep by default, and the stopping rule for that. Real queries may be
// harder than stored vectors, so this is more than most samples need.
constexpr SearchDefaults kFastDefaults = {64, 0.3F};

// The number of link slots per node during the build. It exceeds the final degree, because
// selecting the best links again for each new one would cost more than searching longer lists.
uint32_t growing_degree(uint32_t degree) {
    return (degree + degree / 2 + kDegreeStep - 1) / kDegreeStep * kDegreeStep;
}

// The nodes of a large batch are near enough to each other to share cached data.
uint32_t batch_max(uint64_t nodes) {
    return static_cast<uint32_t>(std::clamp<uint64_t>(nodes / kBatchPart, 2048, 16384));
}

// Returns a pseudo-random number for `value` (splitmix64 by S. Vigna, public domain).
uint64_t mix(uint64_t value) {
    value += 0x9E3779B97F4A7C15u;
    value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9u;
    value = (value ^ value >> 27) * 0x94D049BB133111EBu;
    return value ^ value >> 31;
}

Status check(const GraphShape& shape, const GraphBuildOptions& options, uint64_t nodes) {
    if (shape.dim == 0) return Status::make_invalid("graph: dim: must be at least 1");
    if (options.degree == 0 || options.degree % kDegreeStep != 0 || options.degree > 64) {
        return Status::make_invalid("graph: degree: must be 16, 32, 48 or 64");
    }
    if (options.ef == 0 || options.ef > kEfMax) {
        return Status::make_invalid("graph: ef: must be 1 to ", kEfMax);
    }
    if (options.packing != vector::codes::Packing::none && bits_of_two(options.packing) == 0)
        return Status::make_invalid("graph: packing: must be 0 to 4, or 10");
    if (nodes == 0 || nodes >= kNoNode) {
        return Status::make_invalid("graph: must have 1 to ", kNoNode - 1, " nodes");
    }
    return {};
}

// The room for BuiltGraph::weigh() in a block.
size_t weight_bytes(const GraphShape& shape) {
    return shape.distance == vector::Distance::dot ? vector::codes::kCodeLineBytes : 0;
}

}  // namespace

GraphBuilder::GraphBuilder(const GraphShape& shape, const GraphBuildOptions& options,
                           ReadVectors read)
    : options_(options), read_(std::move(read)), ef_(options.ef), threads_(options.threads) {
    graph_.shape = shape;
    graph_.degree = options.degree;
    if (!shape.has_exact_codes()) graph_.packing = options.packing;
}

GraphBuilder::~GraphBuilder() = default;

GraphBuilder::Memory GraphBuilder::memory(const GraphShape& shape, const GraphBuildOptions& options,
                                          uint64_t count) {
    const size_t sketch = SketchFormat::of(shape, options.packing).bytes;
    const uint64_t block =
        shape.code_bytes() + weight_bytes(shape) + sketch + 4u * growing_degree(options.degree);
    // For each node: its entry, its place, node_of_, the order, and a key in sort_by_place().
    const uint64_t node = sizeof(VectorEntry) + 3 * sizeof(uint32_t) + sizeof(uint64_t);
    const uint64_t sample =
        uint64_t{scale_sample(shape, count)} * (shape.row_bytes() + 4u * shape.code_dims());
    const uint64_t worker =
        (sketch != 0 ? 2 : 1) * count + 128u * options.ef + 16u * shape.code_dims() + (1u << 20);
    const uint64_t batch = uint64_t{batch_max(count)} * options.degree * 8 * 3;
    return {block * count, node * count + sample + batch + worker * options.threads};
}

Result<std::unique_ptr<GraphBuilder>> GraphBuilder::create(const GraphShape& shape,
                                                           const GraphBuildOptions& options,
                                                           std::vector<VectorEntry> entries,
                                                           ReadVectors read, GraphReuse reuse,
                                                           ScratchMaker scratch) {
    uint64_t kept = 0;
    if (reuse.graph != nullptr) kept = reuse.graph->count() - reuse.dead.count();
    GRAPE_TRY(check(shape, options, kept + entries.size()));
    std::unique_ptr<GraphBuilder> out(new GraphBuilder(shape, options, std::move(read)));
    if (reuse.graph != nullptr) {
        if (kept == 0)
            return Status::make_invalid("graph: the old graph has no nodes left to reuse");
        if (reuse.graph->shape().code_bytes() != shape.code_bytes()) {
            return Status::make_invalid("graph: the old graph has a different code size");
        }
        out->reuse_ = std::move(reuse);
        out->kept_ = static_cast<uint32_t>(kept);
    }
    Blocks& blocks = out->graph_.blocks;
    blocks.shape = {static_cast<uint32_t>(kept + entries.size()), growing_degree(options.degree),
                    shape.code_bytes(), weight_bytes(shape)};
    if (!scratch) scratch = storage::ScratchMemory::create_without_file;
    const size_t sketch_bytes = SketchFormat::of(shape, options.packing).bytes;
    GRAPE_ASSIGN(blocks.owner, scratch(blocks.shape.bytes() + sketch_bytes * blocks.shape.count +
                                       vector::codes::kEntryStepBytes));
    blocks.memory = blocks.owner->data();
    out->graph_.sketches = blocks.memory + blocks.shape.bytes();
    out->place_new(std::move(entries));
    out->step_ = out->kept_ != 0 ? &GraphBuilder::reuse : &GraphBuilder::train;
    return out;
}

// Numbers new nodes in random order. In stored order, similar vectors would often be in the same
// batch, where they cannot find each other.
void GraphBuilder::place_new(std::vector<VectorEntry> entries) {
    const auto count = static_cast<uint32_t>(entries.size());
    node_of_.resize(count);
    for (uint32_t i = 0; i < count; ++i) node_of_[i] = kept_ + i;
    for (uint32_t i = count; i > 1; --i) {
        std::swap(node_of_[i - 1], node_of_[static_cast<size_t>(mix(options_.seed + i) % i)]);
    }
    graph_.entries.resize(size_t{kept_} + count);
    for (uint32_t i = 0; i < count; ++i) graph_.entries[node_of_[i]] = entries[i];
}

void GraphBuilder::start_workers() {
    workers_ = std::make_unique<Workers>(std::clamp(threads_, 1u, kThreadsMax));
    while (scratch_.size() < workers_->count()) {
        scratch_.push_back(
            std::make_unique<LinkScratch>(graph_.blocks, graph_.shape.link_measure()));
    }
    threads_started_ = threads_;
}

Status GraphBuilder::run(const std::function<bool()>& stop) {
    stop_ = &stop;
    while (step_ != nullptr) {
        if (stop && stop()) return Status::make_cancelled("graph build: stopped");
        if (threads_ != threads_started_) start_workers();
        GRAPE_TRY((this->*step_)());
    }
    return {};
}

Status GraphBuilder::reuse() {
    graph_.scale = reuse_.graph->scale();
    GRAPE_TRY(load_kept(*reuse_.graph, reuse_.dead, graph_, *workers_, *stop_));
    reuse_ = {};
    linked_ = kept_;
    progress_.nodes_linked = linked_;
    step_ = &GraphBuilder::read_vectors;
    return {};
}

Status GraphBuilder::train() {
    const auto count = static_cast<uint32_t>(node_of_.size());
    if (options_.scale) {
        graph_.scale = *options_.scale;
    } else {
        GRAPE_ASSIGN(graph_.scale, train_scale(graph_.shape, count, read_));
    }
    step_ = &GraphBuilder::read_vectors;
    return {};
}

// Quantises the next kReadAtOnce vectors.
Status GraphBuilder::read_vectors() {
    const auto count = static_cast<uint32_t>(node_of_.size());
    const size_t row_bytes = graph_.shape.row_bytes();
    const uint32_t size = std::min(kReadAtOnce, count - read_count_);
    std::vector<uint8_t> rows(size * row_bytes);
    std::vector<float>& floats = scratch_[0]->beam.floats;
    if (size != 0) GRAPE_TRY(read_(read_count_, size, rows.data()));
    for (uint32_t i = 0; i < size; ++i) {
        const uint32_t node = node_of_[read_count_ + i];
        graph_.scale.encode(rows.data() + i * row_bytes, graph_.blocks.code(node), floats);
        graph_.weigh(node);
        graph_.set_links(node, {});
    }
    read_count_ += size;
    if (read_count_ == count) step_ = &GraphBuilder::sketch;
    return {};
}

// All nodes get new cells, because the data may have drifted. That takes little time.
Status GraphBuilder::sketch() {
    if (const auto format = SketchFormat::of(graph_.shape, graph_.packing); format.bits != 0) {
        const uint32_t count = graph_.blocks.shape.count, cells = Sketcher::cells_for(count);
        GRAPE_ASSIGN(graph_.sketcher,
                     Sketcher::train(graph_.scale, format, cells,
                                     graph_.sample_codes(cells * Sketcher::sample_per_cell),
                                     *workers_, *stop_));
        places_.resize(count);
        GRAPE_TRY(workers_->run(count, *stop_, [&](size_t item, size_t) {
            const auto node = static_cast<uint32_t>(item);
            places_[node] = graph_.sketcher->encode(graph_.blocks.code(node), graph_.sketch(node));
        }));
    }
    // Sketches of half the usual size would mislead the search for links.
    if (const auto usual = SketchFormat::of(graph_.shape);
        usual.bits != 0 && 2 * graph_.sketcher->format().code_bytes() > usual.code_bytes()) {
        if (graph_.packing == vector::codes::Packing::none) graph_.defaults = kFastDefaults;
        // Sketches estimate the distances of queries. With the dot product, these suit the choice
        // of links only if all vectors have about the same length.
        const CodeScale::Parameters& scale = graph_.scale.parameters();
        searches_sketches_ = scale.query_norm >= 0.97F * scale.norm_max;
    }
    step_ = &GraphBuilder::survey;
    return {};
}

Status GraphBuilder::survey() {
    GRAPE_ASSIGN(landmarks_, find_landmarks(graph_.shape, graph_.blocks, kept_, *stop_));
    step_ = &GraphBuilder::link_batch;
    return {};
}

// Takes nodes that are spread over those below `spread_end`, and the landmarks below `end`.
void GraphBuilder::choose_entry_points(uint32_t spread_end, uint32_t end, bool for_sketches) {
    constexpr uint32_t kPerCell = 16;
    const uint32_t cells = for_sketches ? graph_.sketcher->cells() : 0;
    const std::vector<uint32_t> spread = spread_nodes(spread_end, kPerCell * cells);
    Entrances& out = graph_.entrances = {};
    std::set_union(spread.begin(), spread.end(), landmarks_.begin(),
                   std::lower_bound(landmarks_.begin(), landmarks_.end(), end),
                   std::back_inserter(out.nodes));
    if (!for_sketches) return;
    sort_by_place(out.nodes);
    out.ends.resize(cells);
    for (const uint32_t node : out.nodes) ++out.ends[places_[node] >> 24];
    std::partial_sum(out.ends.begin(), out.ends.end(), out.ends.begin());
}

void GraphBuilder::sort_by_place(std::vector<uint32_t>& nodes) const {
    if (places_.empty()) return;
    std::vector<uint64_t> keys(nodes.size());
    for (uint32_t i = 0; i < nodes.size(); ++i) keys[i] = uint64_t{places_[nodes[i]]} << 32 | i;
    std::ranges::sort(keys);
    for (uint64_t& key : keys) key = nodes[static_cast<uint32_t>(key)];
    std::ranges::transform(keys, nodes.begin(),
                           [](uint64_t node) { return static_cast<uint32_t>(node); });
}

uint32_t GraphBuilder::batch_end() const {
    const uint32_t count = graph_.blocks.shape.count;
    if (linked_ == 0) return std::min(count, kFirstNodes);
    // Nodes of one batch cannot find each other, and new nodes may be far from all kept ones.
    return std::min(count,
                    linked_ + std::clamp((linked_ - kept_) / kBatchPart, 16u, batch_max(count)));
}

Status GraphBuilder::link_batch() {
    const uint32_t first = linked_, end = batch_end();
    if (first == end) {
        step_ = &GraphBuilder::trim;
        return {};
    }
    const uint32_t early = searches_sketches_ ? first : std::min(first, kFirstNodes);
    choose_entry_points(kept_ != 0 ? kept_ : early, first, searches_sketches_);
    std::vector<uint32_t> nodes(end - first);
    std::iota(nodes.begin(), nodes.end(), first);
    sort_by_place(nodes);
    for (const auto& each : scratch_) each->late_finds = 0;
    GRAPE_TRY(workers_->run(nodes.size(), *stop_, [&](size_t item, size_t worker) {
        const uint32_t node = nodes[item];
        first == 0 ? link_first(end, node, worker) : link_node(node, worker);
    }));
    GRAPE_TRY(link_back(first, end));
    adapt_ef(end - first);
    linked_ = end;
    progress_.nodes_linked = linked_;
    return {};
}

// Links a node of the first batch. There is no graph to search yet, so it compares all nodes.
void GraphBuilder::link_first(uint32_t end, uint32_t node, size_t worker) {
    LinkScratch& scratch = *scratch_[worker];
    scratch.nodes.clear();
    for (uint32_t other = 0; other < end; ++other) {
        if (other != node) scratch.nodes.push_back(other);
    }
    choose_links(node, worker);
}

// Selects the links of `node` from scratch.nodes.
void GraphBuilder::choose_links(uint32_t node, size_t worker) {
    LinkScratch& scratch = *scratch_[worker];
    const auto candidates = scratch.chooser.measure(node, scratch.nodes);
    progress_.distances.fetch_add(scratch.nodes.size(), std::memory_order_relaxed);
    graph_.set_links(node, scratch.chooser.choose(candidates, options_.degree));
}

void GraphBuilder::link_node(uint32_t node, size_t worker) {
    constexpr uint32_t kSearchesMore = 2, kEntriesMore = 256;
    LinkScratch& scratch = *scratch_[worker];
    scratch.beam.visited.reset(graph_.blocks.shape.count);
    scratch.candidates.clear();
    if (searches_sketches_) {
        search_sketches(node, scratch);
    } else {
        search_links(node, graph_.entrances.nodes, ef_, scratch);
    }
    // All expanded nodes are candidates. Those on the way give links that lead out of a cluster.
    std::vector<uint64_t>& candidates = scratch.candidates;
    const CandidatePool& pool = scratch.beam.pool;
    const uint32_t tenth = pool.distance_at(std::min<size_t>(pool.answers(), 10) - 1);
    for (size_t i = candidates.size() / 2; i < candidates.size(); ++i) {
        if (CandidatePool::distance_of(candidates[i]) < tenth) ++scratch.late_finds;
    }
    // A tight cluster next to the node fills the pool, and hides other clusters that are as near.
    // Further searches skip the nodes that were visited.
    for (uint32_t more = 0; more < kSearchesMore && scratch.chooser.is_one_cluster(pool, tenth);
         ++more) {
        scratch.nodes.clear();
        for (uint64_t i = more; i < kSearchesMore * kEntriesMore; i += kSearchesMore)
            scratch.nodes.push_back(
                static_cast<uint32_t>(i * linked_ / (kSearchesMore * kEntriesMore)));
        search_links(node, scratch.nodes, options_.ef - options_.ef / 3, scratch);
    }
    if (searches_sketches_ && graph_.shape.distance == vector::Distance::dot) {
        scratch.nodes.resize(candidates.size());
        std::ranges::transform(candidates, scratch.nodes.begin(), CandidatePool::node_of);
        return choose_links(node, worker);
    }
    for (uint64_t& each : candidates)
        each = make_link(CandidatePool::distance_of(each), CandidatePool::node_of(each));
    scratch.sorter.sort(candidates);
    graph_.set_links(node, scratch.chooser.choose(candidates, options_.degree));
}

void GraphBuilder::search_links(uint32_t node, std::span<const uint32_t> entries, uint32_t ef,
                                LinkScratch& scratch) {
    const Blocks& blocks = graph_.blocks;
    MemoryNodes nodes(blocks.memory, blocks.shape);
    const BeamQuery query{blocks.code(node), blocks.shape.code_bytes,
                          vector::codes::code_distances(graph_.shape.link_measure())};
    scratch.beam.pool.reset(ef);
    uint64_t visits = 0;
    beam_search(
        nodes, query, entries, scratch.beam, [](uint32_t) { return true; }, &visits, UINT64_MAX);
    progress_.distances.fetch_add(visits, std::memory_order_relaxed);
}

void GraphBuilder::search_sketches(uint32_t node, LinkScratch& scratch) {
    const Blocks& blocks = graph_.blocks;
    MemoryNodes nodes(blocks.memory, blocks.shape, graph_.sketches,
                      graph_.sketcher->format().bytes);
    AlignedBytes& code = scratch.beam.code;
    code.resize(blocks.shape.code_bytes);
    std::memcpy(code.data(), blocks.code(node), code.size());
    graph_.sketcher->make_query(code.data());
    const BeamQuery query{code.data(), code.size(),
                          vector::codes::code_distances(graph_.shape.measure())};
    // This search also visits nodes beyond its candidates, so it needs fewer of them.
    const size_t ef = ef_ - ef_ * 2 / 5;
    const StoppingRule rule{.ef = ef, .rank = ef, .is_fixed = true};
    uint64_t visits = 0;
    SketchSearch(nodes, query, rule, scratch.beam, [](uint32_t) {
        return true;
    }).run(*graph_.sketcher, graph_.entrances, &visits, UINT64_MAX);
    progress_.distances.fetch_add(visits, std::memory_order_relaxed);
}

// If searches still find some of their ten nearest nodes in their second half, longer ones would
// find more. The aim is one such node in ten searches. With the dot product, most nodes are never
// results, so their links matter less.
void GraphBuilder::adapt_ef(uint32_t searches) {
    constexpr uint32_t kSearchesMin = 1024;
    uint32_t late_finds = 0;
    for (const auto& each : scratch_) late_finds += each->late_finds;
    if (searches < kSearchesMin) return;
    const bool is_dot = graph_.shape.distance == vector::Distance::dot;
    const uint32_t ef_max = options_.ef + options_.ef / (is_dot ? 10 : 1);
    if (late_finds > searches / 8) ef_ = std::min(ef_ + ef_ / 8, ef_max);
    const uint32_t ef_min = options_.ef - options_.ef / (searches_sketches_ ? 2 : 3);
    if (late_finds < searches / 12) ef_ = std::max(ef_ - ef_ / 8, ef_min);
}

// Adds the reverse of each link of the nodes [first, end).
Status GraphBuilder::link_back(uint32_t first, uint32_t end) {
    back_links_.clear();
    back_links_.reserve(size_t{end - first} * options_.degree);
    for (uint32_t node = first; node < end; ++node) {
        const uint8_t* links = graph_.blocks.links(node);
        const uint32_t count = link_count(links, graph_.blocks.shape.degree);
        for (uint32_t i = 0; i < count; ++i) {
            back_links_.push_back(uint64_t{link_at(links, i)} << 32 | node);
        }
    }
    BucketSorter().sort(back_links_);
    std::vector<size_t> starts;
    for (size_t i = 0; i < back_links_.size(); ++i) {
        if (i == 0 || back_links_[i] >> 32 != back_links_[i - 1] >> 32) starts.push_back(i);
    }
    starts.push_back(back_links_.size());
    // Do not pass `stop`: after a cancellation, the next run() would repeat this step with links
    // that are already changed, and the graph would differ.
    return workers_->run(starts.size() - 1, {}, [&](size_t item, size_t worker) {
        const std::span<const uint64_t> all(back_links_);
        add_links(all.subspan(starts[item], starts[item + 1] - starts[item]), worker);
    });
}

void GraphBuilder::add_links(std::span<const uint64_t> back_links, size_t worker) {
    const auto node = static_cast<uint32_t>(back_links.front() >> 32);
    std::vector<uint32_t>& nodes = scratch_[worker]->nodes;
    read_links(graph_.blocks, node, nodes);
    const auto count = std::ssize(nodes);
    for (const uint64_t each : back_links) {
        const auto from = static_cast<uint32_t>(each);
        // Two nodes of the first batch may have chosen each other, so the link may exist.
        if (std::find(nodes.begin(), nodes.begin() + count, from) == nodes.begin() + count) {
            nodes.push_back(from);
        }
    }
    if (nodes.size() > graph_.blocks.shape.degree) {
        choose_links(node, worker);
    } else {
        graph_.set_links(node, nodes);
    }
}

Status GraphBuilder::trim() {
    GRAPE_TRY(workers_->run(linked_, *stop_, [&](size_t item, size_t worker) {
        const auto node = static_cast<uint32_t>(item);
        if (link_count(graph_.blocks.links(node), graph_.blocks.shape.degree) <= options_.degree)
            return;
        read_links(graph_.blocks, node, scratch_[worker]->nodes);
        choose_links(node, worker);
    }));
    step_ = &GraphBuilder::connect;
    return {};
}

Status GraphBuilder::connect() {
    choose_entry_points(linked_, linked_, graph_.sketcher.has_value());
    link_equal_codes(graph_.blocks, graph_.degree);
    add_in_links(graph_.blocks, graph_.degree, options_.in_links);
    graph_.order = connect_nodes(graph_.blocks, graph_.degree, graph_.entrances.nodes);
    sort_by_place(graph_.order);
    for (size_t at = 0; at < places_.size(); at += Entrances::nodes_per_place)
        graph_.entrances.places.push_back(places_[graph_.order[at]]);
    step_ = &GraphBuilder::fill;
    return {};
}

// Can be repeated until the gaps are closed.
Status GraphBuilder::fill() {
    if (SketchFormat::of(graph_.shape).bits != 0) {
        std::vector<std::unique_ptr<LinkFiller>> fillers(workers_->count());
        for (auto& filler : fillers) {
            filler = std::make_unique<LinkFiller>(graph_.blocks, graph_.shape.link_measure());
        }
        GRAPE_TRY(workers_->run(linked_, *stop_, [&](size_t item, size_t worker) {
            fillers[worker]->fill(graph_.order[item], graph_.degree);
        }));
        for (uint32_t node = 0; node < linked_; ++node) {
            LinkFiller::close_gap(graph_.blocks, node, graph_.degree);
        }
    }
    scratch_.clear();
    workers_.reset();
    step_ = nullptr;
    return {};
}

// No linked node has a link to a later one. The draft borrows the large parts.
Status GraphBuilder::write_draft(storage::BlobWriter& out) {
    GRAPE_DCHECK(linked_ != 0);
    BuiltGraph draft;
    draft.shape = graph_.shape;
    draft.scale = graph_.scale;
    draft.blocks.shape = graph_.blocks.shape;
    draft.blocks.shape.count = linked_;
    draft.degree = graph_.blocks.shape.degree;
    draft.entrances.nodes = {0};
    draft.order.resize(linked_);
    std::iota(draft.order.begin(), draft.order.end(), 0u);
    draft.blocks.memory = graph_.blocks.memory;
    draft.entries.swap(graph_.entries);
    Status written = base::catch_nomem([&] { return write_graph_section(out, draft).status(); });
    draft.entries.swap(graph_.entries);
    return written;
}

BuiltGraph GraphBuilder::take() {
    GRAPE_DCHECK(step_ == nullptr);
    return std::move(graph_);
}

}  // namespace grape::index::graph
