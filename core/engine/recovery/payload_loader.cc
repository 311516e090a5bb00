#include "core/engine/recovery/payload_loader.h"

#include <algorithm>

namespace grape::engine::recovery {

base::Status open_payload_files(const snapshot::Services& services,
                                const snapshot::Collection& collection, const ShardInputs& inputs,
                                snapshot::ShardState& state) {
    snapshot::PayloadState& payloads = state.payloads;
    std::vector<snapshot::PayloadFilePtr> files;
    for (const auto& [key, record] : inputs.segments) {
        if (key.index != storage::kPayloadIndex) continue;
        GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                     services.files->open(record.blob, storage::BlobKind::payloads,
                                          collection.side_placement()));
        GRAPE_ASSIGN(files.emplace_back(),
                     storage::payloads::PayloadFile::open(std::move(blob), record.length));
        payloads.moved_until = std::max(payloads.moved_until, record.checkpoint);
    }
    if (!files.empty()) payloads.replace(0, 0, files);
    if (state.checkpoint <= payloads.moved_until) return {};
    // Only a pass over all rows could tell how much waits. With files, this estimate is too high,
    // and the pass that it causes finds little.
    GRAPE_ASSIGN(payloads.waiting.unknown_bytes_max,
                 services.store->estimate_bytes(
                     storage::shard_prefix(storage::Tree::points, collection.shard())));
    payloads.waiting.first_row = 0;
    return {};
}

// A count reads all entries, so it is left out if few can be dead. Each waiting payload may have
// replaced one.
void estimate_dead_payloads(snapshot::ShardState& state) {
    constexpr uint64_t kEntriesPerDead = 32, kPointBytesMin = 4;
    if (state.checkpoint > state.payloads.moved_until) return;
    uint64_t entries = 0;
    for (const auto& part : state.payloads.parts()) entries += part.file->count();
    const uint64_t waiting_max = state.payloads.waiting.bytes / kPointBytesMin;
    if (entries + waiting_max > state.rows.live() + entries / kEntriesPerDead) return;
    for (snapshot::PayloadState::Use& each : state.payloads.uses) each.is_counted = true;
}

}  // namespace grape::engine::recovery
