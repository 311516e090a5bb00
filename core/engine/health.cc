#include "core/engine/health.h"

#include <algorithm>
#include <numeric>

#include "core/base/json.h"
#include "core/engine/database_impl.h"

namespace grape::engine {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kStateNames[] = {"",      "opening", "warming_up",
                                            "ready", "closing", "closed"};
constexpr std::string_view kLevelNames[] = {"", "healthy", "warning", "critical"};

Status known_damage(const snapshot::Services& services, const snapshot::CollectionState& state) {
    GRAPE_TRY(state.shard->known_damage());
    for (const storage::Tree tree : storage::kDataTrees) {
        GRAPE_TRY(
            services.store->check_intact(storage::shard_prefix(tree, state.collection->shard())));
    }
    return {};
}

Health::Check check_store(const snapshot::Services& services, const Status& writable,
                          const Status& recent_damage) {
    if (const Status present = services.directory.check_marker(); !present.ok()) {
        return {HealthLevel::critical, present.message()};
    }
    if (!writable.ok() && !services.is_read_only()) {
        return {HealthLevel::critical, cat("read-only until it is reopened: ", writable.message())};
    }
    Health::Check check{HealthLevel::healthy, cat(writable.ok() ? "writable" : "opened read-only",
                                                  ", and no damage is known")};
    services.snapshots.current()->state().collections.for_each(
        [&](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& state) {
            const Status damage = known_damage(services, *state);
            if (damage.ok() || check.level != HealthLevel::healthy) return;
            check = {HealthLevel::warning,
                     cat("collection '", state->collection->name(),
                         "' is damaged; salvage or delete it: ", damage.message())};
        });
    if (recent_damage.ok() || check.level != HealthLevel::healthy) return check;
    return {HealthLevel::warning, cat("a request has found damage: ", recent_damage.message())};
}

Health::Check check_background(const maintenance::Background& background) {
    if (background.is_failing()) return {HealthLevel::warning, background.last_error()};
    if (background.paused()) return {HealthLevel::warning, "paused"};
    return {HealthLevel::healthy, "no recent failure"};
}

Health::Check check_memory_use(const snapshot::Services& services) {
    const base::MemoryBudget& requests = services.request_memory;
    if (requests.limited() && requests.used() >= requests.bytes_max() / 10 * 9) {
        return {HealthLevel::warning, "requests use over 90 % of their share of the memory limit"};
    }
    const uint64_t unflushed = services.unflushed_bytes;
    if (!services.is_in_memory && unflushed >= services.sizes.unflushed_bytes_max) {
        return {HealthLevel::warning, cat("writers wait for a flush of ", unflushed >> 20, " MiB")};
    }
    return {HealthLevel::healthy, cat(unflushed >> 20, " MiB of vectors wait for a flush")};
}

// A flush needs up to 128 MiB, and a compaction as much as the files that it replaces.
Health::Check check_disk(const snapshot::Services& services, const Status& shortage) {
    constexpr uint64_t kCriticalBytes = 128u << 20, kWarningBytes = 1u << 30;
    if (services.is_in_memory) return {HealthLevel::healthy, "the database is in memory"};
    if (services.is_read_only()) return {HealthLevel::healthy, "the database is read-only"};
    const Result<uint64_t> room = base::free_disk_bytes(services.directory);
    if (!room.ok()) return {HealthLevel::critical, room.status().message()};
    const uint64_t free_bytes = *room;
    Health::Check check{HealthLevel::healthy, cat(free_bytes >> 20, " MiB free")};
    const uint64_t file_bytes = services.take_far_failure ? 0 : services.files->totals().file_bytes;
    if (free_bytes < std::max(kWarningBytes, file_bytes / 4)) {
        check.level = free_bytes < kCriticalBytes ? HealthLevel::critical : HealthLevel::warning;
    }
    if (shortage.ok()) return check;
    return {std::max(check.level, HealthLevel::warning),
            cat(check.message, "; the last write has failed: ", shortage.message())};
}

// Looks only at collections that are loaded.
Health::Check check_search(const snapshot::Services& services) {
    Health::Check check{HealthLevel::healthy, "no graph misses its recall"};
    services.snapshots.current()->state().collections.for_each(
        [&](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& state) {
            const snapshot::Collection& collection = *state->collection;
            const auto shard = state->shard->loaded();
            if (shard == nullptr || collection.recall() >= 1) return;
            for (uint32_t vector = 0; vector < shard->vectors.size(); ++vector) {
                const auto about = shard->vectors[vector].describe(collection.recall());
                if (!about || !about->misses_aim) continue;
                check = {HealthLevel::warning,
                         cat("collection '", collection.name(), "': searches in vector '",
                             collection.vector(vector).name,
                             "' scan all points, because the graph misses the wanted recall; "
                             "a lower `recall` makes them faster")};
            }
        });
    return check;
}

void write_check(base::JsonWriter& out, std::string_view name, const Health::Check& check) {
    out.key(name).begin_object();
    out.key("level").value(kLevelNames[static_cast<size_t>(check.level)]);
    out.key("message").value(std::string_view(check.message)).end_object();
}

void write_latencies(base::JsonWriter& out, const LatenciesByKind& all) {
    out.key("latency_bounds_us").begin_array();
    for (const uint64_t bound : Latencies::kBoundsUs) out.value(bound);
    out.end_array().key("latencies").begin_object();
    for (size_t kind = 0; kind < static_cast<size_t>(CallKind::other); ++kind) {
        const Latencies& each = all[kind];
        out.key(kCallKindNames[kind]).begin_object();
        out.key("calls").value(
            std::accumulate(each.counts.begin(), each.counts.end(), uint64_t{0}));
        out.key("total_us").value(each.total_us).key("counts").begin_array();
        for (const uint64_t count : each.counts) out.value(count);
        out.end_array().end_object();
    }
    out.end_object();
}

}  // namespace

