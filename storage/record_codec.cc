#include "storage/record_codec.h"

#include <algorithm>
#include <cstring>

#include "core/base/bytes.h"
#include "core/base/limits.h"
#include "schema/record_generated.h"
#include "storage/row_set.h"

namespace grape::storage {
namespace {

using base::Result;
using base::Status;
namespace record = grape::fb::record;

constexpr uint32_t kVerifyDepth = 8;

// An 8-byte-aligned form of a stored value, copied only if necessary. FlatBuffers reads numbers in
// place and needs that alignment; values from the store may start at any address.
class Aligned {
  public:
    explicit Aligned(std::string_view bytes) : bytes_(bytes) {
        if (reinterpret_cast<uintptr_t>(bytes.data()) % alignof(uint64_t) == 0) return;
        copy_.resize(bytes.size() / sizeof(uint64_t) + 1);
        std::memcpy(copy_.data(), bytes.data(), bytes.size());
        bytes_ = {reinterpret_cast<const char*>(copy_.data()), bytes.size()};
    }
    Aligned(const Aligned&) = delete;
    Aligned& operator=(const Aligned&) = delete;
    std::string_view bytes() const { return bytes_; }

  private:
    std::vector<uint64_t> copy_;
    std::string_view bytes_;
};

// Verifies the buffer and returns its root table, or null if it is malformed.
template <typename Table>
const Table* root(const Aligned& aligned) {
    const std::string_view bytes = aligned.bytes();
    flatbuffers::Verifier verifier(reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size(),
                                   kVerifyDepth, static_cast<uint32_t>(bytes.size() / 4 + 16));
    return verifier.VerifyBuffer<Table>(nullptr) ? flatbuffers::GetRoot<Table>(bytes.data())
                                                 : nullptr;
}

template <typename Table>
std::string finish(flatbuffers::FlatBufferBuilder& builder, flatbuffers::Offset<Table> table) {
    builder.Finish(table);
    return std::string(reinterpret_cast<const char*>(builder.GetBufferPointer()),
                       builder.GetSize());
}

auto bytes_vector(flatbuffers::FlatBufferBuilder& builder, std::string_view bytes) {
    return builder.CreateVector(reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
}

std::string_view text(const flatbuffers::String* value) {
    return value == nullptr ? std::string_view() : std::string_view(value->c_str(), value->size());
}
std::string_view text(const flatbuffers::Vector<uint8_t>* value) {
    if (value == nullptr) return {};
    return {reinterpret_cast<const char*>(value->data()), value->size()};
}

Status malformed(std::string_view what) {
    return Status::make_corrupt("store: malformed ", what, " record");
}

// A record with a fixed layout consists of its numbers, in little-endian order.
template <typename... Numbers>
std::string encode_numbers(Numbers... numbers) {
    std::string out;
    (base::append_le(out, numbers), ...);
    return out;
}

template <typename... Numbers>
Status decode_numbers(std::string_view bytes, std::string_view what, Numbers&... numbers) {
    base::ByteReader in(bytes);
    ((numbers = in.le<Numbers>()), ...);
    return in.done() ? Status() : malformed(what);
}

Result<VectorRecord> decode_vector(const record::VectorRecord& in) {
    VectorRecord out;
    out.id = in.id();
    out.name = text(in.name());
    out.size = in.size();
    if (in.distance() < 1 || in.distance() > 5 || in.datatype() < 1 || in.datatype() > 7 ||
        (in.distance() == 5 && !vector::is_byte(static_cast<vector::Datatype>(in.datatype()))) ||
        in.placement() > 2 || in.kind() > 2 || out.size > base::limits::dim_max) {
        return malformed("vector");
    }
    out.kind = static_cast<vector::VectorKind>(in.kind());
    out.idf = in.idf();
    out.model = text(in.model());
    out.quantization = text(in.quantization());
    out.qdrant_settings = text(in.qdrant_settings());
    const bool sparse = out.kind == vector::VectorKind::sparse;
    if (sparse != (out.size == 0) || (out.idf && !sparse)) return malformed("vector");
    out.distance = static_cast<vector::Distance>(in.distance());
    out.datatype = static_cast<vector::Datatype>(in.datatype());
    out.placement = static_cast<Placement>(in.placement());
    return out;
}

Status decode_fields(const record::CollectionRecord& in, CollectionRecord& out) {
    out.next_field = in.next_field();
    if (in.fields() == nullptr) return {};
    for (const record::FieldRecord* each : *in.fields()) {
        // Numbers must ascend, which also rules out duplicates.
        const bool ascends = out.fields.empty() || out.fields.back().number < each->number();
        if (!ascends || each->number() >= out.next_field ||
            out.next_field > base::limits::field_number_max ||
            out.fields.size() == base::limits::fields_per_collection_max) {
            return malformed("collection");
        }
        out.fields.push_back({each->number(), std::string(text(each->path())), each->kind(),
                              std::string(text(each->schema())), each->automatic()});
    }
    return {};
}

Result<ShardChange> decode_change(const record::ShardChange& in) {
    ShardChange out;
    out.shard = {in.collection(), in.shard()};
    out.version = {in.version(), in.history_hash()};
    GRAPE_ASSIGN(out.put, decode_row_set(text(in.put())));
    GRAPE_ASSIGN(out.vectors, decode_row_set(text(in.vectors())));
    GRAPE_ASSIGN(out.deleted, decode_row_set(text(in.deleted())));
    GRAPE_ASSIGN(out.inserted, decode_row_set(text(in.inserted())));
    out.log_vectors = in.log_vectors();
    return out;
}

}  // namespace

std::string encode(const CollectionRecord& in) {
    flatbuffers::FlatBufferBuilder builder;
    std::vector<flatbuffers::Offset<record::VectorRecord>> vectors;
    for (const VectorRecord& each : in.vectors) {
        const auto name = builder.CreateString(each.name);
        const auto model = each.model.empty() ? 0 : builder.CreateString(each.model);
        const auto quantization =
            each.quantization.empty() ? 0 : bytes_vector(builder, each.quantization);
        const auto qdrant_settings =
            each.qdrant_settings.empty() ? 0 : bytes_vector(builder, each.qdrant_settings);
        vectors.push_back(record::CreateVectorRecord(
            builder, each.id, name, each.size, static_cast<uint8_t>(each.distance),
            static_cast<uint8_t>(each.datatype), static_cast<uint8_t>(each.placement),
            static_cast<uint8_t>(each.kind), each.idf, model, quantization, qdrant_settings));
    }
    std::vector<flatbuffers::Offset<record::FieldRecord>> fields;
    for (const FieldRecord& each : in.fields) {
        const auto path = builder.CreateString(each.path);
        const auto schema = bytes_vector(builder, each.schema);
        fields.push_back(record::CreateFieldRecord(builder, each.number, path, each.kind, schema,
                                                   each.automatic));
    }
    const auto name = builder.CreateString(in.name);
    const auto list = builder.CreateVector(vectors);
    const auto metadata = bytes_vector(builder, in.metadata);
    const auto settings = in.settings.empty() ? 0 : bytes_vector(builder, in.settings);
    const auto ttl_field = in.ttl_field.empty() ? 0 : builder.CreateString(in.ttl_field);
    flatbuffers::Optional<uint16_t> zone_lag;
    if (in.zone_lag_minutes) zone_lag = *in.zone_lag_minutes;
    const auto field_list = fields.empty() ? 0 : builder.CreateVector(fields);
    return finish(builder,
                  record::CreateCollectionRecord(
                      builder, in.number, name, in.created_commit, list, metadata, 1, field_list,
                      in.next_field, settings, in.next_vector_id, in.vector_deleted_version,
                      ttl_field, in.change_feed_commits, zone_lag, in.keeps_spellings));
}

Result<CollectionRecord> decode_collection(std::string_view bytes) {
    const Aligned aligned(bytes);
    const auto* in = root<record::CollectionRecord>(aligned);
    if (in == nullptr || in->shard_count() != 1) return malformed("collection");
    CollectionRecord out;
    out.number = in->number();
    out.name = text(in->name());
    out.created_commit = in->created_commit();
    out.metadata = text(in->metadata());
    out.settings = text(in->settings());
    out.next_vector_id = in->next_vector_id();
    out.vector_deleted_version = in->vector_deleted_version();
    out.ttl_field = text(in->ttl_field());
    out.change_feed_commits = in->change_feed_commits();
    if (const auto lag = in->zone_lag_minutes()) out.zone_lag_minutes = *lag;
    out.keeps_spellings = in->keeps_spellings();
    if (out.next_vector_id > kGraphIndexBase) return malformed("collection");
    if (in->vectors() != nullptr) {
        for (const record::VectorRecord* each : *in->vectors()) {
            GRAPE_ASSIGN(VectorRecord vector_record, decode_vector(*each));
            const bool is_new =
                std::ranges::count(out.vectors, vector_record.id, &VectorRecord::id) == 0;
            if (!is_new || vector_record.id >= out.next_vector_id ||
                out.vectors.size() == base::limits::vectors_per_collection_max) {
                return malformed("collection");
            }
            out.vectors.push_back(std::move(vector_record));
        }
    }
    GRAPE_TRY(decode_fields(*in, out));
    return out;
}

std::string encode(const SegmentRecord& in) {
    flatbuffers::FlatBufferBuilder builder;
    const auto recall = in.recall.empty() ? 0 : bytes_vector(builder, in.recall);
    return finish(
        builder, record::CreateSegmentRecord(
                     builder, in.blob.file_number, in.blob.size_bytes, in.blob.root_checksum,
                     in.offset, in.length, in.segment_id, in.count, in.checkpoint, in.after_version,
                     recall, static_cast<uint8_t>(in.role), in.blob.linked_number));
}

Result<SegmentRecord> decode_segment(std::string_view bytes) {
    const Aligned aligned(bytes);
    const auto* in = root<record::SegmentRecord>(aligned);
    if (in == nullptr) return malformed("segment");
    SegmentRecord out;
    out.blob = {in->file_number(), in->file_bytes(), in->root_checksum(), in->linked_number()};
    out.offset = in->offset();
    out.length = in->length();
    out.segment_id = in->segment_id();
    out.count = in->count();
    out.checkpoint = in->checkpoint();
    out.after_version = in->after_version();
    out.recall = text(in->recall());
    out.role = static_cast<IndexRole>(in->role());
    return out;
}

std::string encode(const CommitRecord& in) {
    flatbuffers::FlatBufferBuilder builder;
    std::vector<flatbuffers::Offset<record::ShardChange>> changes;
    for (const ShardChange& each : in.changes) {
        const auto put = bytes_vector(builder, encode_row_set(each.put));
        const auto vectors = bytes_vector(builder, encode_row_set(each.vectors));
        const auto deleted = bytes_vector(builder, encode_row_set(each.deleted));
        const auto inserted = bytes_vector(builder, encode_row_set(each.inserted));
        changes.push_back(record::CreateShardChange(
            builder, each.shard.collection, each.shard.shard, each.version.number,
            each.version.history_hash, inserted, put, vectors, deleted, each.log_vectors));
    }
    const auto list = builder.CreateVector(changes);
    const auto key = builder.CreateString(in.idempotency_key);
    return finish(builder, record::CreateCommitRecord(builder, in.number, in.previous, in.wall_ms,
                                                      list, key, in.log_file, in.log_length));
}

Result<CommitRecord> decode_commit(std::string_view bytes) {
    const Aligned aligned(bytes);
    const auto* in = root<record::CommitRecord>(aligned);
    if (in == nullptr) return malformed("commit");
    CommitRecord out;
    out.number = in->number();
    out.previous = in->previous();
    out.wall_ms = in->wall_ms();
    out.idempotency_key = text(in->idempotency_key());
    out.log_file = in->log_file();
    out.log_length = in->log_length();
    if (in->changes() != nullptr) {
        for (const record::ShardChange* each : *in->changes()) {
            GRAPE_ASSIGN(ShardChange change, decode_change(*each));
            out.changes.push_back(std::move(change));
        }
    }
    return out;
}

std::string encode_id_entries(const std::vector<IdEntry>& entries) {
    std::string out;
    for (const IdEntry& entry : entries) {
        base::append_varint(out, entry.row);
        base::append_varint(out, entry.created_version);
    }
    return out;
}

Result<std::vector<IdEntry>> decode_id_entries(std::string_view bytes) {
    std::vector<IdEntry> out;
    base::ByteReader in(bytes);
    while (in.ok() && !in.at_end()) {
        const uint64_t row = in.varint();
        const uint64_t created_version = in.varint();
        if (row > UINT32_MAX) in.fail();
        out.push_back({static_cast<uint32_t>(row), created_version});
    }
    if (!in.done()) return malformed("id");
    return out;
}

std::string encode_point(std::string_view id_key_part, std::string_view payload) {
    std::string out;
    out.reserve(id_key_part.size() + payload.size() + 2);
    base::append_varint(out, id_key_part.size());
    out.append(id_key_part);
    out.append(payload);
    return out;
}

Result<PointValue> decode_point(std::string_view bytes) {
    base::ByteReader in(bytes);
    PointValue out;
    out.id = in.bytes(in.varint());
    out.payload = in.rest();
    if (!in.done()) return malformed("point");
    return out;
}

std::string encode(const Settings& settings) {
    return encode_numbers(settings.next_collection);
}

Result<Settings> decode_settings(std::string_view bytes) {
    Settings out;
    GRAPE_TRY(decode_numbers(bytes, "settings", out.next_collection));
    return out;
}

std::string encode(const KeyUse& use) {
    return encode_numbers(use.commit, use.version, use.expires_wall_ms);
}

Result<KeyUse> decode_key_use(std::string_view bytes) {
    KeyUse out;
    GRAPE_TRY(
        decode_numbers(bytes, "idempotency key", out.commit, out.version, out.expires_wall_ms));
    return out;
}

std::string encode(const ShardVersion& version) {
    return encode_numbers(version.number, version.history_hash);
}

Result<ShardVersion> decode_shard_version(std::string_view bytes) {
    ShardVersion out;
    GRAPE_TRY(decode_numbers(bytes, "shard version", out.number, out.history_hash));
    return out;
}

std::string encode(const LogPosition& position) {
    return encode_numbers(position.length_bytes, position.chain);
}

Result<LogPosition> decode_log_position(uint64_t file_number, std::string_view bytes) {
    LogPosition out;
    out.file_number = file_number;
    GRAPE_TRY(decode_numbers(bytes, "vector log", out.length_bytes, out.chain));
    return out;
}

std::string encode(const FeedPart& part) {
    std::string out, id;
    base::append_le(out, part.commit);
    base::append_le(out,
                    static_cast<uint8_t>((part.is_last ? 1 : 0) | (part.vector_deleted ? 2 : 0)));
    for (const FeedPart::Change& change : part.changes) {
        id.clear();
        change.id.append_spelled_key(id);
        base::append_varint(out, 2 * id.size() + (change.is_deleted ? 1 : 0));
        out.append(id);
    }
    return out;
}

Result<FeedPart> decode_feed_part(std::string_view bytes) {
    base::ByteReader in(bytes);
    FeedPart out;
    out.commit = in.le<uint64_t>();
    const auto flags = in.le<uint8_t>();
    out.is_last = (flags & 1) != 0;
    out.vector_deleted = (flags & 2) != 0;
    while (in.ok() && !in.at_end() && out.changes.size() < FeedPart::kChangesMax) {
        const uint64_t head = in.varint();
        Result<payload::PointId> id = payload::PointId::from_spelled_key(in.bytes(head / 2));
        if (!id.ok()) return malformed("change feed");
        out.changes.push_back({std::move(id).value(), head % 2 != 0});
    }
    const bool is_full = out.changes.size() == FeedPart::kChangesMax;
    if (!in.done() || flags > 3 || !(out.is_last || is_full)) return malformed("change feed");
    return out;
}

std::string encode(const UndoRecord& undo) {
    std::string out;
    base::append_le(out, undo.commit);
    for (const UndoRecord::Shard& each : undo.shards) {
        base::append_le(out, each.shard.collection);
        base::append_le(out, each.shard.shard);
        base::append_le(out, each.version);
    }
    return out;
}

Result<UndoRecord> decode_undo_record(std::string_view bytes) {
    base::ByteReader in(bytes);
    UndoRecord out;
    out.commit = in.le<uint64_t>();
    while (in.ok() && !in.at_end()) {
        const auto collection = in.le<uint32_t>();
        const auto shard = in.le<uint32_t>();
        const auto version = in.le<uint64_t>();
        out.shards.push_back({{collection, shard}, version});
    }
    if (!in.done()) return malformed("undo");
    return out;
}

}  // namespace grape::storage
