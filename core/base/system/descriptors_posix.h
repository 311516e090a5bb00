// Keeps files and sockets off the descriptors 0 to 2. A program that has closed its standard
// streams may still print a message, which would otherwise overwrite a file. Thread-safe.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace grape::base::system {

// Puts /dev/null on each closed stream. It is open in the wrong direction, so its use still fails.
inline void occupy_closed_streams() {
    for (int stream = 0; stream <= STDERR_FILENO; ++stream) {
        if (::fcntl(stream, F_GETFD) >= 0) continue;
        const int null = ::open("/dev/null", (stream == 0 ? O_WRONLY : O_RDONLY) | O_CLOEXEC);
        if (null > STDERR_FILENO) ::close(null);  // another thread was faster
    }
}

// `make` and this function return a descriptor, or -1 with errno.
template <typename Make>
int new_descriptor(const Make& make) {
    occupy_closed_streams();
    const int made = make();
    if (made < 0 || made > STDERR_FILENO) return made;
    // /dev/null is missing, or the stream was closed just now.
    const int moved = ::fcntl(made, F_DUPFD_CLOEXEC, STDERR_FILENO + 1), error = errno;
    ::close(made);
    errno = error;
    return moved;
}

}  // namespace grape::base::system
