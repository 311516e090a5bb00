#include "core/engine/maintenance/partition_build.h"

#include "core/base/system/machine.h"
#include "core/engine/commit/segment_records.h"
#include "core/engine/maintenance/index_marks.h"
#include "core/index/partition/partition_builder.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

using index::partition::PartitionBuilder;
using index::partition::PartitionIndex;

// A measurement takes longer than a small extension, and searches scan the new vectors meanwhile.
// So partitions next to a graph are measured again only at each further quarter of the vectors for
// which their centres were made.
bool keeps_curve(const PartitionIndex& old, const PartitionIndex& now) {
    const index::partition::PartitionFacts &before = old.facts(), &after = now.facts();
    const uint32_t quarter = after.clustered / 4 + 1;
    return after.versions.after != 0 && before.clustered == after.clustered &&
           old.count() < now.count() && now.count() > after.clustered &&
           old.count() / quarter == now.count() / quarter;
}

class PartitionBuild {
  public:
    PartitionBuild(snapshot::Services& services, commit::CommitQueue& commit_queue,
                   base::Mutex& work_mutex, const GraphPlan& plan, CurrentVector vector)
        : services_(services),
          commit_queue_(commit_queue),
          work_mutex_(work_mutex),
          plan_(plan),
          vector_(std::move(vector)),
          ends_graph_(is_graph_replaced(services.sizes, *vector_.collection, vector_.segments(),
                                        vector_.number)) {}
    ~PartitionBuild() { discard(); }

    Status run(index::partition::PartitionOptions options);

  private:
    Status write(PartitionBuilder& builder);
    Status enter(PartitionBuilder& builder);
    Status apply(commit::StagedCommit& staged, const IndexMarks& marks);
    void discard();

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    base::Mutex& work_mutex_;
    const GraphPlan& plan_;
    const CurrentVector vector_;
    const bool ends_graph_;
    std::shared_ptr<PartitionIndex> index_;  // of the last slice
    uint64_t file_ = 0;                      // its file, unless it was handed over
    std::set<uint64_t> old_files_;
};

void PartitionBuild::discard() {
    index_.reset();
    if (file_ != 0) services_.files->delete_when_unused(std::exchange(file_, 0));
}

Status PartitionBuild::run(index::partition::PartitionOptions options) {
    snapshot::VectorSegments segments = vector_.segments();
    if (ends_graph_) segments.delete_graph();
    const auto old = segments.partitions ? segments.partitions->index : nullptr;
    if (old != nullptr && old->is_damaged()) {
        base::log(services_.logger, base::LogLevel::warning,
                  base::cat("collection '", vector_.collection->name(), "': file ",
                            old->blob().identity().file_number,
                            " is damaged; the partitions will be rebuilt"));
    }
    PartitionBuilder builder(segments.all, vector_.collection->flat_shape(vector_.number), old,
                             std::move(options));
    GRAPE_ASSIGN(const bool any, builder.prepare());
    if (!any) return {};
    const uint64_t old_count = old == nullptr || old->is_damaged() ? 0 : segments.partitioned();
    do {
        GRAPE_TRY(write(builder));
        builder.continue_from(index_);
        const bool is_better = !ends_graph_ && index_->count() > old_count;
        if (builder.is_done() || is_better) GRAPE_TRY(enter(builder));
    } while (!builder.is_done());
    return {};
}

Status PartitionBuild::write(PartitionBuilder& builder) {
    const snapshot::Collection& collection = *vector_.collection;
    discard();
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> out,
                 services_.blobs->create(number, storage::BlobKind::graph, collection.number()));
    GRAPE_TRY(builder.write_slice(*out));
    GRAPE_ASSIGN(const storage::BlobIdentity identity, out->finish());
    file_ = number;
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 services_.files->open(identity, storage::BlobKind::graph,
                                       collection.vector(vector_.number).placement));
    GRAPE_ASSIGN(index_, PartitionIndex::open(std::move(blob), plan_.vector_id,
                                              collection.flat_shape(vector_.number)));
    return {};
}

