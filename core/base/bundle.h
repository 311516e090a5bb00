// Bundle: a file that contains the files of a directory, each in one piece. Path::into() makes them
// readable as if they were unpacked. Immutable and thread-safe.
#pragma once

#include <map>
#include <string>

#include "core/base/file.h"

namespace grape::base {

struct Bundle {
    std::string path;  // of `file`
    File file;
    // By their names within the directory, such as "store/CURRENT". All lie within `file`.
    std::map<std::string, system::Range, std::less<>> members;
};

}  // namespace grape::base
