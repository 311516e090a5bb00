// ShardState: one shard in a snapshot: its rows, the segments of its vectors and payload indexes,
// and how much of it is in files. Copying it is cheap; a staged commit changes a copy.
//
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/engine/snapshot/collection.h"
#include "core/engine/snapshot/field_segments.h"
#include "core/engine/snapshot/payload_state.h"
#include "core/engine/snapshot/row_file.h"
#include "core/engine/snapshot/row_hints.h"
#include "core/engine/snapshot/row_set_cache.h"
#include "core/engine/snapshot/row_table.h"
#include "core/index/sparse/segment_indexes.h"
#include "core/index/upkeep/upkeep.h"
#include "core/index/vector_memory_segment.h"

namespace grape::query::watch {
class RecallWatch;
}

namespace grape::engine::snapshot {

// The segments of one named vector, in any order, except that an in-memory segment that still
// accepts vectors comes last.
struct VectorSegments : index::dense::IndexedVectors {
    bool last_is_open = false;  // whether the last segment accepts new vectors
    // Shared by all snapshots of the shard.
    std::shared_ptr<query::watch::RecallWatch> watch = make_watch();
    static std::shared_ptr<query::watch::RecallWatch> make_watch();
    // Sparse vectors only. Shared by all snapshots of the shard.
    std::shared_ptr<index::sparse::SegmentIndexes> sparse =
        std::make_shared<index::sparse::SegmentIndexes>();

    // Inserts a segment before the open in-memory segment.
    void add_file(index::SegmentView segment) {
        insert(all.size() - (last_is_open ? 1 : 0), std::move(segment));
    }
};

// A vector log file that the shard still needs: commits from `first_commit` to `last_commit` wrote
// its vectors that are in no vector file yet.
struct LogUse {
    uint64_t file = 0;
    uint64_t first_commit = 0, last_commit = 0;
};

class StagedFields;

struct ShardState {
    explicit ShardState(uint32_t vector_count) : rows(vector_count), vectors(vector_count) {}

    RowTable rows;
    std::vector<VectorSegments> vectors;        // by vector number
    std::shared_ptr<const RowFiles> row_files;  // null if the shard has not been flushed yet
    storage::ShardVersion version;              // created by the last commit that changed points
    uint64_t checkpoint = 0;                    // last version contained in the row files
    // If `version` is newer than the checkpoint: no commit before this one created a version after
    // the checkpoint.
    uint64_t unflushed_since = 0;
    uint32_t next_segment_id = 1;
    uint64_t unflushed_bytes = 0;  // vectors that are only in memory, including deleted ones
    // Rows of deleted points, to be reused for new points in this order. The first `free_rows_used`
    // of them have been reused already.
    std::shared_ptr<const std::vector<uint32_t>> free_rows;
    size_t free_rows_used = 0;
    // No id key of the shard is greater than this, so an id with a greater key is new. Absent until
    // it is first needed.
    std::optional<std::string> last_id_key;
    // The change feed has no keys of earlier versions. Not stored: it only shortens the search for
    // keys to delete.
    uint64_t feed_trimmed_version = 0;
    std::vector<LogUse> log_files;      // those with vectors that are in no vector file yet
    std::vector<FieldSegments> fields;  // payload indexes, ordered by field number
    PayloadState payloads;
    RowSetCache row_sets;  // cached for filters
    std::shared_ptr<RowHints> row_hints = std::make_shared<RowHints>();
    // Only in a staged commit, after StagedCommit::prepare_reads().
    std::shared_ptr<StagedFields> staged_fields;

    uint64_t live_vector_bytes() const;
    uint64_t file_vector_bytes() const;
    size_t heap_bytes() const;  // without the memory of blobs()
    // The open files. A file is listed once for each placement that it has.
    std::set<const storage::Blob*> blobs() const;
    // Estimated memory used by rows that changed since the last row file was written, and by their
    // entries in payload indexes.
    uint64_t changed_row_bytes() const;
    // Gives the shard the vectors of `after` instead of those of `before`. Vectors that are in both
    // keep their data.
    void change_vectors(const Collection& before, const Collection& after, uint64_t writer);
    // Adds a vector to the open in-memory segment, or to a new one. Returns its location and the
    // memory for its `size_bytes` bytes, which the caller must fill in immediately.
    std::pair<Location, uint8_t*> append_vector(const Collection& collection, uint32_t vector,
                                                index::VectorEntry entry, uint32_t size_bytes);
    // Marks the vector at a location as deleted, in its segment and in the indexes.
    void mark_deleted(uint32_t vector, Location location, uint64_t writer);
    // Deletes a point with its vectors and payload.
    void remove(uint32_t row, uint64_t writer);
    index::upkeep::State index_state(const Collection& collection, uint32_t vector) const {
        return {collection.index_settings(vector), &vectors[vector], rows.high(), version.number,
                checkpoint};
    }
    // Returns the index of a payload field, or null.
    const FieldSegments* field(uint32_t number) const;
    FieldSegments* field(uint32_t number);
    uint64_t unflushed_field_bytes() const;
    // Returns the segment with the vector of a row, or null, and sets its position.
    const index::SegmentView* locate(uint32_t vector, uint32_t row, uint32_t* position) const;
    // Returns the stored vector at a location. Fails with Code::corrupt if there is none.
    base::Result<index::VectorBlock> vector_at(uint32_t vector, Location location) const;
};

}  // namespace grape::engine::snapshot
