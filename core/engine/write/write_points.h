// Applies operations on points to a staged commit: upserts, deletes, and changes of vectors and
// payloads. If an operation fails, the staged commit may contain a part of it and must be
// discarded.
// Not thread-safe: belongs to the thread that owns the staged commit. check_operation() is
// thread-safe.
#pragma once

#include "core/engine/commit/staged_commit.h"

namespace grape::engine::write {

// A pointer to one operation in a request.
using OperationRef = std::variant<const request::UpsertPoints*, const request::DeletePoints*,
                                  const request::UpdateVectors*, const request::DeleteVectors*,
                                  const request::SetPayload*, const request::OverwritePayload*,
                                  const request::DeletePayload*, const request::ClearPayload*>;
OperationRef operation_ref(const request::PointOperation& operation);
// Returns the `path` of an operation for the functions below.
std::string operation_path(bool batch, size_t index);

// Checks the names, dimensions and values of vectors, and times of expiry. This needs no access to
// stored points, so the calling thread does this before it queues the change. `path` is the prefix
// for field names in error messages: "" or "operations[3].".
base::Status check_operation(const snapshot::Collection& collection, const OperationRef& operation,
                             const std::string& path, commit::WriteOrigin origin);

// Applies an operation. `checked` is the collection that was passed to check_operation(). If the
// collection has changed since then, the operation is checked again.
base::Status apply_operation(commit::StagedCommit& staged, const OperationRef& operation,
                             const std::string& path, const snapshot::Collection* checked);

// How many bytes operations write.
struct WrittenBytes {
    // An estimate for the keys and payloads of upserts and vector updates, to detect large commits.
    uint64_t keys = 0;
    // For operations that only change payloads: the size of the new payload multiplied by the
    // number of selected ids, or by one for a filter.
    uint64_t payloads = 0;
    uint64_t vectors = 0;
    bool adds_data = false;  // not all operations are deletions

    // Counting `payloads` encodes the payload, so it is not cheap.
    void add(const snapshot::Collection& collection, const OperationRef& operation,
             bool counts_payloads);
};

// Returns the name of the operation's collection.
const std::string& collection_of(const OperationRef& operation);

}  // namespace grape::engine::write
