#include "net/cluster/gateway/collections.h"

#include <sys/resource.h>

#include <algorithm>

#include "core/engine/snapshot/vector_model.h"
#include "core/request/bm25_options.h"
#include "core/request/json_object.h"
#include "core/request/message_rules.h"
#include "core/request/strict_mode.h"
#include "net/cluster/gateway/gateway.h"
#include "net/cluster/gateway/writes.h"

namespace grape::net::cluster::gateway {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

request::Request first_command(const Context& context, const request::CreateCollection& create) {
    return {
        .body = create, .write = {}, .has_format_6 = context.host.view()->catalogue->format >= 6};
}

// A replica of version 0.5 would stall at this setting.
Status check_small(const Context& context, std::optional<bool> is_small) {
    if (!is_small || context.host.view()->catalogue->format >= 6) return {};
    return Status::make_unsupported("small: upgrade all nodes of the cluster first");
}

constexpr uint32_t kUsualReplicas = 3;

reply::ReplyBody boolean_reply(bool value) {
    return reply::WriteReply{.existed = value, .boolean_result = true};
}

uint32_t setting(const std::optional<JsonValue>& settings, std::string_view name,
                 uint32_t otherwise) {
    const JsonValue* given = settings ? settings->find(name) : nullptr;
    if (given == nullptr) return otherwise;
    return static_cast<uint32_t>(std::min<uint64_t>(given->as_unsigned(), UINT32_MAX));
}

// Every write is stored by a majority.
Status check_factor(const std::optional<JsonValue>& settings, size_t replicas) {
    if (setting(settings, "write_consistency_factor", 1) <= replicas / 2 + 1) return {};
    return Status::make_unsupported(
        "write_consistency_factor: more than a majority of the replicas; ",
        "send the header x-grape-acknowledge: all instead");
}

void add_counts(reply::CollectionInfo& sum, const reply::CollectionInfo& part) {
    using Info = reply::CollectionInfo;
    for (const auto count :
         {&Info::points_count, &Info::segments_count, &Info::unflushed_vectors, &Info::vectors,
          &Info::indexed_vectors, &Info::file_bytes, &Info::heap_bytes, &Info::vector_bytes,
          &Info::payload_bytes, &Info::version, &Info::history_hash, &Info::building, &Info::built,
          &Info::disk_bytes, &Info::mapped_bytes}) {
        sum.*count += part.*count;
    }
    engine::snapshot::add_models(sum.config, part.config);
    if (sum.background_error.empty()) sum.background_error = part.background_error;
    if (sum.result_cache && part.result_cache) {
        sum.result_cache->bytes += part.result_cache->bytes;
        sum.result_cache->hits += part.result_cache->hits;
        sum.result_cache->misses += part.result_cache->misses;
    }
    if (sum.status != "red" && part.status != "green") sum.status = part.status;
    // Describe the shard that needs a scan, or else the one with the lowest recall.
    for (const Info::GraphInfo& graph : part.graphs) {
        const auto found = std::ranges::find(sum.graphs, graph.vector, &Info::GraphInfo::vector);
        if (found == sum.graphs.end()) {
            sum.graphs.push_back(graph);
            continue;
        }
        const uint32_t checked = found->checked_queries + graph.checked_queries;
        const double right = double{found->checked_recall} * found->checked_queries +
                             double{graph.checked_recall} * graph.checked_queries;
        if (found->method != "scan" && (graph.method == "scan" || graph.recall < found->recall))
            *found = graph;
        found->checked_queries = checked;
        found->checked_recall = static_cast<float>(right / std::max(checked, 1u));
    }
    for (Info::VectorCounts& each : sum.vector_counts) {
        const auto found =
            std::ranges::find(part.vector_counts, each.name, &Info::VectorCounts::name);
        if (found == part.vector_counts.end()) continue;
        each.all += found->all;
        each.indexed += found->indexed;
    }
    for (Info::FieldInfo& each : sum.fields) {
        const auto found = std::ranges::find(part.fields, each.path, &Info::FieldInfo::path);
        if (found != part.fields.end()) each.points += found->points;
    }
}

struct AliasChange {
    ChangeAliases::Change operator()(const request::CreateAlias& action) const {
        return {action.alias, action.collection, ""};
    }
    ChangeAliases::Change operator()(const request::DeleteAlias& action) const {
        return {action.alias, "", ""};
    }
    ChangeAliases::Change operator()(const request::RenameAlias& action) const {
        return {action.old_alias, "", action.new_alias};
    }
};

std::vector<NodeId> silent_nodes(const Context& context) {
    const std::shared_ptr<const View> view = context.host.view();
    std::vector<NodeId> out;
    for (const auto& [id, node] : view->catalogue->nodes) {
        if (!view->is_alive(id)) out.push_back(id);
    }
    return out;
}

uint32_t replicas_of(const Shard& shard) {
    return static_cast<uint32_t>(shard.factor());
}

// Returns the default replication factor. It fits the present nodes, so it causes no warning.
uint32_t usual_replicas(const Catalogue& catalogue) {
    const auto stores = [](const auto& each) {
        return !each.second.is_leaving && !each.second.is_gateway;
    };
    return static_cast<uint32_t>(
        std::clamp<ptrdiff_t>(std::ranges::count_if(catalogue.nodes, stores), 1, kUsualReplicas));
}

// The shards of a new key get the settings and payload indexes of the first shard.
Status add_key(const Context& context, const std::string& name, std::string tag,
               const JsonValue& options) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, name));
    GRAPE_ASSIGN(Sharded::Replies replies,
                 shards.read<reply::CollectionInfo>({{0, request::GetCollection{shards.name()}}}));
    const reply::CollectionInfo& info = body_of<reply::CollectionInfo>(replies[0]);
    const std::optional<JsonValue>& settings = info.config.qdrant_settings;
    AddShardKey add = {
        {shards.listed_name(), "",
         setting(options, "shards_number", setting(settings, "shard_number", 1)),
         setting(options, "replication_factor",
                 setting(settings, "replication_factor", replicas_of(shards.shard(0)))),
         false, silent_nodes(context), node_replicas_max()},
        std::move(tag),
        {},
        {},
        shards.group(0)};
    const JsonValue* state = options.find("state");
    add.is_partial = state != nullptr && state->as_string() != "Active";
    GRAPE_ASSIGN(const request::CreateCollection create, creation_like(info, shards.name()));
    add.seeds.push_back(*host::encode_request(first_command(context, create)));
    for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
        GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(each.path, "field"));
        add.seeds.push_back(*host::encode_request(
            {request::CreateFieldIndex{shards.name(), path, each.schema}, {}}));
    }
    for (const std::string& each : add.seeds) GRAPE_TRY(host::check_command(each));
    if (const JsonValue* placement = options.find("placement")) {
        for (const JsonValue& each : placement->items()) add.nodes.push_back(each.as_unsigned());
    }
    return context.change_catalogue(add);
}

