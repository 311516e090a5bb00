// Sharded: the shards of one collection, or some of them, for one request. It sends parts of the
// request to them at the same time, and waits for all replies. Not thread-safe.
#pragma once

#include "net/cluster/gateway/context.h"
#include "net/cluster/gateway/regions.h"

namespace grape::net::cluster::gateway {

class Sharded {
  public:
    // The requests for some of the shards, by their number. They must use name().
    using Parts = std::map<size_t, request::RequestBody>;
    using Replies = std::vector<host::ShardReply>;

    // `name` may be an alias.
    static base::Result<Sharded> open(const Context& context, const std::string& name);
    // Returns the shards of the keys that the filter demands, and removes that condition.
    Sharded matching(request::FilterPtr& filter) const;
    // These two return the shards of the regions that a filter or one stage of a search needs.
    Sharded in_ranges_of(const request::FilterPtr& filter) const;
    Sharded near(const request::QueryPoints& search) const;
    // Returns the same shards for reads that prepare a write, but must not find expired points.
    Sharded without_expired() const;
    // Takes the tokens of strict mode for reading these points by `lookup_from` or `with_lookup`.
    // Returns the same shards for that read, which they do not check again.
    base::Result<Sharded> for_lookup(const std::vector<payload::PointId>& ids) const;
    // Returns the shards that now have the slots of this one.
    base::Result<Sharded> successors(size_t number) const;

    const Context& context() const { return context_; }
    // name() is for requests to shards, listed_name() for the catalogue. They differ in a restore.
    const std::string& name() const { return name_; }
    const std::string& listed_name() const { return listed_name_; }
    const Catalogue& catalogue() const { return *catalogue_; }
    const Collection& collection() const { return catalogue_->collections.at(listed_name_); }
    size_t count() const { return groups_.size(); }
    GroupId group(size_t number) const { return groups_[number]; }
    const Shard& shard(size_t number) const { return catalogue_->shards.at(groups_[number]); }
    // Returns null unless values place the points.
    const Regions* regions() const { return regions_.get(); }
    // Returns nothing if the id has no shard key of these shards. They must be of one region.
    std::optional<size_t> shard_of(const payload::PointId& id) const;
    // Returns the shards that may have the id: at most one of each region.
    std::vector<size_t> shards_for(const payload::PointId& id) const;
    Parts to_all(const request::RequestBody& body) const;

    // Returns the first error of any shard. The replies are in the order of the parts, and have a
    // body of the type `Reply`.
    template <typename Reply>
    base::Result<Replies> read(const Parts& parts,
                               const request::SearchPart* part = nullptr) const {
        Replies replies = send(parts, context_.consistency.read, false, part);
        for (const host::ShardReply& each : replies) {
            GRAPE_TRY(each.status);
            if (!std::holds_alternative<Reply>(*each.body))
                return base::Status::make_internal("a shard has sent the wrong kind of reply");
        }
        return replies;
    }
    // Applies strict mode to the read of a client, which must use name(). With several shards,
    // the parts have other limits and filters than the client has sent, so they are not checked.
    base::Status check_read(const request::RequestBody& whole) const;
    // For one shard.
    base::Result<reply::ReplyBody> pass_on(const request::RequestBody& body) const;
    // Each reply has an error or a body. With `is_check`, the requests are only checked.
    Replies send(const Parts& parts, Level level, bool is_check = false,
                 const request::SearchPart* part = nullptr) const;

  private:
    // The request for one shard.
    struct Errand {
        GroupId group = 0;
        request::Request request;
        std::optional<host::ShardReply> reply;

        bool exceeds_limit() const { return reply && reply->status.code() == base::Code::limit; }
    };

    Sharded(const Context& context, std::shared_ptr<const Catalogue> catalogue, std::string name);
    Sharded in_regions(const std::vector<bool>& wanted) const;
    std::optional<size_t> shard_at(std::string_view key, uint32_t slot) const;
    void keep_only(const std::function<bool(const Shard&)>& is_kept);
    bool checks_whole_reads() const;
    Level level_for(GroupId group, Level level) const;
    std::vector<Outcome> run(std::vector<Call> calls, Level level) const;
    base::Status missing_group(Level level) const;
    void run_here(std::vector<Errand>& errands, Level level, bool is_check) const;
    void run_anywhere(std::vector<Errand>& errands, Level level, bool is_check) const;
    void note_seen(GroupId group, Level level, uint64_t index) const;
    // sharded_room.cc
    void give_room(std::vector<Errand>& errands, uint64_t divisor) const;
    void run_write(std::vector<Errand>& errands, Level level) const;
    void run_in_turn(std::vector<Errand>& errands, Level level, uint64_t until_ms) const;

    const Context& context_;
    std::shared_ptr<const Catalogue> catalogue_;
    std::string listed_name_, name_;
    std::shared_ptr<const Regions> regions_;
    std::vector<GroupId> groups_;  // sorted by key and first slot; never empty
    bool hides_expired_ = false, is_lookup_ = false;
};

// Returns the body of a reply of read<Reply>().
template <typename Reply>
Reply& body_of(host::ShardReply& reply) {
    return std::get<Reply>(*reply.body);
}

}  // namespace grape::net::cluster::gateway
