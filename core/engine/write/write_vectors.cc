#include "core/engine/write/write_vectors.h"

#include <algorithm>
#include <set>

#include "core/engine/commit/segment_records.h"
#include "core/engine/write/vector_records.h"

namespace grape::engine::write {

using base::Result;
using base::Status;

namespace {

// Vectors are listed by name, sparse vectors after all others.
bool comes_before(const storage::VectorRecord& a, const storage::VectorRecord& b) {
    const auto is_sparse = [](const auto& each) { return each.kind == vector::VectorKind::sparse; };
    return std::pair(is_sparse(a), std::string_view(a.name)) <
           std::pair(is_sparse(b), std::string_view(b.name));
}

// Gives the collection and its shard the vectors in `record`.
Result<commit::StagedShard*> change_vectors(commit::StagedCommit& staged,
                                            const snapshot::CollectionState& old,
                                            storage::CollectionRecord record) {
    for (const storage::VectorRecord& each : record.vectors)
        GRAPE_TRY(staged.services().require_version_for(each.datatype, each.distance));
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(old));
    GRAPE_ASSIGN(shard->collection, snapshot::Collection::make(std::move(record)));
    shard->state->change_vectors(*old.collection, *shard->collection, staged.writer());
    shard->has_new_record = true;
    return shard;
}

storage::VectorRecord wanted_vector(const request::CreateVectorName& request) {
    storage::VectorRecord out =
        request.dense ? vector_record(*request.dense) : vector_record(*request.sparse);
    out.name = request.name;
    return out;
}

// Calls visit(file number, segment id) for each segment that is in a file.
template <typename Visit>
void for_each_file(const snapshot::VectorSegments& segments, Visit visit) {
    for (const index::SegmentView& segment : segments.all) {
        if (!segment.data->in_file()) continue;
        const auto& file = static_cast<const index::VectorFile&>(*segment.data);
        visit(file.blob().identity().file_number, file.id());
    }
}

// Removes the records of the vector's segments and of its graph, and returns the files that they
// refer to. Records that an earlier request of the same commit group has written are not in the
// store yet, but their segments are in the state. A damaged graph is only in the store.
Result<std::set<uint64_t>> remove_records(commit::StagedCommit& staged, storage::ShardKey shard,
                                          uint32_t id, const snapshot::VectorSegments& segments) {
    const uint32_t graph_index = storage::kGraphIndexBase + id;
    std::set<uint64_t> files;
    GRAPE_TRY(commit::remove_segment_records(staged, shard, graph_index, &files));
    for (const storage::SegmentRecord& record : segments.records()) {
        files.insert(record.blob.file_number);
        staged.batch().remove(storage::segment_key(shard, graph_index, record.segment_id));
    }
    for_each_file(segments, [&](uint64_t file, uint32_t segment) {
        files.insert(file);
        staged.batch().remove(storage::segment_key(shard, id, segment));
    });
    return files;
}

}  // namespace

Status apply_create_vector(commit::StagedCommit& staged, const request::CreateVectorName& request) {
    GRAPE_ASSIGN(const snapshot::CollectionState* old, staged.find(request.collection));
    storage::VectorRecord wanted = wanted_vector(request);
    if (const auto existing = old->collection->find_vector(request.name)) {
        const std::string found = difference(old->collection->vector(*existing), wanted);
        if (found.empty()) return {};
        return Status::make_exists("vector_name: there is already a vector '", request.name,
                                   "', but it", found)
            .with_detail(base::Detail::vector);
    }
    storage::CollectionRecord record = old->collection->record();
    if (record.vectors.size() == base::limits::vectors_per_collection_max) {
        return Status::make_limit("vector_name: the collection has too many vectors (maximum ",
                                  base::limits::vectors_per_collection_max, ")");
    }
    if (record.next_vector_id == storage::kGraphIndexBase) {
        return Status::make_limit("vector_name: too many vectors were created in this collection (",
                                  "maximum ", storage::kGraphIndexBase, ")");
    }
    wanted.id = record.next_vector_id++;
    const auto at =
        std::upper_bound(record.vectors.begin(), record.vectors.end(), wanted, comes_before);
    record.vectors.insert(at, std::move(wanted));
    return change_vectors(staged, *old, std::move(record)).status();
}

Status apply_delete_vector(commit::StagedCommit& staged, const request::DeleteVectorName& request,
                           std::optional<DeletedVector>* deleted) {
    deleted->reset();
    GRAPE_ASSIGN(const snapshot::CollectionState* old, staged.find(request.collection));
    const std::optional<uint32_t> number = old->collection->find_vector(request.name);
    if (!number) return {};
    const storage::ShardKey key = old->collection->shard();
    const uint32_t id = old->collection->vector(*number).id;
    GRAPE_ASSIGN(const commit::StagedShard* before, staged.shard(*old));
    GRAPE_ASSIGN(const std::set<uint64_t> gone,
                 remove_records(staged, key, id, before->state->vectors[*number]));
    storage::CollectionRecord record = old->collection->record();
    record.vectors.erase(record.vectors.begin() + *number);
    record.vector_deleted_version = before->next_version;
    GRAPE_ASSIGN(commit::StagedShard * shard, change_vectors(staged, *old, std::move(record)));
    shard->deleted_vector = id;
    std::set<uint64_t> kept;
    for (const snapshot::VectorSegments& segments : shard->state->vectors) {
        for_each_file(segments, [&](uint64_t file, uint32_t) { kept.insert(file); });
    }
    deleted->emplace(DeletedVector{key, id, {}});
    std::set_difference(gone.begin(), gone.end(), kept.begin(), kept.end(),
                        std::back_inserter((*deleted)->files));
    for (const uint64_t file : (*deleted)->files) staged.delete_file(file);
    return {};
}

void remove_deleted_vector(snapshot::Services& services, const DeletedVector& deleted) {
    for (const uint64_t file : deleted.files) services.files->delete_when_unused(file);
    const Status removed = storage::remove_keys(
        *services.store, storage::pending_vector_prefix(deleted.shard, deleted.id),
        [](std::string_view) { return true; }, &services.removed_bytes);
    if (removed.ok()) return;
    base::log(services.logger, base::LogLevel::warning,
              base::cat("cannot remove the keys of a deleted vector: ", removed.to_string()));
}

}  // namespace grape::engine::write
