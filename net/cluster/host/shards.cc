#include "net/cluster/host/shards.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "core/base/system/machine.h"
#include "net/cluster/host/transfer.h"
#include "net/transport/run_on.h"

namespace grape::net::cluster::host {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr size_t kJobsMax = 1'000'000, kWaitingReadsMax = 1024;
constexpr uint32_t kFetchesMax = 4, kRandomPartsMin = 4;
constexpr uint64_t kExpiryTimeoutMs = 10'000;
constexpr uint64_t kRetryMsMin = 1000, kRetryDoublingsMax = 5;
// An entry may end the process, for example if the kernel kills it for lack of memory.
constexpr uint64_t kCrashesMax = 2, kCrashPauseMs = 600'000;
// Writes that were accepted just before the disk became too full must still fit.
constexpr uint64_t kAcceptedBytes = 384u << 20;

// The size of this file counts the attempts that have begun and never ended.
uint64_t count_attempts(const base::Path& path) {
    base::system::Attributes attributes;
    return base::system::read_attributes(path.name(), attributes) == 0 ? attributes.size_bytes : 0;
}

Status add_attempt(const base::Path& path) {
    const auto mode = base::exists(path) ? base::File::Mode::change : base::File::Mode::create;
    GRAPE_ASSIGN(base::File file, base::File::open(path, mode, nullptr));
    return file.truncate(count_attempts(path) + 1);
}

uint32_t cores() {
    return base::system::usable_machine().cores;
}

}  // namespace

// Entries wait for the disk or for memory at times, so they get more threads than there are cores.
Shards::Shards(const Options& options, link::Network& network, std::function<void(Event)> report,
               std::function<void(std::vector<Answered>)> answer)
    : options_(options),
      network_(network),
      report_(std::move(report)),
      answer_(std::move(answer)),
      applying_({"grape-apply", 4 * cores(), kJobsMax}),
      reading_({"grape-shard", 2 * cores(), kWaitingReadsMax}),
      fetching_({"grape-fetch", kFetchesMax, kJobsMax}),
      halving_({"grape-halve", kHalvingsMax, kJobsMax}) {}

Status Shards::open(StoredNode& stored) {
    GRAPE_ASSIGN(fetch_mark_, base::random_id());
    follow(std::make_shared<const Catalogue>(stored.catalogue), stored.id);
    const base::Path folder = options_.directory / "shards";
    base::remove_tree(options_.directory / "scratch");
    GRAPE_TRY(base::make_directory(options_.directory / "scratch", nullptr));
    GRAPE_TRY(base::make_directory(options_.directory / "attempts", nullptr));
    GRAPE_TRY(base::make_directory(folder, nullptr));
    GRAPE_ASSIGN(const std::vector<uint64_t> replicas, base::list_numbered(folder, "", nullptr));
    for (const ReplicaId id : replicas) {
        if (!stored.logs.contains(id)) {
            drop(id);
            continue;
        }
        ShardData& data = lane_of(id)->data;
        GRAPE_TRY(adopt_key(folder / cat(id), options_));
        if (const Status opened = data.open(); !opened.ok()) {
            return opened.with_context(cat("replica ", id,
                                           " (if its shard has other replicas, move ", folder, "/",
                                           id, " away and start again)"));
        }
        stored.applied[id] = data.applied();
        if (data.was_shunned()) stored.faulty.insert(id);
    }
    GRAPE_TRY(base::make_directory(options_.directory / "copies", nullptr));
    GRAPE_ASSIGN(const std::vector<uint64_t> unfinished,
                 base::list_numbered(options_.directory / "copies", "", nullptr));
    for (const ReplicaId id : unfinished) {
        if (stored.logs.contains(id)) lane_of(id)->has_unfinished = true;
        if (!stored.logs.contains(id)) base::remove_tree(unfinished_path(id));
    }
    return {};
}

