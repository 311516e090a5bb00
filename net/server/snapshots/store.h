// Store: the snapshots of a server. A snapshot is a tar file of a backup (docs/backup.md), of the
// whole database or of one collection.
//
// Invariants: no name from a client becomes a path. The directory of a collection is named by a
// hash, and the name of a snapshot is only compared with those in that directory. A snapshot gets
// its name when it is complete and durable.
// Thread-safe. Only one snapshot is created at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/file.h"
#include "core/engine/database.h"

namespace grape::net::server::snapshots {

struct Description {
    std::string name;
    uint64_t created_wall_ms = 0;
    uint64_t size_bytes = 0;
    std::string checksum;  // SHA-256 in hexadecimal; empty if it is not known
};

// The name of a collection, or nothing for the whole database.
using Subject = std::optional<std::string>;

class Store {
  public:
    explicit Store(std::string directory) : directory_(std::move(directory)) {}

    // Returns Code::busy while another snapshot is being created.
    base::Result<Description> create(const engine::Database& database, const Subject& subject);
    // Returns them sorted by name.
    base::Result<std::vector<Description>> list(const Subject& subject) const;
    base::Result<base::File> open(const Subject& subject, std::string_view name) const;
    base::Status remove(const Subject& subject, std::string_view name) const;

  private:
    std::string directory_of(const Subject& subject) const;
    base::Result<std::string> find(const Subject& subject, std::string_view name) const;
    base::Result<Description> create_in(const std::string& scratch,
                                        const engine::Database& database,
                                        const Subject& subject) const;

    const std::string directory_;
    std::atomic<bool> is_creating_ = false;
};

}  // namespace grape::net::server::snapshots
