#include "core/engine/database_impl.h"

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "core/base/system/process.h"
#include "core/engine/memory_plan.h"
#include "core/engine/run_upgrade.h"
#include "core/engine/snapshot/vector_model.h"
#include "core/request/bm25_options.h"
#include "core/request/validate.h"
#include "storage/blobs/blob_disk.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/directory_lock.h"
#include "storage/scratch.h"
#include "storage/stores/leveldb_store.h"
#include "storage/stores/memory_store.h"
#include "storage/vlog/log.h"

namespace grape::engine {

using base::Result;
using base::Status;

DatabaseImpl::DatabaseImpl(const OpenOptions& options)
    : options_(options),
      opener_(base::system::process_id()),
      calls_(options.clock == nullptr ? base::Clock::system() : *options.clock) {
    services_.sizes = options.sizes;
    services_.is_in_memory = options.path.empty();
    services_.clock = options.clock == nullptr ? &base::Clock::system() : options.clock;
    services_.logger = options.logger;
    services_.is_replica = options.is_replica;
    services_.has_low_priority = options.has_low_priority;
    services_.build_threads_max = options.build_threads_max;
}

// If opening has failed, threads may be running.
DatabaseImpl::~DatabaseImpl() {
    if (graphs_ != nullptr) graphs_->stop();
    if (background_ != nullptr) background_->stop();
    enter(State::closed);
}

void DatabaseImpl::enter(State state) {
    const bool has_begun = state_ != State{} || state == State::opening;
    if (!has_begun || state <= state_) return;
    state_ = state;
    if (options_.on_state && is_observed_) options_.on_state(state);
}

bool DatabaseImpl::forked() const {
    return base::system::process_id() != opener_;
}

Result<std::unique_ptr<DatabaseImpl>> DatabaseImpl::open(const OpenOptions& options,
                                                         archive::View* view) {
    if (!options.archive.empty() && options.archive != archive::kOff && options.path.empty())
        return Status::make_invalid("archive: not allowed for a database in memory");
    std::unique_ptr<DatabaseImpl> impl(new DatabaseImpl(options));
    GRAPE_TRY(impl->open_stores(view));
    GRAPE_TRY(impl->start());
    if (!options.path.is_read_only()) impl->finish_deletions();
    if (options.warm_up) {
        impl->enter(State::warming_up);
        GRAPE_TRY(impl->warm_up());
    }
    impl->enter(State::ready);
    return impl;
}

void DatabaseImpl::finish_deletions() {
    destroy_deleted_keys(storage::Sync::no);  // opening has made the store durable
    // A failure does not prevent opening: the next restore or open tries again.
    if (const Status deleted = delete_staging(); !deleted.ok()) {
        base::log(options_.logger, base::LogLevel::warning,
                  base::cat("cannot delete a partly restored collection: ", deleted.to_string()));
    }
}

Status DatabaseImpl::plan_memory(storage::stores::StoreOptions& store) {
    GRAPE_ASSIGN(const MemoryPlan plan,
                 MemoryPlan::make(options_.memory_bytes_max, services_.sizes, store));
    services_.request_memory.set_bytes_max(plan.requests_bytes_max);
    services_.request_bytes_max = plan.request_bytes_max;
    services_.node_memory = options_.request_memory;
    services_.build_memory.set_bytes_max(plan.builds_bytes_max);
    services_.pinned_memory.set_bytes_max(plan.pinned_bytes_max);
    services_.field_answers.set_bytes_max(plan.field_answers_bytes);
    return {};
}

// Reports `opening` only after the directory is locked. A shared handle may try to open it many
// times, and must report the state once.
Status DatabaseImpl::open_directory(storage::stores::StoreOptions& store) {
    const bool writes = !options_.path.is_read_only();
    base::Path& path = services_.directory = options_.path;
    if (path.bundle() == nullptr) {  // nothing changes a snapshot file, so it needs no lock
        GRAPE_ASSIGN(path, storage::directory::bind_directory(
                               options_.path, writes && options_.create_if_missing));
        GRAPE_ASSIGN(lock_, writes ? storage::directory::lock_directory(path, options_.shared)
                                   : storage::directory::take_read_lock(path));
    }
    enter(State::opening);
    GRAPE_ASSIGN(storage::directory::Identity identity, storage::directory::read_identity(path));
    if (path.bundle() == nullptr) GRAPE_TRY(upgrade_if_old(path, options_, identity));
    if (!writes && !identity.has_store) {
        return Status::make_not_found(path, ": the creation of the database was interrupted")
            .with_detail(base::Detail::database);
    }
    GRAPE_ASSIGN(services_.keys, storage::directory::open_keys(path, identity, options_.key));
    store.directory = path / "store";
    // A node has one reserve for all its replicas.
    if (writes && !options_.is_replica) store.reserve = storage::directory::reserve_of(path);
    store.database_id = identity.database_id;
    store.keys = services_.keys;
    store.must_exist = identity.has_store;
    store.logger = options_.logger;
    GRAPE_ASSIGN(storage::stores::OpenedStore opened, storage::stores::open_leveldb_store(store));
    if (!std::exchange(identity.has_store, true))
        GRAPE_TRY(storage::directory::write_identity(path, identity));
    services_.needs_version_0_4 = identity.needs_version_0_4;
    services_.needs_version_0_6 = identity.needs_version_0_6;
    services_.has_payload_files = identity.has_payload_files;
    services_.store = std::move(opened.store);
    services_.discarded_log_bytes = opened.discarded_log_bytes;
    return {};
}

Status DatabaseImpl::open_files(const storage::stores::StoreOptions& store) {
    storage::blobs::DiskBlobOptions blobs{services_.directory / "files", store.database_id,
                                          store.keys};
    storage::ScratchMemory::remove_leftovers(blobs.directory);
    GRAPE_ASSIGN(archive::Opened opened,
                 archive::open_for(services_, {.address = options_.archive,
                                               .database_id = store.database_id,
                                               .memory_bytes_max = options_.memory_bytes_max,
                                               .steering = options_.steering,
                                               .has_background = options_.background}));
    archiver_ = std::move(opened.archiver);
    binding_ = std::move(opened.binding);
    blobs.far = opened.tier;
    if (opened.tier != nullptr) fetcher_ = opened.tier->fetcher();
    blobs.cache_bytes = static_cast<size_t>(services_.sizes.cache_bytes);
    services_.blobs = storage::blobs::make_disk_blob_store(blobs);
    services_.log = storage::vlog::make_vector_log(
        blobs.directory, store.database_id, services_.sizes.log_file_bytes,
        [this] { return services_.next_file_number(); }, nullptr, store.keys);
    return {};
}

Status DatabaseImpl::open_stores(archive::View* view) {
    storage::stores::StoreOptions store;
    GRAPE_TRY(plan_memory(store));
    if (archive::kHasArchives && view != nullptr) {
        enter(State::opening);
        GRAPE_TRY(view->install(services_));
        fetcher_ = view->fetcher;
    } else if (options_.path.empty()) {
        if (!options_.key.empty())
            return Status::make_invalid("key: not allowed for a database in memory");
        enter(State::opening);
        services_.store = storage::stores::make_memory_store();
        services_.blobs = storage::blobs::make_memory_blob_store();
        services_.log = storage::vlog::make_memory_vector_log(
            services_.sizes.log_file_bytes, [this] { return services_.next_file_number(); });
    } else {
        GRAPE_TRY(open_directory(store));
        GRAPE_TRY(open_files(store));
    }
    if (!services_.is_in_memory && services_.memory_is_limited()) services_.lend_to_cache();
    services_.files =
        std::make_unique<snapshot::FileTable>(services_.blobs, services_.pinned_memory);
    if (!archive::kHasArchives || fetcher_ == nullptr) return {};
    services_.take_far_failure = [this] { return fetcher_->take_failure(); };
    return {};
}

namespace {

// The client of a shared database or of a server may still use the id of a transaction from an
// earlier process. So each process starts with a random id. It stays below
// 2^53, because clients read ids from JSON.
Result<uint64_t> last_transaction_id(bool shared) {
    if (!shared) return 0;
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    return (random >> 32 | 1) << 20;
}

// Returns an empty name if the request is not for one collection.
std::string_view collection_of(const request::RequestBody& body) {
    return std::visit(
        [](const auto& each) -> std::string_view {
            if constexpr (requires { std::string_view(each.collection); }) return each.collection;
            return {};
        },
        body);
}

// Strict mode would count a repeated request twice.
bool may_be_short(const snapshot::Snapshot& snapshot, const request::Request& request) {
    const request::RequestBody& body = request.body;
    const auto* search = std::get_if<request::QueryPoints>(&body);
    const bool is_simple =
        (search != nullptr && search->prefetch.empty() && !search->lookup_from) ||
        std::holds_alternative<request::GetPoints>(body) ||
        std::holds_alternative<request::ScrollPoints>(body) ||
        std::holds_alternative<request::CountPoints>(body);
    if (!is_simple || request.transaction != 0) return false;
    const auto found = snapshot.find(collection_of(body));
    if (!found.ok() || (*found)->shard->loaded() == nullptr) return false;
    const auto is_cold = [](const storage::VectorRecord& each) {
        return each.placement == storage::Placement::cold;
    };
    const snapshot::Collection& collection = *(*found)->collection;
    return collection.strict_mode() == nullptr &&
           std::ranges::none_of(collection.record().vectors, is_cold);
}

}  // namespace

Status DatabaseImpl::start() {
    GRAPE_ASSIGN(recovery::Recovered recovered, recovery::recover(services_));
    commit_queue_ = std::make_unique<commit::CommitQueue>(services_, std::move(recovered.state));
    for (const auto& [file, shard] : recovered.log_uses) commit_queue_->add_log_use(file, shard);
    garbage_collector_ = std::make_unique<maintenance::GarbageCollector>(services_, *commit_queue_);
    garbage_collector_->set_records(recovered.first_record, recovered.recorded_rows);
    for (commit::Garbage& item : recovered.garbage) garbage_collector_->add(std::move(item));
    background_ =
        std::make_unique<maintenance::Background>(services_, *commit_queue_, *garbage_collector_);
    timer_ = std::make_unique<commit::SyncTimer>(services_);
    graphs_ = std::make_unique<maintenance::GraphWorker>(services_, *commit_queue_, *background_);
    GRAPE_ASSIGN(const uint64_t last_id,
                 last_transaction_id(options_.shared || options_.has_remote_callers));
    transactions_ = std::make_unique<transaction::TransactionTable>(services_, last_id);
    commit_queue_->observe(
        {&transactions_->ring(), garbage_collector_.get(), background_.get(), graphs_.get()});
    expiry_ = std::make_unique<maintenance::Expiry>(
        services_, [this](const request::DeletePoints& points, const std::string& ttl_field) {
            return delete_expired(points, ttl_field);
        });
    if (archive::kHasArchives && archiver_ != nullptr) GRAPE_TRY(archiver_->start());
    if (!options_.background || services_.is_read_only()) return {};
    graphs_->start();
    services_.on_damaged_graph = [this](uint32_t collection) { graphs_->schedule(collection); };
    services_.on_check_due = [this](uint32_t collection) { graphs_->schedule_check(collection); };
    services_.on_load = [this](uint32_t collection, const snapshot::ShardState& shard) {
        background_->note(collection);
        note_graphs(collection, shard);
    };
    if (options_.is_replica ? options_.propose_index != nullptr : options_.automatic_fields) {
        automatic_fields_ = std::make_unique<maintenance::AutomaticFields>(
            services_, *background_, [this](const request::CreateFieldIndex& index) {
                if (!options_.is_replica) return execute({index, {}}).status();
                options_.propose_index(index);
                return Status();
            });
    }
    background_->set_extra_work([this] {
        if (archiver_ != nullptr ? !archiver_->admits() : binding_ && !binding_->refusal().ok())
            return false;
        const bool deleted = !options_.is_replica && expiry_->delete_some();
        return (automatic_fields_ != nullptr && automatic_fields_->create_next()) || deleted;
    });
    return background_->start(options_.is_replica);
}

// Schedules new graphs for a collection if its shard needs them.
void DatabaseImpl::note_graphs(uint32_t collection, const snapshot::ShardState& shard) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    const snapshot::CollectionState* found = snapshot->state().collections.find(collection);
    if (found != nullptr) graphs_->note(*found->collection, shard);
    graphs_->wake();
}

