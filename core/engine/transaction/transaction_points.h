// Functions that transactions need for point operations: copies, sizes and conditions.
//
// Thread-safe: pure functions.
#pragma once

#include "core/engine/write/write_points.h"

namespace grape::engine::transaction {

// Returns a copy of the operation, including its vectors, that does not refer to the caller's
// memory.
request::PointOperation own_operation(const write::OperationRef& operation);
// Returns the estimated size in bytes of the copy that own_operation() would make.
base::Result<uint64_t> buffered_bytes(const write::OperationRef& operation);
// Removes the `if_version` conditions.
void drop_conditions(request::PointOperation& operation);

}  // namespace grape::engine::transaction
