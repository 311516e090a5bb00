// Collection: the schema of one collection: its named vectors, payload indexes and metadata.
// A changed setting creates a new Collection.
// Immutable, except for its result cache and its notes on expiry.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/snapshot/result_cache.h"
#include "core/index/dense/settings.h"
#include "core/index/vector_file.h"
#include "core/request/messages.h"
#include "core/request/shard_keys.h"
#include "core/request/strict_mode.h"
#include "core/vector/codes/packing.h"
#include "storage/record_codec.h"

namespace grape::engine::snapshot {

// Encodes what the settings of a collection contain besides its vectors and metadata. Returns an
// empty string if there is nothing.
std::string encode_settings(const request::CollectionConfig& config);

class Collection {
  public:
    // The definition of one payload index.
    struct Field {
        uint32_t number = 0;
        payload::JsonPath path;
        request::FieldSchema schema;
        index::field::FieldType type;
    };

    // The searches for which Qdrant has a graph, according to `m` and `payload_m` in `hnsw_config`.
    // Grape has one for all searches, but strict mode refuses the others as Qdrant does.
    enum class GraphScope : uint8_t { all_points, tenants, none };

    // Fails with Code::corrupt if the settings or a payload index cannot be parsed.
    static base::Result<std::shared_ptr<const Collection>> make(storage::CollectionRecord record);

    const storage::CollectionRecord& record() const { return record_; }
    uint32_t number() const { return record_.number; }
    const std::string& name() const { return record_.name; }
    storage::ShardKey shard() const { return {record_.number, 0}; }
    uint32_t vectors() const { return static_cast<uint32_t>(record_.vectors.size()); }
    // `number` is the position of the vector in the record. It changes when a vector with a lower
    // number is created or deleted. Keys and files therefore contain the vector's id.
    const storage::VectorRecord& vector(uint32_t number) const { return record_.vectors[number]; }
    std::optional<uint32_t> number_of_vector(uint32_t id) const;
    std::vector<uint32_t> vector_ids() const;  // by number
    std::optional<uint32_t> find_vector(std::string_view name) const;
    // Returns the number of the named vector. If there is none, fails with Code::invalid; the
    // message starts with `field`, the request field with the name, and lists the existing vectors.
    base::Result<uint32_t> require_vector(std::string_view name, std::string_view field) const;
    // Placement of row files and payload indexes: cold (never memory-mapped) if all vectors are
    // cold, otherwise cached.
    storage::Placement side_placement() const;
    index::VectorShape vector_shape(uint32_t vector) const;
    bool is_small() const { return is_small_; }
    // Whether the setting `small` rounds this vector.
    bool rounds(uint32_t vector) const;
    index::FlatShape flat_shape(uint32_t vector) const;
    index::dense::Settings index_settings(uint32_t vector) const;
    GraphScope graph_scope(uint32_t vector) const { return graphs_[vector].scope; }
    // The recall that searches should reach; 0: the default.
    float recall() const { return recall_; }
    // Whether the vector has the cosine distance, and `stored` is or contains a zero vector.
    bool has_zero_with_cosine(uint32_t number, base::Bytes stored) const;
    // Returns null unless strict mode is enabled.
    const request::StrictMode* strict_mode() const { return strict_mode_.get(); }
    ResultCache* result_cache() const { return result_cache_.get(); }  // may be null
    const request::ShardKeysPtr& shard_keys() const { return shard_keys_; }
    request::CollectionConfig config() const;
    // Ordered by field number.
    const std::vector<Field>& fields() const { return fields_; }
    // Returns the index on exactly this path, or null.
    const Field* find_field(const payload::JsonPath& path) const;
    const Field* field_of_number(uint32_t number) const;
    // The first one with the option `is_tenant`, or null.
    const Field* tenant_field() const;
    // The index of `ttl_field`, or null.
    const Field* ttl_field() const { return ttl_field_; }
    // When the payload that a row got in a version expires.
    struct DueRow {
        uint32_t row = 0;
        uint64_t payload_version = 0;
        int64_t due_us = 0;
    };
    // What requests have found out about that field.
    struct TtlNotes {
        std::atomic<uint64_t> quiet_period{UINT64_MAX};  // see ShardReader::find_expired()
        base::Mutex mutex;
        // Sorted by row; see find_expired_rows(). May be null.
        std::shared_ptr<const std::vector<DueRow>> due_rows GRAPE_GUARDED_BY(mutex);
    };
    TtlNotes& ttl_notes() const { return ttl_notes_; }

  private:
    struct GraphSettings {
        vector::codes::Packing packing = vector::codes::Packing::none;
        GraphScope scope = GraphScope::all_points;
    };

    explicit Collection(storage::CollectionRecord record) : record_(std::move(record)) {}
    base::Status read_settings();

    storage::CollectionRecord record_;
    std::vector<Field> fields_;
    const Field* ttl_field_ = nullptr;
    mutable TtlNotes ttl_notes_;
    std::vector<GraphSettings> graphs_;  // by vector
    float recall_ = 0;
    bool is_small_ = false;
    request::VectorIndex vector_index_ = request::VectorIndex::automatic;
    std::optional<uint64_t> indexing_threshold_kib_;
    std::unique_ptr<const request::StrictMode> strict_mode_;
    std::unique_ptr<ResultCache> result_cache_;
    request::ShardKeysPtr shard_keys_;
};

}  // namespace grape::engine::snapshot