// The deletion must be durable first. After a failure, garbage collection tries again.
void DatabaseImpl::destroy_deleted_keys(storage::Sync sync) {
    if (services_.keys == nullptr) return;
    const Status destroyed = base::catch_nomem([&]() -> Status {
        // In this order, a copy that begins or ends meanwhile is not taken for deleted.
        const uint32_t end = services_.snapshots.current()->state().next_collection;
        const uint32_t copy = unfinished_copy_;
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        if (sync == storage::Sync::yes) GRAPE_TRY(services_.store->sync());
        return services_.keys->destroy([&](uint32_t number) {
            return number < end && snapshot->state().collections.find(number) == nullptr &&
                   number != copy;
        });
    });
    if (destroyed.ok()) return;
    base::log_failure(options_.logger, base::LogLevel::error, destroyed,
                      "cannot destroy the key of a deleted collection yet");
}

Status DatabaseImpl::check_opener() const {
    if (!forked()) return {};
    return Status::make_forked("the database was opened before this process was forked");
}

Result<reply::Reply> DatabaseImpl::execute(const request::Request& request,
                                           index::StopSource::Reasons reasons) {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, call_kind(request), collection_of(request.body));
    GRAPE_TRY(call.status());
    if (reasons.budget_us != 0 &&
        (fetcher_ != nullptr || !may_be_short(*services_.snapshots.current(), request)))
        return Status::make_cancelled();
    transactions_->expire(call.begin_us());
    reasons.closing = &stops_reads_;
    reasons.timeout_s =
        request.server_timeout_s != 0 ? request.server_timeout_s : request.timeout_s;
    if (!is_read(request)) {
        const bool is_long = is_long_maintenance(request);
        reasons = {.closing = is_long ? &stops_reads_ : nullptr, .interrupt = reasons.interrupt};
    }
    index::StopSource source(reasons, *services_.clock);
    const bool can_stop = reasons.closing != nullptr || reasons.interrupt != nullptr;
    const index::StopToken stop = can_stop ? index::StopToken(source) : index::StopToken();
    Result<reply::ReplyBody> body = archive::kHasArchives && fetcher_ != nullptr
                                        ? run_with_far_files(request, stop)
                                        : run_if_allowed(request, stop);
    if (!body.ok()) {
        if (body.status().code() == base::Code::corrupt) calls_.note_damage(body.status());
        return body.status();
    }
    return reply::Reply{std::move(body).value(), static_cast<double>(call.elapsed_us()) / 1e6};
}

