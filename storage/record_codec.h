// The records in the store as plain structs, and their encoding. Large records are FlatBuffers
// (schema/record.fbs); small ones, such as ids, settings and log positions, have fixed layouts. See
// docs/formats/records.md.
//
// Decoders validate their input and return Code::corrupt if it is malformed.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/vector/datatype.h"
#include "storage/blob.h"
#include "storage/key_format.h"
#include "storage/segment_record.h"
#include "storage/vector_log.h"

namespace grape::storage {

struct VectorRecord {
    uint32_t id = 0;  // identifies the vector in keys and files; never reused in the collection
    std::string name;
    uint32_t size = 0;  // number of dimensions; 0 for a sparse vector
    vector::Distance distance = vector::Distance::cosine;
    vector::Datatype datatype = vector::Datatype::f32;
    Placement placement = Placement::cached;
    vector::VectorKind kind = vector::VectorKind::dense;
    bool idf = false;             // sparse only: scores are weighted by inverse document frequency
    std::string model;            // the embedding model that computes the vectors; empty: none
    std::string quantization;     // quantization_config, an encoded payload; empty: none
    std::string qdrant_settings;  // kept for Qdrant's REST API, an encoded payload; empty: none
};
// A payload index.
struct FieldRecord {
    uint32_t number = 0;
    std::string path;
    uint8_t kind = 0;    // an index::FieldKind
    std::string schema;  // the index settings that the user gave, as an encoded payload
    bool automatic = false;
};
struct CollectionRecord {
    uint32_t number = 0;
    std::string name;
    uint64_t created_commit = 0;
    std::vector<VectorRecord> vectors;
    std::string metadata;  // an encoded payload
    std::string settings;  // an encoded payload, or empty
    std::vector<FieldRecord> fields;
    uint32_t next_field = 0;
    uint32_t next_vector_id = 0;
    // The version in which a vector was last deleted, which changed all points; 0: never.
    uint64_t vector_deleted_version = 0;
    std::string ttl_field;  // payload field with the time at which a point expires; empty: none
    uint32_t change_feed_commits = 0;  // number of commits that the change feed keeps; 0: no feed
    // How long after its time in UTC a time without a zone expires. Missing if there is no
    // `ttl_field`, or if version 0.5 or earlier has set it.
    std::optional<uint16_t> zone_lag_minutes;
    bool keeps_spellings = false;  // new points keep the spelling of a UUID
};
// Each commit that changes points of a shard creates the shard's next version. Databases that
// applied the same changes to a shard have the same hash for each version.
struct ShardVersion {
    uint64_t number = 0;        // 0: the shard was never changed
    uint64_t history_hash = 0;  // covers this change and all earlier ones (docs/formats/records.md)
    friend bool operator==(const ShardVersion&, const ShardVersion&) = default;
};
struct ShardChange {
    ShardKey shard;
    ShardVersion version;  // created by this change
    // The rest is local: another database can use other rows for the same points.
    std::vector<uint32_t> inserted;  // new points
    std::vector<uint32_t> put;       // existing points with a new key in the tree `points`
    std::vector<uint32_t> vectors;   // existing points that gained or lost a vector
    std::vector<uint32_t> deleted;
    uint32_t log_vectors = 0;

    uint64_t rows() const { return inserted.size() + put.size() + vectors.size() + deleted.size(); }
};
struct CommitRecord {
    uint64_t number = 0;
    uint64_t previous = 0;
    uint64_t wall_ms = 0;
    std::vector<ShardChange> changes;
    std::string idempotency_key;
    uint64_t log_file = 0, log_length = 0;
};

std::string encode(const CollectionRecord& record);
std::string encode(const SegmentRecord& record);
std::string encode(const CommitRecord& record);
base::Result<CollectionRecord> decode_collection(std::string_view bytes);
base::Result<SegmentRecord> decode_segment(std::string_view bytes);
base::Result<CommitRecord> decode_commit(std::string_view bytes);

// A row that was assigned to a point id, and the version of the shard in which this happened. An id
// has several entries if its point was deleted and inserted again: the newest entry comes first,
// and garbage collection removes those of deleted points.
struct IdEntry {
    uint32_t row = 0;
    uint64_t created_version = 0;
};
std::string encode_id_entries(const std::vector<IdEntry>& entries);
base::Result<std::vector<IdEntry>> decode_id_entries(std::string_view bytes);

std::string encode_point(std::string_view id_key_part, std::string_view payload);
struct PointValue {
    std::string_view id;  // encoded as in id_key()
    std::string_view payload;
    // Whether the payload is in a payload file instead.
    bool is_moved() const { return payload.empty(); }
};
base::Result<PointValue> decode_point(std::string_view bytes);

struct Settings {
    uint32_t next_collection = 1;
};
std::string encode(const Settings& settings);
base::Result<Settings> decode_settings(std::string_view bytes);

struct KeyUse {
    static constexpr uint64_t kNothingDeleted = UINT64_MAX;  // instead of a version
    uint64_t commit = 0;
    uint64_t version = 0;  // of the changed points; 0 if they are not all in one shard
    uint64_t expires_wall_ms = 0;
};
std::string encode(const KeyUse& use);
base::Result<KeyUse> decode_key_use(std::string_view bytes);

std::string encode(const ShardVersion& version);
base::Result<ShardVersion> decode_shard_version(std::string_view bytes);

std::string encode(const LogPosition& position);
base::Result<LogPosition> decode_log_position(uint64_t file_number, std::string_view bytes);

// A part of a commit in the change feed. Each part except the last has `kChangesMax` changes.
struct FeedPart {
    static constexpr size_t kChangesMax = 1024;
    struct Change {
        payload::PointId id;
        bool is_deleted = false;
    };
    uint64_t commit = 0;
    bool is_last = false;
    bool vector_deleted = false;  // the commit deleted a named vector from all points
    std::vector<Change> changes;
};
std::string encode(const FeedPart& part);
base::Result<FeedPart> decode_feed_part(std::string_view bytes);

// Identifies a commit that is too large for one write batch, and the shards it changes. The first
// of its batches adds this record to the store, and the last one removes it. If the process crashes
// in between, the next open of the database undoes the commit.
struct UndoRecord {
    struct Shard {
        ShardKey shard;
        uint64_t version = 0;  // that the commit was to create
    };
    uint64_t commit = 0;
    std::vector<Shard> shards;
};
std::string encode(const UndoRecord& undo);
base::Result<UndoRecord> decode_undo_record(std::string_view bytes);

}  // namespace grape::storage
