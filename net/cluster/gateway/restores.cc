#include "net/cluster/gateway/restores.h"

#include <algorithm>
#include <thread>

#include "core/engine/archive/address.h"
#include "core/engine/archive/binding.h"
#include "core/engine/snapshot/vector_model.h"
#include "core/request/validate.h"
#include "net/cluster/gateway/copies.h"
#include "net/cluster/gateway/regions.h"
#include "net/cluster/gateway/sharded.h"
#include "net/cluster/host/founding.h"
#include "net/cluster/host/transfer.h"
#include "storage/archive/ownership.h"
#include "storage/directory/directory.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

// Passes the ids in ascending order, page by page.
Status visit_ids(const Place& source, const std::string& name, const auto& visit) {
    request::ScrollPoints scroll;
    scroll.collection = name;
    scroll.limit = kCopyPagePointsMax;
    scroll.with_payload = {};
    do {
        GRAPE_ASSIGN(const auto page, get_from(source, scroll));
        std::vector<payload::PointId> ids;
        for (const reply::ReplyPoint& each : page.points) ids.push_back(each.id);
        GRAPE_TRY(visit(std::move(ids)));
        scroll.offset = page.next_page_offset;
    } while (scroll.offset);
    return {};
}

Status fill_temporary(const host::Host& host, Temporary& copy, const UseDatabase& fill) {
    GRAPE_TRY(host.shards().check_disk());
    GRAPE_TRY(copy.open());
    return fill(*copy.database);
}

// `create` makes the staged collection of its context. `check` may be empty, and runs last.
Status stage_and_finish(host::Host& host, const Place& source, const std::string& name,
                        const reply::CollectionInfo& info, FinishRestore finish,
                        const std::function<Status(const Context&)>& create,
                        const std::function<Status()>& check = {}) {
    GRAPE_ASSIGN(const repair::OwnTasks::Ticket ticket,
                 host.begin_task(name, true, kUnavailableMs));
    finish.key = *ticket;
    Consistency staged = {.staged = staged_name(name, finish.key)};
    const request::Request request = {.body = request::Flush(), .write = {}, .is_internal = true};
    const Place cluster = place_of(host, staged);
    Status filled = create({host, staged, request});
    if (filled.ok()) filled = create_indexes(info, name, cluster);
    if (filled.ok()) filled = copy_points(host, source, name, cluster);
    if (filled.code() == base::Code::unknown_outcome || filled.code() == base::Code::not_found)
        return Status::make_busy("the restore has changed nothing: ", filled.message());
    GRAPE_TRY(filled);
    if (check) GRAPE_TRY(check());
    return host.change_catalogue(finish, kUnavailableMs).status;
}

// Returns 0 if no shard of the collection has a leader with data, also after an election.
GroupId find_working_shard(const host::Host& host, const std::string& name) {
    constexpr uint64_t kWaitMs = 4 * raft::kElectionMs;
    for (const uint64_t end_ms = link::monotonic_ms() + kWaitMs; link::monotonic_ms() < end_ms;
         std::this_thread::sleep_for(std::chrono::milliseconds(kTickMs))) {
        const std::shared_ptr<const View> view = host.view();
        const Collection* collection = view->catalogue->find_collection(name);
        if (collection == nullptr) return 0;
        for (const GroupId each : collection->shards) {
            const ReplicaReport* leader = view->leader_of(each);
            if (leader != nullptr && leader->applied != 0 && !leader->is_stalled &&
                view->reaches_majority(each))
                return each;
        }
    }
    return 0;
}

