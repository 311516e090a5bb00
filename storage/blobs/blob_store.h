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

struct BlobPlace {
    const base::Path& folder;  // `files` of a database
    uint64_t file_number;
};
// Gives a blob file a further place, as a hard link. Both databases must have the same id, and an
// encrypted file must keep its number. Fails if the file system does not allow links; the caller
// then copies the file.
base::Status link_blob_file(const BlobPlace& from, const BlobPlace& to, BlobKind kind,
                            base::FileFaults* faults);

}  // namespace grape::storage::blobs
