// Adds payloads that are already in the store to a payload index.
// Thread-safe if no other thread uses `out`.
#pragma once

#include <functional>
#include <string>

#include "core/base/log.h"
#include "core/engine/snapshot/collection.h"
#include "core/engine/snapshot/field_segments.h"
#include "core/engine/snapshot/row_table.h"

namespace grape::engine::snapshot {

// Reads the payload of a row.
using ReadPayload = std::function<base::Result<std::string>(uint32_t row)>;
// Appends an entry to `out` for each live row whose payload was written in `interval`, in the
// order of versions. Corrupt payloads are logged and indexed as empty, so that the other points
// remain usable.
base::Status index_payloads(const Collection::Field& schema, index::field::VersionInterval interval,
                            const RowTable& rows, const ReadPayload& payload,
                            const base::Logger& logger, FieldSegments& out);

// Whether the segment of a payload index at `offset` was written in an earlier format.
bool has_earlier_format(const storage::Blob& file, uint64_t offset);

}  // namespace grape::engine::snapshot
