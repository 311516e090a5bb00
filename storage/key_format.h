// Builds and parses the keys of the key-value store (store.h). The first byte of a key is its tree,
// which says what kind of record the value is. Numbers follow in big-endian order and with a fixed
// width, so keys sort by them, and all keys of a shard within a tree share a prefix. Names and
// point ids come last. docs/formats/keys.md lists the trees.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/payload/point_id.h"
#include "storage/blob.h"

namespace grape::storage {

// The `index` in a segment_key() says what the segment contains. Segments of stored vectors use the
// vector's number in the collection. Graphs, payload field indexes, payload files and row tables
// use these numbers:
inline constexpr uint32_t kGraphIndexBase = 0x4000'0000;  // plus the vector's number
inline constexpr uint32_t kFieldIndexBase = 0x8000'0000;  // plus the field's number
inline constexpr uint32_t kPayloadIndex = 0xFFFF'FFFE;
inline constexpr uint32_t kRowTableIndex = 0xFFFF'FFFF;
enum class IndexKind : uint8_t { vectors, graph, field, rows, payloads };
IndexKind index_kind(uint32_t index);
BlobKind blob_kind(uint32_t index);

enum class Tree : char {
    sessions = 'a',
    catalogue = 'c',
    feed = 'e',
    files = 'f',
    garbage = 'g',
    commits = 'h',
    ids = 'i',
    keys = 'k',
    logs = 'l',
    points = 'p',
    segments = 'r',
    shards = 's',
    pending = 'v',
    undo = 'x',
};

struct ShardKey {
    uint32_t collection = 0;
    uint32_t shard = 0;
    friend auto operator<=>(const ShardKey&, const ShardKey&) = default;
};

std::string tree_prefix(Tree tree);
// The common prefix of a shard's keys. `tree` must be feed, ids, points, pending, segments or
// shards.
std::string shard_prefix(Tree tree, ShardKey shard);

// Returns the collection of a key in one of the large trees: feed, ids, points and pending.
std::optional<uint32_t> parse_data_collection(std::string_view key);
inline constexpr Tree kDataTrees[] = {Tree::feed, Tree::ids, Tree::points, Tree::pending};

std::string settings_key();
std::string collection_prefix();
std::string collection_key(uint32_t collection);
// The key that marks a deleted collection whose other keys have not all been removed yet.
std::string deleted_collection_prefix();
std::string deleted_collection_key(uint32_t collection);
// Extracts the collection number from a collection_key() or deleted_collection_key().
std::optional<uint32_t> parse_catalogue_number(std::string_view key);
std::string alias_prefix();
std::string alias_key(std::string_view alias);
// Extracts the alias from an alias_key().
std::string_view alias_of_key(std::string_view key);

std::string id_key(ShardKey shard, const payload::PointId& id);
// Extracts the encoded point id from an id_key().
std::string_view id_of_key(std::string_view key);

std::string point_row_prefix(ShardKey shard, uint32_t row);
std::string point_key(ShardKey shard, uint32_t row, uint64_t version);
struct PointKey {
    uint32_t row;
    uint64_t version;
};
std::optional<PointKey> parse_point_key(std::string_view key);

std::string pending_vector_prefix(ShardKey shard, uint32_t vector);
std::string pending_row_prefix(ShardKey shard, uint32_t vector, uint32_t row);
std::string pending_key(ShardKey shard, uint32_t vector, uint32_t row, uint64_t version);
struct PendingKey {
    uint32_t vector;
    uint32_t row;
    uint64_t version;
};
std::optional<PendingKey> parse_pending_key(std::string_view key);

std::string segment_key(ShardKey shard, uint32_t index, uint64_t sequence);
struct SegmentKey {
    ShardKey shard;
    uint32_t index;
    uint64_t sequence;
};
std::optional<SegmentKey> parse_segment_key(std::string_view key);

// The key of one part of a commit in the change feed.
std::string feed_key(ShardKey shard, uint64_t version, uint32_t part);
struct FeedKey {
    uint64_t version;
    uint32_t part;
};
std::optional<FeedKey> parse_feed_key(std::string_view key);

// The key of the shard's current version.
std::string shard_key(ShardKey shard);
std::optional<ShardKey> parse_shard_key(std::string_view key);

std::string commit_key(uint64_t commit);
std::optional<uint64_t> parse_commit_key(std::string_view key);
std::string idempotency_key(std::string_view key);
std::string log_key(uint64_t file_number);
std::optional<uint64_t> parse_log_key(std::string_view key);
// The key of the last batch that one opening of an archived database has written.
std::string session_key(uint64_t session);
std::optional<uint64_t> parse_session_key(std::string_view key);
std::string undo_key();
std::string garbage_key();
// The key that marks a file as being written or already replaced. When the database is opened, it
// deletes files with this key, except those that a segment or vector log record refers to.
std::string file_key(uint64_t file_number);
std::optional<uint64_t> parse_file_key(std::string_view key);

}  // namespace grape::storage
