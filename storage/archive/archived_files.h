// The blob files and the vector log of one state of an archive, which can only be read.
// Thread-safe.
#pragma once

#include <memory>

#include "storage/archive/state.h"
#include "storage/crypto/keyring.h"
#include "storage/vector_log.h"

namespace grape::storage::archive {

std::shared_ptr<blobs::FarFiles> make_archived_blobs(const std::shared_ptr<Fetcher>& fetcher,
                                                     const ObjectsByKey& named);
std::unique_ptr<VectorLog> make_archived_log(std::shared_ptr<Fetcher> fetcher,
                                             const ObjectsByKey& named, uint64_t database_id,
                                             std::shared_ptr<const crypto::Keyring> keys);

// Reads a blob or a piece of a log, and checks all of it.
base::Status verify_file(const std::shared_ptr<Fetcher>& fetcher, const Object& object,
                         uint64_t database_id, const crypto::Keyring* keys);

}  // namespace grape::storage::archive
