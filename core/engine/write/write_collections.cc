#include "core/engine/write/write_collections.h"

#include "core/base/bytes.h"
#include "core/engine/commit/change_feed.h"
#include "core/engine/write/expiry_values.h"
#include "core/engine/write/setting_difference.h"
#include "core/engine/write/vector_records.h"
#include "core/request/validate.h"

namespace grape::engine::write {

using base::Result;
using base::Status;

namespace {

// Adds the members of `changes` to a setting, if there are any.
void merge_setting(std::optional<base::JsonValue>& setting,
                   const std::optional<base::JsonValue>& changes) {
    if (!changes) return;
    if (!setting) setting = base::JsonValue::make_object();
    payload::merge_payload(*setting, *changes);
}

// Also merges the members that are objects. As in Qdrant, an empty object removes its member.
Status merge_vector_settings(std::string& stored, const std::optional<base::JsonValue>& changes) {
    if (!changes) return {};
    base::JsonValue merged = payload::decode_payload(
        payload::PayloadView(stored.empty() ? payload::empty_payload() : stored));
    base::JsonValue rest = *changes;
    for (auto& [name, value] : rest.members()) {
        if (!value.is(base::JsonKind::object)) continue;
        base::JsonValue* old = merged.find(name);
        if (value.members().empty()) {
            value = {};
        } else if (old != nullptr && old->is(base::JsonKind::object)) {
            payload::merge_payload(*old, value);
            value = *old;
        }
    }
    payload::merge_payload(merged, rest);
    GRAPE_ASSIGN(stored, payload::encode_payload(merged, "qdrant_settings"));
    return {};
}

Status change_vector_settings(const snapshot::Collection& old,
                              const request::UpdateCollection& request,
                              storage::CollectionRecord& record) {
    for (const request::VectorDiff& each : request.vectors) {
        GRAPE_ASSIGN(const uint32_t number, old.require_vector(each.name, "vectors"));
        storage::VectorRecord& vector = record.vectors[number];
        if (each.memory) vector.placement = *each.memory;
        if (each.model) vector.model = *each.model;
        if (each.quantization_config)
            vector.quantization = encode_setting(*each.quantization_config);
        GRAPE_TRY(merge_vector_settings(vector.qdrant_settings, each.qdrant_settings));
    }
    for (const request::SparseVectorDiff& each : request.sparse_vectors) {
        GRAPE_ASSIGN(const uint32_t number, old.require_vector(each.name, "sparse_vectors"));
        storage::VectorRecord& vector = record.vectors[number];
        if (vector.kind != vector::VectorKind::sparse) {
            return Status::make_invalid("sparse_vectors: vector '", each.name, "' is not sparse");
        }
        if (each.idf) vector.idf = *each.idf;
        GRAPE_TRY(merge_vector_settings(vector.qdrant_settings, each.qdrant_settings));
    }
    return {};
}

// Each setting has the limits of a payload, but all of them are stored as one.
Status check_settings(const std::string& stored) {
    if (stored.empty()) return {};
    if (stored.size() <= base::limits::payload_bytes_max &&
        payload::validate_payload(stored).ok()) {
        return {};
    }
    return Status::make_limit(
        "hnsw_config and the other settings: too large or nested too deeply (maximum ",
        base::limits::payload_bytes_max, " bytes together and ",
        base::limits::payload_depth_max - 1, " levels)");
}

// Older versions would report these settings as damage.
Status allow_new_settings(commit::StagedCommit& staged, const request::CollectionConfig& config) {
    for (const request::VectorParams& each : config.vectors)
        GRAPE_TRY(staged.services().require_version_for(each.datatype, each.distance));
    if (config.is_small == true) GRAPE_TRY(staged.services().require_version_0_6());
    if (request::has_limits_of_0_5(config.strict_mode_config))
        GRAPE_TRY(staged.services().require_payload_files());
    if (config.recall || config.vector_index > request::VectorIndex::automatic ||
        config.result_cache_bytes > 0U)
        return staged.services().require_version_0_4();
    if (!config.strict_mode_config) return {};
    for (const auto* name :
         {"require_tenant_filter", "max_resident_memory_percent", "max_disk_usage_percent"}) {
        if (config.strict_mode_config->find(name) != nullptr) {
            return staged.services().require_version_0_4();
        }
    }
    return {};
}

storage::CollectionRecord make_record(const request::CreateCollection& request, uint32_t number,
                                      const commit::StagedCommit& staged) {
    storage::CollectionRecord record;
    record.number = number;
    record.name = request.collection;
    record.created_commit = staged.commit();
    record.vectors = vector_records(request.config);
    record.next_vector_id = static_cast<uint32_t>(record.vectors.size());
    record.metadata = payload::encode_payload_value(request.config.metadata);
    record.settings = snapshot::encode_settings(request.config);
    record.ttl_field = request.config.ttl_field;
    record.change_feed_commits = request.config.change_feed_commits;
    if (staged.origin().follows_0_5) return record;
    record.keeps_spellings = true;
    if (!record.ttl_field.empty()) record.zone_lag_minutes = 0;
    return record;
}

void put_collection(commit::StagedCommit& staged,
                    std::shared_ptr<const snapshot::Collection> collection,
                    std::shared_ptr<const snapshot::LazyShard> shard) {
    staged.batch().put(storage::collection_key(collection->number()),
                       storage::encode(collection->record()));
    const uint32_t number = collection->number();
    staged.state().collections.set(
        number,
        std::make_shared<snapshot::CollectionState>(
            snapshot::CollectionState{std::move(collection), std::move(shard)}),
        staged.writer());
}

// Describes the first difference between the vectors of a collection and the requested ones, whose
// order may differ. Returns an empty string if they are the same.
std::string difference_of_all(const snapshot::Collection& collection,
                              const std::vector<storage::VectorRecord>& wanted) {
    if (collection.vectors() != wanted.size()) {
        return base::cat("the number of its vectors is ", collection.vectors(), ", not ",
                         wanted.size());
    }
    for (const storage::VectorRecord& vector : wanted) {
        const std::string name = vector.name.empty() ? "" : base::cat(" '", vector.name, "'");
        const auto number = collection.find_vector(vector.name);
        if (!number) return name.empty() ? "its vector has a name" : "it has no vector" + name;
        const std::string found = difference(collection.vector(*number), vector);
        if (!found.empty()) return base::cat("its vector", name, found);
    }
    return {};
}

Status check_same(const snapshot::Collection& collection, const request::CreateCollection& request,
                  commit::WriteOrigin origin) {
    std::string found = difference_of_all(collection, vector_records(request.config));
    if (found.empty() && !origin.follows_0_5)
        found = setting_difference(collection.config(), request.config);
    if (found.empty()) return {};
    return Status::make_exists("collection_name: collection '", request.collection,
                               "' exists, but ", found)
        .with_detail(base::Detail::collection);
}

std::string number_value(uint32_t number) {
    std::string value;
    base::append_le(value, number);
    return value;
}

void put_alias(commit::StagedCommit& staged, const std::string& alias, uint32_t collection) {
    staged.batch().put(storage::alias_key(alias), number_value(collection));
    staged.state().names.put({alias, collection, true}, staged.writer());
}

void remove_alias(commit::StagedCommit& staged, const std::string& alias) {
    staged.batch().remove(storage::alias_key(alias));
    staged.state().names.erase(alias, staged.writer());
}

Result<uint32_t> require_alias(commit::StagedCommit& staged, const std::string& alias,
                               const std::string& field) {
    const snapshot::NameTable::Entry* entry = staged.state().names.find(alias);
    if (entry == nullptr || !entry->alias) {
        return Status::make_not_found(field, ": there is no alias '", alias, "'")
            .with_detail(base::Detail::collection);
    }
    return entry->collection;
}

Status take_next_number(commit::StagedCommit& staged) {
    uint32_t& next = staged.state().next_collection;
    if (const auto& keys = staged.services().keys; keys != nullptr) {
        const Status added = keys->add({next});
        // Whether or not the key is on disk, the collection is certainly not created.
        if (added.code() == base::Code::unknown_outcome) return Status::make_io(added.message());
        GRAPE_TRY(added);
    }
    staged.batch().put(storage::settings_key(), storage::encode(storage::Settings{++next}));
    return {};
}

// Deletes any collection with the name in `record`, and gives its aliases to this one.
Status put_instead(commit::StagedCommit& staged, storage::CollectionRecord record,
                   std::shared_ptr<const snapshot::LazyShard> shard) {
    const std::string name = record.name;
    const uint32_t number = record.number;
    std::vector<std::string> aliases;
    if (const snapshot::NameTable::Entry* old = staged.state().names.find(name)) {
        staged.state().names.for_each_alias(
            old->collection, [&](const auto& each) { aliases.push_back(each.name); });
    }
    bool existed = false;
    GRAPE_TRY(apply_delete(staged, {name}, &existed));
    GRAPE_ASSIGN(std::shared_ptr<const snapshot::Collection> collection,
                 snapshot::Collection::make(std::move(record)));
    put_collection(staged, std::move(collection), std::move(shard));
    staged.state().names.put({name, number, false}, staged.writer());
    for (const std::string& alias : aliases) put_alias(staged, alias, number);
    return {};
}

struct AliasAction {
    commit::StagedCommit& staged;
    const std::string path;

