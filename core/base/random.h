// Random numbers from the kernel, which are suitable for keys. Thread-safe.
#pragma once

#include <cstdint>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace grape::base {

Status fill_randomly(MutableBytes out);
// Returns a random number that is not 0, for example as the id of a new database.
Result<uint64_t> random_id();

}  // namespace grape::base
