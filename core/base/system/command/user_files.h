// Opens the files that a user names. Unlike those of a database, they may be pipes, devices or
// symbolic links. All functions return 0 or an errno value. Only for the main thread.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/system/command/owned_handle.h"
#include "core/base/system/permissions.h"

namespace grape::base::system::command {

// open_input() accepts it on all systems. Handles that it gives may share their position, so read a
// regular file with system::read().
inline constexpr const char* kStandardInputPath = "/dev/stdin";

// Also succeeds for a directory. Pipes and devices are of Kind::other.
int open_input(const std::string& path, OwnedHandle& out, Attributes& attributes);
// Returns EINVAL if `path` is no symbolic link. Windows gives the end of a chain of links.
int read_link(const std::string& path, std::string& target);

enum class IfExists : uint8_t { fail, overwrite };
int create_output(const std::string& path, IfExists if_exists, OwnedHandle& out,
                  Permissions permissions = {});

// Creates a file that ends with its handle, in the user's folder for temporary files. `path` is for
// messages, and is also set after a failure.
int create_temporary(std::string& path, OwnedHandle& out);

}  // namespace grape::base::system::command
