#include "net/transport/dial.h"

#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "core/base/file.h"

namespace grape::net::transport {

namespace {

base::Result<int> connect_to(const addrinfo& target, const std::string& address) {
    const int socket = ::socket(target.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket < 0) return base::errno_status(errno, "connect", address);
    // This limits connect(). TCP repeats its first packet after one second.
    const timeval timeout = {1, 200'000};
    ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
    detect_dead_peer(socket);
    if (::connect(socket, target.ai_addr, target.ai_addrlen) == 0) return socket;
    const int error = errno == EINPROGRESS ? ETIMEDOUT : errno;
    ::close(socket);
    return base::errno_status(error, "connect", address);
}

}  // namespace

base::Result<int> dial(const std::string& address) {
    const size_t colon = address.rfind(':');
    if (colon == address.npos) return base::Status::make_invalid(address, ": expected HOST:PORT");
    std::string host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    addrinfo wanted = {};
    wanted.ai_socktype = SOCK_STREAM;
    wanted.ai_flags = AI_NUMERICSERV;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(host.c_str(), address.c_str() + colon + 1, &wanted, &found);
    if (error != 0) return base::Status::make_io("connect: ", address, ": ", ::gai_strerror(error));
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, ::freeaddrinfo);
    for (const addrinfo* each = found;; each = each->ai_next) {
        base::Result<int> socket = connect_to(*each, address);
        if (socket.ok() || each->ai_next == nullptr) return socket;
    }
}

void detect_dead_peer(int socket) {
    const int yes = 1, idle_s = 2, interval_s = 1, timeout_ms = 4000;
    ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof(yes));
    ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof(idle_s));
    ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof(interval_s));
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof(timeout_ms));
}

}  // namespace grape::net::transport
