#include "net/cluster/gateway/region_writes.h"

#include <algorithm>
#include <thread>

#include "core/base/check.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "net/cluster/gateway/reads.h"
#include "net/cluster/gateway/writes.h"
#include "net/cluster/repair/one_copy.h"

namespace grape::net::cluster::gateway {

using base::Code;
using base::Result;
using base::Status;
using payload::PointId;
using repair::Located;
using repair::Targets;
using repair::Versions;

namespace {

constexpr int kRoundsMax = 16;

Status cannot_move(const PointId* id, std::string_view what) {
    return Status::make_cross_shard(what, " cannot move ",
                                    id != nullptr ? "point " + id->to_string() : "points",
                                    " to another shard; upsert the whole point instead");
}

class RegionWriter final : public repair::RegionSteps {
  public:
    RegionWriter(const Sharded& shards, std::optional<reply::WriteReply>& sum)
        : shards_(shards), sum_(sum) {}

    Status write(const request::UpsertPoints& upsert);
    Status write(const request::UpdateVectors& update);
    Status write(const request::DeleteVectorName& deletion);
    template <typename Other>
    Status write(const Other& other);

    Result<Located> look_for(const std::vector<PointId>& ids) override;
    Status touch(const Targets& copies) override;
    Status write_again(const Targets& points) override;
    Result<Located> erase(const Located& copies) override;
    Result<std::shared_ptr<const Catalogue>> latest_catalogue() override {
        return shards_->context().host.latest_catalogue(kUnavailableMs);
    }
    bool begin_round(int round) override;

  private:
    const Regions& regions() const { return *shards_->regions(); }
    size_t shard_in(uint32_t region, const PointId& id) const {
        return shards_->shards_for(id).at(region);
    }
    uint32_t any_region_of(const PointId& id) const;
    // Returns the points that exist in another region than their target.
    Result<std::set<PointId>> find_moving(const Targets& targets) const;
    Result<Targets> choose_targets(const request::UpsertPoints& upsert, bool has_condition) const;
    // Returns the shards for a write that cannot move the point to the `wanted` region.
    Result<std::vector<size_t>> shards_with(const PointId& id, Regions::Region wanted) const;
    Sharded::Parts parts_for(const Targets& targets) const;
    Status send_upsert(Targets targets, bool has_condition);
    Status write_by_filter(const request::RequestBody& body, const request::FilterPtr& filter,
                           Regions::Region region);
    // `parts_of` makes the parts from `found_`.
    Status write_in_place(const std::vector<PointId>& ids,
                          const std::function<Result<Sharded::Parts>()>& parts_of);