// Returns the settings and payload indexes of one shard, without what differs between shards.
Result<reply::CollectionInfo> settings_of(host::Host& host, const std::string& name,
                                          GroupId group) {
    Consistency consistency;
    const request::Request request = {
        .body = request::GetCollection{name}, .write = {}, .is_internal = true};
    const Context context = {host, consistency, request};
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, name));
    for (size_t number = 0; number < shards.count(); ++number) {
        if (shards.group(number) != group) continue;
        GRAPE_ASSIGN(Sharded::Replies replies,
                     shards.read<reply::CollectionInfo>({{number, request.body}}));
        reply::CollectionInfo& info = body_of<reply::CollectionInfo>(replies[0]);
        if (std::optional<base::JsonValue>& settings = info.config.qdrant_settings) {
            std::erase_if(settings->members(),
                          [](const auto& each) { return each.first == host::kOwnershipSetting; });
        }
        return std::move(info);
    }
    return Status::make_conflict("shard_id: another shard was restored or deleted meanwhile");
}

// Returns bytes for comparing settings. Automatic indexes are left out, because searches add them.
Result<std::string> fingerprint_of(const reply::CollectionInfo& info, const std::string& name) {
    GRAPE_ASSIGN(const auto create, creation_like(info, name));
    std::string out = *host::encode_request({create, {}});
    GRAPE_TRY(create_indexes(info, name, [&out](request::RequestBody body) -> Result<reply::Reply> {
        if (!std::get<request::CreateFieldIndex>(body).schema.automatic)
            out += *host::encode_request({std::move(body), {}});
        return reply::Reply();
    }));
    return out;
}

// A change of the settings reaches only the listed shards, so the staged one would lack it.
Status replace_shard_by(host::Host& host, const Temporary& copy, const std::string& name,
                        GroupId group, const Shard& shard) {
    GRAPE_ASSIGN(reply::CollectionInfo info, get_from(copy.place(), request::GetCollection{name}));
    const GroupId model = find_working_shard(host, name);
    std::string before;
    if (model != 0) {
        GRAPE_ASSIGN(reply::CollectionInfo live, settings_of(host, name, model));
        GRAPE_ASSIGN(before, fingerprint_of(live, name));
        engine::snapshot::add_models(live.config, info.config);
        info = std::move(live);
    }
    GRAPE_ASSIGN(const auto create, creation_like(info, name));
    const auto check = [&]() -> Status {
        if (model == 0) return {};
        GRAPE_ASSIGN(const reply::CollectionInfo live, settings_of(host, name, model));
        GRAPE_ASSIGN(const std::string after, fingerprint_of(live, name));
        if (after == before) return {};
        return Status::make_conflict("the settings were changed during the restore; try again");
    };
    return stage_and_finish(
        host, copy.place(), name, info, {0, {}, group, shard.splits},
        [&](const Context& context) { return stage_shard(context, create, shard); }, check);
}

Status stage_collection(host::Host& host, const Defaults& defaults, const std::string& name,
                        const Place& source, const std::function<Status()>& check = {}) {
    GRAPE_ASSIGN(const auto info, get_from(source, request::GetCollection{name}));
    GRAPE_ASSIGN(const auto create, creation_like(info, name));
    GRAPE_ASSIGN(const auto found, get_from(source, request::GetAliases{name}));
    bool is_too_small = false;
    const Sample sample = {source, name, &is_too_small};
    FinishRestore finish;
    for (const reply::Alias& each : found.aliases) finish.aliases.push_back(each.first);
    const auto stage = [&](const Context& context) {
        Status created = create_collection(context, create, defaults, &sample).status();
        if (!is_too_small) return created;
        request::CreateCollection plain = create;
        std::erase_if(plain.config.qdrant_settings->members(),
                      [](const auto& each) { return each.first == kPlacementSetting; });
        base::log(
            host.options().logger, base::LogLevel::warning,
            base::cat("'", name, "' has too few vectors to learn its centroids again, so its ",
                      "points are placed by their ids"));
        return create_collection(context, plain, defaults, &sample).status();
    };
    return stage_and_finish(host, source, name, info, finish, stage, check);
}

