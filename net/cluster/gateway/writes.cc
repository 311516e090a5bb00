#include "net/cluster/gateway/writes.h"

#include <algorithm>

#include "core/request/validate.h"
#include "net/cluster/gateway/region_writes.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using Parts = Sharded::Parts;

namespace {

// Gives each shard a copy of the write with its own items. `items_of` selects them in a write.
template <typename Write>
Result<Parts> split_items(const Sharded& shards, Write write, const auto& items_of,
                          const auto& id_of) {
    auto items = std::exchange(items_of(write), {});
    Parts parts;
    for (auto& each : items) {
        const std::optional<size_t> number = shards.shard_of(id_of(each));
        if (!number) return Status::make_invalid("shard_key: is missing, or does not exist");
        request::RequestBody& part = parts.try_emplace(*number, write).first->second;
        items_of(std::get<Write>(part)).push_back(std::move(each));
    }
    if (parts.empty()) parts.emplace(0, std::move(write));
    return parts;
}

template <typename Write>
Result<Parts> split(const Sharded& shards, const Write& write) {
    if constexpr (requires { write.points; }) {
        return split_items(
            shards, write, [](Write & each) -> auto& { return each.points; },
            [](const request::PointInput& point) { return point.id; });
    } else if constexpr (requires { write.selection; }) {
        if (write.selection.filter == nullptr) {
            return split_items(
                shards, write, [](Write & each) -> auto& { return each.selection.ids; },
                std::identity());
        }
        request::FilterPtr rest = write.selection.filter;
        const Sharded some = shards.matching(rest);
        Parts parts;
        for (size_t number = 0; number < shards.count() && parts.size() < some.count(); ++number) {
            if (shards.group(number) == some.group(parts.size())) parts.emplace(number, write);
        }
        if (parts.empty()) parts.emplace(0, write);
        return parts;
    } else {
        return shards.to_all(write);
    }
}

Result<Parts> split(const Sharded& shards, const request::BatchUpdate& batch) {
    std::set<size_t> numbers;
    for (const request::PointOperation& operation : batch.operations) {
        GRAPE_ASSIGN(const Parts parts,
                     std::visit([&](const auto& each) { return split(shards, each); }, operation));
        for (const auto& [number, part] : parts) numbers.insert(number);
    }
    if (numbers.size() != 1) return cross_shard_error("a batch is atomic, so it");
    return Parts{{*numbers.begin(), batch}};
}

Result<Parts> split_body(const Sharded& shards, const request::RequestBody& body) {
    return std::visit([&](const auto& each) { return split(shards, each); }, body);
}

Status send_again(const Sharded& shards, size_t number, const request::RequestBody& part,
                  std::optional<reply::WriteReply>& sum) {
    GRAPE_TRY(shards.context().wait_for_split());
    GRAPE_ASSIGN(const Sharded now, shards.successors(number));
    GRAPE_ASSIGN(const Parts parts, split_body(now, part));
    return send_parts(now, parts, sum);
}

Status check_upsert(const Sharded& shards, const request::UpsertPoints& upsert) {
    if (upsert.mode == request::UpdateMode::insert_only) return {};
    std::set<payload::PointId> ids;
    for (const request::PointInput& each : upsert.points) {
        ids.erase(each.id);  // the last entry of an id decides
        if (each.lacks_vector) ids.insert(each.id);
    }
    std::map<size_t, query::HasId> by_shard;
    for (const payload::PointId& id : ids) {
        for (const size_t number : shards.shards_for(id)) by_shard[number].ids.push_back(id);
    }
    if (by_shard.empty()) return {};
    Parts parts;
    for (auto& [number, own] : by_shard) {
        request::ScrollPoints scroll;
        scroll.collection = shards.name();
        scroll.limit = own.ids.size();
        scroll.with_payload = {};
        scroll.with_vectors.kind = request::WithVectors::Kind::all;
        query::Filter filter = upsert.update_filter ? *upsert.update_filter : query::Filter();
        filter.must.emplace_back(std::move(own));
        scroll.filter = std::make_shared<query::Filter>(std::move(filter));
        parts.emplace(number, std::move(scroll));
    }
    GRAPE_ASSIGN(Sharded::Replies replies,
                 shards.without_expired().read<reply::ScrollReply>(parts));
    for (host::ShardReply& each : replies) {
        for (const reply::ReplyPoint& point : body_of<reply::ScrollReply>(each).points) {
            if (point.vectors && !point.vectors->empty()) return request::erases_vector(point.id);
        }
    }
    return {};
}

// A shard refuses its own part if that erases a vector by mistake. This read comes first where
// other shards would still write or move points, or the client would not get the error.
Status check_lacking_vectors(const Sharded& shards, const request::RequestBody& body) {
    const bool shard_refuses = shards.context().consistency.write != Level::async;
    if (const auto* upsert = std::get_if<request::UpsertPoints>(&body))
        return shard_refuses && shards.count() == 1 ? Status() : check_upsert(shards, *upsert);
    const auto* batch = std::get_if<request::BatchUpdate>(&body);
    if (batch == nullptr || shard_refuses) return {};
    for (const request::PointOperation& each : batch->operations) {
        if (const auto* upsert = std::get_if<request::UpsertPoints>(&each))
            GRAPE_TRY(check_upsert(shards, *upsert));
    }
    return {};
}

Status send_whole(const Sharded& shards, const request::RequestBody& body,
                  std::optional<reply::WriteReply>& sum) {
    GRAPE_TRY(check_lacking_vectors(shards, body));
    if (shards.regions() != nullptr && depends_on_regions(body))
        return write_in_regions(shards, body, sum);
    GRAPE_ASSIGN(const Parts parts, split_body(shards, body));
    // Each shard checks its own points for a new `ttl_field`.
    const auto* const update = std::get_if<request::UpdateCollection>(&body);
    if (update != nullptr && update->ttl_field && parts.size() > 1) {
        for (const host::ShardReply& each : shards.send(parts, Level::linearizable, true))
            GRAPE_TRY(each.status);
    }
    // Otherwise, a wrong vector would fail in one shard only, or after the reply.
    if (parts.size() > 1 || shards.collection().is_strict ||
        shards.context().consistency.write == Level::async)
        GRAPE_TRY(shards.send({{parts.begin()->first, body}}, Level::linearizable, true)[0].status);
    return send_parts(shards, parts, sum);
}

Result<reply::WriteReply> write_batch(const Context& context, request::BatchUpdate& batch) {
    std::optional<Sharded> shards;
    for (request::PointOperation& operation : batch.operations) {
        std::string& name = std::visit(
            [](auto& each) -> auto& { return each.collection; }, operation);
        GRAPE_ASSIGN(const Sharded own, Sharded::open(context, name));
        name = own.name();
        if (!shards) shards.emplace(own);
        if (name != shards->name()) return cross_shard_error("a batch is atomic, so it");
    }
    if (!shards) return reply::WriteReply{.points = 0};
    batch.collection = shards->name();
    return write_to(*shards, batch);
}

template <typename Write>
Result<reply::WriteReply> write_one(const Context& context, Write& write) {
    if constexpr (std::is_same_v<Write, request::BatchUpdate>) {
        return write_batch(context, write);
    } else if constexpr (requires { write.collection.size(); }) {
        GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, write.collection));
        write.collection = shards.name();
        return write_to(shards, std::move(write));
    } else {
        return Status::make_unsupported("request: not supported in a cluster");
    }
}

}  // namespace

