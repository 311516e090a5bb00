#include "core/engine/snapshot/result_cache.h"

namespace grape::engine::snapshot {
namespace {

uint64_t cached_bytes(const reply::QueryReply& result) {
    constexpr uint64_t kEntryBytes = 256, kPartBytes = 32;  // with the allocator's overhead
    uint64_t bytes = kEntryBytes + result.points.size() * sizeof(reply::ScoredPoint);
    for (const reply::ScoredPoint& hit : result.points) {
        if (hit.point.id.kind() == payload::IdKind::string)
            bytes += kPartBytes + hit.point.id.as_string().size();
        if (hit.point.payload) bytes += kPartBytes + hit.point.payload->size();
        if (!hit.point.vectors) continue;
        for (const reply::ReplyVector& each : *hit.point.vectors) {
            bytes += kPartBytes + sizeof(each) + each.name.size() +
                     (each.values.size() + each.indices.size()) * sizeof(float);
        }
    }
    return bytes;
}

}  // namespace

bool ResultCache::advance(uint64_t version) {
    if (version <= version_) return version == version_;
    version_ = version;
    by_key_.clear();
    entries_.clear();
    info_.bytes = 0;
    return true;
}

std::shared_ptr<const reply::QueryReply> ResultCache::find(uint64_t version, std::string_view key) {
    const base::MutexLock lock(mutex_);
    const auto found = advance(version) ? by_key_.find(key) : by_key_.end();
    ++(found == by_key_.end() ? info_.misses : info_.hits);
    if (found == by_key_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, found->second);
    return found->second->result;
}

void ResultCache::insert(uint64_t version, std::string key, const reply::QueryReply& result) {
    const uint64_t bytes = key.capacity() + cached_bytes(result);
    if (bytes > bytes_max_ / 4) return;
    // A hit reads no payloads, and must not keep the memory of the request reserved.
    reply::QueryReply copy{result.points,
                           result.payload_reads ? std::optional<uint64_t>(0) : std::nullopt};
    Entries fresh;
    fresh.push_back(
        {std::move(key), std::make_shared<const reply::QueryReply>(std::move(copy)), bytes});
    const base::MutexLock lock(mutex_);
    if (!advance(version) || !by_key_.emplace(fresh.front().key, fresh.begin()).second) return;
    entries_.splice(entries_.begin(), fresh);
    for (info_.bytes += bytes; info_.bytes > bytes_max_; entries_.pop_back()) {
        info_.bytes -= entries_.back().bytes;
        by_key_.erase(entries_.back().key);
    }
}

reply::ResultCacheInfo ResultCache::info() const {
    const base::MutexLock lock(mutex_);
    return info_;
}

}  // namespace grape::engine::snapshot
