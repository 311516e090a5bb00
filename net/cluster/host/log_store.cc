#include "net/cluster/host/log_store.h"

#include <algorithm>
#include <utility>

#include "net/cluster/codec.h"
#include "net/cluster/commands.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/directory_lock.h"
#include "storage/stores/leveldb_store.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

namespace {

constexpr std::string_view kNodeKey = "N", kCatalogueKey = "C", kHeaderPrefix = "H",
                           kEntryPrefix = "E";
// The store limits the sizes of values and batches.
constexpr size_t kEntryPartBytes = 4u << 20, kStoreBatchBytes = 4u << 20;

std::string replica_key(std::string_view prefix, ReplicaId replica) {
    std::string key(prefix);
    base::append_be(key, replica);
    return key;
}

std::string entry_key(ReplicaId replica, uint64_t index, uint8_t part) {
    std::string key = replica_key(kEntryPrefix, replica);
    base::append_be(key, index);
    base::append_be(key, part);
    return key;
}

ReplicaId replica_of_key(std::string_view key) {
    return base::ByteReader(key.substr(1)).be<ReplicaId>();
}

}  // namespace

Result<std::unique_ptr<LogStore>> LogStore::open(const base::Path& path, const base::Logger& logger,
                                                 std::string_view key, uint64_t buffer_bytes) {
    auto out = std::make_unique<LogStore>();
    GRAPE_ASSIGN(const base::Path directory, storage::directory::bind_directory(path, true));
    GRAPE_ASSIGN(out->lock_, storage::directory::lock_directory(directory));
    GRAPE_ASSIGN(storage::directory::Identity identity,
                 storage::directory::read_identity(directory));
    storage::stores::StoreOptions options;
    GRAPE_ASSIGN(options.keys, storage::directory::open_keys(directory, identity, key));
    GRAPE_ASSIGN(options.directory, storage::directory::bind_folder(directory / "store"));
    options.database_id = out->key_ = identity.database_id;
    options.must_exist = identity.has_store;
    options.write_buffer_bytes = buffer_bytes;
    options.block_cache_bytes = 1u << 20;
    options.logger = logger;
    GRAPE_ASSIGN(storage::stores::OpenedStore opened, storage::stores::open_leveldb_store(options));
    if (!std::exchange(identity.has_store, true))
        GRAPE_TRY(storage::directory::write_identity(directory, identity));
    out->store_ = std::move(opened.store);
    return out;
}

Result<StoredNode> LogStore::load() {
    StoredNode out;
    GRAPE_ASSIGN(const std::optional<std::string> id, store_->get(kNodeKey));
    if (!id) return out;
    GRAPE_ASSIGN(out.id, decode<NodeId>(*id));
    GRAPE_ASSIGN(const std::optional<std::string> catalogue, store_->get(kCatalogueKey));
    GRAPE_ASSIGN(out.catalogue, decode_catalogue(catalogue.value_or("")));
    GRAPE_TRY(
        storage::scan(*store_, kHeaderPrefix, [&](std::string_view key, std::string_view value) {
            GRAPE_ASSIGN(out.logs[replica_of_key(key)].header, decode<raft::Header>(value));
            return Status();
        }));
    // A crash may have left the entries of a deleted replica, or some before a snapshot.
    GRAPE_TRY(storage::remove_keys(*store_, kEntryPrefix, [&out](std::string_view key) {
        const auto log = out.logs.find(replica_of_key(key));
        return log == out.logs.end() ||
               key < entry_key(log->first, log->second.header.snapshot.index + 1, 0);
    }));
    for (auto& [replica, log] : out.logs) GRAPE_TRY(load_entries(replica, log));
    // After a crash of the process alone, the last writes are visible but may not be durable.
    GRAPE_TRY(store_->sync());
    return out;
}

Status LogStore::load_entries(ReplicaId replica, raft::StoredLog& log) {
    const auto keys = store_->iterate(replica_key(kEntryPrefix, replica));
    for (uint64_t index = log.header.snapshot.index + 1; keys->valid(); ++index) {
        std::string bytes;
        uint8_t parts = 0;
        for (; keys->valid() && keys->key() == entry_key(replica, index, parts);
             keys->next(), ++parts)
            bytes += keys->value();
        if (parts == 0)
            return Status::make_corrupt("the log of replica ", replica, " lacks entry ", index);
        if (parts > 1) parts_[{replica, index}] = parts;
        GRAPE_ASSIGN(log.entries.emplace_back(), decode<raft::Entry>(bytes));
    }
    return keys->status();
}

