// Creates database directories, and reads and updates their file GRAPE (see directory_format.h).
//
// Invariants: GRAPE is created last and atomically, so a directory that has it is complete.
//
// Thread-safe. If two processes create the same database at once, both end up with the same id.
#include "storage/directory/directory.h"

#include <array>
#include <cerrno>

#include "core/base/file.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/directory/directory_format.h"

namespace grape::storage::directory {
namespace {

using base::Code;
using base::Result;
using base::Status;
using base::system::Attributes;
using base::system::read_attributes;

constexpr std::string_view kName = "GRAPE";
constexpr std::string_view kTemporaryPrefix = "GRAPE.tmp.";
// Marks a NewDirectory. complete() turns it into GRAPE.
constexpr std::string_view kUnfinishedName = "GRAPE.unfinished";
constexpr std::string_view kReserveName = "RESERVE";
constexpr std::array<std::string_view, 2> kFolders = {"store", "files"};

bool has_identity(const base::Path& directory) {
    return base::exists(directory / kName);
}

// Checks that a directory without GRAPE may become a database: it must be empty or contain only the
// remains of an interrupted creation.
Status check_empty(const base::Path& directory) {
    GRAPE_ASSIGN(const std::vector<std::string> names, list_visible(directory, nullptr));
    for (const std::string& name : names) {
        const base::Path path = directory / name;
        const bool folder = name == kFolders[0] || name == kFolders[1];
        // Accept GRAPE too: another process may have created it since the caller checked.
        const bool ours = name == kName || name.starts_with(kTemporaryPrefix);
        if (ours) continue;
        const Result<std::vector<std::string>> inside =
            folder ? base::list_directory(path, nullptr) : std::vector<std::string>{name};
        if (!inside.ok() || !inside.value().empty()) {
            return Status::make_invalid(
                directory, ": not a database (no file GRAPE) and not empty (contains '", name,
                "')");
        }
    }
    return {};
}

// Removes the temporary files of interrupted creations. Call this only when GRAPE exists: another
// process that is still creating the database may lose its temporary file, and then uses the
// existing GRAPE instead.
Status remove_leftovers(const base::Path& directory) {
    GRAPE_ASSIGN(const std::vector<std::string> names, base::list_directory(directory, nullptr));
    for (const std::string& name : names) {
        if (!name.starts_with(kTemporaryPrefix)) continue;
        GRAPE_TRY(base::remove_file(directory / name, nullptr));
    }
    return {};
}

Status write_and_sync(base::File& file, const Identity& identity) {
    GRAPE_TRY(file.write_at(0, base::Bytes(encode_identity(identity))));
    return file.sync();
}

Status write_identity(const base::Path& directory, uint64_t database_id) {
    GRAPE_ASSIGN(const uint64_t tail, base::random_id());
    const base::Path temporary = directory / base::cat(kTemporaryPrefix, tail);
    GRAPE_ASSIGN(base::File file, base::File::open(temporary, base::File::Mode::create, nullptr));
    Status status = write_and_sync(file, {database_id, false});
    file.close();
    if (status.ok()) status = base::rename_to_new(temporary, directory / kName);
    if (!status.ok()) static_cast<void>(base::remove_file(temporary, nullptr));
    return status;
}

Status make_identity(const base::Path& directory) {
    if (const Status empty = check_empty(directory); !empty.ok()) {
        // Another process may have created the database since the caller looked for GRAPE.
        return has_identity(directory) ? Status() : empty;
    }
    for (const std::string_view folder : kFolders) {
        GRAPE_TRY(base::make_directory(directory / folder, nullptr));
    }
    // A NewDirectory may have created the folders, and deletes them if it fails.
    if (base::exists(directory / kUnfinishedName)) {
        return Status::make_busy(directory, ": another process is creating a database here");
    }
    GRAPE_ASSIGN(const uint64_t database_id, base::random_id());
    const Status written = write_identity(directory, database_id);
    // If another process created GRAPE in the meantime, use that one.
    if (!written.ok() && !has_identity(directory)) return written;
    GRAPE_TRY(base::sync_directory(directory, nullptr));
    GRAPE_TRY(base::sync_directory(directory / "..", nullptr));
    return written.ok() ? remove_leftovers(directory) : Status();
}

Status make_with_parents(const base::Path& directory) {
    const base::Path parent = directory.parent();
    if (parent.text().size() < directory.text().size() && !base::exists(parent)) {
        // Libraries for paths turn `s3://` into `s3:/`.
        if (parent.text().ends_with(':') || directory.text().find("://") != std::string::npos)
            return Status::make_not_found(directory, ": is a URL, but a path is needed");
        if (("/" + parent.text()).ends_with("/~"))
            return Status::make_not_found(directory,
                                          ": only a shell expands ~; give the full path");
        GRAPE_TRY(make_with_parents(parent));
    }
    return base::make_directory(directory, nullptr);
}

}  // namespace

Result<std::vector<std::string>> list_visible(const base::Path& directory,
                                              base::FileFaults* faults) {
    GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(directory, faults));
    std::erase_if(names, [](const std::string& name) { return name.starts_with('.'); });
    for (const char* name :
         {"lost+found", "System Volume Information", "$RECYCLE.BIN", "desktop.ini", "Thumbs.db"})
        std::erase(names, name);
    return names;
}

