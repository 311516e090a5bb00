// streams.h for Windows. It bypasses the C library, which would convert line ends, and speaks
// UTF-16 with a console, whose code page belongs to the shell.
#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <string>

#include "core/base/system/command/interrupts.h"
#include "core/base/system/command/streams.h"
#include "core/base/system/command/windows_handles.h"

namespace grape::base::system::command {
namespace {

constexpr size_t kChunkBytesMax = 1u << 20;
constexpr UINT kExitOfBrokenPipe = 141;  // what shells report for SIGPIPE

bool is_broken_pipe(DWORD error) {
    return error == ERROR_BROKEN_PIPE || error == ERROR_NO_DATA ||
           error == ERROR_PIPE_NOT_CONNECTED;
}

// Windows cannot wait for a pipe with a time limit, so a thread of the system's pool reads it. That
// thread may be left behind. It has its own handle, because closing the last one would wait for it.
struct PipeRead {
    OwnedHandle pipe, finished;
    std::string bytes;
    int error = 0;
};

DWORD WINAPI run_pipe_read(void* argument) {
    const std::unique_ptr<std::shared_ptr<PipeRead>> owner(
        static_cast<std::shared_ptr<PipeRead>*>(argument));
    PipeRead& job = **owner;
    DWORD done = 0;
    const BOOL succeeded = ReadFile(windows::native(job.pipe.get()), job.bytes.data(),
                                    static_cast<DWORD>(job.bytes.size()), &done, nullptr);
    job.error = windows::error_of(succeeded != 0 || is_broken_pipe(GetLastError()) ||
                                  GetLastError() == ERROR_HANDLE_EOF);
    job.bytes.resize(done);
    SetEvent(windows::native(job.finished.get()));
    return 0;
}

int read_pipe(Handle handle, std::span<char> out, size_t& count) {
    const auto job = std::make_shared<PipeRead>();
    job->bytes.resize(std::min(out.size(), kChunkBytesMax));
    if (const int error = duplicate(handle, job->pipe)) return error;
    const HANDLE finished = CreateEventW(nullptr, TRUE, FALSE, nullptr);
    if (finished == nullptr) return windows::last_error();
    job->finished.reset(from_native(finished));
    auto* const given = new std::shared_ptr<PipeRead>(job);
    if (QueueUserWorkItem(run_pipe_read, given, WT_EXECUTELONGFUNCTION) == 0) {
        delete given;
        return ENOMEM;
    }
    while (WaitForSingleObject(finished, kInterruptCheckMs) == WAIT_TIMEOUT) {
        if (interrupted()) return EINTR;
    }
    // Ctrl-C also ends the writer, which must not look like the end of the input.
    if (interrupted()) return EINTR;
    count = job->bytes.copy(out.data(), out.size());
    return job->error;
}

// Reads a line, or a part of it. Ctrl-Z at its beginning is the end of the input.
int read_typed(HANDLE console, std::string& out) {
    constexpr wchar_t kControlZ = 0x1A;
    std::array<wchar_t, 4096> typed;
    DWORD size = 0;
    while (true) {
        SetLastError(ERROR_SUCCESS);
        const BOOL succeeded = ReadConsoleW(console, typed.data(),
                                            static_cast<DWORD>(typed.size() - 1), &size, nullptr);
        if (size != 0 || GetLastError() != ERROR_OPERATION_ABORTED) {
            if (succeeded == 0) return windows::last_error();
            break;
        }
        Sleep(kInterruptCheckMs);  // Ctrl-C: its handler runs on another thread
        if (interrupted()) return EINTR;
    }
    if (size == 0 || typed[0] == kControlZ) return 0;
    DWORD more = 0;
    if (IS_HIGH_SURROGATE(typed[size - 1])) ReadConsoleW(console, &typed[size], 1, &more, nullptr);
    out = windows::to_utf8({typed.data(), size + more});
    return 0;
}

int read_console(HANDLE console, std::span<char> out, size_t& count) {
    static std::string unread;  // a process has only one console
    const int error = unread.empty() ? read_typed(console, unread) : 0;
    count = unread.copy(out.data(), out.size());
    unread.erase(0, count);
    return error;
}

// The mode also belongs to the shell, so escape sequences are on only during the call.
int write_console(HANDLE console, DWORD mode, std::string_view bytes) {
    const std::wstring text = windows::to_utf16(bytes);
    SetConsoleMode(console, (mode | ENABLE_PROCESSED_OUTPUT | ENABLE_VIRTUAL_TERMINAL_PROCESSING) &
                                ~DWORD{DISABLE_NEWLINE_AUTO_RETURN});
    int error = 0;
    for (std::wstring_view rest = text; error == 0 && !rest.empty();) {
        auto size = static_cast<DWORD>(std::min<size_t>(rest.size(), 8192));
        if (size < rest.size() && IS_HIGH_SURROGATE(rest[size - 1])) ++size;
        DWORD done = 0;
        error = windows::error_of(WriteConsoleW(console, rest.data(), size, &done, nullptr));
        if (error == 0 && done == 0) error = EIO;
        rest.remove_prefix(std::min(done, size));
    }
    SetConsoleMode(console, mode);
    return error;
}

}  // namespace

Handle handle_of(Stream stream) {
    DWORD which = STD_ERROR_HANDLE;
    if (stream == Stream::input) which = STD_INPUT_HANDLE;
    if (stream == Stream::output) which = STD_OUTPUT_HANDLE;
    return from_native(GetStdHandle(which));
}

size_t terminal_columns(Stream stream) {
    CONSOLE_SCREEN_BUFFER_INFO screen;
    if (GetConsoleScreenBufferInfo(windows::native(handle_of(stream)), &screen) == 0) return 0;
    const int columns = screen.srWindow.Right - screen.srWindow.Left + 1;
    return columns > 1 ? static_cast<size_t>(columns) : kColumnsDefault;
}

int read_some(Handle handle, std::span<char> out, size_t& count) {
    count = 0;
    if (interrupted()) return EINTR;
    DWORD mode = 0;
    if (GetConsoleMode(windows::native(handle), &mode) == 0) return read_pipe(handle, out, count);
    return read_console(windows::native(handle), out, count);
}

int write_all(Handle handle, std::string_view bytes) {
    const HANDLE target = windows::native(handle);
    if (DWORD mode = 0; GetConsoleMode(target, &mode) != 0)
        return write_console(target, mode, bytes);
    while (!bytes.empty()) {
        const auto size = static_cast<DWORD>(std::min(bytes.size(), kChunkBytesMax));
        DWORD done = 0;
        if (WriteFile(target, bytes.data(), size, &done, nullptr) == 0) {
            if (is_broken_pipe(GetLastError()))
                TerminateProcess(GetCurrentProcess(), kExitOfBrokenPipe);
            return windows::last_error();
        }
        if (done == 0) return EIO;
        bytes.remove_prefix(done);
    }
    return 0;
}

}  // namespace grape::base::system::command