Status send_parts(const Sharded& shards, const Parts& parts,
                  std::optional<reply::WriteReply>& sum) {
    Status failure;
    auto part = parts.begin();
    for (host::ShardReply& each : shards.send(parts, shards.context().consistency.write)) {
        const auto& [number, own] = *part++;
        Status status = each.status;
        if (status.code() == base::Code::retry) {
            status = send_again(shards, number, own, sum);
        } else if (const auto* done =
                       status.ok() ? std::get_if<reply::WriteReply>(&*each.body) : nullptr) {
            if (sum && sum->points) *sum->points += done->points.value_or(0);
            if (!sum) sum = *done;
            shards.context().is_repeated |= done->repeated;
            sum->repeated = sum->repeated && done->repeated;
            sum->version = std::max(sum->version, done->version);
        }
        if (failure.ok() || status.code() == base::Code::unknown_outcome) failure = status;
    }
    return failure;
}

Status check_write(const Sharded& shards, const request::RequestBody& body) {
    size_t number = 0;
    if (shards.regions() == nullptr) {
        GRAPE_ASSIGN(const Parts parts, split_body(shards, body));
        number = parts.begin()->first;
    }
    return shards.send({{number, body}}, Level::linearizable, true)[0].status;
}

Result<reply::WriteReply> write_to(const Sharded& shards, const request::RequestBody& body) {
    const host::WriteGate::Ticket running = shards.context().host.write_gate().enter(shards.name());
    std::optional<reply::WriteReply> sum;
    const Status sent = send_whole(shards, body, sum);
    // These codes invite the client to send the write again, perhaps with another key.
    const bool may_pass = sent.code() == base::Code::busy || sent.code() == base::Code::full ||
                          sent.code() == base::Code::closed;
    if (may_pass && sum && !shards.context().request.write.idempotency_key.empty())
        return Status::make_unknown_outcome("only some shards have the write: ", sent.message());
    GRAPE_TRY(sent);
    if (!sum) return Status::make_internal("a shard has sent the wrong kind of reply");
    sum->durability = request::Durability::full;  // in the log
    return *sum;
}

Result<reply::ReplyBody> write(const Context& context, request::RequestBody body) {
    GRAPE_ASSIGN(const reply::WriteReply reply,
                 std::visit([&context](auto& each) { return write_one(context, each); }, body));
    return reply::ReplyBody(reply);
}

}  // namespace grape::net::cluster::gateway
