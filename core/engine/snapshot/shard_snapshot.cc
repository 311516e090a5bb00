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
    if (const std::optional<uint32_t> row = state_.row_hints->find(state_.rows, id)) return row;
    GRAPE_ASSIGN(
        const std::vector<storage::IdEntry> entries,
        read_id_entries(*services_.store, own_keys_, storage::id_key(collection_.shard(), id)));
    const std::optional<uint32_t> row = live_row(id, entries);
    if (!services_.memory_is_limited()) state_.row_hints->note_lookup(state_.rows, row);
    return row;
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

Result<std::string> ShardSnapshot::stored_payload(uint32_t row, uint64_t version) const {
    GRAPE_ASSIGN(const std::optional<std::string> stored,
                 services_.store->get(storage::point_key(collection_.shard(), row, version)));
    if (!stored) return checked_payload(row, base::Status::make_corrupt("not found in the store"));
    const Result<storage::PointValue> point = storage::decode_point(*stored);
    if (!point.ok()) return checked_payload(row, point.status());
    if (!point->is_moved()) return checked_payload(row, std::string(point->payload));
    // The payload was moved after this snapshot was made.
    Result<std::optional<std::string>> later = state_.payloads.later->read(row, version);
    if (!later.ok()) return checked_payload(row, later.status());
    if (*later) return checked_payload(row, std::move(**later));
    return checked_payload(row, base::Status::make_corrupt("not found in the payload files"));
}

Result<std::string> ShardSnapshot::checked_payload(uint32_t row, Result<std::string> read) const {
    const base::Status damage = read.ok() ? payload::validate_payload(*read) : read.status();
    if (damage.code() != base::Code::corrupt) return read;
    return base::Status::make_corrupt("collection '", collection_.name(), "': point ",
                                      id(row).to_string(), ": ", damage.message(),
                                      "; to fix this, upsert or delete the point");
}

Result<std::string> ShardSnapshot::payload(uint32_t row) const {
    GRAPE_TRY(stop_.check());
    const uint64_t version = state_.rows.payload_version(row);
    // Own writes have a later version than all payloads in these files.
    Result<std::optional<std::string>> moved = state_.payloads.read(row, version);
    if (moved.ok() && *moved) return checked_payload(row, std::move(**moved));
    if (own_keys_ != nullptr) {
        const std::string* const own =
            own_keys_->find_point(storage::point_key(collection_.shard(), row, version));
        if (own != nullptr) {
            GRAPE_ASSIGN(const storage::PointValue point, storage::decode_point(*own));
            return std::string(point.payload);
        }
    }
    // If the file has failed, the store may still have the payload.
    Result<std::string> stored = stored_payload(row, version);
    if (stored.ok() || moved.ok()) return stored;
    return checked_payload(row, moved.status());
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
