#include "core/engine/archive_handle.h"

#include "core/base/nomem.h"
#include "core/base/system/process.h"
#include "core/engine/database_impl.h"

namespace grape::engine {

using base::MutexLock;
using base::Result;
using base::Status;

ArchiveHandle::ArchiveHandle(const OpenOptions& options)
    : opener_(base::system::process_id()),
      options_(options),
      is_stopped_(std::make_shared<std::atomic<bool>>(false)) {
    options_.path = options.path.read_only();
    options_.has_remote_callers = true;  // so each state has its own ids of transactions
    if (options.request_memory != nullptr) return;
    options_.request_memory = &request_memory_;
    if (options.memory_bytes_max != 0) request_memory_.set_bytes_max(options.memory_bytes_max / 4);
}

ArchiveHandle::~ArchiveHandle() {
    static_cast<void>(close());
}

bool ArchiveHandle::forked() const {
    return base::system::process_id() != opener_;
}

Result<std::unique_ptr<ArchiveHandle>> ArchiveHandle::open(const OpenOptions& options) {
    if (!options.archive.empty())
        return Status::make_invalid("archive: not allowed, because the path names an archive");
    const base::Clock& clock = options.clock != nullptr ? *options.clock : base::Clock::system();
    GRAPE_ASSIGN(
        archive::Address address,
        archive::Address::read(options.path.text(), archive::Address::Use::read, clock.wall_ms()));
    std::unique_ptr<ArchiveHandle> handle(new ArchiveHandle(options));
    const auto stop = [is_stopped = handle->is_stopped_] {
        return *is_stopped ? Status::make_closed("the database is being closed") : Status();
    };
    GRAPE_ASSIGN(handle->reader_, archive::Reader::open(std::move(address), options.key,
                                                        options.memory_bytes_max, stop));
    GRAPE_TRY(handle->open_first());
    if (handle->reader_->address().follow_ms != 0)
        GRAPE_TRY(handle->thread_.start("grape-follow", [self = handle.get()] { self->follow(); }));
    return handle;
}

Status ArchiveHandle::open_first() {
    const uint64_t begin_us = base::Clock::system().monotonic_us();
    {
        const MutexLock lock(mutex_);
        progress_.address = reader_->address().store->address();
        progress_.usual_lag_ms = reader_->address().follow_ms;
        current_us_ = begin_us;
    }
    Status advanced = advance();
    if (!advanced.ok()) {
        if (reader_->address().copy.empty() || advanced.code() == base::Code::key) return advanced;
        Result<archive::View> copied = reader_->last_copied();
        if (copied.status().code() == base::Code::not_found) return advanced;
        GRAPE_TRY(copied.status());
        GRAPE_TRY(show(std::move(copied).value()));
    }
    options_.on_state = nullptr;  // later states are no news for the program
    note(advanced, begin_us);
    return {};
}

Status ArchiveHandle::show(archive::View view) {
    GRAPE_ASSIGN(std::unique_ptr<DatabaseImpl> opened, DatabaseImpl::open(options_, &view));
    const std::shared_ptr<DatabaseImpl> next = std::move(opened), old = current();
    if (old != nullptr) GRAPE_TRY(next->load_like(*old));
    GRAPE_ASSIGN(const uint64_t commit, next->last_commit());
    reader_->accept();
    const MutexLock lock(mutex_);
    GRAPE_DCHECK(previous_ == nullptr);
    if (*is_stopped_) next->stop_reads();
    previous_ = std::exchange(current_, next);
    progress_.commit = commit;
    return {};
}

bool ArchiveHandle::close_previous() {
    std::shared_ptr<DatabaseImpl> old;
    {
        const MutexLock lock(mutex_);
        if (previous_ == nullptr) return true;
        if (previous_.use_count() > 1 || previous_->has_transactions()) return false;
        old = std::move(previous_);
    }
    old->forget_observer();
    static_cast<void>(old->close());
    return true;
}

Status ArchiveHandle::advance() {
    if (!close_previous()) return Status::make_busy("a request or a transaction uses an old state");
    GRAPE_TRY(reader_->trim());
    GRAPE_ASSIGN(std::optional<archive::View> view, reader_->next());
    if (view) GRAPE_TRY(show(*std::move(view)));
    return close_previous() ? reader_->trim() : Status();
}

void ArchiveHandle::note(const Status& outcome, uint64_t begin_us) {
    if (outcome.code() == base::Code::busy || *is_stopped_) return;  // only the lag grows
    bool is_new = false;
    {
        const MutexLock lock(mutex_);
        is_new = std::exchange(progress_.failure, outcome).ok() && !outcome.ok();
        if (outcome.ok()) current_us_ = begin_us;
    }
    if (!is_new) return;
    base::log_failure(options_.logger, base::LogLevel::warning, outcome,
                      "the database shows an earlier state of its archive");
}

void ArchiveHandle::follow() {
    const base::Clock& clock = base::Clock::system();
    for (;;) {
        const uint64_t due_us = clock.monotonic_us() + reader_->address().follow_ms * 1000;
        {
            const MutexLock lock(mutex_);
            for (uint64_t now_us = 0; !*is_stopped_ && (now_us = clock.monotonic_us()) < due_us;)
                stopped_.wait_for(mutex_, std::chrono::microseconds(due_us - now_us));
        }
        if (*is_stopped_) return;
        const uint64_t begin_us = clock.monotonic_us();
        note(base::catch_nomem([this] { return advance(); }), begin_us);
    }
}

std::shared_ptr<DatabaseImpl> ArchiveHandle::current(uint64_t transaction) const {
    const MutexLock lock(mutex_);
    const bool is_old =
        transaction != 0 && previous_ != nullptr && previous_->has_transactions(transaction);
    return is_old ? previous_ : current_;
}

archive::Progress ArchiveHandle::progress() const {
    const MutexLock lock(mutex_);
    archive::Progress out = progress_;
    if (out.usual_lag_ms != 0)
        out.lag_ms = (base::Clock::system().monotonic_us() - current_us_) / 1000;
    return out;
}

void ArchiveHandle::stop_reads() {
    const MutexLock lock(mutex_);
    *is_stopped_ = true;
    stopped_.notify_all();
    for (const auto& each : {current_, previous_}) {
        if (each != nullptr) each->stop_reads();
    }
}

Status ArchiveHandle::close() {
    stop_reads();
    if (thread_.running()) thread_.join();
    std::shared_ptr<DatabaseImpl> old;
    {
        const MutexLock lock(mutex_);
        old = std::move(previous_);
    }
    if (old != nullptr) {
        old->forget_observer();
        static_cast<void>(old->close());
    }
    const std::shared_ptr<DatabaseImpl> last = current();
    Status closed = last == nullptr ? Status() : last->close();
    reader_.reset();  // unlocks the cache
    return closed;
}

}  // namespace grape::engine
