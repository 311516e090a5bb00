// Estimates how many results a search has missed because sketches misjudge distances. It uses
// the errors that the query's own best candidates show, so it needs no model of the codes or of the
// queries.
// Thread-safe: a pure function.
#pragma once

#include <span>

namespace grape::index::packing {

struct ScoredCandidate {
    double exact = 0, estimate = 0;  // in the unit of code distances
};

// Returns the share of the best `results` that is expected beyond `estimate_max`, the estimate of
// the last candidate. Reorders the candidates.
double missed_share(std::span<ScoredCandidate> candidates, size_t results, double estimate_max);

}  // namespace grape::index::packing
