// The part of Shards that runs reads. Short ones that begin together share a thread, so that they
// wake only one, and their answers leave in one frame.
#include "core/base/nomem.h"
#include "net/cluster/host/shards.h"
#include "net/transport/run_on.h"

namespace grape::net::cluster::host {

namespace {

constexpr size_t kSharingMax = 8, kSharedBytesMax = 32u << 10;
constexpr uint64_t kSharedUsMax = 500;  // a read that needs more gets its own thread

}  // namespace

void Shards::start_read(const LanePointer& lane, Job job) {
    Read read = {lane, std::move(job), std::make_shared<std::atomic<bool>>(false)};
    {
        const base::MutexLock lock(mutex_);
        lane->reads[read.job.call] = read.cancelled;
    }
    const raft::Data& request = read.job.request;
    if (request == nullptr || request->size() > kSharedBytesMax ||
        !lane->data.reads_quickly(kSharedUsMax / 2))
        return submit_reads({std::move(read)});
    short_reads_.push_back(std::move(read));
    if (short_reads_.size() == kSharingMax) start_short_reads();
}

void Shards::start_short_reads() {
    if (!short_reads_.empty()) submit_reads(std::exchange(short_reads_, {}));
}

void Shards::submit_reads(const std::vector<Read>& reads) {
    if (transport::run_on(reading_, [this, reads] { run_reads(reads); }).ok()) return;
    for (const Read& each : reads) report_(end_read(each, nullptr));
}

void Shards::run_reads(const std::vector<Read>& reads) {
    const uint64_t budget_us = reads.size() == 1 ? 0 : kSharedUsMax;
    std::vector<Answered> answers;
    for (const Read& each : reads) {
        const base::Result<raft::Data> result =
            base::catch_nomem([&]() -> base::Result<raft::Data> {
                if (each.job.request == nullptr) return std::make_shared<const std::string>();
                if (*each.cancelled) return raft::Data();
                return each.lane->data.read(*each.job.request, each.cancelled.get(), budget_us);
            });
        if (result.ok() && *result == nullptr && budget_us != 0) {
            submit_reads({each});
        } else {
            answers.push_back(
                end_read(each, result.ok() ? *result : encode_reply({result.status()})));
        }
    }
    answer_(std::move(answers));
}

// Entries are applied during the read, so the index is taken afterwards.
Answered Shards::end_read(const Read& read, raft::Data result) {
    const std::optional<uint64_t> index = result ? read.lane->data.visible_index() : std::nullopt;
    const base::MutexLock lock(mutex_);
    read.lane->reads.erase(read.job.call);
    if (!index || *read.cancelled) return {read.job.replica, read.job.call};
    return {read.job.replica, read.job.call, std::move(result), *index};
}

}  // namespace grape::net::cluster::host
