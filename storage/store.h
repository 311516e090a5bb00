// Store: an ordered key-value store with atomic batches. It holds the authoritative data of a
// database. leveldb_store.cc keeps it on disk, memory_store.cc in memory.
//
// Invariants:
//  1. A batch becomes visible and durable as a whole or not at all. A crash can lose only the last
//     batches, those written with Sync::no since the last sync. If a batch survives, so do all
//     batches before it.
//  2. An iterator sees the store as it was when the iterator was created. The interface has no
//     other snapshots, because LevelDB 1.23 can bring back deleted keys while a snapshot is held
//     (docs/design/0001).
//  3. After a write fails with Code::unknown_outcome, every later write fails too, and health()
//     returns the first failure. Reads continue to work, unless memory ran out inside LevelDB.
//  4. If a block with points of collections is damaged, its range of keys is lost: reads that touch
//     the range return Code::corrupt. Other reads and all writes continue to work.
//
// Thread-safe, except that an iterator may be used by only one thread at a time.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace grape::storage {

// A list of puts and deletes. If a key appears twice, the last entry wins.
class WriteBatch {
  public:
    void put(std::string_view key, std::string_view value);
    void remove(std::string_view key);
    void clear();
    bool empty() const { return count_ == 0; }
    size_t count() const { return count_; }
    size_t size_bytes() const { return data_.size(); }
    // Archives store these (docs/formats/archive.md).
    std::string_view bytes() const { return data_; }
    // Calls `put` or `remove` for each entry, in the order in which they were added.
    void for_each(const std::function<void(std::string_view, std::string_view)>& put,
                  const std::function<void(std::string_view)>& remove) const;
    void append(const WriteBatch& other);

    // On a full disk, such a batch is refused first, so that deletions still have room.
    bool adds_data = false;
    bool frees_files = false;  // such a batch is refused last

  private:
    std::string data_;  // per entry: kind, key length, key, value length, value
    size_t count_ = 0;
};

enum class Sync { no, yes };

// Iterates in byte order over the keys that start with one prefix.
class Iterator {
  public:
    virtual ~Iterator() = default;
    virtual bool valid() const = 0;
    virtual void next() = 0;
    // Moves to the first key >= `key` that has the prefix.
    virtual void seek(std::string_view key) = 0;
    virtual std::string_view key() const = 0;
    virtual std::string_view value() const = 0;
    // Check this when valid() returns false: a damaged block ends the iteration early.
    virtual base::Status status() const = 0;
};

class Store {
  public:
    virtual ~Store() = default;
    virtual base::Result<std::optional<std::string>> get(std::string_view key) const = 0;
    // The iterator starts at the first key that has the prefix.
    virtual std::unique_ptr<Iterator> iterate(std::string_view prefix) const = 0;
    // The same, but skips keys that are lost instead of failing. Values may then be outdated.
    virtual std::unique_ptr<Iterator> iterate_remains(std::string_view prefix) const {
        return iterate(prefix);
    }
    // Returns the last key that has the prefix, or nullopt if there is none.
    virtual base::Result<std::optional<std::string>> last_key(std::string_view prefix) const = 0;
    // Estimates the size of the entries that have the prefix. On disk, this is their compressed
    // size, without the most recent writes and with deleted entries that are not compacted yet.
    virtual base::Result<uint64_t> estimate_bytes(std::string_view prefix) const = 0;
    // After Code::unknown_outcome, the batch may or may not be present when the store is reopened.
    // After Code::nomem or a shortage, nothing was written, and later writes can succeed.
    virtual base::Status write(const WriteBatch& batch, Sync sync) = 0;
    // Makes all earlier writes durable, including those written with Sync::no.
    virtual base::Status sync() = 0;
    // Moves the contents of the write-ahead log into tables, so that the next open has nothing to
    // replay. Stops waiting after StoreOptions::settle_timeout and still returns ok; the next open
    // then replays the log.
    virtual base::Status settle() = 0;
    // Removes deleted and overwritten entries from one slice of the tables, if they have at least
    // `dead_percent` of its bytes. With 0, none remain in the slice. It begins at `first`, and ends
    // before `end` unless that is empty. Returns the key at which the next slice begins, if any.
    // Call settle() first. Writers wait while a slice is rewritten. Returns Code::busy if the
    // resources for that are lacking.
    virtual base::Result<std::optional<std::string>> compact(std::string_view /*first*/,
                                                             std::string_view /*end*/,
                                                             uint32_t /*dead_percent*/) {
        return std::optional<std::string>();
    }
    // Deletes replaced files, and returns the numbers of those that remain because iterators still
    // use them. Files that are being written can be among them.
    virtual base::Result<std::vector<uint64_t>> unused_files() { return std::vector<uint64_t>(); }
    // Replaces the files that describe the store. They also have keys that are deleted, such as the
    // first and the last one of each former table.
    virtual base::Status forget_deleted_keys() { return {}; }
    // Returns ok, or the failure that stopped all writes.
    virtual base::Status health() const = 0;
    // Call this before new data goes to other files. Fails if a batch that `adds_data` would, for
    // example because the disk is full or another program has overwritten the files.
    virtual base::Status prepare_for_data() { return {}; }
    // Returns Code::corrupt if keys with the prefix are known to be lost. Reads nothing.
    virtual base::Status check_intact(std::string_view) const { return {}; }
    // Call this when all keys with the prefix were removed, and none will be read again.
    virtual void forget_lost(std::string_view) {}
    // Reads all files, and passes the result for each one to `report`, which can stop this with an
    // error.
    virtual base::Status verify_files(
        const std::function<base::Status(const base::Status&)>&) const {
        return {};
    }
    // Estimated heap memory of the store: memtables, caches and table indexes.
    virtual size_t memory_bytes() const = 0;
};

// Returns the smallest key that is greater than every key with this prefix, or an empty string if
// there is no such key.
std::string end_of_prefix(std::string_view prefix);

// Calls `visit(key, value)` for each key that has the prefix. Stops at the first failure and
// returns it.
base::Status scan(const Store& store, std::string_view prefix,
                  const std::function<base::Status(std::string_view, std::string_view)>& visit);

// The same with Store::iterate_remains().
base::Status scan_remains(
    const Store& store, std::string_view prefix,
    const std::function<base::Status(std::string_view, std::string_view)>& visit);

// Removes the keys that have the prefix and for which `chosen` returns true, in batches of limited
// size and without a sync. So after a crash, some of them may still exist. Adds the size of these
// keys and their values to `removed_bytes`, unless that is null.
base::Status remove_keys(Store& store, std::string_view prefix,
                         const std::function<bool(std::string_view key)>& chosen,
                         std::atomic<uint64_t>* removed_bytes = nullptr);

}  // namespace grape::storage
