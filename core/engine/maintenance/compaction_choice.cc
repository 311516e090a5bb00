#include "core/engine/maintenance/compaction_choice.h"

#include <algorithm>
#include <map>

namespace grape::engine::maintenance {
namespace {

constexpr uint32_t kSmallFilesToJoin = 4;
// Less unused space in a file is not worth a compaction. Aligned sections leave up to this much.
constexpr uint64_t kUnusedBytesMin = 4096;

// Returns the segments in a file of which more than a quarter is unused, or nothing. A file
// contains segments of several vectors; the space of one is freed only with the whole file.
std::vector<uint32_t> segments_of_wasteful_file(const snapshot::ShardState& state) {
    struct File {
        uint64_t bytes = 0, used = 0;
        std::vector<uint32_t> segments;
    };
    std::map<uint64_t, File> files;
    for (const snapshot::VectorSegments& segments : state.vectors) {
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) continue;
            const auto& data = static_cast<const index::VectorFile&>(*segment.data);
            File& file = files[data.blob().identity().file_number];
            file.bytes = data.blob().content_bytes();
            file.used += data.location().length;
            file.segments.push_back(data.id());
        }
    }
    for (auto& [number, file] : files) {
        const uint64_t unused = file.bytes - std::min(file.used, file.bytes);
        if (unused > kUnusedBytesMin && unused * 4 > file.bytes) return std::move(file.segments);
    }
    return {};
}

// Whether most vectors in memory are deleted or replaced. A flush then writes only a few vectors,
// but frees the memory, log files and rows of all.
bool is_mostly_dead(const snapshot::Sizes& sizes, const snapshot::ShardState& state) {
    uint64_t dead_bytes = 0;
    for (const snapshot::VectorSegments& segments : state.vectors) {
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) dead_bytes += segment.deleted_bytes();
        }
    }
    return dead_bytes >= sizes.small_shard_bytes && dead_bytes >= state.unflushed_bytes / 4 * 3;
}

}  // namespace

bool wants_flush(const snapshot::Sizes& sizes, const snapshot::ShardState& state, bool force) {
    // Rows that changed since the last row file are kept in memory, like unflushed vectors.
    const uint64_t row_bytes = state.changed_row_bytes();
    if (state.unflushed_bytes >= sizes.flush_vector_bytes) return true;
    if (row_bytes >= sizes.flush_row_bytes) return true;
    if (is_mostly_dead(sizes, state)) return true;
    // Each flush writes a row file, so the row files of this shard were damaged.
    if (state.row_files == nullptr && state.file_vector_bytes() != 0) return true;
    // Flush if a payload index lacks older points, because it is new or was damaged. The flush adds
    // them.
    for (const snapshot::FieldSegments& field : state.fields) {
        if (field.covered_after != 0 || field.is_damaged()) return true;
    }
    const bool large = std::max(state.unflushed_bytes, row_bytes) >= sizes.small_shard_bytes;
    return force && (large || !state.log_files.empty());
}

CompactionPlan compaction_plan(const snapshot::Sizes& sizes, uint32_t collection,
                               const snapshot::ShardState& state) {
    CompactionPlan plan{collection, {}};
    const uint64_t file_max = std::max(sizes.vector_file_bytes, state.live_vector_bytes() / 8);
    for (const snapshot::VectorSegments& segments : state.vectors) {
        std::vector<uint32_t> small;
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) continue;
            const bool quarter_dead = uint64_t{segment.deleted.count()} * 4 > segment.length;
            if (quarter_dead) {
                plan.files = {segment.data->id()};
                return plan;
            }
            if (segment.stored_bytes() * 4 < file_max) small.push_back(segment.data->id());
        }
        if (small.size() >= kSmallFilesToJoin) {
            plan.files = std::move(small);
            return plan;
        }
    }
    plan.files = segments_of_wasteful_file(state);
    return plan;
}

}  // namespace grape::engine::maintenance
