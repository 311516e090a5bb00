// Handles for the source files for Windows in this folder. Thread-safe: no shared state.
#pragma once

#include "core/base/system/command/owned_handle.h"
#include "core/base/system/windows.h"

namespace grape::base::system::command {

inline Handle from_native(HANDLE handle) {
    return static_cast<Handle>(reinterpret_cast<intptr_t>(handle));
}

// Returns 0 or an errno value.
inline int duplicate(Handle handle, OwnedHandle& out, bool is_inherited = false) {
    const HANDLE self = GetCurrentProcess();
    HANDLE copy = nullptr;
    if (DuplicateHandle(self, windows::native(handle), self, &copy, 0, is_inherited ? TRUE : FALSE,
                        DUPLICATE_SAME_ACCESS) == 0) {
        return windows::last_error();
    }
    out.reset(from_native(copy));
    return 0;
}

}  // namespace grape::base::system::command