Status DatabaseImpl::back_up(const backup::BackupOptions& options) {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::backup, options.collection);
    GRAPE_TRY(call.status());
    std::shared_ptr<const snapshot::Snapshot> chosen = services_.snapshots.current();
    if (options.commit) {
        const base::MutexLock lock(kept_mutex_);
        const auto found = std::ranges::find(kept_, *options.commit, &snapshot::Snapshot::commit);
        if (found == kept_.end()) return Status::make_closed("the commit is no longer kept");
        chosen = *found;
    }
    return backup::write_backup(services_, std::move(chosen), options);
}

Result<uint64_t> DatabaseImpl::keep_commit() {
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    const base::MutexLock lock(kept_mutex_);
    return kept_.emplace_back(services_.snapshots.current())->commit();
}

void DatabaseImpl::release_commit(uint64_t commit) {
    const base::MutexLock lock(kept_mutex_);
    const auto found = std::ranges::find(kept_, commit, &snapshot::Snapshot::commit);
    if (found != kept_.end()) kept_.erase(found);
}

Status DatabaseImpl::restore_collection(DatabaseImpl& source, const RestoreOptions& options) {
    GRAPE_TRY(check_opener());
    GRAPE_TRY(request::check_new_collection_name(options.to, "collection_name"));
    const RunningCalls::Call call(calls_, CallKind::restore, options.to);
    GRAPE_TRY(call.status());
    if (is_restoring_.exchange(true))
        return Status::make_busy("another collection is being restored; try again");
    const Status restored = base::catch_nomem([&] { return fill_and_replace(source, options); });
    const Status deleted = base::catch_nomem([this] { return delete_staging(); });
    is_restoring_ = false;
    return restored.ok() ? deleted : restored;
}

