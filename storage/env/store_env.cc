#include "storage/env/store_env.h"

#include <leveldb/env.h>
#include <stdio.h>

#include <algorithm>
#include <string_view>
#include <thread>

#include "core/base/clock.h"
#include "core/base/system/strict_files.h"
#include "storage/env/current_file.h"
#include "storage/env/env_status.h"
#include "storage/env/file_numbers.h"
#include "storage/env/frame_file.h"
#include "storage/env/page_file.h"
#include "storage/env/read_only_env.h"
#include "storage/env/recovery.h"

namespace grape::storage::env {
namespace {

using base::Result;
using base::Status;

// Forwards LevelDB's messages to Grape's logger at debug level.
class EnvLogger final : public leveldb::Logger {
  public:
    explicit EnvLogger(const EnvContext& context) : context_(context) {}
    void Logv(const char* format, va_list arguments) override {
        // This message would contain keys, and so the ids of points.
        if (!context_.logger || std::string_view(format).starts_with("Manual compaction")) return;
        char text[512];
        const int size = vsnprintf(text, sizeof(text), format, arguments);
        if (size < 0) return;
        std::string_view message(text, std::min(static_cast<size_t>(size), sizeof(text) - 1));
        while (message.ends_with('\n')) message.remove_suffix(1);
        base::log(context_.logger, base::LogLevel::debug, message);
    }

  private:
    const EnvContext& context_;
};

// Calls `make` and passes the new file to LevelDB through `out`.
template <typename T, typename Make>
leveldb::Status give(EnvContext& context, T** out, const Make& make,
                     FailureLatch* writes = nullptr) {
    *out = nullptr;
    return guard(
        [&]() -> Status {
            Result<std::unique_ptr<T>> made = make();
            if (made.ok()) *out = std::move(made).value().release();
            return context.note_shortage(made.status());
        },
        writes);
}

Status not_ours(const std::string& path) {
    return Status::make_unsupported(path, ": not a store file");
}

}  // namespace

class StoreEnv::Impl final : public leveldb::Env {
  public:
    explicit Impl(EnvContext& shared) : context(shared) {}

    leveldb::Status NewSequentialFile(const std::string& path,
                                      leveldb::SequentialFile** result) override {
        return give(context, result, [&]() -> Result<std::unique_ptr<leveldb::SequentialFile>> {
            const FileKind kind = parse_file_name(path).kind;
            if (kind == FileKind::current) return open_current_sequence(context, path);
            if (kind != FileKind::log && kind != FileKind::manifest) return not_ours(path);
            if (kind == FileKind::log &&
                context.unnamed_logs.contains(parse_file_name(path).number)) {
                return stray_file(path);
            }
            if (kind == FileKind::manifest && context.skips_numbers) {
                GRAPE_ASSIGN(const std::string text, read_manifest_with_gap(context, path));
                return make_text_sequence(text);
            }
            return open_frame_sequence(context, path);
        });
    }

    leveldb::Status NewRandomAccessFile(const std::string& path,
                                        leveldb::RandomAccessFile** result) override {
        return give(context, result, [&]() -> Result<std::unique_ptr<leveldb::RandomAccessFile>> {
            if (parse_file_name(path).kind != FileKind::table) return not_ours(path);
            return open_page_file(context, path);
        });
    }

    leveldb::Status NewWritableFile(const std::string& path,
                                    leveldb::WritableFile** result) override {
        return give(
            context, result, [&] { return make_writer(path); }, &context.latch);
    }

    // LevelDB asks only for CURRENT, and creates an empty store if it is missing. This function
    // cannot report errors, so it answers with what recovery has found.
    bool FileExists(const std::string&) override { return context.had_current; }

    leveldb::Status GetChildren(const std::string&, std::vector<std::string>* result) override {
        return guard([&] {
            Result<std::vector<std::string>> names = base::catch_nomem(
                [&] { return base::list_directory(context.directory, context.faults); });
            if (names.ok()) *result = std::move(*names);
            // When LevelDB looks for obsolete files, it ignores the error. It must still find the
            // old logs, also those that another program has deleted, because settle() waits for
            // their removal.
            for (uint64_t log = 0; (log = context.logs.first_after(log)) != 0;) {
                std::string name = base::numbered_name(log, ".log");
                if (std::ranges::count(*result, name) == 0) result->push_back(std::move(name));
            }
            return context.note_shortage(names.status());
        });
    }

    // After a write failure, no file is removed, because the next open may need it.
    leveldb::Status RemoveFile(const std::string& path) override {
        return guard(
            [&] {
                const FileName name = parse_file_name(path);
                const bool is_older =
                    name.kind == FileKind::table && name.number < context.first_number;
                if (is_older && context.openings.use_count() > 1) return Status();
                Status status = context.latch.status();
                if (status.ok()) status = allow_removal(context, name);
                if (status.ok()) status = base::remove_file(context.path_of(path), context.faults);
                // A check may be reading the table. LevelDB tries again after the next compaction.
                const bool is_expected =
                    status.is_shortage() ||
                    (name.kind == FileKind::table && base::system::has_rules_of_windows());
                const auto level = is_expected ? base::LogLevel::debug : base::LogLevel::warning;
                if (!status.ok()) base::log(context.logger, level, status.message());
                if (name.kind == FileKind::log) context.logs.removed(name.number);
                return status;
            },
            &context.latch);
    }

    leveldb::Status CreateDir(const std::string&) override {
        return guard([&] { return base::make_directory(context.directory, context.faults); });
    }
    leveldb::Status RemoveDir(const std::string& path) override {
        return guard([&] { return not_ours(path); });
    }

