// grape_backup() and its options, grape_restore_collection() and grape_describe_archive().
#include "capi/guard.h"
#include "capi/options.h"
#include "capi/requests.h"
#include "storage/crypto/placeholder.h"
#include "storage/directory/snapshot_file.h"
#include "storage/directory/temporary_folder.h"

namespace grape::capi {

using base::Status;
using storage::directory::TemporaryFolder;

base::Result<engine::backup::BackupOptions> BackUp::options() const {
    GRAPE_TRY(check_path(path));
    if (!base::system::is_absolute(path)) return Status::make_invalid("path: not absolute");
    engine::backup::BackupOptions options;
    options.path = path;
    options.has_reserve = true;
    if (collection != nullptr) {
        options.collection = collection;
        if (options.collection.empty()) {
            return Status::make_invalid("options.collection: must not be empty");
        }
    }
    GRAPE_ASSIGN(options.key, read_key(key));
    return options;
}

Status BackUp::run(shared::Runner& runner) const {
    GRAPE_ASSIGN(engine::backup::BackupOptions given, options());
    return runner.back_up(std::move(given), with_progress);
}

namespace {

Status back_up_to_directory(const grape_db* db, const std::string& absolute,
                            const grape_backup_options& known) {
    GRAPE_ASSIGN(const std::string key, read_key(known.key));
    GRAPE_TRY(storage::crypto::check_new_key(key));
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    shared::Stopper stopper(call.session());
    OperationOf<BackUp> operation(
        absolute.c_str(), known.collection, key.empty() ? nullptr : key.c_str(),
        known.progress != nullptr || stopper.can_stop(), known.progress, known.progress_ctx);
    shared::Link* const link = call.session().link();
    if (link == nullptr) return call.session().run(operation, stopper);
    GRAPE_ASSIGN(engine::backup::BackupOptions options, operation.call.options());
    options.progress = [&](uint64_t done, uint64_t total) { return operation.report(done, total); };
    GRAPE_TRY(stopper.check());
    return link->back_up(options, [&stopper] { return stopper.check(); });
}

// The file gets its name when it is complete and durable.
Status back_up_to_file(const grape_db* db, const base::Path& path,
                       const grape_backup_options& known) {
    if (base::exists(path))
        return Status::make_exists(path, ": exists already").with_detail(base::Detail::database);
    GRAPE_ASSIGN(const std::unique_ptr<TemporaryFolder> folder,
                 TemporaryFolder::make(path.text() + ".unfinished"));
    const base::Path copy = (folder->path() / "database").text();
    GRAPE_TRY(back_up_to_directory(db, copy.text(), known));
    // The copy is no more open than its source, apart from the folder that hides it.
    const base::Path part = base::Path((folder->path() / "file").text()).for_copy_of(copy);
    GRAPE_ASSIGN(base::File file, base::File::open(part, base::File::Mode::create, nullptr));
    uint64_t size = 0;
    GRAPE_TRY(storage::directory::pack_directory(copy, [&](std::string_view bytes) {
        return file.write_at(std::exchange(size, size + bytes.size()), base::as_bytes(bytes));
    }));
    GRAPE_TRY(file.sync());
    file.close();
    GRAPE_TRY(base::rename_to_new(part, path));
    return base::sync_directory(path.parent(), nullptr);
}

Status back_up(const grape_db* db, const char* path, const grape_backup_options* given) {
    GRAPE_TRY(check_directory(path));
    if (given != nullptr) GRAPE_TRY(check_size(*given, "grape_backup_options"));
    const grape_backup_options known = copy_options(given);
    if ((known.flags & ~uint32_t{GRAPE_BACKUP_ONE_FILE}) != 0) {
        return Status::make_unsupported("options.flags: ", known.flags,
                                        " is not supported by this version");
    }
    GRAPE_ASSIGN(const std::string absolute, absolute_path(path));
    return known.flags != 0 ? back_up_to_file(db, absolute, known)
                            : back_up_to_directory(db, absolute, known);
}

}  // namespace
}  // namespace grape::capi

void grape_backup_options_init(grape_backup_options* options, uint32_t struct_size) noexcept {
    grape::capi::init_options(options, struct_size, GRAPE_BACKUP_OPTIONS_INIT);
}

grape_status grape_backup(grape_db* db, const char* path, const grape_backup_options* options,
                          grape_error* error) noexcept {
    return grape::capi::guard(error, [&] { return grape::capi::back_up(db, path, options); });
}

namespace grape::capi {

using base::Status;

Status RestoreCollection::run(shared::Runner& runner) const {
    GRAPE_TRY(check());
    engine::OpenOptions from;
    from.path = base::Path(source).read_only();
    if (key != nullptr) from.key = key;
    return runner.restore_collection(
        from, {.from = collection,
               .to = new_name != nullptr ? new_name : collection,
               .if_exists = replaces ? engine::IfExists::replace : engine::IfExists::fail});
}

Status RestoreCollection::check() const {
    if (source == nullptr) return null_argument("source");
    return collection == nullptr ? null_argument("collection") : Status();
}

}  // namespace grape::capi

grape_status grape_describe_archive(const char* address, const char* key, uint64_t flags,
                                    grape_buffer* report, grape_error* error) noexcept {
    grape::capi::clear_buffer(report);
    return grape::capi::guard(error, [&]() -> grape::base::Status {
        GRAPE_TRY(grape::capi::check_path(address));
        if (report == nullptr) return grape::capi::null_argument("report");
        if ((flags & ~uint64_t{GRAPE_ARCHIVE_VERIFY}) != 0)
            return grape::base::Status::make_unsupported("flags: ", flags,
                                                         " is not supported by this version");
        GRAPE_ASSIGN(const std::string user_key, grape::capi::read_key(key));
        GRAPE_ASSIGN(std::string json,
                     grape::engine::describe_archive(address, user_key, flags != 0));
        grape::capi::give_buffer(report, std::move(json));
        return {};
    });
}

grape_status grape_restore_collection(grape_db* db, const char* source, const char* key,
                                      const char* collection, const char* new_name,
                                      grape_error* error) noexcept {
    namespace capi = grape::capi;
    return capi::guard(error, [&]() -> grape::base::Status {
        GRAPE_TRY(capi::check_directory(source));
        GRAPE_ASSIGN(const std::string place, capi::absolute_place(source));
        GRAPE_ASSIGN(const std::string user_key, capi::read_key(key));
        GRAPE_ASSIGN(const capi::Call call, capi::Call::enter(db));
        if (call.session().link() != nullptr)
            return grape::base::Status::make_unsupported(
                "db: must be a directory of this machine, not a URL");
        capi::OperationOf<capi::RestoreCollection> operation(
            place.c_str(), key == nullptr ? nullptr : user_key.c_str(), collection, new_name);
        capi::shared::Stopper stopper(call.session());
        return call.session().run(operation, stopper);
    });
}
