#include "core/base/file.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <memory>
#include <utility>

#include "core/base/nomem.h"
#include "core/base/system/strict_files.h"

namespace grape::base {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

constexpr size_t kNumberDigitsMin = 6;

int asked(FileFaults* faults, FileOperation operation, const std::string& path, size_t* bytes) {
    size_t ignored = 0;
    if (faults == nullptr) return 0;
    return faults->before(operation, path, bytes == nullptr ? &ignored : bytes);
}

// Checks that the operation may use the path.
Status allow(FileFaults* faults, FileOperation operation, const char* context, const Path& path) {
    const bool reads = operation == FileOperation::open || operation == FileOperation::list;
    const int error =
        path.is_read_only() && !reads ? EROFS : asked(faults, operation, path.text(), nullptr);
    return error == 0 ? path.check_marker() : errno_status(error, context, path.text());
}

bool may_remove(const Path& path) {
    return !path.is_read_only() && !path.is_deleted();
}

Status status_of(int error, const char* context, const std::string& path) {
    return error == 0 ? Status() : errno_status(error, context, path);
}

Reason shortage_of(int error) {
#ifdef EDQUOT
    if (error == EDQUOT) return Reason::no_space;
#endif
    if (error == ENOSPC || error == EFBIG) return Reason::no_space;
    return error == EMFILE || error == ENFILE ? Reason::no_descriptors : Reason::none;
}

// A sync that lacks space may have lost data, so it is more than a shortage.
Status after_sync(Status status) {
    return status.reason() == Reason::no_space ? std::move(status).because(Reason::none) : status;
}

// The names of the files in a folder of a bundle.
std::vector<std::string> list_members(const Path& folder) {
    const std::string prefix = folder.member().empty() ? "" : cat(folder.member(), '/');
    const auto& members = folder.bundle()->members;
    std::vector<std::string> names;
    for (auto at = members.lower_bound(prefix);
         at != members.end() && at->first.starts_with(prefix); ++at) {
        if (at->first.find('/', prefix.size()) == std::string::npos)
            names.push_back(at->first.substr(prefix.size()));
    }
    return names;
}

// The position within a write of several pieces.
struct Cursor {
    std::span<const Bytes> pieces;  // pieces that are not completely written
    size_t skip = 0;                // bytes of the first piece that are written

    void advance(size_t bytes) {
        skip += bytes;
        while (!pieces.empty() && skip >= pieces.front().size()) {
            skip -= pieces.front().size();
            pieces = pieces.subspan(1);
        }
    }
    // Returns up to `size_max` of the remaining bytes, as pieces for one system call.
    std::span<const Bytes> next(size_t size_max, std::span<Bytes> room) const {
        size_t count = 0;
        for (size_t from = skip; count < std::min(pieces.size(), room.size()) && size_max != 0;) {
            const Bytes rest = pieces[count].subspan(std::exchange(from, 0));
            room[count] = rest.first(std::min(rest.size(), size_max));
            size_max -= room[count++].size();
        }
        return room.first(count);
    }
};

}  // namespace

Status errno_status(int error, const char* context, const std::string& path) {
    std::string message = base::cat(context, ": ", path, ": ", system::error_text(error));
    if (error == ENOENT) return Status(Code::not_found, std::move(message));
    if (error == ENOMEM) return Status(Code::nomem, std::move(message));
    return Status(Code::io, std::move(message)).because(shortage_of(error));
}

File::File(File&& other) noexcept
    : path_(std::move(other.path_)),
      faults_(other.faults_),
      descriptor_(std::exchange(other.descriptor_, system::kNoHandle)),
      bundle_(std::move(other.bundle_)),
      member_(other.member_),
      bypasses_cache_(other.bypasses_cache_) {}

File& File::operator=(File&& other) noexcept {
    if (this == &other) return *this;
    close();
    path_ = std::move(other.path_);
    faults_ = other.faults_;
    descriptor_ = std::exchange(other.descriptor_, system::kNoHandle);
    bundle_ = std::move(other.bundle_);
    member_ = other.member_;
    bypasses_cache_ = other.bypasses_cache_;
    return *this;
}

Status File::fault(FileOperation operation, const char* context, size_t* bytes) const {
    const int error = asked(faults_, operation, path_, bytes);
    return error == 0 ? Status() : errno_status(error, context, path_);
}