Result<uint64_t> DatabaseImpl::last_commit() {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    return services_.snapshots.current()->commit();
}

// The request that follows reports all errors.
request::Bm25Texts DatabaseImpl::bm25_texts(std::string_view collection,
                                            const std::string& vector) {
    if (!check_opener().ok()) return {};
    const RunningCalls::Call call(calls_, CallKind::other);
    if (!call.status().ok()) return {};
    const std::shared_ptr<const snapshot::Snapshot> current = services_.snapshots.current();
    const auto found = current->find(collection);
    const auto number = found.ok() ? (*found)->collection->find_vector(vector) : std::nullopt;
    if (!number) return {};
    const storage::VectorRecord& record = (*found)->collection->vector(*number);
    const auto shard = (*found)->shard->get();
    return request::bm25_texts_of({vector, record.idf, record.model, snapshot::settings_of(record)},
                                  !shard.ok() || (*shard)->rows.live() != 0);
}

void DatabaseImpl::warn_once(const std::string& message) {
    constexpr size_t kRememberedMax = 100;
    {
        const base::MutexLock lock(warned_mutex_);
        if (std::ranges::count(warned_, message) != 0) return;
        if (warned_.size() == kRememberedMax) warned_.erase(warned_.begin());
        warned_.push_back(message);
    }
    base::log(services_.logger, base::LogLevel::warning, message);
}

