// The part of ShardData that applies the steps of a split (net/cluster/splitter.h), and feeds
// its halves (half.h).
#include "core/base/check.h"
#include "net/cluster/host/shard_data.h"

namespace grape::net::cluster::host {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

// These decide what an entry deletes, so they are part of the format.
constexpr size_t kTrimmedPointsMax = 50'000;
constexpr uint64_t kTrimPagePoints = 10'000;

JsonValue settings_with(const Ownership& state) {
    JsonValue list = JsonValue::make_array(), out = JsonValue::make_object();
    for (const uint64_t each : {static_cast<uint64_t>(state.phase), state.splits, state.child,
                                state.fork_index, uint64_t{state.is_taken_back}})
        list.items().push_back(JsonValue::of_unsigned(each));
    out.members().emplace_back(kOwnershipSetting, std::move(list));
    return out;
}

}  // namespace

Result<Ownership> ownership_in(const request::CollectionConfig& config) {
    const JsonValue* list =
        config.qdrant_settings ? config.qdrant_settings->find(kOwnershipSetting) : nullptr;
    if (list == nullptr) return Ownership();
    const std::vector<JsonValue>& items = list->items();
    if (items.size() != 5 ||
        items[0].as_unsigned() > static_cast<uint64_t>(Ownership::Phase::trimming))
        return Status::make_corrupt("the ownership of the replica is damaged");
    return Ownership{static_cast<Ownership::Phase>(items[0].as_unsigned()), items[1].as_unsigned(),
                     items[2].as_unsigned(), items[3].as_unsigned(), items[4].as_unsigned() != 0};
}

Result<raft::Data> ShardData::run(const SplitStep& step) {
    const std::shared_ptr<const Open> open = current();
    const uint64_t index = applied_ + 1;
    GRAPE_ASSIGN(const bool has_trimmed, open->ownership.trims(step) ? trim(step) : false);
    if (open->collection.empty()) {
        GRAPE_TRY(open->database->commit_nothing());
    } else if (!has_trimmed) {
        trimmed_.reset();
        request::UpdateCollection update;
        update.collection = open->collection;
        update.qdrant_settings = settings_with(open->ownership.after(step, index));
        GRAPE_TRY(run_internal(*open->database, std::move(update)).status());
        GRAPE_TRY(publish(open->database));
        if (step.kind == SplitStep::Kind::fork && current()->ownership.fork_index == index)
            node_.fork(step.child);
    }
    return std::make_shared<const std::string>(encode_ownership(current()->ownership));
}

bool ShardData::is_frozen() const {
    const std::shared_ptr<const Open> open = current();
    return open == nullptr || open->ownership.phase != Ownership::Phase::open;
}

Result<std::shared_ptr<const KeptCommit>> ShardData::begin_halves(
    const std::array<std::shared_ptr<Half>, 2>& halves) {
    end_halves(Status::make_cancelled("another copy has begun"));
    const std::shared_ptr<const Open> open = current();
    if (is_frozen() || open->collection.empty() || open->ownership.child >= halves[0]->child)
        return Status::make_busy("the replica has no data, or takes no writes");
    GRAPE_TRY(summary().status());
    halves_.assign(halves.begin(), halves.end());
    return keep_commit();
}

void ShardData::end_halves(const Status& reason) {
    for (const std::shared_ptr<Half>& each : std::exchange(halves_, {})) each->fail(reason);
}

Result<std::pair<uint64_t, std::string>> ShardData::summary() const {
    const std::shared_ptr<const Open> open = current();
    GRAPE_ASSIGN(auto info,
                 run_internal(*open->database, request::GetCollection{open->collection}));
    if (info.config.change_feed_commits != 0)
        return Status::make_unsupported("the collection has a change feed");
    info.config.qdrant_settings.reset();
    return std::pair(info.history_hash,
                     *encode_request({request::CreateCollection{"", std::move(info.config)}, {}}));
}

