// StoreEnv: Grape's implementation of LevelDB's file system interface. It is needed because
// LevelDB's own version loses acknowledged writes after a failed append, can accept damaged data as
// valid, does not sync directories and leaves a thread running. docs/formats/store_files.md
// describes the file formats.
//
// The classes derived from LevelDB's are hidden in the implementation. They are compiled without
// RTTI, so that they link with any build of LevelDB, and code compiled with RTTI must not see them.
//
// Thread-safe. Destroy the leveldb::DB before the StoreEnv.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "core/base/file.h"
#include "core/base/log.h"
#include "core/base/result.h"
#include "storage/crypto/key.h"
#include "storage/env/lost_ranges.h"
#include "storage/env/table_survey.h"

namespace leveldb {
class Env;
class Logger;
}  // namespace leveldb

namespace grape::storage::env {

class StoreEnv {
  public:
    // See EnvContext for these.
    struct Options {
        base::Path directory;
        uint64_t database_id = 0;
        std::optional<crypto::Key> key;
        std::function<bool(std::string_view first, std::string_view last)> may_lose;
        base::Logger logger;
        base::FileFaults* faults = nullptr;
    };
    explicit StoreEnv(Options options);
    ~StoreEnv();

    // Checks the files and removes torn tails (see recovery.h). Call this before DB::Open().
    // Returns the number of bytes removed.
    base::Result<uint64_t> recover(bool must_exist);
    // Records that the store was closed cleanly. If the next open then finds that the end of the
    // last log is missing, it reports damage. Without this record, it assumes an interrupted write.
    // Call this after the DB is destroyed.
    void mark_closed();

    LostRanges& lost() const;
    // Forgets the lost ranges of tables that still exist and are intact again, for example because
    // they were restored from a copy. Call this after DB::Open(), which removes obsolete tables.
    void forget_repaired_tables();
    // Whether the table has no file, because the store is read-only.
    bool is_in_memory(uint64_t table) const;
    // Reads and verifies every page of a table.
    base::Status verify_table(uint64_t number) const;
    // See TableSurvey::run().
    base::Result<SliceSurvey> survey(std::span<const uint64_t> tables, std::string_view first,
                                     std::string_view end) const;
    // Returns the numbers of all tables, and of all logs except the newest. The removal of other
    // files is durable afterwards.
    base::Result<std::vector<uint64_t>> list_tables_and_old_logs() const;
    base::Result<uint64_t> free_disk_bytes() const;

    leveldb::Env* env();
    leveldb::Logger* logger();

    // The write failure that stopped all writes, if any.
    bool failed() const;
    base::Status failure() const;
    void keep_failure(const base::Status& status);

    // Call this when std::bad_alloc has passed through LevelDB (see EnvContext::abandoned).
    void abandon();
    bool abandoned() const;
    // Call this instead of the destructor after abandon(). Stops the background thread. The
    // StoreEnv must never be destroyed, because LevelDB's objects still refer to it.
    void leave();

    // See Background::run_without_thread().
    void run_without_thread();
    // See Background::ensure_thread().
    bool ensure_thread();
    // Runs a job that no thread will run, because the destructor of the DB waits for it.
    void prepare_close();

    // Returns an error if another program has deleted the current log. No write may be running.
    base::Status check_log() const;
    // Stops all writes if another program has overwritten the files. No write may be running.
    void check_not_overwritten();
    uint64_t newest_log() const;
    bool wait_until_logs_gone(uint64_t number, std::chrono::milliseconds timeout);
    uint64_t open_table_bytes() const;

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace grape::storage::env