// Creates and deletes the shard keys that `qdrant_settings` names. Returns false if there are none.
Result<bool> change_keys(const Context& context, const std::string& name,
                         const std::optional<JsonValue>& settings) {
    bool has_changed = false;
    if (!settings) return false;
    for (const auto& [member, options] : settings->members()) {
        if (!member.starts_with(request::kShardKeySetting)) continue;
        const std::string tag = member.substr(request::kShardKeySetting.size());
        GRAPE_TRY(options.is(base::JsonKind::null)
                      ? context.change_catalogue(RemoveShardKey{name, tag})
                      : add_key(context, name, tag, options));
        has_changed = true;
    }
    return has_changed;
}

// A point that moves would be deleted in one feed and written in another, in any order.
Status no_feed_with_regions() {
    return Status::make_unsupported("change_feed_commits: not supported with a placement");
}

// Older snapshots lack the setting, and then get an empty list.
Result<std::vector<uint32_t>> read_region_shards(const JsonValue& settings, uint32_t regions) {
    std::vector<uint32_t> out;
    const JsonValue* list = settings.find(kRegionShardsSetting);
    if (list == nullptr) return out;
    const request::FieldPath root, at(root, kRegionShardsSetting);
    GRAPE_TRY(request::expect_kind(*list, base::JsonKind::array, at));
    if (list->items().size() != regions)
        return Status::make_invalid(at.say("needs a number for each of ", regions, " regions"));
    for (const JsonValue& each : list->items()) {
        GRAPE_ASSIGN(const uint64_t count, request::read_integer(each, at, 1, kShardsMax));
        out.push_back(static_cast<uint32_t>(count));
    }
    return out;
}

