#include "core/engine/maintenance/graph_build.h"

#include <algorithm>
#include <cstring>

#include "core/engine/commit/segment_records.h"
#include "core/index/graph/graph_builder.h"
#include "core/index/graph/scale_training.h"
#include "core/index/unindexed/unindexed_search.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

// The vectors that become new nodes, and their locations.
struct NewNodes {
    std::vector<index::VectorEntry> entries;
    struct Source {
        uint32_t segment = 0, position = 0;  // `segment`: index in segments().all
    };
    std::vector<Source> sources;
    std::vector<index::VectorEntry> zeros;  // of all zero nodes, also those of the old graph
};

class GraphBuild {
  public:
    GraphBuild(snapshot::Services& services, commit::CommitQueue& commit_queue,
               const GraphPlan& plan, const std::function<bool()>& stop)
        : services_(services), commit_queue_(commit_queue), plan_(plan), stop_(stop) {}
    ~GraphBuild();

    // Returns false if there are no vectors to add. `anew`: build from scratch instead of extending
    // the old graph.
    Result<bool> prepare(bool anew);
    Status build(GraphCounts& counts);
    Status write();
    Status enter();
    void release_partitions() const { segments().partitions->release(current_segments()); }
    bool reuses() const { return reuses_; }
    uint64_t linked() const { return linked_; }

  private:
    const snapshot::VectorSegments& segments() const { return shard_->vectors[vector_]; }
    std::optional<uint32_t> vector_in(const snapshot::CollectionState* collection) const;
    Status gather(bool reuse);
    Status separate_zeros();
    Result<index::graph::GraphReuse> reuse_old();
    Result<bool> gather_new();
    uint64_t block_bytes_max() const;
    std::vector<index::SegmentView> current_segments() const;
    Result<index::graph::ScratchMaker> hold_memory(index::graph::GraphBuildOptions& options);
    Status read(uint32_t first, uint32_t count, uint8_t* out) const;
    Status apply(commit::StagedCommit& staged);
    static Status mark_newly_deleted(index::SegmentView& segment, const index::SegmentView& marked,
                                     snapshot::GraphState& graph, uint64_t writer);

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const GraphPlan& plan_;
    const std::function<bool()>& stop_;
    std::shared_ptr<const snapshot::Snapshot> snapshot_;
    std::shared_ptr<const snapshot::Collection> collection_;
    std::shared_ptr<const snapshot::ShardState> shard_;
    uint32_t vector_ = 0;  // number of the vector in `collection_` and `shard_`
    NewNodes new_nodes_;
    base::MemoryHold memory_;
    std::unique_ptr<index::graph::GraphBuilder> builder_;
    uint64_t kept_ = 0;  // nodes taken from the old graph
    uint64_t linked_ = 0;
    uint64_t file_ = 0;
    storage::BlobIdentity blob_;
    index::SectionLocation location_;
    std::shared_ptr<const index::graph::GraphSegment> segment_;
    std::vector<index::SegmentView> marked_;
    snapshot::GraphState marked_graph_;
    std::set<uint64_t> old_files_;
    bool reuses_ = false, handed_over_ = false;
};

GraphBuild::~GraphBuild() {
    if (handed_over_ || file_ == 0) return;
    segment_.reset();
    marked_graph_ = {};
    services_.files->delete_when_unused(file_);
}

// Collects the current vectors in files. With `reuse`, only those that are not in the old graph.
Status GraphBuild::gather(bool reuse) {
    reuses_ = reuse;
    const std::vector<index::SegmentView>& all = segments().all;
    std::vector<index::VectorEntry> entries;
    for (uint32_t i = 0; i < all.size(); ++i) {
        const index::SegmentView& segment = all[i];
        if (!segment.data->in_file() || segment.length == 0) continue;
        entries.resize(segment.length);
        GRAPE_TRY(segment.data->entries(0, entries));
        for (uint32_t position = 0; position < segment.length; ++position) {
            if (segment.deleted.test(position) || (reuse && segment.indexed.test(position)))
                continue;
            new_nodes_.entries.push_back(entries[position]);
            new_nodes_.sources.push_back({i, position});
        }
    }
    return separate_zeros();
}

