#include "storage/blobs/block_cache.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/system/prefetch.h"

namespace grape::storage::blobs {
namespace {

constexpr size_t kEntryBytes = 224;  // up to four places in the table, and the owner
// Misses are remembered about as long as a block of this size would stay in the cache.
constexpr size_t kUsualBlockBytes = 32u << 10;
constexpr size_t kBlocksMin = 16;  // a block takes at most this part of the cache
constexpr size_t kLookBytesMin = 2u << 20;
constexpr uint64_t kOdd = 0x9E3779B97F4A7C15u;

uint32_t hash_of(const BlockCache::Key& key) {
    const uint64_t mixed = (key.blob * kOdd + key.first) * kOdd + key.pages;
    return static_cast<uint32_t>((mixed ^ mixed >> 32) * kOdd >> 32);
}

constexpr size_t kLine = 64;

uint8_t* first_line_of(uint8_t* memory) {
    return memory + (0 - reinterpret_cast<uintptr_t>(memory)) % kLine;
}

// Puts the counter of a shared_ptr into the line before its block, where announce() can prefetch
// it. The memory of both is freed with the counter.
template <typename T>
struct InFront {
    using value_type = T;
    explicit InFront(uint8_t* all) : memory(all) {}
    template <typename Other>
    explicit(false) InFront(const InFront<Other>& other) : memory(other.memory) {}
    T* allocate([[maybe_unused]] size_t count) const noexcept {
        static_assert(sizeof(T) <= kLine);
        GRAPE_DCHECK(count == 1);
        return reinterpret_cast<T*>(first_line_of(memory));
    }
    void deallocate(T*, size_t) const noexcept { delete[] memory; }
    bool operator==(const InFront&) const = default;

