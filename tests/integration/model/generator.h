// Generates the operations of the model test. An operation depends only on the seed, its number and
// the state of the model.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "tests/integration/model/random.h"
#include "tests/integration/model/transaction.h"

namespace grape::model {

// Kinds of operations with their relative frequencies.
#define GRAPE_MODEL_KINDS(X)      \
    X(create_collection, 6)       \
    X(update_collection, 6)       \
    X(delete_collection, 3)       \
    X(create_alias, 6)            \
    X(rename_alias, 4)            \
    X(delete_alias, 4)            \
    X(create_vector_name, 12)     \
    X(delete_vector_name, 8)      \
    X(upsert_list, 120)           \
    X(upsert_batch, 60)           \
    X(upsert_insert_only, 25)     \
    X(upsert_update_only, 25)     \
    X(upsert_if_version, 25)      \
    X(upsert_large, 8)            \
    X(delete_points, 60)          \
    X(delete_if_version, 15)      \
    X(delete_large, 4)            \
    X(set_payload, 30)            \
    X(set_payload_key, 30)        \
    X(overwrite_payload, 20)      \
    X(delete_payload, 25)         \
    X(clear_payload, 15)          \
    X(delete_filter, 6)           \
    X(set_payload_filter, 20)     \
    X(create_index, 14)           \
    X(delete_index, 5)            \
    X(update_vectors, 50)         \
    X(delete_vectors, 30)         \
    X(batch_update, 60)           \
    X(repeated_key, 20)           \
    X(rejected, 50)               \
    X(begin_transaction, 30)      \
    X(write_inside, 90)           \
    X(read_inside, 70)            \
    X(set_savepoint, 16)          \
    X(roll_back_to_savepoint, 10) \
    X(commit_transaction, 40)     \
    X(rollback_transaction, 5)    \
    X(get_points, 60)             \
    X(scroll_points, 40)          \
    X(count_points, 25)           \
    X(query_vector, 80)           \
    X(query_id, 40)               \
    X(query_batch, 25)            \
    X(count_filter, 50)           \
    X(scroll_filter, 40)          \
    X(query_filter, 50)           \
    X(facet, 20)                  \
    X(scroll_ordered, 25)         \
    X(collection_exists, 8)       \
    X(get_collections, 6)         \
    X(get_collection, 10)         \
    X(get_aliases, 8)             \
    X(database_info, 6)           \
    X(flush, 6)                   \
    X(optimize, 4)                \
    X(pause_background, 3)        \
    X(resume_background, 5)       \
    X(verify, 2)                  \
    X(check_everything, 4)        \
    X(pass_a_day, 3)

enum class Kind : uint8_t {
#define GRAPE_MODEL_ENUM(name, weight) name,
    GRAPE_MODEL_KINDS(GRAPE_MODEL_ENUM)
#undef GRAPE_MODEL_ENUM
        count
};
constexpr size_t kKinds = static_cast<size_t>(Kind::count);
const char* kind_name(Kind kind);

struct Operation {
    Kind kind = Kind::count;
    request::Request request;
    uint64_t transaction = 0;  // model number of its transaction; 0: none
    // If not empty, the request is sent as this JSON message with these blobs.
    std::string json;
    std::vector<request::RequestBlob> blobs;
    std::vector<std::shared_ptr<std::vector<float>>> blob_data;
};

// Generates operation `number`. `names` is the prefix of new collection names.
Operation generate(const World& world, uint64_t seed, uint64_t number, const std::string& names);

// Whether the operation begins, uses or ends a transaction.
constexpr bool is_of_transaction(Kind kind) {
    return kind >= Kind::begin_transaction && kind <= Kind::rollback_transaction;
}

// The declarations below are shared by generator.cc and generate_*.cc.

const ModelTransaction& some_transaction(const World& world, Random& random);
// Fills in the request of `out`, whose kind is already set, for the transaction.
void generate_inside(const ModelTransaction& transaction, Random& random, Operation& out);

class Generator {
  public:
    Generator(const World& world, Random& random, std::string names)
        : world_(world), random_(random), names_(std::move(names)) {}

    void make(Kind kind, Operation& out);
    request::RequestBody refused_write();

  private:
    // generate_catalogue.cc
    request::Request create_collection();
    request::Request update_collection();
    request::Request alias(Kind kind);
    request::CreateVectorName create_vector_name();
    request::DeleteVectorName delete_vector_name();
    request::VectorParams vector_params(const std::string& name);
    std::string new_name(bool alias);
    std::string any_collection();  // a name or an alias, sometimes unknown
    std::string some_alias();
    // generate_points.cc
    request::UpsertPoints upsert(const std::string& name, size_t points, bool all_vectors);
    request::UpsertPoints conditional_upsert(const std::string& name);
    void upsert_batch(Operation& out);
    request::UpdateVectors update_vectors(const std::string& name);
    request::DeleteVectors delete_vectors(const std::string& name);
    request::PointSelection selection(const std::string& name, size_t size, bool must_exist);
    request::PointOperation point_operation(Kind kind, const std::string& name);
    request::BatchUpdate batch();
    request::Request any_write();
    payload::PointId id(const std::string& name);
    payload::PointId present_id(const std::string& name);
    std::vector<request::NamedVector> vectors(const ModelCollection& collection, bool all);
    request::VectorData vector(const request::VectorParams& params);
    std::vector<float> numbers(const request::VectorParams& params);
    request::SparseData sparse();
    const request::VectorParams& dense(const ModelCollection& collection);
    // generate_payload.cc
    base::JsonValue payload_object(int depth);
    base::JsonValue payload_value(int depth);
    std::string key();
    payload::JsonPath path();
    // generate_reads.cc
    request::WithPayload with_payload();
    request::WithVectors with_vectors(const std::string& name);
    request::QueryPoints query(const std::string& name, bool by_id);
    request::RequestBody read(Kind kind);
    // generate_filters.cc
    payload::JsonPath field();
    payload::JsonPath indexed_field(const std::string& name);
    base::JsonValue known_value(const std::string& name, const payload::JsonPath& at);
    query::MatchScalar scalar(const std::string& name, const payload::JsonPath& at);
    query::Condition condition(const std::string& name, int depth, bool nested);
    request::FilterPtr filter(const std::string& name, int depth, bool nested);
    request::PointSelection filtered_selection(const std::string& name);
    request::RequestBody field_index(Kind kind);
    request::RequestBody filtered_read(Kind kind);
    // generate_rejected.cc
    request::RequestBody rejected();
    request::UpsertPoints bad_upsert(const std::string& name);

    const ModelCollection* collection(const std::string& name) const { return world_.find(name); }

    const World& world_;
    Random& random_;
    const std::string names_;
};

}  // namespace grape::model
