// memory.h for Windows, where huge pages need a privilege that programs rarely have.
#include <cerrno>

#include "core/base/system/memory.h"
#include "core/base/system/windows.h"

namespace grape::base::system {

size_t page_bytes() {
    SYSTEM_INFO about;
    GetSystemInfo(&about);
    return about.dwPageSize;
}

uint8_t* allocate_pages(size_t size, bool) {
    return static_cast<uint8_t*>(
        VirtualAlloc(nullptr, size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE));
}

void free_pages(uint8_t* data, size_t) {
    VirtualFree(data, 0, MEM_RELEASE);
}

void make_read_only(uint8_t* data, size_t size) {
    DWORD before = 0;
    VirtualProtect(data, size, PAGE_READONLY, &before);
}

int map_file(Handle handle, uint64_t offset, size_t size, bool is_writable, uint8_t*& out) {
    const HANDLE section =
        CreateFileMappingW(windows::native(handle), nullptr,
                           is_writable ? PAGE_READWRITE : PAGE_READONLY, 0, 0, nullptr);
    if (section == nullptr) return windows::last_error();
    void* const data =
        MapViewOfFile(section, is_writable ? FILE_MAP_WRITE : FILE_MAP_READ,
                      static_cast<DWORD>(offset >> 32), static_cast<DWORD>(offset), size);
    const int error = windows::error_of(data != nullptr);
    CloseHandle(section);
    if (error == 0) out = static_cast<uint8_t*>(data);
    return error;
}

void unmap_file(uint8_t* data, size_t) {
    UnmapViewOfFile(data);
}

int load_pages(uint8_t*, size_t) {
    return EINVAL;
}

void prefer_huge_pages(uint8_t*, size_t) {}

bool move_to_huge_page(uint8_t*) {
    return false;
}

}  // namespace grape::base::system
