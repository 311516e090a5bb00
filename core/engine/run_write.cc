// Runs write requests: checks them, waits for memory, and passes them to the commit queue.
#include "core/base/nomem.h"
#include "core/engine/commit/change_feed.h"
#include "core/engine/database_impl.h"
#include "core/engine/write/expiry_values.h"
#include "core/engine/write/write_collections.h"
#include "core/engine/write/write_fields.h"
#include "core/engine/write/write_points.h"
#include "core/engine/write/write_vectors.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

// Tells Background when an admitted commit has ended, successfully or not, so that commits that
// wait for memory can continue.
class Admitted {
  public:
    Admitted(maintenance::Background& background, uint64_t bytes)
        : background_(background), bytes_(bytes) {}
    ~Admitted() { background_.leave(bytes_); }
    Admitted(const Admitted&) = delete;
    Admitted& operator=(const Admitted&) = delete;

  private:
    maintenance::Background& background_;
    const uint64_t bytes_;
};

// Runs work that follows a commit. The request has taken effect, so it must not fail any more.
template <typename Work>
void finish_committed(const base::Logger& logger, const Work& work) {
    const Status status = base::catch_nomem(work);
    if (status.ok()) return;
    base::log_failure(logger, base::LogLevel::warning, status,
                      "a request succeeded, but some of its work is postponed");
}

// The background thread does this too, but not while it flushes.
void encode_written(const snapshot::Services& services, const snapshot::Collection& collection) {
    finish_committed(services.logger, [&]() -> Status {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
        const auto* const found = snapshot->state().collections.find(collection.number());
        if (const auto shard = found != nullptr ? found->shard->loaded() : nullptr) {
            maintenance::encode_new_vectors(*shard);
        }
        return {};
    });
}

void note_filter(const snapshot::Services& services, maintenance::AutomaticFields* fields,
                 const write::OperationRef& operation, uint64_t payload_reads) {
    const auto note = [&](const auto* each) {
        if constexpr (requires { each->selection; }) {
            GRAPE_DCHECK(each->selection.filter != nullptr);
            fields->note(*services.snapshots.current(), each->collection, *each->selection.filter,
                         payload_reads);
        }
        return Status();
    };
    if (fields != nullptr)
        finish_committed(services.logger, [&] { return std::visit(note, operation); });
}

}  // namespace

Status DatabaseImpl::check_memory(uint64_t bytes) const {
    if (!counts_all() || bytes == 0) return {};
    const uint64_t max = options_.memory_bytes_max;
    const uint64_t used = services_.files->totals().heap_bytes + services_.store->memory_bytes() +
                          services_.unflushed_bytes;
    if (used + bytes <= max) return {};
    return Status::make_nomem("commit: not enough memory: needs ", bytes, " bytes, but ", used,
                              " of ", max, " bytes are in use (memory_bytes_max)");
}

// Fails if a change would escape the archive that the database has had.
Status DatabaseImpl::check_archived(index::StopToken stop) {
    if (archive::kHasArchives && archiver_ != nullptr) return archiver_->admit(stop);
    return binding_ != nullptr ? binding_->admit() : Status();
}

Result<reply::WriteReply> DatabaseImpl::commit(commit::Change& change,
                                               const request::WriteOptions& options,
                                               std::optional<write::WrittenBytes> points) {
    if (services_.is_read_only()) return commit_queue_->health();
    GRAPE_TRY(check_archived(change.stop));
    const request::Durability durability = options.durability.value_or(options_.durability);
    change.sync = durability == request::Durability::full;
    change.idempotency_key = options.idempotency_key;
    const write::WrittenBytes bytes = points.value_or(write::WrittenBytes());
    change.adds_data = change.adds_data || bytes.adds_data;
    if (points) change.alone = bytes.keys > 2 * services_.sizes.batch_bytes;
    if (archive::kHasArchives && archiver_ != nullptr && bytes.adds_data)
        archiver_->wait_for_room();
    Status room = check_memory(bytes.vectors + bytes.keys + bytes.payloads);
    // Catalogue changes must not wait here: the background thread creates payload indexes itself,
    // and would wait for its own flush.
    if (room.ok() && points) room = background_->admit(bytes.vectors, change.stop);
    if (!room.ok()) return repeat_or_refuse(room, options, change.stop);
    const Admitted admitted(*background_, bytes.vectors);
    GRAPE_TRY(commit_queue_->run(change));
    if (durability == request::Durability::group) {
        const uint32_t delay_ms =
            options.group_delay_ms != 0 ? options.group_delay_ms : options_.group_delay_ms;
        // If the delayed sync cannot be scheduled, sync now: the commit is already applied and must
        // become durable.
        if (!timer_->sync_within(delay_ms).ok()) GRAPE_TRY(services_.store->sync());
    }
    reply::WriteReply reply;
    reply.commit = change.commit;
    reply.version = change.version;
    reply.durability = durability;
    reply.existed = change.existed;
    reply.repeated = change.repeated;
    return reply;
}

