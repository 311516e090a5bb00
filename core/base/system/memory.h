// Pages of memory and mappings of files, directly from the operating system. Functions that return
// an int return 0 or an errno value. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/base/system/files.h"

namespace grape::base::system {

inline constexpr size_t kHugePageBytes = 2u << 20;

size_t page_bytes();
// Returns zeros, or null if there is no memory. With `is_huge`, uses huge pages where it can.
uint8_t* allocate_pages(size_t size, bool is_huge);
void free_pages(uint8_t* data, size_t size);
void make_read_only(uint8_t* data, size_t size);

// Every system can map a file from a multiple of this.
inline constexpr size_t kMapAlignment = 64u << 10;
// Maps a part of a file. The mapping stays valid after the handle is closed.
int map_file(Handle handle, uint64_t offset, size_t size, bool is_writable, uint8_t*& out);
void unmap_file(uint8_t* data, size_t size);
// Reads a part of a mapping into memory, so that a failure is an error and not a signal. Where the
// system cannot do that, returns EINVAL.
int load_pages(uint8_t* data, size_t size);
// A hint to load a mapping in whole huge pages.
void prefer_huge_pages(uint8_t* data, size_t size);
// Moves kHugePageBytes of a mapping to one huge page. Returns false if the system does not.
bool move_to_huge_page(uint8_t* data);

}  // namespace grape::base::system
