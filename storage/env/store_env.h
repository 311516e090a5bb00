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

#include <memory>
#include <vector>

#include "core/base/result.h"
#include "storage/env/background.h"
#include "storage/env/env_context.h"
#include "storage/env/table_survey.h"

namespace leveldb {
class Env;
class Logger;
}  // namespace leveldb

namespace grape::storage::env {

class StoreEnv {
  public:
    StoreEnv();
    ~StoreEnv();

    // Forgets the lost ranges of tables that still exist and are intact again, for example because
    // they were restored from a copy. Call this after DB::Open(), which removes obsolete tables.
    void forget_repaired_tables();
    // Whether the table has no file, because the store is read-only.
    bool is_in_memory(uint64_t table) const;
    // Reads and verifies every page of a table.
    base::Status verify_table(uint64_t number) const;
    // Returns the numbers of all tables, and of all logs except the newest. The removal of other
    // files is durable afterwards.
    base::Result<std::vector<uint64_t>> list_tables_and_old_logs() const;

    leveldb::Env* env();
    leveldb::Logger* logger();
    Background& background();

    // Call this instead of the destructor after EnvContext::abandon(). Stops the background thread.
    // The StoreEnv must never be destroyed, because LevelDB's objects still refer to it.
    void leave();

    // Runs a job that no thread will run, because the destructor of the DB waits for it.
    void prepare_close();

    // Returns an error if another program has deleted or replaced the current log. No write may be
    // running.
    base::Status check_log();
    // Call this before the files are opened again. The latch tells if they are no longer the same.
    void prepare_reopening();
    // Stops all writes if another program has overwritten the files. No write may be running.
    void check_not_overwritten();

    // Fill in the context, and call recover_append_files() with it, before DB::Open().
    EnvContext context;
    TableSurvey table_survey;

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;  // last, because its thread uses the members above
};

}  // namespace grape::storage::env
