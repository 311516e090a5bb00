// Decodes a FlatBuffers Request (schema/request.fbs). Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/memory_budget.h"
#include "core/base/result.h"
#include "core/request/request.h"

namespace grape::request::decode {

// The bytes of a message, aligned to 8 bytes as FlatBuffers requires.
class AlignedMessage {
  public:
    // Copies the message if it is not aligned or if `must_copy` is set. Otherwise the message must
    // outlive this object. Returns Code::limit if it is larger than limits::message_bytes_max.
    base::Status set(std::string_view message, bool must_copy = false);
    std::span<const uint8_t> bytes() const { return bytes_; }

  private:
    std::vector<uint64_t> copy_;
    std::span<const uint8_t> bytes_;
};

// Vectors in the result point into the message and the blobs, which must outlive it.
base::Result<Request> decode_request_flatbuffers(std::span<const uint8_t> message,
                                                 std::span<const RequestBlob> blobs,
                                                 base::MemoryHold* memory = nullptr);
// Decodes into a new Request, which saves moving it.
base::Status decode_request_flatbuffers(std::span<const uint8_t> message,
                                        std::span<const RequestBlob> blobs,
                                        base::MemoryHold* memory, Request& out);

}  // namespace grape::request::decode
