#include "net/cluster/repair/clean_up.h"

#include <algorithm>

namespace grape::net::cluster::repair {

using base::Status;

namespace {

constexpr uint64_t kIdleMs = 10'000, kUpsertsSilenceMs = 5000, kLateWriteMs = 10'000;

// The abandoned tasks of one collection.
struct Repair {
    std::map<uint64_t, Task> tasks;
    TaskSteps::Ids ids = std::vector<payload::PointId>();
};

bool has_leaders(const View& view, const std::string& name) {
    const Collection* collection = view.catalogue->find_collection(name);
    return collection == nullptr || std::ranges::all_of(collection->shards, [&view](GroupId each) {
               return view.leader_of(each) != nullptr;
           });
}

Status end(TaskSteps& steps, uint64_t key) {
    GRAPE_TRY(steps.change_catalogue(EndTask{key}));
    steps.own_tasks().forget(key);
    return {};
}

bool governs_silent_node(const View& view, NodeId node, uint64_t silence_ms) {
    const ReplicaReport* leader = view.leader_of(kMetadataGroup);
    return leader != nullptr && node_of(leader->id) == view.self &&
           view.silence_ms(node) >= silence_ms;
}

// A write of the failed upsert may still be on its way, so a task ends only after a second repair.
Status run_repair(TaskSteps& steps, RepairTimes& times, const std::string& collection,
                  const Repair& wanted) {
    const uint64_t now_ms = steps.view()->now_ms;
    const auto is_waiting = [&](const auto& each) {
        return times.contains(each.first) && now_ms < times.at(each.first) + kLateWriteMs;
    };
    if (std::ranges::all_of(wanted.tasks, is_waiting)) return {};
    for (const auto& [key, task] : wanted.tasks) {
        const std::shared_ptr<const Catalogue> catalogue = steps.view()->catalogue;
        const auto known = catalogue->tasks.find(key);
        if (known != catalogue->tasks.end() && known->second.is_abandoned) continue;
        const Status set = steps.change_catalogue(SetTask{key, task});
        if (set.code() == base::Code::not_found) return end(steps, key);
        GRAPE_TRY(set);
    }
    GRAPE_TRY(steps.delete_extra_copies(collection, wanted.ids));
    for (const auto& each : wanted.tasks) {
        times.try_emplace(each.first, now_ms);
        if (!is_waiting(each)) GRAPE_TRY(end(steps, each.first));
    }
    return {};
}

}  // namespace

Status clean_up(TaskSteps& steps, RepairTimes& times, uint64_t restore_silence_ms) {
    const std::shared_ptr<const View> view = steps.view();
    if (!view->reaches_majority(kMetadataGroup)) return {};
    std::map<std::string, Repair> repairs;
    for (const auto& [key, task] : view->catalogue->tasks) {
        const bool is_restore = is_staged(task.collection);
        const uint64_t silence_ms = is_restore ? restore_silence_ms : kUpsertsSilenceMs;
        const bool is_left = task.node == view->self
                                 ? !steps.own_tasks().contains(key)
                                 : governs_silent_node(*view, task.node, silence_ms);
        if (!is_left) continue;
        if (is_restore) {
            GRAPE_TRY(end(steps, key));
        } else {
            repairs[task.collection].tasks[key] = {task.node, task.collection, true};
            repairs[task.collection].ids.reset();
        }
    }
    for (const auto& [key, own] : steps.own_tasks().close_unused(kIdleMs)) {
        if (!own.has_failed) {
            GRAPE_TRY(end(steps, key));
            continue;
        }
        Repair& wanted = repairs[own.collection];
        wanted.tasks[key] = {view->self, own.collection, true};
        if (!own.ids) wanted.ids.reset();
        if (wanted.ids) wanted.ids->insert(wanted.ids->end(), own.ids->begin(), own.ids->end());
    }
    std::erase_if(times, [&repairs](const auto& time) {
        return std::ranges::none_of(
            repairs, [&time](const auto& each) { return each.second.tasks.contains(time.first); });
    });
    Status first;
    for (const auto& [collection, wanted] : repairs) {
        if (!has_leaders(*view, collection)) continue;
        const Status done = run_repair(steps, times, collection, wanted);
        if (first.ok()) first = done;
    }
    return first;
}

Status end_idle_tasks(TaskSteps& steps) {
    for (const auto& [key, own] : steps.own_tasks().close_unused(0)) {
        if (!own.has_failed) GRAPE_TRY(end(steps, key));
    }
    return {};
}

}  // namespace grape::net::cluster::repair
