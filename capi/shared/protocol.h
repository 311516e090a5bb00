// The messages between the process that has a database open (the owner) and the others (clients).
//
// A client connects to the socket in the directory. Both sides send a Greeting of 32 bytes, whose
// layout never changes, so that different versions can recognise each other. Then the client sends
// one operation at a time, and the owner replies to each:
//
//   client: kind = Operation::number(); write options, arguments
//   owner:  kind = kProgress, any number of times; the client answers with kContinue or kCancel
//   owner:  kind = kResult; status, results
//
// Both sides end the connection after any other message. A client stops its operation by shutting
// down its sending side.
//
// Everything else is the same as in memory (wire.h): both sides run the same version on the same
// machine. Thread-safe: no shared state.
#pragma once

#include <memory>
#include <string>

#include "capi/shared/wire.h"
#include "core/base/system/sockets/socket.h"

namespace grape::capi::shared {

namespace sockets = base::system::sockets;
using sockets::Socket;
using sockets::Waiting;

// How long a process may take to answer before it counts as stopped.
inline constexpr uint32_t kPatienceMs = 5'000;
// Larger requests and replies are refused, so that a damaged size cannot allocate all memory.
inline constexpr uint64_t kMessageBytesMax = (sizeof(void*) == 8 ? uint64_t{4} : 1) << 30;

// Never equal to the number of an operation, so that neither can be taken for the other.
enum Kind : uint32_t { kResult = 0x10001, kProgress, kContinue, kCancel };

// What the owner answers to a client's greeting. Clients send `hello`.
enum class Answer : uint32_t {
    hello = 0,
    ready = 1,
    full = 2,     // too many connections, or no free descriptor
    closing = 3,  // running operations are being finished
};

struct Greeting {
    char magic[8];
    uint32_t protocol;
    Answer answer;
    char version[16];  // of the library; ends with a zero byte
};
static_assert(sizeof(Greeting) == 32);

Greeting make_greeting(Answer answer);
// Whether the greeting comes from a Grape library, and from the same version.
bool is_greeting(const Greeting& greeting);
bool is_same_version(const Greeting& greeting);

base::Status send_message(const Socket& socket, uint32_t kind, Writer& message,
                          const Waiting& waiting);

// The part of a message after its header, aligned to 8 bytes. The memory is not initialised, so the
// system provides it only for bytes that have arrived. Throws std::bad_alloc.
class Body {
  public:
    // `size` must not be greater than kMessageBytesMax.
    explicit Body(uint64_t size)
        : words_(new uint64_t[static_cast<size_t>((size + 7) / 8)]),
          size_(static_cast<size_t>(size)) {}
    base::Status receive(const Socket& socket, const Waiting& waiting) {
        return socket.receive(words_.get(), size_, waiting);
    }
    Reader reader() const { return Reader({reinterpret_cast<const char*>(words_.get()), size_}); }

  private:
    std::unique_ptr<uint64_t[]> words_;
    size_t size_;
};

}  // namespace grape::capi::shared
