// Replaces LevelDB's cache of blocks and tables, which crashes if its call of malloc() fails. This
// one throws std::bad_alloc, as all other allocations in LevelDB do. LevelDB offers no option for
// its cache of tables, so this file defines the same symbols. The wrap does not compile LevelDB's,
// and the linker leaves out those of another libleveldb.a.
//
// Thread-safe.
#include <leveldb/cache.h>

#include <array>
#include <atomic>
#include <list>
#include <string>
#include <unordered_map>

#include "core/base/mutex.h"

namespace grape::storage::stores {
namespace {

using Deleter = void (*)(const leveldb::Slice& key, void* value);

struct CacheEntry : leveldb::Cache::Handle {
    std::string key;
    void* value = nullptr;
    size_t charge = 0;
    Deleter deleter = nullptr;
    std::list<CacheEntry>::iterator place;
    size_t shard = 0;
    uint32_t handles = 1;
    bool is_listed = false;  // can be found by its key
};

// Evicts the least recently used entries first, but none that has a handle.
class CacheShard {
  public:
    ~CacheShard() {
        const base::MutexLock lock(mutex_);
        evict(0);
    }

    CacheEntry* insert(CacheEntry entry, size_t capacity) {
        std::list<CacheEntry> added;
        CacheEntry& made = added.emplace_back(std::move(entry));
        made.place = added.begin();
        const base::MutexLock lock(mutex_);
        unlist(made.key);
        listed_.emplace(made.key, &made);
        made.is_listed = true;
        charge_ += made.charge;
        used_.splice(used_.end(), added);
        evict(capacity);
        return &made;
    }
    CacheEntry* find(std::string_view key) {
        const base::MutexLock lock(mutex_);
        const auto found = listed_.find(key);
        if (found == listed_.end()) return nullptr;
        CacheEntry& entry = *found->second;
        if (entry.handles++ == 0) used_.splice(used_.end(), unused_, entry.place);
        return &entry;
    }
    void release(CacheEntry& entry) {
        const base::MutexLock lock(mutex_);
        if (--entry.handles != 0) return;
        unused_.splice(unused_.end(), used_, entry.place);
        if (!entry.is_listed) destroy(entry);
    }
    void erase(std::string_view key) {
        const base::MutexLock lock(mutex_);
        unlist(key);
    }
    size_t charge() const {
        const base::MutexLock lock(mutex_);
        return charge_;
    }

  private:
    void evict(size_t capacity) GRAPE_REQUIRES(mutex_) {
        while (!unused_.empty() && (charge_ > capacity || capacity == 0)) {
            unlist(unused_.front().key);
        }
    }
    void unlist(std::string_view key) GRAPE_REQUIRES(mutex_) {
        const auto found = listed_.find(key);
        if (found == listed_.end()) return;
        CacheEntry& entry = *found->second;
        listed_.erase(found);
        entry.is_listed = false;
        charge_ -= entry.charge;
        if (entry.handles == 0) destroy(entry);
    }
    void destroy(CacheEntry& entry) GRAPE_REQUIRES(mutex_) {
        entry.deleter(entry.key, entry.value);
        unused_.erase(entry.place);
    }

    mutable base::Mutex mutex_;
    std::unordered_map<std::string_view, CacheEntry*> listed_ GRAPE_GUARDED_BY(mutex_);
    std::list<CacheEntry> used_ GRAPE_GUARDED_BY(mutex_);    // entries with handles
    std::list<CacheEntry> unused_ GRAPE_GUARDED_BY(mutex_);  // least recently used first
    size_t charge_ GRAPE_GUARDED_BY(mutex_) = 0;             // of the listed entries
};

class ShardedCache final : public leveldb::Cache {
  public:
    explicit ShardedCache(size_t capacity) : shard_capacity_((capacity + kShards - 1) / kShards) {}

    Handle* Insert(const leveldb::Slice& key, void* value, size_t charge,
                   Deleter deleter) override {
        const size_t shard = shard_of(key);
        return shards_[shard].insert({{}, key.ToString(), value, charge, deleter, {}, shard},
                                     shard_capacity_);
    }
    Handle* Lookup(const leveldb::Slice& key) override {
        return shards_[shard_of(key)].find({key.data(), key.size()});
    }
    void Release(Handle* handle) override {
        auto& entry = *static_cast<CacheEntry*>(handle);
        shards_[entry.shard].release(entry);
    }
    void* Value(Handle* handle) override { return static_cast<CacheEntry*>(handle)->value; }
    void Erase(const leveldb::Slice& key) override {
        shards_[shard_of(key)].erase({key.data(), key.size()});
    }
    uint64_t NewId() override { return ++last_id_; }
    size_t TotalCharge() const override {
        size_t total = 0;
        for (const CacheShard& shard : shards_) total += shard.charge();
        return total;
    }

  private:
    static constexpr size_t kShards = 16;
    static size_t shard_of(const leveldb::Slice& key) {
        return std::hash<std::string_view>()({key.data(), key.size()}) % kShards;
    }

    const size_t shard_capacity_;
    std::array<CacheShard, kShards> shards_;
    std::atomic<uint64_t> last_id_{0};
};

}  // namespace
}  // namespace grape::storage::stores

leveldb::Cache::~Cache() = default;

leveldb::Cache* leveldb::NewLRUCache(size_t capacity) {
    return new grape::storage::stores::ShardedCache(capacity);
}