Health::Check Health::check_archive() const {
    constexpr uint64_t kSlackMs = 60'000;
    if (!archive) return {};
    if (archive->is_unused) return {HealthLevel::warning, archive->failure.message()};
    if (archive->is_dormant) return {HealthLevel::healthy, "is not contacted before a write"};
    std::string state = cat("lags by ", archive->lag_ms / 1000, " s");
    if (archive->commit != 0)
        state =
            cat(archive->writes ? "has" : "shows", " commit ", archive->commit, ", and ", state);
    if (!archive->problem().ok()) {
        const bool is_useless = archive->is_refused || archive->has_lost_newest;
        return {is_useless ? HealthLevel::critical : HealthLevel::warning,
                cat(state, ": ", archive->problem().message())};
    }
    const bool is_late = archive->lag_ms > archive->usual_lag_ms + kSlackMs;
    return {is_late ? HealthLevel::warning : HealthLevel::healthy, state};
}

HealthLevel Health::level() const {
    return std::max({store.level, background.level, memory.level, disk.level, search.level,
                     check_archive().level, cluster ? cluster->level : HealthLevel::healthy});
}

std::string Health::to_json() const {
    std::string json;
    base::JsonWriter out(json);
    out.begin_object().key("level").value(kLevelNames[static_cast<size_t>(level())]);
    out.key("state").value(kStateNames[static_cast<size_t>(state)]).key("checks").begin_object();
    write_check(out, "store", store);
    write_check(out, "background", background);
    write_check(out, "memory", memory);
    write_check(out, "disk", disk);
    write_check(out, "search", search);
    if (archive) write_check(out, "archive", check_archive());
    if (cluster) write_check(out, "cluster", *cluster);
    out.end_object();
    if (archive) {
        out.key("archive").begin_object().key("address").value(std::string_view(archive->address));
        if (archive->writes) out.key("option").value(std::string_view(archive->option));
        out.key("commit").value(archive->commit).key("lag_ms").value(archive->lag_ms);
        out.key("sent_bytes").value(archive->sent_bytes).key("far_bytes").value(archive->far_bytes);
        out.end_object();
    }
    write_latencies(out, latencies);
    out.end_object();
    return json;
}

Result<Health> DatabaseImpl::health() {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    std::optional<archive::Progress> progress;
    if (archive::kHasArchives && archiver_ != nullptr) progress = archiver_->progress();
    if (binding_ != nullptr && !binding_->refusal().ok()) {
        progress.emplace().failure = binding_->refusal();
        progress->is_unused = true;
    }
    return Health{state_,
                  check_store(services_, commit_queue_->health(), calls_.recent_damage()),
                  check_background(*background_),
                  check_memory_use(services_),
                  check_disk(services_, commit_queue_->shortage()),
                  check_search(services_),
                  calls_.latencies(),
                  std::move(progress)};
}

}  // namespace grape::engine