Status prepare_directory(const base::Path& directory, bool create) {
    Attributes attributes;
    if (const int error = read_attributes(directory.name(), attributes)) {
        if (error != ENOENT || !create)
            return base::errno_status(error, "open database", directory.text());
        GRAPE_TRY(make_with_parents(directory));
    } else if (attributes.kind != Attributes::Kind::directory) {
        return Status::make_invalid(directory, ": not a directory");
    }
    if (has_identity(directory)) return {};
    if (create) return make_identity(directory);
    return Status::make_not_found(directory, ": not a database (no file GRAPE)");
}

Result<base::Path> bind_directory(const base::Path& directory, bool create) {
    GRAPE_TRY(directory.check_marker());
    if (directory.is_bound_directory()) return directory;
    GRAPE_TRY(prepare_directory(directory, create).with_detail(base::Detail::database));
    return directory.bind(std::string(kName));
}

Result<base::Path> bind_folder(const base::Path& folder) {
    return base::exists(folder) ? folder.bind() : folder;
}

Result<Identity> read_identity(const base::Path& directory) {
    const base::Path path = directory / kName;
    GRAPE_ASSIGN(const base::File file, base::File::open(path, base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    IdentityBytes bytes;
    if (size != bytes.size()) {
        return Status::make_corrupt(path, ": file size is ", size, " bytes, expected ",
                                    bytes.size());
    }
    GRAPE_TRY(file.read_at(0, bytes));
    return decode_identity(bytes, path.text());
}

// Overwrites GRAPE in place. Its 64 bytes lie within one disk sector, which is written atomically.
Status write_identity(const base::Path& directory, const Identity& identity) {
    const base::Path path = directory / kName;
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::change, nullptr));
    return write_and_sync(file, identity);
}

bool is_inside(const base::Path& path, const base::Path& directory) {
    Attributes wanted, found, last;
    if (read_attributes(directory.name(), wanted) != 0) return false;
    base::Path each = base::exists(path) ? path : path.parent();
    // Every directory is compared with its parent, and the root is its own parent.
    while (read_attributes(each.name(), found) == 0) {
        if (found.is_same_file(wanted)) return true;
        if (found.is_same_file(last)) return false;
        last = found;
        each = each / "..";
    }
    return false;
}

NewDirectory::NewDirectory(const base::Path& path, base::FileFaults* faults)
    : name_(path), faults_(faults) {}

Result<std::unique_ptr<NewDirectory>> NewDirectory::create(const base::Path& path,
                                                           base::FileFaults* faults) {
    Attributes attributes;
    const bool exists = read_attributes(path.name(), attributes) == 0;
    if (exists) {
        if (attributes.kind != Attributes::Kind::directory) {
            return Status::make_exists(path, ": exists and is not a directory")
                .with_detail(base::Detail::database);
        }
        GRAPE_ASSIGN(const std::vector<std::string> names, list_visible(path, faults));
        if (!names.empty()) {
            return Status::make_exists(path, ": the directory is not empty (contains '", names[0],
                                       "')")
                .with_detail(base::Detail::database);
        }
    }
    std::unique_ptr<NewDirectory> made(new NewDirectory(path, faults));
    if (!exists) GRAPE_TRY(base::make_directory(path, faults));
    made->created_ = !exists;
    GRAPE_ASSIGN(const base::Path bound, path.bind());
    made->path_ = bound;
    made->contents_ = {bound / kUnfinishedName, bound / kFolders[0], bound / kFolders[1],
                       bound / "KEYS",          bound / "KEYS.tmp",  bound / kReserveName};
    // If another process fills the same directory, only one of them can create this file.
    GRAPE_TRY(base::File::open(made->contents_[0], base::File::Mode::create, faults).status());
    for (made->owned_ = 1; made->owned_ <= kFolders.size(); ++made->owned_) {
        // Fails if another process creates a database here: its files must not be deleted.
        GRAPE_TRY(base::make_new_directory(made->contents_[made->owned_], faults));
    }
    made->owned_ = made->contents_.size();
    return made;
}

base::Path reserve_of(const base::Path& directory) {
    return base::system::kHasThreads ? directory / kReserveName : base::Path();
}

NewDirectory::~NewDirectory() {
    while (owned_ > 0) base::remove_tree(contents_[--owned_]);
    if (created_) base::remove_empty_directory(name_);
}

Status NewDirectory::complete(const Identity& identity) {
    for (const std::string_view folder : kFolders) {
        GRAPE_TRY(base::sync_directory(path_ / folder, faults_));
    }
    const base::Path& unfinished = contents_[0];
    GRAPE_ASSIGN(base::File file, base::File::open(unfinished, base::File::Mode::change, faults_));
    GRAPE_TRY(write_and_sync(file, identity));
    file.close();
    const base::Path name = path_ / kName;
    GRAPE_TRY(base::rename_to_new(unfinished, name));
    const Status synced = base::catch_nomem([&] { return base::sync_directory(path_, faults_); });
    if (!synced.ok()) {
        static_cast<void>(base::remove_file(name, nullptr));
        return synced;
    }
    owned_ = 0;
    created_ = false;
    return {};
}

}  // namespace grape::storage::directory
