// The part of Shards that gives replicas their data: from other nodes, and from a replica that is
// being split.
#include <algorithm>
#include <thread>

#include "core/base/check.h"
#include "core/base/nomem.h"
#include "core/base/system/process.h"
#include "net/cluster/host/shards.h"
#include "net/cluster/host/transfer.h"
#include "net/transport/run_on.h"

namespace grape::net::cluster::host {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kPatienceMsMin = 10'000, kHalveAgainMs = 5000, kHalfSyncMs = 1000;
constexpr uint64_t kSourceSilenceMsMax = 10'000;
constexpr uint64_t kBacklogBytesMin = 64u << 20;
constexpr int kChangesAtOnce = 64;

}  // namespace

// Without a copy, the child fetches one from another node, or the split is taken back.
void Shards::fork(ReplicaId parent, GroupId child) {
    const std::shared_ptr<const ShardData> data = find(parent);
    const base::Path copy = scratch_path();
    if (const Status made = data->back_up(copy); !made.ok()) {
        return base::log(options_.logger, base::LogLevel::warning,
                         cat("replica ", parent, ": cannot copy it for a split: ", made.message()));
    }
    const base::MutexLock lock(mutex_);
    forks_.try_emplace(child, copy, data->applied() + 1);
}

bool Shards::take_fork(const LanePointer& lane, ReplicaKey key) {
    {
        const base::MutexLock lock(mutex_);
        const auto found = forks_.extract(key.group);
        if (found.empty()) return false;
        std::tie(lane->copy, lane->copy_index) = found.mapped();
    }
    enqueue(lane, [this, &lane = *lane, key] { return install_copy(lane, key); });
    return true;
}

void Shards::delete_old_forks(const View& view) {
    const base::MutexLock lock(mutex_);
    std::erase_if(forks_, [&](const auto& each) {
        const Shard* child = view.catalogue->find_shard(each.first);
        const ReplicaId own = child == nullptr ? 0 : replica_on(child->hosts, view.self);
        const ReplicaReport* report = view.report_of(each.first, own);
        const bool is_needed = own == 0 ? each.first > view.catalogue->last_serial
                                        : report == nullptr || report->applied == 0;
        return !is_needed && transport::run_on(fetching_, [path = each.second.first] {
                                 base::remove_tree(path);
                             }).ok();
    });
}

void Shards::follow_splits(const View& view) {
    const Catalogue& catalogue = *view.catalogue;
    delete_old_forks(view);
    std::erase_if(splits_, [&](const auto& each) {
        const auto& [parent, split] = each;
        const Shard* shard = catalogue.find_shard(parent);
        if (shard != nullptr && (shard->is_retired || shard->child == split.keys[1].group))
            return false;
        for (size_t side = 0; side < 2; ++side) {
            split.halves[side]->fail(Status::make_cancelled("the split has ended"));
            const auto [group, id] = split.keys[side];
            const Shard* half = catalogue.find_shard(group);
            if (half == nullptr || !has(half->hosts, id)) drop(id);
        }
        return true;
    });
    for (const auto& [group, shard] : catalogue.shards) {
        if (shard.heir == 0 || shard.data_on(view.self) == 0) continue;
        const auto known = splits_.find(group);
        if (known != splits_.end() && !should_halve_again(known->second)) continue;
        const Shard& child = catalogue.shards.at(shard.child);
        // Each split that has begun collects the writes in memory.
        const auto is_copying = [](const auto& each) {
            return each.second.halves[1]->state() == Half::State::copying;
        };
        if (!child.has_begun() && !child.is_unwanted &&
            std::ranges::count_if(splits_, is_copying) < kHalvingsMax)
            halve(view, group);
    }
}

bool Shards::should_halve_again(Split& split) const {
    Status failure;
    for (const std::shared_ptr<Half>& each : split.halves) {
        if (each->state() == Half::State::complete) return false;
        if (failure.ok()) failure = each->failure();
    }
    if (failure.ok()) return false;
    if (split.again_ms == 0) {
        base::log(
            options_.logger, base::LogLevel::warning,
            cat("replica ", split.parent, ": cannot copy it for a split: ", failure.message()));
        for (const std::shared_ptr<Half>& each : split.halves) each->fail(failure);
        split.again_ms = link::monotonic_ms() + kHalveAgainMs;
        ++split.failures;
    }
    return link::monotonic_ms() >= split.again_ms;
}

