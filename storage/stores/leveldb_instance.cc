#include "storage/stores/leveldb_instance.h"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "core/base/nomem.h"
#include "core/base/system/machine.h"
#include "storage/env/current_file.h"
#include "storage/env/env_status.h"
#include "storage/env/recovery.h"
#include "storage/key_format.h"

namespace grape::storage::stores {
namespace {

using base::Result;
using base::Status;

constexpr int kBloomBitsPerKey = 10;
constexpr size_t kTableBytes = 8u << 20;
// The index and filter of an open table stay in memory. They take about 1/32 of the table's size.
constexpr uint64_t kTableOverheadDivisor = 32;

// Opening a database reads the small trees completely, so none of their keys may be lost.
bool is_within_data_tree(std::string_view first, std::string_view last) {
    return parse_data_collection(first) && parse_data_collection(last) && first[0] == last[0];
}

}  // namespace

LevelDbInstance::LevelDbInstance(const StoreOptions& options, base::FileFaults* faults)
    : env_(std::make_unique<env::StoreEnv>()),
      filter_(leveldb::NewBloomFilterPolicy(kBloomBitsPerKey)),
      cache_(leveldb::NewLRUCache(options.block_cache_bytes)) {
    env::EnvContext& context = env_->context;
    context.directory = options.directory;
    context.database_id = options.database_id;
    if (options.keys != nullptr) context.key = options.keys->store_key();
    context.may_lose = is_within_data_tree;
    context.logger = options.logger;
    context.faults = faults;
    context.skips_numbers = options.skips_numbers && !options.directory.is_read_only();
}

LevelDbInstance::~LevelDbInstance() {
    if (!is_inherited() && !env_->context.abandoned) {
        static_cast<void>(call([this] { env_->prepare_close(); }));
    }
    // Invariants 4 and 5 of the store: leak the LevelDB objects instead of destroying them.
    if (is_inherited() || env_->context.abandoned) {
        if (!is_inherited()) env_->leave();
        std::ignore = db_.release();
        std::ignore = cache_.release();
        std::ignore = filter_.release();
        std::ignore = env_.release();
        return;
    }
    db_.reset();
    // After a failure, the next open treats the store as one that was not closed, which is safe.
    static_cast<void>(base::catch_nomem([this] { return env::mark_closed(env_->context); }));
}

Result<uint64_t> LevelDbInstance::open(const StoreOptions& options) {
    GRAPE_ASSIGN(const uint64_t cut, env::recover_append_files(env_->context, options.must_exist));
    const bool is_read_only = options.directory.is_read_only();
    if (!is_read_only) GRAPE_TRY(base::make_directory(options.directory, nullptr));
    leveldb::Options settings;
    settings.create_if_missing = true;
    settings.paranoid_checks = true;
    settings.reuse_logs = false;  // always start a new log file
    settings.env = env_->env();
    settings.info_log = env_->logger();
    settings.write_buffer_size = is_read_only ? 2 * kReadOnlyBytesMax : options.write_buffer_bytes;
    settings.max_open_files = static_cast<int>(base::system::cached_files_max());
    settings.max_file_size = kTableBytes;
    settings.block_cache = cache_.get();
    settings.filter_policy = filter_.get();
    settings.compression = leveldb::kSnappyCompression;
    leveldb::DB* db = nullptr;
    leveldb::Status opened;
    GRAPE_TRY(call([&] { opened = leveldb::DB::Open(settings, options.directory.text(), &db); }));
    db_.reset(db);
    const Status status = read_status(opened).with_context("open the store");
    // This deletes what the attempt has written.
    if (status.is_shortage() && context().follows_shortage)
        static_cast<void>(env::recover_append_files(context(), options.must_exist));
    GRAPE_TRY(status);
    env_->forget_repaired_tables();
    return cut;
}

// LevelDB describes each table in a line that starts with a space and its number.
Result<std::vector<uint64_t>> LevelDbInstance::live_tables() const {
    std::string text;
    GRAPE_TRY(call([&] { db_->GetProperty("leveldb.sstables", &text); }));
    std::vector<uint64_t> numbers;
    for (size_t at = text.find("\n "); at != std::string::npos; at = text.find("\n ", at + 1)) {
        std::from_chars(text.data() + at + 2, text.data() + text.size(), numbers.emplace_back());
    }
    return numbers;
}

Status LevelDbInstance::read_status(const leveldb::Status& status) const {
    if (!status.IsIOError()) return env::from_leveldb(status);
    return env::from_leveldb(status).because(context().latch.status().reason());
}

Status LevelDbInstance::check_writable() const {
    if (is_inherited())
        return Status::make_forked("the store was opened before this process was forked");
    Status failure = context().latch.status();
    if (failure.ok() || failure.is_shortage()) return failure;
    return Status::make_readonly("the store is read-only because an earlier write failed: ",
                                 failure.to_string());
}

Result<uint64_t> LevelDbInstance::table_bytes(std::string_view first, std::string_view end) const {
    const leveldb::Range range({first.data(), first.size()}, {end.data(), end.size()});
    uint64_t bytes = 0;
    GRAPE_TRY(call([&] { db_->GetApproximateSizes(&range, 1, &bytes); }));
    return bytes;
}

uint64_t LevelDbInstance::memtable_and_cache_bytes() const {
    std::string text;
    uint64_t bytes = 0;
    const Status called =
        call([&] { db_->GetProperty("leveldb.approximate-memory-usage", &text); });
    if (called.ok()) std::from_chars(text.data(), text.data() + text.size(), bytes);
    return bytes;
}

uint64_t LevelDbInstance::logged_bytes() const {
    uint64_t bytes = memtable_and_cache_bytes();
    if (bytes != 0) bytes -= std::min<uint64_t>(bytes, cache_->TotalCharge());
    return bytes + bytes / kTableOverheadDivisor;
}

uint64_t LevelDbInstance::memory_bytes() const {
    return memtable_and_cache_bytes() + context().open_table_bytes / kTableOverheadDivisor;
}

}  // namespace grape::storage::stores
