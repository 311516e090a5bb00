#include "net/server/call/workers.h"

#include <algorithm>
#include <utility>

#include "core/base/nomem.h"
#include "core/base/system/machine.h"
#include "net/transport/run_on.h"

namespace grape::net::server::call {

namespace {

// Writes that wait at the same time share one sync, so many threads pay even on few cores.
constexpr uint32_t kWritesMax = 32;
constexpr uint32_t kStreamsMax = 16;
constexpr uint32_t kClusterReadsMax = 256;
constexpr uint32_t kSearchStreamsMax = 256;  // which stay open for long, and mostly wait
constexpr size_t kWaitingMax = 4096;

uint32_t default_reads() {
    return 2 * base::system::usable_machine().cores;
}

}  // namespace

Workers::Workers(uint32_t reads_max)
    : reads_max_(reads_max != 0 ? reads_max : default_reads()),
      pools_{base::ThreadPool({"grape-read", reads_max_, kWaitingMax}),
             base::ThreadPool({"grape-write", kWritesMax, kWaitingMax}),
             base::ThreadPool({"grape-stream", kStreamsMax, kStreamsMax}),
             base::ThreadPool({"grape-reflect", kStreamsMax, kStreamsMax}),
             base::ThreadPool({"grape-gateway", kClusterReadsMax, kWaitingMax}),
             base::ThreadPool({"grape-searches", kSearchStreamsMax, kSearchStreamsMax})} {}

base::Status Workers::submit(Kind kind, std::function<void()> work) {
    return transport::run_on(pools_[static_cast<size_t>(kind)], std::move(work));
}

base::Status Workers::submit_read_of(const void* client, std::function<void()> work) {
    const base::MutexLock lock(mutex_);
    ClientReads& reads = clients_[client];
    if (reads.submitted >= std::max(1u, reads_max_ * 3 / 4)) {
        reads.waiting.push_back(std::move(work));
        return {};
    }
    const base::Status status = start_read(client, work);
    if (status.ok()) ++reads.submitted;
    if (reads.submitted == 0) clients_.erase(client);
    return status;
}

base::Status Workers::start_read(const void* client, const std::function<void()>& work) {
    return base::catch_nomem([&] {
        return submit(Kind::read, [this, client, work] {
            work();
            while (const std::function<void()> refused = end_read(client)) refused();
        });
    });
}

std::function<void()> Workers::end_read(const void* client) {
    std::function<void()> next;  // destroyed without the lock, because that may record a call
    const base::MutexLock lock(mutex_);
    ClientReads& reads = clients_.at(client);
    if (reads.waiting.empty()) {
        if (--reads.submitted == 0) clients_.erase(client);
        return nullptr;
    }
    next = std::move(reads.waiting.front());
    reads.waiting.pop_front();
    if (start_read(client, next).ok()) return nullptr;
    return next;
}

void Workers::close() {
    for (base::ThreadPool& pool : pools_) pool.close();
    std::map<const void*, ClientReads> discarded;
    const base::MutexLock lock(mutex_);
    discarded.swap(clients_);
}

}  // namespace grape::net::server::call
