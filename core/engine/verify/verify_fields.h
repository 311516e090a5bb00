// The part of verify() for payload indexes: checks that their files are intact and that each
// indexed point has exactly one current entry, which matches its payload. Not thread-safe: runs on
// the thread that owns the reader.
#pragma once

#include <functional>

#include "core/engine/read/shard_reader.h"

namespace grape::engine::verify {

// Calls `problem` with a description of each error, and adds the checked files and pages to `out`.
// Returns Code::nomem if it could not check everything.
base::Status verify_fields(const read::ShardReader& reader,
                           const std::function<void(const std::string&)>& problem,
                           reply::VerifyReply& out);

}  // namespace grape::engine::verify
