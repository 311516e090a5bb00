#include "core/engine/snapshot/staged_fields.h"

#include "core/base/check.h"

namespace grape::engine::snapshot {
namespace {

// Indexing a row costs about as much as reading its payload a few times, or as scanning its entry
// in an in-memory segment some dozen times.
constexpr uint64_t kUsesForOverlay = 4, kUsesToReplaceMemory = 64;
constexpr uint64_t kOverlayBytesMax = 256u << 20;

}  // namespace

void StagedFields::use(uint32_t number, query::FieldIndex& index) {
    Field& field = fields_[number];
    ++field.uses;
    index.overlay = field.overlay.get();
    index.overlay_replaces_memory = field.overlay != nullptr && field.replaces_memory;
}

bool StagedFields::Field::reserve() {
    const uint64_t bytes = overlay->heap_bytes();
    const uint64_t more = bytes - std::min(bytes, memory.bytes());
    if (bytes <= kOverlayBytesMax && memory.grow(more, "payload index").ok()) return true;
    overlay.reset();
    memory.release();
    return false;
}

void StagedFields::Field::copy_memory_segments(const ShardSnapshot& shard,
                                               const FieldSegments& segments) {
    replaces_memory = true;
    for (const FieldMemoryPart& part : segments.in_memory) {
        for (uint32_t i = 0; i < part.length; ++i) {
            const auto& entry = part.segment->entry(i);
            if (!shard.alive(entry.row) || shard.written_at(entry.row) != entry.version) continue;
            overlay->put(entry.row, part.segment->facts(entry), part.segment->keys(entry));
            if (!reserve()) return;
        }
    }
}

base::Status StagedFields::Field::add_rows(const ShardSnapshot& shard,
                                           const Collection::Field& schema,
                                           std::span<const uint32_t> rows) {
    index::field::FieldValues values;
    for (const uint32_t row : rows) {
        if (!shard.alive(row)) {
            overlay->erase(row);
            continue;
        }
        GRAPE_ASSIGN(const std::string bytes, shard.payload(row));
        index::field::extract_field(payload::PayloadView(bytes), schema.path, schema.type, values);
        overlay->put(row, values.facts, values.keys());
        if (!reserve()) break;
    }
    return {};
}

base::Status StagedFields::update(const Services& services, const ShardSnapshot& shard,
                                  std::span<const uint32_t> changed) {
    GRAPE_DCHECK(!shard.published());
    const uint64_t bytes_max = std::min(kOverlayBytesMax, services.request_bytes_max / 2);
    for (const Collection::Field& schema : shard.collection().fields()) {
        const auto found = fields_.find(schema.number);
        if (found == fields_.end()) continue;
        Field& field = found->second;
        if (field.overlay != nullptr) {
            GRAPE_TRY(field.add_rows(shard, schema, changed));
        } else if (!field.was_built && field.uses >= kUsesForOverlay) {
            field.was_built = true;
            field.overlay = std::make_unique<index::field::FieldOverlay>();
            field.memory = base::MemoryHold(services.request_memory, bytes_max);
            std::vector<uint32_t> written;
            shard.written_in({shard.state().version.number, UINT64_MAX})
                .for_each([&written](uint32_t row) { written.push_back(row); });
            GRAPE_TRY(field.add_rows(shard, schema, written));
        }
        if (field.overlay == nullptr || field.replaces_memory) continue;
        // An entry takes up to this many times as much memory in an overlay as in a segment.
        constexpr uint64_t kTimesLarger = 32;
        const FieldSegments& segments = *shard.state().field(schema.number);
        if (field.uses >= kUsesToReplaceMemory &&
            segments.memory_bytes() <= bytes_max / kTimesLarger) {
            field.copy_memory_segments(shard, segments);
        }
    }
    return {};
}

}  // namespace grape::engine::snapshot
