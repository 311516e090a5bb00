// CodeUse: the options of a search for a graph with a packing (core/vector/codes/packing.h).
// Not thread-safe: plain values.
#pragma once

namespace grape::index::packing {

// How a search uses the codes of a graph.
struct CodeUse {
    bool ignore_packing = false;  // compare the codes instead of the sketches
    double oversampling = 0;      // candidates to keep for each result; 0: default
};

}  // namespace grape::index::packing
