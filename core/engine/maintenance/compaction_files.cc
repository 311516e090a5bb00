#include "core/engine/maintenance/compaction_files.h"
#include "core/engine/maintenance/gathered_vectors.h"
#include "core/engine/maintenance/stoppable_writer.h"
#include "core/index/sparse/sparse_writer.h"

#include <algorithm>
#include <numeric>
#include <set>

namespace grape::engine::maintenance {

using base::Result;
using base::Status;
using index::VectorEntry;
using storage::Tree;

CompactionFiles::CompactionFiles(snapshot::Services& services, const SealedShard& sealed,
                                 const CompactionPlan& plan)
    : services_(services),
      plan_(plan),
      collection_(*sealed.collection),
      before_(*sealed.state),
      version_(sealed.version),
      outputs_(collection_.vectors()),
      tombstone_versions_(collection_.vectors()) {
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        outputs_[vector].segment_id = sealed.segment_ids[vector];
    }
}

CompactionFiles::~CompactionFiles() {
    outputs_.clear();
    row_files_.reset();
    for (const uint64_t file : new_files_) services_.files->delete_when_unused(file);
}

void CompactionFiles::hand_over(commit::StagedCommit& staged) {
    for (const uint64_t file : new_files_) staged.add_file(file);
    new_files_.clear();
}

uint64_t CompactionFiles::vectors() const {
    uint64_t vectors = 0;
    for (const VectorOutput& output : outputs_) vectors += output.entries.size();
    return vectors;
}

Status CompactionFiles::write() {
    GRAPE_TRY(gather());
    GRAPE_TRY(write_vectors());
    return write_rows();
}

Status CompactionFiles::gather() {
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        for (const index::SegmentView& segment : before_.vectors[vector].all) {
            const bool file = segment.data->in_file();
            const bool listed = std::find(plan_.files.begin(), plan_.files.end(),
                                          segment.data->id()) != plan_.files.end();
            if (file && !listed) continue;
            outputs_[vector].inputs.push_back(&segment);
            GRAPE_TRY(gather_segment(outputs_[vector], segment));
            if (!file) continue;
            const auto& old = static_cast<const index::VectorFile&>(*segment.data);
            GRAPE_ASSIGN(const std::vector<VectorEntry> tombstones, old.tombstones());
            for (const VectorEntry& entry : tombstones) add_tombstone(vector, entry);
        }
    }
    GRAPE_TRY(gather_pending());
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        for (const auto& [row, version] : tombstone_versions_[vector]) {
            outputs_[vector].tombstones.push_back({row, version});
        }
        std::sort(outputs_[vector].tombstones.begin(), outputs_[vector].tombstones.end(),
                  [](const VectorEntry& a, const VectorEntry& b) { return a.row < b.row; });
    }
    return {};
}

Status CompactionFiles::gather_segment(VectorOutput& output, const index::SegmentView& segment) {
    std::vector<uint32_t>& moved = output.moved[segment.data->id()];
    moved.assign(segment.length, VectorOutput::kNotCopied);
    return index::for_each_current(segment, [&](uint32_t position, const VectorEntry& entry) {
        moved[position] = static_cast<uint32_t>(output.entries.size());
        output.entries.push_back(entry);
        return Status();
    });
}

// Keeps the tombstone of a vector while its point exists without the vector. An older file may
// still contain the vector, and loading the shard without row files would restore it.
void CompactionFiles::add_tombstone(uint32_t vector, const VectorEntry& entry) {
    if (!before_.rows.alive(entry.row) || !before_.rows.location(entry.row, vector).none()) return;
    uint64_t& version = tombstone_versions_[vector][entry.row];
    version = std::max(version, entry.version);
}

// Collects the tombstones in `pending` up to the sealed version: the new file replaces them.
Status CompactionFiles::gather_pending() {
    return storage::scan(
        *services_.store, storage::shard_prefix(Tree::pending, collection_.shard()),
        [&](std::string_view key, std::string_view value) -> Status {
            const auto parsed = storage::parse_pending_key(key);
            if (!parsed) return Status::make_corrupt("store: malformed key of a pending vector");
            const std::optional<uint32_t> vector = collection_.number_of_vector(parsed->vector);
            if (!vector || parsed->version > version_) return {};
            if (value.empty()) add_tombstone(*vector, {parsed->row, parsed->version});
            return {};
        });
}

Status CompactionFiles::write_vectors() {
    const bool any = std::any_of(outputs_.begin(), outputs_.end(), [](const VectorOutput& output) {
        return !output.entries.empty() || !output.tombstones.empty();
    });
    if (!any) return {};
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> out,
                 services_.blobs->create(number, storage::BlobKind::vectors, collection_.number()));
    StoppableWriter stoppable(*out, plan_.stop);
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        GRAPE_TRY(write_section(stoppable, vector));
    }
    GRAPE_ASSIGN(vectors_blob_, out->finish());
    new_files_.push_back(number);
    return open_vectors();
}

