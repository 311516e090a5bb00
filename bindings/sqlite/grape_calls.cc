#include "bindings/sqlite/grape_calls.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <filesystem>
#include <map>
#include <mutex>

namespace grape::sqlite {
namespace {

struct OpenFolders {
    std::mutex mutex;
    std::map<std::string, std::weak_ptr<grape_db>> handles;
};

// Never destroyed, because a program may close its connections while it exits.
OpenFolders& open_folders() {
    static auto* const folders = new OpenFolders;
    return *folders;
}

bool is_of_another_user(const std::string& path) {
    struct stat status = {};
    return ::stat(path.c_str(), &status) == 0 && status.st_uid != ::geteuid();
}

// Whether the folder is read-only for all users. A read-only handle then locks out no writer.
bool is_frozen(const std::string& path) {
    struct stat status = {};
    return ::stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           ((status.st_mode & 0222) == 0 || (::access(path.c_str(), W_OK) != 0 && errno == EROFS));
}

// A deletion that was interrupted leaves such a folder.
bool is_remainder(const std::string& path) {
    const auto has = [&](const char* name) { return ::access((path + name).c_str(), F_OK) == 0; };
    return !has("/GRAPE") && (has("/store") || has("/files") || has("/RESERVE"));
}

// The folder has copies of the rows, and SQLite's file may be private. A folder that was copied or
// unpacked may have lost its mode.
void make_private_folder(const std::string& path, const std::string& file) {
    struct stat of_folder = {}, of_file = {};
    if (::mkdir(path.c_str(), S_IRWXU) != 0 && ::stat(path.c_str(), &of_folder) == 0 &&
        ::stat(file.c_str(), &of_file) == 0 && (of_file.st_mode & S_IROTH) == 0)
        ::chmod(path.c_str(), of_folder.st_mode & S_IRWXU);
}

Handle open_handle(const std::string& file, bool may_create) {
    std::string path = file.empty() ? "" : file + "-grape";
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    // What a power loss takes from the index is copied again.
    options.durability = GRAPE_DURABILITY_NONE;
    if (file.empty() || is_frozen(path)) {
        options.flags = file.empty() ? GRAPE_OPEN_IN_MEMORY : GRAPE_OPEN_READ_ONLY;
        may_create = false;
    } else {
        options.flags = GRAPE_OPEN_SHARED | (may_create ? 0 : GRAPE_OPEN_MUST_EXIST);
        // Only the processes of one user can share a database.
        if (is_of_another_user(path)) path += "-" + std::to_string(::geteuid());
    }
    grape_db* db = nullptr;
    grape_error error = GRAPE_ERROR_INIT;
    const auto open = [&] {
        if (may_create) make_private_folder(path, file);
        return grape_open(path.c_str(), &options, &db, &error);
    };
    grape_status status = open();
    if (may_create &&
        (status == GRAPE_E_CORRUPT || (status == GRAPE_E_INVALID && is_remainder(path)))) {
        std::error_code ignored;
        std::filesystem::remove_all(path, ignored);
        status = open();
    }
    if (status != GRAPE_OK) throw IndexFailure(error);
    return {db, [](grape_db* opened) { grape_close(opened, nullptr); }};
}

// Returns the open handle of the file. If there is none, `opened` becomes that handle.
Handle share(const std::string& file, const Handle& opened) {
    OpenFolders& folders = open_folders();
    const std::lock_guard lock(folders.mutex);
    std::erase_if(folders.handles, [](const auto& each) { return each.second.expired(); });
    if (Handle known = folders.handles[file].lock()) return known;
    folders.handles[file] = opened;
    return opened;
}

}  // namespace

Handle open_index(const std::string& file, bool may_create) {
    if (file.empty()) return open_handle(file, true);
    // Opening can wait for another process, so it holds no lock.
    const Handle known = share(file, nullptr);
    return known != nullptr ? known : share(file, open_handle(file, may_create));
}

void give_up(const Handle& handle) {
    OpenFolders& folders = open_folders();
    const std::lock_guard lock(folders.mutex);
    std::erase_if(folders.handles, [&](const auto& each) { return each.second.lock() == handle; });
}

Reply call(const Handle& handle, const std::string& request, std::span<const grape_blob> blobs) {
    const grape_value* result = nullptr;
    grape_error error = GRAPE_ERROR_INIT;
    if (grape_call(handle.get(), request.c_str(), blobs.data(), blobs.size(), &result, &error) !=
        GRAPE_OK)
        throw IndexFailure(error);
    return Reply(result);
}

std::string json_of(double number) {
    char digits[32];
    // The shortest form of a large number can be an integer that differs from it.
    return {digits,
            std::to_chars(digits, std::end(digits), number, std::chars_format::scientific).ptr};
}

}  // namespace grape::sqlite
