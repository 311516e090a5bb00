#include "core/engine/maintenance/field_compaction.h"

#include <algorithm>
#include <set>

#include "core/engine/commit/segment_records.h"
#include "core/engine/maintenance/compaction_choice.h"
#include "core/engine/maintenance/stoppable_writer.h"
#include "core/engine/snapshot/payload_index.h"
#include "core/engine/snapshot/shard_snapshot.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;
using index::field::VersionInterval;

namespace {

constexpr size_t kSegmentsMax = 4;

// Appends a copy of the entry to the in-memory segment of `out`.
void copy_entry(const index::field::FieldMemorySegment& from,
                const index::field::FieldMemorySegment::Entry& entry,
                index::field::FieldValues& scratch, snapshot::FieldSegments& out) {
    scratch.clear();
    scratch.facts = from.facts(entry);
    const index::field::KeyList keys = from.keys(entry);
    for (size_t i = 0; i < keys.size(); ++i) scratch.add(keys[i]);
    out.put(entry.row, entry.version, scratch);
}

// A file contains several indexes. If it is damaged, all of them must be rebuilt before it can be
// deleted.
void mark_indexes_in_damaged_files(const snapshot::ShardState& shard) {
    std::vector<const index::field::FieldSection*> sections;
    std::set<uint64_t> damaged;
    for (const snapshot::FieldSegments& field : shard.fields) {
        for (const auto& segment : field.files) sections.push_back(&segment->section());
    }
    for (const auto* each : sections) {
        if (each->is_damaged()) damaged.insert(each->blob().identity().file_number);
    }
    for (const auto* each : sections) {
        if (damaged.contains(each->blob().identity().file_number)) each->look_for_damage();
    }
}

}  // namespace

FieldCompaction::~FieldCompaction() {
    if (handed_over_ || file_ == 0) return;
    outputs_.clear();
    services_.files->delete_when_unused(file_);
}

// Whether there is anything to write for the field, and which of its older segments to merge with
// it. A segment is merged if it has less than twice as many entries as everything after it, or if
// the field would otherwise have too many segments.
bool FieldCompaction::choose(const snapshot::FieldSegments& field, Output& out) const {
    uint64_t entries = 0;
    for (const snapshot::FieldMemoryPart& part : field.in_memory) entries += part.length;
    // Only payloads tell the forms of values. Texts need none, and a merge needs far less memory.
    const bool lacks_forms = field.has_old_format() && !services_.memory_is_limited() &&
                             field.type.kind != index::field::FieldKind::text;
    out.from_payloads =
        field.is_damaged() || lacks_forms ? field.flushed_until() : field.covered_after;
    const bool merges_all =
        !field.files.empty() &&
        (plan_.all_indexes || field.has_old_format() ||
         has_many_outdated_entries(services_.sizes, *sealed_.state, field, entries));
    if (entries == 0 && out.from_payloads == 0 && !merges_all) return false;
    out.before = &field;
    out.kept_segments = out.from_payloads == 0 && !merges_all ? field.files.size() : 0;
    while (out.kept_segments > 0) {
        const uint64_t last = field.files[out.kept_segments - 1]->entry_count();
        if (out.kept_segments < kSegmentsMax && last >= 2 * entries) break;
        entries += last;
        --out.kept_segments;
    }
    const uint64_t low =
        out.kept_segments == 0 ? 0 : field.files[out.kept_segments - 1]->interval().high;
    out.interval = {low, sealed_.version};
    return true;
}

// Returns one in-memory segment with all entries that are in no file yet, in the order of versions.
// For a new or damaged index it also reads and indexes the payloads of older points.
Result<snapshot::FieldMemoryPart> FieldCompaction::gather(const Output& output) const {
    const snapshot::FieldSegments& field = *output.before;
    if (field.in_memory.size() == 1 && output.from_payloads == 0) return field.in_memory.front();
    snapshot::FieldSegments out;
    out.type = field.type;
    if (output.from_payloads != 0) GRAPE_TRY(add_uncovered(output, out));
    index::field::FieldValues scratch;
    for (const snapshot::FieldMemoryPart& part : field.in_memory) {
        for (uint32_t position = 0; position < part.length; ++position) {
            copy_entry(*part.segment, part.segment->entry(position), scratch, out);
        }
    }
    if (out.in_memory.empty())
        return snapshot::FieldMemoryPart{
            std::make_shared<index::field::FieldMemorySegment>(field.type), 0};
    return out.in_memory.front();
}

// Indexes the payloads of points that existed before the index was created or rebuilt.
Status FieldCompaction::add_uncovered(const Output& output, snapshot::FieldSegments& out) const {
    const snapshot::Collection::Field* schema =
        sealed_.collection->field_of_number(output.before->number);
    if (schema == nullptr) return Status::make_internal("a payload index has no schema");
    const snapshot::ShardSnapshot shard(services_, *sealed_.collection, *sealed_.state, plan_.stop);
    return snapshot::index_payloads(*schema, {0, output.from_payloads}, shard, services_.logger,
                                    out);
}

