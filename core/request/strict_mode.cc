#include "core/request/strict_mode.h"

#include <variant>

#include "core/request/json_object.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

struct LimitSetting {
    std::string_view name;
    std::variant<bool StrictMode::*, uint64_t StrictMode::*, double StrictMode::*,
                 StrictMode::ByVector StrictMode::*>
        member;
    uint64_t min = 0;
    std::string_view inner_name = {};  // of the limit in the object of each vector
    uint64_t max = UINT64_MAX;
};

constexpr LimitSetting kLimitSettings[] = {
    {"enabled", &StrictMode::enabled},
    {"unindexed_filtering_retrieve", &StrictMode::unindexed_filtering_retrieve},
    {"unindexed_filtering_update", &StrictMode::unindexed_filtering_update},
    {"search_allow_exact", &StrictMode::search_allow_exact},
    {"max_query_limit", &StrictMode::max_query_limit, 1},
    {"max_timeout", &StrictMode::max_timeout, 1},
    {"search_max_hnsw_ef", &StrictMode::search_max_hnsw_ef},
    {"search_max_batchsize", &StrictMode::search_max_batchsize},
    {"search_max_oversampling", &StrictMode::search_max_oversampling},
    {"filter_max_conditions", &StrictMode::filter_max_conditions},
    {"condition_max_size", &StrictMode::condition_max_size},
    {"upsert_max_batchsize", &StrictMode::upsert_max_batchsize},
    {"multivector_config", &StrictMode::max_vectors, 1, "max_vectors"},
    {"sparse_config", &StrictMode::max_length, 1, "max_length"},
    {"read_rate_limit", &StrictMode::read_rate_limit, 1},
    {"write_rate_limit", &StrictMode::write_rate_limit, 1},
    {"max_points_count", &StrictMode::max_points_count, 1},
    {"max_payload_index_count", &StrictMode::max_payload_index_count},
    {"max_collection_vector_size_bytes", &StrictMode::max_collection_vector_size_bytes},
    {"max_collection_payload_size_bytes", &StrictMode::max_collection_payload_size_bytes},
    {"max_resident_memory_percent", &StrictMode::max_resident_memory_percent, 1, {}, 100},
    {"max_disk_usage_percent", &StrictMode::max_disk_usage_percent, 1, {}, 100},
    {"require_tenant_filter", &StrictMode::require_tenant_filter},
    {"max_query_offset", &StrictMode::max_query_offset},
    {"changes_rate_limit", &StrictMode::changes_rate_limit, 1},
    {"allow_snapshots", &StrictMode::allow_snapshots},
};

struct LimitReader {
    const LimitSetting& setting;
    const JsonValue& value;
    const FieldPath& at;
    StrictMode& out;

    Status operator()(bool StrictMode::*member) const {
        GRAPE_ASSIGN(out.*member, read_bool(value, at));
        return {};
    }
    Status operator()(uint64_t StrictMode::*member) const {
        GRAPE_ASSIGN(out.*member, read_integer(value, at, setting.min, setting.max));
        return {};
    }
    Status operator()(double StrictMode::*member) const {
        GRAPE_ASSIGN(out.*member, read_number(value, at));
        return {};
    }
    Status operator()(StrictMode::ByVector StrictMode::*member) const {
        GRAPE_TRY(expect_kind(value, JsonKind::object, at));
        for (const auto& [name, limits] : value.members()) {
            const FieldPath here(at, name);
            GRAPE_TRY(check_members(limits, here, {setting.inner_name}));
            const JsonValue* limit = find_member(limits, setting.inner_name);
            if (limit == nullptr) continue;
            GRAPE_ASSIGN((out.*member)[name],
                         read_integer(*limit, FieldPath(here, setting.inner_name), setting.min));
        }
        return {};
    }
};

Status read_limit(std::string_view name, const JsonValue& value, const FieldPath& at,
                  StrictMode& out) {
    const FieldPath here(at, name);
    for (const LimitSetting& setting : kLimitSettings) {
        if (setting.name == name)
            return std::visit(LimitReader{setting, value, here, out}, setting.member);
    }
    return Status::make_invalid(at.say("unknown member ", quoted(name)));
}

}  // namespace

Result<StrictMode> read_strict_mode(const JsonValue& config) {
    const FieldPath root;
    const FieldPath at(root, "strict_mode_config");
    GRAPE_TRY(expect_kind(config, JsonKind::object, at));
    StrictMode out;
    for (const auto& [name, value] : config.members()) GRAPE_TRY(read_limit(name, value, at, out));
    return out;
}

bool has_limits_of_0_5(const std::optional<JsonValue>& config) {
    return config && (config->find("max_query_offset") != nullptr ||
                      config->find("changes_rate_limit") != nullptr ||
                      config->find("allow_snapshots") != nullptr);
}

}  // namespace grape::request
