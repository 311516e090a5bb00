#include "capi/shared/connection.h"
#include <bit>

namespace grape::capi::shared {
namespace {

using base::Code;
using base::Result;
using base::Status;

// Sends the greeting and returns the owner's.
Result<Greeting> greet(const Socket& socket, const base::Path& directory) {
    const Waiting give_up = [&] {
        return Status::make_busy(directory, ": in use by process ", socket.process(),
                                 ", which does not answer; is it stopped?");
    };
    socket.set_timeouts(kPatienceMs, kPatienceMs);
    Greeting greeting = make_greeting(Answer::hello);
    // If the owner refuses the connection at once, sending fails, but its answer can be read.
    const Status sent = socket.send(&greeting, sizeof(greeting), give_up);
    if (!sent.ok() && sent.code() != Code::closed) return sent;
    GRAPE_TRY(socket.receive(&greeting, sizeof(greeting), give_up));
    if (is_greeting(greeting)) return greeting;
    return Status::make_busy(directory, ": process ", socket.process(),
                             " answers at the socket, but it is not a Grape database");
}

// Returns an error if the owner is stopped. Its thread for new connections answers even while a
// long operation runs. Other failures, such as a missing file or descriptor, say nothing about the
// owner: if it ends, so does the connection with the operation.
Status check_alive(const base::Path& directory) {
    const Result<Socket> socket = sockets::connect_in(directory);
    const Status answer = socket.ok() ? greet(*socket, directory).status() : socket.status();
    return answer.code() == Code::busy ? answer : Status();
}

}  // namespace

Result<Connection> Connection::open(const base::Path& directory) {
    GRAPE_ASSIGN(Socket socket, sockets::connect_in(directory));
    GRAPE_ASSIGN(const Greeting greeting, greet(socket, directory));
    if (!is_same_version(greeting)) {
        return Status::make_unsupported(directory, ": process ", socket.process(),
                                        " has it open with Grape ", greeting.version,
                                        ", and this process uses another version");
    }
    if (greeting.answer == Answer::closing) {
        return Status::make_cancelled(directory, ": process ", socket.process(), " is closing it");
    }
    if (greeting.answer == Answer::full) {
        return Status::make_busy(directory, ": process ", socket.process(),
                                 " has too many connections; try again later");
    }
    // From here on, operations have no time limit. The timeout only sets how often the client
    // checks whether to go on waiting.
    constexpr auto kCheckAfterMs = static_cast<uint32_t>(index::kStopCheckTime.count());
    socket.set_timeouts(kCheckAfterMs, kCheckAfterMs);
    return Connection(std::move(socket), directory);
}

// The owner stops an operation when its client ends sending, also by closing the connection.
Status Connection::pass_on(const Operation& operation, const Waiting& stop) {
    if (!stopped_.ok() || operation.has_progress()) return {};
    stopped_ = stop();
    if (stopped_.ok() || state_ == State::sending || operation.can_be_left()) return stopped_;
    socket_.end_sending();
    return {};
}

Status Connection::run(Operation& operation, const request::WriteOptions& options,
                       const Waiting& stop) {
    Writer message;
    message.number(options.durability.value_or(request::Durability::full));
    message.number(options.group_delay_ms);
    message.string(options.idempotency_key);
    operation.write_arguments(message);
    if (message.size() > kMessageBytesMax) {
        return Status::make_limit("request: ", message.size(),
                                  " bytes are too many for another process (maximum ",
                                  kMessageBytesMax, "); split it");
    }
    int waits = 0;
    const Waiting waiting = [&]() -> Status {
        constexpr auto kWaitsPerCheck = std::chrono::seconds(2) / index::kStopCheckTime;
        GRAPE_TRY(pass_on(operation, stop));
        return ++waits % kWaitsPerCheck == 0 ? check_alive(directory_) : Status();
    };
    state_ = State::sending;
    GRAPE_TRY(send_message(socket_, operation.number(), message, waiting));
    state_ = State::waiting;
    const Status status = receive_reply(operation, waiting, stop);
    return status.code() == Code::cancelled && !stopped_.ok() ? stopped_ : status;
}

Status Connection::receive_reply(Operation& operation, const Waiting& waiting,
                                 const Waiting& stop) {
    while (true) {
        MessageHeader header;
        GRAPE_TRY(socket_.receive(&header, sizeof(header), waiting));
        if (header.bytes > kMessageBytesMax) return Status::make_internal("reply: too large");
        if (header.kind == kResult) return receive_result(operation, header, waiting);
        if (header.kind != kProgress) return Status::make_internal("reply: damaged");
        GRAPE_TRY(report_progress(operation, header, waiting, stop));
    }
}

Status Connection::report_progress(Operation& operation, const MessageHeader& header,
                                   const Waiting& waiting, const Waiting& stop) {
    Body body(header.bytes);
    GRAPE_TRY(body.receive(socket_, waiting));
    Reader reader = body.reader();
    uint64_t done = 0, total = 0;
    reader.number(done);
    reader.number(total);
    Writer answer;
    return send_message(socket_, stop().ok() && operation.report(done, total) ? kContinue : kCancel,
                        answer, waiting);
}

Status Connection::receive_result(Operation& operation, const MessageHeader& header,
                                  const Waiting& waiting) {
    Body body(header.bytes);
    GRAPE_TRY(body.receive(socket_, waiting));
    Reader reader = body.reader();
    Code code = Code::ok;
    uint32_t cause = 0;
    std::string_view message;
    reader.number(code);
    reader.number(cause);
    reader.string(message);
    if (code == Code::ok) operation.read_results(reader);
    if (!reader.done()) return Status::make_internal("reply: damaged");
    Status status;
    if (code != Code::ok)
        status = Status(code, std::string(message)).with_cause(std::bit_cast<base::Cause>(cause));
    state_ = State::idle;  // last, because memory may run out before
    return status;
}

}  // namespace grape::capi::shared
