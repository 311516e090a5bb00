// Decodes arbitrary bytes as a JSON request with three blobs. Invalid input must return a Status
// with a message. The vectors of a valid request must lie within the blobs or be owned by the
// request.
#include <array>
#include <string_view>
#include <variant>
#include <vector>

#include "core/request/decode/request_json.h"
#include "core/request/for_each_example.h"
#include "fuzz/target.h"

namespace {

using grape::request::BlobType;
using grape::request::NamedVector;
using grape::request::PointInput;
using grape::request::QueryPoints;
using grape::request::RequestBlob;
using grape::request::UpdateVectors;
using grape::request::UpsertPoints;
using grape::request::VectorData;

constexpr std::array<float, 12> kVectors = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
constexpr std::array<uint64_t, 3> kIds = {1, 2, 3};
constexpr std::array<uint8_t, 10> kBytes = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};

// Reads the first and the last byte, so that AddressSanitizer detects a vector out of bounds.
void read_through(const VectorData& vector) {
    const size_t bytes = std::max<size_t>(vector.vectors, 1) * vector.dim *
                         grape::vector::element_bytes(vector.type);
    fuzz_check(bytes > 0);
    const auto* first = static_cast<const volatile uint8_t*>(vector.data);
    fuzz_check(first[0] + first[bytes - 1] >= 0);
}

void read_through(const std::vector<PointInput>& points) {
    for (const PointInput& point : points) {
        fuzz_check(point.id.kind() != grape::payload::IdKind::none);
        for (const NamedVector& vector : point.vectors) {
            if (const auto* data = std::get_if<VectorData>(&vector.data)) read_through(*data);
        }
        if (!point.payload.empty()) {
            fuzz_check(grape::payload::validate_payload(point.payload).ok());
        }
    }
}

}  // namespace

GRAPE_FUZZ_TARGET(json_request)(const uint8_t* data, size_t size) {
    const RequestBlob blobs[] = {
        {kVectors.data(), BlobType::f32, 3, 4, 16},
        {kIds.data(), BlobType::u64, 3, 1, 8},
        {kBytes.data(), BlobType::u8, 2, 2, 5},
    };
    const auto request = grape::request::decode::decode_request_json(
        {reinterpret_cast<const char*>(data), size}, blobs);
    if (!request.ok()) {
        fuzz_check(!request.status().message().empty());
        return 0;
    }
    if (const auto* upsert = std::get_if<UpsertPoints>(&request->body))
        read_through(upsert->points);
    if (const auto* update = std::get_if<UpdateVectors>(&request->body))
        read_through(update->points);
    if (const auto* query = std::get_if<QueryPoints>(&request->body)) {
        grape::request::for_each_example(*query, [](const grape::request::Example& example) {
            if (const auto* vector = std::get_if<VectorData>(&example)) read_through(*vector);
        });
    }
    return 0;
}
