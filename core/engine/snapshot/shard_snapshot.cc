#include "core/engine/snapshot/shard_snapshot.h"

#include "core/engine/snapshot/staged_fields.h"

namespace grape::engine::snapshot {

using base::Result;

std::optional<uint32_t> ShardSnapshot::live_row(const payload::PointId& id,
                                                std::span<const storage::IdEntry> entries) const {
    for (const storage::IdEntry& entry : entries) {
        // The store may be newer than this snapshot and list rows that the point did not have yet.
        // Return only a row that has this id in the snapshot.
        if (alive(entry.row) && state_.rows.id(entry.row) == id) return entry.row;
    }
    return std::nullopt;
}

Result<std::optional<uint32_t>> ShardSnapshot::find_row(const payload::PointId& id) const {
    GRAPE_TRY(stop_.check());
    GRAPE_ASSIGN(
        const std::vector<storage::IdEntry> entries,
        read_id_entries(*services_.store, own_keys_, storage::id_key(collection_.shard(), id)));
    return live_row(id, entries);
}

bool ShardSnapshot::has_vector(uint32_t row, std::string_view name) const {
    const std::optional<uint32_t> number = collection_.find_vector(name);
    return number && !state_.rows.location(row, *number).none();
}

Result<index::VectorBlock> ShardSnapshot::vector(uint32_t number, uint32_t row) const {
    if (stop_.is_requested()) return stop_.check();
    const Location location = state_.rows.location(row, number);
    if (location.none()) return index::VectorBlock();
    return state_.vector_at(number, location);
}

const uint8_t* ShardSnapshot::peek(uint32_t number, uint32_t row) const {
    uint32_t position = 0;
    const index::SegmentView* const segment = state_.locate(number, row, &position);
    return segment == nullptr ? nullptr : segment->data->peek(position);
}

Result<std::string> ShardSnapshot::payload(uint32_t row) const {
    GRAPE_TRY(stop_.check());
    const std::string key =
        storage::point_key(collection_.shard(), row, state_.rows.payload_version(row));
    const std::string* const own = own_keys_ == nullptr ? nullptr : own_keys_->find_point(key);
    if (own != nullptr) {
        GRAPE_ASSIGN(const storage::PointValue point, storage::decode_point(*own));
        return std::string(point.payload);
    }
    GRAPE_ASSIGN(const std::optional<std::string> stored, services_.store->get(key));
    GRAPE_ASSIGN(const std::string_view payload, collection_.payload_of(id(row), stored));
    return std::string(payload);
}

const query::FieldIndex* ShardSnapshot::field(const payload::JsonPath& path) const {
    const Collection::Field* wanted = collection_.find_field(path);
    const FieldSegments* segments = wanted == nullptr ? nullptr : state_.field(wanted->number);
    if (segments == nullptr) return nullptr;
    const auto found = fields_.find(wanted->number);
    if (found != fields_.end()) return &found->second;
    query::FieldIndex index = segments->index();
    index.covered_until = indexed_until_;
    if (state_.staged_fields != nullptr) state_.staged_fields->use(wanted->number, index);
    return &fields_.emplace(wanted->number, std::move(index)).first->second;
}

}  // namespace grape::engine::snapshot
