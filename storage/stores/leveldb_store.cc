// The store on disk, implemented with LevelDB. LevelDB accesses files through storage/env/.
//
// Invariants:
//  1. No LevelDB snapshot is ever taken. LevelDB 1.23 can bring back deleted keys if a compaction
//     runs while a snapshot is held. Iterators are safe: they pin files, not a sequence number that
//     compactions depend on.
//  2. Every read verifies checksums, and an iterator stops at the first damaged block. LevelDB's
//     own iterator would skip the block and continue. After each read, the store checks that it has
//     not touched a range of lost keys (storage/env/lost_ranges.h).
//  3. After a failed write, that instance of LevelDB writes nothing more. After a shortage, the
//     files hold exactly the acknowledged batches, and the next write opens them again.
//  4. A forked child writes nothing, and destroying the store there leaves the parent's files and
//     threads alone.
//  5. After std::bad_alloc has passed through LevelDB, no LevelDB function is called again, not
//     even a destructor. LevelDB is compiled without exceptions, so it may have left a change
//     unfinished.
//  6. No write runs during CompactRange(). LevelDB 1.23 dereferences a null pointer if a write
//     fails during such a compaction.
//
// Thread-safe. `write_mutex_` serialises writes.
#include "storage/stores/leveldb_store.h"

#include <leveldb/iterator.h>
#include <leveldb/write_batch.h>

#include <algorithm>
#include <new>
#include <utility>

#include "core/base/check.h"
#include "core/base/mutex.h"
#include "core/base/nomem.h"
#include "core/base/system/strict_files.h"
#include "storage/env/current_file.h"
#include "storage/env/env_status.h"
#include "storage/store_limits.h"
#include "storage/stores/disk_reserve.h"
#include "storage/stores/encrypted_store.h"

namespace grape::storage::stores {
namespace {

using base::Result;
using base::Status;
using env::from_leveldb;
using env::StoreEnv;
using Instance = std::shared_ptr<const LevelDbInstance>;

leveldb::Slice to_slice(std::string_view text) {
    return {text.data(), text.size()};
}
std::string_view to_view(const leveldb::Slice& slice) {
    return {slice.data(), slice.size()};
}

leveldb::ReadOptions read_options() {
    leveldb::ReadOptions options;
    options.verify_checksums = true;  // invariant 2
    return options;
}

// Checks the keys from `first` to `last`, or without `last` to the end of the prefix.
Status check_not_lost(const StoreEnv& env, std::string_view first,
                      std::optional<std::string_view> last, std::string_view prefix = {}) {
    if (env.context.lost.is_empty()) return {};
    return env.context.lost.check(first, last ? std::string(*last) + '\0' : end_of_prefix(prefix));
}

struct IteratorDeleter {
    StoreEnv* env;
    void operator()(leveldb::Iterator* iterator) const {
        if (!env->context.abandoned) delete iterator;
    }
};
using OwnedIterator = std::unique_ptr<leveldb::Iterator, IteratorDeleter>;

class LevelDbIterator final : public Iterator {
  public:
    LevelDbIterator(Instance instance, std::string_view prefix, bool skips_lost)
        : instance_(std::move(instance)),
          iterator_(nullptr, {&instance_->env()}),
          prefix_(prefix),
          skips_lost_(skips_lost) {
        move([&] {
            iterator_.reset(instance_->db().NewIterator(read_options()));
            iterator_->Seek(prefix_);
        });
    }

    bool valid() const override { return valid_; }
    void next() override {
        GRAPE_DCHECK(valid_);
        move([&] { iterator_->Next(); });
    }
    void seek(std::string_view key) override {
        start_ = key < prefix_ ? std::string_view(prefix_) : key;
        move([&] { iterator_->Seek(start_); });
    }
    std::string_view key() const override { return to_view(iterator_->key()); }
    std::string_view value() const override { return to_view(iterator_->value()); }
    Status status() const override { return status_; }

