// BlockCache: verified blocks of cold blobs. A block is what one read gives: consecutive content
// pages, or the part of a table page that is needed to verify them.
//
// Content enters the cache when it is read again soon, so that scans do not displace hot blocks.
// While there is room, one read is enough for blocks that were announced. A block leaves when a
// clock hand meets it twice without a use in between. Table pages save the most reads for each
// byte, so content cannot displace them until they fill three quarters of the cache.
//
// Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "core/base/mutex.h"
#include "storage/blob.h"
#include "storage/heap_trimmer.h"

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

    // Aligns the block to a cache line, because the codes in it are read in whole lines.
    static std::shared_ptr<uint8_t[]> allocate(size_t size_bytes);
    // Returns the bytes that have left. From then on, the cache is part of a limit on memory.
    size_t resize(size_t bytes_max) noexcept GRAPE_EXCLUDES(mutex_);
    void clear() GRAPE_EXCLUDES(mutex_);
    uint64_t add_blob() GRAPE_EXCLUDES(mutex_);
    void remove_blob(uint64_t blob) GRAPE_EXCLUDES(mutex_);
    // Returns null for a miss.
    Block find(const Key& key) GRAPE_EXCLUDES(mutex_);
    // Says that find() will follow, and returns whether it has the block.
    bool announce(const Key& key) GRAPE_EXCLUDES(mutex_);
    // Whether table pages that are read ahead would displace no others.
    bool has_room_for_tables() const GRAPE_EXCLUDES(mutex_);
    // Call this after a miss. The block must come from allocate().
    void offer(const Key& key, Block block, size_t size_bytes) GRAPE_EXCLUDES(mutex_);
    CacheCounts counts() const GRAPE_EXCLUDES(mutex_);

  private:
    struct Entry {
        Key key;  // its blob is 0 in an empty place
        Block block;
        uint32_t bytes = 0;
        bool is_used = false;  // since the hand has passed
    };

    // The place of the key, or the empty one for it.
    size_t place_of(const Key& key) const GRAPE_REQUIRES(mutex_);
    size_t& bytes_of(const Key& key) GRAPE_REQUIRES(mutex_) {
        return key.pages == 0 ? table_bytes_ : content_bytes_;
    }
    size_t bytes() const GRAPE_REQUIRES(mutex_) { return table_bytes_ + content_bytes_; }
    bool was_missed(const Key& key) GRAPE_REQUIRES(mutex_);
    size_t add(const Key& key, Block block, size_t size_bytes) GRAPE_EXCLUDES(mutex_);
    void rehash(size_t places) GRAPE_REQUIRES(mutex_);
    void remove(size_t place) GRAPE_REQUIRES(mutex_);
    void shrink() GRAPE_REQUIRES(mutex_);

    mutable base::Mutex mutex_;
    size_t bytes_max_ GRAPE_GUARDED_BY(mutex_);
    size_t table_bytes_ GRAPE_GUARDED_BY(mutex_) = 0, content_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    // A hash table with linear probing. Its size is a power of two, and it is at most half full.
    std::vector<Entry> entries_ GRAPE_GUARDED_BY(mutex_);
    size_t count_ GRAPE_GUARDED_BY(mutex_) = 0, hand_ GRAPE_GUARDED_BY(mutex_) = 0;
    std::unordered_map<uint64_t, size_t> counts_ GRAPE_GUARDED_BY(mutex_);  // by blob
    // The bytes that have entered since offer() looked at the process. Counted after a resize().
    std::optional<size_t> added_bytes_ GRAPE_GUARDED_BY(mutex_);
    std::vector<uint32_t> missed_ GRAPE_GUARDED_BY(mutex_);  // hashes of recent misses
    uint64_t blobs_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t hits_ GRAPE_GUARDED_BY(mutex_) = 0, misses_ GRAPE_GUARDED_BY(mutex_) = 0;
    HeapTrimmer trimmer_;
};

}  // namespace grape::storage::blobs