Status plan_regions(const Context& context, const request::CollectionConfig& config,
                    const JsonValue& placement, const Sample* sample, AddCollection& add) {
    if (add.has_keys) return Status::make_invalid("placement: not allowed with shard keys");
    if (config.change_feed_commits != 0) return no_feed_with_regions();
    const Sample in_cluster = {place_of(context.host), ""};
    GRAPE_ASSIGN(const Regions regions,
                 Regions::make(placement, config, add.shards, sample ? *sample : in_cluster));
    add.regions = regions.encoded();
    add.region_count = regions.count();
    add.shards = std::max(add.shards / regions.count(), 1u);
    if (sample == nullptr) return {};
    GRAPE_ASSIGN(add.region_shards, read_region_shards(*config.qdrant_settings, regions.count()));
    return {};
}

Result<reply::CollectionInfo> describe_all(const Sharded& shards) {
    GRAPE_ASSIGN(
        Sharded::Replies replies,
        shards.read<reply::CollectionInfo>(shards.to_all(request::GetCollection{shards.name()})));
    reply::CollectionInfo sum = std::move(body_of<reply::CollectionInfo>(replies[0]));
    for (size_t i = 1; i < replies.size(); ++i)
        add_counts(sum, body_of<reply::CollectionInfo>(replies[i]));
    return sum;
}

// Without a replica, this node knows only the first settings of the collection.
Result<reply::CollectionInfo> describe_here(const Sharded& shards) {
    const host::Host& host = shards.context().host;
    const std::shared_ptr<const View> view = host.view();
    std::optional<reply::CollectionInfo> sum;
    uint64_t other_points = 0;
    for (size_t number = 0; number < shards.count(); ++number) {
        const Shard& shard = shards.shard(number);
        const auto data = host.shards().find(replica_on(shard.settled, view->self));
        const request::Request get = {.body = request::GetCollection{shards.name()},
                                      .write = {},
                                      .is_internal = true,
                                      .splits = shard.splits};
        std::optional<host::ShardReply> own = data ? data->read(get, false) : std::nullopt;
        if (!own || !own->status.ok()) {
            other_points += view->points_of(shards.group(number));
        } else if (sum) {
            add_counts(*sum, body_of<reply::CollectionInfo>(*own));
        } else {
            sum = std::move(body_of<reply::CollectionInfo>(*own));
        }
    }
    if (!sum) {
        GRAPE_ASSIGN(const request::Request seed, host::decode_request(shards.collection().seed));
        sum.emplace().status = "green";
        if (const auto* create = std::get_if<request::CreateCollection>(&seed.body))
            sum->config = create->config;
    }
    sum->points_count += other_points;
    return *std::move(sum);
}

}  // namespace

void describe_layout(const Sharded& shards, JsonValue& settings) {
    std::erase_if(settings.members(), [](const JsonValue::Member& each) {
        return each.first == host::kOwnershipSetting || each.first == kRegionShardsSetting ||
               each.first.starts_with(request::kShardKeySetting);
    });
    JsonValue layout = JsonValue::make_object();
    const auto add = [](JsonValue& to, std::string_view name, uint64_t number) {
        to.members().emplace_back(name, JsonValue::of_unsigned(number));
    };
    if (!shards.collection().has_keys) add(layout, "shard_number", shards.count());
    add(layout, "replication_factor", replicas_of(shards.shard(0)));
    for (size_t first = 0, end = 0; first < shards.count(); first = end) {
        const Shard& shard = shards.shard(first);
        while (end < shards.count() && shards.shard(end).key == shard.key) ++end;
        if (shard.key.empty() || shards.regions() != nullptr) continue;
        JsonValue& options = layout.members()
                                 .emplace_back(base::cat(request::kShardKeySetting, shard.key),
                                               JsonValue::make_object())
                                 .second;
        add(options, "shards_number", end - first);
        add(options, "replication_factor", replicas_of(shard));
        if (shards.collection().phase_of(shard.key) != KeyPhase::active)
            options.members().emplace_back("state", JsonValue::of_string("Partial"));
    }
    payload::merge_payload(settings, layout);
}

