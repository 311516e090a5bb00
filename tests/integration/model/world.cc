// The model's catalogue, idempotency keys and dispatch of requests.
#include "tests/integration/model/world.h"

#include <algorithm>
#include <type_traits>

#include "core/base/limits.h"
#include "tests/integration/model/transaction.h"

namespace grape::model {

using base::Result;
using base::Status;

const request::VectorParams* ModelCollection::vector(const std::string& name) const {
    for (const request::VectorParams& each : config.vectors) {
        if (each.name == name) return &each;
    }
    return nullptr;
}

bool ModelCollection::has_sparse(const std::string& name) const {
    return std::any_of(config.sparse_vectors.begin(), config.sparse_vectors.end(),
                       [&](const auto& each) { return each.name == name; });
}

std::vector<std::string> ModelCollection::vector_names() const {
    std::vector<std::string> out;
    for (const auto& each : config.vectors) out.push_back(each.name);
    for (const auto& each : config.sparse_vectors) out.push_back(each.name);
    return out;
}

std::optional<request::PointOperation> as_operation(const request::RequestBody& body) {
    return std::visit(
        [](const auto& each) -> std::optional<request::PointOperation> {
            if constexpr (std::is_constructible_v<request::PointOperation, decltype(each)>) {
                return request::PointOperation(each);
            } else {
                return std::nullopt;
            }
        },
        body);
}

std::string World::resolve(const std::string& name) const {
    const auto alias = aliases_.find(name);
    return alias == aliases_.end() ? name : alias->second;
}

const ModelCollection* World::find(const std::string& name) const {
    const auto found = collections_.find(resolve(name));
    return found == collections_.end() ? nullptr : found->second.get();
}

Result<const ModelCollection*> World::require(const std::string& name) const {
    const ModelCollection* found = find(name);
    if (found == nullptr) return Status::make_not_found("no collection ", name);
    return found;
}

ModelCollection& World::own(const std::string& name) {
    std::shared_ptr<const ModelCollection>& slot = collections_.at(resolve(name));
    if (slot.use_count() > 1) slot = std::make_shared<ModelCollection>(*slot);
    return const_cast<ModelCollection&>(*slot);
}

Result<reply::WriteReply> World::apply(const request::Request& request, uint64_t commit) {
    reply::WriteReply reply;
    reply.durability = request.write.durability.value_or(durability_);
    reply.boolean_result = !as_operation(request.body).has_value() &&
                           !std::holds_alternative<request::BatchUpdate>(request.body) &&
                           !std::holds_alternative<request::CreateVectorName>(request.body) &&
                           !std::holds_alternative<request::DeleteVectorName>(request.body) &&
                           !std::holds_alternative<request::CreateFieldIndex>(request.body) &&
                           !std::holds_alternative<request::DeleteFieldIndex>(request.body);
    for (const UsedKey& used : keys_) {
        if (used.key != request.write.idempotency_key) continue;
        reply.commit = used.commit;
        reply.version = used.version;
        reply.existed = used.existed;
        reply.repeated = true;
        return reply;
    }
    GRAPE_TRY(check_points(request.body));
    const auto collections = collections_;
    const auto aliases = aliases_;
    next_ = commit;
    const Status changed = change(request.body, reply);
    if (!changed.ok()) {
        collections_ = collections;
        aliases_ = aliases;
        return changed;
    }
    reply.commit = commit;
    reply.version = version_of_commit();
    commit_ = commit;
    for (const auto& each : transactions_) each->note_commit(collections, collections_);
    if (!request.write.idempotency_key.empty()) {
        keys_.push_back({request.write.idempotency_key, commit, reply.version, reply.existed});
    }
    std::erase_if(keys_, [&](const UsedKey& used) {
        return commit - used.commit >= base::limits::idempotency_key_commits_max;
    });
    return reply;
}

// Checks that come before all others, but after that of the idempotency key: unknown collections
// and vectors that do not fit.
Status World::check_points(const request::RequestBody& body) const {
    std::vector<request::PointOperation> operations;
    if (const auto* batch = std::get_if<request::BatchUpdate>(&body))
        operations = batch->operations;
    if (const auto single = as_operation(body)) operations.push_back(*single);
    for (const request::PointOperation& each : operations) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(collection_of(each)));
        GRAPE_TRY(check_vectors(*collection, each));
    }
    return {};
}

