// NewPayloadFile: writes a payload file of a shard, and puts it in the place of older ones.
//
// Invariant: nothing refers to the file before add_to_shard() has succeeded. Without that, the
// destructor deletes it.
//
// Not thread-safe: belongs to one unit of background work.
#pragma once

#include "core/engine/commit/commit_queue.h"
#include "storage/payloads/payload_writer.h"

namespace grape::engine::payloads {

// A shard in the current snapshot. `state` is null if it was deleted or is not loaded.
struct CurrentShard {
    std::shared_ptr<const snapshot::Collection> collection;
    std::shared_ptr<const snapshot::ShardState> state;

    static CurrentShard find(const snapshot::Services& services, uint32_t collection);
};

class NewPayloadFile {
  public:
    NewPayloadFile(snapshot::Services& services, const snapshot::Collection& collection)
        : services_(services), collection_(collection) {}
    ~NewPayloadFile();
    NewPayloadFile(const NewPayloadFile&) = delete;
    NewPayloadFile& operator=(const NewPayloadFile&) = delete;

    // The first call creates the file. Rows must ascend.
    base::Status add(uint32_t row, uint64_t version, std::string_view payload);
    // Replaces `count` files of the shard from `first` on, in one synced batch. With a count of 0,
    // the payloads come from the store, and older snapshots also get the file. Without payloads,
    // no file is added.
    base::Status add_to_shard(commit::CommitQueue& commit_queue, size_t first, size_t count);

  private:
    base::Status finish();

    snapshot::Services& services_;
    const snapshot::Collection& collection_;
    uint64_t number_ = 0;
    std::unique_ptr<storage::BlobWriter> blob_;
    std::optional<storage::payloads::PayloadWriter> writer_;
    snapshot::PayloadFilePtr file_;
    bool owns_file_ = false;  // it is finished, and no commit has taken it
};

}  // namespace grape::engine::payloads
