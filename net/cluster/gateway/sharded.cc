#include "net/cluster/gateway/sharded.h"

#include <algorithm>

#include "core/engine/read/reply_size.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kOwnReplicaMs = 100;  // after this, other replicas are asked too

// Returns nothing unless the condition selects shard keys.
std::optional<std::set<std::string>> tags_in(const query::Condition& condition) {
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    if (field == nullptr || field->key.to_string() != request::kShardKeyField) return std::nullopt;
    const auto* one = std::get_if<query::MatchValue>(&field->check);
    const auto* any = std::get_if<query::MatchAny>(&field->check);
    if (one == nullptr && any == nullptr) return std::nullopt;
    std::set<std::string> out;
    for (const query::MatchScalar& each : any ? any->values : std::vector{one->value}) {
        if (const auto* tag = std::get_if<std::string>(&each)) out.insert(*tag);
    }
    return out;
}

std::pair<std::string_view, uint32_t> start_of(const Shard& shard) {
    return {shard.key, shard.first_slot};
}

// Estimates the memory of a reply, and ends the reservation that a local replica has made for it.
struct PointBytes {
    uint64_t operator()(reply::ReplyPoint& point) const {
        return engine::read::ReplySize::bytes_of(point);
    }
    uint64_t operator()(reply::ScoredPoint& hit) const { return (*this)(hit.point); }
    template <typename Part>
    uint64_t operator()(Part& part) const {
        if constexpr (requires { part.memory.reset(); }) part.memory.reset();
        uint64_t bytes = 0;
        if constexpr (requires { part.points.begin(); }) {
            for (auto& each : part.points) bytes += (*this)(each);
        } else if constexpr (requires { part.results.begin(); }) {
            for (auto& each : part.results) bytes += (*this)(each);
        } else if constexpr (requires { part.groups.begin(); }) {
            for (auto& each : part.groups) bytes += (*this)(each);
        }
        return bytes;
    }
};

}  // namespace

Sharded::Sharded(const Context& context, std::shared_ptr<const Catalogue> catalogue,
                 std::string name)
    : context_(context),
      catalogue_(std::move(catalogue)),
      listed_name_(std::move(name)),
      name_(name_in_shards(listed_name_)),
      groups_(collection().shards) {
    std::ranges::sort(groups_, {},
                      [this](GroupId each) { return start_of(catalogue_->shards.at(each)); });
}

Result<Sharded> Sharded::open(const Context& context, const std::string& given) {
    const std::string& name =
        context.consistency.staged.empty() ? given : context.consistency.staged;
    std::shared_ptr<const Catalogue> catalogue = context.host.view()->catalogue;
    if (!catalogue->resolve(name).ok()) {
        GRAPE_ASSIGN(catalogue, context.catalogue());
    }
    GRAPE_TRY(check_identity(*catalogue, name, context.consistency.first_shard));
    GRAPE_ASSIGN(std::string resolved, catalogue->resolve(name));
    Sharded out(context, std::move(catalogue), std::move(resolved));
    if (out.collection().has_keys && std::ranges::count(context.consistency.without_keys, name))
        return Status::make_busy("collection_name: '", name, "' was just replaced; try again");
    if (const raft::Data& bytes = out.collection().regions) {
        GRAPE_ASSIGN(Regions regions, Regions::decode(bytes));
        out.regions_ = std::make_shared<const Regions>(std::move(regions));
    }
    return out;
}

// Without other shards, the first one of the collection remains, which has no points then.
void Sharded::keep_only(const std::function<bool(const Shard&)>& is_kept) {
    std::erase_if(groups_, [&](GroupId each) { return !is_kept(catalogue_->shards.at(each)); });
    if (groups_.empty()) groups_ = {collection().shards.front()};
}

Sharded Sharded::matching(request::FilterPtr& filter) const {
    Sharded out = *this;
    if (!collection().has_keys) return out;
    out.keep_only([](const Shard& each) { return !each.key.empty(); });
    if (filter == nullptr) return out;
    const auto rest = std::make_shared<query::Filter>(*filter);
    std::erase_if(rest->must, [&out](const query::Condition& condition) {
        const std::optional<std::set<std::string>> tags = tags_in(condition);
        if (tags) out.keep_only([&tags](const Shard& each) { return tags->contains(each.key); });
        return tags.has_value();
    });
    filter = rest;
    return out;
}

Sharded Sharded::in_regions(const std::vector<bool>& wanted) const {
    Sharded out = *this;
    out.keep_only([&wanted](const Shard& each) {
        const uint32_t region = region_of(each);
        return region >= wanted.size() || wanted[region];
    });
    return out;
}

Sharded Sharded::in_ranges_of(const request::FilterPtr& filter) const {
    return regions_ == nullptr ? *this : in_regions(regions_->matching(filter));
}

Sharded Sharded::near(const request::QueryPoints& search) const {
    return regions_ == nullptr ? *this : in_regions(regions_->needed_by(search));
}

