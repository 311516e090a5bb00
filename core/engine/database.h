// Database: the public interface of the engine: one open database, in a directory or in memory.
//
// After close(), execute() and back_up() return Code::closed. In a forked child process, they and
// close() return Code::forked.
//
// Threads: execute(), back_up() and restore_collection() are thread-safe, and reads do not wait for
// writes. open() and close() are called by one thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/base/memory_budget.h"
#include "core/base/path.h"
#include "core/base/result.h"
#include "core/engine/archive/steering.h"
#include "core/engine/backup/backup.h"
#include "core/engine/health.h"
#include "core/engine/snapshot/sizes.h"
#include "core/index/stop_token.h"
#include "core/reply/reply.h"
#include "core/request/bm25_names.h"
#include "core/request/request.h"
#include "core/request/shard_keys.h"

namespace grape::engine {

struct OpenOptions {
    // Empty: in memory, lost at close. With Path::read_only(), the database must exist, refuses
    // writes and does no background work. It can also name an archive or a snapshot file, which is
    // then only read.
    base::Path path;
    bool create_if_missing = true;
    bool shared = false;     // this process also runs requests of others (capi/shared/)
    bool background = true;  // flush and compact in the background
    // Create payload indexes automatically where filters need them. Requires `background`.
    bool automatic_fields = true;
    // The database makes no commits of its own: it neither deletes expired points nor creates
    // payload indexes. Replicas that run the same requests then have the same commits.
    bool is_replica = false;
    // For a replica: gets the automatic payload indexes that it needs, on the background thread.
    std::function<void(const request::CreateFieldIndex&)> propose_index;
    request::Durability durability = request::Durability::full;
    uint32_t group_delay_ms = 10;         // maximum time until a sync, with Durability::group
    uint64_t memory_bytes_max = 0;        // maximum memory of this database; 0: no limit
    base::Clock* clock = nullptr;         // null: the system clock
    base::Logger logger;                  // empty: nothing is logged
    snapshot::Sizes sizes;                // for tests
    std::string key;                      // empty: not encrypted (storage/crypto/master_key.h)
    bool warm_up = false;                 // load all collections and mapped files while opening
    std::function<void(State)> on_state;  // may be empty
    // For the databases of one node: requests and replies use this instead of their part of
    // `memory_bytes_max`, and each at most half of it. It must outlive all replies.
    base::MemoryBudget* request_memory = nullptr;
    bool has_low_priority = false;   // of the threads for background work
    uint64_t build_threads_max = 0;  // 0: one for each core
    // Callers can outlive the database, so the ids of transactions start at a random number. This
    // also follows from `shared`.
    bool has_remote_callers = false;
    // The address to which all changes are sent, or `off`. Empty: as at the last opening.
    std::string archive = {};
    std::shared_ptr<const archive::Steering> steering = nullptr;  // null except in a cluster
};

class Database;
using OpenShard = std::function<base::Result<std::unique_ptr<Database>>()>;

enum class IfExists : uint8_t { replace, fail };

struct RestoreOptions {
    // Names of collections. If they are equal, the aliases whose names are free are restored too.
    std::string from, to;
    // Called before each step. An error ends the restore.
    std::function<base::Status()> check = [] { return base::Status(); };
    // These open further sources, whose points are added.
    std::vector<OpenShard> shards = {};
    IfExists if_exists = IfExists::replace;  // the collection `to`, at the end of the copy
};

// Whether the request only reads data: execute() can then end it early.
bool is_read(const request::Request& request);
// Whether it is `optimize` or `erase_deleted`, which change no data and can also end early.
bool is_long_maintenance(const request::Request& request);

// Copies what is intact in a closed database to a new one, and returns a report in JSON. If `to` is
// empty, only lists the damage.
base::Result<std::string> salvage_database(const std::string& from, const std::string& to,
                                           const std::string& key);

// Encrypts the keys of a closed database with another key, also in its archive.
base::Status change_key(const std::string& path, const std::string& key,
                        const std::string& new_key);

// Fails if the opening would create a database and then be refused by its archive.
base::Status check_before_creating(const OpenOptions& options);

// Whether OpenOptions::path would open an archive.
bool names_archive(std::string_view path);
// Whether it would open an archive or a snapshot file.
bool is_always_read_only(std::string_view path);
// Returns JSON with the moments of an archive. With `verifies`, reads it whole and lists its
// damage.
base::Result<std::string> describe_archive(const std::string& address, const std::string& key,
                                           bool verifies);

class ArchiveHandle;
class DatabaseImpl;

class Database {
  public:
    static base::Result<std::unique_ptr<Database>> open(const OpenOptions& options);
    ~Database();  // calls close()
    Database(const Database&) = delete;
    Database& operator=(const Database&) = delete;

