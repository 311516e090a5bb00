// BlockCache: verified blocks of cold blobs. A block is what one read gives: consecutive content
// pages, or the part of a table page that is needed to verify them.
//
// Content enters the cache when it is read again soon, so that scans do not displace hot blocks.
// The least recently used block leaves first. Table pages save the most reads for each byte, so
// content cannot displace them until they fill three quarters of the cache.
//
// Thread-safe.
#pragma once

#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/base/mutex.h"
#include "storage/blob.h"

namespace grape::storage::blobs {

class BlockCache {
  public:
    using Block = std::shared_ptr<const uint8_t[]>;
    struct Key {
        uint64_t blob = 0;   // from add_blob()
        uint64_t first = 0;  // number of the content page or table page
        uint64_t pages = 0;  // 0 for a table page
        bool operator==(const Key&) const = default;
    };

    explicit BlockCache(size_t bytes_max);

    uint64_t add_blob() GRAPE_EXCLUDES(mutex_);
    void remove_blob(uint64_t blob) GRAPE_EXCLUDES(mutex_);
    // Returns null for a miss.
    Block find(const Key& key) GRAPE_EXCLUDES(mutex_);
    // Counts neither as a hit nor as a use.
    bool has(const Key& key) const GRAPE_EXCLUDES(mutex_);
    // Whether table pages that are read ahead would displace no others.
    bool has_room_for_tables() const GRAPE_EXCLUDES(mutex_);
    // Call this after a miss.
    void offer(const Key& key, Block block, size_t size_bytes) GRAPE_EXCLUDES(mutex_);
    CacheCounts counts() const GRAPE_EXCLUDES(mutex_);

  private:
    struct Hash {
        size_t operator()(const Key& key) const;
    };
    struct Entry {
        Key key;
        Block block;
        size_t bytes = 0;
    };
    struct Queue {
        std::list<Entry> entries;  // most recently used first
        size_t bytes = 0;
    };
    using Place = std::list<Entry>::iterator;
    using Places = std::unordered_map<Key, Place, Hash>;

    Queue& queue_of(const Key& key) GRAPE_REQUIRES(mutex_) {
        return key.pages == 0 ? tables_ : content_;
    }
    const Place* place_of(const Key& key) const GRAPE_REQUIRES(mutex_);
    bool was_missed(const Key& key) GRAPE_REQUIRES(mutex_);
    void remove(Place place) GRAPE_REQUIRES(mutex_);

    const size_t bytes_max_;
    mutable base::Mutex mutex_;
    Queue tables_ GRAPE_GUARDED_BY(mutex_), content_ GRAPE_GUARDED_BY(mutex_);
    std::unordered_map<uint64_t, Places> places_ GRAPE_GUARDED_BY(mutex_);  // by blob
    std::vector<size_t> missed_ GRAPE_GUARDED_BY(mutex_);  // hashes of recent misses
    uint64_t blobs_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t hits_ GRAPE_GUARDED_BY(mutex_) = 0, misses_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::storage::blobs
