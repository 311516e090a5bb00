#include "core/engine/archive/archiver.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/directory/directory.h"
#include "storage/objects/folder_store.h"

namespace grape::engine::archive {

using base::Code;
using base::MutexLock;
using base::Result;
using base::Status;
using storage::archive::Journal;
using storage::archive::Tier;

namespace {

constexpr uint64_t kSecondUs = 1'000'000, kNeverUs = UINT64_MAX;
constexpr uint64_t kOpeningUs = 2 * kSecondUs, kClosingUs = 30 * kSecondUs;

// The waits are real, so a clock of a test must not stop them.
uint64_t real_us() {
    return base::Clock::system().monotonic_us();
}

Status check_time(const std::atomic<uint64_t>& deadline_us, const std::string& address) {
    if (real_us() < deadline_us) return {};
    return Status::make_io(address, ": no answer in time");
}

uint64_t cache_bytes_for(uint64_t disk_bytes_max) {
    return disk_bytes_max == 0 ? uint64_t{1} << 30 : disk_bytes_max / 4;
}

// It could keep data that will be erased.
Status clear_unused_cache(const base::Path& directory) {
    if (!base::exists(directory / "cache")) return {};
    GRAPE_ASSIGN(const auto cache, storage::archive::RangeCache::open(directory / "cache", 0));
    cache->clear();
    return {};
}

}  // namespace

Archiver::Archiver(snapshot::Services& services, Address address)
    : services_(services),
      address_(std::move(address)),
      stop_([this] {
          if (std::exchange(seen_bytes_, shipper_->sent_bytes()) != shipper_->sent_bytes())
              moved_us_ = real_us();
          return check_deadline();
      }),
      deadline_us_(std::make_shared<std::atomic<uint64_t>>(kNeverUs)) {
    progress_.address = address_.store->address();
    progress_.writes = true;
    progress_.usual_lag_ms = address_.interval_ms;
}

Archiver::~Archiver() {
    *deadline_us_ = 0;
    close();
}

Status Archiver::check_deadline() const {
    return check_time(*deadline_us_, address_.store->address());
}

Status Archiver::go_without(snapshot::Services& services) {
    GRAPE_ASSIGN(const bool has_stubs, Tier::has_stubs(services.directory / "files"));
    if (has_stubs) {
        return Status::make_invalid("archive: required, because it has files of ",
                                    services.directory, " that have left the disk")
            .because(base::Reason::archive_required);
    }
    if (services.is_read_only()) return {};
    GRAPE_ASSIGN(const std::shared_ptr<Journal> journal, Journal::attach(services.store, {}));
    return kHasArchives && journal != nullptr ? clear_unused_cache(services.directory) : Status();
}

Result<std::shared_ptr<Tier>> Archiver::only_read(const snapshot::Services& services,
                                                  const std::string& address) {
    constexpr uint64_t kCacheBytes = 32u << 20;
    GRAPE_ASSIGN(const Address given, Address::read(address, Address::Use::write, 0));
    const base::Path files = services.directory / "files";
    GRAPE_ASSIGN(const bool has_stubs, Tier::has_stubs(files));
    if (!has_stubs) return std::shared_ptr<Tier>();
    return Tier::open(
        files, std::make_shared<storage::archive::Fetcher>(
                   given.store, std::make_unique<storage::archive::RangeCache>(kCacheBytes)));
}

Result<std::unique_ptr<Archiver>> Archiver::open(snapshot::Services& services,
                                                 const std::string& address, uint64_t database_id,
                                                 uint64_t memory_bytes_max,
                                                 std::shared_ptr<const Steering> steering) {
    GRAPE_ASSIGN(Address given,
                 Address::read(address, Address::Use::write, services.clock->wall_ms()));
    if (!given.warning.empty()) base::log(services.logger, base::LogLevel::warning, given.warning);
    if (!given.folder.empty() && (storage::directory::is_inside(given.folder, services.directory) ||
                                  base::exists(base::Path(given.folder) / "GRAPE")))
        return Status::make_invalid("archive: ", given.folder,
                                    " is a database, or inside this one");
    given.take_permissions_of(services.directory);
    std::unique_ptr<Archiver> archiver(new Archiver(services, std::move(given)));
    {
        constexpr std::string_view kOnce = "take_over=true";
        const MutexLock lock(archiver->mutex_);
        std::string& option = archiver->progress_.option = address;
        option.erase(std::min(option.rfind(kOnce), option.size()), kOnce.size());
    }
    archiver->steering_ = std::move(steering);
    GRAPE_TRY(archiver->open_tier());
    GRAPE_TRY(archiver->attach(database_id, memory_bytes_max));
    if (archiver->steering_ == nullptr) GRAPE_TRY(archiver->claim_at_start());
    return archiver;
}

Status Archiver::open_tier() {
    const base::Path files = services_.directory / "files";
    const uint64_t limit = address_.disk_bytes_max;
    GRAPE_ASSIGN(const bool has_stubs, Tier::has_stubs(files));
    if (limit == 0 && !has_stubs) return clear_unused_cache(services_.directory);
    const base::Path folder = (services_.directory / "cache").for_copy_of(services_.directory);
    GRAPE_ASSIGN(auto cache, storage::archive::RangeCache::open(folder, cache_bytes_for(limit)));
    fetcher_ = std::make_shared<storage::archive::Fetcher>(
        address_.store, std::move(cache), [deadline_us = deadline_us_, store = address_.store] {
            return check_time(*deadline_us, store->address());
        });
    GRAPE_ASSIGN(tier_, Tier::open(files, fetcher_));
    if (limit == 0) return {};
    // Each step through a far graph would be a round of requests. And what cannot leave the disk
    // yet must be a small part of the limit.
    snapshot::Sizes& sizes = services_.sizes;
    sizes.graph_bytes_max = std::min(sizes.graph_bytes_max, limit / 4);
    for (uint64_t* const size : {&sizes.flush_vector_bytes, &sizes.log_file_bytes,
                                 &sizes.move_payload_bytes, &sizes.payload_file_bytes})
        *size = std::min(*size, limit / 16);
    sizes.vector_file_bytes = std::min(sizes.vector_file_bytes, limit / 8);
    return {};
}

Status Archiver::attach(uint64_t database_id, uint64_t memory_bytes_max) {
    // Version 0.4 would write without numbering its batches.
    GRAPE_TRY(services_.require_payload_files());
    storage::archive::JournalOptions journal;
    GRAPE_ASSIGN(journal.session, base::random_id());
    if (memory_bytes_max != 0)
        journal.bytes_max = std::min(journal.bytes_max, memory_bytes_max / 8);
    journal.bytes_max = std::min(journal.bytes_max, services_.sizes.journal_bytes_max);
    journal.wall_ms = [clock = services_.clock, steering = steering_] {
        return std::min(clock->wall_ms(), steering ? steering->commit_ms.load() : UINT64_MAX);
    };
    journal.keys = services_.keys;
    urgent_bytes_ = journal.bytes_max / 16;
    journal.on_write = [this] { wake(); };
    GRAPE_ASSIGN(journal_, Journal::attach(services_.store, journal));
    storage::archive::ShipperOptions shipper{
        services_.directory / "files", database_id,     services_.keys, services_.clock,
        address_.takes_over,           address_.keep_ms};
    shipper.period_changes_max = services_.sizes.period_changes_max;
    shipper.period_bytes_max = std::min(shipper.period_bytes_max, journal.bytes_max / 2);
    if (tier_ != nullptr) shipper.far_objects = [this] { return tier_->objects(); };
    shipper_ = std::make_unique<storage::archive::Shipper>(address_.store, journal_,
                                                           std::move(shipper), stop_);
    expiry_ = std::make_unique<storage::archive::Expiry>(
        *shipper_, storage::archive::store_key_of(services_.keys), stop_);
    return {};
}

// A database that has had an archive also opens during an outage. A new address must work.
Status Archiver::claim_at_start() {
    if (journal_->was_archived()) *deadline_us_ = real_us() + kOpeningUs;
    Status claimed = shipper_->claim();
    if (claimed.code() == Code::conflict) claimed = shipper_->claim();
    *deadline_us_ = kNeverUs;
    if (claimed.ok() && !address_.folder.empty())
        storage::objects::remove_unfinished_uploads(address_.folder);
    const bool may_pass = claimed.code() == Code::io || claimed.code() == Code::conflict ||
                          claimed.code() == Code::corrupt;
    if (claimed.ok() || (may_pass && journal_->was_archived() && !address_.takes_over)) {
        note(claimed);
        return {};
    }
    // The archive may have the claim although it has failed.
    if (!journal_->was_archived() && !shipper_->may_have_claimed()) journal_->take_back_session();
    return claimed.with_context("archive");
}

Status Archiver::start() {
    services_.files->set_guard(
        [journal = journal_](uint64_t file) { return journal->may_remove(file); });
    return thread_.start("grape-archive", [this] { run(); });
}

void Archiver::wake() {
    const MutexLock lock(mutex_);
    changed_.notify_all();
}

uint64_t Archiver::due_us() const {
    if (is_ending_ || asked_ != served_) return 0;
    if (progress_.is_refused) return kNeverUs;
    if (!may_send()) return real_us() + kSecondUs / 4;
    const Journal::Backlog backlog = journal_->backlog();
    uint64_t due_us = expiry_->has_work() ? 0 : std::min(tidy_us_, expiry_us_);
    if (backlog.since_us)
        due_us = std::min(due_us, *backlog.since_us + address_.interval_ms * 1000);
    if (backlog.bytes >= urgent_bytes_ || failures_ != 0 ||
        (address_.disk_bytes_max != 0 && backlog.file_bytes > address_.disk_bytes_max / 16))
        due_us = 0;
    return std::max(due_us, retry_us_);
}

void Archiver::run() {
    if (steering_ != nullptr && !address_.folder.empty())
        storage::objects::remove_unfinished_uploads(address_.folder);
    for (bool is_last = false; !is_last;) {
        uint64_t ticket = 0;
        bool erases = false, tidies = false;
        Status outcome;
        {
            const MutexLock lock(mutex_);
            for (uint64_t now_us = real_us(), due = 0; now_us < (due = due_us());
                 now_us = real_us())
                changed_.wait_for(
                    mutex_, std::chrono::microseconds(std::min(due - now_us, 3600 * kSecondUs)));
            ticket = asked_;
            erases = last_erase_ > served_;
            is_last = is_ending_;
            tidies = is_last || asked_ != served_;
            if (progress_.is_refused) outcome = progress_.failure;
        }
        moved_us_ = real_us();
        if (outcome.ok()) outcome = base::catch_nomem([&] { return send(erases, tidies); });
        note(outcome);
        {
            const MutexLock lock(mutex_);
            served_ = ticket;
            answer_ = outcome;
            changed_.notify_all();
        }
        if (is_last && !outcome.ok()) {
            base::log_failure(services_.logger, base::LogLevel::warning, outcome,
                              "the archive lacks the latest changes until the next opening");
        }
        if (!outcome.ok() || is_last) continue;
        // Damage in an old period must not delay the commits.
        const Status expired = base::catch_nomem([this] { return expire(); });
        if (expired.ok()) continue;
        base::log_failure(services_.logger, base::LogLevel::warning, expired,
                          "old moments stay in the archive");
    }
}

Status Archiver::send(bool erases, bool tidies) {
    constexpr uint64_t kTidyChangesMin = 8, kTidyBytesMin = 256u << 10;
    if (!may_send()) return Status::make_busy("this replica must not be archived yet");
    const bool has_news = journal_->backlog().since_us.has_value();
    Status shipped = shipper_->ship();
    if (shipped.code() == Code::conflict) shipped = shipper_->ship();  // its reply may be lost
    GRAPE_TRY(shipped);
    keep_ms_ = shipper_->head()->keep_ms;
    services_.retry_removals();
    GRAPE_TRY(shrink());
    // Readers load all changes of a period, and it expires only after it has ended.
    if (has_news) tidy_us_ = real_us() + std::min(keep_ms_ * 250, 60 * kSecondUs);
    const auto& changes = shipper_->head()->period.changes;
    uint64_t bytes = 0;
    for (const storage::archive::Change& each : changes) bytes += each.raw_bytes;
    const bool is_long = changes.size() >= kTidyChangesMin || bytes >= kTidyBytesMin;
    if (!erases && !(tidies && is_long) && real_us() < tidy_us_) return {};
    Status ended = shipper_->end_period(erases);
    if (ended.code() == Code::conflict) ended = shipper_->end_period(erases);
    if (ended.ok()) tidy_us_ = kNeverUs;
    return ended;
}

Status Archiver::shrink() {
    const uint64_t limit = address_.disk_bytes_max;
    if (limit == 0) return {};
    GRAPE_ASSIGN(const uint64_t store_bytes,
                 storage::archive::folder_bytes(services_.directory / "store"));
    const uint64_t taken = store_bytes + cache_bytes_for(limit) + limit / 8;  // also by new files
    return tier_->shrink(shipper_->objects(), limit - std::min(limit, taken),
                         services_.sizes.vector_file_bytes / 4, *services_.blobs,
                         std::bind_front(&storage::archive::Shipper::make_sure_of, shipper_.get()));
}

Status Archiver::expire() {
    if (real_us() >= expiry_us_) {
        expiry_us_ = real_us() + std::min(keep_ms_ * 125, 3600 * kSecondUs);
        const uint64_t now_ms = services_.clock->wall_ms();
        GRAPE_TRY(
            expiry_->plan(now_ms - std::min(now_ms, keep_ms_),
                          tier_ ? tier_->objects() : std::vector<storage::archive::Object>()));
    }
    return expiry_->has_work() ? expiry_->delete_some() : Status();
}

void Archiver::note(const Status& outcome) {
    const bool is_refused = outcome.code() == Code::exists;
    if (is_refused) journal_->drop();
    if (!outcome.ok() && (failures_ == 0 || is_refused))
        base::log_failure(services_.logger, base::LogLevel::warning, outcome, "archive");
    if (outcome.ok() && failures_ != 0)
        base::log(services_.logger, base::LogLevel::info, "archive: works again");
    failures_ = outcome.ok() ? 0 : failures_ + 1;
    const uint64_t pause_us = std::min(address_.interval_ms * 1000, kSecondUs);
    retry_us_ = outcome.ok() ? 0 : real_us() + (pause_us << std::min(failures_ - 1, 4U));
    const MutexLock lock(mutex_);
    progress_.failure = outcome;
    progress_.is_refused = is_refused;
    progress_.sent_bytes = shipper_->sent_bytes();
    const storage::archive::Head* const head = shipper_->head();
    if (head != nullptr && !head->needs_state) progress_.commit = head->period.outline.last.commit;
}

Status Archiver::flush(index::StopToken stop, bool erases) {
    uint64_t ticket = 0;
    {
        const MutexLock lock(mutex_);
        ticket = ++asked_;
        if (erases) last_erase_ = ticket;
        changed_.notify_all();
    }
    for (;;) {
        GRAPE_TRY(stop.check_now());
        const MutexLock lock(mutex_);
        if (served_ >= ticket) return answer_.ok() ? answer_ : answer_.with_context("archive");
        changed_.wait_for(mutex_, index::kStopCheckTime);
    }
}

void Archiver::wait_for_room() {
    constexpr uint64_t kStalledUs = 3 * kSecondUs, kWaitUsMax = 10 * kSecondUs;
    const uint64_t limit = address_.disk_bytes_max, end_us = real_us() + kWaitUsMax;
    if (limit == 0) return;
    const MutexLock lock(mutex_);
    for (Journal::Backlog backlog; (backlog = journal_->backlog()).file_bytes > limit / 4;) {
        const uint64_t moved_us = std::max(moved_us_.load(), backlog.since_us.value_or(0));
        if (!progress_.failure.ok() || real_us() > std::min(moved_us + kStalledUs, end_us)) return;
        changed_.wait_for(mutex_, index::kStopCheckTime);
    }
}

Progress Archiver::progress() const {
    Progress out;
    {
        const MutexLock lock(mutex_);
        out = progress_;
    }
    if (const auto since_us = journal_->backlog().since_us)
        out.lag_ms = (real_us() - *since_us) / 1000;
    if (tier_ == nullptr) return out;
    for (const storage::archive::Object& each : tier_->objects()) out.far_bytes += each.size_bytes;
    return out;
}

void Archiver::begin_closing() {
    const MutexLock lock(mutex_);
    uint64_t wait_us = progress_.failure.ok() ? kClosingUs : kOpeningUs;
    if (steering_ != nullptr) wait_us = steering_->closing_ms * 1000;
    *deadline_us_ = std::min(deadline_us_->load(), real_us() + wait_us);
}

void Archiver::close() {
    if (!thread_.running()) return;
    {
        const MutexLock lock(mutex_);
        is_ending_ = true;
        changed_.notify_all();
    }
    thread_.join();
}

}  // namespace grape::engine::archive
