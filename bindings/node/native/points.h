// Converts replies that contain points.
#pragma once

#include <string>
#include <vector>

#include "grape/grape.h"

namespace grape::node {

// The points of a reply as JSON. native.ts describes the format.
struct PointsText {
    std::string json;
    bool has_vectors = false;  // the JSON contains offsets of vectors in the reply
};

PointsText read_points(const grape_buffer& reply);

// Writes the numbers of a search reply, such as scores and versions, to `table`, and ignores its
// vectors. Returns JSON with the payloads and with ids that a double cannot hold.
std::string read_hits(const grape_buffer& reply, std::vector<double>& table);

}  // namespace grape::node
