#include "core/engine/snapshot/field_segments.h"

#include <algorithm>

namespace grape::engine::snapshot {

void FieldSegments::put(uint32_t row, uint64_t version, const index::field::FieldValues& values) {
    if (!last_is_open) {
        in_memory.push_back({std::make_shared<index::field::FieldMemorySegment>(type), 0});
        last_is_open = true;
    }
    FieldMemoryPart& part = in_memory.back();
    part.segment->put(part.length, row, version, values);
    ++part.length;
}

bool FieldSegments::is_damaged() const {
    return std::any_of(files.begin(), files.end(),
                       [](const auto& file) { return file->section().is_damaged(); });
}

bool FieldSegments::has_old_format() const {
    return std::ranges::any_of(files, [](const auto& file) { return !file->header().is_packed; });
}

query::FieldIndex FieldSegments::index() const {
    query::FieldIndex out;
    out.type = type;
    if (is_damaged()) {
        out.covered_after = flushed_until();
    } else {
        out.covered_after = covered_after;
        out.sources.assign(files.begin(), files.end());
    }
    for (const FieldMemoryPart& part : in_memory) {
        if (part.length == 0) continue;
        out.sources.push_back(
            std::make_shared<index::field::FieldMemoryView>(part.segment, part.length));
    }
    return out;
}

size_t FieldSegments::memory_bytes() const {
    size_t bytes = 0;
    for (const FieldMemoryPart& part : in_memory) bytes += part.segment->heap_bytes(part.length);
    return bytes;
}

size_t FieldSegments::heap_bytes() const {
    size_t bytes = memory_bytes();
    for (const auto& segment : files) bytes += segment->heap_bytes();
    return bytes;
}

}  // namespace grape::engine::snapshot
