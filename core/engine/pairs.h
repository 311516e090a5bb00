// Finds one page of the pairs of similar points. It only sends ordinary reads, so a database and a
// cluster share this code, and strict mode limits each read. Thread-safe: no shared state.
#pragma once

#include "core/engine/own_read.h"

namespace grape::engine {

base::Result<reply::PairsReply> find_pairs(const request::FindPairs& request, const OwnRead& read);

}  // namespace grape::engine
