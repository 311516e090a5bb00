// State shared by all files of one LevelDB store: the directory, the first write failure, injected
// faults for tests, and what CURRENT must record about the manifest and the logs.
//
// Thread-safe, except `manifest_end` and `root`: only the thread that opens or closes the store, or
// runs LevelDB's background work, may use them. LevelDB never does these at the same time.
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <set>
#include <string>

#include "core/base/file.h"
#include "core/base/log.h"
#include "core/base/mutex.h"
#include "core/base/nomem.h"
#include "storage/env/failure_latch.h"
#include "storage/env/file_kind.h"
#include "storage/env/leveldb_mutex.h"
#include "storage/env/lost_ranges.h"
#include "storage/env/written_checksum.h"

namespace grape::storage::env {

// Tracks the logs that were created since the store was opened and still exist. LevelDB removes a
// log when tables contain all of its data.
class LogTracker {
  public:
    void created(uint64_t number) GRAPE_EXCLUDES(mutex_);
    void removed(uint64_t number) GRAPE_EXCLUDES(mutex_);
    uint64_t newest() const GRAPE_EXCLUDES(mutex_);
    // The oldest existing log with a number above `number`, or 0 if there is none.
    uint64_t first_after(uint64_t number) const GRAPE_EXCLUDES(mutex_);
    // Whether `number` is the only log left.
    bool is_only(uint64_t number) const GRAPE_EXCLUDES(mutex_);
    // Waits until all logs up to `number` have been removed. Returns false on timeout, or if `stop`
    // has recorded a write failure.
    bool wait_until_gone(uint64_t number, std::chrono::milliseconds timeout,
                         const FailureLatch& stop) GRAPE_EXCLUDES(mutex_);

  private:
    mutable base::Mutex mutex_;
    base::Condition changed_;
    std::set<uint64_t> live_ GRAPE_GUARDED_BY(mutex_);
    uint64_t newest_ GRAPE_GUARDED_BY(mutex_) = 0;
};

// The synced length of the newest manifest.
struct ManifestEnd {
    uint64_t number = 0;
    uint64_t bytes = 0;
};

// The decoded contents of CURRENT (see current_file.h).
struct StoreRoot {
    uint64_t manifest = 0;        // number of the manifest
    uint64_t manifest_bytes = 0;  // minimum size of the manifest
    uint64_t first_log = 0;       // the oldest log still needed, or 0
    bool closed = false;          // closed cleanly: the last log ends with a seal
    std::string lost = {};        // encoded LostRanges
};

struct EnvContext {
    base::Path directory;
    uint64_t database_id = 0;
    std::optional<crypto::Key> key;  // of an encrypted store
    // Whether the store can go on without the keys from `first` to `last`. Empty: it never can.
    std::function<bool(std::string_view first, std::string_view last)> may_lose;
    LostRanges lost;
    base::FileFaults* faults = nullptr;
    base::Logger logger;
    FailureLatch latch;
    LogTracker logs;
    ManifestEnd manifest_end;
    StoreRoot root;                 // as last written; manifest is 0 before that
    bool had_current = false;       // whether recovery found the file CURRENT
    bool skips_numbers = true;      // see file_numbers.h
    bool forgets_keys = false;      // see file_numbers.h
    uint64_t first_number = 0;      // of the files that were created since the opening
    bool follows_shortage = false;  // recovery then deletes unfinished files
    uint64_t previous_log = 0;      // but not this one, of the previous opening
    bool has_old_readers = false;   // nor tables that compactions have replaced
    // Each opening of this store has a copy. Earlier ones may still read older tables.
    std::shared_ptr<const void> openings;
    // The newest log. Only writers of the store use it.
    std::shared_ptr<base::File> log;
    bool spares_space = false;  // the log gets no zeros in advance
    WrittenChecksum of_current, of_log;
    // Where the torn tails start, by file number, if the directory is read-only. Set by recovery.
    std::map<uint64_t, uint64_t> torn_tails;
    std::set<uint64_t> unnamed_logs;  // see rule 4 in recovery.h
    std::atomic<uint64_t> open_table_bytes{0};
    // Set when memory ran out inside LevelDB, which is compiled without exceptions and may have
    // left a change unfinished. No LevelDB function may be called after that, not even a
    // destructor.
    std::atomic<bool> abandoned{false};

    // The thread that caught std::bad_alloc calls this. Calls that are still inside LevelDB go on,
    // but cannot change any file.
    void abandon() {
        static_cast<void>(latch.keep(base::out_of_memory()));
        abandoned = true;
        release_leveldb_mutex();
    }

    // For reads. LevelDB stops writing if one of its own fails, and does not tell the reason.
    base::Status note_shortage(const base::Status& status) {
        return status.is_shortage() && !directory.is_read_only() ? latch.keep(status) : status;
    }

    // Also takes the paths of LevelDB, which start with the text of `directory`.
    base::Path path_of(std::string_view name) const {
        return directory / name.substr(name.rfind('/') + 1);
    }
    base::Result<FileIdentity> identity(const FileName& name) const;
};

}  // namespace grape::storage::env
