// Checks whether other commits conflict with a transaction. The transaction can commit if, since
// its snapshot, no other commit changed a point that it accessed by id, or a point that was or now
// is in a range that it read (docs/design/0008). Thread-safe: pure functions.
#pragma once

#include "core/engine/snapshot/services.h"
#include "core/engine/transaction/conflict_ring.h"
#include "core/engine/transaction/read_set.h"

namespace grape::engine::transaction {

// One state of the database: a snapshot, or a staged commit that has changed nothing yet.
struct DatabaseView {
    const snapshot::Services& services;
    const snapshot::DatabaseState& state;
    // What earlier requests in the group of the staged commit wrote. Null for a snapshot.
    const snapshot::KeyOverlay* keys = nullptr;
};

// Returns Code::conflict, with the name, if a name now refers to another collection. Also if the
// settings or indexes of a collection changed and the transaction has read a range of its points.
base::Status check_names(const ReadSet& reads, const snapshot::DatabaseState& now);

// Returns Code::conflict, with the collection, point and commit, if a commit changed what the
// transaction read. Returns Code::retry if a commit changed more points than are remembered. A
// range has a conflict if a changed point matches its filter in the transaction's snapshot or now.
base::Status check_commits(const ReadSet& reads, const CommitList& commits,
                           const DatabaseView& snapshot, const DatabaseView& now,
                           index::StopToken stop = {});

}  // namespace grape::engine::transaction
