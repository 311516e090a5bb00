// streams.h for POSIX systems.
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/system/command/interrupts.h"
#include "core/base/system/command/streams.h"

namespace grape::base::system::command {
namespace {

// Returns false if there is no input after kInterruptCheckMs. Blocked signals do not end the wait.
bool wait_for_input(Handle handle) {
#ifdef __APPLE__
    // poll() does not work for all terminals there, and misses the end of a FIFO.
    if (handle >= FD_SETSIZE) return true;
    fd_set handles;
    FD_ZERO(&handles);
    FD_SET(handle, &handles);
    timeval limit = {0, kInterruptCheckMs * 1000};
    return ::select(handle + 1, &handles, nullptr, nullptr, &limit) != 0;
#else
    pollfd waiting = {handle, POLLIN, 0};
    return ::poll(&waiting, 1, kInterruptCheckMs) != 0;
#endif
}

}  // namespace

Handle handle_of(Stream stream) {
    if (stream == Stream::input) return STDIN_FILENO;
    return stream == Stream::output ? STDOUT_FILENO : STDERR_FILENO;
}

size_t terminal_columns(Stream stream) {
    const Handle handle = handle_of(stream);
    if (::isatty(handle) == 0) return 0;
    winsize size = {};
    if (::ioctl(handle, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return kColumnsDefault;
    return size.ws_col;
}

int read_some(Handle handle, std::span<char> out, size_t& count) {
    count = 0;
    while (!interrupted()) {
        if (!wait_for_input(handle) || interrupted()) continue;
        const ssize_t done = ::read(handle, out.data(), out.size());
        if (done < 0 && errno == EINTR) continue;
        if (done < 0) return errno;
        count = static_cast<size_t>(done);
        return 0;
    }
    return EINTR;
}

int write_all(Handle handle, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t done = ::write(handle, bytes.data(), bytes.size());
        if (done < 0 && errno == EINTR) continue;
        if (done <= 0) return done < 0 ? errno : EIO;
        bytes.remove_prefix(static_cast<size_t>(done));
    }
    return 0;
}

}  // namespace grape::base::system::command
