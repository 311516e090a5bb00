#include "core/engine/transaction/transaction_points.h"

#include "core/engine/snapshot/vector_input.h"
#include "core/engine/transaction/read_set.h"

namespace grape::engine::transaction {

using base::Result;

namespace {

constexpr uint64_t kIdBytes = 64;  // estimated size of an id in a selection and in the read set

std::vector<request::PointInput>* inputs_of(request::PointOperation& operation) {
    if (auto* upsert = std::get_if<request::UpsertPoints>(&operation)) return &upsert->points;
    if (auto* update = std::get_if<request::UpdateVectors>(&operation)) return &update->points;
    return nullptr;
}

uint64_t input_bytes(const std::vector<request::PointInput>& points) {
    uint64_t bytes = 0;
    for (const request::PointInput& point : points) {
        bytes += 2 * kIdBytes + point.payload.size();
        for (const request::NamedVector& each : point.vectors) {
            bytes += kIdBytes + snapshot::memory_bytes(each.data);
        }
    }
    return bytes;
}

uint64_t filter_bytes(const request::FilterPtr& filter) {
    return filter == nullptr ? 0 : kIdBytes * filter_values(*filter);
}

template <typename Operation>
Result<uint64_t> operation_bytes(const Operation& o) {
    if constexpr (requires { o.selection; }) {
        uint64_t bytes = kIdBytes * (1 + o.selection.ids.size()) + filter_bytes(o.selection.filter);
        if constexpr (requires { o.keys; }) bytes += kIdBytes * o.keys.size();
        if constexpr (requires { o.payload; }) {
            GRAPE_ASSIGN(const std::string encoded, payload::encode_payload(o.payload, "payload"));
            bytes += encoded.size();
        }
        return bytes;
    } else {
        return input_bytes(o.points) + filter_bytes(o.update_filter);
    }
}

}  // namespace

request::PointOperation own_operation(const write::OperationRef& operation) {
    request::PointOperation out =
        std::visit([](const auto* o) { return request::PointOperation(*o); }, operation);
    std::vector<request::PointInput>* points = inputs_of(out);
    if (points == nullptr) return out;
    snapshot::VectorReader reader;
    for (request::PointInput& point : *points) {
        for (request::NamedVector& each : point.vectors) {
            auto* const data = std::get_if<request::VectorData>(&each.data);
            if (data == nullptr || data->owned != nullptr) continue;
            const std::span<const float> values = reader.floats(*data);
            data->owned = std::make_shared<const std::vector<float>>(values.begin(), values.end());
            data->data = data->owned->data();
            data->type = vector::Datatype::f32;
        }
    }
    return out;
}

Result<uint64_t> buffered_bytes(const write::OperationRef& operation) {
    return std::visit([](const auto* o) { return operation_bytes(*o); }, operation);
}

void drop_conditions(request::PointOperation& operation) {
    const auto drop = [](auto& each) {
        if constexpr (requires { each.selection; }) {
            each.selection.if_version.reset();
        } else {
            for (request::PointInput& point : each.points) point.if_version.reset();
        }
    };
    std::visit(drop, operation);
}

}  // namespace grape::engine::transaction
