// Checks a whole database for damage. Thread-safe: only reads the snapshot.
#pragma once

#include "core/engine/snapshot/services.h"
#include "core/index/stop_token.h"
#include "core/reply/replies.h"

namespace grape::engine::verify {

// Reads every key of the store, every frame of the vector log, and every page of the vector files,
// graphs and payload indexes, and checks that they agree. The reply lists up to 1000 problems,
// including read errors. Fails only if `stop` ends it early.
base::Result<reply::VerifyReply> verify(const snapshot::Services& services,
                                        const snapshot::Snapshot& snapshot,
                                        index::StopToken stop = {});

}  // namespace grape::engine::verify
