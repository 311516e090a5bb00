// memory.h for WebAssembly, which has neither pages nor mappings. A mapping for reading is a copy
// of the file, which is correct because mapped files never change. One for writing is plain memory.
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "core/base/system/memory.h"

namespace grape::base::system {
namespace {

constexpr size_t kPageBytes = 4096;
// Copies stay in memory, unlike the pages of real mappings. Callers read further files in blocks.
constexpr size_t kMappedBytesMax = 256u << 20;
constinit size_t mapped_bytes = 0;

uint8_t* allocate(size_t size) {
    if (size > SIZE_MAX - kPageBytes) return nullptr;
    const size_t rounded = (size + kPageBytes - 1) / kPageBytes * kPageBytes;
    return static_cast<uint8_t*>(std::aligned_alloc(kPageBytes, rounded));
}

int read_all(Handle handle, uint64_t offset, MutableBytes out) {
    for (size_t done = 0, count = 0; done < out.size(); done += count) {
        if (const int error = read(handle, offset + done, out.subspan(done), count)) return error;
        if (count == 0) return EIO;
    }
    return 0;
}

}  // namespace

size_t page_bytes() {
    return kPageBytes;
}

uint8_t* allocate_pages(size_t size, bool) {
    uint8_t* const data = allocate(size);
    if (data != nullptr) std::memset(data, 0, size);
    return data;
}

void free_pages(uint8_t* data, size_t) {
    std::free(data);
}

void make_read_only(uint8_t*, size_t) {}

int map_file(Handle handle, uint64_t offset, size_t size, bool is_writable, uint8_t*& out) {
    if (!is_writable && (size > kMappedBytesMax || mapped_bytes > kMappedBytesMax - size))
        return ENOMEM;
    uint8_t* const data = is_writable ? allocate_pages(size, false) : allocate(size);
    if (data == nullptr) return ENOMEM;
    if (const int error = is_writable ? 0 : read_all(handle, offset, {data, size})) {
        std::free(data);
        return error;
    }
    mapped_bytes += size;
    out = data;
    return 0;
}

void unmap_file(uint8_t* data, size_t size) {
    mapped_bytes -= size;
    std::free(data);
}

int load_pages(uint8_t*, size_t) {
    return 0;
}

void prefer_huge_pages(uint8_t*, size_t) {}

bool move_to_huge_page(uint8_t*) {
    return false;
}

}  // namespace grape::base::system
