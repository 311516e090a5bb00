#include "core/engine/backup/backup.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "core/base/random.h"
#include "core/engine/backup/batch_writer.h"
#include "core/engine/backup/shard_copy.h"
#include "storage/blobs/blob_disk.h"
#include "storage/blobs/blob_store.h"
#include "storage/directory/directory.h"
#include "storage/stores/leveldb_store.h"
#include "storage/vlog/log.h"

namespace grape::engine::backup {

using base::Result;
using base::Status;

namespace {

std::shared_ptr<const snapshot::ShardState> part_of(
    const snapshot::ShardState& whole, const std::function<bool(const payload::PointId&)>& keeps) {
    auto part = std::make_shared<snapshot::ShardState>(whole);
    part->row_sets.clear();
    const uint64_t writer = base::next_writer();
    for (uint32_t row = 0; row < whole.rows.high(); ++row) {
        if (whole.rows.alive(row) && !keeps(whole.rows.id(row))) part->remove(row, writer);
    }
    return part;
}

class Backup {
  public:
    Backup(const snapshot::Services& source, std::shared_ptr<const snapshot::Snapshot> snapshot,
           const BackupOptions& options)
        : source_(source),
          directory_(source.directory),
          options_(options),
          snapshot_(std::move(snapshot)) {}

    Status run();

  private:
    struct Chosen {
        std::shared_ptr<const snapshot::Collection> collection;
        std::shared_ptr<const snapshot::ShardState> shard;

        bool has_feed() const { return collection->record().change_feed_commits != 0; }
    };
    bool can_link() const { return !directory_.empty() && options_.key.empty(); }
    Status choose_collections();
    Status write_keys();
    Status open_copy(uint64_t database_id, snapshot::Services& copy) const;
    Status write(uint64_t database_id);
    Status fill(snapshot::Services& copy);
    Status write_catalogue(BatchWriter& out) const;
    Status copy_idempotency_keys(BatchWriter& out) const;
    Status copy_feed(const Chosen& chosen, BatchWriter& out) const;
    Status report(uint64_t points);