// Moves the vectors that become zero nodes to their own list.
Status GraphBuild::separate_zeros() {
    auto& [entries, sources, zeros] = new_nodes_;
    GRAPE_ASSIGN(std::vector<bool> is_zero,
                 index::graph::find_zero_vectors(collection_->graph_shape(vector_),
                                                 static_cast<uint32_t>(entries.size()),
                                                 std::bind_front(&GraphBuild::read, this), stop_));
    // A graph needs one ordinary node.
    if (!reuses_ && !is_zero.empty() &&
        std::find(is_zero.begin(), is_zero.end(), false) == is_zero.end())
        is_zero[0] = false;
    size_t kept = 0;
    for (size_t i = 0; i < is_zero.size(); ++i) {
        if (is_zero[i]) {
            zeros.push_back(entries[i]);
        } else {
            entries[kept] = entries[i];
            sources[kept++] = sources[i];
        }
    }
    entries.resize(kept);
    sources.resize(kept);
    return {};
}

// The builder does not know zero nodes, so it removes them, and write() adds them again.
Result<index::graph::GraphReuse> GraphBuild::reuse_old() {
    index::graph::GraphReuse out{segments().graph->segment, segments().graph->deleted};
    const uint32_t first = out.graph->linked_nodes();
    std::vector<index::VectorEntry> entries(out.graph->zero_nodes());
    GRAPE_TRY(out.graph->entries(first, entries));
    const uint64_t writer = base::next_writer();
    for (uint32_t i = 0; i < entries.size(); ++i) {
        if (out.dead.test(first + i)) continue;
        out.dead.set(first + i, writer);
        new_nodes_.zeros.push_back(entries[i]);
    }
    return out;
}

// Copies adjacent vectors together: neighbours in the list are mostly neighbours in a file too.
Status GraphBuild::read(uint32_t first, uint32_t count, uint8_t* out) const {
    const std::vector<index::SegmentView>& all = segments().all;
    for (uint32_t i = first; i < first + count;) {
        const NewNodes::Source& from = new_nodes_.sources[i];
        uint32_t together = 1;
        while (i + together < first + count &&
               new_nodes_.sources[i + together].segment == from.segment &&
               new_nodes_.sources[i + together].position == from.position + together) {
            ++together;
        }
        const index::VectorSegment& data = *all[from.segment].data;
        GRAPE_ASSIGN(const index::VectorBlock block, data.block(from.position, together));
        const size_t bytes = size_t{block.count} * data.row_bytes();
        std::memcpy(out, block.vectors, bytes);
        out += bytes;
        i += block.count;
    }
    return {};
}

// Collects the vectors to add to the old graph. Returns false, with nothing collected, if the graph
// must be built from scratch.
Result<bool> GraphBuild::gather_new() {
    const std::optional<snapshot::GraphState>& old = segments().graph;
    if (!old || needs_rebuild(*old)) return false;
    // A single node can be a zero vector; see separate_zeros().
    const uint32_t linked = old->segment->linked_nodes();
    if (linked == 1 || uint64_t{old->deleted.count()} * 5 > linked) return false;
    GRAPE_TRY(gather(true));
    const auto count = static_cast<uint32_t>(new_nodes_.entries.size());
    GRAPE_ASSIGN(const bool fits, index::graph::scale_fits(
                                      old->segment->scale(), collection_->graph_shape(vector_),
                                      count, [this](uint32_t first, uint32_t size, uint8_t* out) {
                                          return read(first, size, out);
                                      }));
    if (!fits) new_nodes_ = {};
    return fits;
}