    Status operator()(const request::CreateAlias& action) const {
        GRAPE_ASSIGN(const snapshot::CollectionState* collection, staged.find(action.collection));
        const snapshot::NameTable::Entry* entry = staged.state().names.find(action.alias);
        if (entry != nullptr && !entry->alias) {
            return Status::make_exists(
                       path, ".create_alias.alias_name: there is already a collection named '",
                       action.alias, "'")
                .with_detail(base::Detail::collection);
        }
        put_alias(staged, action.alias, collection->collection->number());
        return {};
    }
    Status operator()(const request::DeleteAlias& action) const {
        GRAPE_TRY(require_alias(staged, action.alias, path + ".delete_alias.alias_name").status());
        remove_alias(staged, action.alias);
        return {};
    }
    Status operator()(const request::RenameAlias& action) const {
        GRAPE_ASSIGN(
            const uint32_t collection,
            require_alias(staged, action.old_alias, path + ".rename_alias.old_alias_name"));
        GRAPE_TRY(
            check_free(staged.state(), action.new_alias, path + ".rename_alias.new_alias_name"));
        remove_alias(staged, action.old_alias);
        put_alias(staged, action.new_alias, collection);
        return {};
    }
};

}  // namespace

Status check_free(const snapshot::DatabaseState& state, const std::string& name,
                  std::string_view field) {
    const snapshot::NameTable::Entry* taken = state.names.find(name);
    if (taken == nullptr) return {};
    return Status::make_exists(field, ": there is already ",
                               taken->alias ? "an alias" : "a collection", " named '", name, "'")
        .with_detail(base::Detail::collection);
}

Status apply_create(commit::StagedCommit& staged, const request::CreateCollection& request) {
    if (request.if_not_exists) {
        const auto existing = staged.find(request.collection);
        if (existing.ok()) return check_same(*(*existing)->collection, request, staged.origin());
    }
    GRAPE_TRY(check_free(staged.state(), request.collection, "collection_name"));
    const uint32_t number = staged.state().next_collection;
    storage::CollectionRecord record = make_record(request, number, staged);
    GRAPE_TRY(check_settings(record.settings));
    if (record.change_feed_commits != 0) GRAPE_TRY(commit::allow_feeds(staged));
    GRAPE_TRY(allow_new_settings(staged, request.config));
    GRAPE_TRY(take_next_number(staged));
    GRAPE_ASSIGN(std::shared_ptr<const snapshot::Collection> collection,
                 snapshot::Collection::make(std::move(record)));
    auto state = std::make_shared<snapshot::ShardState>(collection->vectors());
    put_collection(staged, std::move(collection),
                   std::make_shared<snapshot::LazyShard>(std::move(state)));
    staged.state().names.put({request.collection, number, false}, staged.writer());
    return {};
}

Status apply_update(commit::StagedCommit& staged, const request::UpdateCollection& request) {
    GRAPE_ASSIGN(const snapshot::CollectionState* old, staged.find(request.collection));
    storage::CollectionRecord record = old->collection->record();
    GRAPE_TRY(change_vector_settings(*old->collection, request, record));
    if (request.metadata) {
        base::JsonValue merged = old->collection->config().metadata;
        payload::merge_payload(merged, *request.metadata);
        std::erase_if(merged.members(), [](const base::JsonValue::Member& member) {
            return member.second.is(base::JsonKind::null);
        });
        GRAPE_ASSIGN(record.metadata, payload::encode_payload(merged, "metadata"));
    }
    if (request.ttl_field && *request.ttl_field != record.ttl_field) {
        record.ttl_field = *request.ttl_field;
        record.zone_lag_minutes.reset();
        if (!record.ttl_field.empty() && staged.origin().checks_values()) {
            GRAPE_ASSIGN(const auto points, old->shard->get());
            GRAPE_ASSIGN(
                record.zone_lag_minutes,
                check_stored_times(staged.source(*old->collection, *points), record.ttl_field));
        }
    }
    if (request.change_feed_commits) record.change_feed_commits = *request.change_feed_commits;
    request::CollectionConfig config = old->collection->config();
    merge_setting(config.hnsw_config, request.hnsw_config);
    merge_setting(config.optimizers_config, request.optimizers_config);
    merge_setting(config.strict_mode_config, request.strict_mode_config);
    merge_setting(config.qdrant_settings, request.qdrant_settings);
    if (request.recall) config.recall = *request.recall == 0 ? std::nullopt : request.recall;
    if (request.vector_index) config.vector_index = request.vector_index;
    if (request.result_cache_bytes) config.result_cache_bytes = request.result_cache_bytes;
    // If `small` could end, replicas would keep different vectors: each rounds at its own time.
    if (request.is_small == false && config.is_small == true) {
        return Status::make_invalid(
            "small: cannot be turned off, because the vectors of collection '", request.collection,
            "' are rounded; write the exact ones to a new collection");
    }
    if (request.is_small) config.is_small = request.is_small;
    if (const auto& given = request.quantization_config) {
        config.quantization_config.reset();
        if (!given->is(base::JsonKind::null)) config.quantization_config = *given;
    }
    record.settings = snapshot::encode_settings(config);
    GRAPE_TRY(check_settings(record.settings));
    if (request.change_feed_commits.value_or(0) != 0) GRAPE_TRY(commit::allow_feeds(staged));
    GRAPE_TRY(allow_new_settings(staged, config));
    GRAPE_ASSIGN(std::shared_ptr<const snapshot::Collection> changed,
                 snapshot::Collection::make(std::move(record)));
    put_collection(staged, std::move(changed), old->shard);
    return {};
}

Status apply_delete(commit::StagedCommit& staged, const request::DeleteCollection& request,
                    bool* existed) {
    const snapshot::NameTable::Entry* entry = staged.state().names.find(request.collection);
    *existed = entry != nullptr && !entry->alias;
    if (entry != nullptr && entry->alias) {
        return Status::make_invalid("collection_name: '", request.collection,
                                    "' is an alias; delete the collection by its own name");
    }
    if (!*existed) return {};
    const uint32_t number = entry->collection;
    std::vector<std::string> aliases;
    staged.state().names.for_each_alias(
        number, [&](const snapshot::NameTable::Entry& each) { aliases.push_back(each.name); });
    for (const std::string& alias : aliases) remove_alias(staged, alias);
    staged.batch().remove(storage::collection_key(number));
    // Garbage collection deletes the remaining keys. This record makes it continue after a crash.
    staged.batch().put(storage::deleted_collection_key(number), "");
    staged.state().names.erase(request.collection, staged.writer());
    staged.state().collections.erase(number, staged.writer());
    staged.delete_collection(number);
    return {};
}

Status apply_replace(commit::StagedCommit& staged, const std::string& name,
                     const std::string& replacement) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(replacement));
    storage::CollectionRecord record = found->collection->record();
    record.name = name;
    GRAPE_TRY(put_instead(staged, std::move(record), found->shard));
    staged.state().names.erase(replacement, staged.writer());
    return {};
}

