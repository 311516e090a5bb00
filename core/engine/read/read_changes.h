// Reads the change feed of a collection (docs/changes.md). Thread-safe: no shared state.
#pragma once

#include "core/engine/read/read_view.h"
#include "core/engine/snapshot/services.h"
#include "core/reply/replies.h"

namespace grape::engine::read {

// Returns Code::not_found if the feed does not have the first wanted commit.
base::Result<reply::ChangesReply> get_changes(const snapshot::Services& services,
                                              const ReadView& view,
                                              const request::GetChanges& request);

}  // namespace grape::engine::read
