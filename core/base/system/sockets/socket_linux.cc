#include "core/base/system/sockets/socket.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>

#include "core/base/clock.h"
#include "core/base/file.h"
#include "core/base/nomem.h"
#include "core/base/system/descriptors_posix.h"
#include "core/base/system/process.h"

namespace grape::base::system::sockets {
namespace {

constexpr const char* kName = "socket";

Status failure(int error, const char* context, const std::string& path) {
    const bool gone = error == EPIPE || error == ECONNRESET || error == ECONNREFUSED ||
                      error == ENOENT || error == ENOTDIR || error == ENOTCONN;
    if (gone) return Status::make_closed(path, ": no process answers here");
    return errno_status(error, context, path);
}

// Returns a name of the socket for bind() and connect(), which take no descriptor of a directory
// and at most 107 bytes. The name leads through /proc. Without /proc, the directory must still have
// its original name.
Result<std::string> name_of_socket(const Path& directory) {
    Attributes wanted, found;
    if (const int error = read_attributes(directory.name(), wanted))
        return errno_status(error, "stat", directory.text());
    for (const std::string& each :
         {cat("/proc/self/fd/", directory.name().directory), directory.text()}) {
        std::string name = cat(each, "/", kName);
        if (name.size() < sizeof(sockaddr_un::sun_path) &&
            read_attributes({kNoHandle, each.c_str()}, found) == 0 && found.is_same_file(wanted))
            return name;
    }
    return Status::make_unsupported(directory, ": its socket cannot be reached without /proc");
}

class Address {
  public:
    explicit Address(const std::string& name) {
        address_.sun_family = AF_UNIX;
        std::memcpy(address_.sun_path, name.c_str(), name.size() + 1);
    }

    const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&address_); }
    static constexpr socklen_t kSize = sizeof(sockaddr_un);

  private:
    sockaddr_un address_ = {};
};

void set_timeout(int descriptor, int option, uint32_t timeout_ms) {
    timeval time = {};
    time.tv_sec = timeout_ms / 1000;
    time.tv_usec = timeout_ms % 1000 * 1000;
    ::setsockopt(descriptor, SOL_SOCKET, option, &time, sizeof(time));
}

ucred peer(int descriptor) {
    ucred found = {};
    socklen_t size = sizeof(found);
    if (::getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &found, &size) != 0)
        found.uid = ~uid_t{0};
    return found;
}

// Each signal restarts the timeout of a socket. So a program with a timer would wait forever,
// unless the time since the first signal is measured.
class Interruptions {
  public:
    // `option` is SO_RCVTIMEO or SO_SNDTIMEO.
    Interruptions(int descriptor, int option) : descriptor_(descriptor), option_(option) {}
    // Called after a signal. Returns whether the timeout is over.
    bool is_over() {
        const uint64_t now_us = Clock::system().monotonic_us();
        if (begin_us_ == 0) begin_us_ = now_us;
        timeval time = {};
        socklen_t size = sizeof(time);
        ::getsockopt(descriptor_, SOL_SOCKET, option_, &time, &size);
        const auto timeout_us = static_cast<uint64_t>(time.tv_sec * 1'000'000 + time.tv_usec);
        return timeout_us != 0 && now_us - begin_us_ >= timeout_us;
    }
    void restart() { begin_us_ = 0; }

  private:
    const int descriptor_;
    const int option_;
    uint64_t begin_us_ = 0;
};

// Repeats `transfer(data, size)` until all bytes are through.
template <typename Byte, typename Transfer>
Status transfer_all(Byte* data, size_t size, const Waiting& waiting, Interruptions interruptions,
                    const Transfer& transfer) {
    while (size != 0) {
        const ssize_t done = transfer(data, size);
        if (done > 0) {
            data += done;
            size -= static_cast<size_t>(done);
            interruptions.restart();
        } else if (done == 0) {
            return Status::make_closed("socket: the other process has closed the connection");
        } else if (errno == EAGAIN || (errno == EINTR && interruptions.is_over())) {
            GRAPE_TRY(waiting());
            interruptions.restart();
        } else if (errno != EINTR) {
            return failure(errno, "transfer", "socket");
        }
    }
    return {};
}

}  // namespace

Socket::Socket(int descriptor) : descriptor_(descriptor) {
    keep_from_children(descriptor);
}

Socket::~Socket() {
    if (descriptor_ < 0) return;
    shut_down();  // also if a child that has not called exec() yet has a copy
    forget_handle(descriptor_);
    ::close(descriptor_);
}

