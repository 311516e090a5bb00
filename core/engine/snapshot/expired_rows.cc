#include "core/engine/snapshot/expired_rows.h"

#include <algorithm>
#include <set>

#include "core/base/datetime.h"
#include "core/payload/payload_values.h"
#include "core/query/row_filter.h"

namespace grape::engine::snapshot {
namespace {

using base::Result;
using index::field::RowBitset;
using DueRows = std::vector<Collection::DueRow>;

constexpr int64_t kUsPerSecond = 1'000'000, kUsPerMinute = 60 * kUsPerSecond;

int64_t due_us_of(payload::PayloadView value, int64_t lag_us) {
    if (value.kind() != base::JsonKind::string) return INT64_MAX;
    const std::optional<int64_t> utc_us = base::parse_datetime_us(value.as_string());
    if (!utc_us) return INT64_MAX;
    return lag_us != 0 && lacks_zone(value.as_string()) ? *utc_us + lag_us : *utc_us;
}

// Returns the rows for which the index has a time up to `time_us`. The range up to the last whole
// second is separate, so that its answer comes from the cache.
Result<RowBitset> rows_indexed_until(const ShardSnapshot& shard, int64_t time_us) {
    query::DatetimeRange old, recent;
    old.lte = recent.gt = time_us / kUsPerSecond * kUsPerSecond;
    if (time_us < 0) old.lte = recent.gt = time_us;
    recent.lte = time_us;
    query::Filter filter;
    for (const query::DatetimeRange& each : {old, recent}) {
        filter.should.emplace_back(
            query::FieldCondition{shard.collection().ttl_field()->path, each});
    }
    GRAPE_ASSIGN(const auto rows, query::RowFilter::make(filter, shard));
    GRAPE_TRY(rows->settle());
    return rows->possible();
}

// Only payloads tell whether a time has a zone. The collection remembers what the last read has
// found, so that each payload is read about once.
Result<DueRows> find_due_times(const ShardSnapshot& shard, const RowBitset& rows, int64_t lag_us) {
    GRAPE_DCHECK(lag_us == zone_lag_us(shard.collection()));
    Collection::TtlNotes& notes = shard.collection().ttl_notes();
    std::shared_ptr<const DueRows> noted;
    {
        const base::MutexLock lock(notes.mutex);
        noted = notes.due_rows;
    }
    std::span<const Collection::DueRow> known;
    if (noted != nullptr) known = *noted;
    DueRows out;
    bool has_read = false;
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        while (!known.empty() && known.front().row < row) known = known.subspan(1);
        const uint64_t version = shard.written_at(row);
        // The own writes of a transaction have a version that another commit can have, too.
        if (!known.empty() && known.front().row == row &&
            known.front().payload_version == version && version <= shard.state().version.number) {
            out.push_back(known.front());
            continue;
        }
        GRAPE_ASSIGN(const std::string payload, shard.payload(row));
        out.push_back({row, version, expires_at_us(shard.collection(), payload, lag_us)});
        has_read = true;
    }
    if (has_read && shard.published()) {
        noted = std::make_shared<const DueRows>(out);
        const base::MutexLock lock(notes.mutex);
        notes.due_rows.swap(noted);
    }
    return out;
}

}  // namespace

// Only a date alone is still valid when a time is appended.
bool lacks_zone(std::string_view text) {
    return base::is_time_without_zone(text) || base::is_time_without_zone(base::cat(text, " 0:00"));
}

int64_t zone_lag_us(const Collection& collection) {
    return collection.record().zone_lag_minutes.value_or(kZoneLagMaxMinutes) * kUsPerMinute;
}

int64_t expires_at_us(const Collection& collection, std::string_view payload, int64_t lag_us) {
    GRAPE_DCHECK(collection.ttl_field() != nullptr);
    int64_t first_us = INT64_MAX;
    payload::for_each_element_at(payload::PayloadView(payload), collection.ttl_field()->path,
                                 [&](payload::PayloadView value) {
                                     first_us = std::min(first_us, due_us_of(value, lag_us));
                                 });
    return first_us;
}

Result<RowBitset> find_expired_rows(const ShardSnapshot& shard, int64_t now_us, int64_t lag_us) {
    GRAPE_DCHECK(shard.collection().ttl_field() != nullptr && lag_us >= 0);
    GRAPE_ASSIGN(RowBitset expired, rows_indexed_until(shard, now_us));
    if (lag_us == 0 || !expired.any()) return expired;
    GRAPE_ASSIGN(const RowBitset certain, rows_indexed_until(shard, now_us - lag_us));
    RowBitset recent = expired;
    recent.and_not(certain);
    GRAPE_ASSIGN(const DueRows times, find_due_times(shard, recent, lag_us));
    for (const Collection::DueRow& each : times) {
        if (each.due_us > now_us) expired.clear(each.row);
    }
    return expired;
}

Result<request::FilterPtr> filter_of_expired(const ShardSnapshot& shard,
                                             std::span<const uint32_t> rows, int64_t now_us) {
    GRAPE_DCHECK(shard.collection().ttl_field() != nullptr && !rows.empty());
    const payload::JsonPath& path = shard.collection().ttl_field()->path;
    const int64_t lag_us = zone_lag_us(shard.collection());
    query::HasId ids;
    std::set<std::string> passed_times;
    for (const uint32_t row : rows) {
        ids.ids.push_back(shard.id(row).without_spelling());
        GRAPE_ASSIGN(const std::string payload, shard.payload(row));
        payload::any_element_at(payload::PayloadView(payload), path,
                                [&](payload::PayloadView value) {
                                    const bool has_passed = due_us_of(value, lag_us) <= now_us;
                                    if (has_passed) passed_times.emplace(value.as_string());
                                    return has_passed;
                                });
    }
    std::ranges::sort(ids.ids);
    auto filter = std::make_shared<query::Filter>();
    filter->must.emplace_back(std::move(ids));
    filter->must.emplace_back(
        query::FieldCondition{path, query::MatchAny{{passed_times.begin(), passed_times.end()}}});
    return request::FilterPtr(std::move(filter));
}

}  // namespace grape::engine::snapshot
