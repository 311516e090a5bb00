// Functions that transactions need for point operations: copies, sizes and conditions; and
// access to the points of a staged commit.
//
// Thread-safe: pure functions, except points_of_staged(), which is used in the commit queue.
#pragma once

#include "core/engine/transaction/transaction_check.h"
#include "core/engine/write/write_points.h"

namespace grape::engine::transaction {

// Returns a copy of the operation, including its vectors, that does not refer to the caller's
// memory.
request::PointOperation own_operation(const write::OperationRef& operation);
// Returns the estimated size in bytes of the copy that own_operation() would make.
base::Result<uint64_t> buffered_bytes(const write::OperationRef& operation);
// Removes the `if_version` conditions.
void drop_conditions(request::PointOperation& operation);

// Access to the points before the staged commit, but after earlier requests in its commit group.
// Valid only while the staged commit has changed nothing.
OpenPoints points_of_staged(commit::StagedCommit& staged);

}  // namespace grape::engine::transaction
