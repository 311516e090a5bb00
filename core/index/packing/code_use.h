// CodeUse: the options of a search for packed codes (code_packer.h).
// Not thread-safe: plain values.
#pragma once

namespace grape::index::packing {

// How a search uses the codes of a graph.
struct CodeUse {
    bool ignore_packing = false;  // compare codes that are not packed, which is slower
    double oversampling = 0;      // candidates to keep for each result; 0: default
};

}  // namespace grape::index::packing
