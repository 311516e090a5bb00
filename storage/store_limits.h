// Size limits of a write, the same for every implementation of Store. LevelDB has no limits of its
// own and silently truncates lengths of 4 GiB and more.
//
// Thread-safe: pure functions.
#pragma once

#include <cstddef>

#include "core/base/status.h"
#include "storage/store.h"

namespace grape::storage {

inline constexpr size_t kStoreKeyBytesMax = 64u << 10;
inline constexpr size_t kStoreValueBytesMax = 16u << 20;
inline constexpr size_t kStoreBatchBytesMax = 64u << 20;

// Returns Code::limit if the batch, a key or a value is too large.
base::Status check_batch_limits(const WriteBatch& batch);

}  // namespace grape::storage
