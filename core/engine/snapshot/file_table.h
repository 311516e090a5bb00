// FileTable: the open blob files of a database. A file has one handle per placement, because its
// sections may need different placements. Each segment holds a shared handle to its file. A file
// scheduled for deletion is deleted when its last handle is released.
// Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "storage/blob.h"

namespace grape::engine::snapshot {

class FileTable {
  public:
    // `memory` limits pinned files. A file that does not fit is opened as cached instead.
    FileTable(std::shared_ptr<storage::BlobStore> blobs, base::MemoryBudget& memory);

    // Returns the shared handle of a file, opening the file if necessary.
    base::Result<std::shared_ptr<storage::Blob>> open(const storage::BlobIdentity& identity,
                                                      storage::BlobKind kind,
                                                      storage::Placement placement)
        GRAPE_EXCLUDES(mutex_);
    // Schedules a file for deletion once no record refers to it. It must not be opened again.
    void delete_when_unused(uint64_t file_number) noexcept GRAPE_EXCLUDES(mutex_);
    // Before a file is deleted, `guard` is asked. If it returns false, the deletion is refused. Set
    // it before other threads use the table.
    void set_guard(std::function<bool(uint64_t file_number)> guard);
    bool may_remove(uint64_t file_number) const;
    // Adds a file that the caller has deleted, such as a vector log file, to the result of
    // take_removed().
    void note_removed(uint64_t file_number) noexcept;
    // Adds a file that the caller could not delete to the result of take_refused().
    void note_refused(uint64_t file_number) noexcept;
    // Returns the files whose deletion has failed since the last call.
    std::vector<uint64_t> take_refused();
    bool has_refused() const;
    // Returns the files deleted since the last call, so that the caller can delete their records.
    std::vector<uint64_t> take_removed();
    struct Totals {
        uint64_t files = 0, file_bytes = 0, heap_bytes = 0, mapped_bytes = 0;
    };
    Totals totals() const GRAPE_EXCLUDES(mutex_);

  private:
    class File;
    class Remover;
    struct Handle;
    using Key = std::pair<uint64_t, storage::Placement>;

    std::shared_ptr<Handle> find(const Key& key) const GRAPE_REQUIRES(mutex_);

    const std::shared_ptr<storage::BlobStore> blobs_;
    const std::shared_ptr<Remover> remover_;  // shared, because files may outlive the table
    base::MemoryBudget& memory_;
    mutable base::Mutex mutex_;
    std::map<uint64_t, std::weak_ptr<File>> files_ GRAPE_GUARDED_BY(mutex_);
    std::map<Key, std::weak_ptr<Handle>> handles_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::snapshot
