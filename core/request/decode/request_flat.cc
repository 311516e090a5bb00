#include "core/request/decode/request_flat.h"

#include <cstring>

#include "core/request/decode/field_rules.h"
#include "core/request/decode/flat_message.h"
#include "core/request/decode/message_fields.h"
#include "core/request/validate.h"
#include "schema/request_generated.h"

namespace grape::request::decode {

using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

constexpr uint32_t kDepthMax = 16;  // the schema nests 8 tables
constexpr size_t kSizeMin = 16;     // root offset, identifier, an empty table and its vtable

// How many bytes of text a message may gain by using one text in several places.
constexpr uint64_t kSharedTextMax = 16u << 20;

Result<WriteOptions> read_write_options(const fb::WriteOptions* in) {
    WriteOptions out;
    if (in == nullptr) return out;
    const FieldPath root;
    const auto durability = static_cast<uint8_t>(in->durability());
    if (in->durability() > fb::Durability::NONE) {
        return unknown_kind(durability, FieldPath(root, "durability"));
    }
    if (durability != 0) out.durability = static_cast<Durability>(durability);
    out.group_delay_ms = in->group_delay_ms();
    out.idempotency_key = FlatField::text_of(in->idempotency_key());
    if (out.group_delay_ms != 0 && out.durability != Durability::group) {
        return Status::make_invalid("group_delay_ms: only allowed with the durability GROUP");
    }
    GRAPE_TRY(check_write_options(out));
    return out;
}

Result<const fb::Request*> verified(std::span<const uint8_t> message) {
    if (message.size() < kSizeMin || !fb::RequestBufferHasIdentifier(message.data())) {
        return Status::make_invalid("request: not a FlatBuffers message with identifier ",
                                    fb::RequestIdentifier());
    }
    flatbuffers::Verifier::Options options;
    options.max_depth = kDepthMax;
    options.max_tables = static_cast<flatbuffers::uoffset_t>(message.size() / 4 + 16);
    flatbuffers::Verifier verifier(message.data(), message.size(), options);
    if (!fb::VerifyRequestBuffer(verifier)) {
        return Status::make_invalid("request: the FlatBuffers message is malformed");
    }
    return fb::GetRequest(message.data());
}

}  // namespace

Status AlignedMessage::set(std::string_view message, bool must_copy) {
    GRAPE_TRY(check_count(message.size(), limits::message_bytes_max, "request_bytes"));
    const auto* first = reinterpret_cast<const uint8_t*>(message.data());
    if (must_copy || reinterpret_cast<uintptr_t>(first) % alignof(uint64_t) != 0) {
        copy_.resize(message.size() / sizeof(uint64_t) + 1);
        std::memcpy(copy_.data(), first, message.size());
        first = reinterpret_cast<const uint8_t*>(copy_.data());
    }
    bytes_ = {first, message.size()};
    return {};
}

Result<Request> decode_request_flatbuffers(std::span<const uint8_t> message,
                                           std::span<const RequestBlob> blobs,
                                           base::MemoryHold* memory) {
    Request out;
    GRAPE_TRY(decode_request_flatbuffers(message, blobs, memory, out));
    return out;
}

Status decode_request_flatbuffers(std::span<const uint8_t> message,
                                  std::span<const RequestBlob> blobs, base::MemoryHold* memory,
                                  Request& out) {
    GRAPE_ASSIGN(const fb::Request* in, verified(message));
    const std::span<const Alternative> operations = alternatives_of<RequestBody>();
    const auto kind = static_cast<size_t>(in->body_type());
    const FieldPath root;
    if (kind == 0 || kind > operations.size()) return unknown_kind(kind, FieldPath(root, "body"));
    const Alternative& operation = operations[kind - 1];
    Context context{.blobs = blobs, .memory = memory};
    context.text_left = context.text_max = message.size() + kSharedTextMax;
    GRAPE_ASSIGN(out.write, read_write_options(in->write()));
    GRAPE_TRY(read_table(static_cast<const flatbuffers::Table*>(in->body()), root, operation.type(),
                         context, operation.emplace(&out.body)));
    GRAPE_TRY(check_writes(operation, out.write));
    out.timeout_s = in->timeout();
    out.transaction = in->transaction().value_or(0);
    return check_transaction(out, in->transaction().has_value());
}

}  // namespace grape::request::decode
