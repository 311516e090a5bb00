// Explains how a filter, and a search with it, run. The search only runs if the request has a
// query. Thread-safe: only reads the pinned snapshot.
#pragma once

#include "core/engine/read/read_view.h"
#include "core/engine/snapshot/services.h"
#include "core/reply/replies.h"

namespace grape::engine::read {

base::Result<reply::ExplainReply> explain_query(const snapshot::Services& services,
                                                const ReadView& view,
                                                const request::ExplainQuery& request);

}  // namespace grape::engine::read
