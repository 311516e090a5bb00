// Statistics: the number and duration of requests, by endpoint and status, for /metrics and
// /telemetry. Endpoints are patterns, and the rows for collections are limited, so clients cannot
// make the tables grow without limit. Thread-safe.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "core/base/json.h"
#include "core/base/mutex.h"
#include "core/engine/running_calls.h"

namespace grape::net::server::report {

// The texts must be constants.
struct Endpoint {
    std::string_view api;     // "rest" or "grpc"
    std::string_view method;  // empty for gRPC
    std::string_view path;    // "/collections/{collection_name}" or "/qdrant.Points/Query"

    bool is_for_points() const {
        const bool is_through_url = path.starts_with("/grape/");
        return path.starts_with("/qdrant.Points/") ||
               (is_through_url && (path.find("_points") != std::string_view::npos ||
                                   path.ends_with("_payload") || path.ends_with("_vectors") ||
                                   path.ends_with("_update") || path.ends_with("_pairs"))) ||
               path.find("/facet") != std::string_view::npos ||
               path.find("/points") != std::string_view::npos;
    }
    auto operator<=>(const Endpoint&) const = default;
};

class Statistics {
  public:
    // `status` is that of HTTP or of gRPC.
    void add(const Endpoint& endpoint, int status, uint64_t duration_us,
             std::string_view collection);
    // Returns the text for Prometheus. With `per_collection`, it has only the successful requests
    // for points, by collection.
    std::string metrics(bool per_collection) const;
    // Returns the member `requests` of Qdrant's telemetry.
    base::JsonValue telemetry() const;

  private:
    static constexpr auto kBoundsUs = engine::Latencies::kBoundsUs;

    struct Durations {
        uint64_t count = 0, total_us = 0, min_us = UINT64_MAX, max_us = 0;
        uint64_t last_wall_ms = 0;
        std::array<uint64_t, kBoundsUs.size()> at_most = {};  // counts, for each bound

        void add(uint64_t duration_us, uint64_t now_wall_ms);
    };
    using Key = std::tuple<Endpoint, int, std::string>;  // with the status and the collection
    using Table = std::map<Key, Durations>;

    Table copy(bool per_collection) const;
    static std::string metrics_of(std::string_view api, const Table& table);

    mutable base::Mutex mutex_;
    Table table_ GRAPE_GUARDED_BY(mutex_);
    Table by_collection_ GRAPE_GUARDED_BY(mutex_);
};

// Returns the text for Prometheus about memory, processor time and connections of this process.
std::string process_metrics(uint64_t connections);

}  // namespace grape::net::server::report
