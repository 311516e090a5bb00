#include "capi/shared/server.h"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <exception>
#include <new>

#include "capi/include/grape/grape.h"
#include "capi/shared/local_runner.h"
#include "core/base/nomem.h"
#include "core/request/validate.h"

namespace grape::capi::shared {
namespace {

using base::Code;
using base::MutexLock;
using base::Result;
using base::Status;

Status wait_forever() {
    return {};
}
Status give_up() {
    return Status::make_busy("socket: the other process does not answer");
}

Status send_greeting(const Socket& socket, Answer answer) {
    const Greeting greeting = make_greeting(answer);
    return socket.send(&greeting, sizeof(greeting), give_up);
}

// Receives and ignores the arguments of an operation for which there is no memory.
Status skip(const Socket& socket, uint64_t size) {
    std::array<char, 16 << 10> bytes;
    for (uint64_t left = size; left != 0;) {
        const auto part = static_cast<size_t>(std::min<uint64_t>(left, bytes.size()));
        GRAPE_TRY(socket.receive(bytes.data(), part, wait_forever));
        left -= part;
    }
    return {};
}

// Needs no memory itself.
Status send_out_of_memory(const Socket& socket, bool has_written) {
    const Code code = has_written ? Code::unknown_outcome : Code::nomem;
    const struct {
        MessageHeader header;
        Code code;
        uint32_t unused;
        uint64_t cause, message_bytes;
    } message = {{24, kResult, 0}, code, 0, 0, 0};
    static_assert(sizeof(message) == sizeof(MessageHeader) + 24);
    return socket.send(&message, sizeof(message), give_up);
}

Status send_result(const Socket& socket, const Status& status, bool has_written,
                   Operation* operation) {
    std::optional<Writer> message;
    try {
        message.emplace();
        message->number(status.code());
        message->number(std::bit_cast<uint32_t>(status.cause()));
        message->string(status.message());
        if (status.ok()) operation->write_results(*message);
    } catch (const std::bad_alloc&) {
        return send_out_of_memory(socket, has_written);
    }
    if (message->size() <= kMessageBytesMax) {
        return send_message(socket, kResult, *message, give_up);
    }
    const Status large =
        Status::make_limit("reply: ", message->size(), " bytes are too many for another process ",
                           "(maximum ", kMessageBytesMax, ")");
    return send_result(socket, large, has_written, nullptr);
}

Status read_operation(Reader& in, request::WriteOptions& options, Operation& operation) {
    std::string_view key;
    in.number(options.durability.emplace());
    in.number(options.group_delay_ms);
    in.string(key);
    options.idempotency_key = key;
    operation.read_arguments(in);
    const auto durability = static_cast<int>(*options.durability);
    if (!in.done() || durability < GRAPE_DURABILITY_FULL || durability > GRAPE_DURABILITY_NONE) {
        return Status::make_invalid("socket: damaged operation");
    }
    return request::check_write_options(options);
}

// Tells the client the progress of a backup and returns whether it wants to continue. Waits as long
// as the caller's function runs, as it would in this process.
bool report(const Socket& socket, uint64_t done, uint64_t total) {
    Writer message;
    message.number(done);
    message.number(total);
    MessageHeader answer = {};
    const bool answered = send_message(socket, kProgress, message, give_up).ok() &&
                          socket.receive(&answer, sizeof(answer), wait_forever).ok() &&
                          (answer.kind == kContinue || answer.kind == kCancel);
    // Otherwise a late answer could be taken for the next operation.
    if (!answered) socket.shut_down();
    return answered && answer.kind == kContinue;
}

// Stops an operation whose client has ended sending. Short ones need no system call for that.
class ClientStop final : public index::Interrupt {
  public:
    explicit ClientStop(const Socket& socket) : socket_(socket) {}
    Status check() override {
        constexpr uint64_t kLookEveryUs = 2000;
        const uint64_t now_us = base::Clock::system().monotonic_us();
        if (!has_ended_ && now_us - looked_us_ >= kLookEveryUs) {
            looked_us_ = now_us;
            has_ended_ = socket_.has_ended_sending();
        }
        return has_ended_ ? Status::make_cancelled("the call was cancelled") : Status();
    }

