// Creates a store in memory, for tests and for databases without a directory. Thread-safe.
#pragma once

#include <memory>

#include "storage/store.h"

namespace grape::storage::stores {

std::unique_ptr<Store> make_memory_store();

}  // namespace grape::storage::stores
