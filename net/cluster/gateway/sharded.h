// Sharded: the shards of one collection, for one request. It sends parts of the request to them at
// the same time, and waits for all replies. Not thread-safe.
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

class Sharded {
  public:
    // The requests for some of the shards, by their number. They must use name().
    using Parts = std::map<size_t, request::RequestBody>;
    using Replies = std::vector<host::ShardReply>;

    // `name` may be an alias.
    static base::Result<Sharded> open(const Context& context, const std::string& name);

    const std::string& name() const { return name_; }
    const Collection& collection() const { return catalogue_->collections.at(name_); }
    size_t count() const { return collection().shards.size(); }
    const Shard& shard(size_t number) const {
        return catalogue_->shards.at(collection().shards[number]);
    }
    size_t shard_of(const payload::PointId& id) const;
    Parts to_all(const request::RequestBody& body) const;

    // These return the first error of any shard. The replies are in the order of the parts, and
    // have a body of the type `Reply`.
    template <typename Reply>
    base::Result<Replies> read(const Parts& parts) const {
        return send_for<Reply>(parts, context_.consistency.read);
    }
    // Applies strict mode to the read of a client, which must use name(). With several shards,
    // the parts have other limits and filters than the client has sent, so they are not checked.
    base::Status check_read(const request::RequestBody& whole) const;
    // For a collection with one shard.
    base::Result<reply::ReplyBody> pass_on(const request::RequestBody& body) const;
    // Each part is atomic. `whole` is what they were made from; it is checked first if necessary.
    base::Result<reply::WriteReply> write(const Parts& parts,
                                          const request::RequestBody& whole) const;

  private:
    Sharded(const Context& context, std::shared_ptr<const Catalogue> catalogue, std::string name)
        : context_(context), catalogue_(std::move(catalogue)), name_(std::move(name)) {}
    bool checks_whole_reads() const { return collection().is_strict && count() > 1; }
    base::Result<Replies> send(const Parts& parts, Level level, bool is_check = false) const;
    template <typename Reply>
    base::Result<Replies> send_for(const Parts& parts, Level level) const {
        GRAPE_ASSIGN(Replies replies, send(parts, level));
        for (const host::ShardReply& each : replies) {
            if (!std::holds_alternative<Reply>(*each.body))
                return base::Status::make_internal("a shard has sent the wrong kind of reply");
        }
        return replies;
    }

    const Context& context_;
    std::shared_ptr<const Catalogue> catalogue_;
    std::string name_;
};

// Returns the body of a reply of read<Reply>().
template <typename Reply>
Reply& body_of(host::ShardReply& reply) {
    return std::get<Reply>(*reply.body);
}

}  // namespace grape::net::cluster::gateway
