// socket.h for builds without sharing, in which no socket can be created.
#include "core/base/system/sockets/socket.h"

namespace grape::base::system::sockets {
namespace {

Status no_sockets() {
    return Status::make_unsupported("this library was built without the option `sharing`");
}

}  // namespace

Socket::Socket(int descriptor) : descriptor_(descriptor) {}
Socket::~Socket() = default;
void Socket::set_timeouts(uint32_t, uint32_t) const {}
void Socket::shut_down() const {}
void Socket::end_sending() const {}
bool Socket::has_ended_sending() const {
    return true;
}
int Socket::process() const {
    return 0;
}
Status Socket::send(const void*, size_t, const Waiting&) const {
    return no_sockets();
}
Status Socket::receive(void*, size_t, const Waiting&) const {
    return no_sockets();
}
Status Socket::check_user(const Path&) const {
    return no_sockets();
}

bool has_sockets() {
    return false;
}
Result<Socket> make_socket() {
    return no_sockets();
}
Result<Socket> listen_in(const Path&) {
    return no_sockets();
}
void wait_for_client(const Socket&) {}
Result<Socket> accept_from(const Socket&) {
    return no_sockets();
}
Result<Socket> connect_in(const Path&) {
    return no_sockets();
}
void remove_socket(const Path&) {}

}  // namespace grape::base::system::sockets
