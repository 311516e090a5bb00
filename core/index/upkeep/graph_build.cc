#include <algorithm>
#include <utility>

#include "core/base/nomem.h"
#include "core/index/graph/graph_builder.h"
#include "core/index/graph/scale_training.h"
#include "core/index/recall/recall_measure.h"
#include "core/index/recall/scale_choice.h"
#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"
#include "core/index/upkeep/graph_draft.h"
#include "core/index/upkeep/graph_vectors.h"
#include "core/index/upkeep/index_marks.h"

namespace grape::index::upkeep {

using base::Result;
using base::Status;

namespace {

class GraphBuild {
  public:
    explicit GraphBuild(Host& host)
        : host_(host), stop_([this] { return serve_searches() || gives_way(); }) {}

    // Returns false if there are no vectors to add. `anew`: build from scratch instead of extending
    // the old graph.
    Result<bool> prepare(bool anew);
    Status build(Progress& counts);
    Status write();
    Status enter();
    bool reuses() const { return reuses_; }
    uint64_t linked() const { return linked_; }

  private:
    const dense::IndexedVectors& segments() const { return *vector_.vectors; }
    const dense::Settings& settings() const { return vector_.settings; }
    Status choose_base(const Current& vector);
    void save_draft();
    Result<bool> suits(const graph::CodeScale& scale) const;
    Status create_builder();
    bool gives_way();
    void use_all_cores();
    bool is_fast() const;
    bool serve_searches();
    Result<graph::ScratchMaker> hold_memory(const graph::GraphBuildOptions& options);

