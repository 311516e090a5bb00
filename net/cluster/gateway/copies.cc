#include "net/cluster/gateway/copies.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kCopyPageBytes = 4u << 20, kCopyPagePointsMax = 1024;
constexpr uint64_t kCopyReplyBytesMax = 300u << 20;  // enough for the largest point
constexpr uint64_t kCopyTimeoutS = 120;

// Runs a request in a database or in the cluster, without the limits of strict mode.
using Place = std::function<Result<reply::Reply>(request::RequestBody)>;

Place place_of(host::Host& host, const Defaults& defaults, GroupId first_shard = 0) {
    return [&host, defaults, first_shard](request::RequestBody body) {
        Consistency consistency;
        consistency.first_shard = first_shard;
        return execute(host, defaults, {std::move(body), {}, 0, kCopyTimeoutS, 0, true},
                       consistency);
    };
}

// A database that is deleted with this object.
class Temporary {
  public:
    explicit Temporary(host::Host& host) : path(host.scratch_path()), key(host.key()) {}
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
        options.durability = request::Durability::none;
        options.sizes.reply_bytes_max = kCopyReplyBytesMax;
        GRAPE_ASSIGN(database, engine::Database::open(options));
        return {};
    }
    Place place() const {
        return [this](request::RequestBody body) {
            return database->execute({.body = std::move(body), .write = {}, .is_internal = true});
        };
    }

    const base::Path path;
    const std::string key;
    std::unique_ptr<engine::Database> database;
};

template <typename Read>
Result<reply::ReplyTo<Read>> get_from(const Place& place, Read body) {
    GRAPE_ASSIGN(reply::Reply reply, place(std::move(body)));
    return std::get<reply::ReplyTo<Read>>(std::move(reply.body));
}

// Creates a collection in the cluster. The result reaches only that collection, also if a client
// gives its name to another one.
Result<Place> create_in_cluster(host::Host& host, const Defaults& defaults,
                                const request::CreateCollection& create) {
    GRAPE_TRY(place_of(host, defaults)(create).status());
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

// The settings are those of the first shard.
Status copy_shards(host::Host& host, const std::string& name, const Catalogue& catalogue,
                   const Place& target) {
    const Collection& collection = catalogue.collections.at(name);
    for (const GroupId group : collection.shards) {
        Temporary shard(host);
        GRAPE_TRY(host.copy_shard(group, shard.path));
        GRAPE_TRY(shard.open());
        GRAPE_ASSIGN(auto info, get_from(shard.place(), request::GetCollection{name}));
        GRAPE_ASSIGN(const Ownership ownership, host::ownership_in(info.config));
        if (!ownership.accepts(catalogue.shards.at(group).splits, false))
            return Status::make_busy("a shard of '", name, "' was split meanwhile; try again");
        if (group == collection.shards.front()) {
            // Without this, a restore would use the defaults of the cluster.
            GRAPE_ASSIGN(const auto whole,
                         get_from(place_of(host, {}, group), request::GetCollection{name}));
            info.config.qdrant_settings = whole.config.qdrant_settings;
            GRAPE_ASSIGN(const auto create, creation_like(info, name));
            GRAPE_TRY(target(create).status());
            GRAPE_TRY(create_indexes(info, name, target));
        }
        GRAPE_TRY(copy_points(host, shard.place(), name, target));
    }
    return {};
}

}  // namespace

Status copy_out(host::Host& host, const std::optional<std::string>& collection,
                const UseDatabase& use) {
    GRAPE_ASSIGN(const auto catalogue, host.latest_catalogue(kUnavailableMs));
    if (collection) GRAPE_TRY(catalogue->resolve(*collection).status());
    Temporary copy(host);
    GRAPE_TRY(copy.open());
    for (const auto& [name, each] : catalogue->collections) {
        if (collection.value_or(name) == name)
            GRAPE_TRY(copy_shards(host, name, *catalogue, copy.place()));
    }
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
    GRAPE_ASSIGN(const Place cluster, create_in_cluster(host, defaults, create));
    Status copied = create_indexes(info, collection, cluster);
    if (copied.ok()) copied = copy_points(host, copy.place(), collection, cluster);
    if (copied.ok() || cluster(request::DeleteCollection{collection}).ok()) return copied;
    return copied.with_context(base::cat("'", collection, "' is incomplete; delete it"));
}

}  // namespace grape::net::cluster::gateway