Status check_name(host::Host& host, const std::string& name, engine::IfExists if_exists) {
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    if (if_exists == engine::IfExists::replace || !catalogue->resolve(name).ok()) return {};
    return Status::make_exists("new_name: there is already a collection or an alias named '", name,
                               "'")
        .with_detail(base::Detail::collection);
}

// The file `moved.GROUP` tells a later start that the collection in the cluster is this one.
Status move_collection(host::Host& host, const Defaults& defaults, const std::string& name,
                       const Place& source, const base::Path& folder) {
    const auto mark_of = [&folder](const Collection& collection) {
        return folder / base::cat("moved.", collection.shards.front());
    };
    GRAPE_ASSIGN(const auto before, host.latest_catalogue(kUnavailableMs));
    const Collection* present = before->find_collection(name);
    if (present != nullptr && base::exists(mark_of(*present))) return {};
    const auto check = [&]() -> Status {
        GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
        if (catalogue->resolve(name).ok()) {
            return Status::make_exists("the cluster has '", name,
                                       "' already; delete it there or in ", folder,
                                       ", and start again");
        }
        for (const auto& [key, task] : catalogue->tasks) {
            const Collection* staged = catalogue->find_collection(staged_name(name, key));
            if (staged == nullptr || task.node != host.view()->self ||
                base::exists(mark_of(*staged)))
                continue;
            GRAPE_TRY(
                base::File::open(mark_of(*staged), base::File::Mode::create, nullptr).status());
        }
        return base::sync_directory(folder, nullptr);
    };
    base::log(host.options().logger, base::LogLevel::info,
              base::cat("moving '", name, "' into shards"));
    GRAPE_TRY(check());
    return stage_collection(host, defaults, name, source, check);
}

// The cluster continues the archive of the database, if it has that address. Until then, the nodes
// send nothing, so the newest moment never lacks collections that have not moved yet.
Status take_over_archive(const host::Host& host, const base::Path& folder, uint64_t last_commit) {
    using engine::archive::Address;
    using engine::archive::Binding;
    if (!engine::archive::kHasArchives) return {};
    GRAPE_ASSIGN(const auto binding, Binding::read(folder));
    GRAPE_ASSIGN(const auto identity, storage::directory::read_identity(folder));
    const Result<Address> own = Address::read(host.options().archive, Address::Use::write, 0);
    if (!own.ok()) return {};
    Result<storage::archive::StoredHead> found = storage::archive::read_head(*own->store, {});
    if (!found.ok()) return found.status().code() == base::Code::io ? found.status() : Status();
    storage::archive::Head& head = found->head;
    const bool is_of_0_5 = binding->kind() == Binding::Kind::unknown && head.lifetime.wall_ms == 0;
    if (head.period.database_id != identity.database_id ||
        last_commit < head.period.outline.last.commit || (binding->refusal().ok() && !is_of_0_5))
        return {};
    if (last_commit != head.period.outline.last.commit) head.is_closed = false;
    return storage::archive::give_to_cluster(*own->store, *std::move(found),
                                             host.view()->catalogue->cluster_id,
                                             base::Clock::system().wall_ms(), {});
}

// A snapshot from before a split also has the points of the other half, which are left out. One
// without any point of the shard is from another shard.
Status keep_own_points(const Temporary& copy, const std::string& name, const Shard& shard,
                       const std::function<bool(const PointId&, uint32_t, uint32_t)>& is_in,
                       uint32_t end_slot) {
    std::optional<PointId> other;
    bool has_own = false, has_stranger = false;
    GRAPE_TRY(visit_ids(copy.place(), name, [&](std::vector<PointId> ids) -> Status {
        has_own |= 0 != std::erase_if(ids, [&](const PointId& id) {
                       return is_in(id, shard.first_slot, end_slot);
                   });
        for (const PointId& id : ids) {
            if (!has_stranger) other = id;
            has_stranger |= !is_in(id, shard.root_first_slot, shard.root_end_slot);
        }
        if (ids.empty() || has_stranger) return {};
        return copy.place()(request::DeletePoints{name, {std::move(ids)}}).status();
    }));
    if (!other || (has_own && !has_stranger)) return {};
    return Status::make_invalid("snapshot: has the point ", other->to_string(),
                                ", which belongs to another shard");
}

}  // namespace

