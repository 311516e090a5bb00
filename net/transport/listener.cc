#include "net/transport/listener.h"

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "core/base/file.h"

namespace grape::net::transport {

using base::Result;
using base::Status;

Result<std::unique_ptr<Listener>> Listener::open(const std::string& host, uint16_t port) {
    addrinfo wanted = {};
    wanted.ai_socktype = SOCK_STREAM;
    wanted.ai_flags = AI_NUMERICSERV;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(host.c_str(), base::cat(port).c_str(), &wanted, &found);
    if (error != 0) return Status::make_invalid("listen: ", host, ": ", ::gai_strerror(error));
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> first(found, ::freeaddrinfo);

    const std::string place = base::cat(host, ":", port);
    const int socket = ::socket(first->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (socket < 0) return base::errno_status(errno, "listen", place);
    auto listener = std::make_unique<Listener>(socket);
    const int yes = 1;  // a restarted server can use the port at once
    if (::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) != 0 ||
        ::bind(socket, first->ai_addr, first->ai_addrlen) != 0 ||
        ::listen(socket, SOMAXCONN) != 0) {
        return base::errno_status(errno, "listen", place);
    }
    return listener;
}

Listener::~Listener() {
    ::close(descriptor_);
}

std::string Listener::address() const {
    sockaddr_storage own = {};
    socklen_t size = sizeof(own);
    ::getsockname(descriptor_, reinterpret_cast<sockaddr*>(&own), &size);
    return address_text(own);
}

bool Listener::is_loopback() const {
    const std::string text = address();
    return text.starts_with("127.") || text.starts_with("[::1]");
}

std::string address_text(const sockaddr_storage& address) {
    char host[NI_MAXHOST], port[NI_MAXSERV];
    if (::getnameinfo(reinterpret_cast<const sockaddr*>(&address), sizeof(address), host,
                      sizeof(host), port, sizeof(port), NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
        return "unknown";
    }
    return address.ss_family == AF_INET6 ? base::cat("[", host, "]:", port)
                                         : base::cat(host, ":", port);
}

}  // namespace grape::net::transport
