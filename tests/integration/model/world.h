// World: the model of the model test. It holds the expected content of a database as plain maps of
// points, with their payload trees and stored vectors, and applies each request to them.
//
// It has no rows, segments, snapshots, files or commit groups. Requests are implemented
// independently of the engine, in the simplest way. Only building blocks with their own tests are
// shared: vector conversions, scalar distance kernels and the payload encoding. A refused request
// changes nothing. Copies share unchanged data.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/reply/reply.h"
#include "core/request/request.h"

namespace grape::model {

struct ModelPoint {
    uint64_t version = 0;
    base::JsonValue payload = base::JsonValue::make_object();
    // Encoded vectors by name. Those of a multi-vector follow each other. Of a sparse vector, the
    // indices come first, then the values.
    std::map<std::string, std::string> vectors;
};

struct ModelCollection {
    uint64_t born = 0;         // the commit that created it
    uint64_t set = 0;          // last commit of its settings or indexes, even without a change
    uint64_t vectors_set = 0;  // last commit that created or deleted a vector
    uint64_t version = 0;      // number of commits that changed its points
    uint64_t written = 0;      // the last of these commits
    request::CollectionConfig config;
    std::map<payload::PointId, std::shared_ptr<const ModelPoint>> points;
    std::map<std::string, index::field::FieldKind> fields;  // indexed fields by path

    // Returns the settings of a dense vector or multi-vector; null if there is none.
    const request::VectorParams* vector(const std::string& name) const;
    bool has_sparse(const std::string& name) const;
    // The names of all vectors, in the order in which the engine returns them.
    std::vector<std::string> vector_names() const;
};

struct UsedKey {
    std::string key;
    uint64_t commit = 0;
    uint64_t version = 0;  // in the reply
    bool existed = true;
};

class ModelTransaction;

class World {
  public:
    using Collections = std::map<std::string, std::shared_ptr<const ModelCollection>>;

    explicit World(request::Durability durability = request::Durability::full)
        : durability_(durability) {}

    // Applies a write as commit number `commit`, or returns why it is refused.
    base::Result<reply::WriteReply> apply(const request::Request& request, uint64_t commit);
    // Returns the expected reply to a read. Fails for requests whose replies depend on files.
    base::Result<reply::ReplyBody> read(const request::RequestBody& body) const;

    uint64_t commit() const { return commit_; }
    const Collections& collections() const { return collections_; }
    const std::map<std::string, std::string>& aliases() const { return aliases_; }
    // Finds a collection by name or alias; null if there is none.
    const ModelCollection* find(const std::string& name) const;
    // Valid idempotency keys, in order of use.
    const std::vector<UsedKey>& keys() const { return keys_; }
    bool has_key(const std::string& key) const;
    // Advances the time by 25 hours, after which all idempotency keys have expired.
    void pass_a_day() {
        ++days_;
        keys_.clear();
    }
    uint64_t days() const { return days_; }

    // Open transactions (transaction.cc). Copies of the World share them.
    const std::vector<std::shared_ptr<ModelTransaction>>& transactions() const {
        return transactions_;
    }
    ModelTransaction* transaction(uint64_t number) const;  // null if there is none
    World without_transactions() const;
    // Gives the collections the versions that they have in `other`, without changing their points.
    void copy_versions(const World& other);
    void begin_transaction(uint64_t number, uint64_t view);
    void end_transaction(uint64_t number);
    void end_transactions() { transactions_.clear(); }
    // Applies the writes of the transaction as one commit.
    base::Result<reply::WriteReply> commit_transaction(uint64_t number,
                                                       const request::WriteOptions& write,
                                                       uint64_t commit);

  private:
    using Points = std::map<payload::PointId, std::shared_ptr<const ModelPoint>>;

    base::Status check_points(const request::RequestBody& body) const;
    base::Status change(const request::RequestBody& body, reply::WriteReply& reply);
    uint64_t version_of_commit() const;
    std::string resolve(const std::string& name) const;
    base::Result<const ModelCollection*> require(const std::string& name) const;
    ModelCollection& own(const std::string& name);

    base::Status change_one(const request::CreateCollection& o);
    base::Status change_one(const request::UpdateCollection& o);
    base::Status change_one(const request::DeleteCollection& o, reply::WriteReply& reply);
    base::Status change_one(const request::UpdateAliases& o);
    base::Status change_one(const request::CreateVectorName& o);
    base::Status change_one(const request::DeleteVectorName& o, reply::WriteReply& reply);
    base::Status change_one(const request::CreateFieldIndex& o);
    base::Status change_one(const request::DeleteFieldIndex& o, reply::WriteReply& reply);
    base::Status change_points(const request::PointOperation& o);
    base::Status alias_action(const request::CreateAlias& a);
    base::Status alias_action(const request::DeleteAlias& a);
    base::Status alias_action(const request::RenameAlias& a);

    Collections collections_;
    std::map<std::string, std::string> aliases_;
    std::vector<UsedKey> keys_;
    std::vector<std::shared_ptr<ModelTransaction>> transactions_;
    uint64_t commit_ = 0;
    uint64_t next_ = 0;  // number of the commit that is being applied
    uint64_t days_ = 0;
    request::Durability durability_;
};

// Applies one operation to the points of a collection (world_points.cc). If it changes any, they
// and the collection get the given version.
base::Status change_points(ModelCollection& collection, const request::PointOperation& operation,
                           uint64_t version);
// Checks that the operation's vectors fit the collection.
base::Status check_vectors(const ModelCollection& collection,
                           const request::PointOperation& operation);
std::string collection_of(const request::PointOperation& operation);
// Returns the body as a point operation, if it is one.
std::optional<request::PointOperation> as_operation(const request::RequestBody& body);

// Changes of payload trees (world_payload.cc).
using Path = std::vector<payload::JsonPath::Step>;
void merge(base::JsonValue& object, const base::JsonValue& values);
void set_at(base::JsonValue& target, const Path& path, size_t step, const base::JsonValue& values);
void remove_at(base::JsonValue& target, const Path& path, size_t step);

// Filters (world_filter.cc).
bool matches(const payload::PointId& id, const ModelPoint& point, const request::FilterPtr& filter);
base::Result<reply::ReplyBody> facet(const ModelCollection& collection,
                                     const request::FacetPoints& request);
// One entry per value of each matching point, in the requested order.
using Ordered = std::vector<std::pair<request::OrderValue, payload::PointId>>;
base::Result<Ordered> ordered(const ModelCollection& collection,
                              const request::ScrollPoints& request);

// Replies to reads (world_reads.cc).
base::Result<reply::ReplyBody> read(const ModelCollection& collection,
                                    const request::GetPoints& request);
base::Result<reply::ReplyBody> read(const ModelCollection& collection,
                                    const request::ScrollPoints& request);
base::Result<reply::QueryReply> query(const ModelCollection& collection,
                                      const request::QueryPoints& request);
std::vector<float> floats_of(const request::VectorData& data);  // of all vectors
struct Scored {
    payload::PointId id;
    float score = 0;
};
// Returns the scores of all points that have the vector, best first.
std::vector<Scored> ranking(const ModelCollection& collection, const request::VectorParams& vector,
                            const std::vector<float>& query);

}  // namespace grape::model
