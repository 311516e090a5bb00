// programs.h for Windows. Programs are started by their full path, because Windows would otherwise
// prefer one in the working directory.
#include <array>
#include <cerrno>

#include "core/base/system/command/environment.h"
#include "core/base/system/command/interrupts.h"
#include "core/base/system/command/programs.h"
#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "core/base/system/command/windows_handles.h"

namespace grape::base::system::command {
namespace {

// A program splits its command line itself. Backslashes escape only where a quote follows them.
std::string quoted_word(std::string_view word) {
    std::string out = "\"";
    size_t backslashes = 0;
    for (const char each : word) {
        if (each == '"') out.append(backslashes + 1, '\\');
        backslashes = each == '\\' ? backslashes + 1 : 0;
        out += each;
    }
    return out.append(backslashes, '\\').append("\"");
}

int spawn(const wchar_t* program, const std::string& line, Handle input, Handle output,
          intptr_t& process) {
    OwnedHandle its_input, its_output, its_errors;
    if (const int error = duplicate(input, its_input, true)) return error;
    if (const int error = duplicate(output, its_output, true)) return error;
    if (const Handle errors = handle_of(Stream::error); errors != kNoHandle)
        duplicate(errors, its_errors, true);  // if that fails, the program has no stderr
    STARTUPINFOW start = {};
    start.cb = sizeof(start);
    start.dwFlags = STARTF_USESTDHANDLES;
    start.hStdInput = windows::native(its_input.get());
    start.hStdOutput = windows::native(its_output.get());
    start.hStdError = windows::native(its_errors.get());
    std::wstring wide_line = windows::to_utf16(line);
    PROCESS_INFORMATION started;
    if (CreateProcessW(program, wide_line.data(), nullptr, nullptr, TRUE, 0, nullptr, nullptr,
                       &start, &started) == 0) {
        return windows::last_error();
    }
    CloseHandle(started.hThread);
    process = from_native(started.hProcess);
    return 0;
}

int start(const wchar_t* program, const std::string& line, Handle input, StartedProgram& out) {
    HANDLE read_end = nullptr, write_end = nullptr;
    if (CreatePipe(&read_end, &write_end, nullptr, 1u << 16) == 0) return windows::last_error();
    out.output.reset(from_native(read_end));
    // It is closed here, so that the pipe ends with the program.
    const OwnedHandle writer(from_native(write_end));
    return spawn(program, line, input, writer.get(), out.process);
}

}  // namespace

bool finish_program(StartedProgram& program) {
    program.output.reset();
    const OwnedHandle process(static_cast<Handle>(std::exchange(program.process, 0)));
    WaitForSingleObject(windows::native(process.get()), INFINITE);
    DWORD code = 1;
    GetExitCodeProcess(windows::native(process.get()), &code);
    // The caller asks interrupted(), but Ctrl-C may have reached the program first.
    if (code == CONTROL_C_EXIT) Sleep(kInterruptCheckMs);
    return code == 0;
}

// Windows has no such signal, but Ctrl-C and Ctrl-Break always reach the program too.
void ask_to_end(const StartedProgram&) {}

int make_input(std::string_view content, OwnedHandle& out) {
    std::string path;
    if (const int error = create_temporary(path, out)) return error;
    if (const int error = write_all(out.get(), content)) return error;
    return windows::error_of(SetFilePointerEx(windows::native(out.get()), {}, nullptr, FILE_BEGIN));
}

int start_program(const std::vector<std::string>& words, Handle input, StartedProgram& out) {
    const std::wstring folders = windows::to_utf16(variable("PATH").value_or(""));
    if (folders.empty()) return ENOENT;  // SearchPathW() would use the working directory
    std::array<wchar_t, 4096> program;
    const DWORD size = SearchPathW(folders.c_str(), windows::to_utf16(words[0]).c_str(), L".exe",
                                   static_cast<DWORD>(program.size()), program.data(), nullptr);
    if (size == 0) return ENOENT;
    if (size >= program.size()) return ENAMETOOLONG;
    std::string line;
    for (const std::string& word : words)
        line.append(line.empty() ? "" : " ").append(quoted_word(word));
    return start(program.data(), line, input, out);
}

int start_in_shell(const std::string& line, Handle input, StartedProgram& out) {
    std::array<wchar_t, MAX_PATH> folder;
    const UINT size = GetSystemDirectoryW(folder.data(), MAX_PATH);
    if (size == 0 || size >= MAX_PATH) return ENOENT;
    const std::wstring shell = std::wstring(folder.data(), size).append(L"\\cmd.exe");
    // /d leaves out commands from the registry. With /s, only the outer quotes are removed.
    return start(shell.c_str(), "cmd.exe /d /s /c \"" + line + "\"", input, out);
}

int replace_process(const std::vector<std::string>&) {
    return ENOSYS;
}

}  // namespace grape::base::system::command