Halved Shards::halves_of(ReplicaKey parent) const {
    const auto found = splits_.find(parent.group);
    if (found == splits_.end()) return {parent};
    const Split& split = found->second;
    const auto follows = [](const std::shared_ptr<Half>& each) {
        return each->state() >= Half::State::following && each->failure().ok() && each->is_close();
    };
    if (std::ranges::all_of(split.halves, follows)) return {parent, split.keys[1].group};
    return {parent, 0, split.again_ms != 0 || split.failures > 2 || !failure_of(parent.id).ok()};
}

void Shards::halve(const View& view, GroupId group) {
    const Catalogue& catalogue = *view.catalogue;
    const Shard& parent = catalogue.shards.at(group);
    Split& split = splits_[group];
    split.parent = parent.data_on(view.self);
    split.again_ms = 0;
    std::array<LanePointer, 2> lanes;
    for (size_t side = 0; side < 2; ++side) {
        const GroupId id = side == 0 ? parent.heir : parent.child;
        const Shard& shard = catalogue.shards.at(id);
        const ReplicaKey key = split.keys[side] = {id, shard.data_on(view.self)};
        GRAPE_DCHECK(key.id != 0);
        lanes[side] = lane_of(key.id);
        const auto wake = [this, key, weak = std::weak_ptr(lanes[side])] {
            if (const LanePointer lane = weak.lock()) schedule_half(lane, key);
        };
        split.halves[side] =
            std::make_shared<Half>(parent.child, shard.first_slot, catalogue.end_slot(shard),
                                   std::max(options_.node.log.total_bytes, kBacklogBytesMin), wake);
    }
    const LanePointer source = lane_of(split.parent);
    enqueue(source, [this, source, lanes, keys = split.keys, halves = split.halves] {
        const auto kept = source->is_dropped ? Status::make_closed("the replica was deleted")
                                             : source->data.begin_halves(halves);
        auto copy = [=, this, own = kept.ok() ? *kept : nullptr]() mutable {
            base::system::lower_thread_priority();
            const std::array copies = {scratch_path(), scratch_path()};
            for (size_t side = 0; side < 2; ++side) {
                const Status made = base::catch_nomem([&] {
                    return source->data.back_up(copies[side], own.get(), halves[side].get());
                });
                if (!made.ok()) halves[side]->fail(made);
            }
            own.reset();  // the source cannot delete old data while it is kept
            for (size_t side = 0; side < 2; ++side)
                place_half(copies[side], source->data.has_graphs(), halves[side], lanes[side],
                           keys[side]);
        };
        const Status runs =
            kept.ok() ? transport::run_on(halving_, std::move(copy)) : kept.status();
        if (!runs.ok()) halves[0]->fail(runs);
        if (!runs.ok()) halves[1]->fail(runs);
        return Status();
    });
}

void Shards::place_half(const base::Path& copy, bool has_graphs, const std::shared_ptr<Half>& half,
                        const LanePointer& lane, ReplicaKey key) {
    const Status settled = base::catch_nomem([&] {
        return half->is_over() ? Status() : lane->data.settle_copy(copy, *half, has_graphs);
    });
    if (!settled.ok()) half->fail(settled);
    if (half->is_over()) return base::remove_tree(copy);
    enqueue(lane, [this, half, lane, key, copy] {
        if (lane->is_dropped) half->fail(Status::make_busy("an earlier half is being deleted"));
        if (half->advance(Half::State::catching_up)) {
            lane->half = half;
            const Status placed = lane->data.replace(copy, scratch_path());
            placed.ok() ? schedule_half(lane, key) : half->fail(placed);
        }
        base::remove_tree(copy);
        return Status();
    });
}

void Shards::schedule_half(const LanePointer& lane, ReplicaKey key) {
    enqueue(lane, [this, lane, key] {
        const std::shared_ptr<Half> half = lane->half;
        if (half == nullptr || lane->is_dropped) return Status();
        const Status done = base::catch_nomem([&] { return continue_half(lane, key); });
        if (!done.ok()) half->fail(done);
        if (!half->is_over()) return Status();
        lane->half = nullptr;
        return half->failure().ok() ? Status() : lane->data.remove(scratch_path());
    });
}

