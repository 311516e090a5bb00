// Decodes the records of version 0.1 that have another form today (docs/formats/version_0_1.md).
// The functions return Code::corrupt if a record is malformed. Thread-safe: pure functions.
#pragma once

#include <string_view>

#include "storage/record_codec.h"

namespace grape::storage::old_data {

// The id of each vector is its position.
base::Result<CollectionRecord> decode_old_collection(std::string_view bytes);
// The version of each change is the number of the commit. Of its row sets, only `deleted` is read.
base::Result<CommitRecord> decode_old_commit(std::string_view bytes);
base::Result<KeyUse> decode_old_key_use(std::string_view bytes);

}  // namespace grape::storage::old_data
