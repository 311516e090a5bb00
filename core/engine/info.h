// Information about the database and its collections: names, aliases, sizes, and the progress of
// background work. Thread-safe: the functions change nothing.
#pragma once

#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/graph_worker.h"
#include "core/reply/replies.h"

namespace grape::engine {

base::Result<reply::CollectionInfo> collection_info(const snapshot::Services& services,
                                                    const snapshot::Snapshot& snapshot,
                                                    const request::GetCollection& request);
reply::CollectionNames collection_names(const snapshot::Snapshot& snapshot);
base::Result<reply::AliasesReply> aliases(const snapshot::Snapshot& snapshot,
                                          const request::GetAliases& request);
reply::DatabaseInfoReply database_info(const snapshot::Services& services,
                                       const snapshot::Snapshot& snapshot,
                                       const maintenance::Background& background,
                                       const index::upkeep::Progress& graphs,
                                       const maintenance::GarbageCollector& garbage_collector,
                                       const base::Status& health);

}  // namespace grape::engine
