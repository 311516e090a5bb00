#include "core/engine/recovery/shard_loader.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>

#include "core/base/limits.h"
#include "core/engine/recovery/field_loader.h"
#include "core/engine/recovery/payload_loader.h"

namespace grape::engine::recovery {
namespace {

// The segments of `state` must have their deleted positions marked.
void load_indexes(const snapshot::Services& services, const snapshot::Collection& collection,
                  const ShardInputs& inputs, snapshot::ShardState& state) {
    for (uint32_t vector = 0; vector < state.vectors.size(); ++vector) {
        const index::dense::Settings settings = collection.index_settings(vector);
        index::dense::StoredIndexes stored;
        for (const auto& [key, record] : inputs.segments) {
            if (key.index == storage::kGraphIndexBase + settings.id)
                stored.records.push_back(record);
        }
        stored.version = inputs.version.number;
        stored.rows_high = state.rows.high();
        stored.open = [&](const storage::BlobIdentity& file) {
            return services.files->open(file, storage::BlobKind::graph, settings.placement);
        };
        stored.newest = [&](const index::SegmentView& segment) {
            for (const auto& [key, each] : inputs.segments) {
                if (key.index == settings.id && each.segment_id == segment.data->id())
                    return each.checkpoint;
            }
            return UINT64_MAX;
        };
        stored.warn = [&](const std::string& message) { services.warn(collection, message); };
        stored.code_memory = &services.pinned_memory;
        state.vectors[vector].load(settings, stored);
    }
}

using base::Result;
using base::Status;
using storage::Tree;

class Load {
  public:
    Load(const snapshot::Services& services, const snapshot::Collection& collection,
         const ShardInputs& inputs, bool use_row_files)
        : services_(services),
          collection_(collection),
          inputs_(inputs),
          store_(*services.store),
          use_row_files_(use_row_files) {}

    Result<std::shared_ptr<const snapshot::ShardState>> run();

  private:
    Status open_row_files();
    Result<uint32_t> vector_of(const storage::SegmentKey& key) const;
    Status open_segments();
    Status rows_from_points();
    Status rows_from_changes();
    Status refresh_row(uint32_t row, uint64_t version);
    Status gather_log_vectors();
    Status gather_pending();
    Status gather_file_entries();
    Status gather_segment(uint32_t vector, const index::SegmentView& segment);
    void offer(uint32_t vector, uint32_t row, uint64_t version, snapshot::Location location);
    void settle_locations();
    Status mark_old_deleted();
    Status mark_old_deleted(uint32_t vector, index::SegmentView& segment);
    Status meet(uint32_t row);
    Status check_version(uint64_t version) const;

