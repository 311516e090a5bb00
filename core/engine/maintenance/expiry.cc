#include "core/engine/maintenance/expiry.h"

#include <algorithm>

#include "core/base/nomem.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;

namespace {

constexpr size_t kPointsPerCommit = 1000;
constexpr uint64_t kPointsPerSearch = 100'000;
constexpr uint64_t kSearchEveryUs = 15'000'000;

}  // namespace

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
    query::FieldCondition expired;
    GRAPE_ASSIGN(expired.key,
                 payload::JsonPath::parse(collection->record().ttl_field, "ttl_field"));
    expired.check = query::DatetimeRange{std::nullopt, std::nullopt, now_us, std::nullopt};
    auto filter = std::make_shared<query::Filter>();
    filter->must.emplace_back(std::move(expired));
    request::ScrollPoints scroll;
    scroll.collection = collection->name();
    scroll.limit = kPointsPerSearch;
    scroll.with_payload.kind = request::WithPayload::Kind::none;
    scroll.filter = filter;
    GRAPE_ASSIGN(const reply::ScrollReply found,
                 read::scroll_points(services_, *services_.snapshots.current(), scroll));
    Expired out{std::move(collection), filter, {}, !found.next_page_offset.has_value()};
    for (const reply::ReplyPoint& point : found.points) out.ids.push_back(point.id);
    return out;
}

Status Expiry::delete_next(Expired& expired) const {
    const size_t left = expired.ids.size() - std::min(expired.ids.size(), kPointsPerCommit);
    query::HasId ids;
    ids.ids.assign(expired.ids.begin() + static_cast<std::ptrdiff_t>(left), expired.ids.end());
    expired.ids.resize(left);
    auto selection = std::make_shared<query::Filter>(*expired.filter);
    selection->must.emplace_back(std::move(ids));
    request::DeletePoints deletion;
    deletion.collection = expired.collection->name();
    deletion.selection.filter = std::move(selection);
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
            if (found.ok() && !found->ids.empty()) found_.push_back(std::move(found).value());
        }
        if (found_.empty()) return false;
    }
    Expired& expired = found_.back();
    const Status deleted = delete_next(expired);
    log_failure(*expired.collection, deleted);
    if (deleted.ok() && expired.ids.empty() && !expired.is_complete) next_search_us_ = 0;
    if (!deleted.ok() || expired.ids.empty()) found_.pop_back();
    return true;
}

Status Expiry::delete_from(const std::shared_ptr<const snapshot::Collection>& collection,
                           int64_t now_us, index::StopToken stop) const {
    for (bool more = true; more;) {
        GRAPE_ASSIGN(Expired expired, find(collection, now_us));
        more = !expired.is_complete;
        while (!expired.ids.empty()) {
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
