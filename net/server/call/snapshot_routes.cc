#include "net/server/call/snapshot_routes.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/datetime.h"
#include "core/base/split.h"
#include "core/engine/archive/address.h"
#include "core/request/json_object.h"
#include "core/request/strict_mode.h"
#include "core/request/validate.h"
#include "core/rest/errors.h"
#include "core/rest/parameters.h"
#include "core/rest/url.h"
#include "net/server/snapshots/download.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::Result;
using base::Status;
using rest::HttpReply;

namespace {

Result<reply::Reply> read_catalogue(const Services& services, request::RequestBody body,
                                    bool is_current = false) {
    const request::Request request = {std::move(body), {}};
    if (services.cluster == nullptr) return services.database->execute(request);
    // Stored snapshots must be available while the cluster has no majority.
    ClusterHeaders headers = {is_current ? "" : "eventual", "", ""};
    return services.cluster->execute(request, headers);
}

// A text that is not a number names no shard.
std::optional<uint64_t> shard_of(const rest::Match& match) {
    const std::string_view text = match.part("shard_id");
    if (text.empty()) return std::nullopt;
    uint32_t id = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
    return error == std::errc() && end == text.data() + text.size() ? id : UINT64_MAX;
}

// Returns whose snapshots a route is about. An alias stands for its collection.
snapshots::Subject subject_of(const Services& services, const rest::Match& match) {
    if (!match.route->pattern.starts_with("/collections/")) return std::nullopt;
    std::string name(match.part("collection_name"));
    const std::string_view operation = match.route->operation;
    const bool is_stored = operation.starts_with("get_") || operation.starts_with("list_") ||
                           operation.starts_with("delete_");
    if (const Result<reply::Reply> reply =
            read_catalogue(services, request::GetAliases{}, !is_stored);
        reply.ok()) {
        const auto& aliases = std::get<reply::AliasesReply>(reply->body).aliases;
        const auto found = std::ranges::find(aliases, name, &reply::Alias::first);
        if (found != aliases.end()) name = found->second;
    }
    const std::optional<uint64_t> shard_id = shard_of(match);
    return shard_id ? base::cat(name, snapshots::kShardMark, *shard_id) : name;
}

snapshots::WithDatabase target_of(Services& services, const std::string& collection,
                                  std::optional<uint64_t> shard_id,
                                  engine::IfExists if_exists = engine::IfExists::replace) {
    return [&services, collection, shard_id, if_exists](const snapshots::UseDatabase& fill) {
        return services.cluster == nullptr
                   ? fill(*services.database)
                   : services.cluster->copy_in(collection, shard_id, if_exists, fill);
    };
}

// One call of a route.
struct SnapshotCall {
    Services& services;
    const rest::Match& match;
    const std::atomic<bool>* const cancelled;  // may be null
    const std::string_view key = {};
    const snapshots::Subject subject = subject_of(services, match);
    const std::string collection = snapshots::collection_of(subject);
    const std::optional<uint64_t> shard_id = shard_of(match);
    const uint64_t started_us = base::Clock::system().monotonic_us();