Status take_over_database(host::Host& host, const Defaults& defaults) {
    const host::Options& options = host.options();
    const base::Path path = options.directory / host::kSingleFolder;
    if (!base::exists(path / "GRAPE")) return {};
    GRAPE_TRY(host::adopt_key(path, options));
    Temporary old(host);
    GRAPE_TRY(old.open(path));
    const Place source = [&](request::RequestBody body) -> Result<reply::Reply> {
        if (options.is_stopping()) return Status::make_cancelled("stopped while collections moved");
        return old.place()(std::move(body));
    };
    GRAPE_ASSIGN(const uint64_t last_commit, old.database->last_commit());
    GRAPE_ASSIGN(const auto list, get_from(source, request::GetCollections{}));
    for (const std::string& name : list.names) {
        GRAPE_TRY(move_collection(host, defaults, name, source, path));
        GRAPE_TRY(old.place()(request::DeleteCollection{name}).status());
        GRAPE_TRY(old.database->sync());
    }
    GRAPE_TRY(old.database->close());
    GRAPE_TRY(take_over_archive(host, path, last_commit));
    return base::rename_directory(path, old.path);
}

Status restore_collection(host::Host& host, const Defaults& defaults, const std::string& name,
                          engine::IfExists if_exists, const UseDatabase& fill) {
    const auto check = [&] { return check_name(host, name, if_exists); };
    GRAPE_TRY(check());  // fails before a long download
    Temporary copy(host);
    GRAPE_TRY(fill_temporary(host, copy, fill));
    return stage_collection(host, defaults, name, copy.place(), check);
}

Status copy_collection(host::Host& host, const Defaults& defaults,
                       const request::CopyCollection& request) {
    const std::string& name = request.new_name;
    const auto if_exists = request.replace ? engine::IfExists::replace : engine::IfExists::fail;
    GRAPE_TRY(request::check_new_collection_name(name, "new_name"));
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    GRAPE_ASSIGN(const std::string source, catalogue->resolve(request.collection));
    const Result<std::string> taken = catalogue->resolve(name);
    GRAPE_TRY(
        check_name(host, name, taken.ok() && *taken != name ? engine::IfExists::fail : if_exists));
    if (source == name) return Status::make_invalid("new_name: a collection cannot replace itself");
    return copy_out(host, source, std::nullopt, [&](engine::Database& points) {
        return restore_collection(host, defaults, name, if_exists, [&](engine::Database& copy) {
            return copy.restore_collection(
                points, {source, name, [&host] { return host.check_running(); }});
        });
    });
}

Status restore_shard(host::Host& host, const std::string& name, uint64_t shard_id,
                     const UseDatabase& fill) {
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    GRAPE_ASSIGN(const GroupId group, catalogue->group_of(name, shard_id));
    const Shard& shard = catalogue->shards.at(group);
    const Collection& whole = catalogue->collections.at(shard.collection);
    if (whole.regions != nullptr) {
        return Status::make_unsupported("shard_id: points move between the shards of this ",
                                        "collection, so restore all of it");
    }
    const auto is_in = [&](const PointId& id, uint32_t first_slot, uint32_t end_slot) {
        const uint32_t slot = host::slot_of(id);
        return slot >= first_slot && slot < end_slot &&
               (!whole.has_keys || request::tag_in(id) == shard.key);
    };
    Temporary copy(host);
    GRAPE_TRY(fill_temporary(host, copy, fill));
    GRAPE_TRY(keep_own_points(copy, name, shard, is_in, catalogue->end_slot(shard)));
    return replace_shard_by(host, copy, name, group, shard);
}

}  // namespace grape::net::cluster::gateway
