// Learns Centroids from the vectors of a collection. Thread-safe: it blocks the calling thread.
#pragma once

#include "net/cluster/gateway/centroids.h"
#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

struct Sample {
    Place place;
    std::string collection;        // empty: the one that the placement names
    bool* is_too_small = nullptr;  // is set if learning fails for that reason; may be null
};

struct LearningOptions {
    request::VectorParams vector;
    uint32_t regions = 0, asked_max = 0;
    double recall = 0;  // the share of the nearest points that the asked regions should have
};

// Also fills in the codes of the cells.
base::Result<Centroids> learn_centroids(const Sample& sample, const LearningOptions& options,
                                        std::string& table);

}  // namespace grape::net::cluster::gateway