Result<reply::WriteReply> DatabaseImpl::repeat_or_refuse(const Status& refused,
                                                         const request::WriteOptions& options,
                                                         index::StopToken stop) {
    if (refused.code() == base::Code::cancelled) return refused;
    if (options.idempotency_key.empty() || services_.is_read_only()) return refused;
    commit::Change change;  // the commit queue looks up the key first
    change.stop = stop;
    change.apply = [&](commit::StagedCommit&) { return refused; };
    return commit(change, options);
}

commit::WriteOrigin DatabaseImpl::origin_of(const request::Request& request) const {
    return {.follows_0_5 = options_.is_replica && !request.has_format_6,
            .is_copy = request.is_copy,
            .is_local = request.is_local};
}

Result<DatabaseImpl::CheckedPoints> DatabaseImpl::check_points(
    const request::Request& request) const {
    const bool batch = std::holds_alternative<request::BatchUpdate>(request.body);
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    CheckedPoints out;
    out.operations = point_operations(request.body);
    const std::vector<write::OperationRef>& operations = out.operations;
    for (size_t i = 0; i < operations.size(); ++i) {
        GRAPE_ASSIGN(const snapshot::CollectionState* collection,
                     snapshot->find(write::collection_of(operations[i])));
        // Load the shard here: in the commit queue, loading would delay writers of other
        // collections.
        GRAPE_TRY(collection->shard->get().status());
        GRAPE_TRY(write::check_operation(*collection->collection, operations[i],
                                         write::operation_path(batch, i), origin_of(request)));
        out.collections.push_back(collection->collection);
        out.bytes.add(*collection->collection, operations[i], counts_all());
    }
    return out;
}

Result<reply::WriteReply> DatabaseImpl::write_points(
    const request::Request& request, index::StopToken stop,
    const std::function<Status(commit::StagedCommit&)>& prepare) {
    const request::WriteOptions& options = request.write;
    const bool batch = std::holds_alternative<request::BatchUpdate>(request.body);
    // The snapshot is released before the commit: the commit may wait for garbage collection, which
    // cannot delete anything that a snapshot still uses.
    const Result<CheckedPoints> checked = check_points(request);
    if (!checked.ok()) return repeat_or_refuse(checked.status(), options, stop);
    const std::vector<write::OperationRef>& operations = checked->operations;
    commit::Change change;
    change.stop = stop;
    uint64_t points = 0;
    std::map<size_t, uint64_t> filter_reads;  // by operation
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        staged.set_time(request.wall_ms);
        staged.set_origin(origin_of(request));
        if (prepare) GRAPE_TRY(prepare(staged));
        for (size_t i = 0; i < operations.size(); ++i) {
            GRAPE_TRY(write::apply_operation(staged, operations[i], write::operation_path(batch, i),
                                             checked->collections[i].get()));
            if (staged.filter_reads() != 0)
                filter_reads[i] = std::exchange(staged.filter_reads(), 0);
        }
        points = staged.changed_points();
        return {};
    };
    Result<reply::WriteReply> outcome = commit(change, options, checked->bytes);
    // A filter that finds damage in an index marks it, and does without it the next time.
    if (outcome.status().code() == base::Code::corrupt)
        outcome = commit(change, options, checked->bytes);
    GRAPE_ASSIGN(reply::WriteReply reply, std::move(outcome));
    if (!reply.repeated) reply.points = points;
    for (const auto& [i, reads] : filter_reads)
        note_filter(services_, automatic_fields_.get(), operations[i], reads);
    for (size_t i = 0; checked->bytes.vectors != 0 && i < operations.size(); ++i) {
        const auto& each = checked->collections[i];
        if (i == 0 || each != checked->collections[i - 1]) encode_written(services_, *each);
    }
    return reply;
}