Result<bool> GraphBuild::prepare(bool anew) {
    builder_.reset();
    new_nodes_ = {};
    snapshot_ = services_.snapshots.current();
    const snapshot::CollectionState* found = snapshot_->state().collections.find(plan_.collection);
    const std::optional<uint32_t> vector = vector_in(found);
    if (!vector) return false;
    vector_ = *vector;
    collection_ = found->collection;
    GRAPE_ASSIGN(shard_, found->shard->get());
    snapshot_.reset();  // shard_ keeps the segments; keys are not read
    const std::optional<snapshot::GraphState>& old = segments().graph;
    if (old && old->segment->is_damaged()) {
        base::log(services_.logger, base::LogLevel::warning,
                  base::cat("collection '", collection_->name(), "': the graph of vector '",
                            collection_->vector(vector_).name, "' in file ",
                            old->segment->blob().identity().file_number,
                            " is damaged; the graph will be rebuilt"));
    }
    GRAPE_ASSIGN(const bool reuse, anew ? Result<bool>(false) : gather_new());
    if (!reuse) GRAPE_TRY(gather(false));
    const vector::codes::Packing packing = collection_->packing(vector_);
    // A graph without new nodes is only written to pack its codes differently, or to remove nodes.
    if (new_nodes_.entries.empty() && new_nodes_.zeros.empty() &&
        (!reuse || (old->segment->packing() == packing && old->deleted.count() == 0)))
        return false;
    index::graph::GraphReuse from;
    if (reuse) {
        GRAPE_ASSIGN(from, reuse_old());
    }
    index::graph::GraphBuildOptions options;
    options.threads = plan_.threads;
    options.packing = packing;
    kept_ = reuse ? from.graph->count() - from.dead.count() : 0;
    options.block_bytes_max = block_bytes_max();
    GRAPE_ASSIGN(index::graph::ScratchMaker scratch, hold_memory(options));
    GRAPE_ASSIGN(builder_, index::graph::GraphBuilder::create(
                               collection_->graph_shape(vector_), options, new_nodes_.entries,
                               [this](uint32_t first, uint32_t count, uint8_t* out) {
                                   return read(first, count, out);
                               },
                               std::move(from), std::move(scratch)));
    return true;
}

// Codes of neighbours make a graph up to five times as large. Searches in memory are faster with
// them only if the whole graph fits there. With placement `cold`, they save most of the reads.
uint64_t GraphBuild::block_bytes_max() const {
    if (collection_->vector(vector_).placement == storage::Placement::cold) return UINT64_MAX;
    return services_.sizes.neighbour_codes_max / (kept_ + new_nodes_.entries.size());
}

// Returns the segments of the newest snapshot; none if the vector was deleted.
std::vector<index::SegmentView> GraphBuild::current_segments() const {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const snapshot::CollectionState* found = snapshot->state().collections.find(plan_.collection);
    const std::optional<uint32_t> vector = vector_in(found);
    const auto shard = vector ? found->shard->loaded() : nullptr;
    if (shard == nullptr) return {};
    return shard->vectors[*vector].all;
}

