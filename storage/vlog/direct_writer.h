// DirectWriter: writes whole pages to a file without going through the system's page cache. It is
// for files that are written, synced and rarely read, such as the vector log: writing and syncing
// 1.5 MB takes 0.7 ms instead of 1 to 4 ms, and the data does not occupy the page cache.
//
// The data is copied into an aligned buffer first. If the file system does not support direct
// writes, the page cache is used.
//
// Not thread-safe: belongs to one owner.
#pragma once

#include <span>

#include "core/base/file.h"
#include "storage/memory_block.h"

namespace grape::storage::vlog {

class DirectWriter {
  public:
    static constexpr size_t kPageBytes = 4096;
    static constexpr size_t kBufferBytes = 1u << 20;

    // Like File::write_at(). `offset` and the total size of `pieces` must be multiples of
    // kPageBytes.
    base::Status write(base::File& file, uint64_t offset, std::span<const base::Bytes> pieces);

  private:
    MemoryBlock buffer_;
};

}  // namespace grape::storage::vlog
