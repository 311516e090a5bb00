// Each call runs under a lock, so the order of the journal is the order of the effects. Calls that
// are missing here, such as link(), make the journal differ from the real files, which crashes.cc
// reports.
#include "tests/soak/journal.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <atomic>
#include <cstdarg>
#include <mutex>
#include <optional>
#include <utility>

namespace grape::soak {
namespace {

struct Journal {
    std::atomic<bool> is_recording{false};
    std::mutex mutex;
    std::map<ino_t, size_t> nodes;
    dev_t device = 0;
    size_t next_node = 0;
    std::vector<Event> events;

    std::optional<size_t> find(const struct stat& attributes) const {
        const auto found = nodes.find(attributes.st_ino);
        if (attributes.st_dev != device || found == nodes.end()) return std::nullopt;
        return found->second;
    }
    std::optional<size_t> node_of(const std::string& path) const {
        struct stat attributes;
        return ::stat(path.c_str(), &attributes) == 0 ? find(attributes) : std::nullopt;
    }
    void add_node(const std::string& path, size_t node) {
        struct stat attributes;
        if (::stat(path.c_str(), &attributes) != 0) return;
        device = attributes.st_dev;
        nodes[attributes.st_ino] = node;
    }
    void add_for_file(int file, Event event) {
        struct stat attributes;
        const auto node = ::fstat(file, &attributes) == 0 ? find(attributes) : std::nullopt;
        if (!node) return;
        event.node = *node;
        events.push_back(std::move(event));
    }
    void add_for_name(Event::Kind kind, const std::string& path, const std::string& to = "") {
        const size_t slash = path.rfind('/');
        const std::optional<size_t> folder = node_of(path.substr(0, slash));
        if (!folder) return;
        Event event{kind, 0, *folder, 0, path.substr(slash + 1), to.substr(to.rfind('/') + 1)};
        if (kind == Event::Kind::rename) event.node = node_of(to).value_or(0);
        if (kind <= Event::Kind::make_folder) add_node(path, event.node = next_node++);
        events.push_back(std::move(event));
    }
} journal;

std::string path_in(int folder, const char* name) {
    return folder == AT_FDCWD ? name : "/proc/self/fd/" + std::to_string(folder) + "/" + name;
}

// Runs `call`, and `record` if it succeeds.
template <typename Call, typename Record>
auto recorded(Call call, Record record) {
    if (!journal.is_recording) return call();
    const std::lock_guard lock(journal.mutex);
    const auto result = call();
    if (result >= 0) record(result);
    return result;
}

}  // namespace

void start_journal(const std::map<std::string, size_t>& nodes, size_t next_node) {
    const std::lock_guard lock(journal.mutex);
    journal.nodes.clear();
    for (const auto& [path, node] : nodes) journal.add_node(path, node);
    journal.next_node = next_node;
    journal.is_recording = true;
}

void mark_commit(Event::Kind kind, uint64_t commit) {
    const std::lock_guard lock(journal.mutex);
    journal.events.push_back({kind, 0, 0, commit});
}

std::vector<Event> stop_journal() {
    const std::lock_guard lock(journal.mutex);
    journal.is_recording = false;
    return std::exchange(journal.events, {});
}

extern "C" {

int __real_openat64(int folder, const char* path, int flags, ...);
ssize_t __real_pwritev64(int file, const iovec* pieces, int count, off64_t offset);
int __real_ftruncate64(int file, off64_t size);
int __real_posix_fallocate64(int file, off64_t offset, off64_t size);
int __real_fsync(int file);
int __real_fdatasync(int file);
int __real_mkdirat(int folder, const char* path, mode_t mode);
int __real_unlinkat(int folder, const char* path, int flags);
int __real_renameat(int from_folder, const char* from, int to_folder, const char* to);
int __real_renameat2(int from_folder, const char* from, int to_folder, const char* to,
                     unsigned flags);

int __wrap_openat64(int folder, const char* path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    const bool has_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    const mode_t mode = has_mode ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    const auto record = [&](int) {
        if ((flags & O_CREAT) != 0)
            journal.add_for_name(Event::Kind::create, path_in(folder, path));
    };
    return recorded([&] { return __real_openat64(folder, path, flags, mode); }, record);
}

ssize_t __wrap_pwritev64(int file, const iovec* pieces, int count, off64_t offset) {
    const auto record = [&](ssize_t written) {
        Event event{Event::Kind::write, 0, 0, static_cast<uint64_t>(offset)};
        for (int i = 0; i < count; ++i) {
            event.bytes.append(static_cast<const char*>(pieces[i].iov_base), pieces[i].iov_len);
        }
        event.bytes.resize(static_cast<size_t>(written));
        journal.add_for_file(file, std::move(event));
    };
    return recorded([&] { return __real_pwritev64(file, pieces, count, offset); }, record);
}

int __wrap_ftruncate64(int file, off64_t size) {
    const auto record = [&](int) {
        journal.add_for_file(file, {Event::Kind::truncate, 0, 0, static_cast<uint64_t>(size)});
    };
    return recorded([&] { return __real_ftruncate64(file, size); }, record);
}

// Even a call that fails may extend the file.
int __wrap_posix_fallocate64(int file, off64_t offset, off64_t size) {
    const auto record = [&](int) {
        struct stat now;
        if (::fstat(file, &now) != 0) return;
        journal.add_for_file(file,
                             {Event::Kind::truncate, 0, 0, static_cast<uint64_t>(now.st_size)});
    };
    return recorded([&] { return __real_posix_fallocate64(file, offset, size); }, record);
}

int __wrap_fsync(int file) {
    return recorded([&] { return __real_fsync(file); },
                    [&](int) { journal.add_for_file(file, {Event::Kind::sync}); });
}

int __wrap_fdatasync(int file) {
    return recorded([&] { return __real_fdatasync(file); },
                    [&](int) { journal.add_for_file(file, {Event::Kind::sync}); });
}

int __wrap_mkdirat(int folder, const char* path, mode_t mode) {
    return recorded(
        [&] { return __real_mkdirat(folder, path, mode); },
        [&](int) { journal.add_for_name(Event::Kind::make_folder, path_in(folder, path)); });
}

int __wrap_unlinkat(int folder, const char* path, int flags) {
    return recorded([&] { return __real_unlinkat(folder, path, flags); },
                    [&](int) { journal.add_for_name(Event::Kind::remove, path_in(folder, path)); });
}

int __wrap_renameat(int from_folder, const char* from, int to_folder, const char* to) {
    return recorded([&] { return __real_renameat(from_folder, from, to_folder, to); },
                    [&](int) {
                        journal.add_for_name(Event::Kind::rename, path_in(from_folder, from),
                                             path_in(to_folder, to));
                    });
}

int __wrap_renameat2(int from_folder, const char* from, int to_folder, const char* to,
                     unsigned flags) {
    return recorded([&] { return __real_renameat2(from_folder, from, to_folder, to, flags); },
                    [&](int) {
                        journal.add_for_name(Event::Kind::rename, path_in(from_folder, from),
                                             path_in(to_folder, to));
                    });
}

}  // extern "C"

}  // namespace grape::soak