Status World::change(const request::RequestBody& body, reply::WriteReply& reply) {
    if (const auto* o = std::get_if<request::CreateCollection>(&body)) return change_one(*o);
    if (const auto* o = std::get_if<request::UpdateCollection>(&body)) return change_one(*o);
    if (const auto* o = std::get_if<request::DeleteCollection>(&body)) return change_one(*o, reply);
    if (const auto* o = std::get_if<request::UpdateAliases>(&body)) return change_one(*o);
    if (const auto* o = std::get_if<request::CreateVectorName>(&body)) return change_one(*o);
    if (const auto* o = std::get_if<request::DeleteVectorName>(&body)) return change_one(*o, reply);
    if (const auto* o = std::get_if<request::CreateFieldIndex>(&body)) return change_one(*o);
    if (const auto* o = std::get_if<request::DeleteFieldIndex>(&body)) return change_one(*o, reply);
    if (const auto* batch = std::get_if<request::BatchUpdate>(&body)) {
        for (const request::PointOperation& each : batch->operations) {
            GRAPE_TRY(change_points(each));
        }
        return {};
    }
    return change_points(*as_operation(body));
}

Status World::change_points(const request::PointOperation& o) {
    ModelCollection& collection = own(collection_of(o));
    const uint64_t version = collection.version + (collection.written == next_ ? 0 : 1);
    GRAPE_TRY(model::change_points(collection, o, version));
    if (collection.version == version) collection.written = next_;
    return {};
}

// Returns the version of all points that the current commit changed; 0 if it changed none, or
// points of several collections.
uint64_t World::version_of_commit() const {
    uint64_t version = 0;
    for (const auto& [name, collection] : collections_) {
        if (collection->written != next_) continue;
        if (version != 0) return 0;
        version = collection->version;
    }
    return version;
}

void World::copy_versions(const World& other) {
    for (const auto& [name, collection] : other.collections_) {
        const auto found = collections_.find(name);
        if (found == collections_.end() || found->second->born != collection->born) continue;
        ModelCollection& changed = own(name);
        changed.version = collection->version;
        changed.written = collection->written;
    }
}

Status World::change_one(const request::CreateCollection& o) {
    if (collections_.contains(o.collection) || aliases_.contains(o.collection)) {
        return Status::make_exists("the name is taken");
    }
    auto made = std::make_shared<ModelCollection>();
    made->config = o.config;
    made->born = next_;
    collections_[o.collection] = std::move(made);
    return {};
}

Status World::change_one(const request::UpdateCollection& o) {
    GRAPE_TRY(require(o.collection).status());
    ModelCollection& collection = own(o.collection);
    collection.set = next_;
    for (const auto& diff : o.vectors) {
        if (collection.vector(diff.name) == nullptr) return Status::make_invalid("no such vector");
        for (request::VectorParams& each : collection.config.vectors) {
            if (each.name == diff.name && diff.memory) each.memory = *diff.memory;
        }
    }
    if (o.metadata) merge(collection.config.metadata, *o.metadata);
    return {};
}

// Also deletes the aliases of the collection.
Status World::change_one(const request::DeleteCollection& o, reply::WriteReply& reply) {
    if (aliases_.contains(o.collection)) return Status::make_invalid("that is an alias");
    reply.existed = collections_.erase(o.collection) != 0;
    std::erase_if(aliases_, [&](const auto& alias) { return alias.second == o.collection; });
    return {};
}

namespace {

bool same(const request::VectorParams& a, const request::VectorParams& b) {
    return a.size == b.size && a.distance == b.distance && a.datatype == b.datatype &&
           a.multi == b.multi;
}
bool same(const request::SparseVectorParams& a, const request::SparseVectorParams& b) {
    return a.idf == b.idf;
}

// Adds the vector in the order of names. Returns false if the name is in use with other settings.
template <typename Params>
bool add_vector(std::vector<Params>& all, Params added, const std::string& name) {
    added.name = name;
    auto at = all.begin();
    while (at != all.end() && at->name < name) ++at;
    if (at != all.end() && at->name == name) return same(*at, added);
    all.insert(at, std::move(added));
    return true;
}

}  // namespace

Status World::change_one(const request::CreateVectorName& o) {
    GRAPE_TRY(require(o.collection).status());
    ModelCollection& collection = own(o.collection);
    collection.set = next_;
    collection.vectors_set = next_;
    const bool other_kind =
        o.dense ? collection.has_sparse(o.name) : collection.vector(o.name) != nullptr;
    const bool fits =
        !other_kind && (o.dense ? add_vector(collection.config.vectors, *o.dense, o.name)
                                : add_vector(collection.config.sparse_vectors, *o.sparse, o.name));
    return fits ? Status() : Status::make_exists("the name is taken");
}