// Reserves the memory of the build. Nodes that do not fit into the budget are put into a mapped
// scratch file. Vectors with `cold` placement must not be mapped, so their build fails instead.
// Each thread needs memory of its own: if that is too much, only one thread builds. If it is
// still too much, the graph gets the compact layout, which needs no projection.
Result<index::graph::ScratchMaker> GraphBuild::hold_memory(
    index::graph::GraphBuildOptions& options) {
    const uint64_t nodes = kept_ + new_nodes_.entries.size();
    const index::graph::GraphShape shape = collection_->graph_shape(vector_);
    const bool may_map = collection_->vector(vector_).placement != storage::Placement::cold;
    const uint64_t sources = (new_nodes_.entries.size() + new_nodes_.zeros.size()) *
                             (2 * sizeof(index::VectorEntry) + sizeof(NewNodes::Source));
    memory_ = base::MemoryHold(services_.build_memory);
    const auto least_bytes = [&] {
        const auto needed = index::graph::GraphBuilder::memory(shape, options, nodes);
        return needed.other_bytes + sources + (may_map ? 0 : needed.block_bytes);
    };
    const auto fits = [&] { return least_bytes() <= services_.build_memory.bytes_max(); };
    options.threads = 1;
    if (!fits()) options.block_bytes_max = 0;
    options.threads = plan_.threads;
    if (!fits()) options.threads = 1;
    if (!fits()) {
        // Builds get 3/16 of the limit (core/engine/memory_plan.cc).
        return Status::make_nomem("memory_bytes_max: too small to build a graph of ", nodes,
                                  " vectors (minimum ", (least_bytes() / 3 * 16 >> 20) + 1,
                                  " MiB)");
    }
    const auto needed = index::graph::GraphBuilder::memory(shape, options, nodes);
    GRAPE_TRY(memory_.grow(needed.other_bytes + sources, "graph"));
    const Status blocks = memory_.grow(needed.block_bytes, "graph");
    if (blocks.ok()) return index::graph::ScratchMaker();
    if (!may_map) return blocks;
    return index::graph::ScratchMaker(
        [this](size_t size_bytes) { return services_.blobs->scratch(size_bytes); });
}

Status GraphBuild::build(GraphCounts& counts) {
    const index::graph::GraphProgress& progress = builder_->progress();
    counts.building = new_nodes_.entries.size();
    const Status built = builder_->run([&] {
        const uint64_t linked = progress.nodes_linked;
        counts.building_linked = linked - std::min(linked, kept_);
        if (segments().partitions->take_request()) {
            segments().partitions->build(current_segments(), collection_->graph_shape(vector_),
                                         services_.pinned_memory, stop_);
        }
        return stop_();
    });
    counts.building = 0;
    counts.building_linked = 0;
    GRAPE_TRY(built);
    linked_ = new_nodes_.entries.size();
    new_nodes_ = {{}, {}, std::move(new_nodes_.zeros)};
    return {};
}

Status GraphBuild::write() {
    index::graph::BuiltGraph graph = builder_->take();
    for (const index::VectorEntry& each : new_nodes_.zeros) graph.add_zero_node(each);
    builder_.reset();
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> out,
                 services_.blobs->create(number, storage::BlobKind::graph, collection_->number()));
    GRAPE_ASSIGN(location_, index::graph::write_graph_section(*out, graph));
    GRAPE_ASSIGN(blob_, out->finish());
    file_ = number;
    // Partitions and pinned files share one budget.
    if (services_.memory_is_limited()) segments().partitions->release({});
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 services_.files->open(blob_, storage::BlobKind::graph,
                                       collection_->vector(vector_).placement));
    GRAPE_ASSIGN(segment_, index::graph::GraphSegment::open(std::move(blob), location_,
                                                            collection_->graph_shape(vector_)));
    // Check and map the pages now, while they are cached. Otherwise each of the first searches
    // would take 2 to 4 ms longer.
    return segment_->check_all();
}

// Returns the number that the vector has now. Returns nothing if it was deleted, or if `collection`
// is null.
std::optional<uint32_t> GraphBuild::vector_in(const snapshot::CollectionState* collection) const {
    if (collection == nullptr) return std::nullopt;
    return collection->collection->number_of_vector(plan_.vector_id);
}

Status GraphBuild::enter() {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const snapshot::CollectionState* found = snapshot->state().collections.find(plan_.collection);
    const std::optional<uint32_t> vector = vector_in(found);
    if (!vector) return {};
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> shard, found->shard->get());
    marked_ = shard->vectors[*vector].all;
    for (index::SegmentView& segment : marked_) {
        segment.indexed = {};
        segment.deleted_indexed = 0;
    }
    marked_graph_ = snapshot::GraphState::of(segment_, services_.pinned_memory);
    GRAPE_TRY(
        snapshot::mark_indexed(marked_graph_, marked_, shard->rows.high(), base::next_writer()));
    // Quantise vectors that arrived during the build now, so that the first search does not pay for
    // it.
    GRAPE_TRY(marked_graph_.unindexed->encode(marked_));
    commit::Change change;
    change.is_commit = false;
    change.apply = [this](commit::StagedCommit& staged) { return apply(staged); };
    GRAPE_TRY(commit_queue_.run(change));
    if (!handed_over_) return {};
    for (const uint64_t file : old_files_) services_.files->delete_when_unused(file);
    return {};
}

