#include "storage/archive/expiry.h"

#include <algorithm>

namespace grape::storage::archive {

using base::Result;
using base::Status;

Status Expiry::add_names(const Outline& outline, std::set<std::string>& names) const {
    const std::shared_ptr<Fetcher>& fetcher = shipper_.fetcher();
    GRAPE_ASSIGN(Period period, read_period(fetcher->store(), *shipper_.head(), outline, stop_));
    period.changes.clear();
    GRAPE_ASSIGN(const std::vector<Object> all,
                 objects_of(fetcher, period, store_key_of(shipper_.keys())));
    for (const Object& each : all) names.insert(each.name());
    return {};
}

Result<std::vector<Outline>> Expiry::choose_kept() {
    const Head& head = *shipper_.head();
    const std::optional<uint64_t> cutoff_ms = shipper_.lifetime().cutoff(head.keep_ms);
    if (!cutoff_ms || clean_before_ == head.period.outline.first_sequence)
        return std::vector<Outline>();
    shipper_.lifetime().forget_before(*cutoff_ms);
    GRAPE_ASSIGN(std::vector<Outline> all, list_periods(shipper_.fetcher()->store(), head, stop_));
    // The last period that began up to the cutoff has the moment of the cutoff.
    const auto young = std::ranges::find_if(
        all, [&cutoff_ms](const Outline& each) { return each.run_ms > *cutoff_ms; });
    if (young != all.begin()) all.erase(all.begin(), young - 1);
    if (!all.empty() && all.front().first_sequence == clean_before_) all.clear();
    return all;
}

Status Expiry::plan(const std::vector<Outline>& periods) {
    constexpr size_t kDoomedMax = 100'000;
    objects::ObjectStore& store = shipper_.fetcher()->store();
    const uint64_t sequence = periods.front().first_sequence;
    if (sequence > shipper_.head()->oldest_sequence) GRAPE_TRY(shipper_.set_oldest(sequence));
    std::set<std::string> kept;
    for (const Outline& each : periods) {
        if (each.first_sequence == sequence || each.begins_anew) GRAPE_TRY(add_names(each, kept));
    }
    const std::vector<Object> used = shipper_.far_objects();
    std::vector<std::string> doomed;
    bool is_complete = true;
    const auto take_period = [&](const objects::Listed& listed) {
        const std::optional<Outline> each = Outline::of_name(listed.name);
        if (each && each->first_sequence >= sequence) return false;
        if (each) doomed.push_back(listed.name);
        return true;
    };
    const auto take_object = [&](const objects::Listed& listed) {
        const std::optional<Object> each = Object::of_name(listed.name);
        if (each && each->sequence >= sequence) return false;
        if (!each || kept.contains(listed.name)) return true;
        const bool waits = doomed.size() >= kDoomedMax ||
                           std::ranges::find(used, each->tag, &Object::tag) != used.end();
        if (!waits) doomed.push_back(listed.name);
        is_complete = is_complete && !waits;
        return true;
    };
    GRAPE_TRY(store.list(kPeriodFolder, "", take_period, stop_));
    GRAPE_TRY(store.list(kDataFolder, "", take_object, stop_));
    doomed_.assign(doomed.rbegin(), doomed.rend());
    clean_before_ = is_complete ? sequence : 0;
    return {};
}

Status Expiry::step() {
    constexpr size_t kAtOnce = 32;
    GRAPE_TRY(shipper_.claim());
    // The store may have been set back.
    if (std::exchange(claims_, shipper_.claims()) != shipper_.claims()) {
        doomed_.clear();
        clean_before_ = 0;
    }
    if (!has_work()) {
        refusal_ = {};
        GRAPE_ASSIGN(const std::vector<Outline> kept, choose_kept());
        if (!kept.empty()) GRAPE_TRY(plan(kept));
    }
    const size_t count = std::min(kAtOnce, doomed_.size());
    Status removed = shipper_.fetcher()->store().remove(std::span(doomed_).last(count), stop_);
    doomed_.resize(doomed_.size() - count);
    if (!removed.ok()) {
        refusal_ = removed;
        clean_before_ = 0;
    }
    return has_work() ? removed : refusal_;
}

}  // namespace grape::storage::archive
