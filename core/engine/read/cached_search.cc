#include "core/engine/read/cached_search.h"

#include <span>

#include "core/engine/read/reply_size.h"
#include "core/request/search_key.h"

namespace grape::engine::read {

CachedSearches::CachedSearches(const snapshot::Services& services, const ReadView& view,
                               const request::RequestBody& body) {
    std::span<const request::QueryPoints> all;
    if (const auto* one = std::get_if<request::QueryPoints>(&body)) all = {one, 1};
    if (const auto* batch = std::get_if<request::QueryBatch>(&body)) {
        all = batch->searches;
        is_batch_ = true;
    }
    count_ = all.size();
    for (size_t index = 0; index < all.size(); ++index) {
        const auto found = view.pinned.find(all[index].collection);
        snapshot::ResultCache* const cache =
            found.ok() ? (*found)->collection->result_cache() : nullptr;
        if (cache == nullptr) continue;
        if ((*found)->collection->ttl_field() != nullptr) {
            const auto reader = ShardReader::open(services, view, all[index].collection);
            if (!reader.ok() || (*reader)->hides_rows()) continue;
        }
        const auto shard = (*found)->shard->get();
        std::optional<std::string> key = request::search_key(all[index]);
        if (!shard.ok() || !key) continue;
        // A compaction may round vectors without a new version. It always writes a row file.
        if ((*found)->collection->is_small() && (*shard)->row_files != nullptr)
            *key += base::cat((*shard)->row_files->files().back()->file_number());
        searches_.push_back({cache, (*shard)->version.number, *std::move(key), index});
    }
}

std::optional<reply::ReplyBody> CachedSearches::find(uint64_t bytes_max) const {
    if (searches_.empty() || searches_.size() != count_) return std::nullopt;
    reply::QueryBatchReply out;
    ReplySize size(bytes_max, count_);
    for (const Search& each : searches_) {
        const auto result = each.cache->find(each.version, each.key);
        if (result == nullptr) return std::nullopt;
        uint64_t bytes = 0;
        for (const reply::ScoredPoint& hit : result->points)
            bytes += ReplySize::bytes_of(hit.point);
        if (!size.add(bytes).ok()) return std::nullopt;
        out.results.push_back(*result);
    }
    return is_batch_ ? reply::ReplyBody(std::move(out))
                     : reply::ReplyBody(std::move(out.results[0]));
}

void CachedSearches::insert(const reply::ReplyBody& reply) {
    for (Search& each : searches_) {
        each.cache->insert(each.version, std::move(each.key),
                           is_batch_ ? std::get<reply::QueryBatchReply>(reply).results[each.index]
                                     : std::get<reply::QueryReply>(reply));
    }
}

}  // namespace grape::engine::read
