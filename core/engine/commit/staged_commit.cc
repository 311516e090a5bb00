#include "core/engine/commit/staged_commit.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/engine/commit/change_feed.h"
#include "core/engine/snapshot/staged_fields.h"

namespace grape::engine::commit {

using base::Result;
using base::Status;
using storage::IdEntry;

namespace {

constexpr uint64_t kRowChangeBytes = 64;  // estimated memory for one changed row

}  // namespace

std::vector<payload::PointId> StagedShard::changed_ids() const {
    std::vector<payload::PointId> out = removed;
    for (const auto* rows : {&change.inserted, &change.put, &change.vectors}) {
        for (const uint32_t row : *rows) {
            if (state->rows.alive(row)) out.push_back(state->rows.id(row));
        }
    }
    return out;
}

StagedCommit::StagedCommit(snapshot::Services& services, snapshot::DatabaseState state,
                           const snapshot::KeyOverlay* group, uint64_t next_commit, bool alone)
    : services_(services), state_(std::move(state)), commit_(next_commit), alone_(alone) {
    keys_.older = group;
}

StagedCommit::~StagedCommit() {
    if (kept_) return;
    shards_.clear();
    for (const uint64_t file : files_) services_.files->delete_when_unused(file);
}

Result<StagedShard*> StagedCommit::shard(const snapshot::CollectionState& collection) {
    const storage::ShardKey key = collection.collection->shard();
    const auto found = shards_.find(key);
    if (found != shards_.end()) return &found->second;
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> loaded, collection.shard->get());
    StagedShard& made = shards_[key];
    made.collection = collection.collection;
    made.state = std::make_shared<snapshot::ShardState>(*loaded);
    made.next_version = loaded->version.number + 1;
    made.change.shard = key;
    if (private_bytes_max_) {
        for (snapshot::VectorSegments& segments : made.state->vectors)
            segments.last_is_open = false;
        for (snapshot::FieldSegments& field : made.state->fields) field.last_is_open = false;
    }
    return &made;
}

// Finds the greatest id key of the shard. Ids with greater keys are certainly new, so this commit
// and later ones need not look them up in the store.
void StagedCommit::find_last_id_key(const StagedShard& shard) {
    const std::string prefix = storage::shard_prefix(storage::Tree::ids, shard.change.shard);
    const auto found = services_.store->last_key(prefix);
    if (!found.ok()) return;  // each id is then looked up in the store
    std::string last = found->value_or("");
    const snapshot::KeyOverlay::SortedIds own = keys_.ids_from(prefix, last);
    if (!own.empty()) last = own.rbegin()->first;
    shard.state->last_id_key = std::move(last);
}

bool StagedCommit::is_beyond_last(const StagedShard& shard, const std::string& key) {
    constexpr uint32_t kWorthALook = 16;
    const std::optional<std::string>& last = shard.state->last_id_key;
    if (!last && ++ids_asked_for_ % kWorthALook == 0) find_last_id_key(shard);
    return last && key > *last;
}

Result<std::optional<uint32_t>> StagedCommit::find_row(const StagedShard& shard,
                                                       const payload::PointId& id) {
    const std::string key = storage::id_key(shard.change.shard, id);
    if (is_beyond_last(shard, key)) return std::optional<uint32_t>();
    GRAPE_ASSIGN(const std::vector<IdEntry> entries,
                 snapshot::read_id_entries(*services_.store, &keys_, key));
    return source(shard).live_row(id, entries);
}

std::optional<uint32_t> StagedCommit::take_row(snapshot::ShardState& state) const {
    if (state.free_rows != nullptr && state.free_rows_used < state.free_rows->size()) {
        return (*state.free_rows)[state.free_rows_used++];
    }
    if (state.rows.high() < services_.sizes.rows_max) return state.rows.high();
    return std::nullopt;
}

