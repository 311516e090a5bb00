// process.h and machine.h for all systems except Windows. fork_posix.cc has the rest.
#include <dlfcn.h>
#include <pthread.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>
#ifdef __GLIBC__
#include <link.h>
#include <malloc.h>
#endif
#if defined(__aarch64__) && defined(__linux__)
#include <sys/auxv.h>
#endif
#ifdef __APPLE__
#include <mach/mach.h>
#endif

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cerrno>
#include <charconv>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <ctime>

#include "core/base/system/descriptors_posix.h"
#include "core/base/system/machine.h"
#include "core/base/system/memory.h"
#include "core/base/system/process.h"

namespace grape::base::system {
namespace {

// std::chrono would use the time_t of the C++ library, which may have 32 bits.
static_assert(sizeof(time_t) == 8, "needs -D_TIME_BITS=64, otherwise the clock stops in 2038");

uint64_t read_us(clockid_t id) {
    timespec now{};
    clock_gettime(id, &now);
    return static_cast<uint64_t>(now.tv_sec) * 1'000'000 +
           static_cast<uint64_t>(now.tv_nsec) / 1000;
}

// glibc takes the program's thread-local data from the stack of each thread.
size_t stack_bytes() {
    static constinit std::atomic<size_t> known = 0;  // a forked child could inherit a lock
    if (known != 0) return known;
    size_t bytes = kStackBytes;
#ifdef __GLIBC__
    const auto add = [](dl_phdr_info* library, size_t, void* sum) {
        for (const auto& part : std::span(library->dlpi_phdr, library->dlpi_phnum)) {
            if (part.p_type == PT_TLS) *static_cast<size_t*>(sum) += part.p_memsz + part.p_align;
        }
        return 0;
    };
    ::dl_iterate_phdr(add, &bytes);
#endif
    return known = (bytes + page_bytes() - 1) / page_bytes() * page_bytes();
}

extern "C" void* grape_thread_main(void* argument) {
    const std::unique_ptr<ThreadStart> start(static_cast<ThreadStart*>(argument));
#if defined(__APPLE__)
    pthread_setname_np(start->name.c_str());
#elif defined(__linux__)
    pthread_setname_np(pthread_self(), start->name.c_str());
#endif
    start->body();
    return nullptr;
}

}  // namespace

// A new thread inherits the signal mask of its creator, so all signals are blocked meanwhile.
bool start_thread(std::unique_ptr<ThreadStart> start, uintptr_t& thread) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, stack_bytes());
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_t made{};
    ThreadStart* const given = start.release();
    const bool is_started = pthread_create(&made, &attributes, grape_thread_main, given) == 0;
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    pthread_attr_destroy(&attributes);
    if (!is_started) start.reset(given);
    thread = std::bit_cast<uintptr_t>(made);
    return is_started;
}

void join_thread(uintptr_t thread) {
    pthread_join(std::bit_cast<pthread_t>(thread), nullptr);
}

bool is_current_thread(uintptr_t thread) {
    return thread == current_thread_number();
}

uintptr_t current_thread_number() {
    return std::bit_cast<uintptr_t>(pthread_self());
}

void lower_thread_priority() {
#if defined(__APPLE__)
    pthread_set_qos_class_self_np(QOS_CLASS_UTILITY, 0);
#elif defined(__linux__)  // where each thread has its own value
    constexpr int kNiceness = 10;
    ::setpriority(PRIO_PROCESS, 0, std::max(kNiceness, ::getpriority(PRIO_PROCESS, 0)));
#endif
}

int local_time_lag_minutes() {
    constexpr int kUnknown = 12 * 60;
    constexpr time_t kMonthS = time_t{30} * 24 * 60 * 60;
    const time_t now = ::time(nullptr);
    long lag_s = LONG_MIN;
    for (int month = 0; month < 12; month += 3) {
        const time_t then = now + month * kMonthS;
        tm local = {};
        if (::localtime_r(&then, &local) == nullptr) return kUnknown;
        lag_s = std::max(lag_s, -local.tm_gmtoff);
    }
    return static_cast<int>(lag_s / 60);
}