void Socket::set_timeouts(uint32_t receive_ms, uint32_t send_ms) const {
    set_timeout(descriptor_, SO_RCVTIMEO, receive_ms);
    set_timeout(descriptor_, SO_SNDTIMEO, send_ms);
}

Status Socket::send(const void* data, size_t size, const Waiting& waiting) const {
    return transfer_all(static_cast<const char*>(data), size, waiting,
                        Interruptions(descriptor_, SO_SNDTIMEO),
                        [this](const char* from, size_t bytes) {
                            return ::send(descriptor_, from, bytes, MSG_NOSIGNAL);
                        });
}

Status Socket::receive(void* data, size_t size, const Waiting& waiting) const {
    return transfer_all(
        static_cast<char*>(data), size, waiting, Interruptions(descriptor_, SO_RCVTIMEO),
        [this](char* to, size_t bytes) { return ::recv(descriptor_, to, bytes, 0); });
}

void Socket::shut_down() const {
    ::shutdown(descriptor_, SHUT_RDWR);
}

void Socket::end_sending() const {
    ::shutdown(descriptor_, SHUT_WR);
}

bool Socket::has_ended_sending() const {
    char next = 0;
    return ::recv(descriptor_, &next, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

int Socket::process() const {
    return peer(descriptor_).pid;
}

Status Socket::check_user(const Path& directory) const {
    const uid_t user = peer(descriptor_).uid;
    if (user == ::geteuid() || user == 0) return {};
    Attributes attributes;
    if (read_attributes(directory.name(), attributes) == 0 && attributes.user == user) return {};
    return Status::make_busy(directory, ": in use by process ", process(), " of user ", user,
                             ", which this user cannot share it with");
}

bool has_sockets() {
    return true;
}

Result<Socket> make_socket() {
    const int descriptor =
        new_descriptor([&] { return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0); });
    if (descriptor < 0) return errno_status(errno, "socket", "AF_UNIX");
    return Socket(descriptor);
}

Result<Socket> listen_in(const Path& directory) {
    GRAPE_ASSIGN(Socket socket, make_socket());
    GRAPE_TRY(directory.check_marker());
    remove_socket(directory);
    GRAPE_ASSIGN(const std::string name, name_of_socket(directory));
    const Address address(name);
    // bind() gives the file the mode of the socket, so there is no moment at which others may
    // connect.
    constexpr int kWaitingMax = 128;
    if (::fchmod(socket.descriptor(), S_IRUSR | S_IWUSR) != 0 ||
        ::bind(socket.descriptor(), address.get(), Address::kSize) != 0) {
        return Status::make_unsupported(
            errno_status(errno, "bind", (directory / kName).text()).message());
    }
    if (::listen(socket.descriptor(), kWaitingMax) != 0) {
        return errno_status(errno, "listen", (directory / kName).text());
    }
    return socket;
}

void wait_for_client(const Socket& listener) {
    pollfd wanted = {listener.descriptor(), POLLIN, 0};
    ::poll(&wanted, 1, -1);
}

Result<Socket> accept_from(const Socket& listener) {
    const int descriptor = new_descriptor(
        [&] { return ::accept4(listener.descriptor(), nullptr, nullptr, SOCK_CLOEXEC); });
    if (descriptor < 0) return errno_status(errno, "accept", "socket");
    return Socket(descriptor);
}

Result<Socket> connect_in(const Path& directory) {
    GRAPE_ASSIGN(Socket socket, make_socket());
    constexpr uint32_t kTimeoutMs = 2000;
    socket.set_timeouts(kTimeoutMs, kTimeoutMs);
    const Result<std::string> name = name_of_socket(directory);
    if (!name.ok()) return Status::make_closed(name.status().message());
    const Address address(*name);
    Interruptions interruptions(socket.descriptor(), SO_SNDTIMEO);
    while (::connect(socket.descriptor(), address.get(), Address::kSize) != 0) {
        const bool interrupted = errno == EINTR;
        if (interrupted && !interruptions.is_over()) continue;
        if (interrupted || errno == EAGAIN)
            return Status::make_busy(directory, ": too many processes connect");
        return failure(errno, "connect", (directory / kName).text());
    }
    GRAPE_TRY(directory.check_marker());  // otherwise the socket is that of another database
    GRAPE_TRY(socket.check_user(directory));
    return socket;
}

void remove_socket(const Path& directory) {
    static_cast<void>(catch_nomem([&] { return base::remove_file(directory / kName, nullptr); }));
}

}  // namespace grape::base::system::sockets
