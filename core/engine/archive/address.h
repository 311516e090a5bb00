// Reads the address of an archive with its parameters, such as s3://bucket/folder?keep=30d
// (docs/archive.md). Thread-safe: no shared state.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/path.h"
#include "storage/archive/state.h"

namespace grape::engine::archive {

#ifdef GRAPE_WITHOUT_ARCHIVES
inline constexpr bool kHasArchives = false;
#else
inline constexpr bool kHasArchives = true;
#endif
// The error without kHasArchives.
base::Status lacks_archives();

struct Address {
    enum class Use : uint8_t { write, read };

    std::shared_ptr<storage::objects::ObjectStore> store;
    std::string folder;   // absolute; empty unless the store is one
    std::string warning;  // for the log of a writer; usually empty
    // For writing.
    std::string identity;  // equal for addresses of the same archive
    std::string lasting;   // for later openings: with the endpoint, and without `take_over`
    uint64_t interval_ms = 1000;
    uint64_t keep_ms = 0;         // 0: as before
    uint64_t disk_bytes_max = 0;  // 0: no file leaves the disk
    bool takes_over = false;
    // For reading.
    storage::archive::Wish wish;
    uint64_t follow_ms = 0;
    std::string cache, copy;       // absolute folders, or empty
    uint64_t cache_bytes_max = 0;  // 0: the default

    // Opens no connection. `now_ms` is for times such as "-10m".
    static base::Result<Address> read(std::string_view text, Use use, uint64_t now_ms);
    // Keeps an archive in a folder from being more open than the directory that is sent to it.
    void take_permissions_of(const base::Path& source);
};

// Ends requests after the time for which an opening waits for an archive that has worked before.
storage::objects::Stop within_opening(const Address& address);

// Whether a path that is to be opened names an archive, and not a database.
bool names_archive(std::string_view path);

}  // namespace grape::engine::archive
