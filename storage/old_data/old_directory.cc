#include "storage/old_data/old_directory.h"

#include <algorithm>
#include <array>
#include <cerrno>

#include "core/base/check.h"
#include "core/base/file.h"
#include "core/base/nomem.h"
#include "storage/directory/directory.h"
#include "storage/env/current_file.h"
#include "storage/env/frame_reader.h"
#include "storage/env/leveldb_records.h"

namespace grape::storage::old_data {
namespace {

using base::Path;
using base::Result;
using base::Status;
using base::system::Attributes;
using base::system::read_attributes;
using directory::Identity;

constexpr std::string_view kCopy = "GRAPE.upgrade";
// `store` is last, because it shows whether the replacement is complete.
constexpr std::array<std::string_view, 2> kReplaced = {"files", "store"};

// Unlike base::exists(), this does not take an error for absence, after which data is deleted.
Result<bool> is_present(const Path& path) {
    Attributes attributes;
    const int error = read_attributes(path.name(), attributes);
    if (error == 0 || error == ENOENT) return error == 0;
    return base::errno_status(error, "read attributes", path.text());
}

Result<env::StoreRoot> read_root(const Path& path, const Identity& identity) {
    env::EnvContext context;
    context.directory = (path / "store").read_only();
    context.database_id = identity.database_id;
    return env::read_current(context);
}

// Version 0.1 locks the file LOCK instead of GRAPE. Closing the result releases the lock.
Result<base::File> take_old_lock(const Path& path) {
    const Path name = path / "LOCK";
    const auto mode = base::exists(name) ? base::File::Mode::change : base::File::Mode::create;
    GRAPE_ASSIGN(base::File file, base::File::open(name, mode, nullptr));
    const int error = file.lock(base::system::Lock::exclusive, {});
    if (error == 0) return file;
    if (error != EAGAIN) return base::errno_status(error, "lock", file.path());
    return Status::make_busy(path, ": in use by a program with version 0.1")
        .with_detail(base::Detail::database);
}

// CURRENT of version 0.1 records neither the logs nor the size of the manifest. Without these
// checks, a store that has lost a log or the end of a file would pass for an earlier state.
Status check_old_logs(const Path& path, const Identity& identity) {
    const Path store = (path / "store").read_only();
    env::EnvContext context;
    context.directory = store;
    context.database_id = identity.database_id;
    GRAPE_ASSIGN(const env::StoreRoot root, env::read_current(context));
    const env::Records edits = env::read_records(context, env::manifest_name(root.manifest));
    GRAPE_TRY(edits.damage);
    GRAPE_ASSIGN(const env::Manifest manifest, env::decode_manifest(edits.records));
    GRAPE_ASSIGN(const std::vector<uint64_t> logs, base::list_numbered(store, ".log", nullptr));
    // LevelDB writes only its first manifest before there is a log.
    if (root.manifest != 1 && !std::ranges::binary_search(logs, manifest.first_log)) {
        return Status::make_corrupt(store, ": log ", manifest.first_log,
                                    " or the end of the manifest is missing");
    }
    Status unsealed;
    for (const uint64_t number : logs) {
        const Path log = store / base::numbered_name(number, ".log");
        const env::FileIdentity file = {identity.database_id, number, env::FileKind::log};
        GRAPE_ASSIGN(const env::FrameScan scan, env::scan_frames(log, file, nullptr));
        if (scan.frames > 0) GRAPE_TRY(unsealed);
        if (!scan.sealed) unsealed = Status::make_corrupt(log, ": the end of the log is missing");
    }
    return {};
}

// A folder on another file system cannot be replaced by renaming, and a link would be lost.
Status check_replaceable(const Path& path) {
    Attributes parent;
    if (const int error = read_attributes(path.name(), parent))
        return base::errno_status(error, "read attributes", path.text());
    for (const std::string_view name : kReplaced) {
        const Path folder = path / name;
        Attributes own;
        if (read_attributes(folder.name(), own, false) == 0 &&
            (own.kind != Attributes::Kind::directory || own.device != parent.device)) {
            return Status::make_unsupported(folder, ": must not be a link or a mount point");
        }
    }
    return {};
}

// If root upgrades the database of another user, that user must still be able to write to it.
Status keep_owner(const Path& path) {
    Attributes old;
    if (!base::system::is_superuser() || read_attributes((path / "store").name(), old) != 0 ||
        old.user == 0) {
        return {};
    }
    for (const std::string_view name : kReplaced) {
        const Path folder = path / kCopy / name;
        GRAPE_ASSIGN(std::vector<std::string> files, base::list_directory(folder, nullptr));
        files.emplace_back();  // the folder itself
        for (const std::string& each : files) base::system::copy_owner(old, (folder / each).name());
    }
    return {};
}

// From `old` to `replacing`.
Status commit_copy(const Path& path, Identity& identity, const WriteCopy& write_copy) {
    GRAPE_DCHECK(!identity.has_store && !identity.is_encrypted);
    GRAPE_ASSIGN(const base::File lock, take_old_lock(path));
    GRAPE_TRY(check_replaceable(path));
    GRAPE_TRY(check_old_logs(path, identity));
    const Path copy = path / kCopy;
    base::remove_tree(copy);
    const Status written = base::catch_nomem([&] { return write_copy(copy); });
    if (!written.ok()) base::remove_tree(copy);
    // The copy is deleted, so the outcome of its last write does not matter.
    if (written.code() == base::Code::unknown_outcome) return Status::make_io(written.message());
    GRAPE_TRY(written);
    GRAPE_TRY(keep_owner(path));
    GRAPE_TRY(base::sync_directory(path, nullptr));
    identity.has_store = true;
    return directory::write_identity(path, identity);
}

// From `replacing` to `current`. The old folders are deleted, not moved away, because an overlay
// file system cannot rename the folders of a container image.
Status replace_folders(const Path& path, const Identity& identity) {
    GRAPE_DCHECK(identity.has_store);
    GRAPE_TRY(
        directory::write_identity(path, identity));  // a killed process may not have synced it
    GRAPE_TRY(base::remove_file(path / "LOCK", nullptr));
    for (const std::string_view name : kReplaced) {
        GRAPE_ASSIGN(const bool is_waiting, is_present(path / kCopy / name));
        if (is_waiting) {
            base::remove_tree(path / name);
            GRAPE_TRY(base::rename_directory(path / kCopy / name, path / name));
        }
        GRAPE_TRY(base::sync_directory(path, nullptr));
        GRAPE_TRY(base::sync_directory(path / kCopy, nullptr));
    }
    return {};
}

}  // namespace

Result<bool> needs_upgrade(const Path& path, const Identity& identity) {
    if (identity.is_encrypted) return false;
    if (identity.has_store) {
        GRAPE_ASSIGN(const bool has_copy, is_present(path / kCopy / "store"));
        if (!has_copy) return false;
    }
    // A copy must never replace a current store, for example after a backup was restored over it.
    const Result<env::StoreRoot> root = read_root(path, identity);
    if (root.ok()) return root->manifest_bytes == 0;
    if (root.status().code() != base::Code::not_found) return root.status();
    if (identity.has_store) return true;
    GRAPE_ASSIGN(const std::vector<std::string> files,
                 base::list_directory(path / "files", nullptr));
    if (files.empty()) return false;  // a new database
    return Status::make_corrupt(path / "store" / "CURRENT", ": is missing");
}

Status upgrade_directory(const Path& path, Identity& identity, const WriteCopy& write_copy) {
    GRAPE_ASSIGN(const bool is_needed, needs_upgrade(path, identity));
    if (path.is_read_only()) {
        if (!is_needed) return {};
        return Status::make_readonly(
            path, ": the database is of version 0.1; open it once for writing to upgrade it");
    }
    if (is_needed) {
        Status status = identity.has_store ? Status() : commit_copy(path, identity, write_copy);
        if (status.ok()) status = replace_folders(path, identity);
        if (!status.ok()) return status.with_context("upgrade from version 0.1");
    }
    if (identity.has_store && base::exists(path / kCopy)) {
        GRAPE_TRY(base::sync_directory(path, nullptr));  // a killed process may just have renamed
        base::remove_tree(path / kCopy);
    }
    return {};
}

}  // namespace grape::storage::old_data
