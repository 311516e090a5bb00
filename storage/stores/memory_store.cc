// The store in memory, for tests and for databases without a directory.
//
// Each key has a list of versions, oldest first. An iterator remembers the sequence number of the
// last write before its creation and ignores newer versions. Old versions are removed once no
// iterator is open.
//
// Invariants:
//  1. `iterators_` is the number of open iterators.
//  2. The versions of a key have ascending sequence numbers. While no iterator is open, each key
//     has exactly one version, which is not a deletion.
//
// Thread-safe: one mutex protects everything, and an iterator takes it for each step. An iterator
// must not outlive its store.
#include "storage/stores/memory_store.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "core/base/check.h"
#include "core/base/mutex.h"
#include "storage/store_limits.h"

namespace grape::storage::stores {
namespace {

using base::MutexLock;
using base::Result;
using base::Status;

constexpr size_t kEntryOverheadBytes = 128;  // estimate: tree node, two strings, version list

struct Version {
    uint64_t sequence = 0;
    std::optional<std::string> value;  // nullopt: the key was deleted
};

struct Entry {
    std::string key;
    std::string value;
};

class MemoryStore final : public Store {
  public:
    Result<std::optional<std::string>> get(std::string_view key) const override;
    std::unique_ptr<Iterator> iterate(std::string_view prefix) const override;
    Result<std::optional<std::string>> last_key(std::string_view prefix) const override;
    Result<uint64_t> estimate_bytes(std::string_view prefix) const override;
    Status write(const WriteBatch& batch, Sync sync) override;
    Status sync() override { return {}; }
    Status settle() override { return {}; }
    Status health() const override { return {}; }
    size_t memory_bytes() const override;

    // For iterators: returns the first entry that is visible at `sequence` and is not before `key`.
    // With `after`, an entry for `key` itself is skipped.
    std::optional<Entry> find(std::string_view key, bool after, uint64_t sequence) const;
    uint64_t open_iterator() const;
    void close_iterator() const;

  private:
    using Versions = std::vector<Version>;
    using Map = std::map<std::string, Versions, std::less<>>;

    void add(std::string_view key, std::optional<std::string> value) GRAPE_REQUIRES(mutex_);
    void prune(Map::iterator entry) const GRAPE_REQUIRES(mutex_);

    mutable base::Mutex mutex_;
    mutable Map map_ GRAPE_GUARDED_BY(mutex_);
    uint64_t sequence_ GRAPE_GUARDED_BY(mutex_) = 0;
    mutable size_t bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    mutable size_t iterators_ GRAPE_GUARDED_BY(mutex_) = 0;
    // Keys with old versions or deletions to remove when the last iterator is closed.
    mutable std::set<std::string, std::less<>> stale_ GRAPE_GUARDED_BY(mutex_);
};

const Version* visible(const std::vector<Version>& versions, uint64_t sequence) {
    for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
        if (version->sequence <= sequence) return version->value ? &*version : nullptr;
    }
    return nullptr;
}

class MemoryIterator final : public Iterator {
  public:
    MemoryIterator(const MemoryStore& store, std::string_view prefix)
        : MemoryIterator(std::string(prefix), store) {
        move(prefix_, false);  // if it throws, the destructor runs, because of the delegation
    }
    ~MemoryIterator() override { store_.close_iterator(); }

    bool valid() const override { return current_.has_value(); }
    void next() override {
        GRAPE_DCHECK(valid());
        const std::string from = std::move(current_->key);
        move(from, true);
    }
    void seek(std::string_view key) override {
        move(std::max(key, std::string_view(prefix_)), false);
    }
    std::string_view key() const override { return current_->key; }
    std::string_view value() const override { return current_->value; }
    Status status() const override { return {}; }

  private:
    MemoryIterator(std::string prefix, const MemoryStore& store)
        : store_(store), prefix_(std::move(prefix)), sequence_(store.open_iterator()) {}

    void move(std::string_view key, bool after) {
        current_ = store_.find(key, after, sequence_);
        if (current_ && !current_->key.starts_with(prefix_)) current_.reset();
    }

