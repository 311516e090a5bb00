#include "core/engine/read/shard_reader.h"

#include <algorithm>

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
    return std::unique_ptr<ShardReader>(
        new ShardReader(services, view, *found->collection, *state));
}

ShardReader::ShardReader(const snapshot::Services& services, const ReadView& view,
                         const snapshot::Collection& collection, const snapshot::ShardState& state)
    : shard_(open_shard(services, view, collection, state)) {
    if (!services.memory_is_limited() || view.ignores_memory_limit) return;
    memory_ = std::make_shared<base::MemoryHold>(services.hold_for_request());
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

}  // namespace grape::engine::read
