// Writes a copy of a database, as of one commit, to a new directory, while other threads read and
// write the source (docs/backup.md).
//
// Thread-safe: only reads the source.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/file.h"

namespace grape::payload {
class PointId;
}

namespace grape::engine::snapshot {
struct Services;
class Snapshot;
}  // namespace grape::engine::snapshot

namespace grape::engine::backup {

struct BackupOptions {
    base::Path path;         // of the copy; must not exist or be an empty directory
    std::string collection;  // name or alias; empty: all collections
    // Called with the numbers of copied points and of all points. Returning false cancels the
    // backup. May be empty.
    std::function<bool(uint64_t done, uint64_t total)> progress;
    base::FileFaults* faults = nullptr;  // for tests: errors while the copy is written
    // Encrypts the copy with new keys under this one. Empty: the copy is encrypted like the source.
    std::string key = {};
    std::optional<uint64_t> commit = std::nullopt;  // of Database::keep_commit(); missing: the last
    bool has_reserve = false;  // gives the copy room for a full disk; not for temporary copies
    // Unless this is empty, the copy has only the points for which it returns true. They keep
    // their versions. The collections must have no change feed.
    std::function<bool(const payload::PointId&)> keeps = {};
    // Links or copies all files as they are, which is faster. For copies that no user gets.
    bool keeps_deleted_data = false;
};

// After an error, nothing is left at `options.path`.
base::Status write_backup(const snapshot::Services& source,
                          std::shared_ptr<const snapshot::Snapshot> snapshot,
                          const BackupOptions& options);

}  // namespace grape::engine::backup