// Marks nodes as deleted if their vectors were deleted or replaced after enter() marked the indexed
// vectors.
Status GraphBuild::mark_newly_deleted(index::SegmentView& segment, const index::SegmentView& marked,
                                      snapshot::GraphState& graph, uint64_t writer) {
    if (segment.deleted.count() == marked.deleted.count()) return {};
    for (uint32_t position = 0; position < segment.length; ++position) {
        if (!segment.indexed.test(position) || !segment.deleted.test(position)) continue;
        ++segment.deleted_indexed;
        uint32_t row = 0;
        GRAPE_TRY(segment.data->rows(position, std::span(&row, 1)));
        GRAPE_ASSIGN(const uint32_t node, graph.segment->find(row));
        graph.deleted.set(node, writer);
    }
    return {};
}

Status GraphBuild::apply(commit::StagedCommit& staged) {
    const snapshot::CollectionState* found = staged.state().collections.find(plan_.collection);
    const std::optional<uint32_t> vector = vector_in(found);
    if (!vector) return {};  // deleted meanwhile: the file is discarded
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
    snapshot::VectorSegments& now = shard->state->vectors[*vector];
    snapshot::GraphState graph = marked_graph_;
    graph.id = shard->state->next_segment_id++;
    for (index::SegmentView& segment : now.all) {
        segment.indexed = {};
        segment.deleted_indexed = 0;
        const auto same = std::find_if(marked_.begin(), marked_.end(),
                                       [&segment](const index::SegmentView& each) {
                                           return each.data->id() == segment.data->id();
                                       });
        if (same == marked_.end()) continue;
        segment.indexed = same->indexed;
        GRAPE_TRY(mark_newly_deleted(segment, *same, graph, staged.writer()));
    }
    const uint32_t index = storage::kGraphIndexBase + plan_.vector_id;
    old_files_.clear();
    GRAPE_TRY(commit::remove_segment_records(staged, shard->change.shard, index, &old_files_));
    for (const uint64_t file : old_files_) staged.delete_file(file);
    storage::SegmentRecord record;
    record.blob = blob_;
    record.offset = location_.offset;
    record.length = location_.length;
    record.segment_id = graph.id;
    record.count = segment_->count();
    staged.batch().put(storage::segment_key(shard->change.shard, index, graph.id),
                       storage::encode(record));
    now.graph = std::move(graph);
    staged.add_file(file_);
    handed_over_ = true;
    return {};
}

}  // namespace

Status build_graph(snapshot::Services& services, commit::CommitQueue& commit_queue,
                   base::Mutex& work_mutex, const GraphPlan& plan,
                   const std::function<bool()>& stop, GraphCounts& counts) {
    GraphBuild build(services, commit_queue, plan, stop);
    GRAPE_ASSIGN(bool any, build.prepare(false));
    if (!any) return {};
    ++counts.started;
    Status built = build.build(counts);
    // The old graph is damaged. Build from scratch, which needs only the vectors.
    if (built.code() == base::Code::corrupt && build.reuses()) {
        GRAPE_ASSIGN(any, build.prepare(true));
        built = any ? build.build(counts) : Status();
    }
    GRAPE_TRY(built);
    if (!any) return {};
    GRAPE_TRY(build.write());
    {
        const base::MutexLock work(work_mutex);
        GRAPE_TRY(build.enter());
    }
    ++counts.done;
    counts.vectors_linked += build.linked();
    build.release_partitions();
    return {};
}

}  // namespace grape::engine::maintenance
