// DiskReserve: a file without data, whose space the store takes when the disk is full. That is
// enough to turn the logs into tables and to record deletions (docs/design/0027).
//
// Not thread-safe: the store uses it while it holds the lock for writes.
#pragma once

#include <optional>

#include "storage/store.h"
#include "storage/stores/leveldb_instance.h"

namespace grape::storage::stores {

class DiskReserve {
  public:
    // With an empty path, there is no reserve, and all checks succeed.
    explicit DiskReserve(base::Path file) : path_(std::move(file)) {}

    // Call one of these before `bytes` are written. They return Reason::no_space if the write
    // would take space that deletions need, or that the next opening needs.
    base::Status allow_new_data(const LevelDbInstance& store, uint64_t bytes);
    base::Status allow_upkeep(const LevelDbInstance& store, uint64_t bytes, bool frees_files);
    // Call this for each batch, before allow_new_data() or allow_upkeep(). While a commit is
    // written in several batches, the reserve also holds the space for removing their keys again.
    void note_batch(const WriteBatch& batch);
    // Gives the space to the file system, until there is room for new data again.
    void release();
    bool is_released() const { return is_released_; }
    // Adapts the file to what the store needs now, unless it is released.
    void fit(const LevelDbInstance& store);

  private:
    base::Status renew(const LevelDbInstance& store, uint64_t bytes);
    base::Status resize(uint64_t size_bytes);
    uint64_t free_bytes() const;
    base::Status check_free(uint64_t bytes) const;

    const base::Path path_;
    uint64_t credit_bytes_ = 0;  // how much more may be written with the file's current size
    std::optional<uint64_t> undo_bytes_;  // missing if no commit is unfinished
    bool is_released_ = false;
};

}  // namespace grape::storage::stores
