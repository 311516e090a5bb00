#include "net/cluster/gateway/copies.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"
#include "net/cluster/gateway/collections.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kCopyPageBytes = 4u << 20, kCopyPagePointsMax = 1024;
constexpr uint64_t kCopyReplyBytesMax = 300u << 20;  // enough for the largest point

// A database that is deleted with this object.
class Temporary {
  public:
    explicit Temporary(host::Host& host)
        : path(host.scratch_path()),
          key(host.key()),
          memory_bytes_max(host.memory().replica_bytes()) {}
    ~Temporary() {
        database.reset();
        base::remove_tree(path);
    }
    Temporary(const Temporary&) = delete;
    Temporary& operator=(const Temporary&) = delete;

    Status open() {
        engine::OpenOptions options;
        options.path = path;
        options.key = key;
        options.background = false;
        options.memory_bytes_max = memory_bytes_max;
        options.durability = request::Durability::none;
        options.sizes.reply_bytes_max = kCopyReplyBytesMax;
        GRAPE_ASSIGN(database, engine::Database::open(options));
        return {};
    }
    Place place() const {
        return [this](request::RequestBody body) {
            return database->execute({.body = std::move(body),
                                      .write = {},
                                      .is_internal = true,
                                      .ignores_memory_limit = true});
        };
    }

    const base::Path path;
    const std::string key;
    const uint64_t memory_bytes_max;
    std::unique_ptr<engine::Database> database;
};

// Creates a collection in the cluster. The result reaches only that collection, also if a client
// gives its name to another one.
Result<Place> create_in_cluster(host::Host& host, const Defaults& defaults,
                                const request::CreateCollection& create, const Sample& sample) {
    Consistency consistency;
    const request::Request request = {.body = create, .write = {}, .is_internal = true};
    GRAPE_TRY(create_collection({host, consistency, request}, create, defaults, &sample).status());
    const auto catalogue = host.latest_catalogue(kUnavailableMs);
    if (!catalogue.ok())
        return catalogue.status().with_context(
            base::cat("'", create.collection, "' is incomplete; delete it"));
    const auto found = (*catalogue)->collections.find(create.collection);
    const auto is_seed = [&](uint64_t format) {
        const raft::Data seed = host::encode_request({create, {}}, format);
        return seed != nullptr && *seed == found->second.seed;
    };
    if (found == (*catalogue)->collections.end() || !(is_seed(kFormat) || is_seed(0)))
        return Status::make_not_found("collection_name: '", create.collection,
                                      "' was deleted during the request");
    return place_of(host, defaults, found->second.shards.front());
}

Status create_indexes(const reply::CollectionInfo& info, const std::string& name,
                      const Place& target) {
    for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
        GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(each.path, "field"));
        GRAPE_TRY(target(request::CreateFieldIndex{name, path, each.schema}).status());
    }
    return {};
}

// Copies one page, and advances `scroll`. Returns false after the last one.
Result<bool> copy_page(const Place& source, request::ScrollPoints& scroll, const Place& target) {
    GRAPE_ASSIGN(auto page, get_from(source, scroll));
    request::UpsertPoints upsert;
    upsert.collection = scroll.collection;
    uint64_t bytes = 0;
    for (reply::ReplyPoint& point : page.points) {
        request::PointInput& input = upsert.points.emplace_back();
        input.id = std::move(point.id);
        input.payload = std::move(*point.payload);
        bytes += input.payload.size();
        for (reply::ReplyVector& each : *point.vectors) {
            bytes += (each.values.size() + each.indices.size()) * sizeof(float);
            std::string name = std::move(each.name);
            input.vectors.push_back({std::move(name), engine::read::input_of(std::move(each))});
        }
    }
    GRAPE_TRY(target(std::move(upsert)).status());
    scroll.offset = page.next_page_offset;
    scroll.limit = bytes > kCopyPageBytes ? (scroll.limit + 1) / 2
                                          : std::min(2 * scroll.limit, kCopyPagePointsMax);
    return scroll.offset.has_value();
}

Status copy_points(const host::Host& host, const Place& source, const std::string& name,
                   const Place& target) {
    request::ScrollPoints scroll;
    scroll.collection = name;
    scroll.limit = 1;  // the size of the points is not known yet
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    for (;;) {
        GRAPE_TRY(host.check_running());
        GRAPE_TRY(host.shards().check_disk());
        const Result<bool> has_more = copy_page(source, scroll, target);
        if (has_more.status().code() == base::Code::limit && scroll.limit > 1) {
            scroll.limit = 1;  // these points are much larger than the previous ones
        } else if (!has_more.ok() || !*has_more) {
            return has_more.status();
        }
    }
}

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

// The first shard gives the settings.
Status merge_copy(host::Host& host, const Catalogue& catalogue, GroupId group, bool is_first,
                  Temporary& copy, const Place& target) {
    const Shard& shard = catalogue.shards.at(group);
    const std::string& name = shard.collection;
    GRAPE_TRY(copy.open());
    GRAPE_ASSIGN(auto info, get_from(copy.place(), request::GetCollection{name}));
    GRAPE_ASSIGN(const Ownership ownership, host::ownership_in(info.config));
    if (!ownership.accepts(shard.splits, false))
        return Status::make_busy("a shard of '", name, "' was split meanwhile; try again");
    if (is_first) {
        // Without this, a restore would use the defaults of the cluster.
        const Place cluster = place_of(host, {}, catalogue.collections.at(name).shards.front());
        GRAPE_ASSIGN(const auto whole, get_from(cluster, request::GetCollection{name}));
        info.config.qdrant_settings = whole.config.qdrant_settings;
        add_models(info.config, whole.config);
        GRAPE_ASSIGN(const auto create, creation_like(info, name));
        GRAPE_TRY(target(create).status());
        GRAPE_TRY(create_indexes(info, name, target));
    }
    return copy_points(host, copy.place(), name, target);
}

