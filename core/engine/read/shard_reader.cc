#include "core/engine/read/shard_reader.h"

#include <algorithm>

#include "core/engine/read/ids_of_keys.h"
#include "core/engine/snapshot/expired_rows.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

snapshot::ShardSnapshot open_shard(const snapshot::Services& services, const ReadView& view,
                                   const snapshot::Collection& collection,
                                   const snapshot::ShardState& state) {
    const snapshot::KeyOverlay* const own_keys = view.pinned.own_keys();
    if (own_keys == nullptr) return {services, collection, state, view.stop};
    return {services, collection, state, *own_keys, view.stop};
}

}  // namespace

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
    std::unique_ptr<ShardReader> reader(
        new ShardReader(services, view, *found->collection, *state));
    if (view.hides_expired && found->collection->ttl_field() != nullptr)
        GRAPE_TRY(
            reader->find_expired(view.wall_ms != 0 ? view.wall_ms : services.clock->wall_ms()));
    return reader;
}

Status ShardReader::find_expired_at(uint64_t time_ms) {
    GRAPE_ASSIGN(index::field::RowBitset rows,
                 snapshot::find_expired_rows(shard_, static_cast<int64_t>(time_ms) * 1000,
                                             snapshot::zone_lag_us(collection())));
    expired_ = rows.any() ? std::optional(std::move(rows)) : std::nullopt;
    return {};
}

// The collection remembers a version of the shard and a second at whose end nothing has expired.
Status ShardReader::find_expired(uint64_t now_ms) {
    const uint64_t second = now_ms / 1000;
    const uint64_t period = shard_.state().version.number << 32 | static_cast<uint32_t>(second);
    std::atomic<uint64_t>& quiet = collection().ttl_notes().quiet_period;
    if (shard_.published() && quiet == period) return {};
    GRAPE_TRY(find_expired_at((second + 1) * 1000));
    if (expired_) return find_expired_at(now_ms);
    if (shard_.published()) quiet = period;
    return {};
}

Result<std::optional<uint32_t>> ShardReader::find_row(const payload::PointId& id) const {
    GRAPE_ASSIGN(const std::optional<uint32_t> row, shard_.find_row(id));
    return row && expired_ && expired_->test(*row) ? std::nullopt : row;
}

ShardReader::ShardReader(const snapshot::Services& services, const ReadView& view,
                         const snapshot::Collection& collection, const snapshot::ShardState& state)
    : services_(services), shard_(open_shard(services, view, collection, state)) {
    if (!services.memory_is_limited() || view.ignores_memory_limit) return;
    memory_ = std::make_shared<base::MemoryHold>(services.hold_for_request());
}

Result<std::unique_ptr<query::RowFilter>> ShardReader::filter(const request::FilterPtr& filter,
                                                              bool may_defer) const {
    const bool is_empty = filter == nullptr || filter->empty();
    if (is_empty && !expired_) return std::unique_ptr<query::RowFilter>();
    const query::Filter all;  // the result is exact, and so does not refer to it
    GRAPE_ASSIGN(const request::FilterPtr stored, with_ids_of_keys(services_, shard_, filter));
    if (stored != filter) stored_filters_.push_back(stored);
    GRAPE_ASSIGN(auto rows,
                 query::RowFilter::make(is_empty ? all : *stored, shard_, may_defer && !expired_));
    if (expired_) rows->exclude(*expired_);
    return rows;
}

Status ShardReader::check(const request::WithVectors& with_vectors) const {
    for (const std::string& name : with_vectors.names) {
        GRAPE_TRY(collection().require_vector(name, "with_vector").status());
    }
    return {};
}

}  // namespace grape::engine::read
