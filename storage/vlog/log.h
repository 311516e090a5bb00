// Creates the vector log (storage/vector_log.h), on disk and in memory. Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/file.h"
#include "storage/crypto/keyring.h"
#include "storage/vector_log.h"

namespace grape::storage::vlog {

// `directory` is the database's folder `files`; it is created if missing. `next_file_number` must
// return a number that no file of the database has ever had. Once a file has reached
// `file_bytes_max`, the next append starts a new one.
std::unique_ptr<VectorLog> make_vector_log(const base::Path& directory, uint64_t database_id,
                                           uint64_t file_bytes_max,
                                           std::function<base::Result<uint64_t>()> next_file_number,
                                           base::FileFaults* faults = nullptr,
                                           std::shared_ptr<const crypto::Keyring> keys = nullptr);
// The same log in memory, for tests and for databases without a directory.
std::unique_ptr<VectorLog> make_memory_vector_log(
    uint64_t file_bytes_max, std::function<base::Result<uint64_t>()> next_file_number);

}  // namespace grape::storage::vlog
