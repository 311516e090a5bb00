#include "core/engine/maintenance/index_file.h"

#include "core/engine/commit/segment_records.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

void IndexFile::discard() {
    out_.reset();
    if (std::exchange(owns_file_, false))
        services_.files->delete_when_unused(identity_.file_number);
}

Result<storage::BlobWriter*> IndexFile::create() {
    discard();
    GRAPE_TRY(services_.store->prepare_for_data());
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(out_, services_.blobs->create(number, storage::BlobKind::graph, plan_.collection));
    return out_.get();
}

Status IndexFile::finish() {
    GRAPE_ASSIGN(identity_, out_->finish());
    owns_file_ = true;
    out_.reset();
    return {};
}

Result<std::shared_ptr<storage::Blob>> IndexFile::open(storage::Placement placement) const {
    return services_.files->open(identity_, storage::BlobKind::graph, placement);
}

Result<bool> IndexFile::enter(const Place& place) {
    GRAPE_DCHECK(owns_file_);
    const uint32_t index = storage::kGraphIndexBase + plan_.vector_id;
    std::set<uint64_t> old_files;
    bool is_staged = false;
    const auto apply = [&](commit::StagedCommit& staged) -> Status {
        is_staged = false;
        old_files.clear();
        const snapshot::CollectionState* found = staged.state().collections.find(plan_.collection);
        const auto vector =
            found != nullptr ? found->collection->number_of_vector(plan_.vector_id) : std::nullopt;
        if (!vector) return {};
        GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
        snapshot::VectorSegments& now = shard->state->vectors[*vector];
        const uint32_t id = shard->state->next_segment_id++;
        GRAPE_TRY(place(now, id, staged.writer()));
        GRAPE_TRY(commit::remove_segment_records(
            staged, shard->change.shard, index, &old_files,
            [&now](const storage::SegmentRecord& record) { return now.uses(record); }));
        for (const uint64_t file : old_files) staged.delete_file(file);
        for (const storage::SegmentRecord& record : now.index_records()) {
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
    if (is_staged) plan_.on_saved();
    return is_staged;
}

// The record has no length, so that earlier versions do not take it for a graph.
Status IndexFile::enter_draft(storage::SegmentRecord record) {
    GRAPE_DCHECK(record.length == 0);
    record.blob = identity_;
    record.role = storage::IndexRole::draft;
    const auto place = [&](snapshot::VectorSegments& now, uint32_t id, uint64_t) {
        record.segment_id = id;
        now.draft = std::make_shared<storage::SegmentRecord>(record);
        return Status();
    };
    return enter(place).status();
}

}  // namespace grape::engine::maintenance