// Each replica has open files. A node with too many could not even start again. This
// assumes that all nodes have the same limit.
uint64_t node_replicas_max() {
    constexpr uint64_t kFilesPerReplica = 16, kReplicasMax = 4096;
    rlimit files = {};
    ::getrlimit(RLIMIT_NOFILE, &files);
    return std::min<uint64_t>(files.rlim_cur / kFilesPerReplica, kReplicasMax);
}

Result<request::CreateCollection> creation_like(const reply::CollectionInfo& info,
                                                const std::string& name) {
    request::CreateCollection create = {name, info.config};
    GRAPE_TRY(request::finish(create.config, {}));
    return create;
}

Body create_collection(const Context& context, const request::CreateCollection& request,
                       const Defaults& defaults, const Sample* sample) {
    GRAPE_TRY(check_small(context, request.config.is_small));
    // The shards cannot report an error of their first command.
    GRAPE_ASSIGN(const Scratch scratch, open_scratch());
    GRAPE_TRY(host::run_internal(*scratch, request).status());
    const std::optional<JsonValue>& settings = request.config.qdrant_settings;
    GRAPE_ASSIGN(const raft::Data seed, encode_for_shard(first_command(context, request)));
    const uint32_t replicas = setting(settings, "replication_factor", defaults.replicas);
    const std::string& staged = context.consistency.staged;
    AddCollection add = {staged.empty() ? request.collection : staged, *seed,
                         setting(settings, "shard_number", defaults.shards),
                         replicas != 0 ? replicas : usual_replicas(*context.host.view()->catalogue),
                         request.config.strict_mode_config.has_value()};
    add.node_replicas_max = node_replicas_max();
    GRAPE_TRY(host::check_command(add.seed));
    GRAPE_TRY(check_factor(settings, replicas != 0 ? replicas : kUsualReplicas));
    add.avoided = silent_nodes(context);
    add.has_keys = settings && request::shard_keys_in(*settings) != nullptr;
    if (add.has_keys) add.shards = 1;
    if (const JsonValue* placement = settings ? settings->find(kPlacementSetting) : nullptr)
        GRAPE_TRY(plan_regions(context, request.config, *placement, sample, add));
    const Status added = context.change_catalogue_once(add);
    if (added.ok()) {
        GRAPE_TRY(change_keys(context, request.collection, settings).status());
        return boolean_reply(true);
    }
    if (added.code() != base::Code::exists || !request.if_not_exists) return added;
    // The shard compares the vectors.
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, request.collection));
    const request::CreateCollection same = {shards.name(), request.config, true};
    GRAPE_TRY(write_to(shards, same).status());
    return boolean_reply(true);
}

Status stage_shard(const Context& context, const request::CreateCollection& request,
                   const Shard& like) {
    GRAPE_TRY(check_small(context, request.config.is_small));
    GRAPE_ASSIGN(const raft::Data seed, encode_for_shard(first_command(context, request)));
    GRAPE_TRY(host::check_command(*seed));
    // The shard stays on its nodes if they all work.
    const std::shared_ptr<const View> view = context.host.view();
    std::vector<NodeId> avoided = silent_nodes(context);
    const bool stays = std::ranges::all_of(nodes_of(like.wanted), [&view](NodeId each) {
        return view->catalogue->nodes.contains(each) && view->is_alive(each) &&
               !view->catalogue->nodes.at(each).is_leaving;
    });
    for (const auto& [id, node] : view->catalogue->nodes) {
        if (stays && replica_on(like.wanted, id) == 0) avoided.push_back(id);
    }
    return context.change_catalogue(AddCollection{context.consistency.staged, *seed, 1,
                                                  replicas_of(like), false, avoided,
                                                  node_replicas_max()});
}

