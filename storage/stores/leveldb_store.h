// Opens the store on disk, which is LevelDB. Thread-safe.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "core/base/file.h"
#include "core/base/log.h"
#include "core/base/result.h"
#include "storage/crypto/keyring.h"
#include "storage/store.h"

namespace grape::storage::stores {

struct StoreOptions {
    // The folder `store` of the database. If the path is read-only, writes stay in memory.
    base::Path directory;
    uint64_t database_id = 0;
    std::shared_ptr<const crypto::Keyring> keys;  // null: not encrypted
    bool must_exist = false;    // if the store is missing, fail with Code::corrupt
    base::Path reserve;         // the file of disk_reserve.h; empty: none
    bool skips_numbers = true;  // tests clear it to get known names (env/file_numbers.h)
    size_t write_buffer_bytes = 8u << 20;
    size_t block_cache_bytes = 8u << 20;
    std::chrono::milliseconds settle_timeout{60'000};
    base::Logger logger;
};
struct OpenedStore {
    std::unique_ptr<Store> store;
    uint64_t discarded_log_bytes = 0;  // incomplete writes removed from the ends of files
};
// `faults` injects file errors in tests. It must outlive the store.
base::Result<OpenedStore> open_leveldb_store(const StoreOptions& options,
                                             base::FileFaults* faults = nullptr);

}  // namespace grape::storage::stores