    HttpReply reply(const Result<JsonValue>& result) const {
        if (!result.ok()) return rest::operation_error(result.status());
        const uint64_t duration_us = base::Clock::system().monotonic_us() - started_us;
        return {200, rest::success_body(*result, static_cast<double>(duration_us) / 1e6)};
    }
    // Backups accept names that requests cannot contain. To them, "" means all collections.
    Status check_subject() const {
        if (!subject) return {};
        GRAPE_TRY(request::check_collection_name(match.part("collection_name"), "collection_name"));
        GRAPE_TRY(request::check_new_collection_name(collection, "collection_name"));
        if (!shard_id) return {};
        // Unlike a collection, a shard is not created by a restore.
        if (match.route->operation.starts_with("recover_"))
            GRAPE_TRY(read_catalogue(services, request::GetAliases{collection}).status());
        if (shard_id == 0 || services.cluster != nullptr) return {};
        return Status::make_not_found("shard_id: a single server has only the shard 0");
    }
    Result<snapshots::Description> create() const {
        const auto with_source = [this](const snapshots::UseDatabase& use) {
            if (services.cluster == nullptr) return use(*services.database);
            return services.cluster->copy_out(subject ? std::optional(collection) : std::nullopt,
                                              shard_id, use);
        };
        return services.snapshots.create(with_source, subject);
    }
    HttpReply reply_true(const Status& status) const {
        return status.ok() ? reply(JsonValue::of(true)) : rest::operation_error(status);
    }
    HttpReply restore(const snapshots::Store::Source& source, std::string_view checksum,
                      engine::OpenOptions archive = {}) const {
        const auto is_digit = [](unsigned char each) { return std::isxdigit(each) != 0; };
        if (!checksum.empty() &&
            (checksum.size() != 64 || !std::ranges::all_of(checksum, is_digit))) {
            return rest::validation_error(
                "checksum: must be a SHA-256 in 64 hexadecimal digits (invalid_sha256_hash)");
        }
        const auto check = [this] {
            if (cancelled != nullptr && *cancelled)
                return Status::make_cancelled("the client has left");
            return services.cluster == nullptr ? Status() : services.cluster->check_disk();
        };
        const auto if_exists = rest::parameter(match.query, "replace") == "false" && !shard_id
                                   ? engine::IfExists::fail
                                   : engine::IfExists::replace;
        return reply_true(services.snapshots.restore(
            target_of(services, collection, shard_id, if_exists),
            {collection, source, checksum, check, rest::parameter(match.query, "from_collection"),
             std::move(archive), key, if_exists}));
    }
};

JsonValue snapshot_json(const snapshots::Description& snapshot) {
    // Qdrant writes the time in UTC, without a zone.
    const std::string time = report::time_text(snapshot.created_wall_ms);
    JsonValue out =
        rest::object_of({{"name", JsonValue::of_string(snapshot.name)},
                         {"creation_time", JsonValue::of_string(time.substr(0, time.find('.')))},
                         {"size", JsonValue::of_unsigned(snapshot.size_bytes)}});
    if (!snapshot.checksum.empty())
        rest::set_member(out, "checksum", JsonValue::of_string(snapshot.checksum));
    return out;
}

HttpReply create_snapshot(const SnapshotCall& call, std::string_view) {
    const Result<snapshots::Description> snapshot = call.create();
    return snapshot.ok() ? call.reply(snapshot_json(*snapshot)) : call.reply(snapshot.status());
}

HttpReply list_snapshots(const SnapshotCall& call, std::string_view) {
    const auto all = call.services.snapshots.list(call.subject);
    if (!all.ok()) return call.reply(all.status());
    // The snapshots of a deleted collection are still listed.
    if (call.subject && all->empty()) {
        const Status exists =
            read_catalogue(call.services, request::GetAliases{call.collection}).status();
        if (!exists.ok()) return call.reply(exists);
    }
    JsonValue list = JsonValue::make_array();
    for (const snapshots::Description& each : *all) list.items().push_back(snapshot_json(each));
    return call.reply(list);
}

HttpReply delete_snapshot(const SnapshotCall& call, std::string_view) {
    return call.reply_true(
        call.services.snapshots.remove(call.subject, call.match.part("snapshot_name")));
}

// Only the last part of the path counts, and it is compared with the names of the server's
// snapshots. So a client can neither open other files nor learn whether they exist.
HttpReply recover_from_file(const SnapshotCall& call, std::string_view location,
                            std::string_view checksum) {
    if (location.starts_with("localhost/")) location.remove_prefix(location.find('/'));
    if (!location.starts_with('/')) {
        return rest::error_reply(
            400, "Bad request: Invalid snapshot URI, file path must be absolute or on localhost");
    }
    const std::string path = rest::decode_percent(location);
    if (!path.ends_with(".snapshot")) {
        return rest::error_reply(403,
                                 "Forbidden: Snapshot file path must be inside the snapshots "
                                 "directory, and end with .snapshot");
    }
    const Result<base::File> file =
        call.services.snapshots.open_any(path.substr(path.rfind('/') + 1));
    if (file.status().code() == base::Code::not_found) {
        return rest::error_reply(
            400, base::cat("Bad request: Snapshot file \"", path, "\" does not exist"));
    }
    if (!file.ok()) return call.reply(file.status());
    return call.restore(
        [&](const snapshots::Sink& sink) { return snapshots::read_parts(*file, sink); }, checksum);
}

struct Recovery {
    std::string location, checksum, api_key;
};

Result<Recovery> read_recovery(std::string_view text) {
    GRAPE_ASSIGN(const JsonValue body, base::parse_json(text));
    const request::FieldPath root;
    GRAPE_TRY(request::require_member(body, "location", root).status());
    Recovery out;
    for (const auto& [name, value] : {std::pair{"location", &out.location},
                                      {"checksum", &out.checksum},
                                      {"api_key", &out.api_key}}) {
        const JsonValue* given = request::find_member(body, name);
        if (given == nullptr) continue;
        GRAPE_ASSIGN(*value, request::read_string(*given, request::FieldPath(root, name)));
    }
    return out;
}

// Only the moment is taken from the client, so it cannot make the server contact another store.
HttpReply recover_from_archive(const SnapshotCall& call, const std::string& location) {
    using engine::archive::Address;
    std::string own = call.services.settings.archive;
    // The database may remember it.
    if (const auto health = call.services.database->health(); health.ok() && health->archive)
        own = health->archive->option;
    const Result<Address> given = Address::read(location, Address::Use::read,
                                                base::Clock::system().wall_ms()),
                          allowed = Address::read(own, Address::Use::read, 0);
    if (allowed.ok() && !given.ok()) return call.reply(given.status());
    if (!allowed.ok() || given->store->address() != allowed->store->address()) {
        return call.reply(Status::make_invalid(
            "location: must begin with file://, http:// or https://, or be the server's archive"));
    }
    if (call.shard_id)
        return call.reply(
            Status::make_invalid("location: an archive restores only whole collections"));
    std::string moment = own + (own.find('?') == own.npos ? '?' : '&');
    if (given->wish.wall_ms) moment += base::cat("at=", base::time_text(*given->wish.wall_ms), '&');
    if (given->wish.accepts_less) moment += "partial=true&";
    if (given->wish.commit) moment += base::cat("commit=", *given->wish.commit);
    engine::OpenOptions source;
    source.path = base::Path(moment).read_only();
    source.logger = [&log = call.services.log](base::LogLevel level, std::string_view message) {
        log.write(level, "restore", {{"message", message}});
    };
    return call.restore({}, "", std::move(source));
}

HttpReply recover_from_location(const SnapshotCall& call, std::string_view body) {
    constexpr std::string_view kFileScheme = "file://";
    const Result<Recovery> recovery = read_recovery(body);
    if (!recovery.ok()) return rest::decoding_error(recovery.status());
    const std::string& location = recovery->location;
    if (location.starts_with(kFileScheme))
        return recover_from_file(call, location.substr(kFileScheme.size()), recovery->checksum);
    if (!location.starts_with("http://") && !location.starts_with("https://"))
        return recover_from_archive(call, location);
    if (!call.services.settings.recover_from_urls) {
        return call.reply(
            Status::make_readonly("location: URLs are not allowed; upload the snapshot, or set "
                                  "service.enable_snapshot_url_recovery"));
    }
    return call.restore(
        [&](const snapshots::Sink& sink) {
            return snapshots::download(location, recovery->api_key, sink);
        },
        recovery->checksum);
}

using SnapshotHandler = HttpReply (*)(const SnapshotCall& call, std::string_view body);
constexpr std::pair<std::string_view, SnapshotHandler> kSnapshotRoutes[] = {
    {"create_snapshot", create_snapshot},
    {"create_full_snapshot", create_snapshot},
    {"list_snapshots", list_snapshots},
    {"list_full_snapshots", list_snapshots},
    {"delete_snapshot", delete_snapshot},
    {"delete_full_snapshot", delete_snapshot},
    {"recover_from_snapshot", recover_from_location},
};

// For `option` of the command line. Fails if the collection exists and may not be replaced.
Result<snapshots::WithDatabase> target_at_start(Services& services, const std::string& name,
                                                const char* option) {
    GRAPE_TRY(request::check_new_collection_name(name, option));
    GRAPE_ASSIGN(const reply::Reply found,
                 read_catalogue(services, request::CollectionExists{name}, true));
    if (std::get<reply::ExistsReply>(found.body).exists && !services.settings.replaces_at_start)
        return Status::make_exists(option, ": '", name,
                                   "' exists already; --force-snapshot replaces it");
    return target_of(services, name, std::nullopt);
}

// `file` must outlive the result.
snapshots::Store::Restore restore_of(const base::File& file, const std::string& name) {
    return {name,
            [&file](const snapshots::Sink& sink) { return snapshots::read_parts(file, sink); }, "",
            [] { return Status(); }};
}

SnapshotHandler handler_of(const rest::Match& match) {
    for (const auto& [name, handler] : kSnapshotRoutes) {
        if (name == match.route->operation) return handler;
    }
    return nullptr;
}

}  // namespace