void ShardData::tell_halves(const raft::Entry& entry, const raft::Data& result) {
    std::erase_if(halves_, [](const std::shared_ptr<Half>& each) { return each->is_over(); });
    if (halves_.empty()) return;
    if (is_shunned_) return end_halves(Status::make_busy("the replica differs from the others"));
    Half::Change change = {applied_};
    if (entry.command != nullptr && entry.command->starts_with(kSplitMark)) {
        const Ownership state = current()->ownership;
        if (state.child != halves_.front()->child || state.fork_index != applied_)
            return end_halves(Status::make_busy("the log has a step of another split"));
        const auto end = summary();
        if (!end.ok()) return end_halves(end.status());
        change.end = *end;
    } else if (result != nullptr) {
        const ShardReply reply = decode_reply(*result);
        const auto* done = reply.body ? std::get_if<reply::WriteReply>(&*reply.body) : nullptr;
        if (reply.status.ok() && done != nullptr && !done->repeated)
            change = {applied_, entry.command, done->version};
    }
    for (const std::shared_ptr<Half>& each : halves_) each->add(change);
    if (change.end) halves_.clear();
}

// The history hash of a half depends on when its copy was made, so the last change replaces it.
Status ShardData::repeat(const Half& half, const Half::Change& change) {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr || change.index != applied_ + 1)
        return Status::make_internal("a half lacks the entries before ", change.index);
    engine::Database& database = *open->database;
    if (change.end) {
        GRAPE_ASSIGN(const auto own, summary());
        if (own.second != change.end->second)
            return Status::make_internal("a half has other settings than its shard");
        const request::Request none = {request::BatchUpdate{open->collection, {}}, {}};
        GRAPE_TRY(database.write_version(none, change.end->first).status());
    } else if (change.command != nullptr) {
        GRAPE_TRY(check_room(directory_, change.command->size()));
        GRAPE_ASSIGN(request::Request given, decode_request(*change.command));
        const bool has_points = request::kind_of(given.body) == request::Kind::points;
        if (has_points) given.body = half.part_of(std::move(given.body), open->collection);
        const request::Request own = {
            .body = std::move(given.body),
            .write = {.idempotency_key = std::move(given.write.idempotency_key)},
            .is_internal = true,
            .wall_ms = given.wall_ms,
            .has_format_6 = given.has_format_6,
            .is_copy = given.is_copy};
        reply::WriteReply done;
        if (has_points && change.version != 0) {
            GRAPE_ASSIGN(done, database.write_version(own, 0));
        } else {
            GRAPE_ASSIGN(const reply::Reply reply, database.execute(own));
            done = std::get<reply::WriteReply>(reply.body);
        }
        if (done.version != change.version)
            return Status::make_internal("entry ", change.index, " made another version in a half");
        if (!has_points) GRAPE_TRY(publish(open->database));
    }
    GRAPE_ASSIGN(const uint64_t commit, database.last_commit());
    if (commit == applied_) GRAPE_TRY(database.commit_nothing());
    GRAPE_ASSIGN(applied_, database.last_commit());
    GRAPE_DCHECK(applied_ == change.index);
    return {};
}

// Deletes the first points of the other shard. Returns false, without a commit, if none is left.
Result<bool> ShardData::trim(const SplitStep& step) {
    const std::shared_ptr<const Open> open = current();
    request::DeletePoints others = {open->collection, {}};
    std::vector<payload::PointId>& ids = others.selection.ids;
    request::ScrollPoints scroll;
    scroll.collection = open->collection;
    scroll.limit = kTrimPagePoints;
    scroll.with_payload = {};
    scroll.offset = trimmed_;
    do {
        GRAPE_ASSIGN(const auto page, run_internal(*open->database, scroll));
        for (const reply::ReplyPoint& each : page.points) {
            const uint32_t slot = slot_of(each.id);
            if ((slot < step.first_slot || slot >= step.end_slot) && ids.size() < kTrimmedPointsMax)
                ids.push_back(each.id);
        }
        scroll.offset = page.next_page_offset;
    } while (scroll.offset && ids.size() < kTrimmedPointsMax);
    if (ids.empty()) return false;
    const payload::PointId last = ids.back();
    GRAPE_TRY(run_internal(*open->database, std::move(others)).status());
    trimmed_ = last;
    return true;
}

}  // namespace grape::net::cluster::host
