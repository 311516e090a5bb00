#include "core/engine/database.h"

#include "core/base/nomem.h"
#include "core/engine/archive_description.h"
#include "core/engine/archive_handle.h"
#include "core/engine/database_impl.h"
#include "core/engine/restore_source.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/snapshot_file.h"

namespace grape::engine {

bool names_archive(std::string_view path) {
    return archive::names_archive(path);
}

bool is_always_read_only(std::string_view path) {
    return names_archive(path) || storage::directory::names_snapshot_file(path);
}

base::Result<std::string> describe_archive(const std::string& address, const std::string& key,
                                           bool verifies) {
    if (!archive::kHasArchives) return archive::lacks_archives();
    return archive::describe(address, key, verifies);
}

base::Status change_key(const std::string& path, const std::string& key,
                        const std::string& new_key) {
    GRAPE_TRY(storage::directory::change_key(path, key, new_key));
    const base::Status sent = base::catch_nomem([&]() -> base::Status {
        GRAPE_ASSIGN(const auto binding, archive::Binding::read(path));
        if (binding->kind() != archive::Binding::Kind::own) return binding->refusal();
        OpenOptions options;
        options.path = path;
        options.create_if_missing = options.background = false;
        options.key = new_key;
        GRAPE_ASSIGN(const std::unique_ptr<Database> database, Database::open(options));
        GRAPE_TRY(database->execute({request::Flush{}, {}}).status());
        return database->close();
    });
    if (sent.ok()) return {};
    return base::Status::make_unknown_outcome(
        "the database has the new key, but its archive needs the old one until the database is ",
        "opened with it: ", sent.message());
}

base::Status check_before_creating(const OpenOptions& options) {
    const bool creates = !options.archive.empty() && options.create_if_missing &&
                         !options.path.empty() && !options.path.is_read_only() &&
                         !is_always_read_only(options.path.text()) &&
                         !base::exists(options.path / "GRAPE");
    base::Status checked =
        creates ? archive::check_for_new_database(options.archive, options.logger) : base::Status();
    // Another process may have created both meanwhile.
    return checked.ok() || base::exists(options.path / "GRAPE") ? base::Status() : checked;
}

Database::Database() = default;

Database::~Database() {
    if (impl_ == nullptr && archive_ == nullptr) return;
    // A forked child process has no copy of the database's threads and may never get its locks. So
    // leak the DatabaseImpl instead of destroying it.
    if (impl_ != nullptr ? impl_->forked() : archive_->forked()) {
        static_cast<void>(impl_.release());
        static_cast<void>(archive_.release());
        return;
    }
    static_cast<void>(close());
}

base::Result<std::unique_ptr<Database>> Database::open(const OpenOptions& options) {
    std::unique_ptr<Database> database(new Database());
    const std::string& place = options.path.text();
    if (options.path.bundle() == nullptr && storage::directory::names_snapshot_file(place)) {
        if (!options.archive.empty() && options.archive != archive::kOff)
            return base::Status::make_invalid(
                "archive: not allowed, because the path names a file");
        OpenOptions in_file = options;
        GRAPE_ASSIGN(in_file.path, storage::directory::open_snapshot_file(place, place));
        GRAPE_ASSIGN(database->impl_, DatabaseImpl::open(in_file));
    } else if (options.path.bundle() != nullptr || !names_archive(place)) {
        GRAPE_ASSIGN(database->impl_, DatabaseImpl::open(options));
    } else if (archive::kHasArchives) {
        GRAPE_ASSIGN(database->archive_, ArchiveHandle::open(options));
    } else {
        return archive::lacks_archives();
    }
    return database;
}

std::shared_ptr<DatabaseImpl> Database::impl(uint64_t transaction) const {
    if (archive::kHasArchives && impl_ == nullptr) return archive_->current(transaction);
    return {std::shared_ptr<void>(), impl_.get()};
}

base::Result<reply::Reply> Database::execute(const request::Request& request,
                                             const std::atomic<bool>* cancelled,
                                             index::Interrupt* interrupt) {
    return impl(request.transaction)
        ->execute(request, {.cancelled = cancelled, .interrupt = interrupt});
}

base::Result<reply::Reply> Database::try_short_read(const request::Request& request,
                                                    uint64_t budget_us) {
    return impl()->execute(request, {.budget_us = budget_us});
}

base::Result<reply::Reply> Database::repeat_or_refuse(const base::Status& refused,
                                                      const request::WriteOptions& options) {
    GRAPE_ASSIGN(const reply::WriteReply earlier, impl()->repeat_or_refuse(refused, options, {}));
    return reply::Reply{earlier};
}

void Database::stop_reads() {
    archive::kHasArchives&& impl_ == nullptr ? archive_->stop_reads() : impl_->stop_reads();
}

base::Status Database::wait_for_requests(uint64_t timeout_ms) {
    if (impl_ == nullptr) stop_reads();
    return impl()->wait_for_requests(timeout_ms);
}

base::Result<Health> Database::health() const {
    GRAPE_ASSIGN(Health health, impl()->health());
    if (archive::kHasArchives && impl_ == nullptr) health.archive = archive_->progress();
    return health;
}

base::Status Database::release_memory() {
    return impl()->release_memory();
}

base::MemoryHold Database::hold_memory() const {
    return impl()->hold_memory();
}

base::Status Database::back_up(const backup::BackupOptions& options) const {
    backup::BackupOptions own = options;
    if (archive::kHasArchives && impl_ == nullptr)
        own.path = own.path.for_copy_of(archive_->progress().address);
    return impl()->back_up(own);
}

base::Status Database::restore_collection(Database& source, const RestoreOptions& options) {
    return impl()->restore_collection(*source.impl(), options);
}

base::Status Database::restore_collection(const OpenOptions& source,
                                          const RestoreOptions& options) {
    GRAPE_ASSIGN(const RestoreSource opened, RestoreSource::open(source, options.check));
    GRAPE_ASSIGN(const SourceCollection found, opened.find(options.from));
    RestoreOptions own = options;
    own.from = found.name;
    own.shards = found.shards;
    return restore_collection(*found.database, own);
}

request::Bm25Texts Database::bm25_texts(std::string_view collection,
                                        const std::string& vector) const {
    return impl()->bm25_texts(collection, vector);
}

void Database::warn_once(const std::string& message) const {
    impl()->warn_once(message);
}

request::ShardKeysPtr Database::shard_keys(std::string_view collection) const {
    return impl()->shard_keys(collection);
}

base::Result<uint64_t> Database::last_commit() const {
    return impl()->last_commit();
}

base::Result<uint64_t> Database::keep_commit() {
    return impl()->keep_commit();
}

void Database::release_commit(uint64_t commit) {
    impl()->release_commit(commit);
}

base::Status Database::commit_nothing() {
    return impl()->commit_nothing();
}

base::Result<reply::WriteReply> Database::write_version(const request::Request& batch,
                                                        uint64_t previous_hash) {
    return impl()->write_version(batch, previous_hash);
}

base::Status Database::sync() {
    return impl()->sync();
}

base::Status Database::check_allowed(const request::Request& request) {
    return impl()->check_allowed(request);
}

base::Result<request::FilterPtr> Database::find_expired(const std::string& collection,
                                                        size_t points_max) {
    return impl()->find_expired(collection, points_max);
}

base::Status Database::close() {
    return archive::kHasArchives && impl_ == nullptr ? archive_->close() : impl_->close();
}

}  // namespace grape::engine