bool is_snapshot_route(const rest::Match& match) {
    return handler_of(match) != nullptr;
}

bool changes_snapshots(const rest::Match& match) {
    return is_snapshot_route(match) && match.route->method != "GET";
}

// Clients with global access can get the snapshots of all collections anyway.
Status check_snapshots_allowed(const Services& services, const access::Rights& rights,
                               const rest::Match& match) {
    if (rights.everywhere != access::Level::none) return {};
    const std::string_view operation = match.route->operation;
    if (operation != "create_snapshot" && operation != "get_snapshot" &&
        operation != "stream_snapshot")
        return {};
    const std::string name(match.part("collection_name"));
    if (services.cluster != nullptr && !services.cluster->may_be_strict(name)) return {};
    const Result<reply::Reply> reply = read_catalogue(services, request::GetCollection{name});
    if (reply.status().reason() == base::Reason::no_collection) return {};  // it has no limits
    GRAPE_TRY(reply.status());
    const auto& limits = std::get<reply::CollectionInfo>(reply->body).config.strict_mode_config;
    if (!limits) return {};
    GRAPE_ASSIGN(const request::StrictMode mode, request::read_strict_mode(*limits));
    if (!mode.enabled || mode.allow_snapshots) return {};
    return Status::make_readonly("allow_snapshots: strict mode requires global access for the ",
                                 "snapshots of '", name, "'");
}

