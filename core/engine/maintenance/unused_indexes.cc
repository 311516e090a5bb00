#include "core/engine/maintenance/unused_indexes.h"

#include <set>

namespace grape::engine::maintenance {

using base::Status;

namespace {

// The next flush replaces all records of a payload index that exists but has no open files.
bool is_index_in_use(const commit::StagedShard& shard, uint32_t index,
                     const storage::SegmentRecord& record) {
    const storage::IndexKind kind = storage::index_kind(index);
    if (kind == storage::IndexKind::field) {
        return shard.state->field(index - storage::kFieldIndexBase) != nullptr;
    }
    if (kind != storage::IndexKind::graph) return true;
    const auto vector = shard.collection->number_of_vector(index - storage::kGraphIndexBase);
    return vector && shard.state->vectors[*vector].uses(record);
}

// `files` receives the files that no record names any more.
Status remove_unused_records(commit::StagedCommit& staged, const commit::StagedShard& shard,
                             std::set<uint64_t>& files) {
    std::set<uint64_t> kept;
    const auto visit = [&](std::string_view raw_key, std::string_view value) -> Status {
        const auto key = storage::parse_segment_key(raw_key);
        GRAPE_ASSIGN(const storage::SegmentRecord record, storage::decode_segment(value));
        const bool is_used = !key || is_index_in_use(shard, key->index, record);
        (is_used ? kept : files).insert(record.blob.file_number);
        if (!is_used) staged.batch().remove(raw_key);
        return {};
    };
    GRAPE_TRY(storage::scan(*staged.services().store,
                            storage::shard_prefix(storage::Tree::segments, shard.change.shard),
                            visit));
    std::erase_if(files, [&kept](uint64_t file) { return kept.contains(file); });
    for (const uint64_t file : files) staged.delete_file(file);
    return {};
}

}  // namespace

Status delete_unused_indexes(snapshot::Services& services, commit::CommitQueue& commit_queue,
                             uint32_t collection, index::upkeep::Cleaning cleaning) {
    std::set<uint64_t> files;
    const auto clean = [&](commit::StagedCommit& staged, commit::StagedShard& shard) {
        files.clear();
        for (uint32_t vector = 0; vector < shard.state->vectors.size(); ++vector) {
            index::upkeep::drop_obsolete(services.sizes,
                                         shard.state->index_state(*shard.collection, vector),
                                         shard.state->vectors[vector], cleaning);
        }
        return remove_unused_records(staged, shard, files);
    };
    // Alone, so that the records in the store match the state.
    GRAPE_TRY(commit_queue.run_on_shard(collection, {.alone = true}, clean));
    for (const uint64_t file : files) services.files->delete_when_unused(file);
    services.snapshots.reclaim();
    return {};
}

}  // namespace grape::engine::maintenance
