// ShardSnapshot: one shard in a snapshot, as queries and commits read it. Ids come from the row
// table, payloads from their files or the store, vectors from the segments. For a transaction or a
// staged commit, its own writes take precedence over the store.
// Not thread-safe: belongs to one request, which must keep the snapshot pinned.
#pragma once

#include <map>
#include <span>

#include "core/engine/snapshot/key_overlay.h"
#include "core/engine/snapshot/services.h"
#include "core/query/shard_source.h"

namespace grape::engine::snapshot {

class ShardSnapshot final : public query::ShardSource {
  public:
    // A published shard.
    ShardSnapshot(const Services& services, const Collection& collection, const ShardState& state,
                  index::StopToken stop = {})
        : services_(services), collection_(collection), state_(state), stop_(stop) {}
    // The shard of a transaction or a staged commit. `own_keys` are its writes that are not in the
    // store yet. Their payloads are not in the payload indexes yet, so filters read them instead.
    ShardSnapshot(const Services& services, const Collection& collection, const ShardState& state,
                  const KeyOverlay& own_keys, index::StopToken stop = {})
        : services_(services),
          collection_(collection),
          state_(state),
          stop_(stop),
          own_keys_(&own_keys),
          indexed_until_(state.version.number) {}

    const Collection& collection() const { return collection_; }
    const ShardState& state() const { return state_; }
    // Null if the shard is published.
    const KeyOverlay* own_keys() const { return own_keys_; }
    // Returns false for the shard of a transaction or a staged commit, which may still change.
    bool published() const { return own_keys_ == nullptr; }
    // Returns the row that the point has in this snapshot. `entries` are all rows that the store
    // lists for its id.
    std::optional<uint32_t> live_row(const payload::PointId& id,
                                     std::span<const storage::IdEntry> entries) const;

    uint32_t high() const override { return state_.rows.high(); }
    uint32_t live() const override { return state_.rows.live(); }
    bool alive(uint32_t row) const override { return state_.rows.alive(row); }
    payload::PointId id(uint32_t row) const override { return state_.rows.id(row); }
    base::Result<std::optional<uint32_t>> find_row(const payload::PointId& id) const override;
    bool has_vector(uint32_t row, std::string_view name) const override;
    base::Result<index::VectorBlock> vector(uint32_t number, uint32_t row) const override;
    const uint8_t* peek(uint32_t number, uint32_t row) const override;
    const index::SegmentView* locate(uint32_t number, uint32_t row,
                                     uint32_t* position) const override {
        return state_.locate(number, row, position);
    }
    void prefetch(uint32_t row) const override {
        if (state_.row_files != nullptr) state_.row_files->prefetch(row);
    }
    // Fails with Code::corrupt, naming the point, if its payload is missing or malformed.
    base::Result<std::string> payload(uint32_t row) const override;
    const index::field::RowBitset& live_rows() const override {
        return state_.row_sets.live(state_.rows, published());
    }
    const index::field::RowBitset& written_in(
        index::field::VersionInterval interval) const override {
        return state_.row_sets.written_in(interval, state_.rows, published());
    }
    uint32_t count_written_in(index::field::VersionInterval interval) const override {
        return state_.row_sets.count_written_in(interval, state_.rows, published());
    }
    uint64_t written_at(uint32_t row) const override { return state_.rows.payload_version(row); }
    const query::FieldIndex* field(const payload::JsonPath& path) const override;
    const Sizes& sizes() const { return services_.sizes; }
    index::field::BitsetCache* answers() const override { return &services_.field_answers; }
    index::StopToken stop() const override { return stop_; }

  private:
    base::Result<std::string> stored_payload(uint32_t row, uint64_t version) const;
    base::Result<std::string> checked_payload(uint32_t row, base::Result<std::string> read) const;

    const Services& services_;
    const Collection& collection_;
    const ShardState& state_;
    const index::StopToken stop_;
    const KeyOverlay* const own_keys_ = nullptr;
    const uint64_t indexed_until_ = UINT64_MAX;  // version that the payload indexes cover
    mutable std::map<uint32_t, query::FieldIndex> fields_;  // created at first use
};

}  // namespace grape::engine::snapshot
