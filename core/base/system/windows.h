// What the source files for Windows share. Thread-safe: no shared state.
#pragma once

#define WIN32_LEAN_AND_MEAN
#ifndef NOMINMAX
#define NOMINMAX
#endif
#include <windows.h>

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/system/files.h"

namespace grape::base::system::windows {

inline HANDLE native(Handle handle) {
    return std::bit_cast<HANDLE>(intptr_t{handle});
}

// Returns the errno value that is nearest to GetLastError().
int last_error();
inline int error_of(BOOL succeeded) {
    return succeeded != 0 ? 0 : last_error();
}

// These replace invalid characters by U+FFFD.
std::wstring to_utf16(std::string_view text);
std::string to_utf8(std::wstring_view text);

}  // namespace grape::base::system::windows
