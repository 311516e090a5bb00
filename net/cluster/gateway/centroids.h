// Centroids: finds the regions of a vector. The space is divided into small cells, and each region
// is a set of cells. The cells near a vector vote for their regions. A point is stored in the
// winner, and a search asks all regions within a margin of it (docs/design/0016).
// These structs are stored: see codec.h. Thread-safe: the functions change nothing.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "net/cluster/catalogue.h"

namespace grape::net::cluster::gateway {

// How many regions a search for up to `points` points asks, as measured on the sample.
struct Reach {
    uint64_t points = 0;
    double margin = 0;
    double recall = 0, regions = 0;  // averages
};

struct Centroids {
    std::string vector;
    bool normalises = false;
    // Vectors and cells are compared as bytes: (value - mean) * scale + 128.
    std::vector<double> mean;
    double scale = 1;
    double temperature = 1;       // a vote falls by the factor e for this much squared distance
    std::vector<uint32_t> cells;  // the number of them in each region
    uint32_t asked_max = 0;       // regions of a search
    std::vector<Reach> reaches;   // by rising `points`

    std::vector<uint8_t> code_of(std::span<const float> values) const;
    // Returns how far each region is behind the winner. `table` has the codes of all cells.
    std::vector<double> margins(std::span<const uint8_t> code, std::string_view table) const;
    // Returns the regions that a search asks.
    std::vector<bool> within(const std::vector<double>& margins, double margin) const;
};

// Returns the squared distances between a code and all codes in the table.
std::vector<float> distances_to(std::span<const uint8_t> code, std::string_view table);

}  // namespace grape::net::cluster::gateway
