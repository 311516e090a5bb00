// ShardSource: one shard in one snapshot, as queries read it: its rows with their ids, payloads and
// vectors, and its payload indexes. The engine implements it for snapshots and staged commits, and
// the tests implement it with plain containers.
// find_row(), vector() and payload() of a snapshot check stop().
// Not thread-safe: only one thread at a time may use a ShardSource.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/index/dense/search.h"
#include "core/index/field/bitset_cache.h"
#include "core/index/field/field_source.h"
#include "core/index/flat_search.h"
#include "core/index/stop_token.h"
#include "core/index/top_k.h"
#include "core/query/payload_check.h"

namespace grape::index::field {
class FieldOverlay;
}

namespace grape::query {

// The index of one payload field in a snapshot.
struct FieldIndex {
    index::field::FieldType type;
    // The index does not contain rows whose payload was written in this version of the
    // shard or an earlier one. Their payloads must be read instead.
    uint64_t covered_after = 0;
    // The index does not contain payloads written after this version either. Only the snapshot of a
    // transaction or a staged commit has such payloads.
    uint64_t covered_until = UINT64_MAX;
    std::vector<std::shared_ptr<const index::field::FieldSource>> sources;
    // For filters: the entries of the payloads after `covered_until`. May be null.
    const index::field::FieldOverlay* overlay = nullptr;
    bool overlay_replaces_memory = false;  // it also has the entries of the sources in memory

    // The versions whose payloads `sources` do not cover.
    std::vector<index::field::VersionInterval> uncovered() const {
        std::vector<index::field::VersionInterval> out;
        if (covered_after != 0) out.push_back({0, covered_after});
        if (covered_until != UINT64_MAX) out.push_back({covered_until, UINT64_MAX});
        return out;
    }
    index::field::UuidSpellings uuid_spellings() const {
        if (overlay != nullptr) return index::field::kAllUuidSpellings;
        index::field::UuidSpellings out = 0;
        for (const auto& source : sources) out |= source->uuid_spellings();
        return out;
    }
};

class ShardSource : public index::dense::RowVectors {
  public:
    virtual uint32_t live() const = 0;
    virtual bool alive(uint32_t row) const = 0;
    virtual payload::PointId id(uint32_t row) const = 0;
    virtual base::Result<std::optional<uint32_t>> find_row(const payload::PointId& id) const = 0;
    // Returns whether the row has a vector with this name. An unknown name is not an error.
    virtual bool has_vector(uint32_t row, std::string_view name) const = 0;
    // The payload in binary form (core/payload).
    virtual base::Result<std::string> payload(uint32_t row) const = 0;
    // Bitsets with high() bits: all live rows, and the live rows whose payload was written in the
    // interval.
    virtual const index::field::RowBitset& live_rows() const = 0;
    virtual const index::field::RowBitset& written_in(
        index::field::VersionInterval interval) const = 0;
    virtual uint32_t count_written_in(index::field::VersionInterval interval) const {
        return written_in(interval).count();
    }
    // The version of the shard in which the payload of a live row was written.
    virtual uint64_t written_at(uint32_t row) const = 0;
    // Returns null if the field has no index.
    virtual const FieldIndex* field(const payload::JsonPath& path) const = 0;
    // The cache for results of index lookups; null if there is none.
    virtual index::field::BitsetCache* answers() const { return nullptr; }
    // Orders rows by point id.
    bool before(uint32_t row_a, uint32_t row_b) const final { return id(row_a) < id(row_b); }
};

// The text indexes of a shard, which must outlive the result.
TextFields text_fields(const ShardSource& rows);

}  // namespace grape::query
