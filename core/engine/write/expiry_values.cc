#include "core/engine/write/expiry_values.h"

#include <algorithm>

#include "core/base/datetime.h"
#include "core/base/system/process.h"
#include "core/engine/snapshot/expired_rows.h"
#include "core/payload/payload_values.h"

namespace grape::engine::write {
namespace {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using payload::PayloadView;

using ValueTest = bool (*)(PayloadView);

bool is_no_date(PayloadView value) {
    return value.kind() != JsonKind::null &&
           (value.kind() != JsonKind::string || !base::parse_datetime_us(value.as_string()));
}

bool is_without_zone(PayloadView value) {
    return value.kind() == JsonKind::string && snapshot::lacks_zone(value.as_string());
}

// Returns the payload that `set_payload` makes of one that has only empty objects along its key.
std::string payload_at_key(const request::SetPayload& operation) {
    JsonValue value = operation.payload;
    if (!operation.key) return payload::encode_payload_value(value);
    const std::vector<payload::JsonPath::Step>& steps = operation.key->steps();
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        if (step->kind == payload::JsonPath::Step::Kind::key) {
            JsonValue object = JsonValue::make_object();
            object.members().emplace_back(step->key, std::move(value));
            value = std::move(object);
        } else {
            JsonValue array = JsonValue::make_array();
            array.items().push_back(std::move(value));
            value = std::move(array);
        }
    }
    return payload::encode_payload_value(value);
}

// Returns the member of the operation that has a value for `field` which passes the test.
std::optional<std::string> find_written(const OperationRef& operation,
                                        const payload::JsonPath& field, ValueTest test) {
    const auto has_one = [&](std::string_view encoded) {
        return !encoded.empty() && payload::any_element_at(PayloadView(encoded), field, test);
    };
    if (const auto* upsert = std::get_if<const request::UpsertPoints*>(&operation)) {
        const std::vector<request::PointInput>& points = (*upsert)->points;
        for (size_t i = 0; i < points.size(); ++i) {
            if (has_one(points[i].payload)) return base::cat("points[", i, "].payload");
        }
    } else if (const auto* set = std::get_if<const request::SetPayload*>(&operation)) {
        if (has_one(payload_at_key(**set))) return "payload";
    } else if (const auto* all = std::get_if<const request::OverwritePayload*>(&operation)) {
        if (has_one(payload::encode_payload_value((*all)->payload))) return "payload";
    }
    return std::nullopt;
}

constexpr std::string_view kDateOrNull = R"(a date such as "2030-01-31T12:00:00Z", or null)";

}  // namespace

Status check_expiry_values(const snapshot::Collection& collection, const OperationRef& operation,
                           const std::string& path) {
    const snapshot::Collection::Field* const field = collection.ttl_field();
    if (field == nullptr || !collection.record().zone_lag_minutes) return {};
    const std::optional<std::string> wrong = find_written(operation, field->path, is_no_date);
    if (!wrong) return {};
    return Status::make_invalid(path, *wrong, ": '", collection.record().ttl_field,
                                "' is the ttl_field of collection '", collection.name(),
                                "', so it must be ", kDateOrNull);
}

Status keep_zone_lag(const commit::StagedCommit& staged, commit::StagedShard& shard,
                     const OperationRef& operation) {
    constexpr int kMax = snapshot::kZoneLagMaxMinutes;
    const snapshot::Collection::Field* const field = shard.collection->ttl_field();
    const int known = shard.collection->record().zone_lag_minutes.value_or(kMax);
    if (field == nullptr || known == kMax) return {};
    const int own =
        staged.origin().is_local ? std::min(base::system::local_time_lag_minutes(), kMax) : kMax;
    if (own <= known || !find_written(operation, field->path, is_without_zone)) return {};
    storage::CollectionRecord record = shard.collection->record();
    record.zone_lag_minutes = static_cast<uint16_t>(own);
    GRAPE_ASSIGN(shard.collection, snapshot::Collection::make(std::move(record)));
    shard.has_new_record = true;
    return {};
}

Result<uint16_t> check_stored_times(const snapshot::ShardSnapshot& shard,
                                    const std::string& ttl_field) {
    GRAPE_ASSIGN(const payload::JsonPath field, payload::JsonPath::parse(ttl_field, "ttl_field"));
    bool has_unknown_zone = false;
    for (uint32_t row = 0; row < shard.high(); ++row) {
        if (!shard.alive(row)) continue;
        GRAPE_TRY(shard.stop().check());
        GRAPE_ASSIGN(const std::string stored, shard.payload(row));
        if (payload::any_element_at(PayloadView(stored), field, is_no_date)) {
            return Status::make_invalid("ttl_field: point ", shard.id(row).as_written(),
                                        " would never expire; first set its '", ttl_field, "' to ",
                                        kDateOrNull);
        }
        has_unknown_zone |= payload::any_element_at(PayloadView(stored), field, is_without_zone);
    }
    return has_unknown_zone ? snapshot::kZoneLagMaxMinutes : uint16_t{0};
}

}  // namespace grape::engine::write
