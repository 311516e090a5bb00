// Blobs in memory, for targets that change the bytes below the checksums.
// Thread-safe: no shared state.
#pragma once

#include "fuzz/target.h"
#include "storage/blobs/blob_store.h"

namespace grape::fuzz {

// `fill` writes to a BlobWriter, and returns a Status or a Result.
template <typename Fill>
std::shared_ptr<storage::Blob> blob_from(const Fill& fill) {
    const auto blobs = storage::blobs::make_memory_blob_store();
    const auto out = blobs->create(1, storage::BlobKind::graph).value();
    fuzz_check(fill(*out).ok());
    return *blobs->open(*out->finish(), storage::BlobKind::graph, storage::Placement::pinned);
}

template <typename Fill>
std::string content_of(const Fill& fill) {
    const auto blob = blob_from(fill);
    return std::string(base::as_text(blob->read(0, blob->content_bytes())->bytes()));
}

inline std::shared_ptr<storage::Blob> blob_of(const std::string& content) {
    return blob_from([&](storage::BlobWriter& out) { return out.append(base::as_bytes(content)); });
}

}  // namespace grape::fuzz
