// Converts a search to bytes that are equal only for equal searches. Thread-safe: a pure function.
#pragma once

#include "core/request/messages.h"

namespace grape::request {

// Returns nothing if the results depend on more than the collection: on chance, on another
// collection or on a model.
std::optional<std::string> search_key(const QueryPoints& search);

}  // namespace grape::request
