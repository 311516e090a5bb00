#include "core/engine/read/search_threads.h"

#include "core/engine/read/search_points.h"
#include "core/index/workers.h"

namespace grape::engine::read {

query::ForEachPart on_threads(const snapshot::Services& services,
                              const snapshot::ShardSnapshot& shard, uint32_t threads) {
    if (threads > 1) threads = std::min(threads, services.build_threads());
    if (threads <= 1 || !shard.published()) return {};
    return [&services, &shard, threads](size_t parts, const query::RunPart& run) -> base::Status {
        std::atomic<bool> has_failed{false};
        std::vector<base::Status> failures(parts);
        const auto body = [&](size_t part, size_t worker) {
            if (has_failed) return;
            index::StopSource other({.cancelled = &has_failed}, *services.clock);
            const snapshot::ShardSnapshot own(services, shard.collection(), shard.state(),
                                              worker == 0 ? shard.stop() : index::StopToken(other));
            base::Status ran = run(stage_source(services, own), part);
            // Later failures are only the effect of the first one.
            if (!ran.ok() && !has_failed.exchange(true)) failures[part] = std::move(ran);
        };
        bool is_stopped = false;
        const auto look = [&] {
            is_stopped =
                is_stopped || (shard.stop().is_requested_now() && !has_failed.exchange(true));
        };
        GRAPE_TRY(index::Workers(std::min<size_t>(threads, parts)).run_long(parts, look, body));
        if (is_stopped) return shard.stop().check();
        for (const base::Status& each : failures) GRAPE_TRY(each);
        return {};
    };
}

}  // namespace grape::engine::read