    std::optional<Sharded> shards_;  // replaced after a split
    std::optional<reply::WriteReply>& sum_;
    Located found_;
    const request::UpsertPoints* upsert_ = nullptr;
    uint64_t end_ms_ = 0;  // of the rounds
};

Result<Located> RegionWriter::look_for(const std::vector<PointId>& ids) {
    const Context& context = shards_->context();
    for (;;) {
        context.confirmed.clear();
        context.memory.release();
        const Result<std::vector<Copies>> copies = find_copies(*shards_, {"", ids, {}, {}});
        if (copies.status().code() != Code::retry) {
            GRAPE_TRY(copies.status());
            Located found;
            for (size_t i = 0; i < ids.size(); ++i) {
                Versions& versions = found[ids[i]];
                for (const auto& [number, point] : (*copies)[i])
                    versions[region_of(shards_->shard(number))] = point.version;
            }
            return found;
        }
        GRAPE_TRY(context.wait_for_split());
        GRAPE_ASSIGN(const Sharded now, Sharded::open(context, shards_->name()));
        shards_.emplace(now);
    }
}

uint32_t RegionWriter::any_region_of(const PointId& id) const {
    const Versions& versions = found_.at(id);
    return versions.empty() ? host::slot_of(id) % regions().count() : versions.begin()->first;
}

// Any shard can report that a point is missing.
Result<std::vector<size_t>> RegionWriter::shards_with(const PointId& id,
                                                      Regions::Region wanted) const {
    std::vector<size_t> out;
    for (const auto& [region, version] : found_.at(id)) {
        if (wanted.value_or(region) != region) return cannot_move(&id, "this write");
        out.push_back(shard_in(region, id));
    }
    if (out.empty()) out.push_back(shard_in(wanted.value_or(0), id));
    return out;
}

// For a condition, an expired copy does not exist.
Result<std::set<PointId>> RegionWriter::find_moving(const Targets& targets) const {
    std::vector<PointId> ids;
    for (const auto& [id, target] : targets) {
        const Versions& versions = found_.at(id);
        if (versions.size() != versions.count(target)) ids.push_back(id);
    }
    std::set<PointId> out;
    if (ids.empty()) return out;
    GRAPE_ASSIGN(const std::vector<Copies> copies,
                 find_copies(shards_->without_expired(), {"", ids, {}, {}}));
    for (size_t i = 0; i < ids.size(); ++i) {
        if (!copies[i].empty()) out.insert(ids[i]);
    }
    return out;
}

// The last entry of an id decides. A condition can only be checked in the shard that has the point.
Result<Targets> RegionWriter::choose_targets(const request::UpsertPoints& upsert,
                                             bool has_condition) const {
    Targets out;
    for (const request::PointInput& each : upsert.points) {
        GRAPE_ASSIGN(const Regions::Region region, regions().of_point(each));
        const auto [entry, is_new] = out.try_emplace(each.id, any_region_of(each.id));
        if (!is_new && has_condition && region && *region != entry->second)
            return cannot_move(&each.id, "a write with a condition");
        if (region) entry->second = *region;
    }
    if (!has_condition) return out;
    GRAPE_ASSIGN(const std::set<PointId> moving, find_moving(out));
    for (const request::PointInput& each : upsert.points) {
        const Versions& versions = found_.at(each.id);
        const auto target = out.find(each.id);
        if (target == out.end() || !moving.contains(each.id)) continue;
        if (each.if_version == 0) {
            return Status::make_conflict("if_version: point ", each.id.to_string(), " has version ",
                                         versions.begin()->second, ", not 0");
        }
        if (upsert.mode == request::UpdateMode::insert_only) {
            out.erase(target);
        } else if (each.if_version || upsert.update_filter ||
                   upsert.mode != request::UpdateMode::upsert) {
            return cannot_move(&each.id, "a write with a condition");
        }
    }
    return out;
}

Result<Located> RegionWriter::erase(const Located& copies) {
    std::map<size_t, std::map<uint64_t, std::vector<PointId>>> by_shard;
    for (const auto& [id, versions] : copies) {
        for (const auto& [region, version] : versions)
            by_shard[shard_in(region, id)][version].push_back(id);
    }
    Sharded::Parts parts;
    for (const auto& [number, by_version] : by_shard) {
        request::BatchUpdate batch = {shards_->name(), {}};
        for (const auto& [version, ids] : by_version) {
            batch.operations.emplace_back(
                request::DeletePoints{shards_->name(), {ids, nullptr, version}});
        }
        parts.emplace(number, std::move(batch));
    }
    const Sharded::Replies replies = shards_->send(parts, shards_->context().consistency.write);
    Located erased;
    auto reply = replies.begin();
    for (const auto& [number, by_version] : by_shard) {
        const Status& status = reply++->status;
        if (status.code() == Code::retry) GRAPE_TRY(shards_->context().wait_for_split());
        if (status.code() == Code::retry || status.code() == Code::conflict) continue;
        GRAPE_TRY(status);
        for (const auto& [version, ids] : by_version) {
            for (const PointId& id : ids) erased[id][region_of(shards_->shard(number))] = version;
        }
    }
    return erased;
}

Sharded::Parts RegionWriter::parts_for(const Targets& targets) const {
    const request::UpsertPoints empty = {
        upsert_->collection, {}, upsert_->mode, upsert_->update_filter};
    Sharded::Parts parts;
    for (const request::PointInput& each : upsert_->points) {
        const auto target = targets.find(each.id);
        if (target == targets.end()) continue;
        request::RequestBody& part =
            parts.try_emplace(shard_in(target->second, each.id), empty).first->second;
        std::get<request::UpsertPoints>(part).points.push_back(each);
    }
    if (parts.empty()) parts.emplace(0, empty);
    return parts;
}

Status RegionWriter::write_again(const Targets& points) {
    GRAPE_DCHECK(upsert_ != nullptr && shards_->context().idempotency_key.empty());
    std::optional<reply::WriteReply> ignored;
    return send_parts(*shards_, parts_for(points), ignored);
}

Status RegionWriter::touch(const Targets& copies) {
    const request::SetPayload empty = {shards_->name(), {}, base::JsonValue::make_object()};
    Sharded::Parts parts;
    for (const auto& [id, region] : copies) {
        request::RequestBody& part = parts.try_emplace(shard_in(region, id), empty).first->second;
        std::get<request::SetPayload>(part).selection.ids.push_back(id);
    }
    std::optional<reply::WriteReply> ignored;
    return send_parts(*shards_, parts, ignored);
}

// Without pauses, writers that each keep their own copy would prevent each other's deletions
// indefinitely.
bool RegionWriter::begin_round(int round) {
    constexpr int kDoublingsMax = 8;
    if (round == 0) end_ms_ = link::monotonic_ms() + shards_->context().timeout_ms(false);
    if (round == 0) return true;
    const uint64_t range_us = uint64_t{2000} << std::min(round, kDoublingsMax);
    const Result<uint64_t> random = base::random_id();
    std::this_thread::sleep_for(std::chrono::microseconds(random.ok() ? *random % range_us : 0));
    return link::monotonic_ms() < end_ms_;
}

Status RegionWriter::write(const request::UpsertPoints& upsert) {
    std::vector<PointId> ids;
    bool has_condition = upsert.update_filter || upsert.mode != request::UpdateMode::upsert;
    for (const request::PointInput& each : upsert.points) {
        ids.push_back(each.id);
        has_condition |= each.if_version.has_value();
    }
    GRAPE_ASSIGN(found_, look_for(ids));
    GRAPE_ASSIGN(Targets targets, choose_targets(upsert, has_condition));
    upsert_ = &upsert;
    const Context& context = shards_->context();
    if (is_staged(shards_->listed_name())) return send_upsert(std::move(targets), has_condition);
    repair::OwnTasks& tasks = context.host.own_tasks();
    repair::OwnTasks::Ticket ticket = tasks.share(shards_->catalogue(), shards_->name());
    if (ticket == nullptr) {
        GRAPE_ASSIGN(ticket,
                     context.host.begin_task(shards_->name(), false, context.timeout_ms(false)));
    }
    Status sent = base::catch_nomem([&] { return send_upsert(std::move(targets), has_condition); });
    const bool may_have_written =
        sum_ || sent.code() == Code::unknown_outcome || sent.code() == Code::nomem;
    if (!sent.ok() && may_have_written) tasks.fail(ticket, ids);
    return sent;
}

Status RegionWriter::send_upsert(Targets targets, bool has_condition) {
    GRAPE_TRY(send_parts(*shards_, parts_for(targets), sum_));
    if (targets.empty()) return {};
    shards_->context().idempotency_key.clear();  // the next steps are safe to repeat
    const Status cleaned = repair::delete_old_copies(
        *this, {shards_->listed_name(), std::move(found_), std::move(targets), has_condition,
                shards_->context().is_repeated});
    if (cleaned.ok()) return {};
    return Status::make_unknown_outcome("the points were written, but their old copies in other ",
                                        "shards may stay instead; repeat the write (",
                                        cleaned.message(), ")");
}

// A point can move away between the look and the write.
Status RegionWriter::write_in_place(const std::vector<PointId>& ids,
                                    const std::function<Result<Sharded::Parts>()>& parts_of) {
    GRAPE_ASSIGN(found_, look_for(ids));
    for (int round = 0;; ++round) {
        GRAPE_ASSIGN(const Sharded::Parts parts, parts_of());
        Status sent = send_parts(*shards_, parts, sum_);
        if (sent.code() != Code::not_found || round == kRoundsMax) return sent;
        shards_->context().idempotency_key.clear();  // shards may get other points now
        const Located before = found_;
        GRAPE_ASSIGN(found_, look_for(ids));
        const auto is_same = [](const auto& a, const auto& b) {
            const auto region = &Versions::value_type::first;
            return std::ranges::equal(a.second, b.second, {}, region, region);
        };
        if (std::ranges::equal(before, found_, is_same)) return sent;
        sum_.reset();
    }
}

Status RegionWriter::write(const request::UpdateVectors& update) {
    std::vector<PointId> ids;
    for (const request::PointInput& each : update.points) ids.push_back(each.id);
    const request::UpdateVectors empty = {update.collection, {}, update.update_filter};
    return write_in_place(ids, [&]() -> Result<Sharded::Parts> {
        Sharded::Parts parts;
        for (const request::PointInput& each : update.points) {
            GRAPE_ASSIGN(const Regions::Region wanted, regions().of_point(each));
            GRAPE_ASSIGN(const std::vector<size_t> numbers, shards_with(each.id, wanted));
            for (const size_t number : numbers) {
                request::RequestBody& part = parts.try_emplace(number, empty).first->second;
                std::get<request::UpdateVectors>(part).points.push_back(each);
            }
        }
        if (parts.empty()) parts.emplace(0, empty);
        return parts;
    });
}

Status RegionWriter::write(const request::DeleteVectorName& deletion) {
    const auto* centroids = std::get_if<Centroids>(&regions().rule());
    if (centroids != nullptr && centroids->vector == deletion.name)
        return Status::make_invalid("vector_name: this vector places the points");
    return send_parts(*shards_, shards_->to_all(deletion), sum_);
}

Status RegionWriter::write_by_filter(const request::RequestBody& body,
                                     const request::FilterPtr& filter, Regions::Region region) {
    const Sharded some = shards_->in_ranges_of(filter);
    Sharded::Parts parts, counts;
    for (size_t number = 0; number < some.count(); ++number) {
        if (!region || region_of(some.shard(number)) == *region) {
            parts.emplace(number, body);
        } else {
            counts.emplace(number, request::CountPoints{some.name(), filter});
        }
    }
    GRAPE_ASSIGN(Sharded::Replies replies, some.without_expired().read<reply::CountReply>(counts));
    for (host::ShardReply& each : replies) {
        if (body_of<reply::CountReply>(each).count != 0) return cannot_move(nullptr, "this write");
    }
    if (parts.empty()) sum_ = reply::WriteReply{.points = 0};
    return send_parts(some, parts, sum_);
}

template <typename Other>
Status RegionWriter::write(const Other& other) {
    if constexpr (requires { other.selection; }) {
        Regions::Region wanted;
        if constexpr (requires { other.payload; }) {
            const payload::JsonPath* at = nullptr;
            if constexpr (requires { other.key; }) at = other.key ? &*other.key : nullptr;
            GRAPE_ASSIGN(wanted,
                         regions().of_payload(payload::encode_payload_value(other.payload), at));
        }
        if (other.selection.filter != nullptr)
            return write_by_filter(other, other.selection.filter, wanted);
        Other empty = other;
        empty.selection.ids.clear();
        return write_in_place(other.selection.ids, [&]() -> Result<Sharded::Parts> {
            Sharded::Parts parts;
            for (const PointId& id : other.selection.ids) {
                GRAPE_ASSIGN(const std::vector<size_t> numbers, shards_with(id, wanted));
                for (const size_t number : numbers) {
                    request::RequestBody& part = parts.try_emplace(number, empty).first->second;
                    std::get<Other>(part).selection.ids.push_back(id);
                }
            }
            if (parts.empty()) parts.emplace(0, empty);
            return parts;
        });
    } else {
        return cross_shard_error("a batch is atomic, so it");
    }
}

// Returns the ids of the next page that several shards have, and advances `scroll`.
Result<std::vector<PointId>> next_doubles(const Sharded& shards, request::ScrollPoints& scroll) {
    shards.context().memory.release();
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::ScrollReply>(shards.to_all(scroll)));
    std::vector<PointId> all, doubles;
    scroll.offset.reset();
    for (host::ShardReply& each : replies) {
        reply::ScrollReply& page = body_of<reply::ScrollReply>(each);
        for (reply::ReplyPoint& point : page.points) all.push_back(std::move(point.id));
        if (page.next_page_offset && (!scroll.offset || *page.next_page_offset < *scroll.offset))
            scroll.offset = page.next_page_offset;
    }
    std::ranges::sort(all);
    for (size_t i = 1; i < all.size(); ++i) {
        if (all[i] == all[i - 1]) doubles.push_back(all[i]);
    }
    return doubles;
}

}  // namespace

