#include "core/engine/maintenance/partition_build.h"

#include "core/engine/maintenance/graph_draft.h"
#include "core/engine/maintenance/index_file.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

using index::partition::PartitionBuilder;
using index::partition::PartitionIndex;

// A measurement takes longer than a small extension, and searches scan the new vectors meanwhile.
// So partitions next to a graph, and those of multi-vectors, are measured again only whenever they
// have grown by half.
bool keeps_curve(const PartitionIndex& old, const PartitionIndex& now) {
    const index::partition::PartitionFacts &before = old.facts(), &after = now.facts();
    uint64_t next = after.clustered;
    while (next <= old.count()) next += next / 2 + 1;
    return (after.versions.after != 0 || now.is_multi()) && before.clustered == after.clustered &&
           old.count() < now.count() && now.count() > after.clustered && now.count() < next;
}

class PartitionBuild {
  public:
    PartitionBuild(snapshot::Services& services, commit::CommitQueue& commit_queue,
                   const GraphPlan& plan, CurrentVector vector)
        : services_(services),
          file_(services, commit_queue, plan),
          plan_(plan),
          vector_(std::move(vector)),
          ends_graph_(vector_.choice(services.sizes).is_graph_replaced()) {}

    Status run(index::partition::PartitionOptions options, bool may_resume);

  private:
    Status write(PartitionBuilder& builder);
    Status enter(PartitionBuilder& builder);

    snapshot::Services& services_;
    IndexFile file_;
    const GraphPlan& plan_;
    const CurrentVector vector_;
    const bool ends_graph_;
    std::shared_ptr<PartitionIndex> index_;  // of the last slice
};

Status PartitionBuild::run(index::partition::PartitionOptions options, bool may_resume) {
    snapshot::VectorSegments segments = vector_.segments();
    if (ends_graph_) segments.delete_graph();
    const auto old = segments.partitions ? segments.partitions->index : nullptr;
    if (old != nullptr && old->is_damaged()) {
        services_.warn(*vector_.collection, "file ", old->blob().identity().file_number,
                       " is damaged; the partitions will be rebuilt");
    }
    const auto draft =
        ends_graph_ && may_resume ? open_partition_draft(services_, vector_) : nullptr;
    PartitionBuilder builder(segments.all, vector_.collection->flat_shape(vector_.number),
                             draft != nullptr ? draft : old, std::move(options));
    GRAPE_ASSIGN(const bool any, builder.prepare());
    if (!any) return {};
    const uint64_t old_count = old == nullptr || old->is_damaged() ? 0 : segments.partitioned();
    do {
        GRAPE_TRY(write(builder));
        builder.continue_from(index_);
        const bool is_better = !ends_graph_ && index_->count() > old_count;
        if (builder.is_done() || is_better) {
            GRAPE_TRY(enter(builder));
        } else if (ends_graph_) {
            GRAPE_TRY(file_.enter_draft({.blob = {}, .checkpoint = index_->facts().versions.last}));
        }
    } while (!builder.is_done());
    return {};
}

Status PartitionBuild::write(PartitionBuilder& builder) {
    const snapshot::Collection& collection = *vector_.collection;
    GRAPE_ASSIGN(storage::BlobWriter* const out, file_.create());
    GRAPE_TRY(builder.write_slice(*out));
    GRAPE_TRY(file_.finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 file_.open(collection.vector(vector_.number).placement));
    GRAPE_ASSIGN(index_, PartitionIndex::open(std::move(blob), plan_.vector_id,
                                              collection.flat_shape(vector_.number)));
    return {};
}

Status PartitionBuild::enter(PartitionBuilder& builder) {
    // Next to a graph, they are small and often replaced. Searches must not pay for that each time.
    if (vector_.segments().graph && !ends_graph_) GRAPE_TRY(index_->blob().load_for_short_use());
    const std::optional<snapshot::PartitionState>& old = vector_.segments().partitions;
    if (old && keeps_curve(*old->index, *index_)) {
        index_->set_curve(old->index->curve());
    } else {
        GRAPE_ASSIGN(const index::partition::ReachCurve curve,
                     builder.measure(*index_, vector_.places()));
        index_->set_curve(curve);
    }
    const base::MutexLock lock(services_.register_mutex);
    GRAPE_ASSIGN(const CurrentVector now, plan_.current(services_));
    if (now.shard == nullptr) return Status::make_cancelled("partitions: the vector was deleted");
    IndexMarks marks;
    GRAPE_TRY(
        marks.make(services_, now, std::nullopt, snapshot::PartitionState{index_}, ends_graph_));
    const auto place = [&](snapshot::VectorSegments& newest, uint32_t id, uint64_t writer) {
        if (ends_graph_) newest.draft.reset();
        return marks.apply(newest, id, writer);
    };
    GRAPE_ASSIGN(const bool entered, file_.enter(place));
    if (!entered) return Status::make_cancelled("partitions: the vector was deleted");
    services_.snapshots.reclaim();
    return {};
}

}  // namespace

Result<index::partition::PartitionOptions> partition_options(const snapshot::Services& services,
                                                             const GraphPlan& plan,
                                                             const std::function<bool()>& stop,
                                                             base::MemoryHold& memory) {
    index::partition::PartitionOptions out;
    // A graph build that has paused for this one may use a part of the budget.
    const base::MemoryBudget& budget = services.build_memory;
    out.memory_bytes = std::min(services.sizes.partition_build_bytes_max,
                                budget.bytes_max() - std::min(budget.used(), budget.bytes_max()));
    GRAPE_TRY(memory.grow(out.memory_bytes, "partitions"));
    out.vector_id = plan.vector_id;
    out.threads = [&plan, cores = services.build_threads()] {
        return plan.is_awaited() ? cores : 1;
    };
    out.stop = stop;
    return out;
}

Status build_partitions(snapshot::Services& services, commit::CommitQueue& commit_queue,
                        const GraphPlan& plan, bool erases, const std::function<bool()>& stop,
                        GraphCounts* counts) {
    base::MemoryHold memory(services.build_memory);
    GRAPE_ASSIGN(index::partition::PartitionOptions options,
                 partition_options(services, plan, stop, memory));
    options.erases = erases;
    options.progress = [counts](uint64_t done, uint64_t total) {
        if (counts == nullptr) return;
        counts->building = total;
        counts->building_linked = done;
    };
    Status built;
    // If the old partitions or the draft turn out to be damaged, the second attempt does not use
    // them.
    for (int attempt = 0; attempt < 2; ++attempt) {
        GRAPE_ASSIGN(CurrentVector vector, plan.current(services));
        if (vector.shard == nullptr) return {};
        options.rows_high = vector.shard->rows.high();
        built = PartitionBuild(services, commit_queue, plan, std::move(vector))
                    .run(options, attempt == 0);
        if (built.code() != base::Code::corrupt) break;
    }
    options.progress(0, 0);
    // Without `stop`, the vector was deleted.
    return built.code() == base::Code::cancelled && !stop() ? Status() : built;
}

}  // namespace grape::engine::maintenance
