// ScratchMemory: temporary memory backed by an unnamed file, for work that exceeds the memory
// budget. The operating system can write its pages to disk when memory is short.
//
// Invariants: disk space for the whole file is reserved at creation, so accessing the memory never
// fails because the disk is full.
//
// Not thread-safe: the owner coordinates access to the bytes.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/path.h"
#include "core/base/result.h"

namespace grape::storage {

class ScratchMemory {
  public:
    // Creates the file in `directory`; its bytes are zero. Returns Code::io if the disk is full.
    static base::Result<std::unique_ptr<ScratchMemory>> create(const base::Path& directory,
                                                               size_t size_bytes);
    // Uses ordinary memory instead, for data that must not reach the disk.
    static base::Result<std::unique_ptr<ScratchMemory>> create_without_file(size_t size_bytes);
    // Deletes the files that a power failure has left.
    static void remove_leftovers(const base::Path& directory);
    ~ScratchMemory();
    ScratchMemory(const ScratchMemory&) = delete;
    ScratchMemory& operator=(const ScratchMemory&) = delete;

    uint8_t* data() { return data_; }
    size_t size() const { return size_; }

  private:
    explicit ScratchMemory(size_t size) : size_(size) {}
    const size_t size_;
    uint8_t* data_ = nullptr;
    base::system::Handle file_ = base::system::kNoHandle;
};

}  // namespace grape::storage
