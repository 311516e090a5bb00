// Runs the request `copy_collection`. The copy gets a new number, under which its keys and files
// are written. Until the commit that gives it its name, the store lists that number as a deleted
// collection. So garbage collection removes what a failure or a crash leaves.
#include "core/base/nomem.h"
#include "core/engine/backup/shard_copy.h"
#include "core/engine/database_impl.h"
#include "core/engine/recovery/shard_loader.h"
#include "core/engine/write/write_collections.h"
#include "core/request/validate.h"
#include "storage/stores/forwarding_store.h"
#include "storage/vlog/log.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

// The flush of a copy publishes snapshots, which readers of the database must not get.
std::unique_ptr<snapshot::Services> services_for_copy(snapshot::Services& own) {
    auto out = std::make_unique<snapshot::Services>();
    out->sizes = own.sizes;
    out->clock = own.clock;
    out->logger = own.logger;
    out->is_in_memory = own.is_in_memory;
    out->pinned_memory.set_bytes_max(0);
    out->numbers_from = &own;
    out->store = std::make_unique<storage::stores::ForwardingStore>(*own.store);
    out->blobs = own.blobs;
    out->files = std::make_unique<snapshot::FileTable>(own.blobs, out->pinned_memory);
    out->files->set_guard([&own](uint64_t number) { return own.files->may_remove(number); });
    out->log = storage::vlog::make_memory_vector_log(own.sizes.log_file_bytes,
                                                     [&own] { return own.next_file_number(); });
    return out;
}

Result<std::shared_ptr<const snapshot::ShardState>> load_copy(
    const snapshot::Services& services, const snapshot::Collection& collection,
    storage::ShardVersion version) {
    recovery::ShardInputs inputs;
    inputs.version = version;
    const auto add = [&inputs](std::string_view key, std::string_view value) -> Status {
        GRAPE_ASSIGN(const storage::SegmentRecord record, storage::decode_segment(value));
        inputs.add_segment(*storage::parse_segment_key(key), record);
        return {};
    };
    GRAPE_TRY(storage::scan(
        *services.store, storage::shard_prefix(storage::Tree::segments, collection.shard()), add));
    return recovery::load_shard(services, collection, inputs);
}

}  // namespace

Result<reply::WriteReply> DatabaseImpl::copy_collection(const request::Request& request,
                                                        index::StopToken stop) {
    GRAPE_DCHECK(!options_.is_replica);
    if (services_.is_read_only()) return commit_queue_->health();
    const maintenance::WorkTurn turn(copy_lock_, stop);
    GRAPE_TRY(turn.status());
    const auto& copy = std::get<request::CopyCollection>(request.body);
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const Result<const snapshot::CollectionState*> source = snapshot->find(copy.collection);
    Status allowed = source.ok() ? write::check_copy(snapshot->state(), copy) : source.status();
    if (allowed.ok()) allowed = check_archived(stop);
    if (!allowed.ok()) return repeat_or_refuse(allowed, request.write, stop);

    uint32_t number = 0;
    commit::Change begin;
    begin.is_commit = false;
    begin.adds_data = true;
    begin.apply = [&](commit::StagedCommit& staged) -> Status {
        unfinished_copy_ = number = staged.state().next_collection;
        return write::apply_begin_copy(staged);
    };
    Status outcome = commit_queue_->run(begin);
    const bool has_begun = outcome.ok();
    reply::WriteReply reply;
    if (has_begun) {
        outcome = base::catch_nomem([&]() -> Status {
            GRAPE_ASSIGN(reply, fill_copy(request, **source, number, stop));
            return {};
        });
    }
    // If the outcome is unknown, so is whether the data is needed. The next opening finds out.
    if (outcome.code() == base::Code::unknown_outcome) return outcome;
    unfinished_copy_ = UINT32_MAX;
    if (has_begun && (!outcome.ok() || reply.repeated)) {
        commit::Garbage item;
        item.shard = {number, 0};
        item.is_collection = true;
        garbage_collector_->add(std::move(item));
        background_->note_replaced_files();
    }
    GRAPE_TRY(outcome);
    destroy_deleted_keys();
    return reply;
}

Result<reply::WriteReply> DatabaseImpl::fill_copy(const request::Request& request,
                                                  const snapshot::CollectionState& source,
                                                  uint32_t number, index::StopToken stop) {
    const auto& copy = std::get<request::CopyCollection>(request.body);
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> shard, source.shard->get());
    GRAPE_TRY(check_memory(shard->live_vector_bytes()));
    storage::CollectionRecord record = source.collection->record();
    record.number = number;
    record.name = copy.new_name;
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::Collection> collection,
                 snapshot::Collection::make(record));
    // Each collection has a key of its own, so encrypted files cannot be shared.
    const bool links = !services_.is_in_memory && services_.keys == nullptr;
    const base::Path files = links ? services_.directory / "files" : base::Path();
    const auto check = [&](uint64_t) {
        return stops_reads_ ? Status::make_closed("the database is being closed")
                            : stop.check_now();
    };
    const std::unique_ptr<snapshot::Services> target = services_for_copy(services_);
    const Status filled = backup::copy_shard({.from = services_,
                                              .from_files = files,
                                              .to = *target,
                                              .to_files = files,
                                              .commit = services_.snapshots.current()->commit(),
                                              .on_points = check,
                                              .keeps_deleted_data = true,
                                              .as = collection},
                                             source.collection, *shard);
    for (const uint64_t file : target->files->take_removed()) services_.files->note_removed(file);
    for (const uint64_t file : target->files->take_refused()) services_.files->note_refused(file);
    GRAPE_TRY(filled);
    if (links && base::exists(files)) GRAPE_TRY(base::sync_directory(files, nullptr));
    GRAPE_ASSIGN(const auto copied, load_copy(services_, *collection, shard->version));

    commit::Change change;
    change.stop = stop;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        GRAPE_TRY(write::check_copy(staged.state(), copy));
        return write::apply_end_copy(staged, record, copied);
    };
    GRAPE_ASSIGN(reply::WriteReply reply, commit(change, request.write));
    if (!reply.repeated && services_.on_load) services_.on_load(number, *copied);
    reply.boolean_result = true;
    return reply;
}

}  // namespace grape::engine
