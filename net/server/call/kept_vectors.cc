#include "net/server/call/kept_vectors.h"

#include "core/base/check.h"
#include "net/server/snapshots/checksum.h"

namespace grape::net::server::call {

namespace {

uint64_t kept_bytes_of(const request::VectorData& vector) {
    constexpr uint64_t kEntryBytes = 512;  // keys, nodes and their allocations
    return kEntryBytes + vector.dim * sizeof(float);
}

}  // namespace

bool KeptVectors::empty() {
    const base::MutexLock lock(mutex_);
    return entries_.empty();
}

void KeptVectors::keep(embed::Role role, const std::string& text,
                       const request::VectorData& vector) {
    GRAPE_DCHECK(vector.owned != nullptr);
    Entries added = {{{role, snapshots::sha256_of(text)}, vector}};
    const base::MutexLock lock(mutex_);
    if (!by_key_.emplace(added.front().first, added.begin()).second) return;
    entries_.splice(entries_.end(), added);
    bytes_ += kept_bytes_of(vector);
    while (bytes_ > bytes_max_) erase(entries_.begin());
}

std::optional<request::VectorData> KeptVectors::take(embed::Role role, const std::string& text) {
    const Key key(role, snapshots::sha256_of(text));
    const base::MutexLock lock(mutex_);
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return std::nullopt;
    request::VectorData vector = found->second->second;
    erase(found->second);
    return vector;
}

void KeptVectors::erase(Entries::iterator entry) {
    bytes_ -= kept_bytes_of(entry->second);
    by_key_.erase(entry->first);
    entries_.erase(entry);
}

}  // namespace grape::net::server::call
