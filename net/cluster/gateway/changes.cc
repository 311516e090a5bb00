#include "net/cluster/gateway/changes.h"

#include <algorithm>

#include "core/base/split.h"
#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

// A position has a part GROUP.POSITION for each shard, with `_` between them. The shards are read
// in that order. Those that were read move to the end, so that a busy shard cannot block others.
struct FeedCursor {
    size_t shard = 0;
    std::string position;  // empty: its first version
};

Result<std::vector<FeedCursor>> cursors_of(const Sharded& shards,
                                           const request::GetChanges& request) {
    std::map<std::string, size_t, std::less<>> unread;
    std::set<std::string, std::less<>> replaced;
    for (size_t number = 0; number < shards.count(); ++number) {
        unread.emplace(base::cat(shards.group(number)), number);
        for (const GroupId each : shards.shard(number).predecessors)
            replaced.insert(base::cat(each));
    }
    std::vector<FeedCursor> out;
    if (request.position && !request.position->contains('.'))
        return std::vector<FeedCursor>{{0, request.position->empty() ? "-" : *request.position}};
    for (std::string_view rest = request.position ? *request.position : std::string_view();
         !rest.empty();) {
        std::string_view part = base::take_until('_', rest);
        const std::string_view group = base::take_until('.', part);
        if (replaced.contains(group))
            return Status::make_not_found("position: is from before a shard was restored");
        const auto found = unread.find(group);
        if (found == unread.end()) continue;  // of a deleted shard key
        out.push_back({found->second, std::string(part)});
        unread.erase(found);
    }
    if (request.position && out.empty())
        return Status::make_not_found("position: belongs to another collection");
    for (const auto& [group, number] : unread) out.push_back({number, ""});
    return out;
}

}  // namespace

Result<reply::ChangesReply> read_changes(const Context& context, request::GetChanges request) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, request.collection));
    GRAPE_ASSIGN(std::vector<FeedCursor> cursors, cursors_of(shards, request));
    if (shards.count() != 1 &&
        (cursors.size() == 1 || (!request.position && request.from_version > 1)))
        return cross_shard_error("each shard has its own versions, so a version or its position");
    context.consistency.read = Level::linearizable;  // a replica that lags would lack the position
    request.collection = shards.name();
    if (request.position) request.from_version = 1;
    reply::ChangesReply out;
    uint64_t left = request.limit;
    size_t done = 0;
    for (FeedCursor& each : cursors) {
        if (left == 0) break;
        request.position = each.position.empty() ? std::nullopt : std::optional(each.position);
        request.limit = left;
        Result<Sharded::Replies> replies =
            shards.read<reply::ChangesReply>({{each.shard, request}});
        // The earlier shards have taken their tokens, so their changes must not be dropped.
        if (replies.status().reason() == base::Reason::rate_limit && !out.commits.empty()) break;
        GRAPE_TRY(replies.status());
        reply::ChangesReply& part = body_of<reply::ChangesReply>((*replies)[0]);
        each.position = std::move(part.position);
        done += part.commits.empty() || part.commits.back().complete ? 1 : 0;
        for (reply::ChangesReply::Commit& commit : part.commits) {
            left -= std::min<uint64_t>(
                left, std::max<size_t>(commit.upserted.size() + commit.deleted.size(), 1));
            out.commits.push_back(std::move(commit));
        }
    }
    std::rotate(cursors.begin(), cursors.begin() + static_cast<ptrdiff_t>(done), cursors.end());
    for (const FeedCursor& each : cursors)
        out.position += base::cat(out.position.empty() ? "" : "_", shards.group(each.shard), '.',
                                  each.position);
    return out;
}

}  // namespace grape::net::cluster::gateway
