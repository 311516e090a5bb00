#include "storage/blobs/block_cache.h"

#include <iterator>
#include <utility>

#include "core/base/check.h"

namespace grape::storage::blobs {
namespace {

constexpr size_t kEntryBytes = 224;  // the nodes of the list and the map, and the owner
// Misses are remembered about as long as a block of this size would stay in the cache.
constexpr size_t kUsualBlockBytes = 32u << 10;
constexpr size_t kBlocksMin = 16;  // a block takes at most this part of the cache

}  // namespace

size_t BlockCache::Hash::operator()(const Key& key) const {
    constexpr uint64_t kOdd = 0x9E3779B97F4A7C15u;
    const uint64_t mixed = ((key.blob * kOdd + key.first) * kOdd + key.pages) * kOdd;
    return static_cast<size_t>(mixed ^ mixed >> 32);
}

BlockCache::BlockCache(size_t bytes_max) : bytes_max_(bytes_max) {}

uint64_t BlockCache::add_blob() {
    const base::MutexLock lock(mutex_);
    return ++blobs_;
}

void BlockCache::remove_blob(uint64_t blob) {
    const base::MutexLock lock(mutex_);
    const auto found = places_.find(blob);
    if (found == places_.end()) return;
    while (!found->second.empty()) remove(found->second.begin()->second);
    places_.erase(found);
}

const BlockCache::Place* BlockCache::place_of(const Key& key) const {
    const auto blob = places_.find(key.blob);
    if (blob == places_.end()) return nullptr;
    const auto found = blob->second.find(key);
    return found == blob->second.end() ? nullptr : &found->second;
}

BlockCache::Block BlockCache::find(const Key& key) {
    const base::MutexLock lock(mutex_);
    const Place* const place = place_of(key);
    ++(place == nullptr ? misses_ : hits_);
    if (place == nullptr) return nullptr;
    std::list<Entry>& entries = queue_of(key).entries;
    entries.splice(entries.begin(), entries, *place);
    return (*place)->block;
}

bool BlockCache::has(const Key& key) const {
    const base::MutexLock lock(mutex_);
    return place_of(key) != nullptr;
}

bool BlockCache::has_room_for_tables() const {
    const base::MutexLock lock(mutex_);
    return tables_.bytes < bytes_max_ / 2;
}

bool BlockCache::was_missed(const Key& key) {
    missed_.resize(bytes_max_ / kUsualBlockBytes + kBlocksMin);
    const size_t hash = Hash()(key);
    return std::exchange(missed_[hash % missed_.size()], hash) == hash;
}

void BlockCache::offer(const Key& key, Block block, size_t size_bytes) {
    const size_t bytes = size_bytes + kEntryBytes;
    if (bytes > bytes_max_ / kBlocksMin) return;
    const base::MutexLock lock(mutex_);
    if (key.pages != 0 && !was_missed(key)) return;
    // The allocations come first, so that a failure changes nothing.
    std::list<Entry> added{{key, std::move(block), bytes}};
    if (!places_[key.blob].try_emplace(key, added.begin()).second) return;
    Queue& queue = queue_of(key);
    queue.entries.splice(queue.entries.begin(), added);
    queue.bytes += bytes;
    while (tables_.bytes + content_.bytes > bytes_max_) {
        Queue& full = tables_.bytes > bytes_max_ / 4 * 3 ? tables_ : content_;
        GRAPE_DCHECK(!full.entries.empty());
        remove(std::prev(full.entries.end()));
    }
}

void BlockCache::remove(Place place) {
    Queue& queue = queue_of(place->key);
    queue.bytes -= place->bytes;
    places_.find(place->key.blob)->second.erase(place->key);
    queue.entries.erase(place);
}

CacheCounts BlockCache::counts() const {
    const base::MutexLock lock(mutex_);
    return {tables_.bytes + content_.bytes, hits_, misses_};
}

}  // namespace grape::storage::blobs
