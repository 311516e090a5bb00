// LevelDbInstance: one opening of LevelDB. It cannot write again after any failure. So after a lack
// of space or descriptors, the store opens another instance, and the old one serves only the reads
// that have begun.
//
// Thread-safe.
#pragma once

#include <leveldb/cache.h>
#include <leveldb/db.h>
#include <leveldb/filter_policy.h>

#include <memory>

#include "core/base/system/process.h"
#include "storage/env/store_env.h"
#include "storage/stores/leveldb_store.h"

namespace grape::storage::stores {

// A read-only store cannot empty its memtable, so LevelDB must never find it full.
inline constexpr size_t kReadOnlyBytesMax = 512u << 20;

class LevelDbInstance {
  public:
    LevelDbInstance(const StoreOptions& options, base::FileFaults* faults);
    ~LevelDbInstance();
    LevelDbInstance(const LevelDbInstance&) = delete;
    LevelDbInstance& operator=(const LevelDbInstance&) = delete;

    // Opens or creates the LevelDB database. If a crash interrupted a write at the end of a file,
    // removes the incomplete part first. Returns the number of bytes removed.
    base::Result<uint64_t> open(const StoreOptions& options);

    // Every LevelDB call that may allocate memory goes through this function. The caller keeps the
    // results and any LevelDB objects outside `function`, so that an exception does not destroy
    // them.
    template <typename Function>
    base::Status call(const Function& function) const {
        if (context().abandoned) {
            return base::Status::make_nomem(
                "the store ran out of memory; close the database and open it again");
        }
        try {
            function();
            return {};
        } catch (const std::bad_alloc&) {
            context().abandon();
            return base::out_of_memory();
        }
    }

    leveldb::DB& db() const { return *db_; }
    env::StoreEnv& env() const { return *env_; }
    env::EnvContext& context() const { return env_->context; }
    // Returns a shortage as it is, and Code::readonly after other failures.
    base::Status check_writable() const;
    // Restores the reason of a shortage, which LevelDB does not pass on.
    base::Status read_status(const leveldb::Status& status) const;
    base::Result<std::vector<uint64_t>> live_tables() const;
    // Estimates the size of the keys from `first` to `end` in tables.
    base::Result<uint64_t> table_bytes(std::string_view first, std::string_view end) const;
    // Estimates the size of the tables that the logs will become.
    uint64_t logged_bytes() const;
    uint64_t memory_bytes() const;

  private:
    bool is_inherited() const { return base::system::process_id() != process_; }
    uint64_t memtable_and_cache_bytes() const;

    const int process_ = base::system::process_id();
    // db_ uses env_, filter_ and cache_, so they are declared before it and destroyed after it.
    std::unique_ptr<env::StoreEnv> env_;
    std::unique_ptr<const leveldb::FilterPolicy> filter_;
    std::unique_ptr<leveldb::Cache> cache_;
    std::unique_ptr<leveldb::DB> db_;
};

}  // namespace grape::storage::stores