void Shards::interrupt() {
    is_stopping_ = true;
    const base::MutexLock lock(mutex_);
    for (const auto& [id, lane] : lanes_) lane->data.interrupt();
}

Status Shards::stop() {
    for (base::ThreadPool* pool : {&fetching_, &halving_, &reading_, &applying_}) pool->close();
    Status first;
    for (const ReplicaId each : replicas()) {
        const Status closed = find_lane(each)->data.close();
        if (first.ok()) first = closed;
    }
    const base::MutexLock lock(mutex_);
    for (const auto& [id, lane] : lanes_) lane->work.clear();
    return first;
}

void Shards::follow(std::shared_ptr<const Catalogue> catalogue, NodeId self) {
    const auto is_here = [self](const auto& each) {
        return each.first != kMetadataGroup && each.second.data_on(self) != 0;
    };
    if (memory_.divide(static_cast<uint64_t>(std::ranges::count_if(catalogue->shards, is_here)))) {
        for (const ReplicaId each : replicas()) reopen(each, &ShardData::fit_memory);
    }
    const base::MutexLock lock(mutex_);
    catalogue_.swap(catalogue);
}

// On a nearly full disk, a closed database might not open again.
void Shards::reopen(ReplicaId replica, std::function<Status(ShardData&)> change) {
    const LanePointer lane = find_lane(replica);
    if (lane == nullptr) return;
    enqueue(lane, [this, &lane = *lane, replica, change = std::move(change)] {
        if (lane.is_dropped || !check_disk().ok()) return Status();
        const uint64_t applied = lane.data.applied();
        GRAPE_TRY(change(lane.data));
        if (lane.data.applied() >= applied) return Status();
        return Status::make_io("replica ", replica, ": has lost applied entries");
    });
}

Surroundings Shards::surroundings_of(ReplicaId replica) {
    Surroundings out = {options_.logger,
                        options_.key,
                        1,
                        [](const raft::Data&) {},
                        [this, replica](GroupId child) { fork(replica, child); },
                        &memory_};
    out.archive = options_.archive;
    out.impatient_until_ms = &impatient_until_ms_;
    for (const auto& [group, shard] : catalogue_->shards) {
        if (group == kMetadataGroup || std::ranges::count(shard.hosts, replica) == 0) continue;
        const Collection& collection = catalogue_->collections.at(shard.collection);
        const uint32_t parts = kSlots / (catalogue_->end_slot(shard) - shard.first_slot);
        out.shards = collection.regions != nullptr ? collection.shards.size() : parts;
        out.is_random_part = parts >= kRandomPartsMin;
        out.propose = [this, id = group](raft::Data command) {
            report_(Call{0, id, Level::quorum, std::move(command), kExpiryTimeoutMs});
        };
    }
    return out;
}

Shards::LanePointer Shards::lane_of(ReplicaId replica) {
    const base::MutexLock lock(mutex_);
    LanePointer& lane = lanes_[replica];
    if (lane == nullptr)
        lane = std::make_shared<Lane>(options_.directory / cat("shards/", replica),
                                      surroundings_of(replica));
    return lane;
}

Shards::LanePointer Shards::find_lane(ReplicaId replica) const {
    const base::MutexLock lock(mutex_);
    const auto found = lanes_.find(replica);
    return found == lanes_.end() ? nullptr : found->second;
}

std::shared_ptr<const ShardData> Shards::find(ReplicaId replica) const {
    const LanePointer lane = find_lane(replica);
    if (lane == nullptr) return nullptr;
    return {lane, &lane->data};
}

std::vector<ReplicaId> Shards::replicas() const {
    const base::MutexLock lock(mutex_);
    std::vector<ReplicaId> out;
    for (const auto& [id, lane] : lanes_) out.push_back(id);
    return out;
}

base::Path Shards::scratch_path() {
    return options_.directory / cat("scratch/", ++scratches_);
}

base::Path Shards::attempts_path(ReplicaId replica) const {
    return options_.directory / cat("attempts/", replica);
}

