#include "net/server/snapshots/scratch.h"

#include <cerrno>
#include <utility>

#include "core/base/random.h"

namespace grape::net::server::snapshots {

namespace {

constexpr std::string_view kScratchPrefix = "incomplete-", kLockSuffix = ".lock";

}  // namespace

base::Result<std::unique_ptr<Scratch>> Scratch::make(const Folder& parent) {
    const base::Path folder = parent.for_writing();
    GRAPE_TRY(base::make_directory(folder, nullptr));
    while (true) {
        GRAPE_ASSIGN(const uint64_t id, base::random_id());
        const std::string path = base::cat(folder, '/', kScratchPrefix, id),
                          lock_path = base::cat(path, kLockSuffix);
        GRAPE_ASSIGN(base::File lock,
                     base::File::open(lock_path, base::File::Mode::create, nullptr));
        // A starting server may have taken the new file for a leftover. Other errors mean that the
        // file system has no locks, and then no server deletes the scratch.
        if (lock.lock(base::system::Lock::exclusive, {}) == EAGAIN || !base::exists(lock_path))
            continue;
        auto scratch = std::make_unique<Scratch>(path, std::move(lock));
        GRAPE_TRY(base::make_new_directory(
            base::Path(path).limited_to(base::system::Permissions::owner_only()), nullptr));
        return scratch;
    }
}

void Scratch::delete_leftovers(const std::string& parent) {
    const base::Result<std::vector<std::string>> names = base::list_directory(parent, nullptr);
    if (!names.ok()) return;
    for (const std::string& name : *names) {
        if (!name.starts_with(kScratchPrefix)) continue;
        const std::string path = base::cat(parent, '/', name);
        if (!name.ends_with(kLockSuffix)) {
            // Older servers have used these names, without locks.
            if (name == "incomplete-restore" || name == "incomplete-snapshot" ||
                name == "incomplete-backups")
                base::remove_tree(path);
            continue;
        }
        base::Result<base::File> lock = base::File::open(path, base::File::Mode::change, nullptr);
        if (!lock.ok() || lock->lock(base::system::Lock::exclusive, {}) != 0) continue;
        const Scratch leftover(path.substr(0, path.size() - kLockSuffix.size()),
                               std::move(lock).value());
    }
}

Scratch::Scratch(const std::string& path, base::File lock)
    : path_(path), lock_path_(base::cat(path, kLockSuffix)), lock_(std::move(lock)) {}

Scratch::~Scratch() {
    base::remove_tree(path_);
    base::remove_tree(lock_path_);
}

}  // namespace grape::net::server::snapshots
