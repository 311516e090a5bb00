#include "core/engine/read/shard_reader.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"
#include "core/vector/convert.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

// Estimates the memory for a point in the reply struct and in its encoded form, where a float takes
// about 12 bytes of JSON.
uint64_t bytes_of(const reply::ReplyPoint& point) {
    constexpr uint64_t kFloatBytes = sizeof(float) + 12;
    uint64_t bytes = sizeof(reply::ScoredPoint) + 64;
    if (point.payload) bytes += 3 * point.payload->size();
    if (!point.vectors) return bytes;
    for (const reply::ReplyVector& each : *point.vectors) {
        bytes +=
            sizeof(reply::ReplyVector) + (each.values.size() + each.indices.size()) * kFloatBytes;
    }
    return bytes;
}

snapshot::ShardSnapshot open_shard(const snapshot::Services& services, const ReadView& view,
                                   const snapshot::Collection& collection,
                                   const snapshot::ShardState& state) {
    const snapshot::KeyOverlay* const own_keys = view.pinned.own_keys();
    if (own_keys == nullptr) return {services, collection, state, view.stop};
    return {services, collection, state, *own_keys, view.stop};
}

}  // namespace

Status check_reply_bytes(const snapshot::Services& services, uint64_t bytes) {
    if (bytes <= services.sizes.reply_bytes_max) return {};
    return Status::make_limit("reply: too large (maximum ", services.sizes.reply_bytes_max,
                              " bytes); request fewer points");
}

const query::FieldIndex* find_own_index(const ShardReader& reader, const payload::JsonPath& path,
                                        std::initializer_list<index::field::FieldKind> kinds) {
    const query::FieldIndex* field = reader.shard().field(path);
    const snapshot::Collection::Field* schema = reader.collection().find_field(path);
    const bool usable = field != nullptr && schema != nullptr && !schema->schema.automatic &&
                        std::find(kinds.begin(), kinds.end(), field->type.kind) != kinds.end();
    return usable ? field : nullptr;
}

Result<std::unique_ptr<ShardReader>> ShardReader::open(const snapshot::Services& services,
                                                       const ReadView& view,
                                                       const std::string& name) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, view.pinned.find(name));
    // The snapshot keeps a loaded shard, so references to it stay valid.
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> state, found->shard->get());
    return std::unique_ptr<ShardReader>(
        new ShardReader(services, view, *found->collection, *state));
}

ShardReader::ShardReader(const snapshot::Services& services, const ReadView& view,
                         const snapshot::Collection& collection, const snapshot::ShardState& state)
    : services_(services), shard_(open_shard(services, view, collection, state)) {
    if (!services.memory_is_limited()) return;
    memory_ =
        std::make_shared<base::MemoryHold>(services.request_memory, services.request_bytes_max);
}

Result<std::unique_ptr<query::RowFilter>> ShardReader::filter(
    const request::FilterPtr& filter) const {
    if (filter == nullptr || filter->empty()) return std::unique_ptr<query::RowFilter>();
    return query::RowFilter::make(*filter, shard_);
}

Status ShardReader::check(const request::WithVectors& with_vectors) const {
    for (const std::string& name : with_vectors.names) {
        GRAPE_TRY(collection().require_vector(name, "with_vector").status());
    }
    return {};
}

Result<std::string> ShardReader::selected_payload(uint32_t row,
                                                  const request::WithPayload& with_payload) const {
    GRAPE_ASSIGN(std::string whole, shard_.payload(row));
    if (with_payload.kind == request::WithPayload::Kind::all) return whole;
    const payload::PayloadView view(whole);
    const bool include = with_payload.kind == request::WithPayload::Kind::include;
    return payload::encode_payload_value(payload::select_payload(
        view, include ? with_payload.paths : std::vector<payload::JsonPath>(),
        include ? std::vector<payload::JsonPath>() : with_payload.paths));
}

Result<std::vector<reply::ReplyVector>> ShardReader::vectors(
    uint32_t row, const request::WithVectors& with_vectors) const {
    std::vector<reply::ReplyVector> out;
    for (uint32_t number = 0; number < collection().vectors(); ++number) {
        const storage::VectorRecord& record = collection().vector(number);
        const bool wanted = with_vectors.kind == request::WithVectors::Kind::all ||
                            std::find(with_vectors.names.begin(), with_vectors.names.end(),
                                      record.name) != with_vectors.names.end();
        if (!wanted) continue;
        GRAPE_ASSIGN(const index::VectorBlock block, shard_.vector(number, row));
        if (block.vectors == nullptr) continue;
        std::optional<reply::ReplyVector> vector = decode_vector(record, block.at(block.first));
        if (!vector) {
            return Status::make_corrupt("collection '", collection().name(), "': point ",
                                        shard_.id(row).to_string(), ": vector '", record.name,
                                        "' is malformed; to fix this, upsert or delete the point");
        }
        out.push_back(std::move(*vector));
    }
    return out;
}

Result<reply::ReplyPoint> ShardReader::read(uint32_t row, const request::WithPayload& with_payload,
                                            const request::WithVectors& with_vectors) const {
    reply::ReplyPoint out;
    out.id = shard_.id(row);
    out.version = shard_.state().rows.version(row);
    if (with_payload.kind != request::WithPayload::Kind::none) {
        GRAPE_ASSIGN(out.payload, selected_payload(row, with_payload));
    }
    if (with_vectors.kind != request::WithVectors::Kind::none) {
        GRAPE_ASSIGN(out.vectors, vectors(row, with_vectors));
    }
    const uint64_t bytes = bytes_of(out);
    GRAPE_TRY(take_memory(bytes));
    reply_bytes_ += bytes;
    GRAPE_TRY(check_reply_bytes(services_, reply_bytes_));
    return out;
}

}  // namespace grape::engine::read
