#include "core/engine/maintenance/compaction_choice.h"

#include <algorithm>
#include <map>

namespace grape::engine::maintenance {
namespace {

constexpr uint32_t kFilesToJoin = 4;
// Less unused space in a file is not worth a compaction.
constexpr uint64_t kUnusedBytesMin = 4096;

// A file contains segments of several vectors or payload indexes. The space of one is freed only
// with the whole file.
struct SharedFile {
    uint64_t bytes = 0, used = 0;
    bool has_deleted_entries = false;
    std::vector<uint32_t> segments;

    void add(const storage::Blob& blob, uint64_t section_bytes) {
        constexpr uint64_t kSectionAlignment = 64;
        bytes = blob.content_bytes();
        used += (section_bytes + kSectionAlignment - 1) / kSectionAlignment * kSectionAlignment;
    }
    uint64_t unused() const { return bytes - std::min(used, bytes); }
};
using SharedFiles = std::map<uint64_t, SharedFile>;  // by file number

SharedFiles vector_files(const snapshot::ShardState& state) {
    SharedFiles files;
    for (const snapshot::VectorSegments& segments : state.vectors) {
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) continue;
            const auto& data = static_cast<const index::VectorFile&>(*segment.data);
            SharedFile& file = files[data.blob().identity().file_number];
            file.add(data.blob(), data.location().length);
            file.segments.push_back(data.id());
            if (segment.deleted.count() != 0) file.has_deleted_entries = true;
        }
    }
    return files;
}

// Returns the segments in a file of which more than a quarter is unused, or nothing.
std::vector<uint32_t> segments_of_wasteful_file(const snapshot::ShardState& state) {
    for (auto& [number, file] : vector_files(state)) {
        if (file.unused() > kUnusedBytesMin && file.unused() * 4 > file.bytes) {
            return std::move(file.segments);
        }
    }
    return {};
}

// If there are too many files, returns the smallest ones of a similar size. A vector is thus
// rewritten once each time the collection grows fourfold, and a join writes a small part of it.
std::vector<uint32_t> surplus_files(const snapshot::Sizes& sizes,
                                    const snapshot::VectorSegments& segments) {
    if (segments.all.size() <= sizes.vector_files_max) return {};
    std::vector<std::pair<uint64_t, uint32_t>> files;
    for (const index::SegmentView& segment : segments.all) {
        if (segment.data->in_file()) files.emplace_back(segment.stored_bytes(), segment.data->id());
    }
    if (files.size() <= sizes.vector_files_max) return {};
    std::ranges::sort(files);
    std::vector<uint32_t> out;
    for (size_t first = 0; out.empty() && first + kFilesToJoin <= files.size(); ++first) {
        const auto some = std::span(files).subspan(first, kFilesToJoin);
        if (some.back().first > 2 * some.front().first) continue;
        for (const auto& [bytes, id] : some) out.push_back(id);
    }
    return out;
}

uint64_t entries_in_files(const snapshot::FieldSegments& field) {
    uint64_t entries = 0;
    for (const auto& segment : field.files) entries += segment->entry_count();
    return entries;
}

// Whether a payload index has so much outside its first segment that one segment is worth writing
// it all again: searches then look up each value once, and the index is smaller.
bool has_scattered_field(const snapshot::ShardState& state) {
    constexpr uint64_t kEntriesMin = 4096;
    return std::ranges::any_of(state.fields, [](const snapshot::FieldSegments& field) {
        uint64_t all = entries_in_files(field);
        for (const snapshot::FieldMemoryPart& part : field.in_memory) all += part.length;
        return all >= kEntriesMin && !field.files.empty() &&
               field.files.front()->entry_count() < all - all / 8;
    });
}

