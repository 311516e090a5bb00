#include "core/engine/payloads/new_payload_file.h"

#include <utility>

namespace grape::engine::payloads {

using base::Status;

CurrentShard CurrentShard::find(const snapshot::Services& services, uint32_t collection) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* const found = snapshot->state().collections.find(collection);
    if (found == nullptr) return {};
    return {found->collection, found->shard->loaded()};
}

NewPayloadFile::~NewPayloadFile() {
    file_.reset();
    if (owns_file_) services_.files->delete_when_unused(number_);
}

Status NewPayloadFile::add(uint32_t row, uint64_t version, std::string_view payload) {
    if (!writer_) {
        GRAPE_ASSIGN(number_, services_.next_file_number());
        GRAPE_ASSIGN(blob_, services_.blobs->create(number_, storage::BlobKind::payloads,
                                                    collection_.number()));
        writer_.emplace(*blob_);
    }
    return writer_->add(row, version, payload);
}

Status NewPayloadFile::finish() {
    GRAPE_TRY(writer_->finish());
    writer_.reset();
    GRAPE_ASSIGN(const storage::BlobIdentity identity, blob_->finish());
    owns_file_ = true;
    GRAPE_ASSIGN(
        std::shared_ptr<storage::Blob> blob,
        services_.files->open(identity, storage::BlobKind::payloads, collection_.side_placement()));
    const uint64_t size_bytes = blob->content_bytes();
    GRAPE_ASSIGN(file_, storage::payloads::PayloadFile::open(std::move(blob), size_bytes));
    return {};
}

Status NewPayloadFile::add_to_shard(commit::CommitQueue& commit_queue, size_t first, size_t count) {
    if (writer_) GRAPE_TRY(finish());
    if (file_ == nullptr && count == 0) return {};
    const storage::ShardKey key = collection_.shard();
    const auto next = std::make_shared<snapshot::LaterPayloads>();
    std::shared_ptr<snapshot::LaterPayloads> earlier;
    std::vector<uint64_t> old_files;
    const auto apply = [&](commit::StagedCommit& staged, commit::StagedShard& shard) {
        snapshot::PayloadState& payloads = shard.state->payloads;
        old_files.clear();
        for (const snapshot::PayloadState::Part& part : payloads.parts().subspan(first, count)) {
            old_files.push_back(part.file->blob().identity().file_number);
            staged.delete_file(old_files.back());
            staged.batch().remove(snapshot::payload_file_key(key, part.file->blob().identity()));
        }
        payloads.replace(first, count, std::span(&file_, 1));
        if (file_ == nullptr) return Status();
        staged.batch().put(snapshot::payload_file_key(key, file_->blob().identity()),
                           storage::encode(payloads.record_of(*file_)));
        if (count == 0) earlier = std::exchange(payloads.later, next);
        staged.add_file(number_);
        owns_file_ = false;
        return Status();
    };
    GRAPE_TRY(commit_queue.run_on_shard(collection_.number(), {}, apply));
    if (earlier != nullptr) earlier->set(file_, next);
    for (const uint64_t file : old_files) services_.files->delete_when_unused(file);
    // Older snapshots of a deleted collection would find the payloads nowhere if they were cut.
    if (owns_file_) return Status::make_not_found("the collection was deleted");
    return {};
}

}  // namespace grape::engine::payloads
