// Decodes arbitrary bytes as a FlatBuffers request with two blobs. Invalid input must return a
// Status with a message. The vectors of a valid request must lie within the message or the blobs.
#include <algorithm>
#include <span>
#include <string_view>
#include <variant>

#include "core/request/decode/request_flat.h"
#include "core/request/for_each_example.h"
#include "fuzz/target.h"

namespace {

using grape::request::RequestBlob;

float touch(const grape::request::VectorData& vector) {
    float sum = 0;
    const auto* bytes = static_cast<const uint8_t*>(vector.data);
    const size_t size = std::max<size_t>(vector.vectors, 1) * vector.dim *
                        grape::vector::element_bytes(vector.type);
    for (size_t i = 0; i < size; i++) sum += bytes[i];
    return sum;
}

template <typename Input>
float touch_any(const Input& input) {
    const auto* vector = std::get_if<grape::request::VectorData>(&input);
    return vector == nullptr ? 0 : touch(*vector);
}

// Reads every byte of every vector, so that AddressSanitizer detects a vector out of bounds.
struct Toucher {
    float operator()(const grape::request::UpsertPoints& upsert) const {
        float sum = 0;
        for (const auto& point : upsert.points) {
            for (const auto& vector : point.vectors) sum += touch_any(vector.data);
        }
        return sum;
    }
    float operator()(const grape::request::QueryPoints& query) const {
        float sum = 0;
        grape::request::for_each_example(
            query, [&sum](const grape::request::Example& example) { sum += touch_any(example); });
        return sum;
    }
    template <typename Other>
    float operator()(const Other&) const {
        return 0;
    }
};

}  // namespace

GRAPE_FUZZ_TARGET(flatbuffers_request)(const uint8_t* data, size_t size) {
    static const float vectors[6] = {1, 2, 3, 4, 5, 6};
    static const uint64_t ids[2] = {7, 8};
    const RequestBlob blobs[2] = {{ids, grape::request::BlobType::u64, 2, 1, 8},
                                  {vectors, grape::request::BlobType::f32, 2, 3, 12}};
    grape::request::decode::AlignedMessage message;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    if (!message.set(bytes).ok()) return 0;
    const auto request = grape::request::decode::decode_request_flatbuffers(message.bytes(), blobs);
    if (!request.ok()) {
        fuzz_check(!request.status().message().empty());
        fuzz_check(request.status().code() != grape::base::Code::internal);
        return 0;
    }
    const float sum = std::visit(Toucher{}, request->body);
    fuzz_check(sum >= 0);
    return 0;
}
