// interrupts.h for Windows, which starts a thread for each signal.
#include <atomic>

#include "core/base/system/command/interrupts.h"
#include "core/base/system/windows.h"

namespace grape::base::system::command {
namespace {

std::atomic<ULONGLONG> first_signal_ms{0};  // 0: there was none

BOOL WINAPI handle_signal(DWORD kind) {
    if (kind != CTRL_C_EVENT && kind != CTRL_BREAK_EVENT) return FALSE;
    const ULONGLONG now_ms = GetTickCount64();
    ULONGLONG first_ms = 0;
    if (!first_signal_ms.compare_exchange_strong(first_ms, now_ms) &&
        now_ms >= first_ms + ULONGLONG{kSameSignal.count()}) {
        // With this code, a shell knows that Ctrl-C ended the program.
        TerminateProcess(GetCurrentProcess(), CONTROL_C_EXIT);
    }
    return TRUE;
}

}  // namespace

class Interrupts::Watcher {
  public:
    Watcher() {
        first_signal_ms = 0;
        SetConsoleCtrlHandler(handle_signal, TRUE);
    }
    ~Watcher() { SetConsoleCtrlHandler(handle_signal, FALSE); }
};

Interrupts::Interrupts() : watcher_(std::make_unique<Watcher>()) {}

Interrupts::~Interrupts() = default;

bool interrupted() {
    return first_signal_ms != 0;
}

}  // namespace grape::base::system::command