Result<uint32_t> StagedCommit::insert(StagedShard& shard, const payload::PointId& id) {
    const std::optional<uint32_t> row = take_row(*shard.state);
    if (!row) {
        return Status::make_full("collection '", shard.collection->name(), "': all ",
                                 services_.sizes.rows_max,
                                 " rows are in use; rows of deleted points are reused after "
                                 "background garbage collection");
    }
    const std::string key = storage::id_key(shard.change.shard, id);
    std::vector<IdEntry> entries;
    if (is_beyond_last(shard, key)) {
        shard.state->last_id_key = key;
    } else {
        GRAPE_ASSIGN(entries, snapshot::read_id_entries(*services_.store, &keys_, key));
    }
    entries.insert(entries.begin(), IdEntry{*row, shard.next_version});
    batch_.put(key, storage::encode_id_entries(entries));
    keys_.ids.insert_or_assign(key, std::move(entries));
    const bool keeps_spelling = id.spelling() != 0 && shard.collection->record().keeps_spellings;
    if (keeps_spelling) GRAPE_TRY(services_.require_version_0_6());
    shard.state->rows.insert(*row, keeps_spelling ? id : id.without_spelling(), writer_);
    shard.change.inserted.push_back(*row);
    return *row;
}

void StagedCommit::remove(StagedShard& shard, uint32_t row) {
    snapshot::ShardState& state = *shard.state;
    shard.unwritten.forget(row);
    shard.removed.push_back(state.rows.id(row));
    private_bytes_ += kRowChangeBytes;
    state.remove(row, writer_);
    shard.change.deleted.push_back(row);
}

Status StagedCommit::forget_row(storage::ShardKey shard, const payload::PointId& id, uint32_t row,
                                uint64_t created_max) {
    const std::string key = storage::id_key(shard, id);
    GRAPE_ASSIGN(std::vector<IdEntry> entries,
                 snapshot::read_id_entries(*services_.store, &keys_, key));
    const size_t erased = std::erase_if(entries, [&](const IdEntry& entry) {
        return entry.row == row && entry.created_version <= created_max;
    });
    if (erased == 0) return {};
    if (entries.empty()) {
        batch_.remove(key);
    } else {
        batch_.put(key, storage::encode_id_entries(entries));
    }
    keys_.ids.insert_or_assign(key, std::move(entries));
    return {};
}

Status StagedCommit::put_point(StagedShard& shard, uint32_t row, std::string_view payload,
                               bool inserted) {
    if (!inserted) shard.unwritten.forget(row);
    return write_point(shard, row, payload, inserted);
}

Status StagedCommit::write_point(StagedShard& shard, uint32_t row, std::string_view payload,
                                 bool inserted) {
    snapshot::RowTable& rows = shard.state->rows;
    const Status readable = payload::validate_payload(payload);
    if (!readable.ok()) {
        return Status::make_internal("point ", rows.id(row).to_string(), ": ", readable.message());
    }
    std::string id;
    rows.id(row).append_spelled_key(id);
    const std::string key = storage::point_key(shard.change.shard, row, shard.next_version);
    std::string value = storage::encode_point(id, payload);
    shard.state->payloads.note_written(row, value.size());
    if (!inserted) shard.state->payloads.note_dead(row, rows.payload_version(row));
    batch_.put(key, value);
    keys_.points.insert_or_assign(key, std::move(value));
    if (!inserted) shard.change.put.push_back(row);
    shard.payloads.emplace_back(row, base::checksum(payload));
    rows.set_payload_version(row, shard.next_version, writer_);
    rows.set_version(row, shard.next_version, writer_);
    return maybe_spill();
}

Status StagedCommit::put_draft(StagedShard& shard, uint32_t row, payload::PayloadDraft draft) {
    GRAPE_DCHECK(shard.state->rows.payload_version(row) == shard.next_version);
    StagedPayloads& unwritten = shard.unwritten;
    unwritten.keep(row, std::move(draft));
    const bool fits =
        unwritten.drafts.size() == 1 || unwritten.bytes <= services_.sizes.batch_bytes;
    return fits ? Status() : write_drafts(shard);
}

Status StagedCommit::write_drafts(StagedShard& shard) {
    const StagedPayloads unwritten = std::exchange(shard.unwritten, {});
    for (const auto& [row, draft] : unwritten.drafts) {
        GRAPE_ASSIGN(const std::string payload, draft.encode());
        GRAPE_TRY(put_point(shard, row, payload, false));
    }
    return {};
}

