// process.h and machine.h for Windows.
#include "core/base/system/windows.h"
// These need windows.h first.
#include <bcrypt.h>
#include <process.h>
#include <psapi.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include "core/base/system/machine.h"
#include "core/base/system/process.h"

namespace grape::base::system {
namespace {

unsigned __stdcall run_thread(void* argument) {
    const std::unique_ptr<ThreadStart> start(static_cast<ThreadStart*>(argument));
    start->body();
    return 0;
}

// FreeLibrary() must not unload code that threads are running.
void keep_library_loaded() {
    HMODULE self = nullptr;
    GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN,
                       reinterpret_cast<LPCWSTR>(&run_thread), &self);
}

}  // namespace

int process_id() {
    return static_cast<int>(GetCurrentProcessId());
}

std::string host_name() {
    char name[MAX_COMPUTERNAME_LENGTH + 1] = {};
    DWORD size = sizeof name;
    return GetComputerNameA(name, &size) != 0 ? name : "";
}

// Windows has no fork(), and no handle of Grape can be inherited.
void keep_from_children(Handle) {}

void forget_handle(Handle) {}

bool start_thread(std::unique_ptr<ThreadStart> start, uintptr_t& thread) {
    keep_library_loaded();
    ThreadStart* const given = start.release();
    thread = _beginthreadex(nullptr, kStackBytes, run_thread, given,
                            STACK_SIZE_PARAM_IS_A_RESERVATION, nullptr);
    if (thread == 0) start.reset(given);
    return thread != 0;
}

void join_thread(uintptr_t thread) {
    WaitForSingleObject(std::bit_cast<HANDLE>(thread), INFINITE);
    CloseHandle(std::bit_cast<HANDLE>(thread));
}

bool is_current_thread(uintptr_t thread) {
    return GetThreadId(std::bit_cast<HANDLE>(thread)) == GetCurrentThreadId();
}

uintptr_t current_thread_number() {
    return GetCurrentThreadId();
}

uint64_t wall_us() {
    constexpr uint64_t kFrom1601To1970Us = 11'644'473'600'000'000;
    FILETIME now;
    GetSystemTimeAsFileTime(&now);
    return (uint64_t{now.dwHighDateTime} << 32 | now.dwLowDateTime) / 10 - kFrom1601To1970Us;
}

uint64_t monotonic_us() {
    LARGE_INTEGER now, per_second;
    QueryPerformanceCounter(&now);
    QueryPerformanceFrequency(&per_second);
    const LONGLONG ticks = now.QuadPart, rate = per_second.QuadPart;
    return static_cast<uint64_t>(ticks / rate * 1'000'000 + ticks % rate * 1'000'000 / rate);
}

int fill_randomly(MutableBytes out) {
    const NTSTATUS status = BCryptGenRandom(nullptr, out.data(), static_cast<ULONG>(out.size()),
                                            BCRYPT_USE_SYSTEM_PREFERRED_RNG);
    return status >= 0 ? 0 : EIO;
}

const char* libcrypto_name() {
    return "libcrypto-3-x64.dll";
}

void reserve_standard_streams() {}

// Neither the working directory nor PATH is searched, because others may be able to write there.
void* load_library(const char* path) {
    if (path == nullptr) return GetModuleHandleW(nullptr);
    return LoadLibraryExW(windows::to_utf16(path).c_str(), nullptr,
                          LOAD_LIBRARY_SEARCH_DEFAULT_DIRS);
}

void* find_function(void* library, const char* name) {
    return reinterpret_cast<void*>(GetProcAddress(static_cast<HMODULE>(library), name));
}

Machine usable_machine() {
    DWORD_PTR allowed = 0, all = 0;
    GetProcessAffinityMask(GetCurrentProcess(), &allowed, &all);
    // The masks cover at most 64 cores.
    const uint32_t cores = allowed != all ? static_cast<uint32_t>(std::popcount(allowed))
                                          : GetActiveProcessorCount(ALL_PROCESSOR_GROUPS);
    MEMORYSTATUSEX memory = {};
    memory.dwLength = sizeof(memory);
    GlobalMemoryStatusEx(&memory);
    return {std::max(1u, cores), memory.ullTotalPhys};
}

std::optional<uint64_t> resident_bytes() {
    PROCESS_MEMORY_COUNTERS used = {};
    if (K32GetProcessMemoryInfo(GetCurrentProcess(), &used, sizeof(used)) == 0) return std::nullopt;
    return std::min(used.WorkingSetSize, used.PagefileUsage);
}

uint64_t descriptors_max() {
    return UINT64_MAX;
}

bool has_spare_descriptors(int) {
    return true;
}

void lower_thread_priority() {
    SetThreadPriority(GetCurrentThread(), THREAD_PRIORITY_BELOW_NORMAL);
}

int local_time_lag_minutes() {
    TIME_ZONE_INFORMATION zone = {};
    if (GetTimeZoneInformation(&zone) == TIME_ZONE_ID_INVALID) return 12 * 60;
    return static_cast<int>(zone.Bias + (zone.DaylightBias > 0 ? zone.DaylightBias : 0));
}

void release_free_memory() noexcept {}

}  // namespace grape::base::system
