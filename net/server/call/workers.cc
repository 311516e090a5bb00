#include "net/server/call/workers.h"

#include "core/base/system/machine.h"

namespace grape::net::server::call {

namespace {

// Writes that wait at the same time share one sync, so many threads pay even on few cores.
constexpr uint32_t kWritesMax = 32;
constexpr uint32_t kClusterReadsMax = 256;
constexpr uint32_t kRunningStreamsMax = 16;
constexpr uint32_t kOpenStreamsMax = 256;   // which mostly wait for their clients
constexpr uint32_t kOpenTransfersMax = 64;  // each stalled download has unsent output
constexpr uint32_t kWaitingMax = 4096;

uint32_t default_reads() {
    return 2 * base::system::usable_machine().cores;
}

}  // namespace

Workers::Workers(uint32_t reads_max)
    : reads_max_(reads_max != 0 ? reads_max : default_reads()),
      pools_{
          FairPool({"grape-read", reads_max_, reads_max_ + provider_waits_max, kWaitingMax, false}),
          FairPool({"grape-write", kWritesMax, kWritesMax + provider_waits_max, kWaitingMax}),
          FairPool({"grape-gateway", kClusterReadsMax, kClusterReadsMax + provider_waits_max,
                    kWaitingMax}),
          FairPool({"grape-stream", kRunningStreamsMax, kOpenStreamsMax, kOpenStreamsMax}),
          FairPool({"grape-searches", kOpenStreamsMax, kOpenStreamsMax, kOpenStreamsMax}),
          FairPool({"grape-transfer", kRunningStreamsMax, kOpenTransfersMax, kOpenTransfersMax}),
          FairPool({"grape-reflect", kRunningStreamsMax, kOpenTransfersMax, kOpenTransfersMax})} {}

void Workers::close() {
    for (FairPool& pool : pools_) pool.close();
}

}  // namespace grape::net::server::call