Status StagedCommit::write_excerpts(StagedShard& shard, const query::Filter& filter) {
    StagedPayloads& unwritten = shard.unwritten;
    if (unwritten.drafts.empty()) return {};
    payload::PathTree paths;
    add_paths(filter, paths);
    for (const uint32_t row : unwritten.rows_to_write(paths)) {
        if (const std::optional<std::string> excerpt = unwritten.excerpt(row, paths)) {
            count_rewritten(excerpt->size());
            GRAPE_TRY(write_point(shard, row, *excerpt, false));
            continue;
        }
        GRAPE_ASSIGN(const std::string payload, unwritten.drafts.at(row).encode());
        GRAPE_TRY(put_point(shard, row, payload, false));
    }
    return {};
}

Status StagedCommit::prepare_reads(StagedShard& shard, const query::Filter* filter) {
    GRAPE_TRY(filter == nullptr ? write_drafts(shard) : write_excerpts(shard, *filter));
    const std::array lists = {&shard.change.inserted, &shard.change.put, &shard.change.deleted};
    std::vector<uint32_t> changed;
    for (size_t i = 0; i < lists.size(); ++i) {
        const auto rows = std::span(*lists[i]).subspan(shard.prepared_rows[i]);
        changed.insert(changed.end(), rows.begin(), rows.end());
        shard.prepared_rows[i] = lists[i]->size();
    }
    std::ranges::sort(changed);
    changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
    snapshot::ShardState& state = *shard.state;
    state.row_sets.update(state.rows, changed);
    if (state.staged_fields == nullptr)
        state.staged_fields = std::make_shared<snapshot::StagedFields>();
    return state.staged_fields->update(services_, source(shard), changed);
}

uint8_t* StagedCommit::put_vector(StagedShard& shard, uint32_t vector, uint32_t row,
                                  uint32_t size_bytes) {
    snapshot::ShardState& state = *shard.state;
    state.mark_deleted(vector, state.rows.location(row, vector), writer_);
    const auto [location, memory] =
        state.append_vector(*shard.collection, vector, {row, shard.next_version}, size_bytes);
    state.rows.set_location(row, vector, location, writer_);
    state.rows.set_version(row, shard.next_version, writer_);
    private_bytes_ += kRowChangeBytes + size_bytes;
    shard.touched.emplace_back(vector, row);
    return memory;
}

void StagedCommit::remove_vector(StagedShard& shard, uint32_t vector, uint32_t row) {
    snapshot::ShardState& state = *shard.state;
    const snapshot::Location location = state.rows.location(row, vector);
    if (location.none()) return;
    state.mark_deleted(vector, location, writer_);
    state.rows.set_location(row, vector, {}, writer_);
    private_bytes_ += kRowChangeBytes;
    state.rows.set_version(row, shard.next_version, writer_);
    shard.touched.emplace_back(vector, row);
}

Status StagedCommit::maybe_spill() {
    GRAPE_TRY(stop_.check());
    if (private_bytes_max_) {
        private_bytes_ += kRowChangeBytes + batch_.size_bytes();
        batch_.clear();
        if (private_bytes_ <= *private_bytes_max_) return {};
        return Status::make_limit("transaction: its writes need too much memory (maximum ",
                                  *private_bytes_max_, " bytes)");
    }
    if (!alone_) {
        // Too large for a shared group: the commit queue runs the change again alone.
        const bool large = batch_.size_bytes() > 2 * services_.sizes.batch_bytes;
        return large ? Status::make_cancelled() : Status();
    }
    if (batch_.size_bytes() < services_.sizes.batch_bytes) return {};
    // After a crash, recovery deletes the keys of this commit only in shards that the undo record
    // lists. So a shard must be listed no later than in the batch with its first key.
    if (undo_shards_ != shards_.size()) {
        batch_.put(storage::undo_key(), storage::encode(undo_record()));
        undo_shards_ = shards_.size();
    }
    // Report the undo record before writing, because a failed write may still have reached the
    // store.
    if (spilled_ != nullptr) *spilled_ = undo_record();
    GRAPE_TRY(services_.store->write(batch_, storage::Sync::no));
    batch_.clear();
    keys_.clear();
    return {};
}

