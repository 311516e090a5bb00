// ReadOnlyEnv: lets LevelDB, which has no read-only mode, use a store without changing its files.
//
// When LevelDB opens a store, it turns the logs into tables, starts a new manifest and a new log,
// and deletes old files. Here the new tables stay in memory, and all other changes are discarded.
// Compactions never run, because they would copy the store into memory.
//
// Thread-safe: the tables are created before DB::Open() returns. Only for code without RTTI.
#pragma once

#include <leveldb/env.h>

#include <atomic>
#include <map>
#include <string>

namespace grape::storage::env {

class ReadOnlyEnv final : public leveldb::EnvWrapper {
  public:
    explicit ReadOnlyEnv(leveldb::Env* files) : EnvWrapper(files) {}

    leveldb::Status NewRandomAccessFile(const std::string& path,
                                        leveldb::RandomAccessFile** result) override;
    leveldb::Status NewWritableFile(const std::string& path,
                                    leveldb::WritableFile** result) override;
    leveldb::Status RemoveFile(const std::string&) override { return {}; }
    leveldb::Status CreateDir(const std::string&) override { return {}; }
    leveldb::Status RenameFile(const std::string&, const std::string&) override { return {}; }
    void Schedule(void (*function)(void*), void* argument) override;

    bool has_table(uint64_t number) const { return tables_.contains(number); }
    // Lets a scheduled compaction fail, because the destructor of the DB waits for it.
    void cancel_compaction();

  private:
    std::map<uint64_t, std::string> tables_;
    std::atomic<void (*)(void*)> job_{nullptr};
    void* job_argument_ = nullptr;
    bool is_closing_ = false;
};

}  // namespace grape::storage::env
