// FieldSegments: one payload index in a snapshot: segments in files, then segments in memory.
//
// Invariants (docs/design/0006): the version intervals of the file segments are adjacent and in
// order, and end where the in-memory segments begin. Every live row whose payload was written after
// version `covered_after` has exactly one current entry; other segments may have outdated ones.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include <memory>
#include <vector>

#include "core/index/field/field_memory_segment.h"
#include "core/index/field/field_segment.h"
#include "core/query/shard_source.h"

namespace grape::engine::snapshot {

struct FieldMemoryPart {
    std::shared_ptr<index::field::FieldMemorySegment> segment;
    uint32_t length = 0;
};

struct FieldSegments {
    uint32_t number = 0;  // field number within the collection
    index::field::FieldType type;
    uint64_t covered_after = 0;
    std::vector<std::shared_ptr<const index::field::FieldSegment>> files;
    std::vector<FieldMemoryPart> in_memory;
    bool last_is_open = false;  // whether the last in-memory segment accepts entries

    // Appends a row's entry to the open in-memory segment, or to a new one. If snapshots share the
    // segment, only the leader of the commit queue may call this.
    void put(uint32_t row, uint64_t version, const index::field::FieldValues& values);
    // Leaves out the files if one is damaged, so that queries read the payloads instead.
    query::FieldIndex index() const;
    // Whether a read has found damage in a file. The next flush replaces all of them.
    bool is_damaged() const;
    // Whether a file has the format of version 0.4. The next flush converts it.
    bool has_old_format() const;
    // Returns the version after which the in-memory segments begin: the last one that the file
    // segments cover, or `covered_after` if there are no file segments.
    uint64_t flushed_until() const {
        return files.empty() ? covered_after : files.back()->interval().high;
    }
    size_t memory_bytes() const;
    size_t heap_bytes() const;
};

}  // namespace grape::engine::snapshot