storage::UndoRecord StagedCommit::undo_record() const {
    storage::UndoRecord out{commit_, {}};
    for (const auto& [key, shard] : shards_) out.shards.push_back({key, shard.next_version});
    return out;
}

// Adds the payloads that this request wrote to the payload indexes. This is done once at the end,
// because a request may write the same point several times.
Status StagedCommit::index_payloads(StagedShard& shard) {
    if (shard.state->fields.empty()) return {};
    std::vector<uint32_t> rows = shard.change.inserted;
    rows.insert(rows.end(), shard.change.put.begin(), shard.change.put.end());
    std::sort(rows.begin(), rows.end());
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    index::field::FieldValues values;
    const snapshot::ShardSnapshot staged = source(shard);
    for (const uint32_t row : rows) {
        if (!shard.state->rows.alive(row)) continue;
        GRAPE_ASSIGN(const std::string bytes, staged.payload(row));
        for (const snapshot::Collection::Field& schema : shard.collection->fields()) {
            snapshot::FieldSegments* field = shard.state->field(schema.number);
            index::field::extract_field(payload::PayloadView(bytes), schema.path, schema.type,
                                        values);
            if (field != nullptr) field->put(row, shard.next_version, values);
        }
    }
    return {};
}

// Collects the new vectors and writes the tombstones.
Status StagedCommit::seal_vectors(StagedShard& shard, ChangeHash& hash) {
    const snapshot::ShardState& state = *shard.state;
    const storage::ShardKey key = shard.change.shard;
    std::sort(shard.touched.begin(), shard.touched.end());
    const auto last = std::unique(shard.touched.begin(), shard.touched.end());
    std::string id;
    for (auto at = shard.touched.begin(); at != last; ++at) {
        const auto [vector, row] = *at;
        if (!state.rows.alive(row)) continue;
        shard.change.vectors.push_back(row);
        id.clear();
        state.rows.id(row).append_key(id);
        const snapshot::Location location = state.rows.location(row, vector);
        const uint32_t vector_id = shard.collection->vector(vector).id;
        if (location.none()) {
            hash.add_removed_vector(id, vector_id);
            batch_.put(storage::pending_key(key, vector_id, row, shard.next_version), "");
            GRAPE_TRY(maybe_spill());
            continue;
        }
        GRAPE_ASSIGN(const index::VectorBlock block, state.vector_at(vector, location));
        const base::Bytes stored = block.at(location.position);
        hash.add_vector(id, vector_id, stored);
        if (shard.collection->has_zero_with_cosine(vector, stored)) {
            GRAPE_TRY(services_.require_version_0_4());
        }
        writes_.push_back({key, vector_id, row, shard.next_version, stored});
        vector_bytes_ += stored.size();
    }
    return {};
}