Result<reply::WriteReply> DatabaseImpl::write_version(const request::Request& batch,
                                                      uint64_t previous_hash) {
    const RunningCalls::Call call(calls_, CallKind::write);
    GRAPE_TRY(call.status());
    const auto prepare = [&](commit::StagedCommit& staged) -> Status {
        GRAPE_ASSIGN(const snapshot::CollectionState* found,
                     staged.find(std::get<request::BatchUpdate>(batch.body).collection));
        GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*found));
        shard->previous_hash = previous_hash;
        return {};
    };
    return write_points(batch, {}, prepare);
}

Result<reply::WriteReply> DatabaseImpl::write_catalogue(const request::Request& request,
                                                        index::StopToken stop) {
    const request::RequestBody& body = request.body;
    std::vector<uint64_t> old_files;
    const auto* const updated = std::get_if<request::UpdateCollection>(&body);
    const auto* const renamed = std::get_if<request::RenameCollection>(&body);
    if (updated != nullptr && updated->ttl_field) GRAPE_TRY(load_shard(updated->collection));
    commit::Change change;
    change.stop = stop;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        staged.set_origin(origin_of(request));
        if (const auto* r = std::get_if<request::CreateCollection>(&body)) {
            GRAPE_TRY(write::apply_create(staged, *r));
            return write::require_ttl_index(staged, r->collection, &old_files);
        }
        if (updated != nullptr) {
            GRAPE_TRY(write::apply_update(staged, *updated));
            return write::require_ttl_index(staged, updated->collection, &old_files);
        }
        if (const auto* r = std::get_if<request::UpdateAliases>(&body))
            return write::apply_aliases(staged, *r);
        if (renamed != nullptr) return write::apply_rename(staged, *renamed);
        return write::apply_delete(staged, std::get<request::DeleteCollection>(body),
                                   &change.existed);
    };
    const auto* const created = std::get_if<request::CreateCollection>(&body);
    change.adds_data =
        created != nullptr && !services_.snapshots.current()->find(created->collection).ok();
    const bool only_checks =
        services_.is_read_only() && created != nullptr && created->if_not_exists;
    GRAPE_ASSIGN(reply::WriteReply reply,
                 only_checks ? confirm_collection(*created) : commit(change, request.write));
    for (const uint64_t file : old_files) services_.files->delete_when_unused(file);
    if (renamed != nullptr || std::holds_alternative<request::DeleteCollection>(body))
        destroy_deleted_keys();
    finish_committed(services_.logger, [&]() -> Status {
        if (updated == nullptr) return {};
        note_changed_settings(updated->collection);
        if (updated->change_feed_commits) commit::trim_whole_feed(services_, updated->collection);
        return updated->ttl_field ? cover_index(updated->collection, stop) : Status();
    });
    reply.boolean_result = true;
    return reply;
}

// Programs often begin with `if_not_exists`, which a read-only database can answer if the
// collection exists.
Result<reply::WriteReply> DatabaseImpl::confirm_collection(
    const request::CreateCollection& wanted) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    if (!snapshot->find(wanted.collection).ok()) return commit_queue_->health();
    commit::StagedCommit discarded(services_, snapshot->state(), nullptr, snapshot->commit() + 1,
                                   false);
    GRAPE_TRY(write::apply_create(discarded, wanted));
    reply::WriteReply reply;
    reply.commit = snapshot->commit();
    return reply;
}

Status DatabaseImpl::check_update(const request::Request& request) {
    const auto& update = std::get<request::UpdateCollection>(request.body);
    if (update.ttl_field.value_or("").empty() || !origin_of(request).checks_values()) return {};
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot->find(update.collection));
    if (found->collection->record().ttl_field == *update.ttl_field) return {};
    GRAPE_ASSIGN(const auto state, found->shard->get());
    return write::check_stored_times({services_, *found->collection, *state}, *update.ttl_field)
        .status();
}

// Other quantisation needs new graphs. A running build may still use the old settings.
void DatabaseImpl::note_changed_settings(const std::string& collection) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const auto found = snapshot->find(collection);
    if (!found.ok()) return;
    const snapshot::Collection& changed = *(*found)->collection;
    graphs_->schedule(changed.number());
    // Compactions round the stored vectors.
    if (changed.is_small() && load_shard(collection).ok()) background_->note(changed.number());
}

