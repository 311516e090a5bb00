// Reads the values of single rows from payload indexes, which is faster than reading payloads.
// Invariants: results are those that the payloads would give. If an index cannot tell, it says so.
// Not thread-safe: belongs to one request, like its ShardSource.
#pragma once

#include "core/query/column/entry_run.h"
#include "core/query/shard_source.h"

namespace grape::query::column {

// The values of one field by row.
class FieldColumn {
  public:
    FieldColumn(const ShardSource& shard, const payload::JsonPath& path);

    bool exists() const { return field_ != nullptr; }
    bool is(index::field::FieldKind kind) const { return exists() && field_->type.kind == kind; }
    index::field::FieldKind kind() const { return field_->type.kind; }
    // Returns null unless the index has all values of the row. Valid until the next call.
    base::Result<const index::field::FieldValues*> read(uint32_t row);
    // Appends the row's value in binary form, or nothing if it has none. Returns false if the index
    // cannot tell.
    base::Result<bool> append_value(uint32_t row, std::string& out);

  private:
    base::Result<bool> read_source(size_t number, uint32_t row, uint64_t version);

    const ShardSource* shard_;
    const FieldIndex* field_;  // null if no index can serve
    index::field::FieldValues values_;
    uint32_t last_row_ = 0;
    size_t steps_ = 0;            // consecutive reads whose row was just after the last one
    std::vector<EntryRun> runs_;  // by source; empty until the reads look like a scan
    size_t last_run_ = SIZE_MAX;  // the one that has filled `values_`
};

// The part of payloads that some paths select.
class ColumnPayloads {
  public:
    ColumnPayloads(const ShardSource& shard, std::span<const payload::JsonPath> paths);

    // Appends it in binary form. Returns false if the payload must be read instead.
    base::Result<bool> read(uint32_t row, std::string& out);

  private:
    struct Member {
        FieldColumn column;
        std::vector<std::string> keys;  // the steps of its path
    };
    // Returns false if an index cannot tell. The `members` have their first `depth` keys in common.
    base::Result<bool> append_object(uint32_t row, std::span<Member> members, size_t depth,
                                     std::string& out);

    std::vector<Member> members_;  // sorted; empty unless all paths have a column
    // The keys and the values of the current object at each depth, kept for their memory.
    std::vector<std::pair<std::string, std::string>> levels_;
};

}  // namespace grape::query::column