// `hash` already covers the changed vectors.
void StagedCommit::create_version(StagedShard& shard, ChangeHash& hash) {
    snapshot::ShardState& state = *shard.state;
    std::string id;
    for (const payload::PointId& removed : shard.removed) {
        id.clear();
        removed.append_key(id);
        hash.add_deleted(id);
    }
    if (shard.deleted_vector) hash.add_deleted_vector(*shard.deleted_vector);
    // Only the last payload of each row counts.
    std::stable_sort(shard.payloads.begin(), shard.payloads.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    for (size_t i = 0; i < shard.payloads.size(); ++i) {
        const auto [row, checksum] = shard.payloads[i];
        const bool replaced = i + 1 < shard.payloads.size() && shard.payloads[i + 1].first == row;
        if (replaced || !state.rows.alive(row)) continue;
        id.clear();
        state.rows.id(row).append_key(id);
        hash.add_payload(id, checksum);
    }
    if (state.version.number == state.checkpoint) state.unflushed_since = commit_;
    if (shard.previous_hash) state.version.history_hash = *shard.previous_hash;
    state.version = hash.next(state.version);
    shard.change.version = state.version;
}

Status StagedCommit::seal() {
    for (auto& [key, shard] : shards_) {
        GRAPE_TRY(write_drafts(shard));
        shard.state->staged_fields.reset();
        shard.state->row_sets.clear();
        ChangeHash hash;
        GRAPE_TRY(seal_vectors(shard, hash));
        GRAPE_TRY(index_payloads(shard));
        if (shard.change.rows() != 0 || shard.deleted_vector || shard.previous_hash) {
            GRAPE_DCHECK(is_commit_);
            create_version(shard, hash);
            record_.changes.push_back(shard.change);
            GRAPE_TRY(append_to_feed(*this, shard));
        }
        if (state_.collections.find(key.collection) != nullptr) {
            state_.put({shard.collection, std::make_shared<snapshot::LazyShard>(shard.state)},
                       writer_);
        }
    }
    for (auto& [key, shard] : shards_) {
        GRAPE_TRY(trim_feed(*this, shard));
        if (!shard.has_new_record) continue;
        batch_.put(storage::collection_key(key.collection),
                   storage::encode(shard.collection->record()));
    }
    return {};
}

namespace {

// Deletes the keys of an unfinished commit, in batches of limited size. Lost keys must not stop it,
// because the database could then not be opened.
class Cleaner {
  public:
    explicit Cleaner(storage::Store& store) : store_(store) {}

    Status clean_ids(const storage::UndoRecord::Shard& of) {
        return storage::scan_remains(
            store_, storage::shard_prefix(storage::Tree::ids, of.shard),
            [&](std::string_view key, std::string_view value) -> Status {
                GRAPE_ASSIGN(std::vector<IdEntry> entries, storage::decode_id_entries(value));
                const size_t before = entries.size();
                std::erase_if(entries,
                              [&](const IdEntry& e) { return e.created_version >= of.version; });
                if (entries.size() == before) return {};
                if (entries.empty()) {
                    batch_.remove(key);
                } else {
                    batch_.put(key, storage::encode_id_entries(entries));
                }
                return write_when_large();
            });
    }

    // Deletes the shard's keys that contain the version of the unfinished commit or a higher one.
    // `parse` decodes a key.
    template <typename Parse>
    Status clean_tree(storage::Tree tree, const storage::UndoRecord::Shard& of, Parse parse) {
        return storage::scan_remains(store_, storage::shard_prefix(tree, of.shard),
                                     [&](std::string_view key, std::string_view) -> Status {
                                         const auto parsed = parse(key);
                                         if (parsed && parsed->version >= of.version)
                                             batch_.remove(key);
                                         return write_when_large();
                                     });
    }

    Status finish() {
        batch_.remove(storage::undo_key());
        return store_.write(batch_, storage::Sync::yes);
    }

  private:
    Status write_when_large() {
        constexpr size_t kSmallBytes = 16u << 10;  // the disk may be nearly full
        if (batch_.size_bytes() < kSmallBytes) return {};
        Status written = store_.write(batch_, storage::Sync::no);
        if (written.is_shortage() && store_.settle().ok())
            written = store_.write(batch_, storage::Sync::no);
        GRAPE_TRY(written);
        batch_.clear();
        return {};
    }

    storage::Store& store_;
    storage::WriteBatch batch_;
};

}  // namespace

Status clean_unfinished(storage::Store& store, const storage::UndoRecord& undo) {
    Cleaner cleaner(store);
    for (const storage::UndoRecord::Shard& shard : undo.shards) {
        GRAPE_TRY(cleaner.clean_ids(shard));
        GRAPE_TRY(cleaner.clean_tree(storage::Tree::points, shard, storage::parse_point_key));
        GRAPE_TRY(cleaner.clean_tree(storage::Tree::pending, shard, storage::parse_pending_key));
        GRAPE_TRY(cleaner.clean_tree(storage::Tree::feed, shard, storage::parse_feed_key));
    }
    return cleaner.finish();
}

}  // namespace grape::engine::commit