    Host& host_;
    const std::function<bool()> stop_;  // also true if the build gives way
    const std::unique_ptr<NewFile> file_ = host_.new_file();
    Current vector_;
    uint64_t partitioned_ = 0;  // checkpoint of the shard at the last build of partitions
    graph::GraphShape shape_;   // with the chosen codes
    std::optional<dense::GraphState> base_;  // the old graph or a draft, to extend
    std::optional<GraphVectors> vectors_;
    recall::ExactSample sample_;
    base::MemoryHold memory_;
    std::unique_ptr<graph::GraphBuilder> builder_;
    uint64_t kept_ = 0;          // nodes taken from the old graph
    uint64_t linked_ = 0;        // other nodes
    uint64_t thread_bytes_ = 0;  // the memory of each further thread
    std::shared_ptr<const graph::GraphSegment> segment_;
    bool reuses_ = false, has_draft_ = false;
    bool may_partition_ = true;
    bool is_late_ = false;     // too late to give way
    bool floats_fit_ = false;  // whether there is memory for a graph with codes of floats
};

// Takes the draft or the old graph, unless the new one must be built from scratch for the sake of
// its links.
Status GraphBuild::choose_base(const Current& vector) {
    const auto has_enough_links = [](const dense::GraphState& graph) {
        // A single node can be a zero vector; see GraphVectors::gather().
        const uint32_t linked = graph.segment->linked_nodes();
        return linked != 1 && uint64_t{graph.deleted.count()} * 3 <= linked;
    };
    GRAPE_ASSIGN(base_, open_graph_draft(host_, vector));
    has_draft_ = base_ && has_enough_links(*base_);
    if (!has_draft_) base_ = vector.vectors->parts().graph;
    if (!has_draft_ && base_ && (is_unusable(*base_) || !has_enough_links(*base_))) base_.reset();
    return {};
}

// Whether the scale of the old graph also describes the new vectors.
Result<bool> GraphBuild::suits(const graph::CodeScale& scale) const {
    const GraphVectors::NewNodes nodes = vectors_->new_nodes(true);
    GRAPE_ASSIGN(
        const bool fit,
        graph::lengths_fit(scale, static_cast<uint32_t>(nodes.entries.size()), nodes.read));
    if (!fit) return false;
    if (scale.shape().has_floats) {
        if (!floats_fit_) return false;
        // The vectors that needed floats may be gone.
        if (base_->deleted.count() == 0) return true;
        GRAPE_ASSIGN(const auto best,
                     recall::choose_scale(vectors_->distinct(), sample_, is_fast()));
        return best.shape().has_floats;
    }
    return recall::keeps_order(scale, vectors_->distinct(), sample_, is_fast());
}

Result<bool> GraphBuild::prepare(bool anew) {
    builder_.reset();
    vectors_.reset();
    GRAPE_ASSIGN(Current now, host_.current());
    if (now.vectors == nullptr) return false;
    base_.reset();
    if (!anew) GRAPE_TRY(choose_base(now));
    vector_ = std::move(now);
    const std::optional<dense::GraphState>& old = segments().parts().graph;
    if (old && old->segment->is_damaged()) {
        host_.warn(base::cat("the graph of vector '", settings().name, "' in file ",
                             old->segment->blob().identity().file_number,
                             " is damaged; the graph will be rebuilt"));
    }
    reuses_ = base_.has_value();
    vectors_.emplace(segments().all, dense::graph_shape(settings()));
    GRAPE_TRY(vectors_->gather(reuses_ ? &*base_ : nullptr, stop_));
    if (vectors_->count() == 0) return false;
    // A graph without new vectors is only written to pack its codes differently, or to remove
    // nodes.
    if (reuses_ && !has_draft_ && old->deleted.count() == 0 &&
        vectors_->count() == old->segment->count() && !needs_packing(*old, settings())) {
        return false;
    }
    // The sample is expensive, so it is not drawn if the graph does not fit.
    shape_ = vectors_->distinct().shape;
    GRAPE_TRY(hold_memory({}).status());
    shape_.has_floats = true;
    floats_fit_ = hold_memory({}).ok();
    GRAPE_ASSIGN(sample_, recall::draw_sample(vectors_->distinct(), stop_));
    if (reuses_) {
        GRAPE_ASSIGN(reuses_, suits(base_->segment->scale()));
    }
    GRAPE_TRY(create_builder());
    return true;
}

Status GraphBuild::create_builder() {
    graph::GraphBuildOptions options;
    graph::GraphReuse from;
    if (reuses_) {
        from = {base_->segment, base_->deleted};
        // The builder knows only linked nodes. write() adds the others again.
        const uint64_t writer = base::next_writer();
        for (uint32_t node = from.graph->linked_nodes(); node < from.graph->count(); ++node) {
            from.dead.set(node, writer);
        }
        shape_ = from.graph->shape();
    } else {
        GRAPE_ASSIGN(options.scale, recall::choose_scale(vectors_->distinct(), sample_, is_fast()));
        shape_ = options.scale->shape();
        if (shape_.has_floats && !floats_fit_) {
            // Bytes may still help, and the measured recall tells.
            shape_.has_floats = false;
            options = {};
        }
    }
    base_.reset();
    GraphVectors::NewNodes nodes = vectors_->new_nodes(reuses_);
    linked_ = nodes.entries.size();
    kept_ = vectors_->distinct().size() - linked_;
    options.packing = settings().packing;
    GRAPE_ASSIGN(graph::ScratchMaker scratch, hold_memory(options));
    options.threads = 2;
    thread_bytes_ = graph::GraphBuilder::memory(shape_, options, kept_ + linked_).other_bytes;
    options.threads = 1;
    thread_bytes_ -= graph::GraphBuilder::memory(shape_, options, kept_ + linked_).other_bytes;
    GRAPE_ASSIGN(builder_, graph::GraphBuilder::create(shape_, options, std::move(nodes.entries),
                                                       std::move(nodes.read), std::move(from),
                                                       std::move(scratch)));
    return {};
}

// If its codes are bytes.
bool GraphBuild::is_fast() const {
    return settings().packing == vector::codes::Packing::none &&
           graph::SketchFormat::of(vectors_->distinct().shape).bits != 0;
}

// Pauses the build for partitions, if searches would have to scan many vectors until its end. A
// graph of few vectors is finished within seconds. Returns the result of `host_.stop`.
bool GraphBuild::serve_searches() {
    // With little memory, partitions would be coarse and have many slices.
    const base::MemoryBudget& budget = host_.build_memory;
    if (!may_partition_ || !*segments().is_searched || budget.used() > budget.bytes_max() / 4 * 3) {
        return host_.stop();
    }
    const Status built = base::catch_nomem([&]() -> Status {
        GRAPE_ASSIGN(const Current now, host_.current());
        if (now.vectors == nullptr || now.checkpoint == partitioned_) return {};
        const IndexChoice choice{host_.sizes, now};
        if (choice.vectors / 3 < host_.sizes.partition_vectors_min || choice.is_graph_replaced() ||
            !(choice.are_new_vectors_due(kUnindexedPercentBusy) ||
              choice.parts.partitions.is_damaged())) {
            return {};
        }
        partitioned_ = now.checkpoint;
        return build_partitions(host_, false, false);
    });
    may_partition_ = built.ok();
    if (!built.ok() && built.code() != base::Code::cancelled) {
        base::log_failure(host_.logger, base::LogLevel::warning, built,
                          "searches have no partitions while a graph is built");
    }
    return host_.stop();
}

// Reserves the memory of the build. Nodes that do not fit into the budget are put into a mapped
// scratch file. Vectors with `cold` placement must not be mapped, so their build fails instead.
Result<graph::ScratchMaker> GraphBuild::hold_memory(const graph::GraphBuildOptions& options) {
    const uint64_t nodes = vectors_->distinct().size();
    const bool may_map = settings().placement != storage::Placement::cold;
    const uint64_t sources = vectors_->count() * GraphVectors::bytes_per_vector;
    memory_ = base::MemoryHold(host_.build_memory);
    const auto needed = graph::GraphBuilder::memory(shape_, options, nodes);
    const uint64_t least_bytes = needed.other_bytes + sources + (may_map ? 0 : needed.block_bytes);
    if (least_bytes > host_.build_memory.bytes_max()) {
        // Builds get 3/16 of the limit (core/engine/memory_plan.cc).
        return Status::make_nomem("memory_bytes_max: too small to build a graph of ", nodes,
                                  " vectors (minimum ", (least_bytes / 3 * 16 >> 20) + 1, " MiB)");
    }
    GRAPE_TRY(memory_.grow(needed.other_bytes + sources, "graph"));
    const Status blocks = memory_.grow(needed.block_bytes, "graph");
    if (blocks.ok()) return graph::ScratchMaker();
    if (!may_map) return blocks;
    return graph::ScratchMaker(
        [this](size_t size_bytes) { return host_.blobs.scratch(size_bytes); });
}

// A build that has all vectors goes on.
bool GraphBuild::gives_way() {
    if (is_late_ || !host_.may_give_way()) return false;
    const Result<Current> now = host_.current();
    is_late_ =
        now.ok() && now->vectors != nullptr && now->vectors->current() == segments().current();
    return !is_late_;
}

// As far as there is memory for their threads.
void GraphBuild::use_all_cores() {
    const uint32_t cores = host_.cores;
    uint32_t threads = 1;
    while (threads < cores && memory_.grow(thread_bytes_, "graph").ok()) ++threads;
    builder_->set_threads(threads);
}

// The build also works without it.
void GraphBuild::save_draft() {
    const Status saved = base::catch_nomem([this]() -> Status {
        GRAPE_ASSIGN(storage::BlobWriter* const out, file_->create());
        GRAPE_TRY(builder_->write_draft(*out));
        GRAPE_ASSIGN(const storage::BlobIdentity file, file_->finish());
        return enter_draft(*file_, {file});
    });
    if (saved.ok()) return;
    base::log_failure(host_.logger, base::LogLevel::warning, saved,
                      "the progress of a graph build was not saved");
}

Status GraphBuild::build(Progress& counts) {
    bool is_awaited = false, saves = false;
    uint64_t saved = kept_;
    const graph::GraphProgress& progress = builder_->progress();
    const std::function<bool()> pauses = [&] {
        const uint64_t linked = progress.nodes_linked;
        counts.building_linked = linked - std::min(linked, kept_);
        is_late_ = is_late_ || 4 * counts.building_linked >= 3 * linked_;
        if (!is_awaited && host_.is_awaited()) {
            is_awaited = true;
            use_all_cores();
        }
        saves = is_draft_due(host_.sizes, saved, linked, false) && !host_.stop();
        return saves || stop_();
    };
    counts.building = linked_;
    Status built = builder_->run(pauses);
    for (; saves && built.code() == base::Code::cancelled; built = builder_->run(pauses)) {
        save_draft();
        saved = progress.nodes_linked;
    }
    if (built.code() == base::Code::cancelled && host_.stop() &&
        is_draft_due(host_.sizes, saved, progress.nodes_linked, true)) {
        save_draft();
    }
    counts.building = 0;
    counts.building_linked = 0;
    return built;
}

Status GraphBuild::write() {
    graph::BuiltGraph graph = builder_->take();
    builder_.reset();
    vectors_->add_unlinked(graph);
    GRAPE_ASSIGN(storage::BlobWriter* const out, file_->create());
    GRAPE_ASSIGN(const SectionLocation location, graph::write_graph_section(*out, graph));
    GRAPE_ASSIGN(const storage::BlobIdentity file, file_->finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, host_.open(file, settings().placement));
    GRAPE_ASSIGN(const std::shared_ptr<graph::GraphSegment> segment,
                 graph::GraphSegment::open(std::move(blob), location, shape_));
    segment_ = segment;
    // Check and map the pages now, while they are cached. Otherwise each of the first searches
    // would take 2 to 4 ms longer.
    GRAPE_TRY(segment->check_all());
    Status measured =
        recall::measure_recall(*segment, vectors_->distinct(), sample_, settings().recall, stop_);
    if (measured.code() == base::Code::cancelled && linked_ > host_.sizes.draft_nodes_min / 256) {
        GRAPE_TRY(enter_draft(*file_, {file}));
    }
    return measured;
}

Status GraphBuild::enter() {
    // A graph that has caught up is followed by no other one for this reason.
    const bool catches_up =
        segments().parts().graph && segments().parts().graph->lags &&
        count_unindexed(segments()) * 100 <= segments().current() * kUnindexedPercentLarge;
    const auto add = [&](const Current& now, dense::IndexedVectors& copy) -> Status {
        dense::GraphState graph{segment_};
        graph.lags = !catches_up && now.version != vector_.version;
        copy.drop_graph();
        GRAPE_TRY(dense::mark_indexed(graph, copy.all, now.rows_high));
        copy.parts().graph = std::move(graph);
        copy.parts().draft.reset();
        const std::span<const cells::CellSet::Part> old = copy.parts().partitions.parts();
        Result<cells::CellSet> left =
            cells::CellSet::of({old.begin(), old.end()}, copy.all, now.rows_high);
        // Their damage must not cost the graph.
        if (!left.ok()) copy.drop_partitions();
        if (left.ok()) copy.parts().partitions = std::move(left).value();
        return {};
    };
    GRAPE_TRY(enter_index(host_, *file_, true, add));
    *segments().is_searched = false;
    return {};
}

}  // namespace

Status build_graph(Host& host) {
    GraphBuild build(host);
    Progress& counts = host.progress;
    bool started = false;
    const auto run = [&](bool anew) -> Result<bool> {
        GRAPE_ASSIGN(const bool any, build.prepare(anew));
        if (!any) return false;
        if (!std::exchange(started, true)) ++counts.started;
        GRAPE_TRY(build.build(counts));
        return true;
    };
    Result<bool> built = run(false);
    // The old graph is damaged. Build from scratch, which needs only the vectors.
    if (built.status().code() == base::Code::corrupt && build.reuses()) built = run(true);
    if (!built.ok() || !*built) return built.status();
    GRAPE_TRY(build.write());
    GRAPE_TRY(build.enter());
    ++counts.done;
    counts.vectors_linked += build.linked();
    return {};
}

}  // namespace grape::index::upkeep
