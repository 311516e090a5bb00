#include "core/engine/salvage/collection_remains.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "core/engine/read/stored_vector.h"
#include "storage/payloads/payload_file.h"

namespace grape::engine::salvage {

using base::Result;
using base::Status;
using storage::Tree;

namespace {

Result<std::shared_ptr<storage::Blob>> open_vectors(const Sources& sources, uint32_t collection,
                                                    const storage::SegmentRecord& segment) {
    return storage::blobs::open_damaged_blob(sources.files, segment.blob,
                                             storage::BlobKind::vectors, collection);
}

// Running out of memory must not be mistaken for damage. Damage was noted when the files were
// checked, but a read can also fail only now.
Status ignore_damage(const Sources& sources, const Status& status) {
    if (status.code() == base::Code::nomem) return status;
    if (status.code() != base::Code::corrupt) sources.note(status);
    return {};
}

// A value can be malformed despite its checksum if faulty memory has changed it before it was
// written.
Result<storage::PointValue> checked_point(std::string_view stored) {
    GRAPE_ASSIGN(const storage::PointValue point, storage::decode_point(stored));
    GRAPE_TRY(payload::PointId::from_spelled_key(point.id).status());
    if (!point.is_moved()) GRAPE_TRY(payload::validate_payload(point.payload));
    return point;
}

class PointReader {
  public:
    PointReader(const Sources& sources, const CollectionInputs& inputs,
                const snapshot::Collection& collection, const std::function<Status(Point)>& visit)
        : sources_(sources),
          store_(*sources.store),
          inputs_(inputs),
          collection_(collection),
          shard_(collection.shard()),
          visit_(visit),
          vectors_(collection.vectors()) {}

    Status run();

  private:
    struct Found {
        uint64_t version = 0;
        const index::VectorFile* file = nullptr;
        uint32_t position = 0;
        std::string stored = {};  // if there is no file; empty for a tombstone
    };
    // Some entries of a segment cannot be read. They may be newer than those found elsewhere.
    struct Unreadable {
        const index::VectorFile* file;
        uint64_t checkpoint;
    };
    struct Vectors {
        std::unordered_map<uint32_t, Found> newest;  // by row
        std::vector<Unreadable> unreadable;
    };

    void offer(uint32_t vector, uint32_t row, Found found);
    Status read_logs();
    Status read_pending();
    Status read_segment(uint32_t vector, const storage::SegmentRecord& segment);
    Status open_payload_files();
    Status emit_moved(uint32_t row, uint64_t first_version, uint64_t last_version,
                      std::string_view id, bool is_suspect);
    Status read_payloads();
    Status read_lost_payloads();
    bool is_current(uint32_t row, uint64_t version) const;
    Status emit(uint32_t row, uint64_t version, const storage::PointValue& value, bool is_suspect);
    Status add_vector(uint32_t vector, uint32_t row, Point& point) const;

