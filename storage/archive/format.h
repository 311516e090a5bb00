// The names and the bytes of an archive's objects (docs/formats/archive.md).
//
// A *period* is one state of the store, in sorted *tables*, and the batches that followed it, in
// *changes*. The *head* has the newest period. Replacing it is the only step that changes the
// archive, and gives the next *sequence* number.
//
// Thread-safe: pure functions and plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "storage/blob.h"
#include "storage/crypto/key.h"

namespace grape::storage::archive {

inline constexpr const char *kHeadName = "GRAPE.head", *kDataFolder = "data/",
                            *kPeriodFolder = "periods/";
// Keys that only the state in an archive has. The first is followed by the key of a segment or a
// log, and has its objects. The second is followed by the key of a collection, and has its secret.
inline constexpr std::string_view kObjectsTree = "O", kSecretsTree = "K";

// Stored; values are fixed. They continue those of BlobKind.
enum class Kind : uint8_t { log = 6, table = 7, changes = 8 };

// An immutable object. Objects with the same name have the same bytes.
struct Object {
    uint64_t sequence = 0;  // of the head for which it was first sent
    uint64_t tag = 0;       // a checksum of a file, or else random
    Kind kind = Kind::log;
    uint64_t file_number = 0, size_bytes = 0;

    bool is_blob() const { return kind < Kind::log; }
    BlobIdentity identity() const { return {file_number, size_bytes, tag}; }
    std::string name() const;
    // Sets only the first three members.
    static std::optional<Object> of_name(std::string_view name);
};
// All objects whose names come before this one have a lower sequence number.
std::string first_name_of(uint64_t sequence);
std::string encode_objects(std::span<const Object> objects);
base::Result<std::vector<Object>> decode_objects(std::string_view bytes);

// The state after a commit.
struct Moment {
    uint64_t commit = 0, wall_ms = 0;
};

// What the name of a finished period tells.
struct Outline {
    uint64_t first_sequence = 0, last_sequence = 0, made_ms = 0;
    Moment first, last;
    bool follows_gap = false;  // commits before `first` never reached the archive

    std::string name() const;
    static std::optional<Outline> of_name(std::string_view name);
};

struct TablePlace {
    Object object;
    uint64_t tail_offset = 0;  // opening a database needs all from here on
    uint64_t index_offset = 0;
};

struct Change {
    Object object;
    Moment last;
    uint64_t raw_bytes = 0;
};

struct Period {
    Outline outline;
    uint64_t database_id = 0;        // 0: the archive has no state yet
    std::vector<TablePlace> tables;  // the newest first
    std::vector<Change> changes;     // the oldest first
};

struct Head {
    Period period;
    uint64_t oldest_sequence = 0;  // periods before it have expired
    // The opening of the database that writes, and the last batch that the archive has from it.
    uint64_t session = 0, batch = 0;
    bool needs_state = false;  // the next batch is lost, so a new period must have all keys
    uint64_t keep_ms = 0;      // for a writer that names no time
    uint64_t key_check = 0;    // 0: not encrypted
    std::string sealed_key;    // the key of the store, under the master key
};

// A finished period is stored as a head without its other members.
std::string encode_head(const Head& head);
base::Result<Head> decode_head(std::string_view bytes);
// The head of a cluster's archive only names its writer. Other bytes decode to nothing.
std::string encode_cluster_head(uint64_t cluster_id);
std::optional<uint64_t> decode_cluster_head(std::string_view bytes);

// Compresses, encrypts and checks the blocks of one table, or the one block of a change.
class BlockCodec {
  public:
    // `store_key` is null unless the database is encrypted.
    static base::Result<BlockCodec> of(const Object& object, const crypto::Key* store_key);
    base::Result<std::string> encode(std::string_view raw, uint64_t offset) const;
    base::Result<std::string> decode(std::string_view stored, uint64_t offset) const;

  private:
    std::string name_;
    uint64_t seed_ = 0;
    std::optional<crypto::Key> key_;
};

// One entry of a batch. Without a value, it removes the key.
struct Entry {
    std::string_view key;
    std::optional<std::string_view> value;
};
// Reads WriteBatch::bytes().
base::Status decode_entries(std::string_view bytes, std::vector<Entry>& out);

struct Batch {
    Moment moment;  // commit 0: it ends no commit
    std::string_view entries;
};
void append_batch(std::string& out, const Batch& batch);
base::Result<std::vector<Batch>> decode_batches(std::string_view bytes);

}  // namespace grape::storage::archive
