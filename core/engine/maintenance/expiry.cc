#include "core/engine/maintenance/expiry.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/engine/snapshot/expired_rows.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

constexpr size_t kPointsPerCommit = 1000;
constexpr size_t kCommitsPerSearch = 100;
constexpr uint64_t kSearchEveryUs = 15'000'000;

}  // namespace

Result<std::vector<request::FilterPtr>> find_expired(const snapshot::Services& services,
                                                     const std::string& collection, int64_t now_us,
                                                     size_t points_max, size_t points_per_filter) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot->find(collection));
    std::vector<request::FilterPtr> filters;
    if (found->collection->ttl_field() == nullptr) return filters;
    GRAPE_ASSIGN(const auto state, found->shard->get());
    const snapshot::ShardSnapshot shard(services, *found->collection, *state);
    GRAPE_ASSIGN(const index::field::RowBitset expired,
                 find_expired_rows(shard, now_us, zone_lag_us(*found->collection)));
    const std::vector<uint32_t> rows = expired.list(expired.count());
    for (auto rest = std::span(rows).first(std::min(rows.size(), points_max)); !rest.empty();) {
        const auto part = rest.first(std::min(rest.size(), points_per_filter));
        GRAPE_ASSIGN(filters.emplace_back(), filter_of_expired(shard, part, now_us));
        rest = rest.subspan(part.size());
    }
    return filters;
}

int64_t Expiry::now_us() const {
    return static_cast<int64_t>(services_.clock->wall_ms()) * 1000;
}

std::vector<std::shared_ptr<const snapshot::Collection>> Expiry::collections() const {
    std::vector<std::shared_ptr<const snapshot::Collection>> out;
    services_.snapshots.current()->state().for_each([&out](const snapshot::CollectionState& each) {
        if (!each.collection->record().ttl_field.empty()) out.push_back(each.collection);
    });
    return out;
}

Result<Expiry::Expired> Expiry::find(std::shared_ptr<const snapshot::Collection> collection,
                                     int64_t now_us) const {
    GRAPE_ASSIGN(std::vector<request::FilterPtr> filters,
                 find_expired(services_, collection->name(), now_us,
                              kCommitsPerSearch * kPointsPerCommit, kPointsPerCommit));
    const bool is_complete = filters.size() < kCommitsPerSearch;
    return Expired{std::move(collection), std::move(filters), is_complete};
}

Status Expiry::delete_next(Expired& expired) const {
    request::DeletePoints deletion;
    deletion.collection = expired.collection->name();
    deletion.selection.filter = std::move(expired.filters.back());
    expired.filters.pop_back();
    return delete_points_(deletion, expired.collection->record().ttl_field);
}

// Code::not_found means that the collection or its `ttl_field` was changed meanwhile.
void Expiry::log_failure(const snapshot::Collection& collection, const Status& failure) const {
    if (failure.ok() || failure.code() == base::Code::not_found) return;
    base::log_failure(services_.logger, base::LogLevel::error, failure,
                      "cannot delete expired points of collection '", collection.name(), "'");
}

// After a failure, such as a damaged collection, continues with the next collection.
bool Expiry::delete_some() {
    if (found_.empty()) {
        const uint64_t monotonic_us = services_.clock->monotonic_us();
        if (monotonic_us < next_search_us_) return false;
        next_search_us_ = monotonic_us + kSearchEveryUs;
        for (const auto& collection : collections()) {
            Result<Expired> found = find(collection, now_us());
            log_failure(*collection, found.status());
            if (found.ok() && !found->filters.empty()) found_.push_back(std::move(found).value());
        }
        if (found_.empty()) return false;
    }
    Expired& expired = found_.back();
    const Status deleted = delete_next(expired);
    log_failure(*expired.collection, deleted);
    if (deleted.ok() && expired.filters.empty() && !expired.is_complete) next_search_us_ = 0;
    if (!deleted.ok() || expired.filters.empty()) found_.pop_back();
    return true;
}

Status Expiry::delete_from(const std::shared_ptr<const snapshot::Collection>& collection,
                           int64_t now_us, index::StopToken stop) const {
    for (bool more = true; more;) {
        GRAPE_ASSIGN(Expired expired, find(collection, now_us));
        more = !expired.is_complete;
        while (!expired.filters.empty()) {
            GRAPE_TRY(stop.check_now());
            GRAPE_TRY(delete_next(expired));
        }
    }
    return {};
}

Status Expiry::delete_all(std::optional<uint32_t> only, index::StopToken stop) {
    const int64_t until_us = now_us();
    for (const auto& collection : collections()) {
        if (only && *only != collection->number()) continue;
        const Status deleted = delete_from(collection, until_us, stop);
        const bool goes_on = deleted.ok() || deleted.code() == base::Code::not_found ||
                             (!only && deleted.code() == base::Code::corrupt);
        if (!goes_on) return deleted;
        log_failure(*collection, deleted);
    }
    return {};
}

}  // namespace grape::engine::maintenance