Status CompactionFiles::write_section(storage::BlobWriter& out, uint32_t vector) {
    VectorOutput& output = outputs_[vector];
    if (output.entries.empty() && output.tombstones.empty()) return {};
    const index::VectorShape shape = collection_.vector_shape(vector);
    const GatheredVectors vectors(output.inputs, output.entries.size());
    index::SectionOptions options{.write_index = {}, .rounds = collection_.rounds(vector)};
    if (shape.kind == vector::VectorKind::sparse) {
        options.write_index = [&](storage::BlobWriter& to) -> Result<index::SectionLocation> {
            const auto count = static_cast<uint32_t>(output.entries.size());
            GRAPE_ASSIGN(const index::sparse::SparseLocation at,
                         index::sparse::write_sparse_section(to, shape.id, vectors, 0, count));
            return index::SectionLocation{at.offset, at.length};
        };
    }
    GRAPE_ASSIGN(output.location,
                 index::write_section(
                     out, shape, output.entries, output.tombstones,
                     [&vectors](uint32_t position) { return vectors.stored(position); }, options));
    return {};
}

Status CompactionFiles::open_vectors() {
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        VectorOutput& output = outputs_[vector];
        if (output.location.length == 0) continue;
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                     services_.files->open(vectors_blob_, storage::BlobKind::vectors,
                                           collection_.vector(vector).placement));
        GRAPE_ASSIGN(output.file,
                     index::VectorFile::open(std::move(blob), output.location,
                                             collection_.vector_shape(vector), output.segment_id));
    }
    return {};
}

// The rows of the sealed state, with the locations of their vectors in the new file.
snapshot::RowTable CompactionFiles::moved_rows() const {
    snapshot::RowTable rows = before_.rows;
    const uint64_t writer = base::next_writer();
    for (uint32_t vector = 0; vector < outputs_.size(); ++vector) {
        const VectorOutput& output = outputs_[vector];
        for (uint32_t position = 0; position < output.entries.size(); ++position) {
            rows.set_location(output.entries[position].row, vector, {output.segment_id, position},
                              writer);
        }
    }
    return rows;
}

// Chooses the chunks of rows that changed since the last row file, and those of the newest `files`,
// which it removes. Each remaining file has over twice as many chunks as the next one. So there are
// few files, and a chunk is rewritten only when it joins many others.
std::vector<uint32_t> CompactionFiles::choose_chunks(
    const snapshot::RowTable& rows, std::vector<std::shared_ptr<const snapshot::RowFile>>& files) {
    std::set<uint32_t> chosen;
    rows.overlay().for_each([&](uint32_t leaf, const std::shared_ptr<const snapshot::RowLeaf>&) {
        chosen.insert(leaf / (snapshot::kRowChunk / snapshot::RowLeaf::kRows));
    });
    for (; !files.empty() && files.back()->chunks().size() <= 2 * chosen.size(); files.pop_back()) {
        for (const auto& chunk : files.back()->chunks()) chosen.insert(chunk.number);
    }
    if (!files.empty()) return {chosen.begin(), chosen.end()};
    std::vector<uint32_t> all((rows.high() + snapshot::kRowChunk - 1) / snapshot::kRowChunk);
    std::iota(all.begin(), all.end(), 0u);
    return all;
}

Status CompactionFiles::write_rows() {
    const snapshot::RowTable rows = moved_rows();
    std::vector<std::shared_ptr<const snapshot::RowFile>> files;
    const snapshot::RowFiles* const old = plan_.all_indexes ? nullptr : before_.row_files.get();
    if (old != nullptr) files = old->files();
    const std::vector<uint32_t> chunks = choose_chunks(rows, files);
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> out,
                 services_.blobs->create(number, storage::BlobKind::rows, collection_.number()));
    GRAPE_TRY(snapshot::write_row_file(*out, rows, collection_.vector_ids(), chunks, old));
    GRAPE_ASSIGN(rows_blob_, out->finish());
    new_files_.push_back(number);
    GRAPE_ASSIGN(
        std::shared_ptr<storage::Blob> blob,
        services_.files->open(rows_blob_, storage::BlobKind::rows, collection_.side_placement()));
    GRAPE_ASSIGN(std::shared_ptr<const snapshot::RowFile> file,
                 snapshot::RowFile::open(std::move(blob)));
    files.push_back(std::move(file));
    row_files_ = snapshot::RowFiles::make(std::move(files), collection_.vector_ids());
    return {};
}

}  // namespace grape::engine::maintenance