Sharded Sharded::without_expired() const {
    Sharded out = *this;
    out.hides_expired_ = true;
    return out;
}

// The shard checks a search of another collection, so that only its rate limit applies.
Result<Sharded> Sharded::for_lookup(const std::vector<payload::PointId>& ids) const {
    if (collection().is_strict && !context_.request.is_internal && !ids.empty()) {
        request::QueryPoints search;
        search.query = request::Recommend{{ids.begin(), ids.end()}, {}};
        search.lookup_from = request::LookupFrom{name_};
        GRAPE_TRY(send({{0, std::move(search)}}, context_.consistency.read, true)[0].status);
    }
    Sharded out = *this;
    out.is_lookup_ = true;
    return out;
}

Result<Sharded> Sharded::successors(size_t number) const {
    GRAPE_ASSIGN(Sharded out, open(context_, name_));
    if (out.catalogue_->find_shard(groups_[number]) == nullptr) return missing_group(Level::quorum);
    const Shard& old = shard(number);
    const uint32_t end = catalogue_->end_slot(old);
    out.keep_only([&](const Shard& each) {
        return each.key == old.key && each.first_slot >= old.first_slot && each.first_slot < end;
    });
    return out;
}

std::optional<size_t> Sharded::shard_of(const payload::PointId& id) const {
    const bool has_keys = collection().has_keys;
    if (!has_keys && count() == 1) return 0;
    const std::string_view key = has_keys ? request::tag_in(id) : shard(0).key;
    if (has_keys && key.empty()) return std::nullopt;
    return shard_at(key, host::slot_of(id));
}

std::vector<size_t> Sharded::shards_for(const payload::PointId& id) const {
    std::vector<size_t> out;
    if (regions_ == nullptr) {
        if (const std::optional<size_t> number = shard_of(id)) out.push_back(*number);
        return out;
    }
    const uint32_t slot = host::slot_of(id);
    for (size_t number = 0; number < count(); ++number) {
        const uint32_t first = shard(number).first_slot;
        if (first == 0 || out.empty()) out.push_back(number);
        if (first <= slot) out.back() = number;
    }
    return out;
}

std::optional<size_t> Sharded::shard_at(std::string_view key, uint32_t slot) const {
    const auto after = std::ranges::upper_bound(
        groups_, std::pair(key, slot), {},
        [this](GroupId each) { return start_of(catalogue_->shards.at(each)); });
    const auto number = static_cast<size_t>(after - groups_.begin());
    if (number == 0 || shard(number - 1).key != key) return std::nullopt;
    return number - 1;
}

Sharded::Parts Sharded::to_all(const request::RequestBody& body) const {
    Parts parts;
    while (parts.size() < count()) parts.emplace(parts.size(), body);
    return parts;
}

bool Sharded::checks_whole_reads() const {
    return collection().is_strict && collection().shards.size() > 1;
}

// One confirmation serves all reads of a request.
Level Sharded::level_for(GroupId group, Level level) const {
    return level == Level::linearizable && context_.confirmed.contains(group) ? Level::session
                                                                              : level;
}

void Sharded::note_seen(GroupId group, Level level, uint64_t index) const {
    uint64_t& seen = context_.consistency.session[group];
    if (level != Level::async) seen = std::max(seen, index);
    if (level == Level::linearizable) context_.confirmed.insert(group);
}

// A restore may have replaced the shard. A write to the old one is gone with it.
Status Sharded::missing_group(Level level) const {
    if (context_.host.view()->catalogue->find_collection(listed_name_) == nullptr)
        return Catalogue().resolve(name_).status();
    return is_write(level) ? Status::make_busy("a shard of '", name_, "' was replaced; try again")
                           : Status::make_retry("a shard of '", name_, "' was replaced");
}

// A read with Level::session needs no majority.
std::vector<Outcome> Sharded::run(std::vector<Call> calls, Level level) const {
    return level == Level::session
               ? context_.host.run(std::move(calls), context_.consistency.client)
               : context_.run(std::move(calls));
}

// Short reads of this node's replicas run on this thread, which saves encoding and other threads.
void Sharded::run_here(std::vector<Errand>& errands, Level level, bool is_check) const {
    // Only encoding gives filters the meaning that they have on the other replicas.
    if (catalogue_->format <= 5) return;
    const NodeId self = context_.host.view()->self;
    std::vector<std::pair<Errand*, std::shared_ptr<const host::ShardData>>> own;
    std::vector<Call> barriers;
    for (Errand& each : errands) {
        const Shard& shard = catalogue_->shards.at(each.group);
        const auto data = context_.host.shards().find(replica_on(shard.settled, self));
        if (data == nullptr || (errands.size() > 1 && !data->reads_quickly())) return;
        // A half of a split may still lack writes of its parent.
        if (shard.fork_index != 0 && data->visible_index() < shard.fork_index) return;
        own.emplace_back(&each, data);
        const Level needed = level_for(each.group, level);
        const uint64_t seen = context_.consistency.session[each.group];
        if (needed == Level::linearizable ||
            (needed == Level::session && data->visible_index() < seen))
            barriers.push_back({0, each.group, needed, nullptr, kOwnReplicaMs, seen, self});
    }
    if (!barriers.empty()) {
        const std::vector<Outcome> outcomes = run(std::move(barriers), level);
        if (!std::ranges::all_of(outcomes, [](const Outcome& each) { return each.status.ok(); }))
            return;
    }
    for (const auto& [errand, data] : own) {
        errand->reply =
            data->read(errand->request, is_check, context_.consistency.client.cancelled);
        const std::optional<uint64_t> index = data->visible_index();
        index && errand->reply ? note_seen(errand->group, level, *index) : errand->reply.reset();
    }
}