// All points get a new version, even those without the vector.
Status World::change_one(const request::DeleteVectorName& o, reply::WriteReply& reply) {
    GRAPE_TRY(require(o.collection).status());
    ModelCollection& collection = own(o.collection);
    collection.set = next_;
    const auto has_name = [&o](const auto& each) { return each.name == o.name; };
    reply.existed = std::erase_if(collection.config.vectors, has_name) +
                        std::erase_if(collection.config.sparse_vectors, has_name) !=
                    0;
    if (!reply.existed) return {};
    collection.vectors_set = next_;
    collection.written = next_;
    ++collection.version;
    for (auto& [id, point] : collection.points) {
        auto changed = std::make_shared<ModelPoint>(*point);
        changed->vectors.erase(o.name);
        changed->version = collection.version;
        point = std::move(changed);
    }
    return {};
}

Status World::change_one(const request::CreateFieldIndex& o) {
    GRAPE_TRY(require(o.collection).status());
    ModelCollection& collection = own(o.collection);
    collection.set = next_;
    collection.fields[o.field.to_string()] = o.schema.kind;
    return {};
}

Status World::change_one(const request::DeleteFieldIndex& o, reply::WriteReply& reply) {
    GRAPE_TRY(require(o.collection).status());
    ModelCollection& collection = own(o.collection);
    collection.set = next_;
    reply.existed = collection.fields.erase(o.field.to_string()) != 0;
    return {};
}

Status World::change_one(const request::UpdateAliases& o) {
    for (const auto& action : o.actions) {
        GRAPE_TRY(std::visit([&](const auto& each) { return alias_action(each); }, action));
    }
    return {};
}

Status World::alias_action(const request::CreateAlias& a) {
    GRAPE_TRY(require(a.collection).status());
    if (collections_.contains(a.alias)) return Status::make_exists("that is a collection");
    aliases_[a.alias] = resolve(a.collection);
    return {};
}

Status World::alias_action(const request::DeleteAlias& a) {
    return aliases_.erase(a.alias) != 0 ? Status() : Status::make_not_found("no such alias");
}

Status World::alias_action(const request::RenameAlias& a) {
    if (!aliases_.contains(a.old_alias)) return Status::make_not_found("no such alias");
    if (aliases_.contains(a.new_alias) || collections_.contains(a.new_alias)) {
        return Status::make_exists("the name is taken");
    }
    aliases_[a.new_alias] = aliases_[a.old_alias];
    aliases_.erase(a.old_alias);
    return {};
}

namespace {

reply::AliasesReply aliases_of(const std::map<std::string, std::string>& all,
                               const std::optional<std::string>& collection) {
    reply::AliasesReply out;
    for (const auto& [alias, target] : all) {
        if (!collection || target == *collection) out.aliases.emplace_back(alias, target);
    }
    return out;
}

}  // namespace

Result<reply::ReplyBody> World::read(const request::RequestBody& body) const {
    if (const auto* o = std::get_if<request::GetPoints>(&body)) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(o->collection));
        return model::read(*collection, *o);
    }
    if (const auto* o = std::get_if<request::ScrollPoints>(&body)) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(o->collection));
        return model::read(*collection, *o);
    }
    if (const auto* o = std::get_if<request::CountPoints>(&body)) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(o->collection));
        uint64_t count = 0;
        for (const auto& [id, point] : collection->points) count += matches(id, *point, o->filter);
        return reply::ReplyBody(reply::CountReply{count});
    }
    if (const auto* o = std::get_if<request::FacetPoints>(&body)) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(o->collection));
        return facet(*collection, *o);
    }
    if (const auto* o = std::get_if<request::QueryPoints>(&body)) {
        GRAPE_ASSIGN(const ModelCollection* collection, require(o->collection));
        GRAPE_ASSIGN(reply::QueryReply reply, query(*collection, *o));
        return reply::ReplyBody(std::move(reply));
    }
    if (const auto* o = std::get_if<request::QueryBatch>(&body)) {
        reply::QueryBatchReply out;
        for (const request::QueryPoints& each : o->searches) {
            GRAPE_ASSIGN(const ModelCollection* collection, require(each.collection));
            GRAPE_ASSIGN(reply::QueryReply reply, query(*collection, each));
            out.results.push_back(std::move(reply));
        }
        return reply::ReplyBody(std::move(out));
    }
    if (std::holds_alternative<request::GetCollections>(body)) {
        reply::CollectionNames out;
        for (const auto& [name, collection] : collections_) out.names.push_back(name);
        return reply::ReplyBody(std::move(out));
    }
    if (const auto* o = std::get_if<request::CollectionExists>(&body)) {
        return reply::ReplyBody(reply::ExistsReply{find(o->collection) != nullptr});
    }
    if (const auto* o = std::get_if<request::GetAliases>(&body)) {
        if (o->collection) GRAPE_TRY(require(*o->collection).status());
        const auto only = o->collection ? std::optional(resolve(*o->collection)) : std::nullopt;
        return reply::ReplyBody(aliases_of(aliases_, only));
    }
    return Status::make_internal("the model has no answer to this request");
}

}  // namespace grape::model
