#include "net/cluster/gateway/copies.h"

#include "core/base/check.h"
#include "core/engine/snapshot/vector_model.h"
#include "net/cluster/gateway/collections.h"
#include "net/cluster/gateway/regions.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

// A restore learns centroids again, with a region for each shard, so only ranges need this.
Status note_region_shards(const Catalogue& catalogue, const Collection& collection,
                          base::JsonValue& settings) {
    if (collection.regions == nullptr) return {};
    GRAPE_ASSIGN(const Regions regions, Regions::decode(collection.regions));
    if (!std::holds_alternative<Ranges>(regions.rule())) return {};
    std::vector<uint64_t> counts(regions.count());
    for (const GroupId each : collection.shards) {
        const uint32_t region = region_of(catalogue.shards.at(each));
        if (region >= counts.size()) return Status::make_corrupt("cluster: a shard has no region");
        ++counts[region];
    }
    GRAPE_DCHECK(settings.find(kRegionShardsSetting) == nullptr);
    base::JsonValue list = base::JsonValue::make_array();
    for (const uint64_t each : counts) list.items().push_back(base::JsonValue::of_unsigned(each));
    settings.members().emplace_back(kRegionShardsSetting, std::move(list));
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
        const Place cluster =
            place_of(host, {.first_shard = catalogue.collections.at(name).shards.front()});
        GRAPE_ASSIGN(const auto whole, get_from(cluster, request::GetCollection{name}));
        info.config.qdrant_settings = whole.config.qdrant_settings;
        GRAPE_TRY(note_region_shards(catalogue, catalogue.collections.at(name),
                                     *info.config.qdrant_settings));
        engine::snapshot::add_models(info.config, whole.config);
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
        if (collection.value_or(name) == name && !is_staged(name))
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

Result<base::JsonValue> describe_for_archive(host::Host& host, const std::string& name) {
    Consistency consistency = {.read = Level::eventual};
    const request::Request request = {request::GetCollection{name}, {}};
    const Context context = {host, consistency, request};
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, name));
    base::JsonValue settings = base::JsonValue::make_object(), record;
    describe_layout(shards, settings);
    GRAPE_TRY(note_region_shards(shards.catalogue(), shards.collection(), settings));
    base::JsonWriter out(record);
    out.begin_object().key("name").value(std::string_view(name)).key("shards").begin_array();
    for (const GroupId each : shards.collection().shards) out.value(each);
    out.end_array().key("aliases").begin_array();
    for (const auto& [alias, target] : shards.catalogue().aliases) {
        if (target == name) out.value(std::string_view(alias));
    }
    out.end_array().key("settings").value(settings).key("removed").begin_array();
    out.value(host::kOwnershipSetting).value(kRegionShardsSetting).value(request::kShardKeySetting);
    out.end_array().end_object();
    return record;
}

}  // namespace grape::net::cluster::gateway
