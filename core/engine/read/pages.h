// Pages of searches whose first results depend on how many are wanted (docs/design/0019).
//
// Invariant: the rounds depend on the search and its `limit`, but never on `offset`, which only
// decides how many of them run. So all pages are parts of one list that has each point once.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/read/rounds.h"

namespace grape::engine::read {

// Returns false if one search for `offset + limit` points gives the page.
bool needs_rounds(const request::QueryPoints& search);
// Returns the hits from `offset` on, best first. needs_rounds() must be true.
base::Result<Round> find_page(const request::QueryPoints& search, const RunRound& run);

}  // namespace grape::engine::read
