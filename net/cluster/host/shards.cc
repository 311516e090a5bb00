#include "net/cluster/host/shards.h"

#include <algorithm>
#include <thread>

#include "core/base/nomem.h"
#include "net/cluster/host/shard_codec.h"
#include "net/cluster/host/transfer.h"

namespace grape::net::cluster::host {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr size_t kJobsMax = 1'000'000, kWaitingReadsMax = 1024;
constexpr uint32_t kFetchesMax = 4;
constexpr uint64_t kExpiryTimeoutMs = 10'000;

uint32_t cores() {
    return std::max(1u, std::thread::hardware_concurrency());
}

}  // namespace

// Entries wait for the disk or for memory at times, so they get more threads than there are cores.
Shards::Shards(const Options& options, link::Network& network, std::function<void(Event)> report)
    : options_(options),
      network_(network),
      report_(std::move(report)),
      applying_({"grape-apply", 4 * cores(), kJobsMax}),
      reading_({"grape-shard", 2 * cores(), kWaitingReadsMax}),
      fetching_({"grape-fetch", kFetchesMax, kJobsMax}) {}

Status Shards::open(StoredNode& stored) {
    const std::string folder = cat(options_.directory, "/shards");
    base::remove_tree(cat(options_.directory, "/scratch"));
    GRAPE_TRY(base::make_directory(cat(options_.directory, "/scratch"), nullptr));
    GRAPE_TRY(base::make_directory(folder, nullptr));
    GRAPE_ASSIGN(const std::vector<uint64_t> replicas, base::list_numbered(folder, "", nullptr));
    for (const ReplicaId id : replicas) {
        if (!stored.logs.contains(id)) {
            drop(id);
            continue;
        }
        ShardData& data = lane_of(id)->data;
        if (const Status opened = data.open(); !opened.ok()) {
            return opened.with_context(cat("replica ", id,
                                           " (if its shard has other replicas, move ", folder, "/",
                                           id, " away and start again)"));
        }
        stored.applied[id] = data.applied();
    }
    return {};
}

Status Shards::stop() {
    for (base::ThreadPool* pool : {&fetching_, &reading_, &applying_}) pool->close();
    const base::MutexLock lock(mutex_);
    Status first;
    for (const auto& [id, lane] : lanes_) {
        lane->work.clear();
        const Status closed = lane->data.close();
        if (first.ok()) first = closed;
    }
    return first;
}

Shards::LanePointer Shards::lane_of(ReplicaId replica) {
    const base::MutexLock lock(mutex_);
    LanePointer& lane = lanes_[replica];
    if (lane == nullptr)
        lane =
            std::make_shared<Lane>(cat(options_.directory, "/shards/", replica), options_.logger);
    return lane;
}

std::shared_ptr<const ShardData> Shards::find(ReplicaId replica) const {
    const base::MutexLock lock(mutex_);
    const auto found = lanes_.find(replica);
    if (found == lanes_.end()) return nullptr;
    return {found->second, &found->second->data};
}

std::string Shards::scratch_path() {
    return cat(options_.directory, "/scratch/", ++scratches_);
}

void Shards::enqueue(const LanePointer& lane, std::function<Status()> work) {
    const base::MutexLock lock(mutex_);
    lane->work.push_back(std::move(work));
    if (lane->work.size() == 1) link::run_on(applying_, [this, lane] { run_next(lane); });
}

void Shards::run_next(const LanePointer& lane) {
    std::function<Status()> work;
    {
        const base::MutexLock lock(mutex_);
        work.swap(lane->work.front());
    }
    if (const Status done = base::catch_nomem(work); !done.ok()) options_.fail(done);
    const base::MutexLock lock(mutex_);
    lane->work.pop_front();
    if (!lane->work.empty()) link::run_on(applying_, [this, lane] { run_next(lane); });
}

