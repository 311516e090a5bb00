#include "core/engine/salvage/salvage.h"

#include <algorithm>

#include "core/base/file.h"
#include "core/base/json.h"
#include "core/request/message_rules.h"
#include "core/request/validate.h"
#include "storage/blobs/blob_store.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/directory_lock.h"
#include "storage/old_data/old_directory.h"
#include "storage/vlog/log.h"

namespace grape::engine::salvage {

using base::Code;
using base::Result;
using base::Status;
using storage::Tree;

namespace {

// Writes points to a collection, which it creates before the first one.
class PointWriter {
  public:
    PointWriter(const Write& write, const snapshot::Collection& like, std::string name)
        : write_(write), like_(like) {
        upsert_.collection = std::move(name);
    }

    Status create() {
        if (std::exchange(is_created_, true)) return {};
        return create_like(like_, upsert_.collection, write_);
    }
    Status add(request::PointInput point, uint64_t bytes) {
        constexpr uint64_t kBatchBytes = 8u << 20, kBatchPoints = 1024;
        upsert_.points.push_back(std::move(point));
        ++points_;
        bytes_ += bytes;
        return bytes_ < kBatchBytes && upsert_.points.size() < kBatchPoints ? Status() : flush();
    }
    Status flush() {
        if (upsert_.points.empty()) return {};
        GRAPE_TRY(create());
        request::UpsertPoints next;
        next.collection = upsert_.collection;
        bytes_ = 0;
        return write_(std::exchange(upsert_, std::move(next)));
    }
    uint64_t points() const { return points_; }

