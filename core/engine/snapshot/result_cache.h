// ResultCache: the results of recent searches of one collection. It is limited in bytes, and evicts
// the least recently used ones first.
//
// Invariant: all results belong to one version of the shard, the newest that a search has seen.
// Changed settings make a new Collection, and so a new cache. Thread-safe.
#pragma once

#include <list>
#include <unordered_map>

#include "core/base/mutex.h"
#include "core/reply/replies.h"

namespace grape::engine::snapshot {

class ResultCache {
  public:
    explicit ResultCache(uint64_t bytes_max) : bytes_max_(bytes_max) {}

    // `key` is from request::search_key(). Returns null if the result is not cached.
    std::shared_ptr<const reply::QueryReply> find(uint64_t version, std::string_view key)
        GRAPE_EXCLUDES(mutex_);
    // Does nothing if the version is outdated, or the result would take over a quarter of the
    // cache.
    void insert(uint64_t version, std::string key, const reply::QueryReply& result)
        GRAPE_EXCLUDES(mutex_);
    reply::ResultCacheInfo info() const GRAPE_EXCLUDES(mutex_);

  private:
    struct Entry {
        std::string key;
        std::shared_ptr<const reply::QueryReply> result;
        uint64_t bytes = 0;
    };
    using Entries = std::list<Entry>;
    // Returns false if the version is outdated.
    bool advance(uint64_t version) GRAPE_REQUIRES(mutex_);

    const uint64_t bytes_max_;
    mutable base::Mutex mutex_;
    uint64_t version_ GRAPE_GUARDED_BY(mutex_) = 0;
    Entries entries_ GRAPE_GUARDED_BY(mutex_);  // most recently used first
    // The keys point into `entries_`.
    std::unordered_map<std::string_view, Entries::iterator> by_key_ GRAPE_GUARDED_BY(mutex_);
    reply::ResultCacheInfo info_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::snapshot
