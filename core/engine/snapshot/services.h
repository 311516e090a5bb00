// Services: the resources shared by all parts of an open database.
// Thread-safe as documented for each member's type; plain values do not change after opening.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/limits.h"
#include "core/base/log.h"
#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "core/base/path.h"
#include "core/engine/snapshot/cache_loan.h"
#include "core/engine/snapshot/file_table.h"
#include "core/engine/snapshot/sizes.h"
#include "core/engine/snapshot/snapshot.h"
#include "core/index/field/bitset_cache.h"
#include "storage/blob.h"
#include "storage/crypto/keyring.h"
#include "storage/store.h"
#include "storage/vector_log.h"

namespace grape::engine::snapshot {

struct Services {
    Sizes sizes;
    CacheLoan cache_loan;
    // Shares of `memory_bytes_max` (memory_plan.h): for decoded requests and replies; for graph
    // builds; for pinned files and quantised copies of unindexed vectors.
    mutable base::MemoryBudget request_memory, build_memory, pinned_memory;
    uint64_t request_bytes_max = base::MemoryBudget::kUnlimited;  // for one request
    base::MemoryBudget* node_memory = nullptr;                    // OpenOptions::request_memory
    bool is_in_memory = false;
    bool is_replica = false, has_low_priority = false;  // as in OpenOptions
    uint64_t build_threads_max = 0;
    base::Path directory;  // of the database, and bound to it; empty if it is in memory
    base::Clock* clock = nullptr;
    base::Logger logger;
    std::shared_ptr<storage::crypto::Keyring> keys;  // null: not encrypted
    std::unique_ptr<storage::Store> store;
    std::shared_ptr<storage::BlobStore> blobs;
    std::unique_ptr<storage::VectorLog> log;
    std::unique_ptr<FileTable> files;
    std::shared_ptr<PinTable> pins = std::make_shared<PinTable>();
    SnapshotSlots snapshots;
    // While this is locked, no vector file or index of vectors is added or replaced.
    base::Mutex register_mutex;
    // Called on any thread after a shard was loaded or flushed. Set before the first request.
    std::function<void(uint32_t collection, const ShardState& shard)> on_load;
    // Called on any thread that finds a graph of the collection damaged. Set like `on_load`.
    std::function<void(uint32_t collection)> on_damaged_graph = [](uint32_t) {};
    // The same if the recall of searches can be checked. Empty without background work.
    std::function<void(uint32_t collection)> on_check_due;
    // Empty unless files can be in an archive. Returns and forgets the failure to reach it that the
    // calling thread has met.
    std::function<base::Status()> take_far_failure;
    std::atomic<uint64_t> last_file_number{0};
    Services* numbers_from = nullptr;  // if set, it has the same folder and allocates all numbers
    std::atomic<uint64_t> unflushed_bytes{0};  // vectors waiting for a flush; an upper bound
    // Deleted keys and their values that the tables of the store may still contain.
    std::atomic<uint64_t> removed_bytes{0};
    std::atomic<bool> needs_version_0_4{false}, needs_version_0_6{false},
        has_payload_files{false};      // flags in the file GRAPE
    uint64_t discarded_log_bytes = 0;  // incomplete writes discarded at open

    // Cached results of filter conditions on segments of payload indexes.
    mutable index::field::BitsetCache field_answers{base::limits::field_answers_bytes};

    bool is_read_only() const { return directory.is_read_only(); }
    // For a build that a request waits for.
    uint32_t build_threads() const;
    bool memory_is_limited() const { return request_memory.limited(); }
    uint64_t bytes_for_request() const {
        return node_memory != nullptr ? node_memory->bytes_max() / 2 : request_bytes_max;
    }
    base::MemoryHold hold_for_request() const {
        return base::MemoryHold(node_memory != nullptr ? *node_memory : request_memory,
                                bytes_for_request());
    }
    template <typename... Parts>
    void warn(const Collection& collection, const Parts&... parts) const {
        base::log(logger, base::LogLevel::warning,
                  base::cat("collection '", collection.name(), "': ", parts...));
    }
    // Call it once `blobs` is set, and before the first reservation.
    void lend_to_cache();
    // Estimates the size of the payloads of a collection on disk.
    base::Result<uint64_t> payload_bytes(const Collection& collection,
                                         const ShardState& shard) const;
    // Allocates a file number. Records it in the store first, so that the next open can delete the
    // file if no other record refers to it.
    base::Result<uint64_t> next_file_number();
    // Tries again to delete the files whose deletion has failed. Windows may refuse to delete a
    // file while it is read, for example by a verification or by another program.
    void retry_removals() const;
    // Makes version 0.3 refuse the database. The leader of the commit queue calls this before it
    // writes data that such a library would misread.
    base::Status require_version_0_4();
    // The same for version 0.5.
    base::Status require_version_0_6();
    // The same for version 0.4, before the first payload file.
    base::Status require_payload_files();
    // Makes the versions refuse the database that do not know such vectors.
    base::Status require_version_for(vector::Datatype type, vector::Distance distance);
};

}  // namespace grape::engine::snapshot