  private:
    const Write& write_;
    const snapshot::Collection& like_;
    request::UpsertPoints upsert_;
    bool is_created_ = false;
    uint64_t points_ = 0, bytes_ = 0;
};

}  // namespace

Status create_like(const snapshot::Collection& like, const std::string& name, const Write& write) {
    request::CreateCollection collection{name, like.config()};
    GRAPE_TRY(request::finish(collection.config, {}));
    GRAPE_TRY(write(std::move(collection)));
    for (const snapshot::Collection::Field& field : like.fields()) {
        GRAPE_TRY(write(request::CreateFieldIndex{name, field.path, field.schema}));
    }
    return {};
}

std::string Report::to_json() const {
    std::string json;
    base::JsonWriter out(json);
    out.begin_object().key("problems").begin_array();
    for (const std::string_view problem : problems) out.value(problem);
    out.end_array().key("collections").begin_array();
    for (const Collection& each : collections) {
        out.begin_object().key("name").value(std::string_view(each.name));
        out.key("points").value(each.points).key("suspect_points").value(each.suspect_points);
        if (each.suspect_points != 0)
            out.key("suspect_name").value(std::string_view(each.suspect_name));
        out.end_object();
    }
    out.end_array().end_object();
    return json;
}

void Salvage::note(const Status& damage) {
    if (!damage.ok() && std::ranges::count(report_.problems, damage.message()) == 0) {
        report_.problems.push_back(damage.message());
    }
}

Result<std::unique_ptr<Salvage>> Salvage::open(const std::string& directory,
                                               std::string_view user_key) {
    std::unique_ptr<Salvage> salvage(new Salvage);
    GRAPE_TRY(salvage->read_identity(directory, user_key));
    Sources& sources = salvage->sources_;
    const storage::blobs::DiskBlobOptions& files = sources.files->options;
    const auto stubs = base::list_numbered(files.directory, ".far", nullptr);
    if (stubs.ok() && !stubs->empty()) {
        return Status::make_unsupported(
            directory, ": some files are only in its archive; restore from that instead");
    }
    sources.note = [&self = *salvage](const Status& damage) { self.note(damage); };
    sources.blobs = storage::blobs::make_disk_blob_store(files);
    sources.log = storage::vlog::make_vector_log(files.directory, files.database_id, 0, {}, nullptr,
                                                 files.keys);
    GRAPE_ASSIGN(sources.store,
                 storage::salvage::StoreRemains::open(directory + "/store", files.database_id,
                                                      files.keys, sources.note));
    GRAPE_TRY(salvage->read_records());
    return salvage;
}

Status Salvage::read_records() {
    collections_.clear();
    sources_.logs.clear();
    GRAPE_TRY(read_catalogue());
    GRAPE_TRY(read_segments());
    GRAPE_TRY(read_commits());
    return read_logs();
}

// Works without the lock if GRAPE is lost, because the database cannot be opened then.
Status Salvage::read_identity(const std::string& directory, std::string_view user_key) {
    auto lock = storage::directory::take_read_lock(directory);
    if (lock.status().code() == Code::busy)
        return Status::make_busy(directory, ": the database is open");
    if (lock.ok()) lock_ = std::move(lock).value();
    Result<storage::directory::Identity> identity = storage::directory::read_identity(directory);
    const Code code = identity.status().code();
    if (code == Code::unsupported || code == Code::nomem) return identity.status();
    if (!identity.ok()) {
        note(identity.status());
        const Result<uint64_t> id = storage::salvage::find_database_id(directory + "/store");
        if (!id.ok()) return Status(identity.status()).with_detail(base::Detail::database);
        identity =
            storage::directory::Identity{*id, true, false, base::exists(directory + "/KEYS")};
    }
    if (const auto is_old = storage::old_data::needs_upgrade(directory, *identity);
        is_old.ok() && *is_old) {
        return Status::make_unsupported(directory, ": cannot salvage a database of version 0.1");
    }
    identity->has_store = true;  // so that no keys are created
    storage::blobs::DiskBlobOptions files;
    files.directory = directory + "/files";
    files.database_id = identity->database_id;
    GRAPE_ASSIGN(files.keys, storage::directory::open_keys(directory, *identity, user_key));
    if (files.keys != nullptr) note(files.keys->verify());
    sources_.files = std::make_shared<storage::blobs::BlobDirectory>(files);
    return {};
}

// A collection whose record is lost is still found by its version.
Status Salvage::read_catalogue() {
    const storage::salvage::StoreRemains& store = *sources_.store;
    GRAPE_TRY(store.scan(
        storage::collection_prefix(), [&](std::string_view, std::string_view value) -> Status {
            GRAPE_ASSIGN(storage::CollectionRecord record, storage::decode_collection(value));
            CollectionInputs& inputs = collections_[record.number];
            names_.insert(record.name);
            inputs.record = std::move(record);
            inputs.has_record = true;
            return {};
        }));
    GRAPE_TRY(store.scan(
        storage::tree_prefix(Tree::shards),
        [&](std::string_view key, std::string_view value) -> Status {
            const uint32_t number =
                storage::parse_shard_key(key).value_or(storage::ShardKey()).collection;
            if (!collections_.contains(number) && !store.has_gap(storage::collection_key(number)))
                return {};
            GRAPE_ASSIGN(const storage::ShardVersion version, storage::decode_shard_version(value));
            collections_[number].record.number = number;
            collections_[number].version = version.number;
            return {};
        }));
    GRAPE_TRY(store.scan(storage::deleted_collection_prefix(),
                         [&](std::string_view key, std::string_view) {
                             collections_.erase(storage::parse_catalogue_number(key).value_or(0));
                             return Status();
                         }));
    std::erase_if(collections_, [](const auto& each) {
        return each.second.record.name == snapshot::kStagingName;
    });
    return store.scan(storage::alias_prefix(), [&](std::string_view key, std::string_view value) {
        if (store.has_gap(key)) return Status();
        names_.emplace(storage::alias_of_key(key));
        aliases_.emplace_back(storage::alias_of_key(key), base::ByteReader(value).le<uint32_t>());
        return Status();
    });
}

Status Salvage::read_segments() {
    return sources_.store->scan(
        storage::tree_prefix(Tree::segments),
        [&](std::string_view raw_key, std::string_view value) -> Status {
            const auto key = storage::parse_segment_key(raw_key);
            const auto found = collections_.find(key ? key->shard.collection : 0);
            if (found == collections_.end()) return {};
            GRAPE_ASSIGN(const storage::SegmentRecord segment, storage::decode_segment(value));
            const storage::BlobKind kind = storage::blob_kind(key->index);
            CollectionInputs& inputs = found->second;
            if (kind == storage::BlobKind::vectors)
                inputs.segments.emplace_back(key->index, segment);
            if (kind == storage::BlobKind::payloads) inputs.payload_files.push_back(segment);
            if (kind == storage::BlobKind::rows)
                inputs.checkpoint = std::max(inputs.checkpoint, segment.checkpoint);
            if (!checked_files_.insert(segment.blob.file_number).second) return {};
            const auto blob = sources_.blobs->open(segment.blob, kind, storage::Placement::cold);
            note(blob.ok() ? (*blob)->verify() : blob.status());
            return {};
        });
}

Status Salvage::read_commits() {
    return sources_.store->scan(
        storage::tree_prefix(Tree::commits),
        [&](std::string_view, std::string_view value) -> Status {
            GRAPE_ASSIGN(storage::CommitRecord record, storage::decode_commit(value));
            for (storage::ShardChange& change : record.changes) {
                const auto found = collections_.find(change.shard.collection);
                if (found != collections_.end())
                    found->second.changes[record.number] = std::move(change);
            }
            return {};
        });
}

Status Salvage::read_logs() {
    storage::LogScan scan;
    scan.frame = [](const storage::LogFrame&) { return Status(); };
    scan.damage = [this](const storage::LogFrame&, const Status& damage) {
        note(damage);
        return Status();
    };
    return sources_.store->scan(
        storage::tree_prefix(Tree::logs),
        [&](std::string_view key, std::string_view value) -> Status {
            GRAPE_ASSIGN(
                const storage::LogPosition position,
                storage::decode_log_position(storage::parse_log_key(key).value_or(0), value));
            sources_.logs.push_back(position);
            note(sources_.log->scan(position, scan));
            return {};
        });
}

std::string Salvage::unused_name(const std::string& wanted, uint32_t number) {
    std::string name = wanted;
    for (int attempt = 1;
         !request::check_new_collection_name(name, "").ok() || !names_.insert(name).second;
         ++attempt) {
        name = base::cat("collection-", number, ".suspect-", attempt);
    }
    return name;
}

// Leaves out the intact points that an earlier call has copied, unless they have changed since.
Status Salvage::copy_collection(const CollectionInputs& inputs, const std::string& name,
                                const Write& write) {
    Copied& copied = copied_[inputs.record.number];
    const std::string suspect_name = unused_name(name + ".suspect", inputs.record.number);
    GRAPE_ASSIGN(const auto collection, snapshot::Collection::make(inputs.record));
    PointWriter intact(write, *collection, name), suspect(write, *collection, suspect_name);
    if (inputs.has_record) GRAPE_TRY(intact.create());
    GRAPE_TRY(read_points(sources_, inputs, *collection, [&](Point point) {
        if (point.version <= copied.version && copied.has(point.row)) return Status();
        if (!point.is_suspect) copied.add(point.row);
        return (point.is_suspect ? suspect : intact).add(std::move(point.input), point.bytes);
    }));
    copied.version = inputs.version;
    report_.collections.push_back({name, suspect_name, intact.points(), suspect.points()});
    GRAPE_TRY(intact.flush());
    return suspect.flush();
}

// Points that were written after the damage are all suspect, because the lost writes may have
// changed them too. The newer vector files also have the vectors of files that were deleted after
// the damage.
Status Salvage::copy_later_writes(const Write& write) {
    GRAPE_TRY(read_records());
    for (auto& [number, inputs] : collections_) {
        if (!std::exchange(inputs.has_record, false)) guess_record(sources_, inputs);
        const std::string name = inputs.record.name + ".later";
        GRAPE_TRY(copy_collection(inputs, name, write)
                      .with_context(base::cat("collection '", name, "'")));
        if (report_.collections.back().suspect_points == 0) report_.collections.pop_back();
    }
    return {};
}

// With a gap in the catalogue, two collections can have the same name.
Status Salvage::copy_to(const Write& write) {
    std::set<std::string> copied;
    for (auto& [number, inputs] : collections_) {
        if (!inputs.has_record) guess_record(sources_, inputs);
        inputs.has_record = inputs.has_record && copied.insert(inputs.record.name).second;
        const std::string& name = inputs.record.name;
        GRAPE_TRY(copy_collection(inputs, name, write)
                      .with_context(base::cat("collection '", name, "'")));
    }
    for (const auto& [alias, number] : aliases_) {
        const auto found = collections_.find(number);
        if (found == collections_.end() || !found->second.has_record || copied.contains(alias))
            continue;
        request::UpdateAliases update;
        update.actions.emplace_back(request::CreateAlias{found->second.record.name, alias});
        GRAPE_TRY(write(std::move(update)));
    }
    GRAPE_ASSIGN(const bool has_later_writes, sources_.store->add_later_writes());
    const Status later = has_later_writes ? copy_later_writes(write) : Status();
    if (later.code() != Code::corrupt) return later;
    note(later.with_context("writes after the damage"));  // the rest of the copy is complete
    return {};
}

}  // namespace grape::engine::salvage