HttpReply run_snapshot_route(Services& services, const rest::Match& match, std::string_view body,
                             const std::atomic<bool>* cancelled, std::string_view key) {
    const SnapshotCall call{services, match, cancelled, key};
    const Status named = call.check_subject();
    return named.ok() ? handler_of(match)(call, body) : call.reply(named);
}

HttpReply recover_from_upload(Services& services, const rest::Match& match,
                              std::string_view content_type, const snapshots::ReadBody& read,
                              const std::atomic<bool>* cancelled) {
    const auto source = [&](const snapshots::Sink& sink) {
        return snapshots::read_form(content_type, read, sink);
    };
    const SnapshotCall call{services, match, cancelled};
    const Status named = call.check_subject();
    return named.ok() ? call.restore(source, rest::parameter(match.query, "checksum"))
                      : call.reply(named);
}

Status restore_at_start(Services& services) {
    if (const std::string& path = services.settings.start_full_snapshot; !path.empty()) {
        GRAPE_ASSIGN(const base::File file,
                     base::File::open(path, base::File::Mode::read, nullptr));
        const Status restored = services.snapshots.restore_all(
            [&](const std::string& name) {
                return target_at_start(services, name, "--storage-snapshot");
            },
            restore_of(file, ""));
        if (!restored.ok()) return restored.with_context(path);
    }
    for (std::string_view rest = services.settings.start_snapshots; !rest.empty();) {
        const std::string_view given = base::take_until(',', rest);
        const size_t colon = given.rfind(':');
        if (colon == given.npos)
            return Status::make_invalid("--snapshot: expected FILE:COLLECTION, not '", given, "'");
        const std::string name(given.substr(colon + 1)), path(given.substr(0, colon));
        GRAPE_ASSIGN(const snapshots::WithDatabase target,
                     target_at_start(services, name, "--snapshot"));
        GRAPE_ASSIGN(const base::File file,
                     base::File::open(path, base::File::Mode::read, nullptr));
        const Status restored = services.snapshots.restore(target, restore_of(file, name));
        if (!restored.ok()) return restored.with_context(path);
    }
    return {};
}

base::Path storage_directory(const settings::Settings& settings) {
    base::Path directory = settings.storage_path;
    if (base::exists(directory / "GRAPE") || base::exists(directory / "log")) return directory;
    if (!settings.start_full_snapshot.empty())
        directory = directory.for_copy_of(settings.start_full_snapshot);
    for (std::string_view rest = settings.start_snapshots; !rest.empty();) {
        const std::string_view given = base::take_until(',', rest);
        directory = directory.for_copy_of(std::string(given.substr(0, given.rfind(':'))));
    }
    return directory;
}

Result<base::File> open_snapshot(Services& services, const rest::Match& match) {
    const SnapshotCall call{services, match, nullptr};
    GRAPE_TRY(call.check_subject());
    if (match.route->operation != "stream_snapshot")
        return services.snapshots.open(call.subject, match.part("snapshot_name"));
    GRAPE_ASSIGN(const snapshots::Description made, call.create());
    Result<base::File> file = services.snapshots.open(call.subject, made.name);
    GRAPE_TRY(services.snapshots.remove(call.subject, made.name));
    return file;
}

}  // namespace grape::net::server::call
