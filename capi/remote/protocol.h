// The messages between a handle with a URL and its server. They wrap the arguments and results of
// operations (capi/shared/operation.h); docs/formats/url_calls.md has the layout.
//
// Invariant: clients and servers differ in version, so no released layout or number ever changes.
// Thread-safe: no shared state.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "capi/shared/wire.h"
#include "core/base/status.h"
#include "core/request/request.h"

namespace grape::capi::remote {

// The path of a call is this, followed by the name of a request or by one of the next names.
inline constexpr std::string_view kCallPath = "/grape/v1/";
inline constexpr std::string_view kHello = "hello", kGoodbye = "goodbye", kBackUp = "backup",
                                  kRest = "rest", kRestWrite = "rest_write", kHealth = "health";

// Whether a route of REST goes to kRestWrite instead of kRest. A server has other threads for
// these.
constexpr bool is_for_writes(request::Permission needed) {
    return needed > request::Permission::read && needed != request::Permission::read_all;
}

// A server ends the transactions of a client that has not said hello for this time.
inline constexpr uint64_t kLeaseMs = 10'000;

// The kinds of messages in a response.
enum Part : uint32_t { kOutcome = 0x20001, kFilePart = 0x20002 };

// Precedes the arguments.
struct Envelope {
    static constexpr uint64_t read_only = 1, known_flags = read_only;

    uint64_t client = 0;  // random, for each handle
    uint64_t call = 0;    // counts its calls; all attempts of a call have the same
    uint64_t flags = 0;   // a server refuses those that it does not know
    request::Durability durability = request::Durability::full;
    uint32_t group_delay_ms = 0;

    void pass(auto& wire) {
        wire.number(client);
        wire.number(call);
        wire.number(flags);
        wire.number(durability);
        wire.number(group_delay_ms);
    }
};

// Precedes the results, which only a success has.
struct Outcome {
    base::Status status = {};
    bool may_repeat = false;        // the failure can pass soon, or another node may not have it
    bool has_transactions = false;  // of this client, so that it must go on saying hello

    void pass(shared::Writer& out) const;
    void pass(shared::Reader& in);
};

// The next bytes of a file of a backup. The parts of a file follow each other.
struct FilePart {
    uint64_t points_done = 0, points_total = 0;
    std::string_view name = {}, bytes = {};  // such as "files/000017.vec"

    void pass(auto& wire) {
        wire.number(points_done);
        wire.number(points_total);
        wire.string(name);
        wire.string(bytes);
    }
};

// Returns the whole message, with its header.
std::string finish_message(shared::Writer& message, uint32_t kind);

struct Received {
    uint32_t kind;
    shared::Reader content;
};
// Removes the first message from `bytes`, which must be aligned to 8 bytes. Returns nothing if it
// is not complete.
std::optional<Received> take_message(std::string_view& bytes);

}  // namespace grape::capi::remote
