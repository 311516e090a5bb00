// Shelf: where finished snapshots are kept, in a directory or in a bucket of S3. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/file.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::snapshots {

inline constexpr std::string_view kSnapshotSuffix = ".snapshot", kChecksumSuffix = ".checksum";

struct Description {
    std::string name;
    uint64_t created_wall_ms = 0;
    uint64_t size_bytes = 0;
    std::string checksum;  // SHA-256 in hexadecimal; empty if it is not known
};

// A folder is empty or ends with a slash. Only `start` can come from a client.
class Shelf {
  public:
    virtual ~Shelf() = default;

    // May move the file `archive`. The snapshot is listed when it is complete and durable.
    virtual base::Status add(const std::string& folder, const std::string& name,
                             const std::string& archive, std::string_view checksum) const = 0;
    // Leaves out the checksums. May leave out the names that do not begin with `start`.
    virtual base::Result<std::vector<Description>> list(const std::string& folder,
                                                        std::string_view start) const = 0;
    virtual base::Result<std::string> checksum(const std::string& folder,
                                               const std::string& name) const = 0;
    // Returns the names in the top folder.
    virtual base::Result<std::vector<std::string>> folders() const = 0;
    virtual base::Result<base::File> open(const std::string& folder,
                                          const Description& snapshot) const = 0;
    virtual base::Status remove(const std::string& folder, const std::string& name) const = 0;
};

std::unique_ptr<Shelf> make_directory_shelf(const settings::Settings& settings);
std::unique_ptr<Shelf> make_bucket_shelf(const settings::Settings& settings);

inline std::unique_ptr<Shelf> make_shelf(const settings::Settings& settings) {
    return settings.snapshots_storage == "s3" ? make_bucket_shelf(settings)
                                              : make_directory_shelf(settings);
}

}  // namespace grape::net::server::snapshots
