#include "core/engine/maintenance/compaction.h"

#include <algorithm>
#include <set>

#include "core/engine/commit/segment_records.h"
#include "core/engine/maintenance/field_compaction.h"
#include "core/engine/maintenance/index_host.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;
using storage::Tree;

namespace {

// Closes the shard's in-memory segments, so that later commits write to new ones, and returns the
// state of the shard at that moment.
Result<SealedShard> seal(commit::CommitQueue& commit_queue, uint32_t collection) {
    SealedShard out;
    const auto close = [&](commit::StagedCommit& staged, commit::StagedShard& shard) -> Status {
        out = {};
        for (snapshot::VectorSegments& segments : shard.state->vectors) {
            segments.last_is_open = false;
            out.segment_ids.push_back(shard.state->next_segment_id++);
        }
        for (snapshot::FieldSegments& field : shard.state->fields) {
            field.last_is_open = false;
            out.field_segment_ids.push_back(shard.state->next_segment_id++);
        }
        out.collection = shard.collection;
        out.state = shard.state;
        out.version = shard.state->version.number;
        out.commit = staged.state().commit;
        return {};
    };
    GRAPE_TRY(commit_queue.run_on_shard(collection, {.sync = false}, close));
    return out;
}

// Replaces the old files of the shard with the new ones.
class Registration {
  public:
    Registration(snapshot::Services& services, commit::CommitQueue& commit_queue,
                 const SealedShard& sealed, CompactionFiles& files, FieldCompaction& fields)
        : services_(services),
          commit_queue_(commit_queue),
          sealed_(sealed),
          files_(files),
          fields_(fields) {}

    Status run();
    // Whether a vector was created or deleted since the seal. The new files were then discarded.
    bool is_outdated() const { return is_outdated_; }