// All shards are fetched first, because the replicas keep their old data until then.
Status copy_shards(host::Host& host, const Catalogue& catalogue, const std::string& collection,
                   const std::vector<GroupId>& groups, const Place& target) {
    std::map<GroupId, Temporary> copies;
    std::map<GroupId, base::Path> directories;
    for (const GroupId each : groups)
        directories[each] = copies.try_emplace(each, host).first->second.path;
    GRAPE_TRY(host.copy_shards(collection, directories));
    std::set<std::string> created;
    for (const GroupId each : groups) {
        const bool is_first = created.insert(catalogue.shards.at(each).collection).second;
        GRAPE_TRY(merge_copy(host, catalogue, each, is_first, copies.at(each), target));
        copies.erase(each);
    }
    return {};
}

}  // namespace

Status copy_out(host::Host& host, const std::optional<std::string>& collection,
                std::optional<uint64_t> shard_id, const UseDatabase& use) {
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    if (collection) GRAPE_TRY(catalogue->resolve(*collection).status());
    std::vector<GroupId> groups;
    for (const auto& [name, each] : catalogue->collections) {
        if (collection.value_or(name) == name)
            groups.insert(groups.end(), each.shards.begin(), each.shards.end());
    }
    if (collection && shard_id) {
        GRAPE_ASSIGN(const GroupId only, catalogue->group_of(*collection, *shard_id));
        groups = {only};
    }
    Temporary copy(host);
    GRAPE_TRY(copy.open());
    GRAPE_TRY(copy_shards(host, *catalogue, collection.value_or(""), groups, copy.place()));
    for (const auto& [alias, name] : catalogue->aliases) {
        if (collection.value_or(name) != name) continue;
        GRAPE_TRY(copy.place()(request::UpdateAliases{
                                   {request::CreateAlias{.collection = name, .alias = alias}}})
                      .status());
    }
    return use(*copy.database);
}

Status copy_in(host::Host& host, const Defaults& defaults, const std::string& collection,
               const UseDatabase& fill) {
    GRAPE_ASSIGN(const auto taken,
                 get_from(place_of(host, defaults), request::CollectionExists{collection}));
    if (taken.exists) {
        return Status::make_exists("collection_name: a restore cannot replace '", collection,
                                   "' in a cluster; delete it first, or use another name");
    }
    GRAPE_TRY(host.shards().check_disk());
    Temporary copy(host);
    GRAPE_TRY(copy.open());
    GRAPE_TRY(fill(*copy.database));
    GRAPE_ASSIGN(const auto info, get_from(copy.place(), request::GetCollection{collection}));
    GRAPE_ASSIGN(const auto create, creation_like(info, collection));
    GRAPE_ASSIGN(const Place cluster,
                 create_in_cluster(host, defaults, create, {copy.place(), collection}));
    Status copied = create_indexes(info, collection, cluster);
    if (copied.ok()) copied = copy_points(host, copy.place(), collection, cluster);
    if (copied.ok() || cluster(request::DeleteCollection{collection}).ok()) return copied;
    return copied.with_context(base::cat("'", collection, "' is incomplete; delete it"));
}

// Nothing is deleted before all points are written, so the request can be repeated after an error.
Status copy_into_shard(host::Host& host, const std::string& collection, uint64_t shard_id,
                       const UseDatabase& fill) {
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    GRAPE_ASSIGN(const GroupId group, catalogue->group_of(collection, shard_id));
    const Shard& shard = catalogue->shards.at(group);
    const Collection& whole = catalogue->collections.at(shard.collection);
    if (whole.regions != nullptr) {
        return Status::make_unsupported("shard_id: points move between the shards of this ",
                                        "collection, so restore all of it");
    }
    const auto belongs = [&, end = catalogue->end_slot(shard)](const payload::PointId& id) {
        const uint32_t slot = host::slot_of(id);
        return slot >= shard.first_slot && slot < end &&
               (!whole.has_keys || request::tag_in(id) == shard.key);
    };
    GRAPE_TRY(host.shards().check_disk());
    Temporary copy(host);
    GRAPE_TRY(copy.open());
    GRAPE_TRY(fill(*copy.database));
    GRAPE_TRY(visit_ids(copy.place(), collection, [&](const std::vector<payload::PointId>& ids) {
        const auto other = std::ranges::find_if_not(ids, belongs);
        if (other == ids.end()) return Status();
        return Status::make_invalid("snapshot: has the point ", other->to_string(),
                                    ", which belongs to another shard");
    }));
    const Place cluster = place_of(host, {}, whole.shards.front());
    GRAPE_TRY(copy_points(host, copy.place(), collection, cluster));
    return visit_ids(cluster, collection, [&](std::vector<payload::PointId> ids) -> Status {
        GRAPE_ASSIGN(const auto kept,
                     get_from(copy.place(), request::GetPoints{collection, ids, {}, {}}));
        std::erase_if(ids, [&](const payload::PointId& id) {
            return !belongs(id) ||
                   std::ranges::binary_search(kept.points, id, {}, &reply::ReplyPoint::id);
        });
        if (ids.empty()) return {};
        return cluster(request::DeletePoints{collection, {std::move(ids)}}).status();
    });
}

}  // namespace grape::net::cluster::gateway