    uint8_t* memory;
};

}  // namespace

BlockCache::BlockCache(size_t bytes_max) : bytes_max_(bytes_max), entries_(kBlocksMin) {}

std::shared_ptr<uint8_t[]> BlockCache::allocate(size_t size_bytes) {
    auto* const memory = new uint8_t[size_bytes + 2 * kLine];
    return {first_line_of(memory) + kLine, [](uint8_t*) {}, InFront<uint8_t>(memory)};
}

size_t BlockCache::resize(size_t bytes_max) noexcept {
    const base::MutexLock lock(mutex_);
    const size_t before = bytes();
    bytes_max_ = bytes_max;
    shrink();
    added_bytes_ = added_bytes_.value_or(0);
    return before - bytes();
}

void BlockCache::clear() {
    const base::MutexLock lock(mutex_);
    const size_t bytes_max = std::exchange(bytes_max_, 0);
    shrink();
    bytes_max_ = bytes_max;
}

uint64_t BlockCache::add_blob() {
    const base::MutexLock lock(mutex_);
    return ++blobs_;
}

// remove() moves no unvisited entry to a place before the current one.
void BlockCache::remove_blob(uint64_t blob) {
    const base::MutexLock lock(mutex_);
    const auto count = counts_.find(blob);
    if (count == counts_.end()) return;
    for (size_t place = 0; count->second != 0; ++place) {
        while (entries_[place].key.blob == blob) remove(place);
    }
    counts_.erase(count);
}

size_t BlockCache::place_of(const Key& key) const {
    GRAPE_DCHECK(key.blob != 0);
    for (size_t place = hash_of(key);; ++place) {
        place &= entries_.size() - 1;
        if (entries_[place].key == key || entries_[place].key.blob == 0) return place;
    }
}

BlockCache::Block BlockCache::find(const Key& key) {
    const base::MutexLock lock(mutex_);
    Entry& entry = entries_[place_of(key)];
    entry.is_used = entry.block != nullptr;
    ++(entry.is_used ? hits_ : misses_);
    return entry.block;
}

bool BlockCache::announce(const Key& key) {
    const base::MutexLock lock(mutex_);
    const uint8_t* const block = entries_[place_of(key)].block.get();
    if (block != nullptr) {
        base::system::prefetch(block - kLine);
        base::system::prefetch(block);
    } else if (key.pages != 0 && bytes() < bytes_max_ - bytes_max_ / kBlocksMin) {
        was_missed(key);
    }
    return block != nullptr;
}

bool BlockCache::has_room_for_tables() const {
    const base::MutexLock lock(mutex_);
    return table_bytes_ < bytes_max_ / 2;
}

bool BlockCache::was_missed(const Key& key) {
    missed_.resize(bytes_max_ / kUsualBlockBytes + kBlocksMin);
    const uint32_t hash = hash_of(key);
    return std::exchange(missed_[hash % missed_.size()], hash) == hash;
}

// malloc() keeps freed memory for the thread that allocated it. So a block can make the process
// grow even if it replaces another one, or takes the place of a finished build.
void BlockCache::offer(const Key& key, Block block, size_t size_bytes) {
    const size_t added = add(key, std::move(block), size_bytes);
    if (added != 0) trimmer_.trim_if_grown(added / 2);
}

// Returns the bytes that have entered if it is time to look at the process, or else 0.
size_t BlockCache::add(const Key& key, Block block, size_t size_bytes) {
    const size_t size = size_bytes + kEntryBytes;
    const base::MutexLock lock(mutex_);
    if (size > std::min<size_t>(bytes_max_ / kBlocksMin, UINT32_MAX)) return 0;
    if (key.pages != 0 && !was_missed(key)) return 0;
    // Replacing more blocks would let the process grow faster than it is trimmed.
    if (key.pages != 0 && bytes() + size > bytes_max_ && trimmer_.is_behind()) return 0;
    if (2 * count_ >= entries_.size()) rehash(2 * entries_.size());
    if (8 * count_ + kBlocksMin < entries_.size()) rehash(entries_.size() / 2);
    Entry& entry = entries_[place_of(key)];
    if (entry.block != nullptr) return 0;
    ++counts_[key.blob];
    entry = {key, std::move(block), static_cast<uint32_t>(size), true};
    bytes_of(key) += size;
    ++count_;
    shrink();
    if (!added_bytes_) return 0;
    *added_bytes_ += size;
    if (*added_bytes_ < std::max(bytes_max_ / 8, kLookBytesMin)) return 0;
    return std::exchange(*added_bytes_, 0);
}

// A failure changes nothing.
void BlockCache::rehash(size_t places) {
    std::vector<Entry> other(places);
    entries_.swap(other);
    for (Entry& each : other) {
        if (each.block != nullptr) entries_[place_of(each.key)] = std::move(each);
    }
}

// The hand takes long steps, because short ones would leave a full stretch in front of it.
void BlockCache::shrink() {
    while (bytes() > bytes_max_) {
        hand_ = (hand_ + static_cast<size_t>(kOdd)) & (entries_.size() - 1);
        Entry& entry = entries_[hand_];
        const bool takes_table = table_bytes_ > bytes_max_ / 4 * 3;
        if (entry.block == nullptr || (entry.key.pages == 0) != takes_table) continue;
        if (!std::exchange(entry.is_used, false)) remove(hand_);
    }
}

// Fills the gap with later entries whose search would end there.
void BlockCache::remove(size_t place) {
    const size_t mask = entries_.size() - 1;
    bytes_of(entries_[place].key) -= entries_[place].bytes;
    --count_;
    --counts_.find(entries_[place].key.blob)->second;
    for (size_t next = (place + 1) & mask; entries_[next].block != nullptr;
         next = (next + 1) & mask) {
        if (((next - hash_of(entries_[next].key)) & mask) < ((next - place) & mask)) continue;
        entries_[place] = std::move(entries_[next]);
        place = next;
    }
    entries_[place] = {};
}

CacheCounts BlockCache::counts() const {
    const base::MutexLock lock(mutex_);
    return {bytes(), hits_, misses_};
}

}  // namespace grape::storage::blobs
