#include "core/engine/snapshot/services.h"

#include "core/base/system/machine.h"
#include "storage/directory/directory.h"
#include "storage/key_format.h"

namespace grape::engine::snapshot {

uint32_t Services::build_threads() const {
    const uint64_t cores = base::system::usable_machine().cores;
    return static_cast<uint32_t>(build_threads_max == 0 ? cores
                                                        : std::min(cores, build_threads_max));
}

void Services::lend_to_cache() {
    cache_loan.start(blobs, sizes.cache_bytes, sizes.lent_bytes_max);
    for (base::MemoryBudget* const budget : {&request_memory, &build_memory, &pinned_memory}) {
        budget->set_observer(&cache_loan);
    }
}

// Windows waits for seconds before it refuses, so this stops at the first refusal. That file is the
// last one next time.
void Services::retry_removals() const {
    std::vector<uint64_t> refused = files->take_refused();
    std::erase_if(refused, [this](uint64_t number) {
        if (files->may_remove(number)) return false;
        files->note_refused(number);
        return true;
    });
    auto file = refused.begin();
    for (; file != refused.end() && blobs->remove(*file).ok() && log->remove(*file).ok(); ++file)
        files->note_removed(*file);
    if (file == refused.end()) return;
    for (auto later = file + 1; later != refused.end(); ++later) files->note_refused(*later);
    files->note_refused(*file);
}

base::Result<uint64_t> Services::next_file_number() {
    if (numbers_from != nullptr) return numbers_from->next_file_number();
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
    return base::Status::make_io("cannot register a new file: ", written.message())
        .because(written.reason());
}

// With files, the store mostly has ids, and payloads that its compactions have not removed yet.
base::Result<uint64_t> Services::payload_bytes(const Collection& collection,
                                               const ShardState& shard) const {
    GRAPE_ASSIGN(const uint64_t stored, store->estimate_bytes(storage::shard_prefix(
                                            storage::Tree::points, collection.shard())));
    const PayloadState& payloads = shard.payloads;
    if (payloads.parts().empty()) return stored;
    const uint64_t waiting =
        payloads.waiting.bytes + (payloads.pass ? payloads.pass->rest.bytes : 0);
    return payloads.live_file_bytes() + std::min(stored, waiting);
}

namespace {

base::Status set_flag(const base::Path& directory, bool storage::directory::Identity::*flag,
                      std::atomic<bool>& is_set) {
    if (!is_set && !directory.empty()) {
        GRAPE_ASSIGN(storage::directory::Identity identity,
                     storage::directory::read_identity(directory));
        identity.*flag = true;
        GRAPE_TRY(storage::directory::write_identity(directory, identity));
    }
    is_set = true;
    return {};
}

}  // namespace

base::Status Services::require_version_0_4() {
    return set_flag(directory, &storage::directory::Identity::needs_version_0_4, needs_version_0_4);
}

base::Status Services::require_version_0_6() {
    return set_flag(directory, &storage::directory::Identity::needs_version_0_6, needs_version_0_6);
}

base::Status Services::require_version_for(vector::Datatype type, vector::Distance distance) {
    if (vector::needs_version_0_5(type, distance)) return require_payload_files();
    return vector::is_packed(type) ? require_version_0_4() : base::Status();
}

base::Status Services::require_payload_files() {
    return set_flag(directory, &storage::directory::Identity::has_payload_files, has_payload_files);
}

}  // namespace grape::engine::snapshot