void Sharded::run_anywhere(std::vector<Errand>& errands, Level level, bool is_check) const {
    std::vector<Call> calls;
    for (Errand& each : errands) {
        if (each.reply) continue;
        Result<raft::Data> bytes = encode_for_shard(each.request, catalogue_->format);
        const Status valid =
            bytes.ok() && is_write(level) ? host::check_command(**bytes) : bytes.status();
        if (!valid.ok()) {
            for (Errand& other : errands) other.reply = {valid};
            return;
        }
        if (is_check) *bytes = std::make_shared<const std::string>(host::kCheckMark + **bytes);
        calls.push_back({0, each.group, level_for(each.group, level), *std::move(bytes),
                         context_.timeout_ms(engine::is_read(context_.request)),
                         context_.consistency.session[each.group]});
    }
    if (calls.empty()) return;
    const std::vector<Outcome> outcomes = run(std::move(calls), level);
    auto outcome = outcomes.begin();
    for (Errand& each : errands) {
        if (each.reply) continue;
        const auto& [call, status, index, result] = *outcome++;
        if (status.ok()) note_seen(each.group, level, index);
        each.reply = {status, reply::WriteReply{.pending = true}};
        if (status.ok() && result != nullptr) each.reply = host::decode_reply(*result);
        if (status.code() == base::Code::not_found) each.reply->status = missing_group(level);
        if (each.reply->status.ok() && !each.reply->body)
            each.reply->status = Status::make_internal("a shard has sent no reply");
    }
}

Sharded::Replies Sharded::send(const Parts& parts, Level level, bool is_check,
                               const request::SearchPart* part) const {
    const request::Request& client = context_.request;
    // Only the shard that has the changes can count them.
    const bool was_checked = !is_check && checks_whole_reads() &&
                             !std::holds_alternative<request::GetChanges>(client.body);
    const bool is_internal = client.is_internal || hides_expired_ || is_lookup_ || was_checked;
    std::vector<Errand> errands;
    for (const auto& [number, body] : parts) {
        errands.push_back({groups_[number],
                           {body,
                            {},
                            0,
                            client.timeout_s,
                            client.server_timeout_s,
                            is_internal,
                            shard(number).splits},
                           {}});
        request::Request& own = errands.back().request;
        if (!is_check && std::holds_alternative<request::QueryPoints>(body))
            ++context_.host.shard_searches();
        // This marks a read that prepares a write, and so also finds points that have expired.
        if (!hides_expired_ && !engine::is_read(client) && engine::is_read(own)) own.room_bytes = 1;
        if (is_write(level) || request::kind_of(body) == request::Kind::points)
            own.wall_ms = base::Clock::system().wall_ms();
        // Encoding in the format 5 leaves both out.
        own.has_format_6 =
            !engine::is_read(own) || std::holds_alternative<request::GetCollection>(body);
        own.is_copy = own.has_format_6 && client.is_copy;
        if (is_write(level)) own.write.idempotency_key = context_.idempotency_key;
        if (part != nullptr) own.part = std::make_shared<request::SearchPart>(*part);
    }
    if (is_write(level)) {
        run_write(errands, level);
    } else {
        run_here(errands, level, is_check);
        run_anywhere(errands, level, is_check);
    }
    Replies replies;
    for (Errand& each : errands) {
        host::ShardReply& reply = replies.emplace_back(*std::move(each.reply));
        if (!reply.status.ok() || !context_.host.memory().replies().limited()) continue;
        const uint64_t bytes = std::visit(PointBytes(), *reply.body);
        reply.status = context_.memory.grow(bytes, "reply");
    }
    return replies;
}

Status Sharded::check_read(const request::RequestBody& whole) const {
    if (!checks_whole_reads() || context_.request.is_internal) return {};
    return send({{0, whole}}, context_.consistency.read, true)[0].status;
}

Result<reply::ReplyBody> Sharded::pass_on(const request::RequestBody& body) const {
    Replies replies = send({{0, body}}, context_.consistency.read);
    GRAPE_TRY(replies[0].status);
    return *std::move(replies[0].body);
}

}  // namespace grape::net::cluster::gateway