Body run(const Context& context, const request::UpdateCollection& request) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, request.collection));
    if (shards.regions() != nullptr && request.change_feed_commits.value_or(0) != 0)
        return no_feed_with_regions();
    GRAPE_TRY(check_small(context, request.is_small));
    GRAPE_ASSIGN(const bool has_keys, change_keys(context, shards.name(), request.qdrant_settings));
    if (has_keys) return boolean_reply(true);
    const uint32_t before = replicas_of(shards.shard(0));
    const uint32_t replicas = setting(request.qdrant_settings, "replication_factor", before);
    GRAPE_TRY(check_factor(request.qdrant_settings, replicas));
    if (replicas != before)
        GRAPE_TRY(context.change_catalogue(SetReplicas{shards.name(), replicas}));
    if (request.strict_mode_config && !shards.collection().is_strict)
        GRAPE_TRY(context.change_catalogue(MarkStrict{shards.name()}));
    request::UpdateCollection named = request;
    named.collection = shards.name();
    GRAPE_TRY(write_to(shards, named).status());
    return boolean_reply(true);
}

Body run(const Context& context, const request::DeleteCollection& request) {
    const Status removed = context.change_catalogue_once(
        RemoveCollection{request.collection, context.consistency.first_shard});
    if (removed.code() != base::Code::not_found) GRAPE_TRY(removed);
    return boolean_reply(removed.ok());
}

Body run(const Context& context, const request::GetCollection& request) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, request.collection));
    GRAPE_ASSIGN(reply::CollectionInfo sum,
                 context.consistency.is_local ? describe_here(shards) : describe_all(shards));
    if (!sum.config.qdrant_settings) sum.config.qdrant_settings = JsonValue::make_object();
    describe_layout(shards, *sum.config.qdrant_settings);
    return reply::ReplyBody(std::move(sum));
}

Body run(const Context& context, const request::GetCollections&) {
    GRAPE_ASSIGN(const std::shared_ptr<const Catalogue> catalogue, context.catalogue());
    return reply::ReplyBody(reply::CollectionNames{catalogue->names()});
}

Body run(const Context& context, const request::CollectionExists& request) {
    GRAPE_ASSIGN(const std::shared_ptr<const Catalogue> catalogue, context.catalogue());
    return reply::ReplyBody(reply::ExistsReply{catalogue->resolve(request.collection).ok()});
}

Body run(const Context& context, const request::UpdateAliases& request) {
    ChangeAliases command;
    for (const request::AliasOperation& each : request.actions)
        command.changes.push_back(std::visit(AliasChange(), each));
    GRAPE_TRY(context.change_catalogue_once(command));
    return boolean_reply(true);
}

Body run(const Context& context, const request::GetAliases& request) {
    GRAPE_ASSIGN(const std::shared_ptr<const Catalogue> catalogue, context.catalogue());
    std::string only;
    if (request.collection) {
        GRAPE_ASSIGN(only, catalogue->resolve(*request.collection));
    }
    reply::AliasesReply out;
    for (const auto& each : catalogue->aliases) {
        if (only.empty() || each.second == only) out.aliases.emplace_back(each);
    }
    return reply::ReplyBody(std::move(out));
}

// The counts are from the reports, so that monitoring works while shards are unavailable.
Body run(const Context& context, const request::DatabaseInfo& request) {
    GRAPE_ASSIGN(const Scratch scratch, open_scratch());
    GRAPE_ASSIGN(auto info, host::run_internal(*scratch, request));
    const std::shared_ptr<const View> view = context.host.view();
    info.collections = view->catalogue->names().size();
    for (const auto& [group, shard] : view->catalogue->shards) {
        if (shard.is_listed() && !is_staged(shard.collection))
            info.points += view->points_of(group);
    }
    return reply::ReplyBody(std::move(info));
}

}  // namespace grape::net::cluster::gateway
