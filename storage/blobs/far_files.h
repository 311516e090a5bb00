// Far files: files of a database that are not in its directory, but in an archive. Thread-safe.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/file.h"
#include "storage/blob.h"

namespace grape::storage::blobs {

// The functions are those of base::File.
class FarFile {
  public:
    virtual ~FarFile() = default;
    virtual const std::string& path() const = 0;
    virtual uint64_t size() const = 0;
    virtual base::Status read_at(uint64_t offset, base::MutableBytes out) const = 0;
    virtual void begin_reading(uint64_t offset, uint64_t size_bytes) const = 0;
    virtual bool is_cached(uint64_t /*offset*/, uint64_t /*size*/) const { return true; }
};

// Refers to either kind of file.
class AnyFile {
  public:
    AnyFile(const base::File& file) : near_(&file) {}  // NOLINT: meant to be implicit
    AnyFile(const FarFile& file) : far_(&file) {}      // NOLINT: meant to be implicit

    bool is_far() const { return far_ != nullptr; }
    const std::string& path() const { return is_far() ? far_->path() : near_->path(); }
    base::Result<uint64_t> size() const { return is_far() ? far_->size() : near_->size(); }
    base::Status read_at(uint64_t offset, base::MutableBytes out) const {
        return is_far() ? far_->read_at(offset, out) : near_->read_at(offset, out);
    }
    void begin_reading(uint64_t offset, uint64_t size_bytes) const {
        is_far() ? far_->begin_reading(offset, size_bytes)
                 : near_->begin_reading(offset, size_bytes);
    }

  private:
    const base::File* near_ = nullptr;
    const FarFile* far_ = nullptr;
};

// The far blob files of a database. A file may become far at any time, but never comes back.
class FarFiles {
  public:
    virtual ~FarFiles() = default;
    // Returns null if the file is in the directory. Counts as a use of the file.
    virtual std::shared_ptr<const FarFile> find(uint64_t file_number) = 0;
    virtual bool has(uint64_t file_number) const = 0;
    virtual std::vector<uint64_t> list() const = 0;
    virtual base::Status remove(uint64_t file_number) = 0;
};

}  // namespace grape::storage::blobs
