// Answers searches from the result caches of their collections (snapshot/result_cache.h).
// Not thread-safe: belongs to one request.
#pragma once

#include "core/engine/read/shard_reader.h"
#include "core/engine/snapshot/snapshot.h"
#include "core/reply/reply.h"

namespace grape::engine::read {

class CachedSearches {
  public:
    CachedSearches() = default;  // finds and inserts nothing
    // The snapshot must be committed: that of a transaction has versions that others will reuse.
    CachedSearches(const snapshot::Services& services, const ReadView& view,
                   const request::RequestBody& body);

    // Returns the reply if the request is a search or a batch of them, and all their results are
    // cached and take at most `bytes_max`.
    std::optional<reply::ReplyBody> find(uint64_t bytes_max) const;
    void insert(const reply::ReplyBody& reply);
    bool empty() const { return searches_.empty(); }  // then insert() does nothing

  private:
    struct Search {
        snapshot::ResultCache* cache = nullptr;
        uint64_t version = 0;
        std::string key;
        size_t index = 0;  // in the batch
    };
    std::vector<Search> searches_;  // those that can be cached
    size_t count_ = 0;              // of all searches
    bool is_batch_ = false;
};

}  // namespace grape::engine::read