  private:
    const std::vector<VectorOutput>& outputs() const { return files_.outputs(); }
    Status prepare_segments();
    Status apply(commit::StagedCommit& staged);
    Status remove_pending();
    void swap_segments(snapshot::ShardState& state);
    void swap_rows(snapshot::ShardState& state, uint64_t writer);
    std::shared_ptr<snapshot::RowLeaf> repoint(uint32_t leaf, snapshot::ShardState& state,
                                               uint64_t writer);
    Status put_records(commit::StagedCommit& staged, const snapshot::ShardState& state);
    void drop_logs(commit::StagedCommit& staged, snapshot::ShardState& state);

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const SealedShard& sealed_;
    CompactionFiles& files_;
    FieldCompaction& fields_;
    std::vector<index::SegmentView> added_;  // by vector
    std::vector<uint64_t> old_files_;
    bool handed_over_ = false, is_outdated_ = false;
};

// Returns the segment of the new file, with the marks that its vectors have in `now`.
index::SegmentView marked_segment(const VectorOutput& output, const snapshot::VectorSegments& now) {
    index::SegmentView out{output.file, output.file->count(), {}};
    const uint64_t writer = base::next_writer();
    for (const auto& [id, moved] : output.moved) {
        const index::SegmentView* const old = now.find(id);
        GRAPE_DCHECK(old != nullptr);
        for (uint32_t position = 0; old != nullptr && position < moved.size(); ++position) {
            if (moved[position] == VectorOutput::kNotCopied) continue;
            out.copy_marks(moved[position], *old, position, writer);
        }
    }
    return out;
}

// Also quantises the unindexed vectors, so that the first search does not pay for it.
Status Registration::prepare_segments() {
    added_.resize(outputs().size());
    for (uint32_t vector = 0; vector < outputs().size(); ++vector) {
        if (outputs()[vector].file == nullptr) continue;
        const snapshot::Collection& collection = *sealed_.collection;
        GRAPE_ASSIGN(const CurrentVector now, CurrentVector::find(services_, collection.number(),
                                                                  collection.vector(vector).id));
        if (now.shard == nullptr) continue;  // apply() will discard the files
        const snapshot::VectorSegments& segments = now.segments();
        added_[vector] = marked_segment(outputs()[vector], segments);
        const Status made = segments.encode(added_[vector]);
        // Not an error: searches use the full vectors instead, and a damaged graph must not prevent
        // a flush.
        if (!made.ok()) {
            services_.warn(
                collection,
                "cannot quantise new vectors; searches use the full vectors: ", made.to_string());
        }
    }
    return {};
}

Status Registration::run() {
    {
        const base::MutexLock lock(services_.register_mutex);
        GRAPE_TRY(prepare_segments());
        GRAPE_TRY(
            commit_queue_.run({}, [this](commit::StagedCommit& staged) { return apply(staged); }));
    }
    if (!handed_over_) return {};
    // The removal of the old records is durable, so the old files can be deleted.
    for (const uint64_t file : old_files_) services_.files->delete_when_unused(file);
    for (const uint64_t file : fields_.old_files()) services_.files->delete_when_unused(file);
    return remove_pending();
}

// Deletes the keys in `pending` that the new file replaces. If a crash leaves some behind, the next
// open ignores them, because their versions are not newer than the checkpoint.
Status Registration::remove_pending() {
    return storage::remove_keys(
        *services_.store, storage::shard_prefix(Tree::pending, sealed_.collection->shard()),
        [this](std::string_view key) {
            const auto parsed = storage::parse_pending_key(key);
            return parsed && parsed->version <= sealed_.version;
        },
        &services_.removed_bytes);
}

Status Registration::apply(commit::StagedCommit& staged) {
    const snapshot::CollectionState* found =
        staged.state().collections.find(sealed_.collection->number());
    if (found == nullptr) return {};  // deleted meanwhile: the new files are discarded
    is_outdated_ = found->collection->vector_ids() != sealed_.collection->vector_ids();
    if (is_outdated_) return {};
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
    snapshot::ShardState& state = *shard->state;
    GRAPE_TRY(put_records(staged, state));
    swap_segments(state);
    swap_rows(state, staged.writer());
    GRAPE_TRY(fields_.apply(staged, state));
    drop_logs(staged, state);
    state.row_files = files_.row_files();
    state.checkpoint = sealed_.version;
    state.unflushed_since = sealed_.commit + 1;
    files_.hand_over(staged);
    handed_over_ = true;
    return {};
}

void Registration::swap_segments(snapshot::ShardState& state) {
    for (uint32_t vector = 0; vector < outputs().size(); ++vector) {
        const VectorOutput& output = outputs()[vector];
        snapshot::VectorSegments& segments = state.vectors[vector];
        std::erase_if(segments.all, [&](const index::SegmentView& segment) {
            const bool gone = output.moved.contains(segment.data->id());
            if (gone && !segment.data->in_file()) {
                state.unflushed_bytes -= segment.stored_bytes();
            }
            return gone;
        });
        if (output.file != nullptr) segments.add_file(added_[vector]);
    }
}

void Registration::swap_rows(snapshot::ShardState& state, uint64_t writer) {
    const snapshot::RowTable& current = state.rows;
    snapshot::RowTable rows = current;
    rows.reset(files_.row_files(), current.live());
    rows.raise_high(current.high());
    current.overlay().for_each(
        [&](uint32_t index, const std::shared_ptr<const snapshot::RowLeaf>& leaf) {
            // The new row file contains this leaf if it has not changed since the seal.
            if (sealed_.state->rows.overlay().find_shared(index) == leaf) return;
            rows.adopt_leaf(index, repoint(index, state, writer), writer);
        });
    state.rows = std::move(rows);
}

// Copies a leaf that changed since the seal, with new locations for vectors that were moved. If
// such a vector has been replaced or deleted since, its copy in the new file is marked as deleted.
std::shared_ptr<snapshot::RowLeaf> Registration::repoint(uint32_t leaf, snapshot::ShardState& state,
                                                         uint64_t writer) {
    auto out = std::make_shared<snapshot::RowLeaf>(state.rows.leaf(leaf));
    out->writer = writer;
    for (uint32_t slot = 0; slot < snapshot::RowLeaf::kRows; ++slot) {
        const uint32_t row = leaf * snapshot::RowLeaf::kRows + slot;
        for (uint32_t vector = 0; vector < outputs().size(); ++vector) {
            const VectorOutput& output = outputs()[vector];
            snapshot::Location& now = out->locations[size_t{slot} * outputs().size() + vector];
            const snapshot::Location then = sealed_.state->rows.location(row, vector);
            const uint32_t copied =
                then.none() ? VectorOutput::kNotCopied : output.position_of(then);
            if (copied == VectorOutput::kNotCopied) continue;
            const snapshot::Location copy{output.segment_id, copied};
            if (now == then) {
                now = copy;
            } else {
                state.mark_deleted(vector, copy, writer);
            }
        }
    }
    return out;
}

// Adds records of the new files and removes those of replaced files. `state` is the shard before
// the change.
Status Registration::put_records(commit::StagedCommit& staged, const snapshot::ShardState& state) {
    const storage::ShardKey key = sealed_.collection->shard();
    std::set<uint64_t> kept;
    std::set<uint64_t> gone;
    for (uint32_t vector = 0; vector < outputs().size(); ++vector) {
        const VectorOutput& output = outputs()[vector];
        const uint32_t vector_id = sealed_.collection->vector(vector).id;
        for (const index::SegmentView& segment : state.vectors[vector].all) {
            if (!segment.data->in_file()) continue;
            const auto* file = static_cast<const index::VectorFile*>(segment.data.get());
            const bool replaced = output.moved.contains(segment.data->id());
            (replaced ? gone : kept).insert(file->blob().identity().file_number);
            if (replaced)
                staged.batch().remove(storage::segment_key(key, vector_id, segment.data->id()));
        }
        if (output.file == nullptr) continue;
        const storage::SegmentRecord record = commit::record_of(*output.file, sealed_.version);
        staged.batch().put(storage::segment_key(key, vector_id, output.segment_id),
                           storage::encode(record));
    }
    std::set_difference(gone.begin(), gone.end(), kept.begin(), kept.end(),
                        std::back_inserter(old_files_));
    std::set<uint64_t> row_files;
    const auto is_kept = [this](const storage::SegmentRecord& record) {
        return std::ranges::any_of(files_.row_files()->files(), [&record](const auto& file) {
            return file->file_number() == record.blob.file_number;
        });
    };
    GRAPE_TRY(
        commit::remove_segment_records(staged, key, storage::kRowTableIndex, &row_files, is_kept));
    old_files_.insert(old_files_.end(), row_files.begin(), row_files.end());
    for (const uint64_t file : old_files_) staged.delete_file(file);
    const storage::SegmentRecord rows{files_.rows_blob(), 0, 0, 0, files_.row_files()->high(),
                                      sealed_.version,    0};
    staged.batch().put(
        storage::segment_key(key, storage::kRowTableIndex, files_.rows_blob().file_number),
        storage::encode(rows));
    return {};
}

void Registration::drop_logs(commit::StagedCommit& staged, snapshot::ShardState& state) {
    std::vector<snapshot::LogUse> kept;
    for (snapshot::LogUse use : state.log_files) {
        if (use.last_commit > sealed_.commit) {
            use.first_commit = std::max(use.first_commit, sealed_.commit + 1);
            kept.push_back(use);
        } else {
            staged.release_log(use.file, sealed_.collection->shard());
        }
    }
    state.log_files = std::move(kept);
}

}  // namespace

Result<uint64_t> run_compaction(snapshot::Services& services, commit::CommitQueue& commit_queue,
                                const CompactionPlan& plan) {
    while (true) {
        GRAPE_ASSIGN(const SealedShard sealed, seal(commit_queue, plan.collection));
        if (sealed.state == nullptr) return uint64_t{0};
        CompactionFiles files(services, sealed, plan);
        GRAPE_TRY(files.write());
        FieldCompaction fields(services, sealed, plan);
        GRAPE_TRY(fields.write());
        Registration registration(services, commit_queue, sealed, files, fields);
        GRAPE_TRY(registration.run());
        if (registration.is_outdated()) continue;  // a vector was created or deleted meanwhile
        // Delete unused snapshots now, while `sealed` still refers to the old segments. The memory
        // of the segments is then freed here, with `sealed`, and not by a writer.
        services.snapshots.reclaim();
        return files.vectors();
    }
}

}  // namespace grape::engine::maintenance