Status PartitionBuild::enter(PartitionBuilder& builder) {
    const auto find = [this](const index::partition::Estimate& entry) {
        index::partition::Place place{.row = entry.item};
        const auto* const segment =
            vector_.shard->locate(vector_.number, place.row, &place.position);
        if (segment != nullptr) place.data = segment->data.get();
        return place;
    };
    const std::optional<snapshot::PartitionState>& old = vector_.segments().partitions;
    if (old && keeps_curve(*old->index, *index_)) {
        index_->set_curve(old->index->curve());
    } else {
        GRAPE_ASSIGN(const index::partition::ReachCurve curve, builder.measure(*index_, find));
        index_->set_curve(curve);
    }
    const base::MutexLock work(work_mutex_);
    GRAPE_ASSIGN(const CurrentVector now,
                 CurrentVector::find(services_, plan_.collection, plan_.vector_id));
    if (now.shard == nullptr) return Status::make_cancelled("partitions: the vector was deleted");
    IndexMarks marks;
    GRAPE_TRY(
        marks.make(services_, now, std::nullopt, snapshot::PartitionState{index_}, ends_graph_));
    commit::Change change;
    change.is_commit = false;
    change.apply = [&](commit::StagedCommit& staged) { return apply(staged, marks); };
    const Status entered = commit_queue_.run(change);
    // If the queue has failed, the record may be in the store.
    if (!entered.ok() && commit_queue_.health().ok()) file_ = index_->blob().identity().file_number;
    GRAPE_TRY(entered);
    if (file_ != 0) return Status::make_cancelled("partitions: the vector was deleted");
    for (const uint64_t file : old_files_) services_.files->delete_when_unused(file);
    services_.snapshots.reclaim();
    return {};
}

Status PartitionBuild::apply(commit::StagedCommit& staged, const IndexMarks& marks) {
    const snapshot::CollectionState* found = staged.state().collections.find(plan_.collection);
    const auto vector =
        found != nullptr ? found->collection->number_of_vector(plan_.vector_id) : std::nullopt;
    if (!vector) return {};
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
    snapshot::VectorSegments& now = shard->state->vectors[*vector];
    GRAPE_TRY(marks.apply(now, shard->state->next_segment_id++, staged.writer()));
    const uint32_t index = storage::kGraphIndexBase + plan_.vector_id;
    old_files_.clear();
    GRAPE_TRY(commit::remove_segment_records(staged, shard->change.shard, index, &old_files_,
                                             [this](const storage::SegmentRecord& record) {
                                                 return !ends_graph_ &&
                                                        !snapshot::PartitionState::owns(record);
                                             }));
    for (const uint64_t file : old_files_) staged.delete_file(file);
    staged.batch().put(storage::segment_key(shard->change.shard, index, now.partitions->id),
                       storage::encode(now.partitions->record()));
    staged.add_file(index_->blob().identity().file_number);
    file_ = 0;
    return {};
}

}  // namespace

Status build_partitions(snapshot::Services& services, commit::CommitQueue& commit_queue,
                        base::Mutex& work_mutex, const GraphPlan& plan, bool erases,
                        const std::function<bool()>& stop, GraphCounts* counts) {
    // A graph build that has paused for this one may use a part of the budget.
    const base::MemoryBudget& budget = services.build_memory;
    const uint64_t bytes =
        std::min(services.sizes.partition_build_bytes_max,
                 budget.bytes_max() - std::min(budget.used(), budget.bytes_max()));
    base::MemoryHold memory(services.build_memory);
    GRAPE_TRY(memory.grow(bytes, "partitions"));
    const auto progress = [counts](uint64_t done, uint64_t total) {
        if (counts == nullptr) return;
        counts->building = total;
        counts->building_linked = done;
    };
    Status built;
    // If the old partitions turn out to be damaged, the second attempt does not use them.
    for (int attempt = 0; attempt < 2; ++attempt) {
        GRAPE_ASSIGN(CurrentVector vector,
                     CurrentVector::find(services, plan.collection, plan.vector_id));
        if (vector.shard == nullptr) return {};
        const uint32_t rows_high = vector.shard->rows.high();
        const auto threads = [&plan, cores = base::system::usable_machine().cores] {
            return plan.is_awaited() ? cores : 1;
        };
        built = PartitionBuild(services, commit_queue, work_mutex, plan, std::move(vector))
                    .run({plan.vector_id, rows_high, threads, bytes, erases, stop, progress});
        if (built.code() != base::Code::corrupt) break;
    }
    progress(0, 0);
    // Without `stop`, the vector was deleted.
    return built.code() == base::Code::cancelled && !stop() ? Status() : built;
}

}  // namespace grape::engine::maintenance
