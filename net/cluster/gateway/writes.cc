#include "net/cluster/gateway/writes.h"

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

// Gives each shard a copy of the write with its own items. `items_of` selects them in a write.
template <typename Write>
Sharded::Parts split_items(const Sharded& shards, Write write, const auto& items_of,
                           const auto& id_of) {
    auto items = std::exchange(items_of(write), {});
    Sharded::Parts parts;
    for (auto& each : items) {
        request::RequestBody& part =
            parts.try_emplace(shards.shard_of(id_of(each)), write).first->second;
        items_of(std::get<Write>(part)).push_back(std::move(each));
    }
    if (parts.empty()) parts.emplace(0, std::move(write));
    return parts;
}

template <typename Write>
Sharded::Parts split(const Sharded& shards, const Write& write) {
    if constexpr (requires { write.points; }) {
        return split_items(
            shards, write, [](Write & each) -> auto& { return each.points; },
            [](const request::PointInput& point) { return point.id; });
    } else if constexpr (requires { write.selection; }) {
        if (write.selection.filter != nullptr) return shards.to_all(write);
        return split_items(
            shards, write, [](Write & each) -> auto& { return each.selection.ids; },
            std::identity());
    } else {
        return shards.to_all(write);
    }
}

Result<reply::WriteReply> write_batch(const Context& context, request::BatchUpdate& batch) {
    std::optional<Sharded> shards;
    std::optional<size_t> shard;
    for (request::PointOperation& operation : batch.operations) {
        GRAPE_TRY(std::visit(
            [&](auto& each) -> Status {
                GRAPE_ASSIGN(const Sharded own, Sharded::open(context, each.collection));
                each.collection = own.name();
                if (!shards) shards.emplace(own);
                const Sharded::Parts parts = split(own, each);
                if (!shard) shard = parts.begin()->first;
                if (own.name() == shards->name() && parts.size() == 1 && parts.contains(*shard))
                    return {};
                return cross_shard_error("a batch is atomic, so it");
            },
            operation));
    }
    if (!shards) return reply::WriteReply{.points = 0};
    batch.collection = shards->name();
    return shards->write({{*shard, batch}}, batch);
}

template <typename Write>
Result<reply::WriteReply> write_one(const Context& context, Write& write) {
    if constexpr (std::is_same_v<Write, request::BatchUpdate>) {
        return write_batch(context, write);
    } else if constexpr (requires { write.collection.size(); }) {
        GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, write.collection));
        write.collection = shards.name();
        return shards.write(split(shards, write), write);
    } else {
        return Status::make_unsupported("request: not supported in a cluster");
    }
}

}  // namespace

Result<reply::ReplyBody> write(const Context& context, request::RequestBody body) {
    GRAPE_ASSIGN(const reply::WriteReply reply,
                 std::visit([&context](auto& each) { return write_one(context, each); }, body));
    return reply::ReplyBody(reply);
}

}  // namespace grape::net::cluster::gateway
