#include "core/engine/write/write_fields.h"

#include <algorithm>
#include <set>

#include "core/engine/snapshot/payload_index.h"
#include "core/index/text/stopwords.h"
#include "core/request/field_schema.h"

namespace grape::engine::write {

using base::Result;
using base::Status;

namespace {

// Reading more points would block the commit queue for too long. Compaction indexes them instead.
constexpr uint32_t kCoverRowsMax = 4096;

std::string stored_schema(const request::FieldSchema& schema) {
    return payload::encode_payload_value(request::field_schema_json(schema));
}

bool has_settings(const storage::FieldRecord& field, request::FieldSchema schema) {
    if (field.schema == stored_schema(schema)) return true;
    schema.text.version.reset();
    return schema.keeps_token_version && field.schema == stored_schema(schema);
}

bool is_unknown_to_version_0_3(const index::text::TextOptions& text) {
    const auto is_new = [](const std::string& language) {
        return !index::text::stopwords_of(language);
    };
    return text.version || text.tokenizer == index::text::TextOptions::Kind::code ||
           std::ranges::any_of(text.stopword_languages, is_new);
}

// Stores a changed collection record and returns the shard of the collection.
Result<commit::StagedShard*> change_record(commit::StagedCommit& staged,
                                           const snapshot::CollectionState& old,
                                           storage::CollectionRecord record) {
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(old));
    GRAPE_ASSIGN(shard->collection, snapshot::Collection::make(std::move(record)));
    staged.batch().put(storage::collection_key(shard->collection->number()),
                       storage::encode(shard->collection->record()));
    return shard;
}

// Removes a payload index from the shard, and its segment records from the store. `old_files`
// receives the files that no other payload index uses.
void delete_field(commit::StagedCommit& staged, commit::StagedShard& shard, uint32_t number,
                  std::vector<uint64_t>* old_files) {
    snapshot::ShardState& state = *shard.state;
    std::set<uint64_t> gone, kept;
    const uint32_t index = storage::kFieldIndexBase + number;
    for (const snapshot::FieldSegments& field : state.fields) {
        for (const auto& segment : field.files) {
            const uint64_t file = segment->section().blob().identity().file_number;
            (field.number == number ? gone : kept).insert(file);
            if (field.number == number) {
                staged.batch().remove(
                    storage::segment_key(shard.change.shard, index, segment->id()));
            }
        }
    }
    std::erase_if(state.fields,
                  [number](const snapshot::FieldSegments& each) { return each.number == number; });
    old_files->clear();
    std::set_difference(gone.begin(), gone.end(), kept.begin(), kept.end(),
                        std::back_inserter(*old_files));
    for (const uint64_t file : *old_files) staged.delete_file(file);
}

// Returns an error if expiry needs the index of this field, which has the type datetime.
Status check_not_needed(const storage::CollectionRecord& record, const std::string& path) {
    if (record.ttl_field != path) return {};
    return Status::make_invalid("field_name: the datetime index of '", path,
                                "' cannot be deleted or replaced while '", path,
                                "' is the ttl_field of the collection");
}

}  // namespace