Status FieldCompaction::write_one(storage::BlobWriter& out, Output& output) {
    const snapshot::FieldSegments& field = *output.before;
    GRAPE_ASSIGN(const snapshot::FieldMemoryPart memory, gather(output));
    const index::field::FieldMemoryView memory_view(memory.segment, memory.length);
    const snapshot::RowTable& rows = sealed_.state->rows;
    const auto is_current = [&rows](uint32_t row, VersionInterval interval) {
        return rows.alive(row) && interval.contains(rows.payload_version(row));
    };
    std::span<const std::shared_ptr<const index::field::FieldSegment>> merged;
    if (output.from_payloads == 0) merged = std::span(field.files).subspan(output.kept_segments);
    GRAPE_ASSIGN(output.location,
                 index::field::merge_field_segments(out, output.interval, field.type, merged,
                                                    &memory_view, is_current));
    return {};
}

Status FieldCompaction::open_segments(const storage::BlobIdentity& blob) {
    for (Output& output : outputs_) {
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> opened,
                     services_.files->open(blob, storage::BlobKind::fields,
                                           sealed_.collection->side_placement()));
        GRAPE_ASSIGN(output.segment,
                     index::field::FieldSegment::open(std::move(opened), output.location,
                                                      output.before->type, output.segment_id));
    }
    return {};
}

// Starts again if a merge finds a damaged segment, and then rebuilds that index.
Status FieldCompaction::write() {
    const auto needs_rebuild = [](const Output& output) {
        return output.from_payloads == 0 && output.before->is_damaged();
    };
    while (true) {
        const Status written = try_write();
        if (written.code() != base::Code::corrupt || file_ != 0) return written;
        if (std::none_of(outputs_.begin(), outputs_.end(), needs_rebuild)) return written;
        outputs_.clear();
    }
}

Status FieldCompaction::try_write() {
    mark_indexes_in_damaged_files(*sealed_.state);
    for (size_t i = 0; i < sealed_.state->fields.size(); ++i) {
        Output output;
        output.segment_id = sealed_.field_segment_ids[i];
        if (!choose(sealed_.state->fields[i], output)) continue;
        if (output.from_payloads != 0 && output.before->is_damaged()) {
            services_.warn(*sealed_.collection, "rebuilding a damaged payload index");
        }
        outputs_.push_back(std::move(output));
    }
    if (outputs_.empty()) return {};
    GRAPE_ASSIGN(const uint64_t number, services_.next_file_number());
    GRAPE_ASSIGN(
        const std::unique_ptr<storage::BlobWriter> out,
        services_.blobs->create(number, storage::BlobKind::fields, sealed_.collection->number()));
    StoppableWriter stoppable(*out, plan_.stop);
    for (Output& output : outputs_) GRAPE_TRY(write_one(stoppable, output));
    GRAPE_ASSIGN(const storage::BlobIdentity blob, out->finish());
    file_ = number;
    return open_segments(blob);
}

// Replaces the compacted segments of `field` by the new one. Adds their files to `gone`.
Status FieldCompaction::replace_segments(const Output& output, snapshot::FieldSegments& field,
                                         commit::StagedCommit& staged,
                                         std::set<uint64_t>& gone) const {
    const storage::ShardKey key = sealed_.collection->shard();
    const uint32_t index = storage::kFieldIndexBase + field.number;
    if (output.kept_segments == 0) {
        GRAPE_TRY(commit::remove_segment_records(staged, key, index, &gone));
    }
    for (size_t i = output.kept_segments; i < field.files.size(); ++i) {
        gone.insert(field.files[i]->section().blob().identity().file_number);
        staged.batch().remove(storage::segment_key(key, index, field.files[i]->id()));
    }
    field.files.resize(output.kept_segments);
    field.files.push_back(output.segment);
    field.covered_after = 0;
    // The new file contains all entries up to the seal. So remove all in-memory segments up to
    // there, including any that cover_fields() added after the seal for older points.
    std::erase_if(field.in_memory, [this](const snapshot::FieldMemoryPart& part) {
        return part.length == 0 || part.segment->entry(part.length - 1).version <= sealed_.version;
    });
    staged.batch().put(storage::segment_key(key, index, output.segment_id),
                       storage::encode(commit::record_of(*output.segment)));
    return {};
}

Status FieldCompaction::apply(commit::StagedCommit& staged, snapshot::ShardState& state) {
    if (file_ == 0) return {};
    old_files_.clear();
    std::set<uint64_t> gone;
    bool any = false;
    for (const Output& output : outputs_) {
        snapshot::FieldSegments* field = state.field(output.before->number);
        if (field == nullptr) continue;
        any = true;
        GRAPE_TRY(replace_segments(output, *field, staged, gone));
    }
    if (!any) return {};  // all deleted: the destructor deletes the file
    // Several fields can share a file.
    for (const snapshot::FieldSegments& field : state.fields) {
        for (const auto& segment : field.files) {
            gone.erase(segment->section().blob().identity().file_number);
        }
    }
    old_files_.assign(gone.begin(), gone.end());
    for (const uint64_t file : old_files_) staged.delete_file(file);
    staged.add_file(file_);
    handed_over_ = true;
    return {};
}

}  // namespace grape::engine::maintenance
