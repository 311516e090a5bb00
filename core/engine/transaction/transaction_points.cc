#include "core/engine/transaction/transaction_points.h"

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/engine/snapshot/vector_input.h"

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

struct Bytes {
    Result<uint64_t> operator()(const request::UpsertPoints* o) const {
        return input_bytes(o->points) + filter_bytes(o->update_filter);
    }
    Result<uint64_t> operator()(const request::UpdateVectors* o) const {
        return input_bytes(o->points) + filter_bytes(o->update_filter);
    }
    Result<uint64_t> operator()(const request::SetPayload* o) const {
        return with_payload(o->selection, o->payload);
    }
    Result<uint64_t> operator()(const request::OverwritePayload* o) const {
        return with_payload(o->selection, o->payload);
    }
    Result<uint64_t> operator()(const request::DeletePayload* o) const {
        return selected(o->selection) + kIdBytes * o->keys.size();
    }
    template <typename Other>
    Result<uint64_t> operator()(const Other* o) const {
        return selected(o->selection);
    }

    static uint64_t filter_bytes(const request::FilterPtr& filter) {
        return filter == nullptr ? 0 : kIdBytes * filter_values(*filter);
    }
    static uint64_t selected(const request::PointSelection& selection) {
        return kIdBytes * (1 + selection.ids.size()) + filter_bytes(selection.filter);
    }
    static Result<uint64_t> with_payload(const request::PointSelection& selection,
                                         const base::JsonValue& payload) {
        GRAPE_ASSIGN(const std::string encoded, payload::encode_payload(payload, "payload"));
        return selected(selection) + encoded.size();
    }
};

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
    return std::visit(Bytes(), operation);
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

OpenPoints points_of_staged(commit::StagedCommit& staged) {
    return [&staged](const snapshot::Collection& collection)
               -> Result<std::unique_ptr<const query::ShardSource>> {
        GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(collection.name()));
        GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> state, found->shard->get());
        return std::unique_ptr<const query::ShardSource>(
            new snapshot::ShardSnapshot(staged.source(*found->collection, *state)));
    };
}

}  // namespace grape::engine::transaction
