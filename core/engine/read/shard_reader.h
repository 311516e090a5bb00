// ShardReader: gives one request access to a shard, within the memory that a request may use.
// Not thread-safe: belongs to one request, which keeps the snapshot pinned.
#pragma once

#include <memory>

#include "core/engine/read/read_view.h"
#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/row_filter.h"
#include "core/reply/replies.h"

namespace grape::engine::read {

class ShardReader;
// Returns the index of a payload field, or null if its kind is not in `kinds`. Ignores indexes that
// the engine created automatically, because results must not depend on them.
const query::FieldIndex* find_own_index(const ShardReader& reader, const payload::JsonPath& path,
                                        std::initializer_list<index::field::FieldKind> kinds);

class ShardReader {
  public:
    // Finds the collection by name or alias, and loads its shard at the first use.
    static base::Result<std::unique_ptr<ShardReader>> open(const snapshot::Services& services,
                                                           const ReadView& view,
                                                           const std::string& name);

    const snapshot::Collection& collection() const { return shard_.collection(); }
    const snapshot::Services& services() const { return services_; }
    const snapshot::ShardSnapshot& shard() const { return shard_; }
    // Whether the next two functions leave out rows that have expired.
    bool hides_rows() const { return expired_.has_value(); }
    base::Result<std::optional<uint32_t>> find_row(const payload::PointId& id) const;
    // Returns null if all rows match because the filter is empty.
    base::Result<std::unique_ptr<query::RowFilter>> filter(const request::FilterPtr& filter,
                                                           bool may_defer = false) const;

    // Fails with Code::invalid if the collection has no vector with one of these names.
    base::Status check(const request::WithVectors& with_vectors) const;
    // Memory reserved for the points of the reply, which keeps it reserved as long as it holds
    // them.
    const reply::ReplyMemory& memory() const { return memory_; }
    // Reserves memory for anything else that the request needs. Call it before allocating.
    base::Status take_memory(uint64_t bytes) const {
        return memory_ == nullptr ? base::Status() : memory_->grow(bytes, "reply");
    }
    void give_back_memory(uint64_t bytes) const {
        if (memory_ == nullptr) return;
        GRAPE_DCHECK(bytes <= memory_->bytes());
        memory_->release(memory_->bytes() - std::min(bytes, memory_->bytes()));
    }

  private:
    ShardReader(const snapshot::Services& services, const ReadView& view,
                const snapshot::Collection& collection, const snapshot::ShardState& state);
    base::Status find_expired(uint64_t now_ms);
    base::Status find_expired_at(uint64_t time_ms);

    const snapshot::Services& services_;
    const snapshot::ShardSnapshot shard_;
    std::optional<index::field::RowBitset> expired_;
    mutable std::vector<request::FilterPtr> stored_filters_;  // results of filter() refer to them
    reply::ReplyMemory memory_;                               // null: no limit
};

}  // namespace grape::engine::read
