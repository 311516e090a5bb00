// Journal: the batches that a store has written and its archive still lacks. Files that they name
// are *pinned*: the database must not delete them yet.
//
// Batches are numbered, and each stores its number under the key of its *session*, which is one
// opening of the database. So the store tells whether an archive has an earlier state of it.
//
// Invariants: writers never wait for the archive. If the batches or the pinned files become too
// large, the journal *drops* them, and stays empty until begin_copy().
//
// Thread-safe.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "storage/archive/format.h"
#include "storage/crypto/keyring.h"
#include "storage/store.h"

namespace grape::storage::archive {

struct JournalOptions {
    uint64_t session = 0;  // 0: there is no archive, so batches are only numbered
    uint64_t bytes_max = 128u << 20;
    uint64_t kept_file_bytes_max = 1u << 30;  // of pinned files that the database no longer needs
    const base::Clock* clock = &base::Clock::system();
    // Returns the time of the moment that a write ends, unless the clock is earlier. May be empty.
    std::function<uint64_t()> commit_ms = nullptr;
    // Is called after a write that is the first to wait, names a file, or is large.
    std::function<void()> on_write = nullptr;
    std::shared_ptr<const crypto::Keyring> keys = nullptr;
};

// One look at both clocks.
struct Reading {
    uint64_t wall_ms = 0, monotonic_ms = 0;

    static Reading of(const base::Clock& clock) {
        return {clock.wall_ms(), clock.monotonic_us() / 1000};
    }
    // Whether the wall clock has jumped by more than this since `earlier`.
    static constexpr uint64_t kJumpMs = 1000;
    bool has_jumped_since(const Reading& earlier) const {
        const uint64_t shown = wall_ms + earlier.monotonic_ms, due = earlier.wall_ms + monotonic_ms;
        return shown > due + kJumpMs || due > shown + kJumpMs;
    }
};

// A file that a batch names or gives up.
struct FileUse {
    std::string key;   // of a segment or a log
    Object file = {};  // without a sequence number; size 0: the key is removed
};
// Returns nothing for other keys.
base::Result<std::optional<FileUse>> file_use_of(const Entry& entry);

class Journal {
  public:
    struct Item {
        uint64_t number = 0;
        Moment moment;  // commit 0: it ends no commit
        Reading written;
        bool is_synced = false;
        WriteBatch batch;
        std::vector<FileUse> files;
    };
    using ItemPtr = std::shared_ptr<const Item>;
    // The store had no batch after this one at that time.
    struct Mark {
        uint64_t number = 0;
        Reading time;
    };
    struct Copy {
        std::unique_ptr<Iterator> all;
        Mark mark;
    };
    struct Backlog {
        uint64_t last_number = 0, bytes = 0;
        uint64_t file_bytes = 0;           // of the pinned files
        std::optional<uint64_t> since_us;  // when the oldest batch was written, by the real clock
    };

    // Replaces `store` by one that passes its writes through the journal. Returns null if the
    // session is 0 and the store has never had an archive.
    static base::Result<std::shared_ptr<Journal>> attach(std::unique_ptr<Store>& store,
                                                         const JournalOptions& options);
    Journal(Store& inner, JournalOptions options) : inner_(inner), options_(std::move(options)) {}

    // The functions up to begin_copy() need the store.
    base::Status write(const WriteBatch& batch, Sync sync) GRAPE_EXCLUDES(write_mutex_);
    Store& store() const { return inner_; }
    // Makes the session durable. Call it before a head names the session.
    base::Status store_session() GRAPE_EXCLUDES(write_mutex_);
    base::Status forget_old_sessions();
    // Returns the whole store, and continues from there. Pins all files until pin_copy().
    Copy begin_copy() GRAPE_EXCLUDES(write_mutex_);
    void pin_copy(std::vector<uint64_t> files);  // an empty list ends the copy

    Mark mark() GRAPE_EXCLUDES(write_mutex_);
    uint64_t session() const { return options_.session; }
    // Whether this store has written that batch.
    bool has_written(uint64_t session, uint64_t number) const;
    // Whether the last batch before this opening was written with an archive.
    bool was_archived() const;
    // Returns the batches after `number`, about `bytes_max` of them, or nothing if one was dropped.
    std::optional<std::vector<ItemPtr>> after(uint64_t number, uint64_t bytes_max) const;
    // The archive has all batches up to this one.
    void release(uint64_t number);
    void drop() GRAPE_EXCLUDES(mutex_);
    Backlog backlog() const;
    // Call it before a file is deleted.
    bool may_remove(uint64_t file_number);

  private:
    using Items = std::list<std::pair<ItemPtr, uint64_t>>;  // with their times
    struct Pin {
        uint64_t number = 0, size_bytes = 0;
        bool is_unneeded = false;
    };
    base::Result<std::shared_ptr<Item>> item_of(const WriteBatch& batch) const;
    // Returns whether to call `on_write`.
    bool keep(Items& added) GRAPE_EXCLUDES(mutex_);
    void drop_locked() GRAPE_REQUIRES(mutex_);

    Store& inner_;
    const JournalOptions options_;
    std::map<uint64_t, uint64_t> sessions_;  // their last batches when the store was opened
    base::Mutex write_mutex_;                // locked before mutex_
    mutable base::Mutex mutex_;
    uint64_t last_number_ GRAPE_GUARDED_BY(mutex_) = 0;
    Items items_ GRAPE_GUARDED_BY(mutex_);
    uint64_t bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_dropped_ GRAPE_GUARDED_BY(mutex_) = false;
    // The first batch that the archive lacks and `items_` does not have was written then.
    std::optional<uint64_t> lost_since_us_ GRAPE_GUARDED_BY(mutex_);
    uint64_t copied_number_ GRAPE_GUARDED_BY(mutex_) = 0;
    std::map<uint64_t, Pin> pins_ GRAPE_GUARDED_BY(mutex_);
    bool pins_all_ GRAPE_GUARDED_BY(mutex_) = false;
    std::vector<uint64_t> copy_pins_ GRAPE_GUARDED_BY(mutex_);  // sorted
};

}  // namespace grape::storage::archive
