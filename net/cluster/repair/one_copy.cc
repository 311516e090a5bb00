#include "net/cluster/repair/one_copy.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::net::cluster::repair {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

// Runs the rounds of an upsert, or of a janitor, which has noted nothing.
class Rounds {
  public:
    Rounds(RegionSteps& steps, const Upsert& upsert);

    // Deletes the copies that were found outside the kept regions.
    Status erase_others(const Located& found, const Targets& kept);
    Status leave_one_copy();

  private:
    // Forgets the points that need no further step.
    void note(const Located& found);
    Status keep_own_copies(const Located& found);
    Status check_no_repair();

    RegionSteps& steps_;
    const Upsert& upsert_;
    Targets own_;
    Located old_;  // the noted copies in other regions whose data may be left, in any version
    bool is_elsewhere_ = false;  // a point was only in other regions
};

Rounds::Rounds(RegionSteps& steps, const Upsert& upsert)
    : steps_(steps), upsert_(upsert), own_(upsert.written) {
    if (upsert.is_repeated) return;
    old_ = upsert.noted;
    for (const auto& [id, region] : own_) old_[id].erase(region);
}

Status Rounds::erase_others(const Located& found, const Targets& kept) {
    Located others;
    for (const auto& [id, region] : kept) {
        Versions versions = found.at(id);
        versions.erase(region);
        if (!versions.empty()) others[id] = std::move(versions);
    }
    if (others.empty()) return {};
    GRAPE_ASSIGN(const Located erased, steps_.erase(others));
    for (const auto& [id, versions] : erased) {
        for (const auto& [region, version] : versions) old_[id].erase(region);
    }
    return {};
}

void Rounds::note(const Located& found) {
    std::erase_if(own_, [&](const auto& point) {
        const Versions& versions = found.at(point.first);
        Versions& old = old_[point.first];
        std::erase_if(old, [&](const auto& each) { return !versions.contains(each.first); });
        if (versions.contains(point.second)) return versions.size() == 1;
        is_elsewhere_ |= !versions.empty();
        return old.empty();
    });
}

Status Rounds::keep_own_copies(const Located& found) {
    Targets kept, lost;
    for (const auto& [id, region] : own_) {
        (found.at(id).contains(region) ? kept : lost)[id] = region;
        for (const auto& [other, version] : found.at(id)) {
            if (upsert_.has_condition && other != region && !old_[id].contains(other))
                kept[id] = other;
        }
    }
    if (upsert_.has_condition && (!lost.empty() || (upsert_.is_repeated && !kept.empty())))
        return Status::make_busy("a write with a condition has met an older copy");
    if (!lost.empty()) {
        GRAPE_TRY(steps_.write_again(lost));
        GRAPE_TRY(erase_others(found, lost));
    }
    const Status touched = kept.empty() ? Status() : steps_.touch(kept);
    if (!touched.ok()) return touched.code() == base::Code::not_found ? Status() : touched;
    return erase_others(found, kept);
}

// Either a later write has moved the point, or a janitor has undone the first attempt.
Status Rounds::check_no_repair() {
    GRAPE_ASSIGN(const auto now, steps_.latest_catalogue());
    const Collection* collection = now->find_collection(upsert_.collection);
    const auto is_repair = [this](const auto& each) {
        return each.second.is_abandoned && each.second.collection == upsert_.collection;
    };
    if ((collection == nullptr || collection->repairs == 0) &&
        std::ranges::none_of(now->tasks, is_repair))
        return {};
    return Status::make_busy(
        "the first write with this idempotency key was undone or overwritten; ",
        "read the points before you use another key");
}

Status Rounds::leave_one_copy() {
    for (int round = 0; !own_.empty(); ++round) {
        if (!steps_.begin_round(round))
            return Status::make_busy("other writes change the same points");
        std::vector<PointId> ids;
        for (const auto& [id, region] : own_) ids.push_back(id);
        GRAPE_ASSIGN(const Located found, steps_.look_for(ids));
        note(found);
        GRAPE_TRY(keep_own_copies(found));
    }
    return is_elsewhere_ && upsert_.is_repeated ? check_no_repair() : Status();
}

}  // namespace

Status delete_old_copies(RegionSteps& steps, const Upsert& upsert) {
    GRAPE_DCHECK(upsert.written.size() <= upsert.noted.size());
    Rounds rounds(steps, upsert);
    if (!upsert.is_repeated) GRAPE_TRY(rounds.erase_others(upsert.noted, upsert.written));
    return rounds.leave_one_copy();
}

Result<uint64_t> keep_first_copies(RegionSteps& steps, const std::vector<PointId>& ids) {
    if (ids.empty()) return 0;
    GRAPE_ASSIGN(const Located found, steps.look_for(ids));
    Upsert kept;
    for (const auto& [id, versions] : found) {
        if (versions.size() > 1) kept.written[id] = versions.begin()->first;
    }
    GRAPE_TRY(Rounds(steps, kept).leave_one_copy());
    return kept.written.size();
}

}  // namespace grape::net::cluster::repair
