#include "core/engine/archive/archiver.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/archive/moments.h"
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

constexpr uint64_t kNeverUs = UINT64_MAX;
constexpr uint64_t kOpeningUs = 2 * kSecondUs, kClosingUs = 30 * kSecondUs;

Status check_time(const std::atomic<uint64_t>& deadline_us, const std::string& address) {
    if (real_us() < deadline_us) return {};
    return Status::make_io(address, ": no answer in time");
}

uint64_t cache_bytes_for(uint64_t disk_bytes_max) {
    return disk_bytes_max == 0 ? uint64_t{1} << 30 : disk_bytes_max / 4;
}

// The reply to a write of the head may have been lost, and a damaged table is replaced.
Status repeated_once(const std::function<Status()>& step) {
    Status taken = step();
    return taken.code() == Code::conflict || taken.code() == Code::corrupt ? step() : taken;
}

}  // namespace

Status clear_unused_cache(const base::Path& directory) {
    if (!base::exists(directory / "cache")) return {};
    GRAPE_ASSIGN(const auto cache, storage::archive::RangeCache::open(directory / "cache", 0));
    cache->clear();
    return {};
}

Archiver::Archiver(snapshot::Services& services, Address address, ArchiverOptions options)
    : services_(services),
      address_(std::move(address)),
      options_(std::move(options)),
      stop_([this] {
          if (std::exchange(seen_bytes_, shipper_->sent_bytes()) != shipper_->sent_bytes())
              moved_us_ = real_us();
          return check_deadline();
      }),
      deadline_us_(std::make_shared<std::atomic<uint64_t>>(kNeverUs)),
      admits_(!options_.is_remembered) {
    progress_.option = address_.lasting;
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

Result<std::unique_ptr<Archiver>> Archiver::open(snapshot::Services& services,
                                                 const ArchiverOptions& options) {
    GRAPE_ASSIGN(Address given, Address::read(options.address, Address::Use::write, 0));
    if (!given.warning.empty()) base::log(services.logger, base::LogLevel::warning, given.warning);
    if (!given.folder.empty() && (storage::directory::is_inside(given.folder, services.directory) ||
                                  base::exists(base::Path(given.folder) / "GRAPE")))
        return Status::make_invalid("archive: ", given.folder,
                                    " is a database, or inside this one");
    given.take_permissions_of(services.directory);
    std::unique_ptr<Archiver> archiver(new Archiver(services, std::move(given), options));
    GRAPE_TRY(archiver->open_tier());
    GRAPE_TRY(archiver->attach());
    return archiver;
}

Status Archiver::open_tier() {
    const base::Path files = services_.directory / "files";
    const uint64_t limit = address_.disk_bytes_max;
    GRAPE_ASSIGN(const bool has_stubs, Tier::has_stubs(files));
    if (limit == 0 && !has_stubs) return clear_unused_cache(services_.directory);
    const base::Path folder = (services_.directory / "cache").for_copy_of(services_.directory);
    GRAPE_ASSIGN(auto cache, storage::archive::RangeCache::open(folder, cache_bytes_for(limit)));
    const auto fetcher = std::make_shared<storage::archive::Fetcher>(
        address_.store, std::move(cache), [deadline_us = deadline_us_, store = address_.store] {
            return check_time(*deadline_us, store->address());
        });
    GRAPE_ASSIGN(tier_, Tier::open(files, fetcher));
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

Status Archiver::attach() {
    // Version 0.4 would write without numbering its batches.
    GRAPE_TRY(services_.require_payload_files());
    storage::archive::JournalOptions journal;
    GRAPE_ASSIGN(journal.session, base::random_id());
    if (options_.memory_bytes_max != 0)
        journal.bytes_max = std::min(journal.bytes_max, options_.memory_bytes_max / 8);
    journal.bytes_max = std::min(journal.bytes_max, services_.sizes.journal_bytes_max);
    journal.clock = services_.clock;
    if (options_.steering != nullptr)
        journal.commit_ms = [steering = options_.steering] { return steering->commit_ms.load(); };
    journal.keys = services_.keys;
    urgent_bytes_ = journal.bytes_max / 16;
    journal.on_write = [this] { wake(); };
    GRAPE_ASSIGN(journal_, Journal::attach(services_.store, journal));
    first_batch_ = journal_->backlog().last_number;
    storage::archive::ShipperOptions shipper{.files = services_.directory / "files",
                                             .database_id = options_.database_id,
                                             .keys = services_.keys,
                                             .clock = services_.clock,
                                             .takes_over = address_.takes_over,
                                             .keep_ms = address_.keep_ms,
                                             .interval_ms = address_.interval_ms,
                                             .has_worked = options_.has_worked,
                                             .is_named = !options_.is_remembered,
                                             .is_replica = options_.steering != nullptr};
    shipper.period_changes_max = services_.sizes.period_changes_max;
    shipper.period_bytes_max = std::min(shipper.period_bytes_max, journal.bytes_max / 2);
    if (tier_ != nullptr) shipper.far_objects = [this] { return tier_->objects(); };
    shipper_ = std::make_unique<storage::archive::Shipper>(address_.store, journal_,
                                                           std::move(shipper), stop_);
    upkeep_ = std::make_unique<Upkeep>(*shipper_, stop_, services_.logger);
    return {};
}

Status Archiver::claim_at_start(bool bears_outage) {
    if (is_dormant()) return {};
    if (bears_outage) *deadline_us_ = real_us() + kOpeningUs;
    Status claimed = shipper_->claim();
    if (claimed.code() == Code::conflict) claimed = shipper_->claim();
    *deadline_us_ = kNeverUs;
    if (claimed.ok() && !address_.folder.empty())
        storage::objects::remove_unfinished_uploads(address_.folder);
    const bool may_pass = claimed.code() == Code::io || claimed.code() == Code::conflict ||
                          claimed.code() == Code::corrupt;
    if (!claimed.ok() && !options_.is_remembered &&
        (!may_pass || !bears_outage || address_.takes_over))
        return claimed.with_context("archive");
    note(claimed);
    return {};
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
    if (progress_.is_refused || is_dormant()) return kNeverUs;
    if (!may_send()) return real_us() + kSecondUs / 4;
    const Journal::Backlog backlog = journal_->backlog();
    uint64_t due_us = std::min({tidy_us_, mark_us_, upkeep_->due_us()});
    if (backlog.since_us)
        due_us = std::min(due_us, *backlog.since_us + address_.interval_ms * 1000);
    if (backlog.bytes >= urgent_bytes_ || failures_ != 0 ||
        (address_.disk_bytes_max != 0 && backlog.file_bytes > address_.disk_bytes_max / 16))
        due_us = 0;
    return std::max(due_us, retry_us_);
}

void Archiver::run() {
    if (options_.steering != nullptr && !address_.folder.empty())
        storage::objects::remove_unfinished_uploads(address_.folder);
    news_us_ = real_us();
    for (Round round; !round.is_last;) {
        Status outcome;
        {
            const MutexLock lock(mutex_);
            for (uint64_t now_us = real_us(), due = 0; now_us < (due = due_us());
                 now_us = real_us())
                changed_.wait_for(
                    mutex_, std::chrono::microseconds(std::min(due - now_us, 3600 * kSecondUs)));
            round = {.ticket = asked_,
                     .erases = last_erase_ > served_,
                     .is_asked = asked_ != served_,
                     .is_last = is_ending_};
            if (progress_.is_refused) outcome = progress_.failure;
        }
        if (is_dormant() && !round.is_asked && journal_->backlog().last_number == first_batch_)
            continue;
        moved_us_ = real_us();
        if (outcome.ok()) outcome = base::catch_nomem([&] { return send(round); });
        note(outcome);
        {
            const MutexLock lock(mutex_);
            served_ = round.ticket;
            answer_ = outcome;
            changed_.notify_all();
        }
        if (round.is_last && !outcome.ok()) {
            base::log_failure(services_.logger, base::LogLevel::warning, outcome,
                              "the archive lacks the latest changes until the next opening");
        }
    }
}

Status Archiver::send(const Round& round) {
    constexpr uint64_t kUpkeepUs = kSecondUs / 5;
    if (!may_send()) return Status::make_busy("this replica must not be archived yet");
    const bool is_replica = options_.steering != nullptr;
    const bool has_backlog = journal_->backlog().since_us.has_value();
    const bool marks = !round.is_last && (round.is_asked || has_backlog || real_us() >= mark_us_);
    GRAPE_TRY(repeated_once([&] { return shipper_->ship(marks); }));
    const uint64_t now_us = real_us(), interval_us = address_.interval_ms * 1000;
    // A batch can come between the look at the backlog and the shipment.
    const bool has_news =
        std::exchange(sent_batch_, shipper_->head()->batch) != shipper_->head()->batch;
    if (has_news) {
        news_us_ = now_us;
        // Readers load all changes of a period, and it expires only after it has ended.
        tidy_us_ = now_us + std::min(shipper_->head()->keep_ms * 250, 60 * kSecondUs);
    }
    const uint64_t pause_us = 1000 * storage::archive::mark_pause_ms((now_us - news_us_) / 1000);
    if (marks || has_news)
        mark_us_ = is_replica ? kNeverUs : now_us + std::max(interval_us, pause_us);
    services_.retry_removals();
    GRAPE_TRY(shrink());
    GRAPE_TRY(tidy(round));
    // A program that is never open for long has only this chance.
    if (!round.is_last || !is_replica) upkeep_->run(kUpkeepUs, round.is_asked);
    if (round.is_last) return repeated_once([this] { return shipper_->close(); });
    return round.is_asked && upkeep_->has_lost_newest() ? upkeep_->trouble() : Status();
}

Status Archiver::tidy(const Round& round) {
    constexpr uint64_t kChangesMin = 8, kBytesMin = 256U << 10;
    const auto& changes = shipper_->head()->period.changes;
    uint64_t bytes = 0;
    for (const storage::archive::Change& each : changes) bytes += each.raw_bytes;
    const bool is_long = changes.size() >= kChangesMin || bytes >= kBytesMin;
    if (!round.erases && !((round.is_asked || round.is_last) && is_long) && real_us() < tidy_us_)
        return {};
    GRAPE_TRY(repeated_once([&] { return shipper_->end_period(round.erases); }));
    tidy_us_ = kNeverUs;
    return {};
}

Status Archiver::shrink() {
    const uint64_t limit = address_.disk_bytes_max;
    if (limit == 0) return {};
    GRAPE_ASSIGN(const uint64_t store_bytes,
                 storage::archive::folder_bytes(services_.directory / "store"));
    const uint64_t taken = store_bytes + cache_bytes_for(limit) + limit / 8;  // also by new files
    return tier_->shrink(
        shipper_->objects(), limit - std::min(limit, taken), services_.sizes.vector_file_bytes / 4,
        *services_.blobs,
        std::bind_front(&storage::archive::FileSender::make_sure_of, &shipper_->files()));
}

void Archiver::note(const Status& outcome) {
    const bool is_refused = outcome.code() == Code::exists;
    if (is_refused) journal_->drop();
    if (options_.is_remembered) admits_ = shipper_->claims() != 0 && !is_refused;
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
    progress_.trouble = upkeep_->trouble();
    progress_.has_lost_newest = upkeep_->has_lost_newest();
    progress_.sent_bytes = shipper_->sent_bytes();
    const storage::archive::Head* const head = shipper_->head();
    if (head != nullptr && head->next == storage::archive::Next::batch)
        progress_.commit = head->period.outline.last.commit;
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

Status Archiver::admit(index::StopToken stop) {
    if (admits_) return {};
    const Status sent = flush(stop);
    if (admits_ || sent.code() == Code::cancelled) return admits_ ? Status() : sent;
    return Status::make_invalid(sent.message(),
                                "; to write without this archive, name the address `off`")
        .because(base::Reason::archive_required);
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
    out.is_dormant = is_dormant() && out.failure.ok();
    if (const auto since_us = journal_->backlog().since_us; since_us && !out.is_dormant)
        out.lag_ms = (real_us() - *since_us) / 1000;
    if (tier_ == nullptr) return out;
    for (const storage::archive::Object& each : tier_->objects()) out.far_bytes += each.size_bytes;
    return out;
}

void Archiver::begin_closing() {
    const MutexLock lock(mutex_);
    uint64_t wait_us = progress_.failure.ok() ? kClosingUs : kOpeningUs;
    if (options_.steering != nullptr) wait_us = options_.steering->closing_ms * 1000;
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
