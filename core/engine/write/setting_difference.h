// Compares the settings of a collection with those of a `create_collection` with `if_not_exists`.
// Thread-safe: a pure function.
#pragma once

#include <string>

#include "core/request/messages.h"

namespace grape::engine::write {

// Describes the first wanted setting that the collection lacks, or returns an empty string.
// Settings that are not given, and those that affect only speed or size, may differ.
std::string setting_difference(const request::CollectionConfig& existing,
                               const request::CollectionConfig& wanted);

}  // namespace grape::engine::write
