// What a database does with an archive before it is its writer, or when it stops being so.
// Thread-safe: no shared state.
#pragma once

#include "storage/archive/history.h"

namespace grape::storage::archive {

// The refusal of a second writer. Its code is Code::exists.
base::Status has_other_writer(const objects::ObjectStore& store);
// For a store without a head: fails if it has objects of an archive.
base::Status check_is_empty(objects::ObjectStore& store, const objects::Stop& stop);
// Fails unless a new archive can begin in the store.
base::Status check_is_free(objects::ObjectStore& store, const objects::Stop& stop);

// Returns a head that continues the finished periods of an archive whose head is lost. Fails for a
// store without a trace of the archive, unless `may_be_empty`.
base::Result<Head> rebuild_head(objects::ObjectStore& store, uint64_t database_id,
                                bool may_be_empty, const objects::Stop& stop);

// Tells readers that commits may follow which the archive will not get.
base::Status abandon(objects::ObjectStore& store, uint64_t database_id, const objects::Stop& stop);
// Makes the archive of a database that of a cluster. The moments of the database stay, and end at
// `now_ms` if it was closed.
base::Status give_to_cluster(objects::ObjectStore& store, StoredHead found, uint64_t cluster_id,
                             uint64_t now_ms, const objects::Stop& stop);

}  // namespace grape::storage::archive
