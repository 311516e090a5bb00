// IndexFile: the file of a new index or draft of one named vector, from its creation until a record
// names it. A file that gets no record is deleted.
// Not thread-safe: belongs to one build.
#pragma once

#include "core/engine/maintenance/graph_build.h"

namespace grape::engine::maintenance {

class IndexFile {
  public:
    // All arguments must outlive this object.
    IndexFile(snapshot::Services& services, commit::CommitQueue& commit_queue,
              const GraphPlan& plan)
        : services_(services), commit_queue_(commit_queue), plan_(plan) {}
    ~IndexFile() { discard(); }
    IndexFile(const IndexFile&) = delete;
    IndexFile& operator=(const IndexFile&) = delete;

    // Begins a new file, instead of the last one.
    base::Result<storage::BlobWriter*> create();
    base::Status finish();
    // These need finish().
    const storage::BlobIdentity& identity() const { return identity_; }
    base::Result<std::shared_ptr<storage::Blob>> open(storage::Placement placement) const;
    // Gives `now` the new index, with the segment id `id`.
    using Place =
        std::function<base::Status(snapshot::VectorSegments& now, uint32_t id, uint64_t writer)>;
    // Runs `place` in the commit queue, writes the new record, and removes those that the vector no
    // longer uses. Returns false if the vector was deleted meanwhile.
    base::Result<bool> enter(const Place& place);
    // The same for a draft. It takes the checkpoint, the count and the recall from `record`.
    base::Status enter_draft(storage::SegmentRecord record = {});

  private:
    void discard();

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const GraphPlan& plan_;
    std::unique_ptr<storage::BlobWriter> out_;
    storage::BlobIdentity identity_;
    bool owns_file_ = false;
};

}  // namespace grape::engine::maintenance