    // LevelDB needs this only to repair a store or to reuse its logs, and Grape does neither.
    leveldb::Status GetFileSize(const std::string& path, uint64_t*) override {
        return guard([&] { return not_ours(path); });
    }

    // LevelDB renames only one file: the temporary file that becomes CURRENT.
    leveldb::Status RenameFile(const std::string& from, const std::string& to) override {
        return guard(
            [&] {
                if (parse_file_name(from).kind != FileKind::current) return not_ours(to);
                return switch_manifest(context);
            },
            &context.latch);
    }

    // Does nothing: DirectoryLock already protects the whole database.
    leveldb::Status LockFile(const std::string&, leveldb::FileLock** lock) override {
        return give(context, lock, []() -> Result<std::unique_ptr<leveldb::FileLock>> {
            return std::make_unique<leveldb::FileLock>();
        });
    }
    leveldb::Status UnlockFile(leveldb::FileLock* lock) override {
        delete lock;
        return leveldb::Status::OK();
    }

    void Schedule(void (*function)(void*), void* argument) override {
        background.submit(function, argument);
    }
    // Only LevelDB's benchmark calls this, not the library.
    void StartThread(void (*function)(void*), void* argument) override { function(argument); }
    leveldb::Status GetTestDirectory(std::string*) override {
        return leveldb::Status::NotSupported("no test directory");
    }
    leveldb::Status NewLogger(const std::string&, leveldb::Logger** result) override {
        *result = new EnvLogger(context);
        return leveldb::Status::OK();
    }
    uint64_t NowMicros() override { return base::Clock::system().monotonic_us(); }
    void SleepForMicroseconds(int micros) override {
        std::this_thread::sleep_for(std::chrono::microseconds(micros));
    }

    EnvContext& context;
    EnvLogger info_log{context};
    ReadOnlyEnv read_only{this};
    Background background{context};  // last, because its thread uses the members above

  private:
    Result<std::unique_ptr<leveldb::WritableFile>> make_writer(const std::string& path) {
        const FileName name = parse_file_name(path);
        if (name.kind == FileKind::other) return not_ours(path);
        if (name.kind == FileKind::table || name.kind == FileKind::current) {
            return make_page_writer(context, path);
        }
        return FrameWriter::create(context, path);
    }
};

StoreEnv::StoreEnv() : impl_(std::make_unique<Impl>(context)) {}

StoreEnv::~StoreEnv() = default;

void StoreEnv::forget_repaired_tables() {
    for (const LostRange& range : context.lost.all()) {
        if (verify_table(range.table).ok()) context.lost.remove_table(range.table);
    }
}
bool StoreEnv::is_in_memory(uint64_t table) const {
    return impl_->read_only.has_table(table);
}
Status StoreEnv::verify_table(uint64_t number) const {
    const std::string path = base::numbered_name(number, ".ldb");
    GRAPE_ASSIGN(const std::unique_ptr<PageReader> reader, open_page_reader(context, path));
    return reader->verify();
}
Result<std::vector<uint64_t>> StoreEnv::list_tables_and_old_logs() const {
    GRAPE_ASSIGN(const std::vector<std::string> names,
                 base::list_directory(context.directory, context.faults));
    std::vector<uint64_t> numbers;
    for (const std::string& each : names) {
        const FileName name = parse_file_name(each);
        const bool is_old_log = name.kind == FileKind::log && name.number < context.logs.newest();
        if (is_old_log || name.kind == FileKind::table) numbers.push_back(name.number);
    }
    GRAPE_TRY(base::sync_directory(context.directory, context.faults));
    return numbers;
}
leveldb::Env* StoreEnv::env() {
    if (context.directory.is_read_only()) return &impl_->read_only;
    return impl_.get();
}
leveldb::Logger* StoreEnv::logger() {
    return &impl_->info_log;
}
Background& StoreEnv::background() {
    return impl_->background;
}
void StoreEnv::leave() {
    impl_->background.stop();
    context.openings.reset();
    context.directory = {};  // closes its descriptors
    context.of_current.set(nullptr, 0, 0);
}
void StoreEnv::prepare_close() {
    impl_->background.set_held(false);
    impl_->background.run_without_thread();
    impl_->read_only.cancel_compaction();
}
// Other errors than a missing file say nothing about it.
Status StoreEnv::check_log() {
    const uint64_t log = context.logs.newest();
    if (log == 0) return {};  // read-only
    const base::Path path = context.path_of(base::numbered_name(log, ".log"));
    base::system::Attributes found, own;
    if (base::system::read_attributes(path.name(), found) != 0)
        return base::check_not_deleted(path);
    if (base::system::read_attributes(context.log->descriptor(), own) != 0) return {};
    if (own.number == found.number) return {};
    return Status::make_io(path,
                           ": the file was replaced while the database was open, or the program "
                           "has closed its descriptor");
}
void StoreEnv::prepare_reopening() {
    if (context.log == nullptr || !context.log->is_open()) return;
    static_cast<void>(context.latch.keep(check_log()));
    if (!base::system::has_rules_of_windows()) return;  // which cannot replace or delete open files
    static_cast<void>(context.latch.keep(context.log->sync()));
    context.log->close();
    context.of_current.set(nullptr, 0, 0);
}
void StoreEnv::check_not_overwritten() {
    if (!context.of_current.is_overwritten() && !context.of_log.is_overwritten()) return;
    context.directory.mark_replaced();
    static_cast<void>(context.latch.keep(context.directory.check_marker()));
}

}  // namespace grape::storage::env
