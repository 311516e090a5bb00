#include "storage/key_format.h"

#include <algorithm>

#include "core/base/bytes.h"

namespace grape::storage {
namespace {

using base::ByteReader;

constexpr size_t kShardPrefixBytes = 9;  // tree (1), collection (4), shard (4)

// Returns a reader positioned after the tree byte. If the key belongs to another tree, the reader
// is in the failed state.
ByteReader reader(std::string_view key, Tree tree) {
    ByteReader in(key);
    if (in.le<char>() != static_cast<char>(tree)) in.fail();
    return in;
}

// Returns `parsed` if reading it has consumed the whole key.
template <typename Parsed>
std::optional<Parsed> if_done(const ByteReader& in, Parsed parsed) {
    return in.done() ? std::optional(parsed) : std::nullopt;
}

// The type of each number decides its width in the key.
template <typename... Numbers>
std::string make_key(Tree tree, Numbers... numbers) {
    std::string key = tree_prefix(tree);
    (base::append_be(key, numbers), ...);
    return key;
}

template <typename... Numbers>
std::string catalogue_key(char kind, Numbers... numbers) {
    return make_key(Tree::catalogue, static_cast<uint8_t>(kind), numbers...);
}

std::optional<uint64_t> parse_number_key(Tree tree, std::string_view key) {
    ByteReader in = reader(key, tree);
    return if_done(in, in.be<uint64_t>());
}

}  // namespace

IndexKind index_kind(uint32_t index) {
    if (index == kRowTableIndex) return IndexKind::rows;
    if (index == kPayloadIndex) return IndexKind::payloads;
    if (index >= kFieldIndexBase) return IndexKind::field;
    return index >= kGraphIndexBase ? IndexKind::graph : IndexKind::vectors;
}

BlobKind blob_kind(uint32_t index) {
    constexpr BlobKind kKinds[] = {BlobKind::vectors, BlobKind::graph, BlobKind::fields,
                                   BlobKind::rows, BlobKind::payloads};
    return kKinds[static_cast<size_t>(index_kind(index))];
}

std::string tree_prefix(Tree tree) {
    return std::string(1, static_cast<char>(tree));
}

std::string shard_prefix(Tree tree, ShardKey shard) {
    return make_key(tree, shard.collection, shard.shard);
}

std::optional<uint32_t> parse_data_collection(std::string_view key) {
    ByteReader in(key);
    const auto tree = static_cast<Tree>(in.le<char>());
    const auto collection = in.be<uint32_t>();
    if (!in.ok() || std::ranges::count(kDataTrees, tree) == 0) return std::nullopt;
    return collection;
}

std::string settings_key() {
    return catalogue_key('s');
}
std::string collection_prefix() {
    return catalogue_key('c');
}
std::string collection_key(uint32_t collection) {
    return catalogue_key('c', collection);
}
std::string deleted_collection_prefix() {
    return catalogue_key('d');
}
std::string deleted_collection_key(uint32_t collection) {
    return catalogue_key('d', collection);
}
std::optional<uint32_t> parse_catalogue_number(std::string_view key) {
    ByteReader in = reader(key, Tree::catalogue);
    in.bytes(1);
    return if_done(in, in.be<uint32_t>());
}
std::string alias_prefix() {
    return catalogue_key('a');
}
std::string alias_key(std::string_view alias) {
    return alias_prefix().append(alias);
}
std::string_view alias_of_key(std::string_view key) {
    return key.substr(2);
}

std::string id_key(ShardKey shard, const payload::PointId& id) {
    std::string key = shard_prefix(Tree::ids, shard);
    id.append_key(key);
    return key;
}
std::string_view id_of_key(std::string_view key) {
    return key.size() < kShardPrefixBytes ? std::string_view() : key.substr(kShardPrefixBytes);
}

std::string point_row_prefix(ShardKey shard, uint32_t row) {
    return make_key(Tree::points, shard.collection, shard.shard, row);
}
std::string point_key(ShardKey shard, uint32_t row, uint64_t version) {
    return make_key(Tree::points, shard.collection, shard.shard, row, version);
}
std::optional<PointKey> parse_point_key(std::string_view key) {
    ByteReader in = reader(key, Tree::points);
    in.bytes(8);
    return if_done(in, PointKey{.row = in.be<uint32_t>(), .version = in.be<uint64_t>()});
}

std::string pending_vector_prefix(ShardKey shard, uint32_t vector) {
    return make_key(Tree::pending, shard.collection, shard.shard, vector);
}
std::string pending_row_prefix(ShardKey shard, uint32_t vector, uint32_t row) {
    return make_key(Tree::pending, shard.collection, shard.shard, vector, row);
}
std::string pending_key(ShardKey shard, uint32_t vector, uint32_t row, uint64_t version) {
    return make_key(Tree::pending, shard.collection, shard.shard, vector, row, version);
}
std::optional<PendingKey> parse_pending_key(std::string_view key) {
    ByteReader in = reader(key, Tree::pending);
    in.bytes(8);
    return if_done(in, PendingKey{.vector = in.be<uint32_t>(),
                                  .row = in.be<uint32_t>(),
                                  .version = in.be<uint64_t>()});
}

std::string segment_key(ShardKey shard, uint32_t index, uint64_t sequence) {
    return make_key(Tree::segments, shard.collection, shard.shard, index, sequence);
}
std::optional<SegmentKey> parse_segment_key(std::string_view key) {
    ByteReader in = reader(key, Tree::segments);
    const ShardKey shard{.collection = in.be<uint32_t>(), .shard = in.be<uint32_t>()};
    return if_done(
        in, SegmentKey{.shard = shard, .index = in.be<uint32_t>(), .sequence = in.be<uint64_t>()});
}

std::string feed_key(ShardKey shard, uint64_t version, uint32_t part) {
    return make_key(Tree::feed, shard.collection, shard.shard, version, part);
}
std::optional<FeedKey> parse_feed_key(std::string_view key) {
    ByteReader in = reader(key, Tree::feed);
    in.bytes(8);
    return if_done(in, FeedKey{.version = in.be<uint64_t>(), .part = in.be<uint32_t>()});
}

std::string shard_key(ShardKey shard) {
    return shard_prefix(Tree::shards, shard);
}
std::optional<ShardKey> parse_shard_key(std::string_view key) {
    ByteReader in = reader(key, Tree::shards);
    return if_done(in, ShardKey{.collection = in.be<uint32_t>(), .shard = in.be<uint32_t>()});
}

std::string commit_key(uint64_t commit) {
    return make_key(Tree::commits, commit);
}
std::optional<uint64_t> parse_commit_key(std::string_view key) {
    return parse_number_key(Tree::commits, key);
}
std::string idempotency_key(std::string_view key) {
    return tree_prefix(Tree::keys).append(key);
}
std::string session_key(uint64_t session) {
    return make_key(Tree::sessions, session);
}
std::optional<uint64_t> parse_session_key(std::string_view key) {
    return parse_number_key(Tree::sessions, key);
}
std::string log_key(uint64_t file_number) {
    return make_key(Tree::logs, file_number);
}
std::optional<uint64_t> parse_log_key(std::string_view key) {
    return parse_number_key(Tree::logs, key);
}
std::string file_key(uint64_t file_number) {
    return make_key(Tree::files, file_number);
}
std::optional<uint64_t> parse_file_key(std::string_view key) {
    return parse_number_key(Tree::files, key);
}
std::string garbage_key() {
    return tree_prefix(Tree::garbage);
}

std::string undo_key() {
    return tree_prefix(Tree::undo);
}

}  // namespace grape::storage
