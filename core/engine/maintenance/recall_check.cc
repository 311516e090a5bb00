#include "core/engine/maintenance/recall_check.h"

#include <cmath>

#include "core/engine/read/search_points.h"
#include "core/query/watch/recall_watch.h"

namespace grape::engine::maintenance {
namespace {

class StopCall final : public index::Interrupt {
  public:
    explicit StopCall(const std::function<bool()>& stop) : stop_(stop) {}
    base::Status check() override {
        is_stopped_ = is_stopped_ || stop_();
        return is_stopped_ ? base::Status::make_cancelled("recall check: stopped") : base::Status();
    }

  private:
    const std::function<bool()>& stop_;
    bool is_stopped_ = false;
};

}  // namespace

base::Status check_recall(const snapshot::Services& services, uint32_t collection,
                          const std::function<bool()>& stop) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* const found = snapshot->state().collections.find(collection);
    const auto state = found == nullptr ? nullptr : found->shard->loaded();
    if (state == nullptr) return {};
    StopCall interrupt(stop);
    index::StopSource source({.interrupt = &interrupt}, *services.clock);
    const snapshot::ShardSnapshot shard(services, *found->collection, *state,
                                        index::StopToken(source));
    for (uint32_t vector = 0; vector < state->vectors.size(); ++vector) {
        query::SearchSpace space = read::search_space(shard, vector);
        space.is_check = true;
        space.clock = services.clock;
        query::watch::RecallWatch& watch = *state->vectors[vector].watch;
        GRAPE_ASSIGN(const bool misses, watch.check(space));
        if (!misses) continue;
        const query::watch::RecallWatch::Report report = watch.report();
        const auto percent = [](double share) { return std::round(share * 1000) / 10; };
        services.warn(*found->collection, "searches of vector '",
                      found->collection->vector(vector).name, "' find ",
                      percent(report.usual_recall), " % of the nearest points, but aim at ",
                      percent(report.aim), " % (", report.queries,
                      " were checked); they now work harder, and take longer");
    }
    return {};
}

}  // namespace grape::engine::maintenance
