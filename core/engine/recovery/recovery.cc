#include "core/engine/recovery/recovery.h"

#include <algorithm>
#include <set>

#include "core/base/checksum.h"
#include "core/engine/recovery/shard_loader.h"

namespace grape::engine::recovery {

using base::Result;
using base::Status;
using storage::ShardKey;
using storage::Tree;

namespace {

class Recovery {
  public:
    explicit Recovery(snapshot::Services& services)
        : services_(services), store_(*services.store) {}
    Result<Recovered> run();

  private:
    struct Shard {
        std::shared_ptr<const snapshot::Collection> collection;
        std::shared_ptr<ShardInputs> inputs = std::make_shared<ShardInputs>();
        uint32_t last_segment_id = 0;
        uint64_t last_checkpoint = 0;    // greatest one in the segment records
        storage::ShardVersion recorded;  // in the last commit record that mentions the shard
    };
    Status undo_unfinished();
    Status read_collections();
    Status read_deleted_collections();
    Status read_versions();
    Status read_commits();
    bool lacks_key(ShardKey shard) const {
        return services_.keys != nullptr && services_.keys->find(shard.collection) == nullptr;
    }
    void check_versions();
    void note_change(uint64_t commit, storage::ShardChange change);
    Status read_segments();
    Status read_logs();
    Status read_log(const storage::LogPosition& position);
    Status take_frame(uint64_t file, const storage::LogFrame& frame);
    static void take_vectors(Shard& shard, uint32_t vector, uint64_t version,
                             const storage::LogFrame& frame);
    Status note_damage(const storage::LogFrame& header, const Status& damage);
    void find_losses();
    Status forget_unused_logs();
    Status remove_unnamed_files();
    void build_state();