    // If another thread sets `cancelled`, a running read ends with Code::cancelled. Other requests
    // ignore it. `interrupt` also ends maintenance, and writes of points before they are logged.
    base::Result<reply::Reply> execute(const request::Request& request,
                                       const std::atomic<bool>* cancelled = nullptr,
                                       index::Interrupt* interrupt = nullptr);
    // For a thread that must not wait. Runs a simple read for about `budget_us`. Returns
    // Code::cancelled, without any effect, if that is not enough or the collection has `cold`
    // vectors. Payloads and mapped files may still be read from the disk.
    base::Result<reply::Reply> try_short_read(const request::Request& request, uint64_t budget_us);
    // Ends running and later reads and maintenance with Code::closed. The only call that can follow
    // is close().
    void stop_reads();
    // Also refuses new requests, and waits for running ones. After `timeout_ms`, returns Code::busy
    // with a list of them. Only health(), close() and this function can follow.
    base::Status wait_for_requests(uint64_t timeout_ms);
    base::Result<Health> health() const;
    // Moves data from memory to files, and empties caches.
    base::Status release_memory();
    // Returns an empty memory reservation, which the caller grows to the size of one request and
    // its reply. The reserved memory counts towards `memory_bytes_max`.
    base::MemoryHold hold_memory() const;
    // Copies the database, as of one commit, to a new directory. Other requests continue meanwhile.
    base::Status back_up(const backup::BackupOptions& options) const;
    // Copies a collection of another database, which must not change meanwhile. Replaces an
    // existing one atomically and keeps its aliases. After an error or a crash, it is unchanged.
    // Returns Code::busy while another collection is being restored.
    base::Status restore_collection(Database& source, const RestoreOptions& options);
    // Opens the source as a RestoreSource.
    base::Status restore_collection(const OpenOptions& source, const RestoreOptions& options);
    // These are for servers and replicas (docs/design/0016), and are thread-safe.
    base::Result<uint64_t> last_commit() const;
    request::Bm25Texts bm25_texts(std::string_view collection, const std::string& vector) const;
    // Logs a mistake of the program, unless the same message was logged before.
    void warn_once(const std::string& message) const;
    // Returns null unless the collection exists and has `sharding_method: custom`.
    request::ShardKeysPtr shard_keys(std::string_view collection) const;
    // Returns the last commit, and keeps its data for back_up() until release_commit() or close().
    base::Result<uint64_t> keep_commit();
    void release_commit(uint64_t commit);
    // Uses up the number of one commit, and changes nothing else.
    base::Status commit_nothing();
    // Runs an internal BatchUpdate, whose `collection` gets a new version even if no point changes.
    // The history hash of that version follows `previous_hash`, and not the last one.
    base::Result<reply::WriteReply> write_version(const request::Request& batch,
                                                  uint64_t previous_hash);
    // For a write that the caller refuses itself. Returns `refused`, unless an earlier write had
    // the same idempotency key.
    base::Result<reply::Reply> repeat_or_refuse(const base::Status& refused,
                                                const request::WriteOptions& options);
    // Makes all commits durable.
    base::Status sync();
    // Checks a read or a write against strict mode and the vectors, without running it.
    base::Status check_allowed(const request::Request& request);
    // Returns a filter for the deletion of up to `points_max` expired points, or null.
    base::Result<request::FilterPtr> find_expired(const std::string& collection, size_t points_max);
    // Stops running reads, waits for other requests, flushes, stops the background threads and
    // releases the directory lock. A second call does nothing.
    base::Status close();

  private:
    friend class DatabaseImpl;
    Database();
    // Without an archive, the result owns nothing, so that calls share no counter.
    std::shared_ptr<DatabaseImpl> impl(uint64_t transaction = 0) const;

    // One of them is null.
    std::unique_ptr<DatabaseImpl> impl_;
    std::unique_ptr<ArchiveHandle> archive_;
};

}  // namespace grape::engine
