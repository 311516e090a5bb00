#include "net/cluster/host/meter.h"

#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <charconv>
#include <ctime>

#include "core/base/file.h"
#include "core/base/split.h"
#include "core/base/system/machine.h"

namespace grape::net::cluster::host {

namespace {

constexpr uint64_t kShortForMs = 10'000, kSpareMemoryBytes = 64u << 20;
// A payload is in memory, in a log and in a table at the same time, next to those of other writes.
constexpr uint64_t kRoomDivisor = 4, kRoomBytesMin = 16u << 20;

std::atomic<bool>& has_failed_allocation() {
    static std::atomic<bool> flag = false;
    return flag;
}

// Returns how much the process may still allocate before it reaches a limit of `ulimit`.
uint64_t bytes_below_limits() {
    const std::string text = base::system::read_small_file("/proc/self/statm");
    std::array<uint64_t, 6> pages = {};
    std::string_view rest = text;
    for (uint64_t& each : pages) {
        const std::string_view word = base::take_until(' ', rest);
        std::from_chars(word.data(), word.data() + word.size(), each);
    }
    uint64_t left = UINT64_MAX;
    for (const auto& [kind, used] :
         {std::pair{RLIMIT_AS, pages[0]}, std::pair{RLIMIT_DATA, pages[5]}}) {
        rlimit limit = {RLIM_INFINITY, RLIM_INFINITY};
        ::getrlimit(kind, &limit);
        const uint64_t bytes = used * static_cast<uint64_t>(::getpagesize());
        left = std::min(left, limit.rlim_cur - std::min<uint64_t>(limit.rlim_cur, bytes));
    }
    return left;
}

uint64_t free_memory_bytes() {
    const uint64_t all = base::system::usable_machine().memory_bytes;
    return std::min(all - std::min(base::system::resident_bytes().value_or(0), all),
                    bytes_below_limits());
}

}  // namespace

uint64_t room_bytes_in(const base::Path& directory) {
    const base::Result<uint64_t> disk_bytes = base::free_disk_bytes(directory);
    const uint64_t bytes =
        std::min(free_memory_bytes(), disk_bytes.ok() ? *disk_bytes : UINT64_MAX);
    return std::max(kRoomBytesMin, bytes / kRoomDivisor);
}

void note_failed_allocation() noexcept {
    has_failed_allocation() = true;
}

Usage Meter::measure(const base::Path& directory, uint64_t now_ms) {
    const base::system::Machine machine = base::system::usable_machine();
    timespec cpu = {};
    ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu);
    const auto cpu_us = static_cast<uint64_t>(cpu.tv_sec * 1'000'000 + cpu.tv_nsec / 1000);
    Usage out;
    out.cpu_percent = (cpu_us - last_cpu_us_) /
                      (uint64_t{10} * machine.cores * std::max<uint64_t>(now_ms - last_ms_, 1));
    last_cpu_us_ = cpu_us;
    last_ms_ = now_ms;
    const uint64_t used =
        std::min(base::system::resident_bytes().value_or(0), machine.memory_bytes);
    out.memory_percent = 100 * used / std::max<uint64_t>(machine.memory_bytes, 1);
    out.room_bytes = room_bytes_in(directory);
    if (has_failed_allocation().exchange(false) || free_memory_bytes() < kSpareMemoryBytes)
        short_until_ms_ = now_ms + kShortForMs;
    out.is_short = now_ms < short_until_ms_;
    return out;
}

}  // namespace grape::net::cluster::host
