#include "storage/old_data/old_records.h"

#include <algorithm>

#include "schema/record_0_1_generated.h"
#include "storage/row_set.h"

namespace grape::storage::old_data {
namespace {

using base::Result;
using base::Status;
namespace old = fb::record_0_1;

// Returns the verified root table, which points into `aligned`, or null.
template <typename Table>
const Table* verified_root(std::string_view bytes, std::vector<uint64_t>& aligned) {
    aligned.resize(bytes.size() / sizeof(uint64_t) + 1);
    std::ranges::copy(bytes, reinterpret_cast<char*>(aligned.data()));
    flatbuffers::Verifier verifier(reinterpret_cast<const uint8_t*>(aligned.data()), bytes.size());
    if (!verifier.VerifyBuffer<Table>(nullptr)) return nullptr;
    return flatbuffers::GetRoot<Table>(aligned.data());
}

template <typename Byte>
std::string string_of(const flatbuffers::Vector<Byte>* bytes) {
    if (bytes == nullptr) return {};
    return {reinterpret_cast<const char*>(bytes->data()), bytes->size()};
}

Status malformed_record(std::string_view what) {
    return Status::make_corrupt("store: malformed ", what, " record");
}

}  // namespace

Result<CollectionRecord> decode_old_collection(std::string_view bytes) {
    std::vector<uint64_t> aligned;
    const auto* in = verified_root<old::CollectionRecord>(bytes, aligned);
    if (in == nullptr || in->vectors() == nullptr) return malformed_record("collection");
    CollectionRecord out;
    out.number = in->number();
    out.name = string_of(in->name());
    out.created_commit = in->created_commit();
    out.metadata = string_of(in->metadata());
    out.next_field = in->next_field();
    for (const old::VectorRecord* each : *in->vectors()) {
        VectorRecord& record = out.vectors.emplace_back();
        record.id = out.next_vector_id++;
        if (each->number() != record.id) return malformed_record("vector");
        record.name = string_of(each->name());
        record.size = each->size();
        record.distance = static_cast<vector::Distance>(each->distance());
        record.datatype = static_cast<vector::Datatype>(each->datatype());
        record.placement = static_cast<Placement>(each->placement());
    }
    if (in->fields() != nullptr) {
        for (const old::FieldRecord* each : *in->fields()) {
            out.fields.push_back({each->number(), string_of(each->path()), each->kind(),
                                  string_of(each->schema()), each->automatic()});
        }
    }
    return decode_collection(encode(out));  // validates the values
}

Result<CommitRecord> decode_old_commit(std::string_view bytes) {
    std::vector<uint64_t> aligned;
    const auto* in = verified_root<old::CommitRecord>(bytes, aligned);
    if (in == nullptr || in->changes() == nullptr) return malformed_record("commit");
    CommitRecord out;
    out.number = in->number();
    out.previous = in->previous();
    out.wall_ms = in->wall_ms();
    for (const old::ShardChange* each : *in->changes()) {
        ShardChange& change = out.changes.emplace_back();
        change.shard = {each->collection(), each->shard()};
        change.version.number = out.number;
        change.log_vectors = each->log_vectors();
        GRAPE_ASSIGN(change.deleted, decode_row_set(string_of(each->deleted())));
    }
    return out;
}

Result<KeyUse> decode_old_key_use(std::string_view bytes) {
    base::ByteReader in(bytes);
    KeyUse use;
    use.commit = in.le<uint64_t>();
    use.version = use.commit;
    use.expires_wall_ms = in.le<uint64_t>();
    if (!in.done()) return malformed_record("idempotency key");
    return use;
}

}  // namespace grape::storage::old_data
