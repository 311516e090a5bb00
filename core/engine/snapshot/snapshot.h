// Snapshot: the whole database as of one commit, in immutable trees that share their unchanged
// parts. Readers take the current snapshot and never wait for a writer. The commit queue builds the
// next one and publishes it.
//
// Invariants: as long as a snapshot exists, nothing that it refers to is deleted. Garbage
// collection checks min_pinned() before it deletes superseded keys.
// Snapshot is immutable. PinTable and SnapshotSlots are thread-safe, but only the commit queue may
// call publish().
#pragma once

#include <array>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/radix.h"
#include "core/engine/snapshot/collection.h"
#include "core/engine/snapshot/lazy_shard.h"

namespace grape::engine::snapshot {

// The name of a collection while it is being restored. No request can name it, because of the
// slash, and lists and backups leave it out.
inline constexpr std::string_view kStagingName = "/restoring";

struct CollectionState {
    std::shared_ptr<const Collection> collection;
    std::shared_ptr<const LazyShard> shard;
};

// The names of all collections and aliases, and the aliases of each collection.
class NameTable {
  public:
    struct Entry {
        std::string name;
        uint32_t collection = 0;
        bool alias = false;
    };
    const Entry* find(std::string_view name) const { return find_in(names_, name); }
    void put(Entry entry, uint64_t writer);
    void erase(std::string_view name, uint64_t writer);
    // Calls visit(const Entry&) for each name, in unspecified order.
    template <typename Visit>
    void for_each(Visit&& visit) const {
        visit_all(names_, visit);
    }
    template <typename Visit>
    void for_each_alias(uint32_t collection, Visit&& visit) const {
        if (const Names* aliases = aliases_.find(collection)) visit_all(*aliases, visit);
    }

  private:
    using Bucket = std::vector<Entry>;
    using Names = base::Radix<Bucket>;  // by hash

    static uint32_t bucket_of(std::string_view name);
    static const Entry* find_in(const Names& names, std::string_view name);
    static void put_in(Names& names, Entry entry, uint64_t writer);
    static void erase_in(Names& names, std::string_view name, uint64_t writer);
    template <typename Visit>
    static void visit_all(const Names& names, Visit& visit) {
        names.for_each([&](uint32_t, const std::shared_ptr<const Bucket>& bucket) {
            for (const Entry& entry : *bucket) visit(entry);
        });
    }

    Names names_;
    base::Radix<Names> aliases_;  // by collection number; only if it has aliases
};

struct DatabaseState {
    uint64_t commit = 0;
    uint32_t next_collection = 1;              // numbers are never reused
    base::Radix<CollectionState> collections;  // by number
    NameTable names;

    // Finds a collection by its name or an alias. Fails with Code::not_found.
    base::Result<const CollectionState*> find(std::string_view name) const;
    // Returns null if the collection does not exist, or its shard is not loaded.
    std::shared_ptr<const ShardState> loaded(uint32_t collection) const;
    // Adds or replaces a collection. Does not change `names`.
    void put(CollectionState state, uint64_t writer);
    // Calls visit(const CollectionState&) in the order of the numbers.
    template <typename Visit>
    void for_each(const Visit& visit) const {
        collections.for_each([&](uint32_t, const auto& each) { visit(*each); });
    }
    // Calls visit(const Collection&, const ShardState&) for those whose shards are loaded.
    template <typename Visit>
    void for_each_loaded(const Visit& visit) const {
        for_each([&](const CollectionState& each) {
            if (const auto shard = each.shard->loaded()) visit(*each.collection, *shard);
        });
    }
};

// The commits of all existing snapshots, one entry per snapshot.
class PinTable {
  public:
    void add(uint64_t commit) GRAPE_EXCLUDES(mutex_);
    void remove(uint64_t commit) GRAPE_EXCLUDES(mutex_);
    // Returns the commit of the oldest existing snapshot, or UINT64_MAX if there is none.
    uint64_t min_pinned() const GRAPE_EXCLUDES(mutex_);

  private:
    mutable base::Mutex mutex_;
    std::multiset<uint64_t> commits_ GRAPE_GUARDED_BY(mutex_);
};

struct KeyOverlay;

class Snapshot {
  public:
    // `own_keys` holds the uncommitted writes of the transaction that owns this snapshot. They take
    // precedence over the store.
    Snapshot(DatabaseState state, std::shared_ptr<PinTable> pins,
             const KeyOverlay* own_keys = nullptr);
    ~Snapshot();
    Snapshot(const Snapshot&) = delete;
    Snapshot& operator=(const Snapshot&) = delete;

    const DatabaseState& state() const { return state_; }
    uint64_t commit() const { return state_.commit; }
    const KeyOverlay* own_keys() const { return own_keys_; }
    // Finds a collection by its name or an alias. Fails with Code::not_found.
    base::Result<const CollectionState*> find(std::string_view name) const {
        return state_.find(name);
    }

  private:
    friend class SnapshotSlots;
    const DatabaseState state_;
    const std::shared_ptr<PinTable> pins_;
    const KeyOverlay* const own_keys_;
    mutable const Snapshot* next_dropped_ = nullptr;  // list of unused snapshots
};

// Holds the current snapshot for readers, in 32 slots. Each slot has its own mutex and cache line,
// so that readers on different cores rarely contend. Unused snapshots are kept until reclaim(), so
// that readers never spend time on freeing segments.
class SnapshotSlots {
  public:
    SnapshotSlots();
    ~SnapshotSlots() { clear(); }
    SnapshotSlots(const SnapshotSlots&) = delete;
    SnapshotSlots& operator=(const SnapshotSlots&) = delete;
    std::shared_ptr<const Snapshot> current() const;
    // Creates the next snapshot without publishing it.
    std::shared_ptr<const Snapshot> prepare(DatabaseState state,
                                            std::shared_ptr<PinTable> pins) const;
    // Makes `snapshot` the current snapshot. It allocates no memory and therefore cannot fail.
    void publish(std::shared_ptr<const Snapshot> snapshot);
    // Frees unused snapshots. Called by writers and background threads.
    void reclaim();
    // Called by writers: frees unused snapshots if the background thread has fallen behind.
    void reclaim_if_many();
    // Whether a snapshot other than the current one is in use, or waits for reclaim().
    bool has_old() const;
    // Releases the current snapshot when the database is closed.
    void clear();

  private:
    struct Retired {
        base::Mutex mutex;
        const Snapshot* first GRAPE_GUARDED_BY(mutex) = nullptr;
        size_t count GRAPE_GUARDED_BY(mutex) = 0;
        bool closed GRAPE_GUARDED_BY(mutex) = false;
    };
    // Uses std::mutex because publish() locks all slots at once, which the thread-safety analysis
    // of base::Mutex cannot follow.
    struct alignas(64) Slot {
        std::shared_ptr<const Snapshot> get() const {
            const std::lock_guard<std::mutex> guard(mutex);
            return snapshot;
        }
        void lock() GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis) { mutex.lock(); }
        void unlock() GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis) { mutex.unlock(); }
        void swap(std::shared_ptr<const Snapshot>& other) { snapshot.swap(other); }

        mutable std::mutex mutex;
        std::shared_ptr<const Snapshot> snapshot;
    };
    // publish() locks all slots at once, and ThreadSanitizer cannot track a thread with 64 locks.
    static constexpr size_t kSlots = 32;  // a power of two
    std::shared_ptr<Retired> retired_;
    std::array<Slot, kSlots> slots_;
};

}  // namespace grape::engine::snapshot
