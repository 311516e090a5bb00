// Reads and writes pipes, terminals and files in order. Line ends are never converted, and a
// terminal gives and takes UTF-8. Functions that return an int return 0 or an errno value. Only for
// the main thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "core/base/system/files.h"

namespace grape::base::system::command {

enum class Stream : uint8_t { input, output, error };
Handle handle_of(Stream stream);

inline constexpr size_t kColumnsDefault = 80;  // of a terminal that does not tell
// Returns the number of columns of the terminal that shows a stream, or 0 if there is none.
size_t terminal_columns(Stream stream);

// Blocks until input is available, then reads it. A count of 0 means end of file. Returns EINTR as
// soon as interrupted() is true; input may be lost in that case.
int read_some(Handle handle, std::span<char> out, size_t& count);
// A terminal must get whole characters. If the reader of a pipe has gone, the program ends
// silently, unless it was started with SIGPIPE ignored.
int write_all(Handle handle, std::string_view bytes);

}  // namespace grape::base::system::command
