// user_files.h for POSIX systems.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdlib>

#include "core/base/system/command/environment.h"
#include "core/base/system/command/user_files.h"

namespace grape::base::system::command {
namespace {

int take_result(int descriptor, OwnedHandle& out) {
    if (descriptor < 0) return errno;
    out.reset(descriptor);
    return 0;
}

}  // namespace

int open_input(const std::string& path, OwnedHandle& out, Attributes& attributes) {
    int error = take_result(::open(path.c_str(), O_RDONLY | O_CLOEXEC), out);
    // Linux cannot open a socket by its name, and Node.js passes one to the programs that it
    // starts.
    if (error != 0 && path == kStandardInputPath)
        error = take_result(::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3), out);
    return error != 0 ? error : read_attributes(out.get(), attributes);
}

int read_link(const std::string& path, std::string& target) {
    target.resize(PATH_MAX);
    const ssize_t size = ::readlink(path.c_str(), target.data(), target.size());
    if (size < 0) return errno;
    target.resize(static_cast<size_t>(size));
    return 0;
}

int create_output(const std::string& path, IfExists if_exists, OwnedHandle& out,
                  Permissions permissions) {
    const auto mode = static_cast<mode_t>(0666 & permissions.bits());
    const int existing = if_exists == IfExists::fail ? O_EXCL : O_TRUNC;
    return take_result(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | existing, mode), out);
}

int create_temporary(std::string& path, OwnedHandle& out) {
    path = variable("TMPDIR").value_or("/tmp") + "/grape-XXXXXX";
    const int error = take_result(::mkostemp(path.data(), O_CLOEXEC), out);
    if (error == 0) ::unlink(path.c_str());
    return error;
}

}  // namespace grape::base::system::command
