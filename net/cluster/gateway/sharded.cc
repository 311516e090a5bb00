#include "net/cluster/gateway/sharded.h"

#include <algorithm>

#include "core/base/checksum.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

Result<Sharded> Sharded::open(const Context& context, const std::string& name) {
    GRAPE_ASSIGN(std::shared_ptr<const Catalogue> catalogue, context.catalogue(false));
    if (!catalogue->resolve(name).ok()) {
        GRAPE_ASSIGN(catalogue, context.catalogue(true));
    }
    GRAPE_TRY(check_identity(*catalogue, name, context.consistency.first_shard));
    GRAPE_ASSIGN(std::string resolved, catalogue->resolve(name));
    return Sharded(context, std::move(catalogue), std::move(resolved));
}

// This is part of the format: stored points stay in the shard that it has chosen.
size_t Sharded::shard_of(const payload::PointId& id) const {
    if (count() == 1) return 0;
    std::string key;
    id.append_key(key);
    const auto slot = static_cast<uint32_t>(base::checksum(key) % kSlots);
    const std::vector<GroupId>& groups = collection().shards;
    const auto first_slot = [this](GroupId each) { return catalogue_->shards.at(each).first_slot; };
    return static_cast<size_t>(std::ranges::upper_bound(groups, slot, {}, first_slot) -
                               groups.begin() - 1);
}

Sharded::Parts Sharded::to_all(const request::RequestBody& body) const {
    Parts parts;
    while (parts.size() < count()) parts.emplace(parts.size(), body);
    return parts;
}

Result<Sharded::Replies> Sharded::send(const Parts& parts, Level level, bool is_check) const {
    const request::Request& client = context_.request;
    std::map<GroupId, uint64_t>& session = context_.consistency.session;
    const bool is_internal = client.is_internal || (!is_check && checks_whole_reads());
    std::vector<Call> calls;
    for (const auto& [number, body] : parts) {
        raft::Data bytes = host::encode_request(
            {body, {}, 0, client.timeout_s, client.server_timeout_s, is_internal});
        if (bytes->size() > host::kCommandBytesMax) {
            return Status::make_limit("the request is too large for a cluster (maximum ",
                                      host::kCommandBytesMax, " bytes for each shard)");
        }
        if (is_write(level)) GRAPE_TRY(host::check_command(*bytes));
        if (is_check) bytes = std::make_shared<const std::string>(host::kCheckMark + *bytes);
        const GroupId group = collection().shards[number];
        calls.push_back({0, group, level, std::move(bytes),
                         context_.timeout_ms(engine::is_read(client)), session[group]});
    }
    Replies replies;
    Status failure;
    auto part = parts.begin();
    for (const Outcome& each : context_.host.run(std::move(calls))) {
        uint64_t& seen = session[collection().shards[(part++)->first]];
        if (level != Level::async) seen = std::max(seen, each.index);
        host::ShardReply reply = {each.status, reply::WriteReply{.pending = true}};
        if (each.status.ok() && each.result != nullptr) reply = host::decode_reply(*each.result);
        if (each.status.code() == base::Code::not_found)
            reply.status = Catalogue().resolve(name_).status();
        if (reply.status.ok() && !reply.body)
            reply.status = Status::make_internal("a shard has sent no reply");
        if (failure.ok() || reply.status.code() == base::Code::unknown_outcome)
            failure = reply.status;
        replies.push_back(std::move(reply));
    }
    GRAPE_TRY(failure);
    return replies;
}

Status Sharded::check_read(const request::RequestBody& whole) const {
    if (!checks_whole_reads() || context_.request.is_internal) return {};
    return send({{0, whole}}, context_.consistency.read, true).status();
}

Result<reply::ReplyBody> Sharded::pass_on(const request::RequestBody& body) const {
    GRAPE_ASSIGN(Replies replies, send({{0, body}}, context_.consistency.read));
    return *std::move(replies[0].body);
}

Result<reply::WriteReply> Sharded::write(const Parts& parts,
                                         const request::RequestBody& whole) const {
    const Level level = context_.consistency.write;
    // Otherwise, a wrong vector would fail in one shard only, or after the reply.
    if (parts.size() > 1 || collection().is_strict || level == Level::async)
        GRAPE_TRY(send({{parts.begin()->first, whole}}, Level::linearizable, true).status());
    GRAPE_ASSIGN(Replies replies, send_for<reply::WriteReply>(parts, level));
    reply::WriteReply sum = body_of<reply::WriteReply>(replies[0]);
    for (size_t i = 1; i < replies.size(); ++i) {
        const reply::WriteReply& part = body_of<reply::WriteReply>(replies[i]);
        sum.version = std::max(sum.version, part.version);
        if (sum.points) *sum.points += part.points.value_or(0);
    }
    sum.durability = request::Durability::full;  // in the log
    return sum;
}

}  // namespace grape::net::cluster::gateway
