// Creates the stores of blobs, on disk and in memory. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "core/base/file.h"
#include "storage/blob.h"
#include "storage/crypto/keyring.h"

namespace grape::storage::blobs {

// `directory` is the database's folder `files`; it is created if missing. Remove a file only when
// no blob of it is open. `cache_bytes` is for the blocks of cold blobs.
std::unique_ptr<BlobStore> make_disk_blob_store(
    const base::Path& directory, uint64_t database_id,
    std::shared_ptr<const crypto::Keyring> keys = nullptr, size_t cache_bytes = 0);
std::unique_ptr<BlobStore> make_memory_blob_store();
// Adds a blob file from the folder `files` of one database to that of another with the same id, as
// a hard link. Fails if the file system does not allow this; the caller then copies the file.
base::Status link_blob_file(const base::Path& from, const base::Path& to, uint64_t file_number,
                            BlobKind kind, base::FileFaults* faults);

}  // namespace grape::storage::blobs