Result<reply::WriteReply> DatabaseImpl::write_field_index(const request::RequestBody& body,
                                                          const request::WriteOptions& options,
                                                          index::StopToken stop) {
    std::vector<uint64_t> old_files;
    const auto* const created = std::get_if<request::CreateFieldIndex>(&body);
    GRAPE_TRY(load_shard(created != nullptr
                             ? created->collection
                             : std::get<request::DeleteFieldIndex>(body).collection));
    commit::Change change;
    change.stop = stop;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        if (const auto* r = std::get_if<request::CreateFieldIndex>(&body)) {
            return write::apply_create_field(staged, *r, &old_files);
        }
        return write::apply_delete_field(staged, std::get<request::DeleteFieldIndex>(body),
                                         &change.existed, &old_files);
    };
    GRAPE_ASSIGN(reply::WriteReply reply, commit(change, options));
    for (const uint64_t file : old_files) services_.files->delete_when_unused(file);
    // After a failure or a stop, filters read the payloads of the missing points until a flush adds
    // them.
    if (created != nullptr) {
        finish_committed(services_.logger, [&] { return cover_index(created->collection, stop); });
    }
    return reply;
}

// Loads the shard of a collection before a commit needs it, because other writers wait during the
// commit. If there is no such collection, the commit reports it.
Status DatabaseImpl::load_shard(const std::string& collection) const {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const auto found = snapshot->find(collection);
    return found.ok() ? (*found)->shard->get().status() : Status();
}

Result<reply::WriteReply> DatabaseImpl::write_vector_name(const request::RequestBody& body,
                                                          const request::WriteOptions& options,
                                                          index::StopToken stop) {
    const auto* const created = std::get_if<request::CreateVectorName>(&body);
    GRAPE_TRY(load_shard(created != nullptr
                             ? created->collection
                             : std::get<request::DeleteVectorName>(body).collection));
    std::optional<write::DeletedVector> deleted;
    commit::Change change;
    change.stop = stop;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        if (created != nullptr) return write::apply_create_vector(staged, *created);
        GRAPE_TRY(write::apply_delete_vector(staged, std::get<request::DeleteVectorName>(body),
                                             &deleted));
        change.existed = deleted.has_value();
        return {};
    };
    GRAPE_ASSIGN(reply::WriteReply reply, commit(change, options));
    finish_committed(services_.logger, [&] {
        if (deleted) write::remove_deleted_vector(services_, *deleted);
        return Status();
    });
    return reply;
}

// Adds the points that existed before a payload index was created. The commit queue indexes them if
// the collection is small; otherwise a compaction does.
Status DatabaseImpl::cover_index(const std::string& collection, index::StopToken stop) {
    bool is_covered = false;
    commit::Change change;
    change.is_commit = false;
    change.sync = false;
    change.apply = [&](commit::StagedCommit& staged) {
        return write::cover_fields(staged, collection, &is_covered);
    };
    const Status covered = commit_queue_->run(change);
    // If the collection was deleted meanwhile, there is nothing to index.
    if (covered.code() == base::Code::not_found) return {};
    GRAPE_TRY(covered);
    return is_covered ? Status() : background_->cover_fields(collection, stop);
}

Result<request::FilterPtr> DatabaseImpl::find_expired(const std::string& collection,
                                                      size_t points_max) {
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    const auto now_us = static_cast<int64_t>(services_.clock->wall_ms()) * 1000;
    GRAPE_ASSIGN(const std::vector<request::FilterPtr> filters,
                 maintenance::find_expired(services_, collection, now_us, points_max, points_max));
    return filters.empty() ? nullptr : filters.front();
}

// Must not wait for background work, because the background thread calls it.
Status DatabaseImpl::delete_expired(const request::DeletePoints& points,
                                    const std::string& ttl_field) {
    commit::Change change;
    change.apply = [&](commit::StagedCommit& staged) -> Status {
        GRAPE_ASSIGN(const snapshot::CollectionState* found, staged.find(points.collection));
        if (found->collection->record().ttl_field != ttl_field) {
            return Status::make_not_found("the collection has another ttl_field now");
        }
        return write::apply_operation(staged, &points, "", nullptr);
    };
    return commit(change, {}).status();
}

}  // namespace grape::engine