void Shards::enqueue(const LanePointer& lane, std::function<Status()> work) {
    const base::MutexLock lock(mutex_);
    lane->work.push_back(std::move(work));
    if (lane->work.size() == 1) schedule(lane);
}

void Shards::schedule(const LanePointer& lane) {
    lane->resume_ms.reset();
    static_cast<void>(transport::run_on(applying_, [this, lane] { run_next(lane); }));
}

void Shards::run_next(const LanePointer& lane) {
    std::function<Status()> work;
    {
        const base::MutexLock lock(mutex_);
        work.swap(lane->work.front());
    }
    if (const Status done = base::catch_nomem(work); !done.ok()) return options_.fail(done);
    const base::MutexLock lock(mutex_);
    if (lane->pause_ms != 0) {
        lane->work.front().swap(work);
        lane->resume_ms = link::monotonic_ms() + std::exchange(lane->pause_ms, 0);
        return;
    }
    lane->work.pop_front();
    if (!lane->work.empty()) schedule(lane);
}

void Shards::resume() {
    const base::MutexLock lock(mutex_);
    for (const auto& [id, lane] : lanes_) {
        if (lane->resume_ms && (*lane->resume_ms <= link::monotonic_ms() || lane->is_dropped))
            schedule(lane);
    }
}

Status Shards::failure_of(ReplicaId replica) const {
    const base::MutexLock lock(mutex_);
    const auto found = lanes_.find(replica);
    if (found == lanes_.end()) return {};
    const Lane& lane = *found->second;
    return lane.apply_failure.ok() ? lane.fetch_failure : lane.apply_failure;
}

uint64_t Shards::background_failures() const {
    for (const ReplicaId each : replicas()) {
        if (const auto data = find(each)) background_failures_ += data->take_background_failures();
    }
    return background_failures_;
}

Status Shards::check_disk() const {
    return check_room(options_.directory, kAcceptedBytes);
}

void Shards::apply(Lane& lane, const Job& job) {
    if (lane.is_dropped) return;
    const ReplicaId id = job.replica.id;
    if (lane.failures == 0 && !lane.has_applied &&
        count_attempts(attempts_path(id)) >= kCrashesMax) {
        return pause(
            lane, id,
            Status::make_internal("the process has ended repeatedly while it applied them"),
            kCrashPauseMs);
    }
    std::vector<raft::Data> results;
    const Status applied = base::catch_nomem([&] {
        return lane.has_applied ? lane.data.apply(job, results) : apply_again(lane, job, results);
    });
    if (!results.empty())
        report_(Applied{job.replica, job.first_index, std::move(results), lane.data.is_frozen()});
    lane.has_applied = applied.ok();
    if (!applied.ok()) {
        lane.must_reopen |= applied.code() != base::Code::full;
        return pause(lane, id, applied,
                     kRetryMsMin << std::min<uint64_t>(lane.failures, kRetryDoublingsMax));
    }
    lane.failures = 0;
    delete_unfinished(lane, id);
    const base::MutexLock lock(mutex_);
    lane.apply_failure = lane.fetch_failure = {};
}

// Runs a job that may have failed before, in this process or in an earlier one.
Status Shards::apply_again(Lane& lane, const Job& job, std::vector<raft::Data>& results) {
    if (lane.must_reopen) {
        GRAPE_TRY(check_room(options_.directory, 0));  // or it could not be opened again
        const uint64_t applied = lane.data.applied();
        static_cast<void>(lane.data.close());  // it repeats the known failure
        const Status opened = lane.data.open();
        // Only a start of the node applies those entries again.
        if (lane.data.applied() < applied) {
            Status lost = Status::make_io("replica ", job.replica.id, ": has lost applied entries");
            options_.fail(lost);
            return lost;
        }
        GRAPE_TRY(opened);
        lane.must_reopen = false;
    }
    const base::Path path = attempts_path(job.replica.id);
    static_cast<void>(add_attempt(path));
    Status applied = base::catch_nomem([&] { return lane.data.apply(job, results); });
    static_cast<void>(base::remove_file(path, nullptr));
    return applied;
}

