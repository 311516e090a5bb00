// CompactionFiles: writes the files of a compaction from the sealed state of a shard, without a
// lock. The vector file has one section per named vector, with the current entries of the replaced
// segments. The row file has the new locations of the vectors.
//
// Invariant: nothing refers to the files before hand_over(). Without that call, the destructor
// deletes them.
//
// Not thread-safe: belongs to one compaction.
#pragma once

#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::maintenance {

struct CompactionPlan {
    uint32_t collection = 0;
    std::vector<uint32_t> files;  // ids of segments in files to replace
    bool all_indexes = false;     // also replace all row files and payload indexes
    index::StopToken stop = {};   // of the request that runs the compaction
    bool merge() const { return !files.empty() || all_indexes; }
};

// The state of a shard after its in-memory segments were closed.
struct SealedShard {
    std::shared_ptr<const snapshot::Collection> collection;
    std::shared_ptr<const snapshot::ShardState> state;  // null: the collection was deleted
    uint64_t version = 0;                               // the version of `state`
    uint64_t commit = 0;                                // the last commit when it was sealed
    std::vector<uint32_t> segment_ids;                  // reserved for new segments, by vector
    std::vector<uint32_t> field_segment_ids;            // the same for payload indexes
};

// The new segment of one named vector, and the segments that it replaces.
struct VectorOutput {
    std::vector<const index::SegmentView*> inputs;
    std::map<uint32_t, std::vector<uint32_t>> moved;  // segment -> old position -> new position
    std::vector<index::VectorEntry> entries, tombstones;
    uint32_t segment_id = 0;
    index::SectionLocation location;
    std::shared_ptr<index::VectorFile> file;  // null if there was nothing to write

    static constexpr uint32_t kNotCopied = UINT32_MAX;
    // Returns the position in the new file of the vector that was at `old`, or kNotCopied.
    uint32_t position_of(snapshot::Location old) const {
        const auto found = moved.find(old.segment);
        return found == moved.end() ? kNotCopied : found->second[old.position];
    }
};

class CompactionFiles {
  public:
    CompactionFiles(snapshot::Services& services, const SealedShard& sealed,
                    const CompactionPlan& plan);
    ~CompactionFiles();
    CompactionFiles(const CompactionFiles&) = delete;
    CompactionFiles& operator=(const CompactionFiles&) = delete;

    base::Status write();
    // Passes the ownership of the files to the staged commit.
    void hand_over(commit::StagedCommit& staged);

    const std::vector<VectorOutput>& outputs() const { return outputs_; }
    uint64_t vectors() const;
    const storage::BlobIdentity& rows_blob() const { return rows_blob_; }
    const std::shared_ptr<const snapshot::RowFiles>& row_files() const { return row_files_; }

  private:
    base::Status gather();
    base::Status gather_segment(VectorOutput& output, const index::SegmentView& segment);
    base::Status gather_pending();
    void add_tombstone(uint32_t vector, const index::VectorEntry& entry);
    base::Status write_vectors();
    base::Status write_section(storage::BlobWriter& out, uint32_t vector);
    base::Status open_vectors();
    base::Status write_rows();
    snapshot::RowTable moved_rows() const;
    static std::vector<uint32_t> choose_chunks(
        const snapshot::RowTable& rows,
        std::vector<std::shared_ptr<const snapshot::RowFile>>& files);

    snapshot::Services& services_;
    const CompactionPlan& plan_;
    const snapshot::Collection& collection_;
    const snapshot::ShardState& before_;
    const uint64_t version_;
    std::vector<VectorOutput> outputs_;
    std::vector<std::unordered_map<uint32_t, uint64_t>> tombstone_versions_;  // tombstones by row
    storage::BlobIdentity vectors_blob_, rows_blob_;
    std::shared_ptr<const snapshot::RowFiles> row_files_;
    std::vector<uint64_t> new_files_;
};

}  // namespace grape::engine::maintenance
