#include "storage/archive/expiry.h"

#include <algorithm>

namespace grape::storage::archive {

using base::Result;
using base::Status;

Result<std::set<std::string>> Expiry::names_in(const Outline& outline) const {
    const std::shared_ptr<Fetcher>& fetcher = shipper_.fetcher();
    GRAPE_ASSIGN(Period period, read_period(fetcher->store(), *shipper_.head(), outline, stop_));
    period.changes.clear();
    GRAPE_ASSIGN(const std::unique_ptr<State> state, State::open(fetcher, period, {}, store_key_));
    GRAPE_ASSIGN(const ObjectsByKey named, state->objects());
    std::set<std::string> out;
    for (const TablePlace& table : period.tables) out.insert(table.object.name());
    for (const auto& [key, objects] : named) {
        for (const Object& each : objects) out.insert(each.name());
    }
    return out;
}

Status Expiry::plan(uint64_t cutoff_ms, const std::vector<Object>& used) {
    constexpr size_t kDoomedMax = 100'000;
    GRAPE_TRY(shipper_.claim());
    const Head head = *shipper_.head();
    if (head.period.database_id == 0 || has_work()) return {};
    objects::ObjectStore& store = shipper_.fetcher()->store();
    // The last period that was made before the cutoff has the moment of the cutoff.
    std::optional<Outline> oldest;
    const auto take = [&](const Outline& each) {
        if (oldest && each.made_ms > cutoff_ms) return false;
        oldest = each;
        return true;
    };
    if (head.period.outline.made_ms > cutoff_ms) GRAPE_TRY(visit_periods(store, head, take, stop_));
    take(head.period.outline);
    const uint64_t sequence = oldest->first_sequence;
    if (sequence == clean_before_) return {};
    GRAPE_ASSIGN(const std::set<std::string> kept, names_in(*oldest));
    if (sequence > head.oldest_sequence) GRAPE_TRY(shipper_.set_oldest(sequence));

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
    doomed_ = std::move(doomed);
    clean_before_ = is_complete ? sequence : 0;
    return {};
}

Status Expiry::delete_some() {
    constexpr size_t kAtOnce = 32;
    const size_t count = std::min(kAtOnce, doomed_.size());
    GRAPE_TRY(shipper_.fetcher()->store().remove(std::span(doomed_).last(count), stop_));
    doomed_.resize(doomed_.size() - count);
    return {};
}

}  // namespace grape::storage::archive