Status LogStore::become_member(NodeId id, const Catalogue& catalogue) {
    storage::WriteBatch out;
    out.put(kNodeKey, encode(id));
    out.put(kCatalogueKey, encode_catalogue(catalogue));
    return store_->write(out, storage::Sync::yes);
}

// A large batch takes several writes. A crash between them is harmless, because the catalogue and
// the deletions come first: a replica that is missing then has not sent any message yet.
Status LogStore::write(std::span<const Batch> batches) {
    storage::WriteBatch out;
    for (const Batch& batch : batches) {
        GRAPE_TRY(make_room(out));
        if (batch.catalogue != nullptr) out.put(kCatalogueKey, encode_catalogue(*batch.catalogue));
        for (const ReplicaId each : batch.dropped) out.remove(replica_key(kHeaderPrefix, each));
        for (const auto& [replica, change] : batch.changes) {
            if (std::ranges::count(batch.dropped, replica.id) != 0) continue;
            GRAPE_TRY(make_room(out));
            GRAPE_TRY(add(replica.id, change, out));
        }
    }
    GRAPE_TRY(out.empty() ? store_->sync() : store_->write(out, storage::Sync::yes));
    for (const Batch& batch : batches) {
        for (const ReplicaId each : batch.dropped) GRAPE_TRY(remove_entries(each));
    }
    return {};
}

Result<std::map<ReplicaId, uint64_t>> LogStore::first_indexes() const {
    std::map<ReplicaId, uint64_t> out;
    const auto keys = store_->iterate(kEntryPrefix);
    while (keys->valid()) {
        base::ByteReader key(keys->key().substr(kEntryPrefix.size()));
        const auto replica = key.be<ReplicaId>();
        out[replica] = key.be<uint64_t>();
        keys->seek(replica_key(kEntryPrefix, replica + 1));
    }
    GRAPE_TRY(keys->status());
    return out;
}

Status LogStore::compact() const {
    GRAPE_TRY(store_->settle());
    for (std::optional<std::string> next = ""; next;) {
        GRAPE_ASSIGN(next, store_->compact(*next, "", 0));
    }
    return {};
}

Status LogStore::make_room(storage::WriteBatch& out) {
    if (out.size_bytes() < kStoreBatchBytes) return {};
    return store_->write(std::exchange(out, {}), storage::Sync::no);
}

void LogStore::erase(ReplicaId replica, uint64_t index, storage::WriteBatch& out) {
    const auto large = parts_.extract({replica, index});
    for (uint8_t part = 0; part < (large.empty() ? 1 : large.mapped()); ++part)
        out.remove(entry_key(replica, index, part));
}

// A snapshot may replace more entries than one write can delete. So these are deleted after its
// header, and load() finishes that after a crash. The rest of the change is atomic.
Status LogStore::add(ReplicaId replica, const raft::LogChange& change, storage::WriteBatch& out) {
    const uint64_t kept_begin = change.header ? change.header->snapshot.index + 1 : 0;
    for (uint64_t each = std::max(change.erase_begin, kept_begin); each < change.erase_end; ++each)
        erase(replica, each, out);
    if (change.header) out.put(replica_key(kHeaderPrefix, replica), encode(*change.header));
    uint64_t index = change.first_index;
    for (const raft::Entry& each : change.entries) {
        const std::string bytes = encode(each);
        uint8_t parts = 0;
        for (size_t at = 0; at < bytes.size(); at += kEntryPartBytes)
            out.put(entry_key(replica, index, parts++),
                    std::string_view(bytes).substr(at, kEntryPartBytes));
        if (parts > 1) parts_[{replica, index}] = parts;
        ++index;
    }
    for (index = change.erase_begin; index < std::min(kept_begin, change.erase_end); ++index) {
        GRAPE_TRY(make_room(out));
        erase(replica, index, out);
    }
    return {};
}

Status LogStore::remove_entries(ReplicaId replica) {
    parts_.erase(parts_.lower_bound({replica, 0}), parts_.lower_bound({replica + 1, 0}));
    return storage::remove_keys(*store_, replica_key(kEntryPrefix, replica),
                                [](std::string_view) { return true; });
}

}  // namespace grape::net::cluster::host