    const snapshot::Services& source_;
    const base::Path& directory_;
    BackupOptions options_;  // run() binds the path
    // While it is in use, nothing that the copy needs is deleted.
    const std::shared_ptr<const snapshot::Snapshot> snapshot_;
    std::vector<Chosen> chosen_;
    std::shared_ptr<storage::crypto::Keyring> keys_;  // of the copy
    uint64_t points_done_ = 0, points_ = 0;
};

Status Backup::run() {
    if (!directory_.empty() && storage::directory::is_inside(options_.path, directory_)) {
        return Status::make_invalid("path: ", options_.path, " is inside the database");
    }
    GRAPE_TRY(choose_collections());
    uint64_t id = 0;
    if (!can_link()) {
        GRAPE_ASSIGN(id, base::random_id());
    } else {
        // The checksums of linked files contain the id of the source, so the copy must keep it.
        GRAPE_ASSIGN(const storage::directory::Identity identity,
                     storage::directory::read_identity(directory_));
        id = identity.database_id;
    }
    if (!directory_.empty()) options_.path = options_.path.for_copy_of(directory_);
    GRAPE_ASSIGN(const std::unique_ptr<storage::directory::NewDirectory> made,
                 storage::directory::NewDirectory::create(options_.path, options_.faults));
    options_.path = made->path();
    GRAPE_TRY(write_keys());
    GRAPE_TRY(write(id));
    const bool has_feeds = std::ranges::any_of(chosen_, std::mem_fn(&Chosen::has_feed));
    return made->complete({id, true, has_feeds, keys_ != nullptr, source_.needs_version_0_4,
                           source_.has_payload_files, source_.needs_version_0_6});
}

Status Backup::write_keys() {
    std::set<uint32_t> numbers;
    for (const Chosen& each : chosen_) numbers.insert(each.collection->number());
    if (!options_.key.empty()) {
        GRAPE_ASSIGN(keys_, storage::crypto::Keyring::create(options_.path, options_.key));
    } else if (source_.keys != nullptr) {
        GRAPE_ASSIGN(keys_, source_.keys->copy(options_.path, numbers));
    }
    const Status saved = keys_ == nullptr ? Status() : keys_->add(numbers);
    return saved.code() == base::Code::unknown_outcome ? Status::make_io(saved.message()) : saved;
}

Status Backup::choose_collections() {
    Status outcome;
    const auto choose = [&](const snapshot::CollectionState& state) -> Status {
        GRAPE_ASSIGN(std::shared_ptr<const snapshot::ShardState> shard, state.shard->get());
        if (options_.keeps) shard = part_of(*shard, options_.keeps);
        points_ += shard->rows.live();
        chosen_.push_back({state.collection, std::move(shard)});
        return {};
    };
    if (!options_.collection.empty()) {
        GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot_->find(options_.collection));
        return choose(*found);
    }
    snapshot_->state().for_each([&](const snapshot::CollectionState& state) {
        const bool is_staging = state.collection->name() == snapshot::kStagingName;
        if (outcome.ok() && !is_staging) outcome = choose(state);
    });
    return outcome;
}

Status Backup::open_copy(uint64_t database_id, snapshot::Services& copy) const {
    copy.sizes = source_.sizes;
    copy.clock = source_.clock;
    copy.logger = source_.logger;
    copy.pinned_memory.set_bytes_max(0);  // opens all files of the copy as cached
    storage::stores::StoreOptions store;
    store.directory = options_.path / "store";
    if (options_.has_reserve) store.reserve = storage::directory::reserve_of(options_.path);
    store.database_id = database_id;
    store.keys = keys_;
    store.logger = source_.logger;
    GRAPE_ASSIGN(storage::stores::OpenedStore opened,
                 storage::stores::open_leveldb_store(store, options_.faults));
    copy.store = std::move(opened.store);
    storage::blobs::DiskBlobOptions blobs;
    blobs.directory = options_.path / "files";
    blobs.database_id = database_id;
    blobs.keys = keys_;
    blobs.faults = options_.faults;
    copy.blobs = storage::blobs::make_disk_blob_store(blobs);
    copy.files = std::make_unique<snapshot::FileTable>(copy.blobs, copy.pinned_memory);
    // The copy needs no vector log, but its commit queue does.
    copy.log = storage::vlog::make_memory_vector_log(copy.sizes.log_file_bytes,
                                                     [&copy] { return copy.next_file_number(); });
    copy.last_file_number = source_.last_file_number.load();  // linked files keep their numbers
    return {};
}

Status Backup::write(uint64_t database_id) {
    // On the stack, TSan would take its mutexes for earlier ones at the same addresses.
    const auto services = std::make_unique<snapshot::Services>();
    snapshot::Services& copy = *services;
    GRAPE_TRY(open_copy(database_id, copy));
    const Status filled = fill(copy);
    // After a failed write to the store, later errors only say that it is read-only.
    GRAPE_TRY(copy.store->health());
    return filled;
}

Status Backup::fill(snapshot::Services& copy) {
    // A new link would change the attributes of a file.
    const bool links = can_link() && !source_.is_read_only();
    const ShardCopy shard_copy{source_,
                               links ? directory_ / "files" : base::Path(),
                               copy,
                               options_.path / "files",
                               snapshot_->commit(),
                               options_.faults,
                               [this](uint64_t points) { return report(points); },
                               options_.keeps_deleted_data};
    for (const Chosen& each : chosen_) {
        GRAPE_TRY(copy_shard(shard_copy, each.collection, *each.shard));
    }
    BatchWriter out(*copy.store);
    GRAPE_TRY(write_catalogue(out));
    GRAPE_TRY(copy_idempotency_keys(out));
    for (const Chosen& each : chosen_) GRAPE_TRY(copy_feed(each, out));
    GRAPE_TRY(out.flush());
    GRAPE_TRY(copy.store->sync());
    return copy.store->settle();
}

// Also writes the record of the last commit, with which the commits of the copy continue. Its
// changes are left out: they are complete, and the copy has no garbage.
Status Backup::write_catalogue(BatchWriter& out) const {
    const snapshot::DatabaseState& state = snapshot_->state();
    GRAPE_TRY(out.put(storage::settings_key(),
                      storage::encode(storage::Settings{state.next_collection})));
    if (state.commit != 0) {
        storage::CommitRecord record;
        record.number = state.commit;
        record.wall_ms = source_.clock->wall_ms();
        GRAPE_TRY(out.put(storage::commit_key(record.number), storage::encode(record)));
    }
    for (const Chosen& each : chosen_) {
        const uint32_t number = each.collection->number();
        GRAPE_TRY(
            out.put(storage::collection_key(number), storage::encode(each.collection->record())));
        std::string value;
        base::append_le(value, number);
        Status written;
        state.names.for_each_alias(number, [&](const snapshot::NameTable::Entry& alias) {
            if (written.ok()) written = out.put(storage::alias_key(alias.name), value);
        });
        GRAPE_TRY(written);
    }
    return {};
}

// Copies the idempotency keys, so that the copy also recognises repeated requests.
Status Backup::copy_idempotency_keys(BatchWriter& out) const {
    return storage::scan(
        *source_.store, storage::tree_prefix(storage::Tree::keys),
        [&](std::string_view key, std::string_view value) -> Status {
            GRAPE_ASSIGN(const storage::KeyUse use, storage::decode_key_use(value));
            return use.commit <= snapshot_->commit() ? out.put(key, value) : Status();
        });
}

// Commits during the backup may have deleted the oldest keys, so the copy can keep fewer commits.
Status Backup::copy_feed(const Chosen& chosen, BatchWriter& out) const {
    if (!chosen.has_feed()) return {};
    const storage::ShardKey shard = chosen.collection->shard();
    const std::string end = storage::feed_key(shard, chosen.shard->version.number + 1, 0);
    return storage::scan(*source_.store, storage::shard_prefix(storage::Tree::feed, shard),
                         [&](std::string_view key, std::string_view value) {
                             return key < end ? out.put(key, value) : Status();
                         });
}

Status Backup::report(uint64_t points) {
    points_done_ += points;
    if (!options_.progress || options_.progress(points_done_, points_)) return {};
    return Status::make_cancelled("the backup was cancelled");
}

}  // namespace

Status write_backup(const snapshot::Services& source,
                    std::shared_ptr<const snapshot::Snapshot> snapshot,
                    const BackupOptions& options) {
    return Backup(source, std::move(snapshot), options).run();
}

}  // namespace grape::engine::backup