    snapshot::Services& services_;
    storage::Store& store_;
    Recovered out_;
    std::map<ShardKey, Shard> shards_;
    std::set<uint64_t> named_files_;  // named by segment and log records
    std::vector<uint64_t> unused_logs_;
    std::set<uint64_t> damaged_logs_;
    Status log_damage_;  // the last one
};

Result<Recovered> Recovery::run() {
    GRAPE_TRY(undo_unfinished());
    GRAPE_TRY(read_collections());
    GRAPE_TRY(read_deleted_collections());
    GRAPE_TRY(read_segments());
    GRAPE_TRY(read_versions());
    GRAPE_TRY(read_commits());
    check_versions();
    GRAPE_TRY(read_logs());
    GRAPE_TRY(forget_unused_logs());
    GRAPE_TRY(remove_unnamed_files());
    build_state();
    return std::move(out_);
}

Status Recovery::undo_unfinished() {
    GRAPE_ASSIGN(const std::optional<std::string> stored, store_.get(storage::undo_key()));
    if (!stored) return {};
    GRAPE_ASSIGN(const storage::UndoRecord undo, storage::decode_undo_record(*stored));
    // If the commit record exists, the commit succeeded, and its changes must stay.
    GRAPE_ASSIGN(const std::optional<std::string> record,
                 store_.get(storage::commit_key(undo.commit)));
    if (!record) return commit::clean_unfinished(store_, undo);
    storage::WriteBatch batch;
    batch.remove(storage::undo_key());
    return store_.write(batch, storage::Sync::yes);
}

Status Recovery::read_collections() {
    snapshot::DatabaseState& database = out_.state.database;
    GRAPE_ASSIGN(const std::optional<std::string> settings, store_.get(storage::settings_key()));
    if (settings) {
        GRAPE_ASSIGN(const storage::Settings decoded, storage::decode_settings(*settings));
        database.next_collection = decoded.next_collection;
    }
    GRAPE_TRY(storage::scan(
        store_, storage::collection_prefix(),
        [&](std::string_view, std::string_view value) -> Status {
            GRAPE_ASSIGN(storage::CollectionRecord record, storage::decode_collection(value));
            const Status metadata =
                record.metadata.empty() ? Status() : payload::validate_payload(record.metadata);
            if (!metadata.ok()) return metadata.with_context("metadata");
            GRAPE_ASSIGN(std::shared_ptr<const snapshot::Collection> collection,
                         snapshot::Collection::make(std::move(record)));
            shards_[collection->shard()].collection = std::move(collection);
            return {};
        }));
    const uint64_t writer = base::next_writer();
    return storage::scan(
        store_, storage::alias_prefix(),
        [&](std::string_view key, std::string_view value) -> Status {
            base::ByteReader in(value);
            const auto number = in.le<uint32_t>();
            if (!in.done()) return Status::make_corrupt("store: malformed alias");
            database.names.put({std::string(storage::alias_of_key(key)), number, true}, writer);
            return {};
        });
}

Status Recovery::read_deleted_collections() {
    return storage::scan(
        store_, storage::deleted_collection_prefix(),
        [&](std::string_view key, std::string_view) -> Status {
            const auto number = storage::parse_catalogue_number(key);
            if (!number)
                return Status::make_corrupt("store: malformed key of a deleted collection");
            commit::Garbage item;
            item.shard = {*number, 0};
            item.is_collection = true;
            out_.garbage.push_back(std::move(item));
            return {};
        });
}

Status Recovery::read_segments() {
    return storage::scan(store_, storage::tree_prefix(Tree::segments),
                         [&](std::string_view raw_key, std::string_view value) -> Status {
                             const auto key = storage::parse_segment_key(raw_key);
                             if (!key) return Status::make_corrupt("store: malformed segment key");
                             GRAPE_ASSIGN(const storage::SegmentRecord segment,
                                          storage::decode_segment(value));
                             named_files_.insert(segment.blob.file_number);
                             const auto found = shards_.find(key->shard);
                             if (found == shards_.end())
                                 return {};  // deleted; its keys are removed later
                             found->second.inputs->add_segment(*key, segment);
                             found->second.last_segment_id =
                                 std::max(found->second.last_segment_id, segment.segment_id);
                             found->second.last_checkpoint =
                                 std::max(found->second.last_checkpoint, segment.checkpoint);
                             return {};
                         });
}

Status Recovery::read_versions() {
    return storage::scan(store_, storage::tree_prefix(Tree::shards),
                         [&](std::string_view key, std::string_view value) -> Status {
                             const auto shard = storage::parse_shard_key(key);
                             if (!shard) return Status::make_corrupt("store: malformed shard key");
                             const auto found = shards_.find(*shard);
                             if (found == shards_.end())
                                 return {};  // deleted; the key is removed later
                             GRAPE_ASSIGN(found->second.inputs->version,
                                          storage::decode_shard_version(value));
                             return {};
                         });
}

Status Recovery::read_commits() {
    bool first = true;
    uint64_t& last_commit = out_.state.database.commit;
    return storage::scan(
        store_, storage::tree_prefix(Tree::commits),
        [&](std::string_view raw_key, std::string_view value) -> Status {
            const auto number = storage::parse_commit_key(raw_key);
            GRAPE_ASSIGN(const storage::CommitRecord record, storage::decode_commit(value));
            const bool follows = first || (record.number == last_commit + 1 &&
                                           record.previous == out_.state.last_hash);
            if (!number || *number != record.number || !follows) {
                return Status::make_corrupt("commit record ", record.number,
                                            " does not follow the previous one");
            }
            if (first) out_.first_record = record.number;
            first = false;
            last_commit = record.number;
            out_.state.last_hash = base::checksum(value);
            for (const storage::ShardChange& change : record.changes) {
                note_change(record.number, change);
            }
            return {};
        });
}

// A shard whose version does not match the commit records and files must not be changed: it would
// use the same version twice. Loading the shard compares the version with its keys.
void Recovery::check_versions() {
    for (auto& [key, shard] : shards_) {
        // Without its key, the values of the collection would be empty.
        if (lacks_key(key)) {
            shard.inputs->damage = Status::make_corrupt("collection '", shard.collection->name(),
                                                        "': its key is missing in the file KEYS");
            continue;
        }
        const storage::ShardVersion& version = shard.inputs->version;
        const bool fits = shard.recorded.number == 0 || shard.recorded == version;
        if (fits && shard.last_checkpoint <= version.number) continue;
        shard.inputs->damage = Status::make_corrupt(
            "collection '", shard.collection->name(), "': its version in the store is ",
            version.number, ", which does not match its commit records and files");
    }
}

void Recovery::note_change(uint64_t commit, storage::ShardChange change) {
    const auto found = shards_.find(change.shard);
    if (found == shards_.end()) return;
    ShardInputs& inputs = *found->second.inputs;
    found->second.recorded = change.version;
    out_.recorded_rows += change.rows();
    commit::Garbage item =
        commit::Garbage::from(commit, change, found->second.collection->vector_ids());
    if (!item.empty()) out_.garbage.push_back(std::move(item));
    // Loading a shard replays the changes after its checkpoint and needs only the deletions of
    // older ones. Without row files, it reads the points from the store instead, and needs only the
    // deletions of all changes.
    const bool is_new = change.version.number > inputs.checkpoint;
    if (!inputs.has_row_files || !is_new) {
        change.inserted = {};
        change.put = {};
        change.vectors = {};
    }
    if (is_new || !change.deleted.empty()) {
        inputs.changes.emplace_back(commit, std::move(change));
    }
}

Status Recovery::read_logs() {
    std::map<uint64_t, storage::LogPosition> committed;
    GRAPE_TRY(storage::scan(store_, storage::tree_prefix(Tree::logs),
                            [&](std::string_view key, std::string_view value) -> Status {
                                const auto number = storage::parse_log_key(key);
                                if (!number)
                                    return Status::make_corrupt("store: malformed log key");
                                GRAPE_ASSIGN(committed[*number],
                                             storage::decode_log_position(*number, value));
                                return {};
                            }));
    for (const auto& [number, position] : committed) {
        named_files_.insert(number);
        GRAPE_TRY(read_log(position));
        // Any log may have vectors of a collection without a key. The key may still be restored.
        for (const auto& [key, shard] : shards_) {
            if (lacks_key(key)) out_.log_uses.emplace_back(number, key);
        }
    }
    find_losses();
    for (const auto& [number, position] : committed) {
        const bool used = std::any_of(out_.log_uses.begin(), out_.log_uses.end(),
                                      [n = number](const auto& use) { return use.first == n; });
        if (!used) unused_logs_.push_back(number);
    }
    return {};
}

Status Recovery::read_log(const storage::LogPosition& position) {
    storage::LogScan scan;
    scan.frame = [&](const storage::LogFrame& frame) {
        return take_frame(position.file_number, frame);
    };
    scan.damage = [&](const storage::LogFrame& header, const Status& damage) {
        log_damage_ = damage;
        damaged_logs_.insert(position.file_number);
        return note_damage(header, damage);
    };
    return services_.log->scan(position, scan);
}

bool sizes_fit(const index::VectorShape& shape, const storage::LogFrame& frame) {
    for (size_t i = 0; i < frame.rows.size(); ++i) {
        if (!shape.fits(frame.size_of(i))) return false;
    }
    return true;
}

void Recovery::take_vectors(Shard& shard, uint32_t vector, uint64_t version,
                            const storage::LogFrame& frame) {
    std::shared_ptr<index::VectorMemorySegment>& memory = shard.inputs->in_memory[vector];
    if (memory == nullptr) {
        memory = std::make_shared<index::VectorMemorySegment>(
            shard.last_segment_id + 1 + vector, shard.collection->vector_shape(vector).row_bytes());
    }
    uint32_t& length = shard.inputs->memory_lengths[vector];
    const uint8_t* from = frame.pieces.front().data();
    for (size_t i = 0; i < frame.rows.size(); ++i) {
        const uint32_t size = frame.size_of(i);
        std::copy_n(from, size, memory->put(length++, frame.rows[i], version, size));
        from += size;
    }
}

Status Recovery::take_frame(uint64_t file, const storage::LogFrame& frame) {
    const auto found = shards_.find({frame.collection, frame.shard});
    if (found == shards_.end()) return {};
    Shard& shard = found->second;
    ShardInputs& inputs = *shard.inputs;
    const std::optional<uint64_t> version = inputs.version_after_checkpoint(frame.commit);
    if (!version) return {};
    const bool rows_fit = std::all_of(frame.rows.begin(), frame.rows.end(), [](uint32_t row) {
        return row < base::limits::rows_per_shard_max;
    });
    const std::optional<uint32_t> vector = shard.collection->number_of_vector(frame.vector);
    const bool fits = vector ? sizes_fit(shard.collection->vector_shape(*vector), frame)
                             : frame.vector < shard.collection->record().next_vector_id;
    if (!rows_fit || !fits) {
        return note_damage(
            frame, Status::make_corrupt("a vector log frame does not match its collection"));
    }
    if (vector) take_vectors(shard, *vector, *version, frame);  // else the vector was deleted
    inputs.log_vectors_found[frame.commit] += static_cast<uint32_t>(frame.rows.size());
    if (inputs.log_files.empty() || inputs.log_files.back().file != file) {
        inputs.log_files.push_back({file, frame.commit, frame.commit});
        out_.log_uses.emplace_back(file, found->first);
    }
    inputs.log_files.back().last_commit = frame.commit;
    return {};
}

// Records damage for the shard that the frame header names. If the header is lost too,
// find_losses() finds the affected shards.
Status Recovery::note_damage(const storage::LogFrame& header, const Status& damage) {
    base::log(services_.logger, base::LogLevel::error, damage.to_string());
    const auto found = shards_.find({header.collection, header.shard});
    const bool is_needed =
        found != shards_.end() &&
        found->second.inputs->version_after_checkpoint(header.commit).has_value();
    if (!is_needed) return {};
    found->second.inputs->damage =
        damage.with_context(base::cat("collection '", found->second.collection->name(), "'"));
    return {};
}

// Marks a shard as damaged if the log lacks vectors that its commit records mention. Such a shard
// counts as a user of the damaged log files. So they are not deleted, and what is left of the data
// may still be recovered from them.
void Recovery::find_losses() {
    for (auto& [key, shard] : shards_) {
        Status& damage = shard.inputs->damage;
        if (damage.ok()) {
            damage = check_log_complete(*shard.collection, *shard.inputs);
            if (!damage.ok() && !log_damage_.ok())
                damage = Status::make_corrupt(damage.message(), "; ", log_damage_.message());
        }
        if (damage.ok()) continue;
        for (const uint64_t file : damaged_logs_) out_.log_uses.emplace_back(file, key);
    }
}

// Schedules unused log files for deletion. Keeps them all while any shard is damaged, because its
// data may still be recovered from them.
Status Recovery::forget_unused_logs() {
    const bool damaged = std::any_of(shards_.begin(), shards_.end(), [](const auto& each) {
        return !each.second.inputs->damage.ok();
    });
    if (unused_logs_.empty() || damaged) return {};
    storage::WriteBatch batch;
    for (const uint64_t file : unused_logs_) {
        batch.remove(storage::log_key(file));
        batch.put(storage::file_key(file), "");
    }
    const Status written = store_.write(batch, storage::Sync::yes);
    if (!written.ok()) return written.is_shortage() ? Status() : written;
    for (const uint64_t file : unused_logs_) named_files_.erase(file);
    return {};
}

// Deletes files that were replaced or that belong to an unfinished commit or compaction; the store
// has a list of them. Moves unknown files to files/unnamed, because they may be all that is left of
// lost data.
Status Recovery::remove_unnamed_files() {
    std::set<uint64_t> removable;
    GRAPE_TRY(storage::scan(store_, storage::tree_prefix(Tree::files),
                            [&](std::string_view key, std::string_view) -> Status {
                                const auto number = storage::parse_file_key(key);
                                if (!number)
                                    return Status::make_corrupt("store: malformed file key");
                                removable.insert(*number);
                                return {};
                            }));
    GRAPE_ASSIGN(std::vector<uint64_t> files, services_.blobs->list());
    GRAPE_ASSIGN(const std::vector<uint64_t> logs, services_.log->list());
    files.insert(files.end(), logs.begin(), logs.end());
    for (const uint64_t file : files) {
        if (named_files_.contains(file) || services_.is_read_only()) continue;
        if (removable.contains(file)) {
            if (services_.blobs->remove(file).ok() && services_.log->remove(file).ok()) continue;
            removable.erase(file);  // keeps its record
            services_.files->note_refused(file);
            continue;
        }
        base::log(services_.logger, base::LogLevel::warning,
                  base::cat("file ", file, ": not part of the database; moved to files/unnamed"));
        GRAPE_TRY(services_.blobs->set_aside(file));
    }
    for (const uint64_t file : removable) services_.files->note_removed(file);
    files.insert(files.end(), removable.begin(), removable.end());
    files.insert(files.end(), named_files_.begin(), named_files_.end());
    services_.last_file_number = files.empty() ? 0 : *std::max_element(files.begin(), files.end());
    return {};
}

void Recovery::build_state() {
    const uint64_t writer = base::next_writer();
    snapshot::DatabaseState& database = out_.state.database;
    for (auto& [key, shard] : shards_) {
        snapshot::Services* const services = &services_;
        auto load = [services, collection = shard.collection,
                     inputs = std::shared_ptr<const ShardInputs>(shard.inputs)] {
            return load_shard(*services, *collection, *inputs);
        };
        auto on_load = [services, number = key.collection](const snapshot::ShardState& loaded) {
            if (services->on_load) services->on_load(number, loaded);
        };
        auto lazy_shard = std::make_shared<snapshot::LazyShard>(
            std::move(load), floor_of_inputs(*shard.inputs), std::move(on_load),
            services_.take_far_failure != nullptr);
        database.names.put({shard.collection->name(), key.collection, false}, writer);
        database.put({shard.collection, std::move(lazy_shard)}, writer);
    }
}

}  // namespace

Result<Recovered> recover(snapshot::Services& services) {
    return Recovery(services).run();
}

}  // namespace grape::engine::recovery
