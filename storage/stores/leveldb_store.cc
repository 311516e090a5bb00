// The store on disk, implemented with LevelDB. LevelDB accesses files through storage/env/. No
// other file uses leveldb::DB.
//
// Invariants:
//  1. No LevelDB snapshot is ever taken. LevelDB 1.23 can bring back deleted keys if a compaction
//     runs while a snapshot is held. Iterators are safe: they pin files, not a sequence number that
//     compactions depend on.
//  2. Every read verifies checksums, and an iterator stops at the first damaged block. LevelDB's
//     own iterator would skip the block and continue. After each read, the store checks that it has
//     not touched a range of lost keys (storage/env/lost_ranges.h).
//  3. After a failed write, nothing more is written.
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

#include <leveldb/cache.h>
#include <leveldb/db.h>
#include <leveldb/filter_policy.h>
#include <leveldb/iterator.h>
#include <leveldb/write_batch.h>

#include <algorithm>
#include <charconv>
#include <new>
#include <utility>

#include "core/base/check.h"
#include "core/base/mutex.h"
#include "core/base/nomem.h"
#include "core/base/system/machine.h"
#include "core/base/system/process.h"
#include "storage/env/current_file.h"
#include "storage/env/env_status.h"
#include "storage/env/recovery.h"
#include "storage/env/store_env.h"
#include "storage/key_format.h"
#include "storage/store_limits.h"
#include "storage/stores/encrypted_store.h"