  private:
    // When LevelDB cannot read a block, its iterator skips to the next one and stays valid.
    // Checking the status after every step detects the gap.
    template <typename Call>
    void move(const Call& call) {
        leveldb::Status status;
        valid_ = false;
        const Status called = instance_->call([&] {
            call();
            status = iterator_->status();
            valid_ = status.ok() && iterator_->Valid();
        });
        if (status_.ok()) status_ = called.ok() ? instance_->read_status(status) : called;
        valid_ = valid_ && status_.ok() && key().starts_with(prefix_);
        if (skips_lost_ || !status_.ok()) return;
        status_ = check_not_lost(instance_->env(), start_,
                                 valid_ ? std::optional(key()) : std::nullopt, prefix_);
        valid_ = valid_ && status_.ok();
    }

    const Instance instance_;
    OwnedIterator iterator_;
    const std::string prefix_;
    const bool skips_lost_;
    std::string start_ = prefix_;  // of the last seek
    Status status_;
    bool valid_ = false;
};

class LevelDbStore final : public Store {
  public:
    LevelDbStore(const StoreOptions& options, base::FileFaults* faults)
        : options_(options), faults_(faults), reserve_(options.reserve) {}
    // Returns the number of bytes that were removed from torn tails.
    Result<uint64_t> open() GRAPE_EXCLUDES(write_mutex_);

    Result<std::optional<std::string>> get(std::string_view key) const override;
    std::unique_ptr<Iterator> iterate(std::string_view prefix) const override;
    std::unique_ptr<Iterator> iterate_remains(std::string_view prefix) const override;
    Result<std::optional<std::string>> last_key(std::string_view prefix) const override;
    Result<uint64_t> estimate_bytes(std::string_view prefix) const override;
    Status write(const WriteBatch& batch, Sync sync) override;
    Status sync() override;
    Status settle() override;
    Result<std::optional<std::string>> compact(std::string_view first, std::string_view end,
                                               uint32_t dead_percent) override;
    Result<std::vector<uint64_t>> unused_files() override;
    Status forget_deleted_keys() override;
    Status health() const override;
    Status prepare_for_data() override;
    Status check_intact(std::string_view prefix) const override {
        return check_not_lost(current()->env(), prefix, std::nullopt, prefix);
    }
    void forget_lost(std::string_view prefix) override {
        current()->context().lost.remove_within(prefix);
    }
    Status verify_files(const std::function<Status(const Status&)>& report) const override;
    size_t memory_bytes() const override { return static_cast<size_t>(current()->memory_bytes()); }

  private:
    Instance current() const GRAPE_EXCLUDES(instance_mutex_) {
        const base::MutexLock lock(instance_mutex_);
        return instance_;
    }
    Result<uint64_t> open_instance(const StoreOptions& options, bool follows_shortage)
        GRAPE_REQUIRES(write_mutex_);
    Result<uint64_t> open_after_shortage() GRAPE_REQUIRES(write_mutex_);
    // Returns an instance that can write, which is a new one after a shortage.
    Result<Instance> writer() GRAPE_REQUIRES(write_mutex_);
    Status write_if_room(const WriteBatch& batch, leveldb::WriteBatch& entries, Sync sync)
        GRAPE_REQUIRES(write_mutex_);
    Status write_to(const LevelDbInstance& instance, leveldb::WriteBatch* batch, Sync sync) const
        GRAPE_REQUIRES(write_mutex_);
    Result<env::SliceSurvey> survey(std::string_view first, std::string_view end) const;
    Status rewrite(std::string_view first, const env::SliceSurvey& slice)
        GRAPE_REQUIRES(write_mutex_);