Result<File> File::open(const Path& path, Mode mode, FileFaults* faults) {
    const bool create = mode == Mode::create;
    const char* context = create ? "create" : "open";
    const FileOperation operation = create ? FileOperation::create : FileOperation::open;
    GRAPE_TRY(allow(faults, operation, context, path));
    if (path.is_read_only() && mode != Mode::read) return errno_status(EROFS, context, path.text());
    using system::Access;
    // Caches of downloads and build tools provide each file as a link. Nothing is written there.
    const Access access = mode != Mode::read    ? (create ? Access::create : Access::change)
                          : path.is_read_only() ? Access::read_following
                                                : Access::read;
    File file;
    file.path_ = path.text();
    file.faults_ = faults;
    if (const std::shared_ptr<const Bundle>& bundle = path.bundle()) {
        const auto found = bundle->members.find(path.member());
        if (found == bundle->members.end()) return errno_status(ENOENT, context, path.text());
        file.descriptor_ = bundle->file.descriptor();
        file.bundle_ = bundle;
        file.member_ = found->second;
        return file;
    }
    const int error =
        system::open(path.name(), access, file.descriptor_, path.permissions().bits());
    GRAPE_TRY(status_of(error, context, path.text()));
    system::strict::note_open(file.descriptor_);
    // Nothing may fail after a file was created, because the caller would not delete it.
    if (!create) GRAPE_TRY(file.size().status());
    return file;
}

Result<uint64_t> File::size() const {
    if (bundle_ != nullptr) return member_.length;
    system::Attributes attributes;
    GRAPE_TRY(status_of(system::read_attributes(descriptor_, attributes), "stat", path_));
    if (attributes.kind != system::Attributes::Kind::file)
        return Status::make_corrupt(path_, ": not a regular file");
    return attributes.size_bytes;
}

Status File::read_at(uint64_t offset, MutableBytes out) const {
    size_t size = out.size();
    GRAPE_TRY(fault(FileOperation::read, "read", &size));
    if (bundle_ != nullptr) {
        if (offset <= member_.length && out.size() <= member_.length - offset)
            return bundle_->file.read_at(start() + offset, out);
        return Status::make_corrupt(path_, ": unexpected end of file at offset ", member_.length);
    }
    GRAPE_TRY(status_of(system::strict::check_transfer(descriptor_, {offset, out.size()}, false),
                        "read", path_));
    size_t done = 0;
    while (done < out.size()) {
        size_t count = 0;
        GRAPE_TRY(status_of(system::read(descriptor_, offset + done, out.subspan(done), count),
                            "read", path_));
        if (count == 0) {
            return Status::make_corrupt(path_, ": unexpected end of file at offset ", offset + done,
                                        " (", out.size() - done, " more bytes expected)");
        }
        done += count;
    }
    return {};
}

Status File::write_at(uint64_t offset, std::span<const Bytes> pieces) {
    size_t total = 0;
    for (const Bytes piece : pieces) total += piece.size();
    GRAPE_TRY(status_of(system::strict::check_transfer(descriptor_, {offset, total}, true), "write",
                        path_));
    std::array<Bytes, system::kPiecesMax> room;
    Cursor cursor{pieces};
    cursor.advance(0);
    size_t done = 0;
    while (done < total) {
        size_t size = total - done;
        const int error = asked(faults_, FileOperation::write, path_, &size);
        if (size != total - done) use_cache();  // shortened by a test, so not whole pages
        size_t count = 0;
        const int failure =
            system::write(descriptor_, offset + done, cursor.next(size, room), count);
        if (error != 0) return errno_status(error, "write", path_);
        if (failure == EINVAL && bypasses_cache_) {
            use_cache();
            continue;
        }
        if (failure != 0) return errno_status(failure, "write", path_);
        if (count == 0) return Status::make_io("write: ", path_, ": nothing was written");
        done += count;
        cursor.advance(count);
    }
    return {};
}

Status File::write_at(uint64_t offset, Bytes bytes) {
    return write_at(offset, {&bytes, 1});
}

void File::bypass_cache() {
    bypasses_cache_ = bypasses_cache_ || system::set_direct(descriptor_, true);
}

void File::use_cache() {
    if (bypasses_cache_) system::set_direct(descriptor_, false);
    bypasses_cache_ = false;
}

Status File::truncate(uint64_t size_bytes) {
    GRAPE_TRY(fault(FileOperation::truncate, "truncate", nullptr));
    GRAPE_TRY(status_of(system::strict::check_truncation(descriptor_), "truncate", path_));
    return status_of(system::truncate(descriptor_, size_bytes), "truncate", path_);
}

