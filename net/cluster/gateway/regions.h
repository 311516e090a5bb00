// Regions: how values place the points of a collection (docs/cluster.md#placing-points-by-value).
// A region is a range of a payload field, or a part of the space of a vector. Each has its own
// shards, which divide its points by their ids.
//
// Invariant: a point with a value is stored in the region of that value. One without may be in any.
// Thread-safe: immutable.
#pragma once

#include "net/cluster/gateway/centroid_learning.h"

namespace grape::net::cluster::gateway {

// The member of `qdrant_settings` with the placement, as the client has sent it.
inline constexpr std::string_view kPlacementSetting = "placement";
// The member that a snapshot adds for ranges: an array with the number of shards of each region.
inline constexpr std::string_view kRegionShardsSetting = "region_shards";

// This struct is stored: see codec.h.
struct Ranges {
    std::string key;
    bool has_dates = false;               // then the bounds are microseconds since 1970
    std::vector<payload::Number> bounds;  // where each region but the first begins
    std::string given_bounds = {};        // as JSON
};
using RegionRule = std::variant<Ranges, Centroids>;

class Regions {
  public:
    using Region = std::optional<uint32_t>;  // missing: any

    // `shards` is the `shard_number` of the new collection.
    static base::Result<Regions> make(const base::JsonValue& placement,
                                      const request::CollectionConfig& config, uint32_t shards,
                                      const Sample& sample);
    static base::Result<Regions> decode(raft::Data bytes);
    const raft::Data& encoded() const { return bytes_; }

    uint32_t count() const;
    const RegionRule& rule() const { return rule_; }
    // `at` is where the payload is set; null: at the top. Values in several ranges are an error.
    base::Result<Region> of_payload(std::string_view payload, const payload::JsonPath* at) const;
    base::Result<Region> of_point(const request::PointInput& point) const;
    // Returns the regions that can have matching points. The filter may be null.
    std::vector<bool> matching(const request::FilterPtr& filter) const;
    // Returns the regions that should have the nearest points, or all if that is not known.
    std::vector<bool> needed_by(const request::QueryPoints& search) const;

  private:
    uint32_t range_of(const payload::Number& value) const;
    void add_ranges(payload::PayloadView value, std::set<uint32_t>& out) const;
    std::vector<bool> matching(const query::Filter& filter) const;
    std::vector<bool> matching(const query::Condition& condition) const;
    std::vector<bool> between(const query::Range& range) const;
    // Returns nothing unless this is a vector that the centroids are for.
    std::optional<std::vector<double>> margins_of(const std::string& name,
                                                  const request::VectorData* data) const;

    raft::Data bytes_;
    RegionRule rule_;
    payload::JsonPath key_;
    std::string_view table_;  // in `bytes_`
};

}  // namespace grape::net::cluster::gateway