    const snapshot::Services& services_;
    const snapshot::Collection& collection_;
    const ShardInputs& inputs_;
    const storage::Store& store_;
    const bool use_row_files_;
    const uint64_t writer_ = base::next_writer();
    std::shared_ptr<snapshot::ShardState> state_;
    // The newest location of a row's vector, if it is newer than the row files.
    struct Best {
        uint64_t version = 0;
        snapshot::Location location;
    };
    std::vector<std::unordered_map<uint32_t, Best>> best_;
};

Result<std::shared_ptr<const snapshot::ShardState>> Load::run() {
    GRAPE_TRY(inputs_.damage);
    state_ = std::make_shared<snapshot::ShardState>(collection_.vectors());
    state_->rows.set_version_min(collection_.record().vector_deleted_version);
    best_.resize(collection_.vectors());
    GRAPE_TRY(open_row_files());
    GRAPE_TRY(open_segments());
    GRAPE_TRY(open_payload_files(services_, collection_, inputs_, *state_));
    if (state_->row_files == nullptr) {
        GRAPE_TRY(rows_from_points());
    } else {
        GRAPE_TRY(rows_from_changes());
    }
    estimate_dead_payloads(*state_);
    GRAPE_TRY(gather_log_vectors());
    GRAPE_TRY(gather_pending());
    GRAPE_TRY(gather_file_entries());
    settle_locations();
    GRAPE_TRY(mark_old_deleted());
    load_indexes(services_, collection_, inputs_, *state_);
    GRAPE_TRY(load_fields(services_, collection_, inputs_, *state_));
    state_->version = inputs_.version;
    state_->unflushed_since = inputs_.first_after_checkpoint();
    state_->log_files = inputs_.log_files;
    return std::shared_ptr<const snapshot::ShardState>(std::move(state_));
}

// Notes that a row number is in use, so that new rows get higher numbers.
Status Load::meet(uint32_t row) {
    if (row >= base::limits::rows_per_shard_max) {
        return Status::make_corrupt("collection '", collection_.name(), "': row number ", row,
                                    " is too large (maximum ", base::limits::rows_per_shard_max - 1,
                                    ")");
    }
    state_->rows.raise_high(row + 1);
    return {};
}

// A newer key means that the shard's own version is wrong. The next writes would then be older than
// existing data.
Status Load::check_version(uint64_t version) const {
    if (version <= inputs_.version.number) return {};
    return Status::make_corrupt("collection '", collection_.name(),
                                "': the store contains version ", version,
                                ", but the collection has version ", inputs_.version.number);
}

// Opens the row files. If one is damaged, logs a warning and uses none of them: rows are derived
// data and can be rebuilt from the points. The same applies if later changes are missing from the
// commit records. This happens if the row files could not be read when the database was open last:
// it then did not keep these records.
Status Load::open_row_files() {
    if (!use_row_files_ || !inputs_.has_row_files) return {};
    if (!inputs_.has_all_after_checkpoint()) {
        services_.warn(collection_, "its row files are outdated; reading its rows from the store");
        return {};
    }
    std::vector<std::shared_ptr<const snapshot::RowFile>> opened;
    for (const auto& [key, record] : inputs_.segments) {
        if (key.index != storage::kRowTableIndex) continue;
        auto blob = services_.files->open(record.blob, storage::BlobKind::rows,
                                          collection_.side_placement());
        Result<std::shared_ptr<const snapshot::RowFile>> file =
            blob.ok() ? snapshot::RowFile::open(std::move(blob).value())
                      : Result<std::shared_ptr<const snapshot::RowFile>>(blob.status());
        if (!file.ok()) {
            if (services_.take_far_failure) GRAPE_TRY(services_.take_far_failure());
            services_.warn(collection_, file.status().to_string(),
                           "; reading its rows from the store instead");
            return {};
        }
        opened.push_back(std::move(file).value());
    }
    state_->row_files = snapshot::RowFiles::make(std::move(opened), collection_.vector_ids());
    state_->rows.reset(state_->row_files, state_->row_files->live());
    state_->checkpoint = inputs_.checkpoint;
    return {};
}

// Returns the number of the vector that a segment record is for.
Result<uint32_t> Load::vector_of(const storage::SegmentKey& key) const {
    const auto vector = collection_.number_of_vector(key.index);
    if (vector) return *vector;
    return Status::make_corrupt("collection '", collection_.name(),
                                "': a segment refers to an unknown vector");
}

Status Load::open_segments() {
    for (const auto& [key, record] : inputs_.segments) {
        state_->next_segment_id = std::max(state_->next_segment_id, record.segment_id + 1);
        if (storage::index_kind(key.index) != storage::IndexKind::vectors) continue;
        GRAPE_ASSIGN(const uint32_t vector, vector_of(key));
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                     services_.files->open(record.blob, storage::BlobKind::vectors,
                                           collection_.vector(vector).placement));
        GRAPE_ASSIGN(const std::shared_ptr<index::VectorFile> file,
                     index::VectorFile::open(std::move(blob), {record.offset, record.length},
                                             collection_.vector_shape(vector), record.segment_id));
        state_->vectors[vector].add_file({file, file->count(), {}});
    }
    return {};
}

Status Load::rows_from_points() {
    std::unordered_map<uint32_t, uint64_t> deleted;
    for (const auto& [commit, change] : inputs_.changes) {
        for (const uint32_t row : change.deleted) deleted[row] = change.version.number;
    }
    snapshot::RowTable& rows = state_->rows;
    return storage::scan(
        store_, storage::shard_prefix(Tree::points, collection_.shard()),
        [&](std::string_view raw_key, std::string_view raw_value) -> Status {
            const auto key = storage::parse_point_key(raw_key);
            if (!key) return Status::make_corrupt("store: malformed point key");
            GRAPE_TRY(check_version(key->version));
            GRAPE_TRY(meet(key->row));
            const auto death = deleted.find(key->row);
            if (death != deleted.end() && death->second >= key->version) return {};
            GRAPE_ASSIGN(const storage::PointValue value, storage::decode_point(raw_value));
            GRAPE_ASSIGN(const payload::PointId id, payload::PointId::from_spelled_key(value.id));
            if (!rows.alive(key->row)) rows.insert(key->row, id, writer_);
            // The keys of a row are sorted by version, so the newest one overwrites the others.
            rows.set_payload_version(key->row, key->version, writer_);
            rows.set_version(key->row, key->version, writer_);
            if (key->version > state_->payloads.moved_until)
                state_->payloads.note_written(key->row, raw_value.size());
            return {};
        });
}

// Updates a row from its newest key in `points`.
Status Load::refresh_row(uint32_t row, uint64_t version) {
    uint64_t newest = 0, size_bytes = 0;
    payload::PointId id;
    GRAPE_TRY(storage::scan(store_, storage::point_row_prefix(collection_.shard(), row),
                            [&](std::string_view raw_key, std::string_view raw_value) -> Status {
                                const auto key = storage::parse_point_key(raw_key);
                                if (!key) return Status::make_corrupt("store: malformed point key");
                                GRAPE_ASSIGN(const storage::PointValue value,
                                             storage::decode_point(raw_value));
                                GRAPE_ASSIGN(id, payload::PointId::from_spelled_key(value.id));
                                newest = key->version;
                                size_bytes = raw_value.size();
                                return {};
                            }));
    if (newest == 0) {
        return Status::make_corrupt("collection '", collection_.name(), "': row ", row,
                                    " of version ", version, " is missing from the store");
    }
    snapshot::RowTable& rows = state_->rows;
    if (!rows.alive(row)) rows.insert(row, id, writer_);
    if (newest > state_->payloads.moved_until && newest != rows.payload_version(row))
        state_->payloads.note_written(row, size_bytes);
    rows.set_payload_version(row, newest, writer_);
    rows.set_version(row, std::max(rows.own_version(row), version), writer_);
    return {};
}

Status Load::rows_from_changes() {
    std::unordered_map<uint32_t, uint64_t> last_deleted;
    snapshot::RowTable& rows = state_->rows;
    for (const auto& [commit, change] : inputs_.changes) {
        for (const uint32_t row : change.deleted) {
            last_deleted[row] = change.version.number;
            GRAPE_TRY(meet(row));
        }
    }
    for (const auto& [commit, change] : inputs_.changes) {
        const uint64_t version = change.version.number;
        if (version <= inputs_.checkpoint) continue;
        const auto dies_later = [&](uint32_t row) {
            const auto death = last_deleted.find(row);
            return death != last_deleted.end() && death->second >= version;
        };
        for (const std::vector<uint32_t>* list : {&change.inserted, &change.put}) {
            for (const uint32_t row : *list) {
                if (!dies_later(row)) GRAPE_TRY(refresh_row(row, version));
            }
        }
        for (const uint32_t row : change.vectors) {
            if (rows.alive(row)) rows.set_version(row, version, writer_);
        }
        for (const uint32_t row : change.deleted) {
            if (rows.alive(row)) rows.remove(row, writer_);
        }
    }
    return {};
}

void Load::offer(uint32_t vector, uint32_t row, uint64_t version, snapshot::Location location) {
    if (!state_->rows.alive(row)) return;
    Best& best = best_[vector][row];
    if (version >= best.version) best = {version, location};
}

Status Load::gather_log_vectors() {
    for (const auto& [vector, memory] : inputs_.in_memory) {
        if (vector >= collection_.vectors()) {
            return Status::make_corrupt("the vector log refers to an unknown vector");
        }
        const uint32_t length = inputs_.memory_lengths.at(vector);
        state_->vectors[vector].all.push_back({memory, length, {}});
        state_->next_segment_id = std::max(state_->next_segment_id, memory->id() + 1);
        state_->unflushed_bytes += memory->stored_bytes(length);
        GRAPE_TRY(gather_segment(vector, state_->vectors[vector].all.back()));
    }
    return {};
}

Status Load::gather_pending() {
    return storage::scan(
        store_, storage::shard_prefix(Tree::pending, collection_.shard()),
        [&](std::string_view raw_key, std::string_view value) -> Status {
            const auto key = storage::parse_pending_key(raw_key);
            if (!key || key->vector >= collection_.record().next_vector_id) {
                return Status::make_corrupt("store: malformed key of a pending vector");
            }
            GRAPE_TRY(check_version(key->version));
            GRAPE_TRY(meet(key->row));
            const std::optional<uint32_t> vector = collection_.number_of_vector(key->vector);
            if (!vector) return {};  // deleted; the key is removed later
            if (!value.empty() && !collection_.vector_shape(*vector).fits(value.size())) {
                return Status::make_corrupt("store: malformed pending vector");
            }
            if (key->version <= state_->checkpoint || !state_->rows.alive(key->row)) return {};
            if (value.empty()) {
                offer(*vector, key->row, key->version, {});
                return {};
            }
            const auto [location, memory] =
                state_->append_vector(collection_, *vector, {key->row, key->version},
                                      static_cast<uint32_t>(value.size()));
            std::copy(value.begin(), value.end(), memory);
            offer(*vector, key->row, key->version, location);
            return {};
        });
}

Status Load::gather_segment(uint32_t vector, const index::SegmentView& segment) {
    return index::for_each_current(segment, [&](uint32_t at, const index::VectorEntry& entry) {
        if (entry.version > state_->checkpoint) {
            offer(vector, entry.row, entry.version, {segment.data->id(), at});
        }
        return Status();
    });
}

// Collects the locations of vectors in files. Skips segments up to the checkpoint, because the row
// files already contain these locations.
Status Load::gather_file_entries() {
    for (const auto& [key, record] : inputs_.segments) {
        if (storage::index_kind(key.index) != storage::IndexKind::vectors ||
            record.checkpoint <= state_->checkpoint) {
            continue;
        }
        GRAPE_ASSIGN(const uint32_t vector, vector_of(key));
        const index::SegmentView* segment = state_->vectors[vector].find(record.segment_id);
        GRAPE_TRY(gather_segment(vector, *segment));
        const auto* file = static_cast<const index::VectorFile*>(segment->data.get());
        GRAPE_ASSIGN(const std::vector<index::VectorEntry> tombstones, file->tombstones());
        for (const index::VectorEntry& entry : tombstones) {
            if (entry.version > state_->checkpoint) offer(vector, entry.row, entry.version, {});
        }
    }
    return {};
}

void Load::settle_locations() {
    snapshot::RowTable& rows = state_->rows;
    for (uint32_t vector = 0; vector < best_.size(); ++vector) {
        for (const auto& [row, best] : best_[vector]) {
            rows.set_location(row, vector, best.location, writer_);
            rows.set_version(row, std::max(rows.own_version(row), best.version), writer_);
        }
    }
}

Status Load::mark_old_deleted(uint32_t vector, index::SegmentView& segment) {
    std::vector<uint32_t> rows(segment.length);
    GRAPE_TRY(segment.data->rows(0, rows));
    if (!rows.empty()) GRAPE_TRY(meet(std::ranges::max(rows)));
    for (snapshot::Location own{segment.data->id(), 0}; own.position < segment.length;) {
        const uint32_t first = rows[own.position];
        if (state_->rows.location(first, vector) != own) {
            segment.deleted.set(own.position++, writer_);
            continue;
        }
        const uint32_t end = first + state_->rows.run_length(first, vector);
        for (uint32_t row = first;
             row < end && own.position < segment.length && rows[own.position] == row; ++row) {
            ++own.position;
        }
    }
    return {};
}

// Marks replaced and deleted positions in the segments. Also checks that rows and segments agree:
// each location in the row table must exist in a segment.
Status Load::mark_old_deleted() {
    uint64_t current = 0;
    for (uint32_t vector = 0; vector < state_->vectors.size(); ++vector) {
        for (index::SegmentView& segment : state_->vectors[vector].all) {
            GRAPE_TRY(mark_old_deleted(vector, segment));
            current += segment.current();
        }
    }
    uint64_t claimed = 0;
    const snapshot::RowTable& rows = state_->rows;
    for (uint32_t vector = 0; vector < collection_.vectors(); ++vector) {
        for (uint32_t row = 0; row < rows.high();) {
            const uint32_t run =
                rows.location(row, vector).none() ? 0 : rows.run_length(row, vector);
            claimed += run;
            row += std::max(run, 1u);
        }
    }
    if (claimed == current) return {};
    return Status::make_corrupt("collection '", collection_.name(), "': rows refer to ", claimed,
                                " vectors, but the segments contain ", current);
}

Result<std::shared_ptr<const snapshot::ShardState>> load_somehow(
    const snapshot::Services& services, const snapshot::Collection& collection,
    const ShardInputs& inputs) {
    auto loaded = Load(services, collection, inputs, true).run();
    if (loaded.ok() || loaded.status().code() != base::Code::corrupt) return loaded;
    // Row files are derived data, so try again without them.
    auto again = Load(services, collection, inputs, false).run();
    if (!again.ok()) return loaded;
    base::log(services.logger, base::LogLevel::warning,
              base::cat(loaded.status().to_string(), "; reading its rows from the store instead"));
    return again;
}

// Names most of what loading reads, so that far files need few rounds of requests.
void announce_files(const storage::BlobStore& blobs, const ShardInputs& inputs) {
    constexpr uint64_t kEdgeBytes = 16u << 10, kShare = 16;
    for (const auto& [key, record] : inputs.segments) {
        const storage::IndexKind kind = storage::index_kind(key.index);
        const uint64_t rows_bytes = uint64_t{record.count} * sizeof(uint32_t);
        const uint64_t length = record.length != 0 ? record.length : record.blob.size_bytes;
        uint64_t front = kEdgeBytes, back = kEdgeBytes;
        if (kind == storage::IndexKind::rows) front = length;
        if (kind == storage::IndexKind::vectors) front = rows_bytes;
        if (kind == storage::IndexKind::payloads) front = storage::payloads::kDictionaryBytesMax;
        if (kind == storage::IndexKind::graph) back += length / 1024;  // its directory
        // The centres and their directory take less than the entries of 12 sqrt(n) rows.
        if (kind == storage::IndexKind::graph && record.role == storage::IndexRole::partitions)
            back += length / std::max(static_cast<uint64_t>(std::sqrt(record.count)) / 12, kShare);
        blobs.announce(record.blob, record.offset, std::min(front, length),
                       kind == storage::IndexKind::graph);
        blobs.announce(record.blob, record.offset + length - std::min(back, length), back, false);
    }
}

}  // namespace

Result<std::shared_ptr<const snapshot::ShardState>> load_shard(
    const snapshot::Services& services, const snapshot::Collection& collection,
    const ShardInputs& inputs) {
    if (!services.take_far_failure) return load_somehow(services, collection, inputs);
    static_cast<void>(services.take_far_failure());
    announce_files(*services.blobs, inputs);
    auto loaded = load_somehow(services, collection, inputs);
    // Otherwise an index that could not be reached would be missing for good.
    GRAPE_TRY(services.take_far_failure());
    return loaded;
}

}  // namespace grape::engine::recovery
