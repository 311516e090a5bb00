// FieldCompaction: the part of a compaction that writes payload indexes. For each field, it writes
// the in-memory segments of the sealed shard into one new segment. It merges small older segments
// into it, so that a field never has more than four. For a new or damaged index, it also reads the
// payloads of older points.
//
// Invariant: nothing refers to the new file before apply(). Without that call, the destructor
// deletes the file.
//
// Not thread-safe: belongs to one compaction. write() needs no lock; apply() runs in the commit
// queue.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/engine/maintenance/compaction_files.h"

namespace grape::engine::maintenance {

class FieldCompaction {
  public:
    FieldCompaction(snapshot::Services& services, const SealedShard& sealed,
                    const CompactionPlan& plan)
        : services_(services), sealed_(sealed), plan_(plan) {}
    ~FieldCompaction();
    FieldCompaction(const FieldCompaction&) = delete;
    FieldCompaction& operator=(const FieldCompaction&) = delete;

    base::Status write();
    // Adds the new segments to the shard and their records to the batch. Skips fields whose index
    // was deleted meanwhile.
    base::Status apply(commit::StagedCommit& staged, snapshot::ShardState& state);
    // After apply(): the files that no payload index of the shard uses any more.
    const std::vector<uint64_t>& old_files() const { return old_files_; }

  private:
    struct Output {
        const snapshot::FieldSegments* before = nullptr;
        size_t kept_segments = 0;  // the first segments of `before` stay
        // Unless 0, entries up to this version come from the payloads, and no file is read.
        uint64_t from_payloads = 0;
        uint32_t segment_id = 0;
        index::field::VersionInterval interval;
        index::field::FieldLocation location;
        std::shared_ptr<index::field::FieldSegment> segment;
    };

    bool choose(const snapshot::FieldSegments& field, Output& out) const;
    base::Result<snapshot::FieldMemoryPart> gather(const Output& output) const;
    base::Status add_uncovered(const Output& output, snapshot::FieldSegments& out) const;
    base::Status try_write();
    base::Status write_one(storage::BlobWriter& out, Output& output);
    base::Status open_segments(const storage::BlobIdentity& blob);
    base::Status replace_segments(const Output& output, snapshot::FieldSegments& field,
                                  commit::StagedCommit& staged, std::set<uint64_t>& gone) const;

    snapshot::Services& services_;
    const SealedShard& sealed_;
    const CompactionPlan& plan_;
    std::vector<Output> outputs_;
    uint64_t file_ = 0;  // 0: nothing was written
    bool handed_over_ = false;
    std::vector<uint64_t> old_files_;
};

}  // namespace grape::engine::maintenance