void Shards::start(Job job, const Catalogue& catalogue) {
    const ReplicaKey key = job.replica;
    const LanePointer lane = lane_of(key.id);
    ShardData& data = lane->data;
    if (job.kind == Job::Kind::apply) {
        enqueue(lane, [this, &data, job = std::move(job)]() -> Status {
            Result<std::vector<raft::Data>> results = data.apply(job);
            if (!results.ok())
                return results.status().with_context(cat("replica ", job.replica.id));
            report_(Applied{job.replica, job.first_index, std::move(results).value()});
            return {};
        });
    } else if (job.kind == Job::Kind::sync) {
        enqueue(lane, [this, &data, key]() -> Status {
            GRAPE_TRY(data.sync());
            report_(Synced{key, data.applied()});
            return {};
        });
    } else if (job.kind == Job::Kind::read) {
        const bool runs = link::run_on(reading_, [this, lane, job] {
            const Result<raft::Data> result = base::catch_nomem(
                [&]() -> Result<raft::Data> { return lane->data.read(*job.request); });
            report_(Answered{job.replica, job.call,
                             result.ok() ? *result : encode_reply({result.status()})});
        });
        if (!runs) report_(Answered{key, job.call});
    } else if (const auto source = catalogue.nodes.find(job.node);
               source != catalogue.nodes.end()) {
        link::run_on(fetching_,
                     [this, lane, key, id = catalogue.cluster_id,
                      address = source->second.address] { fetch(lane, key, id, address); });
    } else {
        report_(Synced{key, 0, true});
    }
}

void Shards::fetch(const LanePointer& lane, ReplicaKey key, uint64_t cluster_id,
                   const std::string& address) {
    const std::string copy = scratch_path();
    const auto download = [&]() -> Result<uint64_t> {
        GRAPE_ASSIGN(const std::unique_ptr<link::Conversation> source, network_.converse(address));
        GRAPE_TRY(fetch_copy(*source, {cluster_id, key.group}, copy,
                             [&](size_t bytes) { return pace(*lane, bytes); }));
        return ShardData::check_copy(copy);
    };
    const Result<uint64_t> index = base::catch_nomem(download);
    base::log(options_.logger, index.ok() ? base::LogLevel::info : base::LogLevel::warning,
              index.ok()
                  ? cat("replica ", key.id, ": fetched the data from ", address)
                  : cat("replica ", key.id, ": cannot fetch the data: ", index.status().message()));
    enqueue(lane, [this, &lane = *lane, key, copy, index]() -> Status {
        if (!lane.is_dropped) {
            GRAPE_TRY(lane.data.sync());
            if (index.ok() && *index > lane.data.applied())
                GRAPE_TRY(lane.data.replace(copy, scratch_path()));
            report_(Synced{key, lane.data.applied(), true});
        }
        base::remove_tree(copy);
        return {};
    });
}

// All transfers of a node share the rate.
Status Shards::pace(const Lane& lane, size_t bytes) {
    uint64_t until_us = base::Clock::system().monotonic_us();
    {
        const base::MutexLock lock(mutex_);
        until_us = paced_until_us_ =
            std::max(until_us, paced_until_us_ + bytes * 1'000'000 / options_.transfer_bytes_per_s);
    }
    while (!is_stopping_ && !lane.is_dropped) {
        if (base::Clock::system().monotonic_us() >= until_us) return {};
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return Status::make_cancelled("the transfer was stopped");
}

void Shards::drop(ReplicaId replica) {
    const LanePointer lane = lane_of(replica);
    lane->is_dropped = true;
    enqueue(lane, [this, &data = lane->data, replica] {
        const Status removed = data.remove(scratch_path());
        const base::MutexLock lock(mutex_);
        lanes_.erase(replica);
        return removed;
    });
}

void Shards::inspect(ReplicaKey key, bool looks_for_expired) {
    const LanePointer lane = lane_of(key.id);
    enqueue(lane, [this, &lane = *lane, key, looks_for_expired] {
        if (lane.measured_index != lane.data.applied()) {
            lane.measured_index = lane.data.applied();
            if (const auto measurement = lane.data.measure()) report_(Measured{key, *measurement});
        }
        const raft::Data command = looks_for_expired ? lane.data.find_expired() : nullptr;
        if (command != nullptr)
            report_(Call{0, key.group, Level::quorum, command, kExpiryTimeoutMs});
        return Status();
    });
}

}  // namespace grape::net::cluster::host