Status apply_rename(commit::StagedCommit& staged, const request::RenameCollection& request) {
    GRAPE_TRY(request::check_new_collection_name(request.new_name, "new_name"));
    GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(request.collection));
    if (found->collection->record().name != request.collection) {
        return Status::make_invalid("collection_name: '", request.collection,
                                    "' is an alias; rename the collection by its own name");
    }
    if (request.new_name == request.collection) return {};
    const snapshot::NameTable::Entry* taken = staged.state().names.find(request.new_name);
    if (taken != nullptr && (taken->alias || !request.replace))
        return check_free(staged.state(), request.new_name, "new_name");
    return apply_replace(staged, request.new_name, request.collection);
}

Status check_copy(const snapshot::DatabaseState& state, const request::CopyCollection& request) {
    GRAPE_TRY(request::check_new_collection_name(request.new_name, "new_name"));
    const snapshot::NameTable::Entry* taken = state.names.find(request.new_name);
    if (taken == nullptr || taken->alias || !request.replace)
        return check_free(state, request.new_name, "new_name");
    const snapshot::NameTable::Entry* source = state.names.find(request.collection);
    if (source == nullptr || source->collection != taken->collection) return {};
    return Status::make_invalid("new_name: a collection cannot replace itself");
}

Status apply_begin_copy(commit::StagedCommit& staged) {
    GRAPE_TRY(staged.services().require_version_0_6());  // for files with the number of another
    staged.batch().put(storage::deleted_collection_key(staged.state().next_collection), "");
    return take_next_number(staged);
}

Status apply_end_copy(commit::StagedCommit& staged, storage::CollectionRecord record,
                      std::shared_ptr<const snapshot::ShardState> shard) {
    staged.batch().remove(storage::deleted_collection_key(record.number));
    record.created_commit = staged.commit();
    return put_instead(staged, std::move(record),
                       std::make_shared<snapshot::LazyShard>(std::move(shard)));
}

Status apply_aliases(commit::StagedCommit& staged, const request::UpdateAliases& request) {
    for (size_t i = 0; i < request.actions.size(); ++i) {
        GRAPE_TRY(
            std::visit(AliasAction{staged, base::cat("actions[", i, "]")}, request.actions[i]));
    }
    return {};
}

}  // namespace grape::engine::write