// The files of an index have one current entry for each point whose payload is old enough, so all
// further entries are outdated.
bool has_outdated_field_data(const snapshot::ShardState& state) {
    SharedFiles files;
    std::map<uint64_t, uint64_t> points_until;  // by version
    for (const snapshot::FieldSegments& field : state.fields) {
        if (field.files.empty()) continue;
        for (const auto& segment : field.files) {
            const index::field::FieldSection& section = segment->section();
            files[section.blob().identity().file_number].add(section.blob(),
                                                             section.location().length);
        }
        const uint64_t version = field.flushed_until();
        const auto [points, is_new] = points_until.try_emplace(version);
        for (uint32_t row = 0; is_new && row < state.rows.high(); ++row) {
            if (state.rows.alive(row) && state.rows.payload_version(row) <= version) {
                ++points->second;
            }
        }
        if (entries_in_files(field) != points->second) return true;
    }
    return std::any_of(files.begin(), files.end(),
                       [](const auto& each) { return each.second.unused() != 0; });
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
    // Each search compares all unflushed vectors, which takes longer than a search of the graph.
    const auto is_slowed = [](const auto& each) { return each.is_slowed_by_new_vectors(); };
    if (state.unflushed_bytes > sizes.flush_vector_bytes / 2 &&
        std::ranges::any_of(state.vectors, is_slowed)) {
        return true;
    }
    // After scattered changes, a flush writes all rows again. So a large table waits for more.
    constexpr uint64_t kBytesPerRow = 4;
    const uint64_t of_table = std::min(kBytesPerRow * state.rows.high(), sizes.flush_row_bytes_max);
    if (row_bytes >= std::max(sizes.flush_row_bytes, of_table) ||
        state.unflushed_field_bytes() >= sizes.flush_row_bytes) {
        return true;
    }
    if (is_mostly_dead(sizes, state)) return true;
    // Each flush writes a row file, so the row files of this shard were damaged.
    if (state.row_files == nullptr && state.file_vector_bytes() != 0) return true;
    // Flush if a payload index lacks older points, because it is new or was damaged. The flush adds
    // them.
    for (const snapshot::FieldSegments& field : state.fields) {
        if (field.covered_after != 0 || field.is_damaged()) return true;
        if (field.has_old_format() || has_many_outdated_entries(sizes, state, field)) return true;
    }
    const bool large = std::max(state.unflushed_bytes, row_bytes) >= sizes.small_shard_bytes;
    return force && (large || !state.log_files.empty());
}

CompactionPlan compaction_plan(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                               const snapshot::ShardState& state) {
    CompactionPlan plan{collection.number(), {}};
    for (uint32_t vector = 0; vector < state.vectors.size(); ++vector) {
        const snapshot::VectorSegments& segments = state.vectors[vector];
        std::vector<uint32_t> small;
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) continue;
            const bool quarter_dead = uint64_t{segment.deleted.count()} * 4 > segment.length;
            const auto& file = static_cast<const index::VectorFile&>(*segment.data);
            if (quarter_dead || (collection.rounds(vector) && !file.is_rounded())) {
                plan.files = {segment.data->id()};
                return plan;
            }
            if (segment.stored_bytes() * 4 < sizes.vector_file_bytes)
                small.push_back(segment.data->id());
        }
        plan.files =
            small.size() >= kFilesToJoin ? std::move(small) : surplus_files(sizes, segments);
        if (!plan.files.empty()) return plan;
    }
    plan.files = segments_of_wasteful_file(state);
    return plan;
}

// There is one plan for each vector file, so that files do not grow.
std::vector<CompactionPlan> plans_for_deleted_data(uint32_t collection,
                                                   const snapshot::ShardState& state,
                                                   bool joins_fields) {
    std::vector<CompactionPlan> plans;
    for (auto& [number, file] : vector_files(state)) {
        if (file.has_deleted_entries || file.unused() != 0) {
            plans.push_back({collection, std::move(file.segments)});
        }
    }
    const bool has_old_rows =
        state.row_files != nullptr && state.row_files->has_ids_beyond(state.rows);
    if (has_old_rows || (joins_fields && has_scattered_field(state)) ||
        has_outdated_field_data(state)) {
        if (plans.empty()) plans.push_back({collection, {}});
        plans.back().all_indexes = true;
    }
    return plans;
}

bool has_many_outdated_entries(const snapshot::Sizes& sizes, const snapshot::ShardState& state,
                               const snapshot::FieldSegments& field, uint64_t added) {
    const uint64_t points = state.rows.live();
    return entries_in_files(field) + added > points + points / 3 + sizes.dead_rows_min;
}

}  // namespace grape::engine::maintenance
