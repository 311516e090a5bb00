#include "core/engine/shard_merger.h"

#include <algorithm>

#include "core/engine/snapshot/vector_model.h"
#include "core/request/message_rules.h"
#include "core/request/validate.h"

namespace grape::engine::archive {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

Result<std::unique_ptr<Database>> open_shard(OpenOptions options, const std::string& moment) {
    options.path = base::Path(moment).read_only();
    return Database::open(options);
}

Result<reply::Reply> run_unlimited(Database& database, request::RequestBody body) {
    return database.execute({.body = std::move(body), .write = {}, .is_internal = true});
}

void add_missing(auto& vectors, const auto& from) {
    for (const auto& each : from) {
        const auto is_same = [&each](const auto& known) { return known.name == each.name; };
        if (std::ranges::none_of(vectors, is_same)) vectors.push_back(each);
    }
}

// The first shard gives the settings, apart from the layout, and what only others know of vectors.
Result<reply::CollectionInfo> read_settings(const ClusterArchive::Collection& collection,
                                            const OpenOptions& source,
                                            const std::function<Status()>& check) {
    std::optional<reply::CollectionInfo> out;
    for (const std::string& moment : collection.moments) {
        GRAPE_TRY(check());
        GRAPE_ASSIGN(const std::unique_ptr<Database> shard, open_shard(source, moment));
        GRAPE_ASSIGN(const reply::Reply reply,
                     run_unlimited(*shard, request::GetCollection{collection.name}));
        const auto& info = std::get<reply::CollectionInfo>(reply.body);
        if (!out) out = info;
        add_missing(out->config.vectors, info.config.vectors);
        add_missing(out->config.sparse_vectors, info.config.sparse_vectors);
        snapshot::add_models(out->config, info.config);
    }
    std::optional<JsonValue>& settings = out->config.qdrant_settings;
    if (!settings) settings = JsonValue::make_object();
    std::erase_if(settings->members(), [&collection](const JsonValue::Member& member) {
        return std::ranges::any_of(collection.record.find("removed")->items(),
                                   [&member](const JsonValue& each) {
                                       return member.first.starts_with(each.as_string());
                                   });
    });
    payload::merge_payload(*settings, *collection.record.find("settings"));
    return *std::move(out);
}

// Returns a database in memory that has all of the collection except its points.
Result<std::unique_ptr<Database>> make_empty(const ClusterArchive::Collection& collection,
                                             reply::CollectionInfo info) {
    OpenOptions in_memory;
    in_memory.background = false;
    GRAPE_ASSIGN(std::unique_ptr<Database> out, Database::open(in_memory));
    const std::string& name = collection.name;
    GRAPE_TRY(request::finish(info.config, {}));
    GRAPE_TRY(run_unlimited(*out, request::CreateCollection{name, info.config}).status());
    for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
        GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(each.path, "field"));
        GRAPE_TRY(run_unlimited(*out, request::CreateFieldIndex{name, path, each.schema}).status());
    }
    for (const JsonValue& each : collection.record.find("aliases")->items()) {
        const request::CreateAlias alias = {.collection = name, .alias = each.as_string()};
        GRAPE_TRY(run_unlimited(*out, request::UpdateAliases{{alias}}).status());
    }
    return out;
}

}  // namespace

Result<SourceCollection> merge_shards(ClusterArchive& archive, const OpenOptions& source,
                                      const std::string& name,
                                      const std::function<Status()>& check) {
    GRAPE_TRY(request::check_collection_name(name, "collection"));
    GRAPE_ASSIGN(const auto found, archive.collections(source.key, name));
    if (found.empty()) {
        return Status::make_not_found(archive.address().store->address(), ": has no collection '",
                                      name, "' at that time")
            .with_detail(base::Detail::collection);
    }
    const ClusterArchive::Collection& collection = found.front();
    if (collection.moments.empty()) return Status::make_not_found(collection.warnings.front());
    if (!archive.address().wish.accepts_less) GRAPE_TRY(collection.check_complete());
    for (const std::string& each : collection.warnings)
        base::log(source.logger, base::LogLevel::warning, each);
    GRAPE_ASSIGN(reply::CollectionInfo info, read_settings(collection, source, check));
    SourceCollection out = {nullptr, collection.name};
    GRAPE_ASSIGN(out.database, make_empty(collection, std::move(info)));
    for (const std::string& moment : collection.moments)
        out.shards.emplace_back([source, moment] { return open_shard(source, moment); });
    return out;
}

Result<std::vector<std::string>> collection_names(ClusterArchive& archive, const std::string& key) {
    GRAPE_ASSIGN(const auto all, archive.collections(key));
    GRAPE_ASSIGN(const std::optional<std::string> doubt, archive.check_list(key));
    if (doubt && !archive.address().wish.accepts_less)
        return Status::make_not_found(*doubt, "; add partial=true to accept less");
    std::vector<std::string> names;
    for (const ClusterArchive::Collection& each : all) names.push_back(each.name);
    return names;
}

}  // namespace grape::engine::archive
