#include "core/engine/commit/segment_records.h"

namespace grape::engine::commit {

using base::Status;

storage::SegmentRecord record_of(const index::VectorFile& file, uint64_t checkpoint) {
    const auto [offset, length] = file.location();
    return {file.blob().identity(), offset, length, file.id(), file.count(), checkpoint};
}

storage::SegmentRecord record_of(const index::field::FieldSegment& segment) {
    const auto& section = segment.section();
    const auto [offset, length] = section.location();
    const auto [low, high] = segment.interval();
    const auto id = static_cast<uint32_t>(segment.id());
    return {section.blob().identity(), offset, length, id, section.row_count(), high, low};
}

Status remove_segment_records(StagedCommit& staged, storage::ShardKey shard, uint32_t index,
                              std::set<uint64_t>* files,
                              const std::function<bool(const storage::SegmentRecord&)>& keeps) {
    return storage::scan(
        *staged.services().store, storage::shard_prefix(storage::Tree::segments, shard),
        [&](std::string_view raw_key, std::string_view value) -> Status {
            const auto key = storage::parse_segment_key(raw_key);
            if (!key || key->index != index) return {};
            GRAPE_ASSIGN(const storage::SegmentRecord record, storage::decode_segment(value));
            if (keeps && keeps(record)) return {};
            files->insert(record.blob.file_number);
            staged.batch().remove(raw_key);
            return {};
        });
}

}  // namespace grape::engine::commit