    const Sources& sources_;
    const storage::salvage::StoreRemains& store_;
    const CollectionInputs& inputs_;
    const snapshot::Collection& collection_;
    const storage::ShardKey shard_;
    const std::function<Status(Point)>& visit_;
    bool is_all_suspect_ = false;
    uint64_t version_max_ = 0;
    std::unordered_map<uint32_t, uint64_t> deleted_;  // versions by row
    std::unordered_set<uint32_t> suspect_rows_, emitted_rows_;
    std::vector<std::shared_ptr<index::VectorFile>> files_;
    std::vector<std::shared_ptr<const storage::payloads::PayloadFile>> payload_files_;
    std::vector<Vectors> vectors_;
};

Status PointReader::run() {
    const auto& keys = sources_.files->options.keys;
    if (keys != nullptr && keys->find(shard_.collection) == nullptr) {
        if (inputs_.has_record) sources_.note(keys->file_key(shard_.collection, 0).status());
        return {};
    }
    const bool lacks_version = store_.has_gap(storage::shard_key(shard_));
    version_max_ = lacks_version ? UINT64_MAX : inputs_.version;
    is_all_suspect_ = lacks_version || !inputs_.has_record ||
                      store_.has_gap(storage::collection_key(shard_.collection)) ||
                      store_.has_gap(storage::tree_prefix(Tree::commits)) ||
                      store_.has_gap(storage::shard_prefix(Tree::segments, shard_));
    for (const auto& [commit, change] : inputs_.changes) {
        for (const uint32_t row : change.deleted) deleted_[row] = change.version.number;
    }
    GRAPE_TRY(read_logs());
    GRAPE_TRY(read_pending());
    for (const auto& [id, segment] : inputs_.segments) {
        if (const auto vector = collection_.number_of_vector(id))
            GRAPE_TRY(read_segment(*vector, segment));
    }
    GRAPE_TRY(open_payload_files());
    GRAPE_TRY(read_payloads());
    return read_lost_payloads();
}

void PointReader::offer(uint32_t vector, uint32_t row, Found found) {
    if (found.version > version_max_) return;
    Found& newest = vectors_[vector].newest[row];
    if (found.version >= newest.version) newest = std::move(found);
}

// If vectors of a commit are missing, all rows that it changed are suspect.
Status PointReader::read_logs() {
    std::map<uint64_t, uint64_t> missing;  // numbers of vectors by commit
    for (const auto& [commit, change] : inputs_.changes) {
        if (change.log_vectors != 0 && change.version.number > inputs_.checkpoint)
            missing[commit] = change.log_vectors;
    }
    storage::LogScan scan;
    scan.damage = [this](const storage::LogFrame&, const Status& damage) {
        sources_.note(damage);
        return Status();
    };
    scan.frame = [&](const storage::LogFrame& frame) {
        if (frame.collection != shard_.collection || !missing.contains(frame.commit))
            return Status();
        missing[frame.commit] -= frame.rows.size();
        const uint64_t version = inputs_.changes.at(frame.commit).version.number;
        const std::optional<uint32_t> vector = collection_.number_of_vector(frame.vector);
        base::ByteReader in(base::as_text(frame.pieces.front()));
        for (size_t i = 0; vector && i < frame.rows.size(); ++i) {
            offer(*vector, frame.rows[i],
                  {version, nullptr, 0, std::string(in.bytes(frame.size_of(i)))});
        }
        return Status();
    };
    for (const storage::LogPosition& log : sources_.logs) {
        if (!missing.empty()) GRAPE_TRY(ignore_damage(sources_, sources_.log->scan(log, scan)));
    }
    for (const auto& [commit, count] : missing) {
        const storage::ShardChange& change = inputs_.changes.at(commit);
        for (const std::vector<uint32_t>* rows : {&change.inserted, &change.put, &change.vectors}) {
            if (count != 0) suspect_rows_.insert(rows->begin(), rows->end());
        }
    }
    return {};
}

Status PointReader::read_pending() {
    return store_.scan(storage::shard_prefix(Tree::pending, shard_), [&](std::string_view raw_key,
                                                                         std::string_view value) {
        const auto key = storage::parse_pending_key(raw_key);
        const auto vector = key ? collection_.number_of_vector(key->vector) : std::nullopt;
        if (vector) offer(*vector, key->row, {key->version, nullptr, 0, std::string(value)});
        return Status();
    });
}

Status PointReader::read_segment(uint32_t vector, const storage::SegmentRecord& segment) {
    constexpr uint32_t kEntriesAtOnce = 64;  // so that a damaged page affects few entries
    std::vector<Unreadable>& unreadable = vectors_[vector].unreadable;
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 open_vectors(sources_, shard_.collection, segment));
    const auto opened =
        index::VectorFile::open(std::move(blob), {segment.offset, segment.length},
                                collection_.vector_shape(vector), segment.segment_id);
    if (!opened.ok()) {
        unreadable.push_back({nullptr, segment.checkpoint});
        return ignore_damage(sources_, opened.status());
    }
    const index::VectorFile& file = *files_.emplace_back(*opened);
    Status damage;
    std::vector<index::VectorEntry> entries;
    for (uint32_t first = 0; first < file.count(); first += static_cast<uint32_t>(entries.size())) {
        entries.resize(std::min(kEntriesAtOnce, file.count() - first));
        const Status read = file.entries(first, entries);
        if (!read.ok()) damage = read;
        for (uint32_t i = 0; read.ok() && i < entries.size(); ++i) {
            offer(vector, entries[i].row, {entries[i].version, &file, first + i});
        }
    }
    const auto tombstones = file.tombstones();
    if (!tombstones.ok()) damage = tombstones.status();
    for (size_t i = 0; tombstones.ok() && i < tombstones->size(); ++i) {
        offer(vector, (*tombstones)[i].row, {(*tombstones)[i].version});
    }
    if (!damage.ok()) unreadable.push_back({&file, segment.checkpoint});
    return ignore_damage(sources_, damage);
}

bool PointReader::is_current(uint32_t row, uint64_t version) const {
    const auto deletion = deleted_.find(row);
    return version <= version_max_ && (deletion == deleted_.end() || deletion->second < version);
}

Status PointReader::open_payload_files() {
    for (const storage::SegmentRecord& record : inputs_.payload_files) {
        GRAPE_ASSIGN(
            std::shared_ptr<storage::Blob> blob,
            storage::blobs::open_damaged_blob(sources_.files, record.blob,
                                              storage::BlobKind::payloads, shard_.collection));
        const auto file = storage::payloads::PayloadFile::open(std::move(blob), record.length);
        if (file.ok()) payload_files_.push_back(*file);
        GRAPE_TRY(ignore_damage(sources_, file.status()));
    }
    return {};
}

// Emits a point with the newest payload from these versions that a file has. Without one, the point
// is suspect and has no payload.
Status PointReader::emit_moved(uint32_t row, uint64_t first_version, uint64_t last_version,
                               std::string_view id, bool is_suspect) {
    std::optional<std::string> newest;
    for (const auto& file : payload_files_) {
        const storage::payloads::PayloadBounds& bounds = file->bounds();
        if (bounds.last_version < first_version || bounds.first_version > last_version) continue;
        const auto entry = file->find(row);
        GRAPE_TRY(ignore_damage(sources_, entry.status()));
        if (!entry.ok() || !*entry) continue;
        if ((*entry)->version < first_version || (*entry)->version > last_version) continue;
        Result<std::string> read = file->read(**entry);
        GRAPE_TRY(ignore_damage(sources_, read.status()));
        if (!read.ok() || !payload::validate_payload(*read).ok()) continue;
        newest = std::move(*read);
        first_version = (*entry)->version;
    }
    if (newest) return emit(row, first_version, {id, *newest}, is_suspect);
    return emit(row, first_version, {id, payload::empty_payload()}, true);
}

// The keys of a row are sorted by version, so its last one is current.
Status PointReader::read_payloads() {
    uint32_t row = 0;
    uint64_t version = 0;
    std::string newest;
    const auto finish_row = [&]() -> Status {
        if (newest.empty()) return {};
        const Result<storage::PointValue> point = checked_point(newest);
        if (!point.ok()) {
            const std::string where = base::cat("collection '", collection_.name(), "'");
            sources_.note(point.status().with_context(where));
            return {};
        }
        const bool has_gap = store_.has_gap(storage::point_row_prefix(shard_, row));
        return point->is_moved() ? emit_moved(row, version, version, point->id, has_gap)
                                 : emit(row, version, *point, has_gap);
    };
    GRAPE_TRY(store_.scan(storage::shard_prefix(Tree::points, shard_),
                          [&](std::string_view raw_key, std::string_view value) -> Status {
                              const auto key = storage::parse_point_key(raw_key);
                              if (!key || !is_current(key->row, key->version)) return {};
                              if (key->row != row) GRAPE_TRY(finish_row());
                              row = key->row;
                              version = key->version;
                              newest = value;
                              return {};
                          }));
    return finish_row();
}

// Points whose keys in `points` are lost can still have their ids, vectors and moved payloads.
Status PointReader::read_lost_payloads() {
    return store_.scan(storage::shard_prefix(Tree::ids, shard_),
                       [&](std::string_view key, std::string_view value) -> Status {
                           GRAPE_ASSIGN(const std::vector<storage::IdEntry> entries,
                                        storage::decode_id_entries(value));
                           for (const storage::IdEntry& entry : entries) {
                               if (!is_current(entry.row, entry.created_version)) continue;
                               if (emitted_rows_.contains(entry.row)) return {};
                               return emit_moved(entry.row, entry.created_version, version_max_,
                                                 storage::id_of_key(key), true);
                           }
                           return {};
                       });
}

Status PointReader::emit(uint32_t row, uint64_t version, const storage::PointValue& value,
                         bool is_suspect) {
    Point point;
    GRAPE_ASSIGN(point.input.id, payload::PointId::from_spelled_key(value.id));
    point.input.payload = value.payload;
    point.bytes = value.payload.size();
    point.row = row;
    point.version = version;
    point.is_suspect = is_suspect || is_all_suspect_ || suspect_rows_.contains(row);
    for (uint32_t vector = 0; vector < vectors_.size(); ++vector) {
        const Status added = add_vector(vector, row, point);
        GRAPE_TRY(ignore_damage(sources_, added));
        point.is_suspect |= !added.ok();
    }
    emitted_rows_.insert(row);
    return visit_(std::move(point));
}

Status PointReader::add_vector(uint32_t vector, uint32_t row, Point& point) const {
    const storage::VectorRecord& record = collection_.vector(vector);
    const auto at = vectors_[vector].newest.find(row);
    const Found none;
    const Found& found = at == vectors_[vector].newest.end() ? none : at->second;
    point.version = std::max(point.version, found.version);
    point.is_suspect |= store_.has_gap(storage::pending_row_prefix(shard_, record.id, row));
    for (const Unreadable& each : vectors_[vector].unreadable) {
        const bool is_same_file = each.file != nullptr && each.file == found.file;
        point.is_suspect |= !is_same_file && found.version < each.checkpoint;
    }
    index::VectorBlock block;
    if (found.file != nullptr) {
        GRAPE_ASSIGN(block, found.file->block(found.position, 1));
    }
    const base::Bytes stored =
        found.file != nullptr ? block.at(found.position) : base::as_bytes(found.stored);
    if (stored.empty()) return {};
    std::optional<reply::ReplyVector> decoded;
    if (collection_.vector_shape(vector).accepts(stored))
        decoded = read::decode_vector(record, stored);
    if (!decoded) return Status::make_corrupt("malformed vector");
    point.input.vectors.push_back({record.name, read::input_of(*std::move(decoded))});
    point.bytes += stored.size();
    return {};
}

}  // namespace

void guess_record(const Sources& sources, CollectionInputs& inputs) {
    storage::CollectionRecord& record = inputs.record;
    record.name = base::cat("collection-", record.number);
    for (const auto& [id, segment] : inputs.segments) {
        if (id < record.next_vector_id) continue;
        const auto blob = open_vectors(sources, record.number, segment);
        const auto shape =
            blob.ok() ? index::read_shape(**blob, {segment.offset, segment.length}) : std::nullopt;
        if (!shape) continue;
        storage::VectorRecord& vector = record.vectors.emplace_back();
        vector.id = id;
        vector.name = base::cat("vector-", id);
        vector.kind = shape->kind;
        vector.size = shape->dim;
        vector.datatype = shape->datatype;
        vector.distance = vector::Distance::dot;  // does not change the values
        record.next_vector_id = id + 1;
    }
}

Status read_points(const Sources& sources, const CollectionInputs& inputs,
                   const snapshot::Collection& collection,
                   const std::function<Status(Point)>& visit) {
    return PointReader(sources, inputs, collection, visit).run();
}

}  // namespace grape::engine::salvage
