#include "core/engine/maintenance/index_host.h"

#include "core/engine/commit/segment_records.h"
#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/field_order.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

class IndexHost::File final : public index::upkeep::NewFile {
  public:
    explicit File(const IndexHost& host)
        : services_(host.services_), commit_queue_(host.commit_queue_), task_(host.task_) {}
    ~File() override { discard(); }
    File(const File&) = delete;
    File& operator=(const File&) = delete;

    Result<storage::BlobWriter*> create() override {
        discard();
        GRAPE_TRY(services_.store->prepare_for_data());
        GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
        GRAPE_ASSIGN(out_,
                     services_.blobs->create(number, storage::BlobKind::graph, task_.collection));
        return out_.get();
    }
    Result<storage::BlobIdentity> finish() override {
        GRAPE_ASSIGN(identity_, out_->finish());
        owns_file_ = true;
        out_.reset();
        return identity_;
    }
    Result<bool> enter(const Place& place) override;

  private:
    void discard() {
        out_.reset();
        if (std::exchange(owns_file_, false))
            services_.files->delete_when_unused(identity_.file_number);
    }

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const Task& task_;
    std::unique_ptr<storage::BlobWriter> out_;
    storage::BlobIdentity identity_;
    bool owns_file_ = false;
};

Result<bool> IndexHost::File::enter(const Place& place) {
    GRAPE_DCHECK(owns_file_);
    const uint32_t index = storage::kGraphIndexBase + task_.vector_id;
    std::set<uint64_t> old_files;
    bool is_staged = false;
    const auto apply = [&](commit::StagedCommit& staged) -> Status {
        is_staged = false;
        old_files.clear();
        const snapshot::CollectionState* found = staged.state().collections.find(task_.collection);
        const auto vector =
            found != nullptr ? found->collection->number_of_vector(task_.vector_id) : std::nullopt;
        if (!vector) return {};
        GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
        snapshot::VectorSegments& now = shard->state->vectors[*vector];
        const uint32_t id = shard->state->next_segment_id++;
        GRAPE_TRY(place(now, id, staged.writer()));
        GRAPE_TRY(commit::remove_segment_records(
            staged, shard->change.shard, index, &old_files,
            [&now](const storage::SegmentRecord& record) { return now.uses(record); }));
        for (const uint64_t file : old_files) staged.delete_file(file);
        for (const storage::SegmentRecord& record : now.records()) {
            if (record.segment_id != id) continue;
            staged.batch().put(storage::segment_key(shard->change.shard, index, id),
                               storage::encode(record));
        }
        staged.add_file(identity_.file_number);
        is_staged = true;
        return {};
    };
    const Status entered = commit_queue_.run({}, apply);
    // If the queue has failed, the record may be in the store.
    owns_file_ = !is_staged || (!entered.ok() && commit_queue_.health().ok());
    GRAPE_TRY(entered);
    for (const uint64_t file : old_files) services_.files->delete_when_unused(file);
    if (is_staged) task_.on_saved();
    services_.snapshots.reclaim();
    return is_staged;
}

IndexHost::IndexHost(snapshot::Services& services, commit::CommitQueue& commit_queue,
                     index::upkeep::Progress& shown, Task task)
    : Host({services.sizes, services.build_memory, services.pinned_memory, services.register_mutex,
            *services.blobs, services.logger, services.build_threads(), shown},
           task.pace),
      services_(services),
      commit_queue_(commit_queue),
      task_(std::move(task)) {}

Result<index::upkeep::Current> IndexHost::current() const {
    GRAPE_ASSIGN(const CurrentVector now,
                 CurrentVector::find(services_, task_.collection, task_.vector_id));
    if (now.shard == nullptr) return index::upkeep::Current();
    const auto locate = [now](uint32_t row, uint32_t* position) {
        return now.shard->locate(now.number, row, position);
    };
    return index::upkeep::Current{now.shard->index_state(*now.collection, now.number), locate};
}

std::unique_ptr<index::upkeep::NewFile> IndexHost::new_file() {
    return std::make_unique<File>(*this);
}

Result<std::shared_ptr<storage::Blob>> IndexHost::open(const storage::BlobIdentity& file,
                                                       storage::Placement placement) const {
    return services_.files->open(file, storage::BlobKind::graph, placement);
}

Status IndexHost::flush(bool for_lists) {
    GRAPE_ASSIGN(CurrentVector now,
                 CurrentVector::find(services_, task_.collection, task_.vector_id));
    if (now.shard == nullptr) return {};
    bool flushes = for_lists ? now.shard->checkpoint != now.shard->version.number
                             : now.shard->unflushed_bytes != 0;
    if (const auto* const tenants = for_lists ? now.collection->tenant_field() : nullptr) {
        const auto* const field = now.shard->field(tenants->number);
        flushes =
            flushes || (field != nullptr && (field->covered_after != 0 || field->is_damaged()));
    }
    now = {};  // the old snapshot would keep the flushed vectors in memory
    return flushes ? task_.flush() : Status();
}

Status IndexHost::visit_tenants(const VisitRows& visit) const {
    // Payloads may be read, so the garbage collector must keep them.
    const std::shared_ptr<const snapshot::Snapshot> pinned = services_.snapshots.current();
    GRAPE_ASSIGN(const CurrentVector now,
                 CurrentVector::find(services_, task_.collection, task_.vector_id));
    const auto* const tenants = now.shard != nullptr ? now.collection->tenant_field() : nullptr;
    if (tenants == nullptr) return {};
    const snapshot::ShardSnapshot shard(services_, *now.collection, *now.shard);
    const query::FieldIndex* const field = shard.field(tenants->path);
    if (field == nullptr) return {};
    const auto add = [&visit](std::string_view, std::vector<uint32_t>& rows) -> Result<bool> {
        GRAPE_TRY(visit(rows));
        return true;
    };
    return query::visit_values({shard, tenants->path, *field}, false, std::nullopt, add);
}

void IndexHost::warn(const std::string& message) const {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    if (const auto* const found = snapshot->state().collections.find(task_.collection))
        services_.warn(*found->collection, message);
}

base::Result<CurrentVector> CurrentVector::find(const snapshot::Services& services,
                                                uint32_t collection, uint32_t vector_id) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* found = snapshot->state().collections.find(collection);
    const auto number =
        found != nullptr ? found->collection->number_of_vector(vector_id) : std::nullopt;
    if (!number) return CurrentVector();
    GRAPE_ASSIGN(auto shard, found->shard->get());
    return CurrentVector{found->collection, std::move(shard), *number};
}

bool is_index_due(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                  const snapshot::ShardState& shard, uint64_t percent) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        if (index::upkeep::is_due(sizes, shard.index_state(collection, vector), percent))
            return true;
    }
    return false;
}

bool has_obsolete_index(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                        const snapshot::ShardState& shard) {
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        if (index::upkeep::has_obsolete(sizes, shard.index_state(collection, vector))) return true;
    }
    return false;
}

}  // namespace grape::engine::maintenance