    const StoreOptions options_;
    base::FileFaults* const faults_;
    // Held during every write, so that LevelDB never queues writers itself: if a writer ran out of
    // memory, those queued behind it would never wake up.
    base::Mutex write_mutex_;
    DiskReserve reserve_ GRAPE_GUARDED_BY(write_mutex_);
    mutable base::Mutex instance_mutex_;
    Instance instance_ GRAPE_GUARDED_BY(instance_mutex_);
    // While forget_deleted_keys() replaces the instance, whose shortage is then no real one.
    bool is_forgetting_ GRAPE_GUARDED_BY(instance_mutex_) = false;
};

// After a shortage, compactions wait for the first write, whose space they could take.
Result<uint64_t> LevelDbStore::open_instance(const StoreOptions& options, bool follows_shortage) {
    const Instance old = current();  // must not be destroyed under the lock
    const auto next = std::make_shared<LevelDbInstance>(options, faults_);
    next->context().openings = old != nullptr ? old->context().openings : std::make_shared<char>();
    next->context().follows_shortage = follows_shortage;
    {
        const base::MutexLock lock(instance_mutex_);
        next->context().forgets_keys = is_forgetting_;
    }
    next->env().background().set_held(follows_shortage);
    next->context().previous_log = old != nullptr ? old->context().logs.newest() : 0;
    // The store, writer() and this function refer to the old instance.
    next->context().has_old_readers =
        old.use_count() > 3 || next->context().openings.use_count() > 2;
    GRAPE_ASSIGN(const uint64_t cut, next->open(options));
    const base::MutexLock lock(instance_mutex_);
    instance_ = next;
    return cut;
}

Result<uint64_t> LevelDbStore::open_after_shortage() {
    StoreOptions options = options_;
    options.must_exist = options.must_exist || current() != nullptr;
    options.skips_numbers = true;
    Result<uint64_t> cut = open_instance(options, true);
    if (cut.status().reason() != base::Reason::no_space) return cut;
    reserve_.release();
    return open_instance(options, true);
}

// If even the reserve is too small, reads work without new files, and each write tries again.
Result<uint64_t> LevelDbStore::open() {
    const base::MutexLock lock(write_mutex_);
    Result<uint64_t> cut = open_instance(options_, false);
    if (cut.status().reason() == base::Reason::no_space) cut = open_after_shortage();
    if (cut.status().reason() != base::Reason::no_space || !options_.must_exist) return cut;
    StoreOptions reading = options_;
    reading.directory = options_.directory.read_only();
    GRAPE_ASSIGN(const uint64_t ignored_bytes, open_instance(reading, false));
    static_cast<void>(current()->context().latch.keep(cut.status()));
    return ignored_bytes;
}

Result<Instance> LevelDbStore::writer() {
    try {
        Instance instance = current();
        if (const Status before = instance->check_writable(); !before.is_shortage()) {
            GRAPE_TRY(before);
        }
        instance->env().check_not_overwritten();
        if (instance->check_writable().ok()) return instance;
        instance->env().background().set_held(true);
        instance->env().background().wait_for_jobs();
        instance->env().prepare_reopening();
        if (!instance->context().latch.status().is_shortage()) return instance->check_writable();
        const Status opened = open_after_shortage().status();
        if (opened.ok()) return current();
        if (opened.is_shortage() || opened.code() == base::Code::nomem) return opened;
        static_cast<void>(instance->context().latch.keep(opened));
        return instance->check_writable();
    } catch (const std::bad_alloc&) {
        return base::out_of_memory();
    }
}

Result<std::optional<std::string>> LevelDbStore::get(std::string_view key) const {
    const Instance instance = current();
    std::string value;
    leveldb::Status status;
    GRAPE_TRY(instance->call(
        [&] { status = instance->db().Get(read_options(), to_slice(key), &value); }));
    GRAPE_TRY(check_not_lost(instance->env(), key, key));
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return instance->read_status(status).with_context("read the store");
    return std::optional<std::string>(std::move(value));
}

std::unique_ptr<Iterator> LevelDbStore::iterate(std::string_view prefix) const {
    return std::make_unique<LevelDbIterator>(current(), prefix, false);
}

std::unique_ptr<Iterator> LevelDbStore::iterate_remains(std::string_view prefix) const {
    return std::make_unique<LevelDbIterator>(current(), prefix, true);
}

Result<std::optional<std::string>> LevelDbStore::last_key(std::string_view prefix) const {
    const Instance instance = current();
    const std::string end = end_of_prefix(prefix);
    OwnedIterator iterator(nullptr, {&instance->env()});
    leveldb::Status status;
    std::optional<std::string> last;
    GRAPE_TRY(instance->call([&] {
        iterator.reset(instance->db().NewIterator(read_options()));
        if (!end.empty()) iterator->Seek(end);
        if (!end.empty() && iterator->Valid()) {
            iterator->Prev();
        } else if (iterator->status().ok()) {
            iterator->SeekToLast();
        }
        status = iterator->status();
        if (!status.ok() || !iterator->Valid()) return;
        const std::string_view key = to_view(iterator->key());
        if (key.starts_with(prefix)) last = std::string(key);
    }));
    if (!status.ok()) return instance->read_status(status);
    GRAPE_TRY(check_not_lost(instance->env(), last ? *last : prefix, std::nullopt, prefix));
    return last;
}

Status LevelDbStore::verify_files(const std::function<Status(const Status&)>& report) const {
    const Instance instance = current();
    GRAPE_ASSIGN(const std::vector<uint64_t> tables, instance->live_tables());
    for (const uint64_t table : tables) {
        if (instance->env().is_in_memory(table)) continue;
        const Status verified = instance->env().verify_table(table);
        if (verified.code() == base::Code::not_found) {  // a compaction may have replaced it
            GRAPE_ASSIGN(const std::vector<uint64_t> remaining, instance->live_tables());
            if (std::ranges::count(remaining, table) == 0) continue;
        }
        GRAPE_TRY(report(verified));
    }
    return {};
}

Status LevelDbStore::prepare_for_data() {
    const base::MutexLock lock(write_mutex_);
    GRAPE_ASSIGN(const Instance instance, writer());
    return reserve_.allow_new_data(*instance, 0);
}

// The first batch finds room in the memtable, so it does not wait for a job that is held.
Status LevelDbStore::write_to(const LevelDbInstance& instance, leveldb::WriteBatch* batch,
                              Sync sync) const {
    StoreEnv& env = instance.env();
    if (batch == nullptr) env.background().set_held(false);
    env.background().run_without_thread();
    GRAPE_TRY(instance.check_writable());  // the job may have run out of memory inside LevelDB
    leveldb::WriteOptions options;
    options.sync = sync == Sync::yes;
    leveldb::Status status;
    const Status called = instance.call([&] { status = instance.db().Write(options, batch); });
    if (!called.ok()) return Status(base::Code::unknown_outcome, called.message());
    env.background().set_held(false);
    if (Status cause = env.context.latch.status(); !status.ok() && cause.is_shortage())
        return cause;
    const Status failure =
        status.ok() ? base::catch_nomem([&env] { return env.check_log(); }) : from_leveldb(status);
    if (failure.ok() || failure.code() == base::Code::nomem) return {};
    static_cast<void>(env.context.latch.keep(failure));
    return Status::make_unknown_outcome("write to the store: ", failure.to_string());
}

Status LevelDbStore::write_if_room(const WriteBatch& batch, leveldb::WriteBatch& entries,
                                   Sync sync) {
    constexpr uint64_t kEntryBytes = 16;  // what a table adds
    const uint64_t bytes = batch.size_bytes() + kEntryBytes * batch.count();
    GRAPE_ASSIGN(const Instance instance, writer());
    try {
        reserve_.note_batch(batch);
        GRAPE_TRY(batch.adds_data ? reserve_.allow_new_data(*instance, bytes)
                                  : reserve_.allow_upkeep(*instance, bytes, batch.frees_files));
    } catch (const std::bad_alloc&) {
        return base::out_of_memory();
    }
    instance->context().spares_space = reserve_.is_released();
    return write_to(*instance, &entries, sync);
}

Status LevelDbStore::write(const WriteBatch& batch, Sync sync) {
    GRAPE_TRY(check_batch_limits(batch));
    if (options_.directory.is_read_only() && memory_bytes() > kReadOnlyBytesMax) {
        return Status::make_readonly(
            "an interrupted commit is too large to undo in memory; open the database once for "
            "writing");
    }
    leveldb::WriteBatch entries;
    GRAPE_TRY(base::catch_nomem([&]() -> Status {
        batch.for_each([&](std::string_view key,
                           std::string_view value) { entries.Put(to_slice(key), to_slice(value)); },
                       [&](std::string_view key) { entries.Delete(to_slice(key)); });
        return {};
    }));
    const base::MutexLock lock(write_mutex_);
    Status written = write_if_room(batch, entries, sync);
    if (written.reason() != base::Reason::no_space || batch.adds_data) return written;
    reserve_.release();
    return write_if_room(batch, entries, sync);
}

// Writes an empty batch, which LevelDB logs as a record of 12 bytes, and syncs the log. That also
// makes everything before it durable; older logs were synced when they were closed. A shortage
// prevents only the record.
Status LevelDbStore::sync() {
    leveldb::WriteBatch nothing;
    const base::MutexLock lock(write_mutex_);
    const Instance instance = current();
    env::EnvContext& context = instance->context();
    if (instance->check_writable().ok()) instance->env().check_not_overwritten();
    Status written = write_to(*instance, &nothing, Sync::yes);
    if (!written.is_shortage()) return written;
    const Status synced = context.log == nullptr || !context.log->is_open()
                              ? Status()
                              : context.latch.keep(context.log->sync());
    return synced.ok() ? synced : Status::make_unknown_outcome(synced.message());
}

// Writing a null batch makes LevelDB start a new memtable and a new log. LevelDB removes the old
// log once it has written the old memtable to a table. This function waits for that, but at most
// for `settle_timeout`. If LevelDB could not read a table meanwhile, it never removes the log, and
// only writes report that.
Status LevelDbStore::settle() {
    Instance instance;
    uint64_t newest = 0;
    {
        const base::MutexLock lock(write_mutex_);
        GRAPE_ASSIGN(instance, writer());
        newest = instance->context().logs.newest();
        GRAPE_TRY(write_to(*instance, nullptr, Sync::no));
        instance->env().background().run_without_thread();
    }
    env::EnvContext& context = instance->context();
    constexpr std::chrono::milliseconds kLook{500};
    std::chrono::milliseconds left = options_.settle_timeout;
    while (!context.logs.wait_until_gone(newest, std::min(left, kLook), context.latch) &&
           left > kLook) {
        leveldb::WriteBatch nothing;
        const base::MutexLock lock(write_mutex_);
        if (!write_to(*instance, &nothing, Sync::no).ok()) break;
        left -= kLook;
    }
    const base::MutexLock lock(write_mutex_);
    if (instance != current()) return {};  // opening the new one has emptied the logs
    GRAPE_TRY(instance->check_writable());
    reserve_.fit(*instance);
    return {};
}

// Starts again if a compaction has replaced one of the tables meanwhile.
Result<env::SliceSurvey> LevelDbStore::survey(std::string_view first, std::string_view end) const {
    const Instance instance = current();
    std::vector<uint64_t> tried;
    while (true) {
        GRAPE_ASSIGN(std::vector<uint64_t> tables, instance->live_tables());
        Result<env::SliceSurvey> slice =
            instance->env().table_survey.run(instance->context(), tables, first, end);
        if (slice.status().code() != base::Code::not_found) return slice;
        if (tables == tried) return Status::make_corrupt(slice.status().message());
        tried = std::move(tables);
    }
}

// CompactRange() rewrites a table of the last level only if a higher level overlaps it. So this
// writes one key of each table again, with the value that it has now.
Status LevelDbStore::rewrite(std::string_view first, const env::SliceSurvey& slice) {
    GRAPE_ASSIGN(const Instance instance, writer());
    // A compaction that fills the disk would make other writes fail.
    const uint64_t live_percent = 100 - slice.dead_bytes * 100 / slice.bytes;
    const uint64_t needed_bytes = slice.file_bytes * live_percent / 100 + instance->logged_bytes();
    GRAPE_ASSIGN(const uint64_t free_bytes, base::free_disk_bytes(options_.directory));
    if (free_bytes < needed_bytes) {
        return Status::make_busy("compact the store: ", needed_bytes,
                                 " bytes of free disk space are needed, but there are ",
                                 free_bytes);
    }
    if (!instance->env().background().ensure_thread())
        return Status::make_busy("compact the store: cannot start a thread");
    leveldb::WriteBatch batch;
    for (const std::string& key : slice.dead_keys) {
        GRAPE_ASSIGN(const std::optional<std::string> value, get(key));
        value ? batch.Put(key, *value) : batch.Delete(key);
    }
    GRAPE_TRY(write_to(*instance, &batch, Sync::no));
    const leveldb::Slice from = to_slice(first), to = slice.end;
    GRAPE_TRY(
        instance->call([&] { instance->db().CompactRange(&from, to.empty() ? nullptr : &to); }));
    batch.Clear();
    return write_to(*instance, &batch,
                    Sync::no);  // only writes report that a compaction has failed
}

// One rewrite is usually enough. But LevelDB can move a table to a new level in the middle of it.
Result<std::optional<std::string>> LevelDbStore::compact(std::string_view first,
                                                         std::string_view end,
                                                         uint32_t dead_percent) {
    constexpr int kRewritesMax = 16;
    {
        const base::MutexLock lock(write_mutex_);  // waits for forget_deleted_keys()
        GRAPE_TRY(current()->check_writable());
    }
    GRAPE_ASSIGN(env::SliceSurvey slice, survey(first, end));
    if (slice.dead_bytes != 0 && slice.dead_bytes * 100 >= slice.bytes * dead_percent) {
        const base::MutexLock lock(write_mutex_);  // invariant 6
        for (int rewrites = 0; slice.dead_bytes != 0; ++rewrites) {
            if (rewrites == kRewritesMax) return Status::make_busy("compact the store: try again");
            GRAPE_TRY(rewrite(first, slice));
            if (dead_percent != 0) break;
            GRAPE_ASSIGN(slice, survey(first, slice.end));
        }
    }
    return slice.end == end ? std::nullopt : std::optional(std::move(slice.end));
}

// LevelDB looks for unused files when it has written a memtable.
Result<std::vector<uint64_t>> LevelDbStore::unused_files() {
    GRAPE_TRY(settle());
    const Instance instance = current();
    GRAPE_ASSIGN(std::vector<uint64_t> files, instance->env().list_tables_and_old_logs());
    GRAPE_ASSIGN(std::vector<uint64_t> live, instance->live_tables());
    std::ranges::sort(live);
    std::erase_if(files, [&live](uint64_t file) { return std::ranges::binary_search(live, file); });
    return files;
}

// LevelDB writes a new manifest only when it is opened. So this stops the instance as a shortage
// does, which makes writer() open another one.
Status LevelDbStore::forget_deleted_keys() {
    const auto set_forgetting = [this](bool is_forgetting) {
        const base::MutexLock lock(instance_mutex_);
        is_forgetting_ = is_forgetting;
    };
    const Status stop =
        Status::make_busy("the store is being opened again").because(base::Reason::no_descriptors);
    const base::MutexLock lock(write_mutex_);
    uint64_t old_manifest = 0;
    {
        GRAPE_ASSIGN(const Instance old, writer());
        old->env().background().set_held(true);
        old->env().background().wait_for_jobs();
        old_manifest = old->context().manifest_end.number;
        set_forgetting(true);
        static_cast<void>(old->context().latch.keep(stop));
    }
    const Result<Instance> next = writer();
    set_forgetting(false);
    GRAPE_TRY(next.status());
    (*next)->env().background().set_held(false);
    // LevelDB has tried this too, but ignores a failure.
    GRAPE_TRY(base::remove_file(options_.directory / env::manifest_name(old_manifest), faults_));
    return base::sync_directory(options_.directory, faults_);
}

Status LevelDbStore::health() const {
    const base::MutexLock lock(instance_mutex_);
    const env::FailureLatch& latch = instance_->context().latch;
    return is_forgetting_ ? latch.unless_shortage() : latch.status();
}

Result<uint64_t> LevelDbStore::estimate_bytes(std::string_view prefix) const {
    return current()->table_bytes(prefix, end_of_prefix(prefix));
}

}  // namespace

Result<OpenedStore> open_leveldb_store(const StoreOptions& options, base::FileFaults* faults) {
    auto store = std::make_unique<LevelDbStore>(options, faults);
    OpenedStore opened;
    GRAPE_ASSIGN(opened.discarded_log_bytes, store->open());
    opened.store = std::move(store);
    if (options.keys != nullptr) {
        opened.store = make_encrypted_store(std::move(opened.store), options.keys);
    }
    return opened;
}

}  // namespace grape::storage::stores
