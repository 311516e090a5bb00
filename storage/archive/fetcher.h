// Fetcher: reads the objects of an archive through a cache, in as few rounds of requests as it can.
//
// An announced range waits until the same thread misses the cache. All ranges are then fetched at
// the same time. Reads that continue an earlier miss fetch more and more ahead.
//
// Thread-safe. Code far below a request cannot pass its token, so a Scope ties that to the thread.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <vector>

#include "storage/archive/format.h"
#include "storage/archive/range_cache.h"
#include "storage/blobs/far_files.h"
#include "storage/objects/object_store.h"

namespace grape::storage::archive {

class Fetcher {
  public:
    struct Read {
        Object object;
        uint64_t offset = 0;
        base::MutableBytes out;
    };
    // While it exists, `stop` can end the reads of the calling thread.
    class Scope {
      public:
        Scope(Fetcher& fetcher, objects::Stop stop);
        ~Scope();
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;

      private:
        Fetcher& fetcher_;
        objects::Stop outer_;
    };

    // Without a cache, hints have no effect. `stop` can end all reads.
    Fetcher(std::shared_ptr<objects::ObjectStore> store, std::unique_ptr<RangeCache> cache,
            objects::Stop stop = {})
        : store_(std::move(store)), cache_(std::move(cache)), stop_(std::move(stop)) {}

    objects::ObjectStore& store() const { return *store_; }
    // False without a cache.
    bool would_miss(const Object& object, uint64_t offset, uint64_t size) const;
    void announce(const Object& object, uint64_t offset, uint64_t size);
    // A missing object gives Code::corrupt.
    base::Status read(std::span<const Read> reads);
    base::Status read(const Read& one) { return read({&one, 1}); }
    base::Result<std::vector<std::string>> read_whole(std::span<const Object> all);
    // Returns the failure of the store that the calling thread has met since the last call, if any.
    base::Status take_failure();
    void clear_cache() {
        if (cache_ != nullptr) cache_->clear();
    }
    // For storage/blobs. `self` is this object.
    static std::shared_ptr<const blobs::FarFile> open(std::shared_ptr<Fetcher> self,
                                                      const Object& object);

  private:
    struct Wanted {
        Object object;
        uint64_t begin = 0, end = 0;
    };
    struct Stream {
        uint64_t object = 0, end = 0, ahead = 0;
    };
    struct Reader {
        objects::Stop stop;
        std::vector<Wanted> announced;
        uint64_t announced_bytes = 0;
        std::vector<Stream> streams;  // the latest last
        base::Status failure;
    };

    Reader& reader() GRAPE_REQUIRES(mutex_);
    uint64_t round_bytes_max() const;
    std::vector<Wanted> plan(std::span<const Read* const> missed) GRAPE_EXCLUDES(mutex_);
    base::Status fetch(std::span<const Read> reads) GRAPE_EXCLUDES(mutex_);

    const std::shared_ptr<objects::ObjectStore> store_;
    const std::unique_ptr<RangeCache> cache_;
    const objects::Stop stop_;
    base::Mutex mutex_;
    std::map<uintptr_t, Reader> readers_ GRAPE_GUARDED_BY(mutex_);  // by thread
};

}  // namespace grape::storage::archive
