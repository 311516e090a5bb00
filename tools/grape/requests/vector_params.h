// The vector parameters of a new collection, in the terms of the command line. Not thread-safe:
// plain values.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace grape::cli::requests {

struct VectorParams {
    uint64_t dim = 0;
    std::string distance = "cosine";  // or dot, euclid, l2 (same as euclid), manhattan, hamming
    std::string type = "float32";     // as `datatype` in requests
    std::string memory = "cached";    // or pinned, cold
    std::string model = {};
    bool is_sparse = false;  // the other members then have no effect

    std::string json() const;
};

// Parameters by vector name. The name of the unnamed vector is empty.
using NamedVectors = std::vector<std::pair<std::string, VectorParams>>;

// Returns the member "vectors" of the request create_collection.
std::string vectors_json(const NamedVectors& vectors);

}  // namespace grape::cli::requests