// The empty write commits the entries that a failed upsert has left in the logs.
Result<uint64_t> delete_extra_copies(host::Host& host, const std::string& collection,
                                     const std::optional<std::vector<PointId>>& ids) {
    constexpr uint64_t kPageIds = 65'536, kShardIdsMin = 256;
    Consistency consistency;
    const request::Request request = {
        .body = request::UpsertPoints{collection, {}}, .write = {}, .is_internal = true};
    const Context context = {host, consistency, request};
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, collection));
    if (shards.regions() == nullptr) return 0;  // another collection has got the name
    consistency.first_shard = shards.collection().shards.front();
    std::optional<reply::WriteReply> ignored;
    GRAPE_TRY(send_parts(shards, shards.to_all(request.body), ignored));
    const auto keep_first = [&](const std::vector<PointId>& some) {
        RegionWriter writer(shards, ignored);
        return repair::keep_first_copies(writer, some);
    };
    if (ids) return keep_first(*ids);
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.limit = std::max(kShardIdsMin, kPageIds / shards.count());
    scroll.with_payload = {};
    uint64_t sum = 0;
    do {
        GRAPE_ASSIGN(const std::vector<PointId> doubles, next_doubles(shards, scroll));
        GRAPE_ASSIGN(const uint64_t count, keep_first(doubles));
        sum += count;
    } while (scroll.offset);
    return sum;
}

bool depends_on_regions(const request::RequestBody& body) {
    const auto names_points = [](const auto& each) {
        return requires {
            each.points;
        }
        || requires {
            each.selection;
        }
        || requires {
            each.operations;
        };
    };
    return std::visit(names_points, body) ||
           std::holds_alternative<request::DeleteVectorName>(body);
}

// The steps must see each other, whatever the client has asked for.
Status write_in_regions(const Sharded& shards, const request::RequestBody& body,
                        std::optional<reply::WriteReply>& sum) {
    Consistency& consistency = shards.context().consistency;
    GRAPE_TRY(shards.send({{0, body}}, Level::linearizable, true)[0].status);
    consistency.write = std::max(consistency.write, Level::quorum);
    consistency.first_shard = shards.collection().shards.front();
    const Level asked = std::exchange(consistency.read, Level::linearizable);
    RegionWriter writer(shards, sum);
    Status written = std::visit([&writer](const auto& each) { return writer.write(each); }, body);
    consistency.read = asked;
    return written;
}

}  // namespace grape::net::cluster::gateway