namespace grape::storage::stores {
namespace {

using base::Result;
using base::Status;
using env::from_leveldb;
using env::StoreEnv;

constexpr int kBloomBitsPerKey = 10;
constexpr size_t kTableBytes = 8u << 20;
// A read-only store cannot empty its memtable, so LevelDB must never find it full.
constexpr size_t kReadOnlyBytesMax = 512u << 20;
// The index and filter of an open table stay in memory. They take about 1/32 of the table's size.
constexpr uint64_t kTableOverheadDivisor = 32;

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

// Invariant 5: every LevelDB call that may allocate memory goes through this function. The caller
// keeps the results and any LevelDB objects outside `call`, so that an exception does not destroy
// them.
template <typename Call>
Status call_leveldb(StoreEnv& env, const Call& call) {
    if (env.context.abandoned) {
        return Status::make_nomem(
            "the store ran out of memory; close the database and open it again");
    }
    try {
        call();
        return {};
    } catch (const std::bad_alloc&) {
        env.context.abandon();
        return base::out_of_memory();
    }
}

// Opening a database reads the small trees completely, so none of their keys may be lost.
bool is_within_data_tree(std::string_view first, std::string_view last) {
    return parse_data_collection(first) && parse_data_collection(last) && first[0] == last[0];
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
    LevelDbIterator(StoreEnv& env, leveldb::DB& db, std::string_view prefix, bool skips_lost)
        : env_(env), iterator_(nullptr, {&env}), prefix_(prefix), skips_lost_(skips_lost) {
        move([&] {
            iterator_.reset(db.NewIterator(read_options()));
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
        const Status called = call_leveldb(env_, [&] {
            call();
            status = iterator_->status();
            valid_ = status.ok() && iterator_->Valid();
        });
        if (status_.ok()) status_ = called.ok() ? from_leveldb(status) : called;
        valid_ = valid_ && status_.ok() && key().starts_with(prefix_);
        if (skips_lost_ || !status_.ok()) return;
        status_ =
            check_not_lost(env_, start_, valid_ ? std::optional(key()) : std::nullopt, prefix_);
        valid_ = valid_ && status_.ok();
    }

    StoreEnv& env_;
    OwnedIterator iterator_;
    const std::string prefix_;
    const bool skips_lost_;
    std::string start_ = prefix_;  // of the last seek
    Status status_;
    bool valid_ = false;
};

class LevelDbStore final : public Store {
  public:
    LevelDbStore(const StoreOptions& options, base::FileFaults* faults);
    ~LevelDbStore() override;
    // Opens or creates the LevelDB database. If a crash interrupted a write at the end of a file,
    // removes the incomplete part first. Returns the number of bytes removed.
    Result<uint64_t> open(const StoreOptions& options);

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
    Status health() const override { return env_->context.latch.status(); }
    Status check_not_overwritten() override {
        const base::MutexLock lock(write_mutex_);
        return check_own_files();
    }
    Status check_intact(std::string_view prefix) const override {
        return check_not_lost(*env_, prefix, std::nullopt, prefix);
    }
    void forget_lost(std::string_view prefix) override { env_->context.lost.remove_within(prefix); }
    Status verify_files(const std::function<Status(const Status&)>& report) const override;
    size_t memory_bytes() const override;

  private:
    bool inherited() const { return base::system::process_id() != pid_; }
    Status check_writable() const;
    Status check_own_files() GRAPE_REQUIRES(write_mutex_);
    Result<std::vector<uint64_t>> live_tables() const;
    Status write_batch(leveldb::WriteBatch* batch, Sync sync) GRAPE_EXCLUDES(write_mutex_);
    Status write_locked(leveldb::WriteBatch* batch, Sync sync) GRAPE_REQUIRES(write_mutex_);
    Result<env::SliceSurvey> survey(std::string_view first, std::string_view end) const;
    Status rewrite(std::string_view first, const env::SliceSurvey& slice)
        GRAPE_REQUIRES(write_mutex_);

    const int pid_ = base::system::process_id();
    // Held during every write, so that LevelDB never queues writers itself: if a writer ran out of
    // memory, those queued behind it would never wake up.
    base::Mutex write_mutex_;
    const std::chrono::milliseconds settle_timeout_;
    const bool is_read_only_;
    // db_ uses env_, filter_ and cache_, so they are declared before it and destroyed after it.
    std::unique_ptr<StoreEnv> env_;
    std::unique_ptr<const leveldb::FilterPolicy> filter_;
    std::unique_ptr<leveldb::Cache> cache_;
    std::unique_ptr<leveldb::DB> db_;
};

LevelDbStore::LevelDbStore(const StoreOptions& options, base::FileFaults* faults)
    : settle_timeout_(options.settle_timeout),
      is_read_only_(options.directory.is_read_only()),
      env_(std::make_unique<StoreEnv>()),
      filter_(leveldb::NewBloomFilterPolicy(kBloomBitsPerKey)),
      cache_(leveldb::NewLRUCache(options.block_cache_bytes)) {
    env::EnvContext& context = env_->context;
    context.directory = options.directory;
    context.database_id = options.database_id;
    if (options.keys != nullptr) context.key = options.keys->store_key();
    context.may_lose = is_within_data_tree;
    context.logger = options.logger;
    context.faults = faults;
}

LevelDbStore::~LevelDbStore() {
    if (!inherited() && !env_->context.abandoned) {
        static_cast<void>(call_leveldb(*env_, [this] { env_->prepare_close(); }));
    }
    // Invariants 4 and 5: leak the LevelDB objects instead of destroying them.
    if (inherited() || env_->context.abandoned) {
        if (!inherited()) env_->leave();
        static_cast<void>(db_.release());
        static_cast<void>(cache_.release());
        static_cast<void>(filter_.release());
        static_cast<void>(env_.release());
        return;
    }
    db_.reset();
    try {
        static_cast<void>(env::mark_closed(env_->context));
    } catch (const std::bad_alloc&) {
        // The next open then treats the store as one that was not closed, which is always safe.
    }
}

Result<uint64_t> LevelDbStore::open(const StoreOptions& options) {
    GRAPE_ASSIGN(const uint64_t cut, env::recover_append_files(env_->context, options.must_exist));
    if (!is_read_only_) GRAPE_TRY(base::make_directory(options.directory, nullptr));
    leveldb::Options settings;
    settings.create_if_missing = true;
    settings.paranoid_checks = true;
    settings.reuse_logs = false;  // always start a new log file
    settings.env = env_->env();
    settings.info_log = env_->logger();
    settings.write_buffer_size = is_read_only_ ? 2 * kReadOnlyBytesMax : options.write_buffer_bytes;
    settings.max_open_files = static_cast<int>(base::system::usable_machine().cached_files_max);
    settings.max_file_size = kTableBytes;
    settings.block_cache = cache_.get();
    settings.filter_policy = filter_.get();
    settings.compression = leveldb::kSnappyCompression;
    leveldb::DB* db = nullptr;
    leveldb::Status opened;
    GRAPE_TRY(call_leveldb(
        *env_, [&] { opened = leveldb::DB::Open(settings, options.directory.text(), &db); }));
    db_.reset(db);
    if (!opened.ok()) return from_leveldb(opened).with_context("open the store");
    env_->forget_repaired_tables();
    return cut;
}

Result<std::optional<std::string>> LevelDbStore::get(std::string_view key) const {
    std::string value;
    leveldb::Status status;
    GRAPE_TRY(
        call_leveldb(*env_, [&] { status = db_->Get(read_options(), to_slice(key), &value); }));
    GRAPE_TRY(check_not_lost(*env_, key, key));
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return from_leveldb(status).with_context("read the store");
    return std::optional<std::string>(std::move(value));
}

std::unique_ptr<Iterator> LevelDbStore::iterate(std::string_view prefix) const {
    return std::make_unique<LevelDbIterator>(*env_, *db_, prefix, false);
}

std::unique_ptr<Iterator> LevelDbStore::iterate_remains(std::string_view prefix) const {
    return std::make_unique<LevelDbIterator>(*env_, *db_, prefix, true);
}

Result<std::optional<std::string>> LevelDbStore::last_key(std::string_view prefix) const {
    const std::string end = end_of_prefix(prefix);
    OwnedIterator iterator(nullptr, {env_.get()});
    leveldb::Status status;
    std::optional<std::string> last;
    GRAPE_TRY(call_leveldb(*env_, [&] {
        iterator.reset(db_->NewIterator(read_options()));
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
    if (!status.ok()) return from_leveldb(status);
    GRAPE_TRY(check_not_lost(*env_, last ? *last : prefix, std::nullopt, prefix));
    return last;
}

// LevelDB describes each table in a line that starts with a space and its number.
Result<std::vector<uint64_t>> LevelDbStore::live_tables() const {
    std::string text;
    GRAPE_TRY(call_leveldb(*env_, [&] { db_->GetProperty("leveldb.sstables", &text); }));
    std::vector<uint64_t> numbers;
    for (size_t at = text.find("\n "); at != std::string::npos; at = text.find("\n ", at + 1)) {
        std::from_chars(text.data() + at + 2, text.data() + text.size(), numbers.emplace_back());
    }
    return numbers;
}

Status LevelDbStore::verify_files(const std::function<Status(const Status&)>& report) const {
    GRAPE_ASSIGN(const std::vector<uint64_t> tables, live_tables());
    for (const uint64_t table : tables) {
        if (env_->is_in_memory(table)) continue;
        const Status verified = env_->verify_table(table);
        if (verified.code() == base::Code::not_found) {  // a compaction may have replaced it
            GRAPE_ASSIGN(const std::vector<uint64_t> remaining, live_tables());
            if (std::ranges::count(remaining, table) == 0) continue;
        }
        GRAPE_TRY(report(verified));
    }
    return {};
}

Status LevelDbStore::check_writable() const {
    if (inherited())
        return Status::make_forked("the store was opened before this process was forked");
    if (!env_->context.latch.failed()) return {};
    return Status::make_readonly("the store is read-only because an earlier write failed: ",
                                 env_->context.latch.status().to_string());
}

Status LevelDbStore::check_own_files() {
    GRAPE_TRY(check_writable());
    GRAPE_TRY(base::catch_nomem([this] {
        env_->check_not_overwritten();
        return Status();
    }));
    return check_writable();
}

Status LevelDbStore::write_batch(leveldb::WriteBatch* batch, Sync sync) {
    const base::MutexLock lock(write_mutex_);
    return write_locked(batch, sync);
}

Status LevelDbStore::write_locked(leveldb::WriteBatch* batch, Sync sync) {
    GRAPE_TRY(check_own_files());
    env_->background().run_without_thread();
    GRAPE_TRY(check_writable());  // the job may have run out of memory inside LevelDB
    leveldb::WriteOptions options;
    options.sync = sync == Sync::yes;
    leveldb::Status status;
    const Status called = call_leveldb(*env_, [&] { status = db_->Write(options, batch); });
    if (!called.ok()) return Status(base::Code::unknown_outcome, called.message());
    const Status failure = status.ok() ? base::catch_nomem([this] { return env_->check_log(); })
                                       : from_leveldb(status);
    if (failure.ok() || failure.code() == base::Code::nomem) return {};
    static_cast<void>(env_->context.latch.keep(failure));
    return Status::make_unknown_outcome("write to the store: ", failure.to_string());
}

Status LevelDbStore::write(const WriteBatch& batch, Sync sync) {
    GRAPE_TRY(check_batch_limits(batch));
    if (is_read_only_ && memory_bytes() > kReadOnlyBytesMax) {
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
    return write_batch(&entries, sync);
}

// Writes an empty batch, which LevelDB logs as a record of 12 bytes, and syncs the log. That also
// makes everything before it durable; older logs were synced when they were closed.
Status LevelDbStore::sync() {
    leveldb::WriteBatch nothing;
    return write_batch(&nothing, Sync::yes);
}

// Writing a null batch makes LevelDB start a new memtable and a new log. LevelDB removes the old
// log once it has written the old memtable to a table. This function waits for that, but at most
// for `settle_timeout_`. If LevelDB could not read a table meanwhile, it never removes the log, and
// only writes report that.
Status LevelDbStore::settle() {
    GRAPE_TRY(check_writable());
    env::LogTracker& logs = env_->context.logs;
    const uint64_t newest = logs.newest();
    GRAPE_TRY(write_batch(nullptr, Sync::no));
    env_->background().run_without_thread();
    constexpr std::chrono::milliseconds kLook{500};
    std::chrono::milliseconds left = settle_timeout_;
    while (!logs.wait_until_gone(newest, std::min(left, kLook), env_->context.latch) &&
           left > kLook) {
        leveldb::WriteBatch nothing;
        if (!write_batch(&nothing, Sync::no).ok()) break;
        left -= kLook;
    }
    return check_writable();
}

// Starts again if a compaction has replaced one of the tables meanwhile.
Result<env::SliceSurvey> LevelDbStore::survey(std::string_view first, std::string_view end) const {
    std::vector<uint64_t> tried;
    while (true) {
        GRAPE_ASSIGN(std::vector<uint64_t> tables, live_tables());
        Result<env::SliceSurvey> slice = env_->table_survey.run(env_->context, tables, first, end);
        if (slice.status().code() != base::Code::not_found) return slice;
        if (tables == tried) return Status::make_corrupt(slice.status().message());
        tried = std::move(tables);
    }
}

// CompactRange() rewrites a table of the last level only if a higher level overlaps it. So this
// writes one key of each table again, with the value that it has now.
Status LevelDbStore::rewrite(std::string_view first, const env::SliceSurvey& slice) {
    // A failed compaction would make the store read-only.
    GRAPE_ASSIGN(const uint64_t free_bytes, base::free_disk_bytes(env_->context.directory));
    const uint64_t needed_bytes = slice.file_bytes + memory_bytes();
    if (free_bytes < needed_bytes) {
        return Status::make_busy("compact the store: ", needed_bytes,
                                 " bytes of free disk space are needed, but there are ",
                                 free_bytes);
    }
    if (!env_->background().ensure_thread())
        return Status::make_busy("compact the store: cannot start a thread");
    leveldb::WriteBatch batch;
    for (const std::string& key : slice.dead_keys) {
        GRAPE_ASSIGN(const std::optional<std::string> value, get(key));
        value ? batch.Put(key, *value) : batch.Delete(key);
    }
    GRAPE_TRY(write_locked(&batch, Sync::no));
    const leveldb::Slice from = to_slice(first), to = slice.end;
    GRAPE_TRY(call_leveldb(*env_, [&] { db_->CompactRange(&from, to.empty() ? nullptr : &to); }));
    batch.Clear();
    return write_locked(&batch, Sync::no);  // only writes report that a compaction has failed
}

// One rewrite is usually enough. But LevelDB can move a table to a new level in the middle of it.
Result<std::optional<std::string>> LevelDbStore::compact(std::string_view first,
                                                         std::string_view end,
                                                         uint32_t dead_percent) {
    constexpr int kRewritesMax = 16;
    GRAPE_TRY(check_writable());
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
    GRAPE_ASSIGN(std::vector<uint64_t> files, env_->list_tables_and_old_logs());
    GRAPE_ASSIGN(std::vector<uint64_t> live, live_tables());
    std::ranges::sort(live);
    std::erase_if(files, [&live](uint64_t file) { return std::ranges::binary_search(live, file); });
    return files;
}

Result<uint64_t> LevelDbStore::estimate_bytes(std::string_view prefix) const {
    const std::string end = end_of_prefix(prefix);
    const leveldb::Range range({prefix.data(), prefix.size()}, end);
    uint64_t bytes = 0;
    GRAPE_TRY(call_leveldb(*env_, [&] { db_->GetApproximateSizes(&range, 1, &bytes); }));
    return bytes;
}

size_t LevelDbStore::memory_bytes() const {
    std::string text;
    uint64_t bytes = 0;
    const Status called =
        call_leveldb(*env_, [&] { db_->GetProperty("leveldb.approximate-memory-usage", &text); });
    if (called.ok()) std::from_chars(text.data(), text.data() + text.size(), bytes);
    return static_cast<size_t>(bytes + env_->context.open_table_bytes / kTableOverheadDivisor);
}

}  // namespace

Result<OpenedStore> open_leveldb_store(const StoreOptions& options, base::FileFaults* faults) {
    auto store = std::make_unique<LevelDbStore>(options, faults);
    OpenedStore opened;
    GRAPE_ASSIGN(opened.discarded_log_bytes, store->open(options));
    opened.store = std::move(store);
    if (options.keys != nullptr) {
        opened.store = make_encrypted_store(std::move(opened.store), options.keys);
    }
    return opened;
}

}  // namespace grape::storage::stores
