// StrictMode: the limits in `strict_mode_config` of a collection. docs/tenants.md explains them,
// and core/engine/strict/ applies them. Thread-safe: plain values and pure functions.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>

#include "core/base/json.h"

namespace grape::request {

// The members have the names of the settings.
struct StrictMode {
    static constexpr uint64_t kNoLimit = UINT64_MAX;
    using ByVector = std::map<std::string, uint64_t, std::less<>>;

    bool enabled = false;
    bool unindexed_filtering_retrieve = true, unindexed_filtering_update = true;
    bool search_allow_exact = true, require_tenant_filter = false, allow_snapshots = true;
    uint64_t max_query_limit = kNoLimit, max_query_offset = kNoLimit, max_timeout = kNoLimit;
    uint64_t search_max_hnsw_ef = kNoLimit, search_max_batchsize = kNoLimit;
    double search_max_oversampling = std::numeric_limits<double>::infinity();
    uint64_t filter_max_conditions = kNoLimit, condition_max_size = kNoLimit;
    uint64_t upsert_max_batchsize = kNoLimit;
    ByVector max_vectors, max_length;  // of multi-vectors, and of sparse vectors
    uint64_t read_rate_limit = kNoLimit, write_rate_limit = kNoLimit;  // tokens per minute
    uint64_t changes_rate_limit = kNoLimit;
    uint64_t max_points_count = kNoLimit, max_payload_index_count = kNoLimit;
    uint64_t max_collection_vector_size_bytes = kNoLimit;
    uint64_t max_collection_payload_size_bytes = kNoLimit;
    uint64_t max_resident_memory_percent = kNoLimit, max_disk_usage_percent = kNoLimit;
};

// Refuses unknown members, because a misspelled limit would protect nothing.
base::Result<StrictMode> read_strict_mode(const base::JsonValue& config);
// Returns whether version 0.4 would report this `strict_mode_config` as damage.
bool has_limits_of_0_5(const std::optional<base::JsonValue>& config);

}  // namespace grape::request
