// user_files.h for Windows.
#include <array>
#include <cerrno>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "core/base/system/command/windows_handles.h"

namespace grape::base::system::command {
namespace {

int open_owned(const std::string& path, Access access, OwnedHandle& out) {
    Handle handle = kNoHandle;
    const int error = open({kNoHandle, path.c_str()}, access, handle);
    if (error == 0) out.reset(handle);
    return error;
}

bool is_on_disk(const OwnedHandle& handle) {
    return GetFileType(windows::native(handle.get())) == FILE_TYPE_DISK;
}

}  // namespace

int open_input(const std::string& path, OwnedHandle& out, Attributes& attributes) {
    attributes = {};
    const int error = path == kStandardInputPath ? duplicate(handle_of(Stream::input), out)
                                                 : open_owned(path, Access::read_following, out);
    if (error == 0) return is_on_disk(out) ? read_attributes(out.get(), attributes) : 0;
    // A directory cannot be opened for reading.
    const bool is_directory = error == EACCES && open_owned(path, Access::attributes, out) == 0 &&
                              read_attributes(out.get(), attributes) == 0 &&
                              attributes.kind == Attributes::Kind::directory;
    return is_directory ? 0 : error;
}

int read_link(const std::string& path, std::string& target) {
    WIN32_FIND_DATAW found;
    const HANDLE search = FindFirstFileW(windows::to_utf16(path).c_str(), &found);
    if (search == INVALID_HANDLE_VALUE) return windows::last_error();
    FindClose(search);
    // The files of cloud drives are reparse points too, but do not stand for another name.
    if ((found.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) == 0 ||
        !IsReparseTagNameSurrogate(found.dwReserved0))
        return EINVAL;
    OwnedHandle file;
    if (const int error = open_owned(path, Access::attributes, file)) return error;
    std::array<wchar_t, 4096> name;
    const DWORD size = GetFinalPathNameByHandleW(windows::native(file.get()), name.data(),
                                                 static_cast<DWORD>(name.size()), 0);
    if (size == 0) return windows::last_error();
    if (size >= name.size()) return ENAMETOOLONG;
    target = windows::to_utf8({name.data(), size});
    if (target.starts_with(R"(\\?\UNC)")) target.replace(1, 6, "");
    if (target.starts_with(R"(\\?\)")) target.erase(0, 4);
    return 0;
}

int create_output(const std::string& path, IfExists if_exists, OwnedHandle& out, Permissions) {
    int error = open_owned(path, Access::create, out);
    if (error != EEXIST || if_exists == IfExists::fail) return error;
    error = open_owned(path, Access::change, out);
    return error == 0 && is_on_disk(out) ? truncate(out.get(), 0) : error;
}

int create_temporary(std::string& path, OwnedHandle& out) {
    path = "a file in %TEMP%";
    std::array<wchar_t, MAX_PATH + 2> folder;
    const DWORD size = GetTempPathW(static_cast<DWORD>(folder.size()), folder.data());
    if (size == 0) return windows::last_error();
    if (size >= folder.size()) return ENAMETOOLONG;
    const std::string start = windows::to_utf8({folder.data(), size}) + "grape-" +
                              std::to_string(GetCurrentProcessId()) + "-";
    // A name stays taken until its file is closed, and a power loss leaves files behind.
    static uint64_t number = 0;
    int error = EEXIST;
    while (error == EEXIST) {
        path = start + std::to_string(++number);
        error = open_owned(path, Access::temporary, out);
    }
    return error;
}

}  // namespace grape::base::system::command
