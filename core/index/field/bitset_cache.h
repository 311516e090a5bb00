// BitsetCache: keeps the results of payload index lookups as bitsets. It is limited in bytes and
// evicts the least recently used results first.
//
// Invariants: a segment in a file never changes, so a cached result is never outdated. `segment` is
// a number that the caller chooses, such as the segment's file number, and `lookup` is a string
// that identifies the condition. Segments with the same number need different strings. Numbers are
// never reused.
//
// Thread-safe, except for set_bytes_max(). The cached bitsets are shared and immutable.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "core/base/mutex.h"
#include "core/index/field/row_bitset.h"

namespace grape::index::field {

class BitsetCache {
  public:
    explicit BitsetCache(uint64_t bytes_max) : bytes_max_(bytes_max) {}
    BitsetCache(const BitsetCache&) = delete;
    BitsetCache& operator=(const BitsetCache&) = delete;
    // Not thread-safe: call this before any other function.
    void set_bytes_max(uint64_t bytes_max) { bytes_max_ = bytes_max; }

    // Returns null if the result is not cached.
    std::shared_ptr<const RowBitset> find(uint64_t segment, std::string_view lookup);
    // Does nothing if the result is already cached or is larger than the whole cache.
    void insert(uint64_t segment, std::string_view lookup, std::shared_ptr<const RowBitset> rows);
    // Returns whether this was called before for the same lookup, as far as the cache remembers.
    bool note_use(uint64_t segment, std::string_view lookup);
    void clear();
    size_t bytes() const;
    uint64_t bytes_max() const { return bytes_max_; }

  private:
    struct Entry {
        std::string key;  // segment and lookup
        std::shared_ptr<const RowBitset> rows;
        size_t bytes = 0;
    };
    using Entries = std::list<Entry>;
    static std::string key_of(uint64_t segment, std::string_view lookup);
    void remove(Entries::iterator entry) GRAPE_REQUIRES(mutex_);

    uint64_t bytes_max_;
    mutable base::Mutex mutex_;
    Entries entries_ GRAPE_GUARDED_BY(mutex_);  // most recently used first
    // The keys point into the strings of `entries_`.
    std::unordered_map<std::string_view, Entries::iterator> by_key_ GRAPE_GUARDED_BY(mutex_);
    size_t bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::index::field