void Shards::pause(Lane& lane, ReplicaId replica, const Status& failure, uint64_t pause_ms) {
    const Status described =
        failure.with_context(cat("cannot apply the entries after ", lane.data.applied()));
    base::log(options_.logger, base::LogLevel::error,
              cat("replica ", replica, ": ", described.message(), "; next attempt in ",
                  pause_ms / 1000, " s"));
    ++lane.failures;
    lane.pause_ms = pause_ms;
    const base::MutexLock lock(mutex_);
    lane.apply_failure = described;
}

void Shards::start(Job job, const Catalogue& catalogue) {
    const ReplicaKey key = job.replica;
    const LanePointer lane = lane_of(key.id);
    if (job.kind == Job::Kind::apply) {
        enqueue(lane, [this, &lane = *lane, job = std::move(job)]() -> Status {
            // A job that fails blocks all later work, but a copy may already include its entries.
            if (lane.failures != 0) GRAPE_TRY(install_copy(lane, job.replica));
            // After a renewal with an older copy, the node sends these entries again.
            if (job.first_index <= lane.data.applied() + 1 || !lane.is_renewing) apply(lane, job);
            return {};
        });
    } else if (job.kind == Job::Kind::sync) {
        enqueue(lane, [this, &lane = *lane, key]() -> Status {
            if (lane.is_dropped) return {};
            GRAPE_TRY(lane.data.sync());
            report_(Synced{key, lane.data.applied()});
            return {};
        });
    } else if (job.kind == Job::Kind::read) {
        start_read(lane, std::move(job));
    } else if (job.kind == Job::Kind::cancel) {
        const base::MutexLock lock(mutex_);
        if (const auto found = lane->reads.find(job.call); found != lane->reads.end())
            *found->second = true;
    } else {
        start_fetch(lane, job, catalogue);
    }
}

void Shards::drop(ReplicaId replica) {
    const LanePointer lane = lane_of(replica);
    lane->is_dropped = true;
    enqueue(lane, [this, &lane = *lane, replica] {
        delete_unfinished(lane, replica);
        static_cast<void>(base::remove_file(attempts_path(replica), nullptr));
        const Status removed = lane.data.remove(scratch_path());
        const base::MutexLock lock(mutex_);
        lanes_.erase(replica);
        return removed;
    });
}

Status Shards::set_aside(ReplicaId replica) {
    const LanePointer lane = find_lane(replica);
    if (lane == nullptr) return {};
    GRAPE_TRY(lane->data.close());
    GRAPE_TRY(base::make_directory(options_.directory / "unused", nullptr));
    const Status moved = base::rename_directory(options_.directory / cat("shards/", replica),
                                                options_.directory / cat("unused/", replica));
    if (moved.code() != base::Code::not_found) GRAPE_TRY(moved);
    drop(replica);
    return base::sync_directory(options_.directory / "unused", nullptr);
}

void Shards::inspect(ReplicaKey key, bool looks_for_expired) {
    if (!failure_of(key.id).ok()) return;  // the work would pile up
    const LanePointer lane = lane_of(key.id);
    enqueue(lane, [this, &lane = *lane, key, looks_for_expired] {
        if (lane.measured_index != lane.data.applied()) {
            const std::optional<Measurement> measurement = lane.data.measure();
            lane.measured_index = measurement ? measurement->index : lane.data.applied();
            if (measurement) report_(Measured{key, *measurement});
        }
        const raft::Data command = looks_for_expired ? lane.data.find_expired() : nullptr;
        if (command != nullptr)
            report_(Call{0, key.group, Level::quorum, command, kExpiryTimeoutMs});
        return Status();
    });
}

}  // namespace grape::net::cluster::host
