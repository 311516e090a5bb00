#include "net/server/snapshots/store.h"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>

#include "core/base/clock.h"
#include "net/server/report/log.h"
#include "net/server/snapshots/archive.h"

namespace grape::net::server::snapshots {

using base::cat;
using base::File;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kSnapshotSuffix = ".snapshot", kChecksumSuffix = ".checksum";

// Returns a name such as "words-2026-12-25-22-43-33-120.snapshot".
std::string new_name(const Subject& subject) {
    std::string time = report::time_text(base::Clock::system().wall_ms());
    time.pop_back();
    std::string name = cat(subject.value_or("full-snapshot").substr(0, 64), '-', time);
    name[name.size() - time.size() + time.find('T')] = '-';
    const auto is_special = [](unsigned char each) {
        return std::isalnum(each) == 0 && each != '_';
    };
    std::replace_if(name.begin(), name.end(), is_special, '-');
    return cat(name, kSnapshotSuffix);
}

// Returns nothing if the file has been deleted.
std::optional<Description> describe(const std::string& directory, const std::string& name) {
    const std::string path = cat(directory, "/", name);
    struct stat about = {};
    if (::stat(path.c_str(), &about) != 0) return std::nullopt;
    Description out = {name, static_cast<uint64_t>(about.st_mtime) * 1000,
                       static_cast<uint64_t>(about.st_size), ""};
    std::ifstream(cat(path, kChecksumSuffix)) >> out.checksum;
    return out;
}

Status write_text(const std::string& path, std::string_view text) {
    GRAPE_ASSIGN(File file, File::open(path, File::Mode::create, nullptr));
    GRAPE_TRY(file.write_at(0, base::as_bytes(text)));
    return file.sync();
}

void remove_tree(const std::string& path) {
    std::error_code ignored;  // the next snapshot tries again
    std::filesystem::remove_all(path, ignored);
}

}  // namespace

Result<Description> Store::create(const engine::Database& database, const Subject& subject) {
    if (is_creating_.exchange(true)) {
        return Status::make_busy("another snapshot is being created; try again");
    }
    const auto end = [](Store* self) { self->is_creating_ = false; };
    const std::unique_ptr<Store, decltype(end)> turn(this, end);
    const std::string scratch = cat(directory_, "/incomplete-snapshot");
    remove_tree(scratch);  // a crash may have left it
    Result<Description> created = create_in(scratch, database, subject);
    remove_tree(scratch);
    return created;
}

Result<Description> Store::create_in(const std::string& scratch, const engine::Database& database,
                                     const Subject& subject) const {
    GRAPE_TRY(base::make_directory(directory_, nullptr));
    GRAPE_TRY(base::make_new_directory(scratch, nullptr));
    const std::string copy = cat(scratch, "/database"), archive = cat(scratch, "/archive");
    GRAPE_TRY(database.back_up({copy, subject.value_or(""), nullptr, nullptr}));
    GRAPE_ASSIGN(const std::string checksum, write_archive(copy, archive));

    const std::string directory = directory_of(subject), name = new_name(subject);
    GRAPE_TRY(base::make_directory(directory, nullptr));
    GRAPE_TRY(write_text(cat(directory, "/", name, kChecksumSuffix), checksum));
    GRAPE_TRY(base::rename_to_new(archive, cat(directory, "/", name)));
    GRAPE_TRY(base::sync_directory(directory, nullptr));
    if (std::optional<Description> description = describe(directory, name)) return *description;
    return Status::make_not_found("snapshot ", name, ": was deleted");
}

Result<std::vector<Description>> Store::list(const Subject& subject) const {
    const std::string directory = directory_of(subject);
    GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(directory, nullptr));
    std::sort(names.begin(), names.end());
    std::vector<Description> all;
    for (const std::string& name : names) {
        if (!name.ends_with(kSnapshotSuffix)) continue;
        if (std::optional<Description> each = describe(directory, name)) all.push_back(*each);
    }
    return all;
}

Result<File> Store::open(const Subject& subject, std::string_view name) const {
    GRAPE_ASSIGN(const std::string path, find(subject, name));
    return File::open(path, File::Mode::read, nullptr);
}

Status Store::remove(const Subject& subject, std::string_view name) const {
    GRAPE_ASSIGN(const std::string path, find(subject, name));
    GRAPE_TRY(base::remove_file(path, nullptr));
    return base::remove_file(cat(path, kChecksumSuffix), nullptr);
}

std::string Store::directory_of(const Subject& subject) const {
    return subject ? cat(directory_, "/collection-", sha256_of(*subject)) : directory_;
}

Result<std::string> Store::find(const Subject& subject, std::string_view name) const {
    const std::string directory = directory_of(subject);
    GRAPE_ASSIGN(const std::vector<std::string> names, base::list_directory(directory, nullptr));
    for (const std::string& each : names) {
        if (each == name && each.ends_with(kSnapshotSuffix)) return cat(directory, "/", each);
    }
    return Status::make_not_found("Snapshot ", name, " not found");
}

}  // namespace grape::net::server::snapshots
