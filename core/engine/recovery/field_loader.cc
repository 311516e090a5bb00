#include "core/engine/recovery/field_loader.h"

#include <algorithm>

#include "core/engine/snapshot/payload_index.h"

namespace grape::engine::recovery {

using base::Result;
using base::Status;
using index::field::VersionInterval;

namespace {

using Input = std::pair<storage::SegmentKey, storage::SegmentRecord>;

// Returns null if the segment has an earlier format.
Result<std::shared_ptr<const index::field::FieldSegment>> open_segment(
    const Input& input, snapshot::FileTable& files, const index::field::FieldType& type,
    storage::Placement placement) {
    const storage::SegmentRecord& record = input.second;
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 files.open(record.blob, storage::BlobKind::fields, placement));
    if (snapshot::has_earlier_format(*blob, record.offset)) {
        return std::shared_ptr<const index::field::FieldSegment>();
    }
    GRAPE_ASSIGN(std::shared_ptr<index::field::FieldSegment> segment,
                 index::field::FieldSegment::open(std::move(blob), {record.offset, record.length},
                                                  type, record.segment_id));
    if (!(segment->interval() == VersionInterval{record.after_version, record.checkpoint})) {
        return Status::make_corrupt("a segment does not cover the versions in its record");
    }
    return std::shared_ptr<const index::field::FieldSegment>(std::move(segment));
}

// Opens the segments of a field's index, oldest first. Returns Code::corrupt if one is damaged or
// if they do not cover all versions from 0 on. Returns none if they have an earlier format.
Result<std::vector<std::shared_ptr<const index::field::FieldSegment>>> open_segments(
    const std::vector<Input>& inputs, const snapshot::Collection::Field& schema,
    snapshot::FileTable& files, storage::Placement placement) {
    std::vector<const Input*> mine;
    for (const Input& each : inputs) {
        if (each.first.index == storage::kFieldIndexBase + schema.number) mine.push_back(&each);
    }
    std::sort(mine.begin(), mine.end(), [](const Input* a, const Input* b) {
        return a->second.after_version < b->second.after_version;
    });
    std::vector<std::shared_ptr<const index::field::FieldSegment>> out;
    for (const Input* each : mine) {
        GRAPE_ASSIGN(std::shared_ptr<const index::field::FieldSegment> segment,
                     open_segment(*each, files, schema.type, placement));
        if (segment == nullptr) return decltype(out)();
        const uint64_t high = out.empty() ? 0 : out.back()->interval().high;
        if (segment->interval().low != high) {
            return Status::make_corrupt("no segment covers the versions after ", high);
        }
        out.push_back(std::move(segment));
    }
    return out;
}

Status load_field(const snapshot::Services& services, const snapshot::Collection& collection,
                  const ShardInputs& inputs, const snapshot::Collection::Field& schema,
                  snapshot::ShardState& state) {
    snapshot::FieldSegments& field = state.fields.emplace_back();
    field.number = schema.number;
    field.type = schema.type;
    auto segments =
        open_segments(inputs.segments, schema, *services.files, collection.side_placement());
    if (segments.ok()) {
        field.files = std::move(segments).value();
    } else if (segments.status().code() == base::Code::corrupt) {
        services.warn(collection, "payload index of '", schema.path.to_string(),
                      "': ", segments.status().to_string(), "; the index will be rebuilt");
    } else {
        return segments.status();
    }
    // Without segments, payloads up to the checkpoint stay unindexed until background work rebuilds
    // the index. A small shard has no row files and checkpoint 0, so all its payloads are indexed
    // here.
    if (field.files.empty()) field.covered_after = state.checkpoint;
    return snapshot::index_payloads(schema, {field.flushed_until(), UINT64_MAX},
                                    {services, collection, state}, services.logger, field);
}

}  // namespace

Status load_fields(const snapshot::Services& services, const snapshot::Collection& collection,
                   const ShardInputs& inputs, snapshot::ShardState& state) {
    for (const snapshot::Collection::Field& schema : collection.fields()) {
        GRAPE_TRY(load_field(services, collection, inputs, schema, state));
    }
    return {};
}

}  // namespace grape::engine::recovery
