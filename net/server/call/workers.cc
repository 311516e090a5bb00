#include "net/server/call/workers.h"

#include <algorithm>
#include <thread>
#include <utility>

namespace grape::net::server::call {

namespace {

// Writes that wait at the same time share one sync, so many threads pay even on few cores.
constexpr uint32_t kWritesMax = 32;
constexpr uint32_t kStreamsMax = 16;
constexpr uint32_t kClusterReadsMax = 256;
constexpr size_t kWaitingMax = 4096;

class Work final : public base::ThreadPool::Task {
  public:
    explicit Work(std::function<void()> function) : function_(std::move(function)) {}
    void run() noexcept override { function_(); }
    void cancel() noexcept override {}

  private:
    const std::function<void()> function_;
};

uint32_t default_reads() {
    return 2 * std::max(1u, std::thread::hardware_concurrency());
}

}  // namespace

Workers::Workers(uint32_t reads_max)
    : reads_max_(reads_max != 0 ? reads_max : default_reads()),
      pools_{base::ThreadPool({"grape-read", reads_max_, kWaitingMax}),
             base::ThreadPool({"grape-write", kWritesMax, kWaitingMax}),
             base::ThreadPool({"grape-stream", kStreamsMax, kStreamsMax}),
             base::ThreadPool({"grape-reflect", kStreamsMax, kStreamsMax}),
             base::ThreadPool({"grape-gateway", kClusterReadsMax, kWaitingMax})} {}

base::Status Workers::submit(Kind kind, std::function<void()> work) {
    uint64_t ticket = 0;
    return pools_[static_cast<size_t>(kind)].submit(std::make_unique<Work>(std::move(work)),
                                                    &ticket);
}

void Workers::close() {
    for (base::ThreadPool& pool : pools_) pool.close();
}

}  // namespace grape::net::server::call
