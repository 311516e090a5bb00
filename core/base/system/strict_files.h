// The strict file mode, in which all systems refuse what the oldest file systems of Windows refuse:
//
//  - deleting or replacing a file that is open or mapped, and truncating one that is mapped
//  - deleting or renaming a directory with such a file, or with an open directory, inside
//  - reading and writing bytes that another handle has locked
//  - asking for the length of a lock
//
// It is for tests, because Linux and Wine allow most of this. Builds with the option strict_files
// use it if the environment variable GRAPE_STRICT_FILES is 1, and print each refusal. It knows only
// the handles of this process. The check_ functions return 0 or an errno value. Thread-safe.
#pragma once

#include <cstdint>

#include "core/base/system/files.h"

namespace grape::base::system::strict {

bool is_on();
void note_open(Handle handle);
void note_closed(Handle handle);
void note_mapped(Handle handle, const void* data);
void note_unmapped(const void* data);
void note_lock(Handle handle, Lock kind, Range range);
int check_removal(Name name);
int check_move(Name name);
int check_truncation(Handle handle);
int check_transfer(Handle handle, Range range, bool writes);

}  // namespace grape::base::system::strict

namespace grape::base::system {

// Whether the rules above apply.
inline bool has_rules_of_windows() {
#if defined(_WIN32) || defined(__EMSCRIPTEN__)
    return true;
#else
    return strict::is_on();
#endif
}

}  // namespace grape::base::system