Status apply_create_field(commit::StagedCommit& staged, const request::CreateFieldIndex& request,
                          std::vector<uint64_t>* old_files) {
    GRAPE_ASSIGN(const snapshot::CollectionState* old, staged.find(request.collection));
    storage::CollectionRecord record = old->collection->record();
    const std::string path = request.field.to_string();
    const std::optional<std::string>& nested = request.schema.nested;
    if (nested && !path.starts_with(*nested + "[].")) {
        return Status::make_invalid("field_schema.nested: the field must begin with '", *nested,
                                    "[].'");
    }
    const std::string schema = stored_schema(request.schema);
    const auto same = std::find_if(record.fields.begin(), record.fields.end(),
                                   [&path](const auto& each) { return each.path == path; });
    std::optional<uint32_t> replaced;
    if (same != record.fields.end()) {
        if (request.schema.automatic || (has_settings(*same, request.schema) && !same->automatic))
            return {};
        if (request.schema.kind != index::field::FieldKind::datetime) {
            GRAPE_TRY(check_not_needed(record, path));
        }
        replaced = same->number;
        record.fields.erase(same);
    }
    if (record.fields.size() == base::limits::fields_per_collection_max) {
        return Status::make_limit(
            "field_name: the collection has too many payload indexes (maximum ",
            base::limits::fields_per_collection_max, ")");
    }
    if (record.next_field == base::limits::field_number_max) {
        return Status::make_limit("field_name: the collection has used up its numbers for ",
                                  "payload indexes (maximum ", base::limits::field_number_max, ")");
    }
    if (nested || is_unknown_to_version_0_3(request.schema.text))
        GRAPE_TRY(staged.services().require_version_0_4());
    const uint32_t number = record.next_field++;
    record.fields.push_back({number, path, static_cast<uint8_t>(request.schema.kind), schema,
                             request.schema.automatic});
    GRAPE_ASSIGN(commit::StagedShard * shard, change_record(staged, *old, std::move(record)));
    if (replaced) delete_field(staged, *shard, *replaced, old_files);
    snapshot::FieldSegments& field = shard->state->fields.emplace_back();
    field.number = number;
    field.type = shard->collection->fields().back().type;
    // Payloads of later versions are indexed when they are written, so only those up to the current
    // version are missing from the index.
    field.covered_after = shard->state->rows.live() == 0 ? 0 : shard->state->version.number;
    return {};
}

Status apply_delete_field(commit::StagedCommit& staged, const request::DeleteFieldIndex& request,
                          bool* existed, std::vector<uint64_t>* old_files) {
    GRAPE_ASSIGN(const snapshot::CollectionState* old, staged.find(request.collection));
    const snapshot::Collection::Field* field = old->collection->find_field(request.field);
    *existed = field != nullptr;
    if (field == nullptr) return {};
    const uint32_t number = field->number;
    storage::CollectionRecord record = old->collection->record();
    GRAPE_TRY(check_not_needed(record, request.field.to_string()));
    std::erase_if(record.fields, [number](const auto& each) { return each.number == number; });
    GRAPE_ASSIGN(commit::StagedShard * shard, change_record(staged, *old, std::move(record)));
    delete_field(staged, *shard, number, old_files);
    return {};
}

Status require_ttl_index(commit::StagedCommit& staged, const std::string& collection,
                         std::vector<uint64_t>* old_files) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(collection));
    const std::string& path = found->collection->record().ttl_field;
    if (path.empty()) return {};
    request::CreateFieldIndex wanted;
    wanted.collection = collection;
    GRAPE_ASSIGN(wanted.field, payload::JsonPath::parse(path, "ttl_field"));
    wanted.schema.kind = index::field::FieldKind::datetime;
    const snapshot::Collection::Field* existing = found->collection->find_field(wanted.field);
    if (existing != nullptr) {
        if (existing->schema.kind == wanted.schema.kind) return {};
        if (!existing->schema.automatic) {
            return Status::make_invalid("ttl_field: '", path, "' has an index of the type ",
                                        request::field_kind_name(existing->schema.kind),
                                        ", but must have one of the type datetime, or none");
        }
    }
    return apply_create_field(staged, wanted, old_files);
}

Status cover_fields(commit::StagedCommit& staged, const std::string& collection, bool* is_covered) {
    *is_covered = false;
    GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(collection));
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
    snapshot::ShardState& state = *shard->state;
    if (state.row_files != nullptr || state.rows.live() > kCoverRowsMax) return {};
    const snapshot::ShardSnapshot source = staged.source(*shard);
    for (snapshot::FieldSegments& field : state.fields) {
        if (field.covered_after == 0) continue;
        snapshot::FieldSegments added;
        added.type = field.type;
        const snapshot::Collection::Field* schema =
            shard->collection->field_of_number(field.number);
        GRAPE_TRY(snapshot::index_payloads(*schema, {0, field.covered_after}, source,
                                           staged.services().logger, added));
        field.in_memory.insert(field.in_memory.begin(), added.in_memory.begin(),
                               added.in_memory.end());
        field.covered_after = 0;
    }
    *is_covered = true;
    return {};
}

}  // namespace grape::engine::write
