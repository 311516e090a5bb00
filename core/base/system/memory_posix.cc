// memory.h for all systems except Windows.
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/system/memory.h"

namespace grape::base::system {
namespace {

uint8_t* map_zeros(size_t size) {
    void* data = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return data == MAP_FAILED ? nullptr : static_cast<uint8_t*>(data);
}

}  // namespace

size_t page_bytes() {
    return static_cast<size_t>(::sysconf(_SC_PAGESIZE));
}

void free_pages(uint8_t* data, size_t size) {
    ::munmap(data, size);
}

void make_read_only(uint8_t* data, size_t size) {
    ::mprotect(data, size, PROT_READ);
}

int map_file(Handle handle, uint64_t offset, size_t size, bool is_writable, uint8_t*& out) {
    const int rights = is_writable ? PROT_READ | PROT_WRITE : PROT_READ;
    void* const data =
        ::mmap(nullptr, size, rights, MAP_SHARED, handle, static_cast<off_t>(offset));
    if (data == MAP_FAILED) return errno;
    out = static_cast<uint8_t*>(data);
    return 0;
}

void unmap_file(uint8_t* data, size_t size) {
    ::munmap(data, size);
}

#ifdef __linux__
// mmap() aligns only to small pages. So this maps more than needed, and unmaps both ends.
uint8_t* allocate_pages(size_t size, bool is_huge) {
    if (!is_huge) return map_zeros(size);
    if (size > SIZE_MAX - 2 * kHugePageBytes) return nullptr;
    const size_t page = page_bytes(), rounded = (size + page - 1) / page * page;
    uint8_t* const block = map_zeros(rounded + kHugePageBytes);
    if (block == nullptr) return nullptr;
    const size_t before = (0 - reinterpret_cast<uintptr_t>(block)) % kHugePageBytes;
    if (before != 0) ::munmap(block, before);
    ::munmap(block + before + rounded, kHugePageBytes - before);
    prefer_huge_pages(block + before, rounded);
    return block + before;
}

int load_pages(uint8_t* data, size_t size) {
    constexpr int kPopulateRead = 22;  // since Linux 5.14; older kernels return EINVAL
    const size_t past = reinterpret_cast<uintptr_t>(data) % page_bytes();
    return ::madvise(data - past, size + past, kPopulateRead) == 0 ? 0 : errno;
}

void prefer_huge_pages(uint8_t* data, size_t size) {
    ::madvise(data, size, MADV_HUGEPAGE);
}

bool move_to_huge_page(uint8_t* data) {
    constexpr int kCollapse = 25;  // since Linux 6.1
    return ::madvise(data, kHugePageBytes, kCollapse) == 0;
}
#else
uint8_t* allocate_pages(size_t size, bool) {
    return map_zeros(size);
}

int load_pages(uint8_t*, size_t) {
    return EINVAL;
}

void prefer_huge_pages(uint8_t*, size_t) {}

bool move_to_huge_page(uint8_t*) {
    return false;
}
#endif

}  // namespace grape::base::system
