#include "net/cluster/repair/one_copy.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::net::cluster::repair {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

Status erase_others(RegionSteps& steps, const Located& found, const Targets& kept) {
    Located others;
    for (const auto& [id, region] : kept) {
        Versions versions = found.at(id);
        versions.erase(region);
        if (!versions.empty()) others[id] = std::move(versions);
    }
    return others.empty() ? Status() : steps.erase(others);
}

// A janitor may delete only copies that it has seen while its task was in the catalogue. Otherwise
// check_no_repair() would not notice that.
Status check_task(RegionSteps& steps, uint64_t key) {
    GRAPE_ASSIGN(const auto now, steps.latest_catalogue());
    const auto task = now->tasks.find(key);
    if (task != now->tasks.end() && task->second.is_abandoned) return {};
    return Status::make_conflict("another node has ended the task");
}

Status check_no_repair(RegionSteps& steps, const Upsert& upsert) {
    GRAPE_ASSIGN(const auto now, steps.latest_catalogue());
    const Collection* collection = now->find_collection(upsert.collection);
    const auto is_repair = [&upsert](const auto& each) {
        return each.second.is_abandoned && each.second.collection == upsert.collection;
    };
    if ((collection == nullptr || collection->repairs == upsert.repairs) &&
        std::ranges::none_of(now->tasks, is_repair))
        return {};
    return Status::make_busy("an earlier upsert was cleaned up meanwhile");
}

// `task` is 0 for an upsert. Returns whether something else has deleted one of the `own` copies.
Result<bool> leave_one_copy(RegionSteps& steps, Targets own, bool yields, uint64_t task) {
    bool has_lost_copy = false;
    for (int round = 0; steps.begin_round(round); ++round) {
        std::vector<PointId> ids;
        for (const auto& [id, region] : own) ids.push_back(id);
        GRAPE_ASSIGN(const Located found, steps.look_for(ids));
        if (task != 0) GRAPE_TRY(check_task(steps, task));
        std::erase_if(own, [&](const auto& each) {
            const Versions& versions = found.at(each.first);
            has_lost_copy |= !versions.contains(each.second) && !(yields && versions.empty());
            return versions.size() <= 1 || !versions.contains(each.second);
        });
        if (own.empty()) return has_lost_copy;
        Targets kept;
        for (const auto& [id, region] : own) {
            const auto is_kept = [yields, wanted = region](const auto& each) {
                return (each.first != wanted) == yields;
            };
            kept[id] = std::ranges::find_if(found.at(id), is_kept)->first;
        }
        const Status touched = steps.touch(kept);
        if (touched.code() == base::Code::not_found) continue;
        GRAPE_TRY(touched);
        GRAPE_TRY(erase_others(steps, found, kept));
    }
    return Status::make_busy("other writes change the same points");
}

}  // namespace

Status delete_old_copies(RegionSteps& steps, const Upsert& upsert) {
    GRAPE_DCHECK(upsert.written.size() <= upsert.noted.size());
    if (!upsert.is_repeated) GRAPE_TRY(erase_others(steps, upsert.noted, upsert.written));
    GRAPE_ASSIGN(const bool has_lost_copy, leave_one_copy(steps, upsert.written, upsert.yields, 0));
    return has_lost_copy ? check_no_repair(steps, upsert) : Status();
}

Result<uint64_t> keep_first_copies(RegionSteps& steps, const std::vector<PointId>& ids,
                                   uint64_t task) {
    GRAPE_DCHECK(task != 0);
    if (ids.empty()) return 0;
    GRAPE_ASSIGN(const Located found, steps.look_for(ids));
    Targets kept;
    for (const auto& [id, versions] : found) {
        if (versions.size() > 1) kept[id] = versions.begin()->first;
    }
    if (!kept.empty()) GRAPE_TRY(leave_one_copy(steps, kept, false, task).status());
    return kept.size();
}

}  // namespace grape::net::cluster::repair
