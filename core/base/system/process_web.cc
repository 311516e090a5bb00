// process.h and machine.h for WebAssembly, where there is one process with one thread. The program
// calls grape_web_step() in place of the library's threads.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <list>

#include "core/base/system/machine.h"
#include "core/base/system/process.h"

namespace grape::base::system {
namespace {

constexpr uint64_t kMemoryBytes = uint64_t{2} << 30;  // Emscripten's limit for growing memory

// A list, because a step may start another thread.
std::list<Step>& steps() {
    static std::list<Step> all;
    return all;
}

uint64_t read_us(clockid_t id) {
    timespec now{};
    clock_gettime(id, &now);
    return static_cast<uint64_t>(now.tv_sec) * 1'000'000 +
           static_cast<uint64_t>(now.tv_nsec) / 1000;
}

}  // namespace

// Runs one step of each thread, and returns the milliseconds until it should be called again. It is
// also due soon after each call of the library, but must not be called from a callback.
extern "C" double grape_web_step() noexcept {
    auto next = std::chrono::milliseconds::max();
    for (const Step& step : steps()) next = std::min(next, step());
    return static_cast<double>(next.count());
}

int process_id() {
    return 1;
}

std::string host_name() {
    return {};
}

void keep_from_children(Handle) {}

void forget_handle(Handle) {}

bool start_thread(std::unique_ptr<ThreadStart> start, uintptr_t& thread) {
    if (!start->step) return false;
    thread = reinterpret_cast<uintptr_t>(&steps().emplace_back(std::move(start->step)));
    return true;
}

void join_thread(uintptr_t thread) {
    steps().remove_if(
        [thread](const Step& step) { return reinterpret_cast<uintptr_t>(&step) == thread; });
}

bool is_current_thread(uintptr_t) {
    return false;
}

uintptr_t current_thread_number() {
    return 1;
}

uint64_t wall_us() {
    return read_us(CLOCK_REALTIME);
}

uint64_t monotonic_us() {
    return read_us(CLOCK_MONOTONIC);
}

int fill_randomly(MutableBytes out) {
    constexpr size_t kBytesMax = 256;  // for one call
    while (!out.empty()) {
        const size_t size = std::min(out.size(), kBytesMax);
        if (::getentropy(out.data(), size) != 0) return errno;
        out = out.subspan(size);
    }
    return 0;
}

const char* libcrypto_name() {
    return "libcrypto";
}

void reserve_standard_streams() {}

void* load_library(const char*) {
    return nullptr;
}

void* find_function(void*, const char*) {
    return nullptr;
}

Machine usable_machine() {
    return {1, kMemoryBytes};
}

// The memory of a module never shrinks, so its size would only tell the peak.
std::optional<uint64_t> resident_bytes() {
    return std::nullopt;
}

uint64_t descriptors_max() {
    return UINT64_MAX;
}

bool has_spare_descriptors(int) {
    return true;
}

void lower_thread_priority() {}

// The zone of the browser is not known here, so this is the latest zone on Earth.
int local_time_lag_minutes() {
    return 12 * 60;
}

void release_free_memory() noexcept {}

}  // namespace grape::base::system
