// Runs the requests `flush` and `optimize`, pauses background work, and warms a database up.
#include <algorithm>
#include <set>

#include "core/base/nomem.h"
#include "core/engine/database_impl.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

// Marks payload indexes with damaged pages, so that the next flush rebuilds them.
void look_for_damaged_fields(const snapshot::Snapshot& snapshot, std::optional<uint32_t> only) {
    std::set<uint64_t> files;
    snapshot.state().collections.for_each(
        [&](uint32_t number, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            const auto shard = collection->shard->loaded();
            if (shard == nullptr || (only && *only != number)) return;
            for (const snapshot::FieldSegments& field : shard->fields) {
                for (const auto& segment : field.files) {
                    const index::field::FieldSection& section = segment->section();
                    if (files.insert(section.blob().identity().file_number).second)
                        section.look_for_damage();
                }
            }
        });
}

// Reading a mapped file loads and verifies its pages. Damage is left for requests to report.
void load_if_mapped(const storage::Blob& blob) {
    if (blob.placement() != storage::Placement::cached) return;
    static_cast<void>(blob.read(0, blob.content_bytes()));
}

void load_mapped_pages(const snapshot::VectorSegments& segments) {
    for (const index::SegmentView& segment : segments.all) {
        if (segment.data->in_file())
            load_if_mapped(static_cast<const index::VectorFile&>(*segment.data).blob());
    }
    for (const index::dense::IndexFile& file : segments.files()) load_if_mapped(*file.blob);
}

}  // namespace

Status DatabaseImpl::warm_up() const {
    GRAPE_TRY(load({}));
    services_.snapshots.current()->state().collections.for_each(
        [](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            const auto shard = collection->shard->loaded();
            if (shard == nullptr) return;
            std::ranges::for_each(shard->vectors, load_mapped_pages);
            for (const auto& part : shard->payloads.parts()) load_if_mapped(part.file->blob());
        });
    return {};
}

// Loads collections that were not used since the database was opened, so that flushing and indexing
// include them. Skips damaged collections.
Status DatabaseImpl::load(std::optional<uint32_t> only) const {
    Status failed;
    services_.snapshots.current()->state().collections.for_each(
        [&](uint32_t number, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            if (only && *only != number) return;
            const Status loaded = collection->shard->get().status();
            if (failed.ok() && loaded.code() != base::Code::corrupt) failed = loaded;
        });
    return failed;
}

Status DatabaseImpl::build_indexes(std::optional<uint32_t> only, index::StopToken stop) {
    Status built = graphs_->optimize(only, [stop] { return !stop.check_now().ok(); });
    GRAPE_TRY(stop.check_now());
    return built;
}

Status DatabaseImpl::optimize(const std::string& collection, index::StopToken stop) {
    if (services_.is_read_only()) return commit_queue_->health();
    std::optional<uint32_t> only;
    if (!collection.empty()) {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot->find(collection));
        only = found->collection->number();
    }
    GRAPE_TRY(load(only));
    look_for_damaged_fields(*services_.snapshots.current(), only);
    if (!options_.is_replica) GRAPE_TRY(expiry_->delete_all(only, stop));
    GRAPE_TRY(background_->drain(true, only, stop));
    GRAPE_TRY(build_indexes(only, stop));
    services_.snapshots.reclaim();
    // The database works without this step, so damage or a lack of resources is only logged.
    Status compacted = background_->compact_store(only, stop);
    if (compacted.code() != base::Code::corrupt && compacted.code() != base::Code::busy) {
        return compacted;
    }
    base::log_failure(services_.logger, base::LogLevel::warning, compacted,
                      "deleted data stays in the store");
    return {};
}

Status DatabaseImpl::release_memory() {
    const RunningCalls::Call call(calls_, CallKind::maintenance);
    GRAPE_TRY(call.status());
    Status moved;
    if (commit_queue_->health().ok()) {
        moved = background_->drain(false);
        if (moved.ok()) moved = services_.store->settle();
    }
    services_.snapshots.reclaim();
    services_.blobs->clear_cache();
    services_.field_answers.clear();
    services_.snapshots.current()->state().for_each([](const snapshot::CollectionState& each) {
        if (const auto shard = each.shard->loaded()) shard->row_hints->clear();
    });
    return moved;
}

Status DatabaseImpl::maintain(const request::Optimize& request, index::StopToken stop) {
    return optimize(request.collection, stop);
}

Status DatabaseImpl::maintain(request::PauseBackground, index::StopToken) {
    background_->pause();
    graphs_->pause();
    return {};
}

Status DatabaseImpl::maintain(request::ResumeBackground, index::StopToken) {
    background_->resume();
    graphs_->resume();
    return {};
}

Status DatabaseImpl::maintain(request::Flush, index::StopToken stop) {
    if (services_.is_read_only()) return {};
    GRAPE_TRY(load({}));
    GRAPE_TRY(background_->drain(false, {}, stop));
    GRAPE_TRY(services_.store->sync());
    return archive::kHasArchives && archiver_ != nullptr ? archiver_->flush(stop) : Status();
}

}  // namespace grape::engine