Status File::sync() {
    GRAPE_TRY(after_sync(fault(FileOperation::sync, "sync", nullptr)));
    return after_sync(status_of(system::sync(descriptor_), "sync", path_));
}

bool File::can_begin_writing() const {
    return system::control_writing(descriptor_, system::Writing::check, 0, 0) == 0;
}

// Callers must not ignore an error from this function. The kernel reports a failed write to the
// disk only once, so a later sync() might succeed although data was lost.
Status File::sync_range(uint64_t offset, uint64_t size_bytes, system::Writing step) {
    if (size_bytes == 0) return {};
    return status_of(system::control_writing(descriptor_, step, offset, size_bytes), "sync", path_);
}

void File::begin_reading(uint64_t offset, uint64_t size_bytes) const {
    system::begin_reading(descriptor_, start() + offset, size_bytes);
}

Status File::begin_writing(uint64_t offset, uint64_t size_bytes) {
    return sync_range(offset, size_bytes, system::Writing::begin);
}

Status File::wait_for_writing(uint64_t offset, uint64_t size_bytes) {
    return sync_range(offset, size_bytes, system::Writing::wait);
}

int File::lock(system::Lock kind, system::Range range, bool waits) const {
    const int error = system::lock(descriptor_, kind, range, waits);
    if (error == 0) system::strict::note_lock(descriptor_, kind, range);
    return error;
}

void File::close() {
    if (bundle_ != nullptr) descriptor_ = system::kNoHandle;
    bundle_.reset();
    if (!is_open()) return;
    system::strict::note_closed(descriptor_);
    // Callers have already synced all data that must be durable.
    system::close(std::exchange(descriptor_, system::kNoHandle));
}

bool exists(const Path& path) {
    if (path.bundle() != nullptr)
        return path.bundle()->members.contains(path.member()) || !list_members(path).empty();
    return system::check_right(path.name(), system::Right::none) == 0;
}

Status check_not_deleted(const Path& path) {
    if (!system::is_missing(system::check_right(path.name(), system::Right::none))) return {};
    return Status::make_io(path, ": the file was deleted while the database was open");
}

Result<uint64_t> free_disk_bytes(const Path& directory) {
    system::DiskSpace disk;
    GRAPE_TRY(status_of(system::read_disk_space(directory.name(), disk), "stat", directory.text()));
    return disk.free_bytes;
}

Status remove_file(const Path& path, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::remove, "remove", path));
    GRAPE_TRY(status_of(system::strict::check_removal(path.name()), "remove", path.text()));
    const int error = system::remove_file(path.name());
    return status_of(error == ENOENT ? 0 : error, "remove", path.text());
}

Status link_file(const Path& from, const Path& to, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::link, "link", to));
    // Windows could then delete neither name while the file is mapped through the other.
    if (system::has_rules_of_windows()) return errno_status(ENOSYS, "link", to.text());
    return status_of(system::link(from.name(), to.name()), "link", to.text());
}

namespace {

// The lock file is removed only when `to` exists, after which no rename needs it.
Status rename_under_lock(const Path& from, const Path& to) {
    const Path lock = to.parent() / (to.text().substr(to.text().rfind('/') + 1) + ".tmp.lock");
    Result<File> file = File::open(lock, File::Mode::create, nullptr);
    if (!file.ok()) file = File::open(lock, File::Mode::change, nullptr);
    if (!file.ok()) return exists(to) ? Status::make_exists(to) : file.status();
    static_cast<void>(file->lock(system::Lock::exclusive, {}, true));  // some have no locks either
    const int error = exists(to) ? EEXIST : system::rename(from.name(), to.name());
    file->close();
    if (error == 0 || error == EEXIST) static_cast<void>(remove_file(lock, nullptr));
    return error == EEXIST ? Status::make_exists(to) : status_of(error, "rename", to.text());
}

}  // namespace

Status rename_to_new(const Path& from, const Path& to) {
    GRAPE_TRY(allow(nullptr, FileOperation::link, "rename", to));
    int error = system::rename_to_new(from.name(), to.name());
    if (error == ENOSYS) {
        // A link does not replace a file either.
        error = system::link(from.name(), to.name());
        if (error == 0) return remove_file(from, nullptr);
        // Some file systems have no hard links, and Android forbids them.
        if (error == EPERM || error == EACCES || error == ENOSYS || error == EOPNOTSUPP)
            return rename_under_lock(from, to);
    }
    return error == EEXIST ? Status::make_exists(to) : status_of(error, "rename", to.text());
}

