// Store: the snapshots of a server. A snapshot is a tar file of a backup (docs/backup.md), of the
// whole database or of one collection.
//
// Invariants: no name from a client becomes a path. The directory of a collection is named by a
// hash, and the name of a snapshot is only compared with those in that directory. A snapshot gets
// its name when it is complete and durable.
// Thread-safe. One snapshot is created at a time, and one is restored at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/file.h"
#include "core/base/mutex.h"
#include "core/engine/database.h"
#include "net/server/snapshots/checksum.h"
#include "net/server/snapshots/scratch.h"
#include "net/server/snapshots/shelf.h"

namespace grape::net::server::snapshots {

// The name of a collection, or nothing for the whole database. With kShardMark, which no name
// has, and a number, it is a shard of that collection, which has a list of snapshots of its own.
using Subject = std::optional<std::string>;
inline constexpr std::string_view kShardMark = "/shard-";
// Returns "" for the whole database.
std::string collection_of(const Subject& subject);

using UseDatabase = std::function<base::Status(engine::Database&)>;
// Calls its argument with the database to read or to fill. In a cluster, that is a temporary one,
// and this function also copies the shards. The limits on concurrent calls include that work.
using WithDatabase = std::function<base::Status(const UseDatabase&)>;

class Store {
  public:
    // `directory` is for temporary files. `memory_bytes_max` limits the database of a snapshot
    // while it is read; 0: no limit. `key` opens encrypted snapshots. Calls return Code::full
    // instead of leaving less than `reserve_bytes` free on the disk; 0: no check.
    Store(Folder directory, std::unique_ptr<Shelf> shelf, uint64_t memory_bytes_max,
          std::string key, uint64_t reserve_bytes)
        : directory_(std::move(directory)),
          shelf_(std::move(shelf)),
          memory_bytes_max_(memory_bytes_max),
          key_(std::move(key)),
          reserve_bytes_(reserve_bytes) {}

    // Waits while another snapshot is being created. Returns Code::busy if too many are waiting.
    base::Result<Description> create(const WithDatabase& with_database, const Subject& subject);
    // Makes a backup as create() does, and calls `use` with its temporary directory. Other
    // snapshots do not wait for `use`.
    using UseCopy = std::function<base::Status(const std::string& directory, uint64_t points)>;
    base::Status lend_copy(const WithDatabase& with_database, const Subject& subject,
                           const UseCopy& use);
    // Returns them sorted by name.
    base::Result<std::vector<Description>> list(const Subject& subject) const;
    base::Result<base::File> open(const Subject& subject, std::string_view name) const;
    base::Status remove(const Subject& subject, std::string_view name) const;
    // Opens the snapshot with this name, whatever its subject is.
    base::Result<base::File> open_any(std::string_view name) const;

    // Passes the bytes of a snapshot to a sink.
    using Source = std::function<base::Status(const Sink& sink)>;
    struct Restore {
        std::string collection;
        Source source;
        std::string_view checksum;  // the expected SHA-256, or empty
        // Called repeatedly. An error ends the restore.
        std::function<base::Status()> check;
        std::string from =
            {};  // a collection of the snapshot; empty: its only one, or `collection`
        // Unless its path is empty, this is opened instead of `source`, with the key of the server.
        engine::OpenOptions archive = {};
        // Unless it is empty, a restore with the key of a recent one succeeds and does nothing.
        std::string_view key = {};
        engine::IfExists if_exists = engine::IfExists::replace;
    };
    // Creates or replaces a collection from a snapshot. Returns Code::busy while another one is
    // being restored.
    base::Status restore(const WithDatabase& with_database, const Restore& restore);
    // The same for all collections of a snapshot, which keep their names. `restore.collection` is
    // not used. Nothing is restored unless `target_of` succeeds for each of them.
    using TargetOf = std::function<base::Result<WithDatabase>(const std::string& collection)>;
    base::Status restore_all(const TargetOf& target_of, const Restore& restore) const;
    // Cancels the running restore and all later ones.
    void stop() { is_stopped_ = true; }

    // Since the start. The running ones include those that wait.
    struct Counts {
        uint64_t creating = 0, restoring = 0, created = 0;
    };
    Counts counts_of(const std::string& collection) const;
    // Returns 0 if no snapshot was created since the start.
    uint64_t last_created_wall_ms() const { return created_wall_ms_; }

  private:
    // Counts a call as running until the result is destroyed.
    std::shared_ptr<void> count_running(const std::string& collection, uint64_t Counts::*count);
    // Makes a backup in `scratch`, which it creates.
    base::Status copy_in_turn(const WithDatabase& with_database, const Subject& subject,
                              std::unique_ptr<Scratch>& scratch, const UseCopy& use);
    base::Status check_room(uint64_t bytes) const;
    // Returns the number of points.
    base::Result<uint64_t> back_up(const engine::Database& database, const Subject& subject,
                                   const std::string& path) const;
    base::Result<Description> find(const std::string& folder, std::string_view name) const;
    base::Result<Description> shelve(const std::string& copy, const std::string& archive,
                                     const Subject& subject) const;
    base::Status restore_into(engine::Database& database, const Restore& restore) const;
    base::Status check_restore(const Restore& restore, uint64_t bytes = 0) const;
    // Calls `use` with the database in the snapshot.
    base::Status receive(const Restore& restore, const UseDatabase& use) const;

    const Folder directory_;
    const std::unique_ptr<Shelf> shelf_;
    const uint64_t memory_bytes_max_;
    const std::string key_;
    const uint64_t reserve_bytes_;
    std::atomic<bool> is_stopped_ = false;
    std::atomic<uint32_t> creating_ = 0, restoring_ = 0;  // with the calls that wait
    std::atomic<uint64_t> created_wall_ms_ = 0;
    std::deque<std::string> restored_keys_;  // used by the restore that has the turn
    base::Mutex create_mutex_;
    mutable base::Mutex counts_mutex_;
    std::map<std::string, Counts> counts_ GRAPE_GUARDED_BY(counts_mutex_);
};

}  // namespace grape::net::server::snapshots