std::string host_name() {
    std::array<char, 256> name = {};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

uint64_t wall_us() {
    return read_us(CLOCK_REALTIME);
}

uint64_t monotonic_us() {
    return read_us(CLOCK_MONOTONIC);
}

int fill_randomly(MutableBytes out) {
#if defined(__ANDROID__) || defined(__APPLE__)
    ::arc4random_buf(out.data(), out.size());  // iOS and Android 8 lack getentropy()
#else
    constexpr size_t kBytesMax = 256;  // for one call
    while (!out.empty()) {
        const size_t size = std::min(out.size(), kBytesMax);
        if (::getentropy(out.data(), size) != 0) return errno;
        out = out.subspan(size);
    }
#endif
    return 0;
}

// Returns the first that loads, or else the last. That a file exists is not enough: a Mac can also
// have the Homebrew of the other architecture.
const char* libcrypto_name() {
#if defined(__APPLE__)
    // Without a folder, dlopen() would search the working directory, but not that of Homebrew.
    static constexpr std::array kNames = {"/opt/local/lib/libcrypto.3.dylib",
                                          "/usr/local/opt/openssl@3/lib/libcrypto.3.dylib",
                                          "/opt/homebrew/opt/openssl@3/lib/libcrypto.3.dylib"};
#elif defined(__ANDROID__)
    // An app can contain only the second. Outside of apps, that is the system's BoringSSL.
    static constexpr std::array kNames = {"libcrypto.so.3", "libcrypto.so"};
#else
    static constexpr std::array kNames = {"libcrypto.so.3"};
#endif
    return *std::find_if(kNames.begin(), kNames.end() - 1, load_library);
}

void reserve_standard_streams() {
    occupy_closed_streams();
}

void* load_library(const char* path) {
    return ::dlopen(path, RTLD_NOW | RTLD_LOCAL);
}

void* find_function(void* library, const char* name) {
    return ::dlsym(library, name);
}

uint64_t descriptors_max() {
    rlimit files = {};
    return ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? files.rlim_cur : RLIM_INFINITY;
}

bool has_spare_descriptors(int opened) {
    return static_cast<uint64_t>(opened) < descriptors_max() / 2;
}

Machine usable_machine() {
    Machine machine;
    machine.cores = static_cast<uint32_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
    machine.memory_bytes = static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * page_bytes();
#ifdef __linux__
    cpu_set_t allowed;
    if (::sched_getaffinity(::getpid(), sizeof(allowed), &allowed) == 0)
        machine.cores = static_cast<uint32_t>(CPU_COUNT(&allowed));
    machine = limit_by_control_groups(machine);
#endif
    return machine;
}

std::optional<uint64_t> resident_bytes() {
#ifdef __APPLE__
    task_vm_info_data_t about = {};
    mach_msg_type_number_t size = TASK_VM_INFO_COUNT;
    if (task_info(mach_task_self(), TASK_VM_INFO, reinterpret_cast<task_info_t>(&about), &size) !=
        0)
        return std::nullopt;
    return about.phys_footprint;
#else
    const std::string text = read_small_file("/proc/self/statm");
    const char *at = text.data(), *const end = at + text.size();
    uint64_t pages[3] = {};  // all, resident, resident in files
    for (uint64_t& each : pages) {
        const auto [last, error] = std::from_chars(at, end, each);
        if (error != std::errc() || last == end) return std::nullopt;
        at = last + 1;
    }
    return (pages[1] - std::min(pages[1], pages[2])) * page_bytes();
#endif
}

#ifdef __aarch64__
bool has_arm_dot_product() {
#if defined(__ARM_FEATURE_DOTPROD)
    return true;
#elif defined(__linux__)
    constexpr unsigned long kDotProduct = 1u << 20;  // HWCAP_ASIMDDP
    return (::getauxval(AT_HWCAP) & kDotProduct) != 0;
#else
    return false;
#endif
}
#endif

void release_free_memory() noexcept {
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

}  // namespace grape::base::system