// Regular syncs keep the last one short, for which writes wait.
Status Shards::continue_half(const LanePointer& lane, ReplicaKey key) {
    Half& half = *lane->half;
    int left = kChangesAtOnce;
    for (; left != 0; --left) {
        const std::optional<Half::Change> change = half.next();
        if (!change) break;
        GRAPE_TRY(lane->data.repeat(half, *change));
        if (!change->end) continue;
        GRAPE_TRY(lane->data.sync());
        if (half.advance(Half::State::complete)) report_(Synced{key, change->index});
        return {};
    }
    if (left == 0) schedule_half(lane, key);
    if (half.is_over() || !half.is_close()) return {};
    if (link::monotonic_ms() >= lane->half_synced_ms + kHalfSyncMs) {
        GRAPE_TRY(lane->data.sync());
        lane->half_synced_ms = link::monotonic_ms();
    }
    half.advance(Half::State::following);
    return {};
}

// Returns false if the data must come from elsewhere.
bool Shards::take_half(const LanePointer& lane, const Job& job) {
    for (auto& [parent, split] : splits_) {
        for (size_t side = 0; side < 2; ++side) {
            if (split.keys[side].id != job.replica.id) continue;
            const Half::State state = split.halves[side]->state();
            // A node that learns late of the split's end asks others, although it has its halves.
            const bool needs_newer = state == Half::State::complete &&
                                     std::exchange(split.is_taken[side], true) &&
                                     job.node != node_of(job.replica.id);
            if (state == Half::State::failed || needs_newer) return false;
            enqueue(lane, [this, &lane = *lane, key = job.replica, state] {
                end_fetch(lane, key, state == Half::State::complete ? lane.data.applied() : 0);
                return Status();
            });
            return true;
        }
    }
    return false;
}

// A source that has failed gets about as much time as a new copy would take.
void Shards::start_fetch(const LanePointer& lane, const Job& job, const Catalogue& catalogue) {
    const ReplicaKey key = job.replica;
    lane->is_renewing = job.kind == Job::Kind::renew;
    if (!lane->is_renewing && (take_half(lane, job) || take_fork(lane, key))) return;
    const Shard* shard = catalogue.find_shard(key.group);
    const base::MutexLock lock(mutex_);
    const bool continues = !lane->is_renewing && link::monotonic_ms() < lane->patience_ms &&
                           shard != nullptr && shard->data_on(lane->source) != 0;
    if (!continues) lane->source = job.node;
    const auto source = catalogue.nodes.find(lane->source);
    if (source == catalogue.nodes.end() || lane->source == node_of(key.id)) {
        if (shard != nullptr && shard->is_listed() && shard->settled == Replicas{key.id})
            lane->fetch_failure = Status::make_not_found("no node has its data; restore the shard");
        return report_(Synced{key, 0, true});
    }
    lane->is_fetching = true;
    lane->is_source_silent = false;
    static_cast<void>(transport::run_on(
        fetching_, [this, lane, key, id = catalogue.cluster_id, address = source->second.address] {
            fetch(lane, key, id, address);
        }));
}

Result<uint64_t> Shards::download(link::Conversation& source, const AskForCopy& wanted,
                                  const base::Path& directory,
                                  const std::function<Status(size_t bytes)>& on_part) {
    GRAPE_TRY(check_disk());
    const auto step = [&](size_t new_bytes, size_t bytes) {
        GRAPE_TRY(check_disk());
        if (on_part) GRAPE_TRY(on_part(bytes));
        return pace(new_bytes);
    };
    GRAPE_ASSIGN(const uint64_t kept_bytes, fetch_copy(source, wanted, directory, step));
    GRAPE_TRY(adopt_key(directory, options_));
    return kept_bytes;
}

