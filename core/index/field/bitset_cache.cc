#include "core/index/field/bitset_cache.h"

#include <utility>

#include "core/base/bytes.h"

namespace grape::index::field {
namespace {

// Approximate size of an entry's nodes in the list and the map.
constexpr size_t kEntryBytes = 160;

}  // namespace

std::string BitsetCache::key_of(uint64_t segment, std::string_view lookup) {
    std::string key;
    base::append_le(key, segment);
    key.append(lookup);
    return key;
}

std::shared_ptr<const RowBitset> BitsetCache::find(uint64_t segment, std::string_view lookup) {
    const std::string key = key_of(segment, lookup);
    const base::MutexLock lock(mutex_);
    const auto place = by_key_.find(key);
    if (place == by_key_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, place->second);
    return place->second->rows;
}

void BitsetCache::insert(uint64_t segment, std::string_view lookup,
                         std::shared_ptr<const RowBitset> rows) {
    // Allocate the entry before taking the lock, to hold it only briefly.
    Entries made(1);
    made.front().key = key_of(segment, lookup);
    made.front().bytes = kEntryBytes + made.front().key.capacity() + rows->heap_bytes();
    made.front().rows = std::move(rows);
    const base::MutexLock lock(mutex_);
    if (made.front().bytes > bytes_max_ || by_key_.contains(made.front().key)) return;
    by_key_.emplace(made.front().key, made.begin());
    bytes_ += made.front().bytes;
    entries_.splice(entries_.begin(), made);
    while (bytes_ > bytes_max_) remove(std::prev(entries_.end()));
}

bool BitsetCache::note_use(uint64_t segment, std::string_view lookup) {
    const std::string mark = "used " + std::string(lookup);
    if (find(segment, mark) != nullptr) return true;
    insert(segment, mark, std::make_shared<RowBitset>(0));
    return false;
}

void BitsetCache::clear() {
    const base::MutexLock lock(mutex_);
    while (!entries_.empty()) remove(entries_.begin());
}

size_t BitsetCache::bytes() const {
    const base::MutexLock lock(mutex_);
    return bytes_;
}

void BitsetCache::remove(Entries::iterator entry) {
    bytes_ -= entry->bytes;
    by_key_.erase(entry->key);
    entries_.erase(entry);
}

}  // namespace grape::index::field