    const MemoryStore& store_;
    const std::string prefix_;
    const uint64_t sequence_;
    std::optional<Entry> current_;
};

Result<std::optional<std::string>> MemoryStore::get(std::string_view key) const {
    MutexLock lock(mutex_);
    const auto found = map_.find(key);
    if (found == map_.end()) return std::optional<std::string>();
    return found->second.back().value;
}

std::unique_ptr<Iterator> MemoryStore::iterate(std::string_view prefix) const {
    return std::make_unique<MemoryIterator>(*this, prefix);
}

Result<std::optional<std::string>> MemoryStore::last_key(std::string_view prefix) const {
    MutexLock lock(mutex_);
    const std::string end = end_of_prefix(prefix);
    for (auto at = end.empty() ? map_.end() : map_.lower_bound(end); at != map_.begin();) {
        --at;
        if (!at->first.starts_with(prefix)) break;
        if (visible(at->second, sequence_) != nullptr) return std::optional(at->first);
    }
    return std::optional<std::string>();
}

std::optional<Entry> MemoryStore::find(std::string_view key, bool after, uint64_t sequence) const {
    MutexLock lock(mutex_);
    for (auto at = after ? map_.upper_bound(key) : map_.lower_bound(key); at != map_.end(); ++at) {
        const Version* version = visible(at->second, sequence);
        if (version != nullptr) return Entry{at->first, *version->value};
    }
    return std::nullopt;
}

uint64_t MemoryStore::open_iterator() const {
    MutexLock lock(mutex_);
    ++iterators_;
    return sequence_;
}

void MemoryStore::close_iterator() const {
    MutexLock lock(mutex_);
    if (--iterators_ != 0) return;
    for (const std::string& key : stale_) {
        const auto entry = map_.find(key);
        if (entry != map_.end()) prune(entry);
    }
    stale_.clear();
}

// Removes the old versions of a key, or postpones that while an iterator is open.
void MemoryStore::prune(Map::iterator entry) const {
    Versions& versions = entry->second;
    if (iterators_ != 0) {
        stale_.insert(entry->first);
        return;
    }
    for (size_t i = 0; i + 1 < versions.size(); ++i) {
        if (versions[i].value) bytes_ -= versions[i].value->size();
    }
    versions.erase(versions.begin(), versions.end() - 1);
    if (versions.back().value) return;
    bytes_ -= entry->first.size() + kEntryOverheadBytes;
    map_.erase(entry);
}

void MemoryStore::add(std::string_view key, std::optional<std::string> value) {
    auto entry = map_.lower_bound(key);
    if (entry == map_.end() || entry->first != key) {
        if (!value) return;
        entry = map_.emplace_hint(entry, key, Versions());
        bytes_ += key.size() + kEntryOverheadBytes;
    }
    if (value) bytes_ += value->size();
    Versions& versions = entry->second;
    versions.push_back({sequence_, std::move(value)});
    if (versions.size() > 1) prune(entry);
}

Status MemoryStore::write(const WriteBatch& batch, Sync) {
    GRAPE_TRY(check_batch_limits(batch));
    MutexLock lock(mutex_);
    ++sequence_;
    // write() holds the mutex while the lambdas run, but clang's analysis cannot see that.
    batch.for_each(
        [this](std::string_view key, std::string_view value)
            GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis) { add(key, std::string(value)); },
        [this](std::string_view key)
            GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis) { add(key, std::nullopt); });
    return {};
}

Result<uint64_t> MemoryStore::estimate_bytes(std::string_view prefix) const {
    MutexLock lock(mutex_);
    uint64_t bytes = 0;
    for (auto at = map_.lower_bound(prefix); at != map_.end() && at->first.starts_with(prefix);
         ++at) {
        if (const Version* version = visible(at->second, sequence_)) {
            bytes += at->first.size() + version->value->size();
        }
    }
    return bytes;
}

size_t MemoryStore::memory_bytes() const {
    MutexLock lock(mutex_);
    return bytes_;
}

}  // namespace

std::unique_ptr<Store> make_memory_store() {
    return std::make_unique<MemoryStore>();
}

}  // namespace grape::storage::stores
