// WrittenChecksum: the last checksum that the store has written to one of its files. Programs such
// as `cp` overwrite files in place, so a database that is copied over an open one keeps all inodes.
// Reading the checksum back reveals this.
//
// Thread-safe.
#pragma once

#include <memory>

#include "core/base/file.h"
#include "core/base/mutex.h"

namespace grape::storage::env {

class WrittenChecksum {
  public:
    // `file` has `checksum` at `offset`. A null file ends the checks.
    void set(std::shared_ptr<const base::File> file, uint64_t offset, uint64_t checksum)
        GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        file_ = std::move(file);
        offset_ = offset;
        checksum_ = checksum;
    }
    // A read that fails says nothing, unless the file has become shorter.
    bool is_overwritten() const GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        if (file_ == nullptr || !file_->is_open()) return false;
        uint8_t bytes[sizeof(checksum_)];
        const base::Status read = file_->read_at(offset_, bytes);
        if (!read.ok()) return read.code() == base::Code::corrupt;
        return base::load_le<uint64_t>(bytes) != checksum_;
    }

  private:
    mutable base::Mutex mutex_;
    std::shared_ptr<const base::File> file_ GRAPE_GUARDED_BY(mutex_);
    uint64_t offset_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t checksum_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::storage::env
