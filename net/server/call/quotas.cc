#include "net/server/call/quotas.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "core/base/file.h"
#include "core/engine/strict/machine_usage.h"
#include "core/request/json_object.h"
#include "core/rest/json_tree.h"
#include "net/server/snapshots/scratch.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::Result;
using base::Status;
using rest::set_member;

namespace {

constexpr std::string_view kFile = "/quota.json", kMargin = "release_margin_percent";
constexpr uint64_t kUsualMargin = 5;

struct Resource {
    std::string_view name, title;

    std::string limit() const { return base::cat("max_", name, "_percent"); }
};
constexpr Resource kAll[] = {{"resident_memory", "Resident memory usage"},
                             {"disk_usage", "Disk usage"}};

// As in Qdrant, only the deletion of whole points frees room.
struct AddsData {
    bool operator()(const request::DeletePoints&) const { return false; }
    bool operator()(const request::CopyCollection&) const { return true; }
    bool operator()(const request::BatchUpdate& batch) const {
        return std::ranges::any_of(batch.operations,
                                   [](const auto& each) { return std::visit(AddsData(), each); });
    }
    template <typename Body>
    bool operator()(const Body&) const {
        return std::is_constructible_v<request::PointOperation, Body>;
    }
};

JsonValue number_or_null(std::optional<uint64_t> number) {
    return number ? JsonValue::of_unsigned(*number) : JsonValue();
}

}  // namespace

Quotas::Quotas(const settings::Settings& settings)
    : database_(settings.storage_path), folder_(settings) {
    const auto unless = [](uint64_t value, uint64_t usual) {
        return value == usual ? std::nullopt : std::optional(value);
    };
    const base::MutexLock lock(mutex_);
    set({settings.has_quotas,
         {unless(settings.quota_memory_percent, 0), unless(settings.quota_disk_percent, 0)},
         unless(settings.quota_margin_percent, kUsualMargin)});
}

Result<Quotas::Limits> Quotas::read_limits(std::string_view json) {
    GRAPE_ASSIGN(const JsonValue body, base::parse_json(json));
    const request::FieldPath root;
    GRAPE_TRY(request::expect_kind(body, base::JsonKind::object, root));
    Limits out;
    GRAPE_TRY(request::read_optional(body, "enabled", root, out.is_enabled, request::read_bool));
    for (size_t i = 0; i < kResources; ++i)
        GRAPE_TRY(request::read_optional(body, kAll[i].limit(), root, out.percent[i],
                                         request::read_integer, 1U, 100U));
    GRAPE_TRY(request::read_optional(body, kMargin, root, out.margin_percent, request::read_integer,
                                     0U, 100U));
    return out;
}

Status Quotas::load() {
    const std::string path = base::cat(folder_.for_reading(), kFile);
    const std::ifstream file(path);
    if (!file) return {};
    std::ostringstream text;
    text << file.rdbuf();
    const Result<Limits> limits = read_limits(text.str());
    if (!limits.ok()) return limits.status().with_context(path);
    const base::MutexLock lock(mutex_);
    set(*limits);
    return {};
}

Status Quotas::change(std::string_view body) {
    GRAPE_ASSIGN(const Limits limits, read_limits(body));
    const std::string path = base::cat(folder_.for_reading(), kFile);
    const base::MutexLock lock(mutex_);
    GRAPE_ASSIGN(const auto scratch, snapshots::Scratch::make(folder_));
    const std::string draft = scratch->path_of("quota.json");
    GRAPE_ASSIGN(base::File file, base::File::open(draft, base::File::Mode::create, nullptr));
    GRAPE_TRY(file.write_at(0, base::as_bytes(body)));
    GRAPE_TRY(file.sync());
    GRAPE_TRY(base::replace_file(draft, path));
    set(limits);
    return base::sync_directory(folder_.for_reading(), nullptr);
}

void Quotas::set(const Limits& limits) {
    limits_ = limits;
    is_exceeded_ = {};
    is_enabled_ = limits.is_enabled;
}

std::optional<uint64_t> Quotas::used_percent(size_t resource) const {
    const Result<uint64_t> used = resource == 0 ? engine::strict::used_memory_percent()
                                                : engine::strict::used_disk_percent(database_);
    return used.ok() ? std::optional(std::min<uint64_t>(*used, 100)) : std::nullopt;
}

std::optional<uint64_t> Quotas::measure(size_t resource) {
    const std::optional<uint64_t> limit = limits_.percent[resource];
    const std::optional<uint64_t> used =
        limits_.is_enabled && limit ? used_percent(resource) : std::nullopt;
    if (!used) return used;
    const uint64_t margin =
        is_exceeded_[resource] ? limits_.margin_percent.value_or(kUsualMargin) : 0;
    is_exceeded_[resource] = *used != 0 && *used + margin >= *limit;
    return used;
}

Status Quotas::admit(const request::RequestBody& body) {
    if (!is_enabled_ || !std::visit(AddsData(), body)) return {};
    const base::MutexLock lock(mutex_);
    for (size_t i = 0; i < kResources; ++i) {
        const std::optional<uint64_t> used = measure(i);
        if (!used || !is_exceeded_[i]) continue;
        return Status::make_full(kAll[i].title, " is at ", *used, "% and has reached the limit of ",
                                 *limits_.percent[i], "%; delete points, or raise ",
                                 kAll[i].limit(), " in /quotas");
    }
    return {};
}

JsonValue Quotas::describe(bool with_usage) {
    const base::MutexLock lock(mutex_);
    JsonValue config = rest::object_of({{"enabled", JsonValue::of(limits_.is_enabled)}}),
              state = JsonValue::make_object();
    for (size_t i = 0; i < kResources; ++i) {
        if (limits_.percent[i])
            set_member(config, kAll[i].limit(), number_or_null(limits_.percent[i]));
        if (with_usage) {
            set_member(state, base::cat(kAll[i].name, "_percent"), number_or_null(used_percent(i)));
        } else if (measure(i)) {
            set_member(state, kAll[i].name, JsonValue::of(is_exceeded_[i]));
        }
    }
    if (limits_.margin_percent) set_member(config, kMargin, number_or_null(limits_.margin_percent));
    return rest::object_of({{"config", config}, {with_usage ? "usage" : "exceeded", state}});
}

}  // namespace grape::net::server::call