request::ShardKeysPtr DatabaseImpl::shard_keys(std::string_view collection) {
    if (!check_opener().ok()) return nullptr;
    const RunningCalls::Call call(calls_, CallKind::other);
    if (!call.status().ok()) return nullptr;
    const std::shared_ptr<const snapshot::Snapshot> current = services_.snapshots.current();
    const auto found = current->find(collection);
    return found.ok() ? (*found)->collection->shard_keys() : nullptr;
}

Status DatabaseImpl::commit_nothing() {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    commit::Change change;
    change.apply = [](commit::StagedCommit&) { return Status(); };
    return commit(change, {}).status();
}

Status DatabaseImpl::sync() {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    return services_.store->sync();
}

Status DatabaseImpl::check_allowed(const request::Request& request) {
    GRAPE_TRY(check_opener());
    const RunningCalls::Call call(calls_, CallKind::other);
    GRAPE_TRY(call.status());
    GRAPE_TRY(strict::check_request(services_, rate_limits_, request));
    if (std::holds_alternative<request::UpdateCollection>(request.body))
        return check_update(request);
    return check_points(request).status();
}

base::MemoryHold DatabaseImpl::hold_memory() const {
    return services_.hold_for_request();
}

Status DatabaseImpl::wait_for_requests(uint64_t timeout_ms) {
    GRAPE_TRY(check_opener());
    enter(State::closing);
    stop_reads();
    return calls_.drain(timeout_ms);
}

// Flushes to files and empties LevelDB's log, so that the next open has nothing to replay. After a
// failed write the database is read-only and is closed without a flush; the next open recovers it.
Status DatabaseImpl::close() {
    GRAPE_TRY(check_opener());
    enter(State::closing);
    stop_reads();
    if (!calls_.close()) return {};
    {
        const base::MutexLock lock(kept_mutex_);
        kept_.clear();
    }
    const bool archives = archive::kHasArchives && archiver_ != nullptr;
    if (archives) archiver_->begin_closing();
    graphs_->stop();
    // Stop it first: it deletes expired points in commits that the transactions observe.
    background_->stop();
    // Rolls back all open transactions.
    transactions_.reset();
    timer_->stop();
    // First make acknowledged commits durable. The rest only makes the next open faster.
    Status outcome = base::catch_nomem([this]() -> Status {
        if (services_.is_read_only()) return {};
        GRAPE_TRY(commit_queue_->health());
        GRAPE_TRY(services_.store->sync());
        Status tidied = background_->drain(false);
        if (tidied.ok()) tidied = services_.store->sync();
        if (tidied.ok()) tidied = services_.store->settle();
        static_cast<void>(services_.store->prepare_for_data());  // takes the reserve again
        const bool is_cut_off = services_.take_far_failure && !services_.take_far_failure().ok();
        return tidied.is_shortage() || is_cut_off ? Status() : tidied;
    });
    if (archives) archiver_->close();
    if (!outcome.ok() && services_.directory.is_deleted()) outcome = {};  // nothing is left to save
    services_.snapshots.clear();
    graphs_.reset();
    background_.reset();
    garbage_collector_.reset();
    commit_queue_.reset();
    services_.files.reset();
    services_.log.reset();
    services_.blobs.reset();
    services_.store.reset();
    archiver_.reset();
    binding_.reset();
    fetcher_.reset();
    services_.keys.reset();
    lock_.reset();
    services_.directory = {};
    enter(State::closed);
    return outcome;
}

}  // namespace grape::engine