  private:
    const Socket& socket_;
    uint64_t looked_us_ = base::Clock::system().monotonic_us();
    bool has_ended_ = false;
};

}  // namespace

Status Server::start(const base::Path& directory) {
    directory_ = directory;
    GRAPE_ASSIGN(listener_, sockets::listen_in(directory));
    constexpr int kFewDescriptors = 64;
    if (listener_->descriptor() < kFewDescriptors) {
        GRAPE_ASSIGN(spare_, sockets::make_socket());
    }
    return thread_.start("grape-share", [this] { accept_clients(); });
}

void Server::refuse_clients() {
    const MutexLock lock(mutex_);
    closing_ = true;
    for (const Client& client : clients_) {
        if (client.is_idle) client.socket.shut_down();
    }
}

void Server::stop() {
    if (!listener_) return;
    refuse_clients();
    {
        const MutexLock lock(mutex_);
        const auto has_ended = [](const Client& client) { return client.has_ended; };
        while (!std::all_of(clients_.begin(), clients_.end(), has_ended)) changed_.wait(mutex_);
    }
    // Until here, the thread has answered new clients that the database is being closed.
    listener_->shut_down();
    thread_.join();
    join_ended_clients();
    sockets::remove_socket(directory_);
    listener_.reset();
}

void Server::accept_clients() {
    bool is_open = true;
    while (is_open) {
        static_cast<void>(base::catch_nomem([&] {
            is_open = accept_next();
            return Status();
        }));
    }
}

// Most databases never have a client, so in a process with many files the spare is taken late.
Result<Socket> Server::accept_socket() {
    sockets::wait_for_client(*listener_);
    if (!spare_) {
        Result<Socket> spare = sockets::make_socket();
        if (spare.ok()) spare_ = std::move(*spare);
    }
    Result<Socket> socket = sockets::accept_from(*listener_);
    if (socket.ok() || !spare_) return socket;
    spare_.reset();
    return sockets::accept_from(*listener_);
}

bool Server::accept_next() {
    Result<Socket> socket = accept_socket();
    join_ended_clients();
    if (!socket.ok()) {
        // stop() has shut down the socket, or other threads have taken the last descriptor. Then
        // clients wait.
        const MutexLock lock(mutex_);
        if (!closing_) changed_.wait_for(mutex_, std::chrono::milliseconds(100));
        return !closing_;
    }
    if (!socket->check_user(directory_).ok()) return true;
    socket->set_timeouts(kPatienceMs, kPatienceMs);
    const Answer answer = add_client(*socket);
    // If the client has gone away, there is nothing to do.
    if (answer != Answer::ready) static_cast<void>(send_greeting(*socket, answer));
    return true;
}

Answer Server::add_client(Socket& socket) {
    const MutexLock lock(mutex_);
    if (closing_) return Answer::closing;
    if (clients_.size() >= kConnectionsMax && !end_idle_client()) return Answer::full;
    // The last free descriptor is for answers: without one, this process would seem to be stopped.
    if (!sockets::make_socket().ok()) return Answer::full;
    Client& client = clients_.emplace_back(std::move(socket));
    if (client.thread.start("grape-client", [this, &client] { serve(client); }).ok()) {
        return Answer::ready;
    }
    socket = std::move(client.socket);
    clients_.pop_back();
    return Answer::full;
}

void Server::join_ended_clients() {
    std::list<Client> ended;
    {
        const MutexLock lock(mutex_);
        for (auto at = clients_.begin(); at != clients_.end();) {
            const auto next = std::next(at);
            if (at->has_ended) ended.splice(ended.end(), clients_, at);
            at = next;
        }
    }
    for (Client& client : ended) client.thread.join();
}

bool Server::end_idle_client() {
    const auto found = std::find_if(clients_.begin(), clients_.end(),
                                    [](const Client& client) { return client.is_idle; });
    if (found == clients_.end()) return false;
    found->is_idle = false;
    found->socket.shut_down();
    return true;
}

bool Server::set_idle(Client& client, bool is_idle) {
    const MutexLock lock(mutex_);
    if (closing_ || client.is_idle == is_idle) return false;
    client.is_idle = is_idle;
    return true;
}

void Server::serve(Client& client) {
    static_cast<void>(base::catch_nomem([&]() -> Status {
        GRAPE_TRY(welcome(client.socket));
        while (true) GRAPE_TRY(serve_next(client));
    }));
    const MutexLock lock(mutex_);
    client.socket.shut_down();
    client.has_ended = true;
    changed_.notify_all();
}

Status Server::welcome(const Socket& socket) const {
    Greeting greeting;
    GRAPE_TRY(socket.receive(&greeting, sizeof(greeting), give_up));
    if (!is_greeting(greeting)) return Status::make_invalid("socket: not a Grape client");
    GRAPE_TRY(send_greeting(socket, Answer::ready));
    if (!is_same_version(greeting)) return Status::make_unsupported("socket: another version");
    socket.set_timeouts(0, kPatienceMs);
    return {};
}

// Every operation gets a reply, even if its arguments are damaged or memory has run out. A client
// that gets none assumes that this process has ended, and repeats the operation.
Status Server::serve_next(Client& client) {
    const Socket& socket = client.socket;
    MessageHeader header;
    GRAPE_TRY(socket.receive(&header, sizeof(header), wait_forever));
    if (header.bytes > kMessageBytesMax) return Status::make_invalid("socket: message too large");
    base::MemoryHold memory = database_.hold_memory();
    std::unique_ptr<Operation> operation;
    std::optional<Body> body;
    const Status refused = base::catch_nomem([&]() -> Status {
        operation = make_operation_(header.kind);
        if (operation == nullptr) return {};
        GRAPE_TRY(memory.grow(header.bytes, "request"));
        body.emplace(header.bytes);
        return {};
    });
    if (!refused.ok()) {
        GRAPE_TRY(skip(socket, header.bytes));
        return send_result(socket, refused, false, nullptr);
    }
    if (operation == nullptr) return Status::make_invalid("socket: not an operation");
    GRAPE_TRY(body->receive(socket, wait_forever));
    if (!set_idle(client, false)) return Status::make_closed("socket: the connection must end");
    GRAPE_TRY(run(socket, *operation, body->reader()));
    if (!set_idle(client, true)) return Status::make_closed("socket: the connection must end");
    return {};
}

Status Server::run(const Socket& socket, Operation& operation, Reader arguments) {
    bool has_written = false;
    Status status;
    try {
        request::WriteOptions options;
        status = read_operation(arguments, options, operation);
        if (status.ok()) {
            ClientStop stop(socket);
            const auto progress = [&](uint64_t done, uint64_t total) {
                return report(socket, done, total);
            };
            LocalRunner runner(database_, LocalRunner::Caller::guest, std::move(options), progress,
                               &stop);
            status = runner.run(operation);
            has_written = runner.has_written();
            // Without a reply, the client repeats the read on the next owner.
            if (runner.was_stopped()) return Status::make_closed("socket: the connection must end");
        }
    } catch (const std::bad_alloc&) {
        status = base::out_of_memory();
    } catch (const std::exception& exception) {
        status = Status::make_internal(exception.what());
    }
    return send_result(socket, status, has_written, &operation);
}

}  // namespace grape::capi::shared
