// The names and the bytes of an archive's objects (docs/formats/archive.md).
//
// A *period* is one state of the store, in sorted *tables*, and the batches that followed it, in
// *changes*. The *head* has the newest period. Replacing it is the only step that changes the
// archive, and gives the next *sequence* number.
//
// Thread-safe: pure functions and plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "storage/archive/lifetime.h"
#include "storage/blob.h"
#include "storage/crypto/key.h"

namespace grape::storage::archive {

inline constexpr const char *kHeadName = "GRAPE.head", *kDataFolder = "data/",
                            *kPeriodFolder = "periods/";
// The head of the single database from which a cluster has grown.
inline constexpr const char* kFormerHeadName = "GRAPE.former";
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

// What the name of a finished period tells. Its times are those of one setting of the writer's
// clock: if the clock jumps, or the database was closed for a while, a new period begins.
struct Outline {
    uint64_t first_sequence = 0, last_sequence = 0;
    uint64_t made_ms = 0;  // when it began anew, or else when the period before ended
    Moment first, last;
    bool follows_gap = false;     // commits before `first` may never have reached the archive
    bool begins_anew = false;     // its first state was not made from the period before
    bool follows_behind = false;  // the jump before it may be the correction of a clock
    uint64_t run_ms = 0;          // Lifetime::run_ms when it began
    uint64_t until_ms = 0;        // no commit followed `last` up to this time; 0: not known

    uint64_t end_ms() const { return std::max(last.wall_ms, until_ms); }
    // Whether nothing is missing between `before` and this period.
    bool continues(const Outline& before) const {
        return !follows_gap && first_sequence == before.last_sequence + 1;
    }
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

// What follows the period of a head. Stored; values are fixed.
enum class Next : uint8_t {
    batch = 0,
    state = 1,  // the next batch is lost, so a new period must have all keys
    // The same, for a database that has taken the archive over.
    other_state = 2,
    other_state_after_gap = 3,  // the old writer may have had further commits
};

struct Head {
    Period period;
    uint64_t oldest_sequence = 0;  // periods before it have expired
    // The opening of the database that writes, and the last batch that the archive has from it.
    uint64_t session = 0, batch = 0;
    Next next = Next::batch;
    uint64_t keep_ms = 0;         // for a writer that names no time
    uint64_t key_check = 0;       // 0: not encrypted
    std::string sealed_key;       // the key of the store, under the master key
    bool is_closed = false;       // the writer has sent all its commits, and makes no more
    uint64_t audit_sequence = 0;  // the periods from here on are checked next
    uint64_t taken_ms = 0;        // when `next` became another database's state
    uint64_t interval_ms = 0;     // for which the writer lets a commit wait
    uint64_t set_back_ms =
        0;  // by how much the times of the periods have gone back, and not forward again
    Lifetime lifetime;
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
// Visits the entries of all batches in the bytes of an object of the kind `changes`.
base::Status visit_change(const Object& object, std::string_view stored,
                          const crypto::Key* store_key,
                          const std::function<base::Status(const Entry&)>& visit);

}  // namespace grape::storage::archive
