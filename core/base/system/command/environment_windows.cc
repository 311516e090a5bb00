// environment.h for Windows, where main() and getenv() lose characters that the code page lacks.
#include "core/base/system/windows.h"
// This needs windows.h first.
#include <shellapi.h>

#include <new>

#include "core/base/system/command/environment.h"

namespace grape::base::system::command {

std::vector<std::string> arguments(int, char**) {
    int count = 0;
    wchar_t** const given = CommandLineToArgvW(GetCommandLineW(), &count);
    if (given == nullptr) throw std::bad_alloc();
    std::vector<std::string> words;
    for (int i = 1; i < count; ++i) words.push_back(windows::to_utf8(given[i]));
    LocalFree(static_cast<void*>(given));
    return words;
}

std::optional<std::string> variable(const char* name) {
    const std::wstring wide_name = windows::to_utf16(name);
    // The size includes the final zero, so it is not 0 for an empty variable.
    const DWORD size = GetEnvironmentVariableW(wide_name.c_str(), nullptr, 0);
    if (size == 0) return std::nullopt;
    std::wstring value(size, L'\0');
    value.resize(GetEnvironmentVariableW(wide_name.c_str(), value.data(), size));
    return windows::to_utf8(value);
}

}  // namespace grape::base::system::command
