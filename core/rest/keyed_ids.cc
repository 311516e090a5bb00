#include "core/rest/keyed_ids.h"

#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/rest/keyed_request.h"

namespace grape::rest {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

constexpr size_t kPairsMax = 16'384, kSentIdsMax = 262'144, kFewTagsMax = 8;
constexpr uint64_t kPageIdsMin = 8, kPageIdsMax = 4096;

// The stored ids of each wanted id, sorted. The keys are those of first_of(), so they have the
// order of the store.
using StoredIds = std::map<PointId, std::vector<PointId>>;

// Returns an id just before the stored ids of all keys with the same id as this one.
PointId first_of(const PointId& stored) {
    if (request::tag_in(stored).empty()) return stored;
    return request::stored_id(request::plain_id(stored), "").value();
}

// For an id that has no point with these tags. A number is never a stored id.
PointId missing_id(const PointId& id, std::span<const std::string> tags) {
    const std::vector<PointId> some = stored_ids({&id, 1}, tags.first(tags.empty() ? 0 : 1));
    return some.empty() ? PointId::number(UINT64_MAX) : some.front();
}

// Reads pages of stored ids, and jumps over the gaps. Pages grow while they are useful.
Status find_in_pages(const std::string& collection, StoredIds& found, const Execute& execute) {
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.limit = kPageIdsMin;
    scroll.with_payload = {};
    for (auto next = found.begin(); next != found.end();) {
        if (!scroll.offset || *scroll.offset < next->first) scroll.offset = next->first;
        GRAPE_ASSIGN(reply::ScrollReply page, run_own(scroll, execute));
        uint64_t useful = 0;
        for (reply::ReplyPoint& each : page.points) {
            const auto wanted = found.find(first_of(each.id));
            if (wanted == found.end()) continue;
            wanted->second.push_back(std::move(each.id));
            ++useful;
        }
        if (!page.next_page_offset) break;
        scroll.offset = page.next_page_offset;
        scroll.limit = std::clamp(4 * useful, kPageIdsMin, kPageIdsMax);
        next = found.lower_bound(first_of(*page.next_page_offset));
    }
    return {};
}

// Each key has its own shards, so each must get all ids. Steps limit the memory of the messages.
Status find_in_shards(const std::string& collection, std::span<const PointId> ids,
                      std::span<const std::string> tags, StoredIds& found, const Execute& execute) {
    const size_t step = std::max<size_t>(1, kSentIdsMax / ids.size());
    const auto wanted = std::make_shared<query::Filter>();
    wanted->must.emplace_back(has_id_in_any_key(ids));
    const auto shared = std::make_shared<query::Filter>();  // whose copies do not copy the ids
    shared->must.emplace_back(query::SubFilter{wanted});
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.with_payload = {};
    for (size_t first = 0; first < tags.size(); first += step) {
        const auto some = tags.subspan(first, std::min(step, tags.size() - first));
        scroll.filter = within({some.begin(), some.end()}, shared);
        scroll.limit = ids.size() * some.size();
        GRAPE_ASSIGN(const reply::ScrollReply page, run_own(scroll, execute));
        GRAPE_DCHECK(!page.next_page_offset);
        for (const reply::ReplyPoint& each : page.points)
            found[first_of(each.id)].push_back(each.id);
    }
    return {};
}

}  // namespace

std::vector<PointId> stored_ids(std::span<const PointId> ids, std::span<const std::string> tags) {
    std::vector<PointId> out;
    for (const PointId& id : ids) {
        for (const std::string& tag : tags) {
            if (Result<PointId> each = request::stored_id(id, tag); each.ok())
                out.push_back(std::move(each).value());
        }
    }
    return out;
}

query::HasId has_stored_id(std::span<const PointId> ids, std::span<const std::string> tags) {
    query::HasId out = {stored_ids(ids, tags)};
    std::ranges::sort(out.ids);
    return out;
}

query::HasId has_id_in_any_key(std::span<const PointId> ids) {
    const std::string empty;
    return has_stored_id(ids, {&empty, 1});
}

Result<std::vector<PointId>> candidates_of(const std::string& collection,
                                           std::span<const PointId> ids,
                                           const request::ShardKeys& keys,
                                           std::span<const std::string> tags,
                                           const Execute& execute) {
    if (tags.size() <= kFewTagsMax || ids.size() <= kPairsMax / tags.size())
        return stored_ids(ids, tags);
    StoredIds found;
    std::vector<PointId> distinct;
    std::vector<const std::vector<PointId>*> in_order;  // a reply has each id once
    for (const PointId& id : ids) {
        const Result<PointId> first = request::stored_id(id, "");
        if (!first.ok() || found.contains(*first)) continue;
        distinct.push_back(id);
        in_order.push_back(&found[*first]);
    }
    if (distinct.empty()) return distinct;
    GRAPE_TRY(keys.has_own_shards ? find_in_shards(collection, distinct, tags, found, execute)
                                  : find_in_pages(collection, found, execute));
    std::vector<PointId> out;
    for (size_t i = 0; i < distinct.size(); ++i) {
        const size_t before = out.size();
        for (const PointId& each : *in_order[i]) {
            if (std::ranges::binary_search(tags, request::tag_in(each))) out.push_back(each);
        }
        if (out.size() == before) out.push_back(missing_id(distinct[i], tags));
    }
    return out;
}

Result<std::vector<PointId>> first_stored_ids(const std::string& collection,
                                              std::span<const PointId> ids,
                                              const request::ShardKeys& keys,
                                              std::span<const std::string> tags,
                                              const Execute& execute) {
    GRAPE_ASSIGN(std::vector<PointId> candidates,
                 candidates_of(collection, ids, keys, tags, execute));
    std::map<PointId, PointId> first;
    if (!candidates.empty()) {
        GRAPE_ASSIGN(
            const reply::PointsReply found,
            run_own(request::GetPoints{collection, std::move(candidates), {}, {}}, execute));
        for (const reply::ReplyPoint& each : found.points)
            first.try_emplace(request::plain_id(each.id), each.id);
    }
    std::vector<PointId> out;
    for (const PointId& id : ids) {
        const auto found = first.find(id);
        out.push_back(found != first.end() ? found->second : missing_id(id, tags));
    }
    return out;
}

}  // namespace grape::rest
