// RangeCache: keeps ranges of immutable objects, in a folder or in memory, up to a size.
//
// Ranges are appended to the newest of a few *parts*, and the oldest part is dropped as a whole. A
// range that is used in an old part is appended again. A range from an earlier run is checked at
// its first use, so the files need no sync. A failure of the disk only causes misses.
//
// Thread-safe.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/file.h"
#include "core/base/mutex.h"
#include "storage/objects/folder_store.h"

namespace grape::storage::archive {

class RangeCache {
  public:
    explicit RangeCache(uint64_t bytes_max);
    // Caches that are open at the same time use different subfolders.
    static base::Result<std::unique_ptr<RangeCache>> open(const base::Path& folder,
                                                          uint64_t bytes_max);
    ~RangeCache();

    uint64_t bytes_max() const { return bytes_max_; }
    bool has(uint64_t object, uint64_t offset, uint64_t size) const GRAPE_EXCLUDES(mutex_);
    // Returns false unless it has all bytes.
    bool read(uint64_t object, uint64_t offset, base::MutableBytes out) GRAPE_EXCLUDES(mutex_);
    void add(uint64_t object, uint64_t offset, base::Bytes bytes) GRAPE_EXCLUDES(mutex_);
    void clear() GRAPE_EXCLUDES(mutex_);

  private:
    struct Part;
    using Key = std::pair<uint64_t, uint64_t>;  // the object and the offset in it
    struct Extent {
        std::shared_ptr<Part> part;
        uint64_t position = 0, size = 0;
        std::optional<uint64_t> checksum = std::nullopt;  // until it was checked
    };
    using Extents = std::map<Key, Extent>;  // do not overlap

    base::Status load() GRAPE_EXCLUDES(mutex_);
    Extents::const_iterator find(const Key& key) const GRAPE_REQUIRES(mutex_);
    bool check_and_renew(const Key& key, const Extent& extent) GRAPE_EXCLUDES(mutex_);
    void append(const Key& key, base::Bytes bytes) GRAPE_REQUIRES(mutex_);
    void drop_old_parts(uint64_t more_bytes) GRAPE_REQUIRES(mutex_);

    const uint64_t bytes_max_, part_bytes_;
    base::Path folder_;  // empty: in memory
    objects::FolderLock lock_;
    mutable base::Mutex mutex_;
    std::deque<std::shared_ptr<Part>> parts_ GRAPE_GUARDED_BY(mutex_);  // the oldest first
    Extents extents_ GRAPE_GUARDED_BY(mutex_);
    uint64_t last_part_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::storage::archive