void Shards::fetch(const LanePointer& lane, ReplicaKey key, uint64_t cluster_id,
                   const std::string& address) {
    ++fetch_mark_;
    const base::Path part = unfinished_path(key.id), copy = scratch_path();
    uint64_t all_bytes = 0, kept_bytes = 0;
    const auto check = [&]() -> Status {
        if (lane->is_dropped) return Status::make_cancelled("the transfer was stopped");
        if (!lane->is_source_silent) return {};
        lane->patience_ms = 0;
        return Status::make_io(address, ": that node is silent");
    };
    const auto on_part = [&](size_t bytes) {
        all_bytes += bytes;
        lane->fetched_bytes += bytes;
        lane->patience_ms = link::monotonic_ms() + kPatienceMsMin +
                            all_bytes * 1000 / options_.transfer_bytes_per_s;
        return check();
    };
    const Result<uint64_t> index = base::catch_nomem([&]() -> Result<uint64_t> {
        GRAPE_ASSIGN(std::unique_ptr<link::Conversation> source, network_.converse(address));
        source->check = check;
        GRAPE_ASSIGN(kept_bytes, download(*source, {cluster_id, key.group}, part, on_part));
        source.reset();  // the other node deletes its copy
        lane->patience_ms = 0;
        GRAPE_TRY(base::rename_directory(part, copy));
        return lane->data.check_copy(copy);
    });
    {
        const base::MutexLock lock(mutex_);
        lane->is_fetching = false;
        lane->has_unfinished = !index.ok();
        lane->fetch_failure =
            index.ok() ? Status() : index.status().with_context("cannot fetch the data");
        if (index.ok()) {
            lane->copy = copy;
            lane->copy_index = *index;
            if (lane->resume_ms) lane->resume_ms = 0;  // the failed job installs the copy
        }
    }
    const std::string kept = cat("; ", kept_bytes >> 10, " KiB were left from an earlier attempt");
    base::log(
        options_.logger, index.ok() ? base::LogLevel::info : base::LogLevel::warning,
        index.ok()
            ? cat("replica ", key.id, ": fetched the data from ", address, kept_bytes ? kept : "")
            : cat("replica ", key.id, ": cannot fetch the data: ", index.status().message()));
    if (index.ok())
        return enqueue(lane, [this, &lane = *lane, key] { return install_copy(lane, key); });
    base::remove_tree(copy);
    if (lane->is_dropped || !check_disk().ok()) delete_unfinished(*lane, key.id);
    report_(Synced{key, 0, true});
}

// A source may take very long to make its copy, so a timeout would not notice that it hangs.
void Shards::leave_silent_sources(const View& view) {
    const base::MutexLock lock(mutex_);
    for (const auto& [id, lane] : lanes_) {
        if (lane->is_fetching && view.silence_ms(lane->source) > kSourceSilenceMsMax)
            lane->is_source_silent = true;
    }
}

uint64_t Shards::fetched_bytes(ReplicaId replica) const {
    const LanePointer lane = find_lane(replica);
    return lane == nullptr ? 0 : lane->fetched_bytes.load();
}

base::Path Shards::unfinished_path(ReplicaId replica) const {
    return options_.directory / cat("copies/", replica);
}

void Shards::delete_unfinished(Lane& lane, ReplicaId replica) {
    if (!lane.has_unfinished) return;
    const base::Path trash = scratch_path();
    {
        const base::MutexLock lock(mutex_);
        if (lane.is_fetching) return;
        lane.has_unfinished = false;
        static_cast<void>(base::rename_directory(unfinished_path(replica), trash));
    }
    base::remove_tree(trash);
}

void Shards::delete_unfinished() {
    for (const ReplicaId each : replicas()) {
        if (const LanePointer lane = find_lane(each)) delete_unfinished(*lane, each);
    }
}

// Ends a fetch that has succeeded. Does nothing if there is none.
Status Shards::install_copy(Lane& lane, ReplicaKey key) {
    base::Path copy;
    uint64_t index = 0;
    {
        const base::MutexLock lock(mutex_);
        std::swap(copy, lane.copy);
        index = lane.copy_index;
    }
    if (copy.empty()) return {};
    const bool replaces = !lane.is_dropped && (lane.is_renewing || index > lane.data.applied());
    if (replaces) {
        ++fetch_mark_;  // the replacement is not atomic
        lane.half = nullptr;
        GRAPE_TRY(lane.data.replace(copy, scratch_path()));
        ++fetch_mark_;
        lane.must_reopen = false;
        lane.measured_index = 0;
    }
    base::remove_tree(copy);
    end_fetch(lane, key, replaces ? index : 0);
    return {};
}

// A replica with data may lead before the next inspection. If it still counted as stalled by an
// earlier attempt, its shard would refuse writes.
void Shards::end_fetch(Lane& lane, ReplicaKey key, uint64_t index) {
    if (index != 0) {
        {
            const base::MutexLock lock(mutex_);
            lane.fetch_failure = {};
        }
        report_(Stalled{key, !check_disk().ok() || !failure_of(key.id).ok()});
    }
    report_(Synced{key, index, true});
}

// All transfers of a node share the rate.
Status Shards::pace(size_t bytes) {
    uint64_t until_us = base::Clock::system().monotonic_us();
    if (bytes != 0) {
        const base::MutexLock lock(mutex_);
        until_us = paced_until_us_ =
            std::max(until_us, paced_until_us_ + bytes * 1'000'000 / options_.transfer_bytes_per_s);
    }
    while (!is_stopping_) {
        if (base::Clock::system().monotonic_us() >= until_us) return {};
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return Status::make_cancelled("the transfer was stopped");
}

}  // namespace grape::net::cluster::host
