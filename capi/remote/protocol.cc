#include "capi/remote/protocol.h"

#include <bit>
#include <cstring>

#include "core/base/check.h"

namespace grape::capi::remote {

static_assert(std::endian::native == std::endian::little, "Writer and Reader copy numbers");

void Outcome::pass(shared::Writer& out) const {
    const base::Cause cause = status.cause();
    out.number(status.code());
    out.number(cause.detail);
    out.number(cause.reason);
    out.number(cause.field_bytes);
    out.string(status.message());
    out.number(may_repeat);
    out.number(has_transactions);
}

void Outcome::pass(shared::Reader& in) {
    base::Code code = base::Code::ok;
    base::Cause cause;
    std::string_view message;
    in.number(code);
    in.number(cause.detail);
    in.number(cause.reason);
    in.number(cause.field_bytes);
    in.string(message);
    in.number(may_repeat);
    in.number(has_transactions);
    if (code > base::Code::ok || cause.field_bytes > message.size()) in.fail();
    if (code != base::Code::ok && in.ok())
        status = base::Status(code, std::string(message)).with_cause(cause);
}

std::string finish_message(shared::Writer& message, uint32_t kind) {
    message.set_header(kind);
    std::string out;
    out.reserve(static_cast<size_t>(sizeof(shared::MessageHeader) + message.size()));
    static_cast<void>(message.for_each([&out](const char* data, size_t size) {
        out.append(data, size);
        return base::Status();
    }));
    return out;
}

std::optional<Received> take_message(std::string_view& bytes) {
    shared::MessageHeader header;
    if (bytes.size() < sizeof(header)) return std::nullopt;
    GRAPE_DCHECK(reinterpret_cast<uintptr_t>(bytes.data()) % 8 == 0);
    std::memcpy(&header, bytes.data(), sizeof(header));
    if (header.bytes > bytes.size() - sizeof(header) || header.bytes % 8 != 0) return std::nullopt;
    const std::string_view content =
        bytes.substr(sizeof(header), static_cast<size_t>(header.bytes));
    bytes.remove_prefix(sizeof(header) + content.size());
    return Received{header.kind, shared::Reader(content)};
}

}  // namespace grape::capi::remote