Status replace_file(const Path& from, const Path& to) {
    GRAPE_TRY(allow(nullptr, FileOperation::link, "rename", to));
    GRAPE_TRY(status_of(system::strict::check_move(from.name()), "rename", from.text()));
    GRAPE_TRY(status_of(system::strict::check_removal(to.name()), "rename", to.text()));
    return status_of(system::rename(from.name(), to.name()), "rename", to.text());
}

void restrict_permissions(const Path& path) {
    if (!path.is_read_only()) path.permissions().restrict(path.name());
}

Status rename_directory(const Path& from, const Path& to) {
    return replace_file(from, to);
}

void remove_empty_directory(const Path& path) noexcept {
    if (may_remove(path)) system::remove_directory(path.name());
}

void remove_tree(const Path& path) noexcept {
    if (may_remove(path) && system::strict::check_removal(path.name()) == 0)
        system::remove_tree(path.name());
}

Status sync_directory(const Path& path, FileFaults* faults) {
    GRAPE_TRY(after_sync(allow(faults, FileOperation::sync_directory, "sync directory", path)));
    return after_sync(
        status_of(system::sync_directory(path.name()), "sync directory", path.text()));
}

Status make_new_directory(const Path& path, FileFaults* faults) {
    const FileOperation operation = FileOperation::make_directory;
    GRAPE_TRY(allow(faults, operation, "make directory", path));
    const int error = system::make_directory(path.name(), path.permissions().bits());
    if (error == EEXIST) return Status::make_exists(path, ": exists already");
    GRAPE_TRY(status_of(error, "make directory", path.text()));
    const Status synced = catch_nomem([&] { return sync_directory(path.parent(), faults); });
    if (!synced.ok()) remove_empty_directory(path);
    return synced;
}

Status make_directory(const Path& path, FileFaults* faults) {
    const Status made = make_new_directory(path, faults);
    if (made.code() != Code::exists) return made;
    // The directory exists, but its name may not be durable: the process that created it may have
    // been killed before it synced the parent. Callers add files only after this function has
    // succeeded, so sync the parent only if the directory is empty.
    GRAPE_ASSIGN(const std::vector<std::string> names, list_directory(path, faults));
    return names.empty() ? sync_directory(path.parent(), faults) : Status();
}

Result<File> create_in(const Path& directory, const std::string& name, FileFaults* faults) {
    const Path path = directory / name;
    Result<File> file = File::open(path, File::Mode::create, faults);
    if (file.ok() || file.status().code() != Code::not_found) return file;
    GRAPE_TRY(make_directory(directory, faults));
    return File::open(path, File::Mode::create, faults);
}

Result<std::vector<std::string>> list_directory(const Path& path, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::list, "list", path));
    if (path.bundle() != nullptr) return list_members(path);
    std::vector<std::string> names;
    const int error = system::list(path.name(), names);
    GRAPE_TRY(status_of(error == ENOENT && names.empty() ? 0 : error, "list", path.text()));
    return names;
}

std::string numbered_name(uint64_t number, std::string_view suffix) {
    const std::string digits = base::cat(number);
    std::string name(digits.size() < kNumberDigitsMin ? kNumberDigitsMin - digits.size() : 0, '0');
    return name.append(digits).append(suffix);
}

uint64_t number_of_name(std::string_view name, std::string_view suffix) {
    if (!name.ends_with(suffix)) return 0;
    const char* end = name.data() + name.size() - suffix.size();
    uint64_t number = 0;
    const auto parsed = std::from_chars(name.data(), end, number);
    if (parsed.ec != std::errc() || parsed.ptr != end) return 0;
    return numbered_name(number, suffix) == name ? number : 0;
}

Result<std::vector<uint64_t>> list_numbered(const Path& directory, std::string_view suffix,
                                            FileFaults* faults) {
    GRAPE_ASSIGN(const std::vector<std::string> names, list_directory(directory, faults));
    std::vector<uint64_t> numbers;
    for (const std::string& name : names) {
        if (const uint64_t number = number_of_name(name, suffix); number != 0) {
            numbers.push_back(number);
        }
    }
    std::sort(numbers.begin(), numbers.end());
    return numbers;
}

std::shared_ptr<File> share(File file) {
    return std::make_shared<File>(std::move(file));
}

}  // namespace grape::base
