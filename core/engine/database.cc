#include "core/engine/database.h"

#include "core/engine/database_impl.h"

namespace grape::engine {

Database::Database(std::unique_ptr<DatabaseImpl> impl) : impl_(std::move(impl)) {}

Database::~Database() {
    // A forked child process has no copy of the database's threads and may never get its locks. So
    // leak the DatabaseImpl instead of destroying it.
    if (impl_->forked()) {
        static_cast<void>(impl_.release());
        return;
    }
    static_cast<void>(impl_->close());
}

base::Result<std::unique_ptr<Database>> Database::open(const OpenOptions& options) {
    GRAPE_ASSIGN(std::unique_ptr<DatabaseImpl> impl, DatabaseImpl::open(options));
    return std::unique_ptr<Database>(new Database(std::move(impl)));
}

base::Result<reply::Reply> Database::execute(const request::Request& request,
                                             const std::atomic<bool>* cancelled,
                                             index::Interrupt* interrupt) {
    return impl_->execute(request, {.cancelled = cancelled, .interrupt = interrupt});
}

base::Result<reply::Reply> Database::try_short_read(const request::Request& request,
                                                    uint64_t budget_us) {
    return impl_->execute(request, {.budget_us = budget_us});
}

base::Result<reply::Reply> Database::repeat_or_refuse(const base::Status& refused,
                                                      const request::WriteOptions& options) {
    GRAPE_ASSIGN(const reply::WriteReply earlier, impl_->repeat_or_refuse(refused, options, {}));
    return reply::Reply{earlier};
}

void Database::stop_reads() {
    impl_->stop_reads();
}

base::Status Database::wait_for_requests(uint64_t timeout_ms) {
    return impl_->wait_for_requests(timeout_ms);
}

base::Result<Health> Database::health() const {
    return impl_->health();
}

base::Status Database::release_memory() {
    return impl_->release_memory();
}

base::MemoryHold Database::hold_memory() const {
    return impl_->hold_memory();
}

base::Status Database::back_up(const backup::BackupOptions& options) const {
    return impl_->back_up(options);
}

base::Status Database::restore_collection(Database& source, const RestoreOptions& options) {
    return impl_->restore_collection(*source.impl_, options);
}

request::Bm25Texts Database::bm25_texts(std::string_view collection,
                                        const std::string& vector) const {
    return impl_->bm25_texts(collection, vector);
}

void Database::warn_once(const std::string& message) const {
    impl_->warn_once(message);
}

request::ShardKeysPtr Database::shard_keys(std::string_view collection) const {
    return impl_->shard_keys(collection);
}

base::Result<uint64_t> Database::last_commit() const {
    return impl_->last_commit();
}

base::Result<uint64_t> Database::keep_commit() {
    return impl_->keep_commit();
}

void Database::release_commit(uint64_t commit) {
    impl_->release_commit(commit);
}

base::Status Database::commit_nothing() {
    return impl_->commit_nothing();
}

base::Result<reply::WriteReply> Database::write_version(const request::Request& batch,
                                                        uint64_t previous_hash) {
    return impl_->write_version(batch, previous_hash);
}

base::Status Database::sync() {
    return impl_->sync();
}

base::Status Database::check_allowed(const request::Request& request) {
    return impl_->check_allowed(request);
}

base::Status Database::close() {
    return impl_->close();
}

}  // namespace grape::engine
