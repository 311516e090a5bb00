// The process and its threads, clocks, random bytes, and libraries that are loaded at run time.
// Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/base/system/files.h"

namespace grape::base::system {

// Needs no system call after the first use in a process.
int process_id();
// Empty if the system does not tell.
std::string host_name();

// For handles that a forked child must not share with its parent, such as locks and connections:
// otherwise they stay in use until the child ends, even if the parent is killed. In a forked child,
// each is replaced by one without any effect, so that inherited objects may still close it.
void keep_from_children(Handle handle);
// Call it before the handle is closed, because another file may get its number.
void forget_handle(Handle handle);

#ifdef __EMSCRIPTEN__
inline constexpr bool kHasThreads = false;
#else
inline constexpr bool kHasThreads = true;
#endif
// Does one unit of a thread's work without waiting, and returns the time until the next one is due.
using Step = std::function<std::chrono::milliseconds()>;
struct ThreadStart {
    std::string name;
    std::function<void()> body;
    // Without threads, the program calls this between its calls of the library, until the thread is
    // joined. A thread without a step cannot be started there.
    Step step = {};
};
inline constexpr size_t kStackBytes = 1u << 20;
// The thread blocks all signals. Returns false if it cannot be started.
bool start_thread(std::unique_ptr<ThreadStart> start, uintptr_t& thread);
void join_thread(uintptr_t thread);
bool is_current_thread(uintptr_t thread);
// Lets other threads go before the calling one, if the system allows it.
void lower_thread_priority();
// Differs for all running threads. The low bits may be the same.
uintptr_t current_thread_number();

// For core/base/clock.h.
uint64_t wall_us();
uint64_t monotonic_us();
// The most by which local time is behind UTC in any season. It is negative east of Greenwich.
int local_time_lag_minutes();

// Fills `out` with bytes that are suitable for keys. Returns 0 or an errno value.
int fill_randomly(MutableBytes out);

// Call it before another library opens files: they must not get the numbers of standard streams
// that the program has closed, because it may still print messages.
void reserve_standard_streams();

// The file name of OpenSSL 3's libcrypto on this system.
const char* libcrypto_name();
// These return null if they fail. A library is never unloaded. A null `path` means the program.
void* load_library(const char* path);
void* find_function(void* library, const char* name);

}  // namespace grape::base::system
