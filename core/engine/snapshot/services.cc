#include "core/engine/snapshot/services.h"

#include "storage/directory/directory.h"
#include "storage/key_format.h"

namespace grape::engine::snapshot {

void Services::lend_to_cache() {
    cache_loan.start(blobs, sizes.cache_bytes, sizes.lent_bytes_max);
    for (base::MemoryBudget* const budget : {&request_memory, &build_memory, &pinned_memory}) {
        budget->set_observer(&cache_loan);
    }
}

// Windows waits for seconds before it refuses, so this stops at the first refusal. That file is the
// last one next time.
void Services::retry_removals() const {
    const std::vector<uint64_t> refused = files->take_refused();
    auto file = refused.begin();
    for (; file != refused.end() && blobs->remove(*file).ok() && log->remove(*file).ok(); ++file)
        files->note_removed(*file);
    if (file == refused.end()) return;
    for (auto later = file + 1; later != refused.end(); ++later) files->note_refused(*later);
    files->note_refused(*file);
}

base::Result<uint64_t> Services::next_file_number() {
    const uint64_t number = last_file_number.fetch_add(1) + 1;
    storage::WriteBatch batch;
    batch.put(storage::file_key(number), "");
    // After a power failure, a deleted file may exist again. If its record was deleted first, the
    // next open could not tell that the file is not needed.
    const std::vector<uint64_t> removed = files->take_removed();
    if (!removed.empty() && blobs->sync_removals().ok()) {
        for (const uint64_t file : removed) batch.remove(storage::file_key(file));
    }
    const base::Status written = store->write(batch, storage::Sync::yes);
    if (written.ok()) return number;
    // Do not return Code::unknown_outcome, even if the store does: the file does not exist yet, so
    // the operation that needs it has certainly had no effect.
    return base::Status::make_io("cannot register a new file: ", written.message());
}

base::Status Services::require_version_0_4() {
    if (!needs_version_0_4 && !directory.empty()) {
        GRAPE_ASSIGN(storage::directory::Identity identity,
                     storage::directory::read_identity(directory));
        identity.needs_version_0_4 = true;
        GRAPE_TRY(storage::directory::write_identity(directory, identity));
    }
    needs_version_0_4 = true;
    return {};
}

}  // namespace grape::engine::snapshot
