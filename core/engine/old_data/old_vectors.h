// OldVectors: finds the current value of one named vector for each row of a collection of version
// 0.1. Of all entries for a row in the vector log, the store and the vector files, the one with the
// highest commit counts. Not thread-safe.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "core/engine/old_data/old_database.h"
#include "core/index/vector_segment.h"

namespace grape::engine::old_data {

class OldVectors {
  public:
    // Rows from `rows` on are ignored. The arguments must outlive this object.
    OldVectors(const OldDatabase& old, const OldCollection& collection,
               const index::VectorShape& shape, size_t rows)
        : old_(old), collection_(collection), shape_(shape), newest_(rows) {}

    base::Status load();
    // The commit that last wrote or deleted the vector of a row, or 0.
    uint64_t commit(uint32_t row) const { return newest_[row].commit; }
    // Returns the stored vector, or no bytes if the row has none. They are valid as long as this
    // object.
    base::Result<base::Bytes> read(uint32_t row) const;

  private:
    struct Entry {
        uint64_t commit = 0;
        const char* in_memory = nullptr;
        const storage::Blob* file = nullptr;  // a tombstone has neither
        uint64_t offset = 0;
    };
    void offer(uint32_t row, const Entry& entry);
    base::Status load_logged();
    base::Status load_pending();
    base::Status load_section(const storage::SegmentRecord& section);

    const OldDatabase& old_;
    const OldCollection& collection_;
    const index::VectorShape shape_;
    std::vector<Entry> newest_;  // by row
    std::deque<std::string> pending_;
    std::vector<std::shared_ptr<storage::Blob>> files_;
};

}  // namespace grape::engine::old_data
