// The functions of process.h that concern fork().
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/eventfd.h>
#endif

#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>

#include "core/base/system/process.h"

namespace grape::base::system {
namespace {

// One bit for each descriptor. Linux allows no more by default (fs.nr_open); larger ones are
// inherited. The system provides memory only for the words that are used.
constexpr size_t kDescriptors = 1u << 20;
constexpr size_t kWordBits = 32;
constinit std::atomic<uint32_t> words[kDescriptors / kWordBits] = {};
constinit std::atomic<size_t> words_used = 0;
constinit std::atomic<int> known_process = 0;  // 0: not known yet

// Runs in the child before fork() returns, so it may only call async-signal-safe functions.
void replace_descriptors() {
#ifdef __linux__
    const int unused = ::eventfd(0, EFD_CLOEXEC);  // /dev may be missing
#else
    const int unused = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
#endif
    for (size_t i = 0; i < words_used; ++i) {
        for (uint32_t bits = words[i].exchange(0); bits != 0; bits &= bits - 1) {
            const int descriptor = static_cast<int>(i * kWordBits) + std::countr_zero(bits);
            if (unused < 0 || ::dup2(unused, descriptor) < 0) ::close(descriptor);
            ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
        }
    }
    if (unused >= 0) ::close(unused);
}

void forget_process() {
    known_process = 0;
}

}  // namespace

int process_id() {
    if (const int known = known_process.load(std::memory_order_relaxed); known != 0) return known;
    // Without a lock, which a forked child could inherit. Registering twice is harmless.
    static constinit std::atomic<bool> registered = false;
    if (!registered) registered = ::pthread_atfork(nullptr, nullptr, forget_process) == 0;
    const int process = ::getpid();
    if (registered) known_process = process;
    return process;
}

void keep_from_children(int descriptor) {
    static const int registered = ::pthread_atfork(nullptr, nullptr, replace_descriptors);
    const auto number = static_cast<size_t>(descriptor);
    if (registered != 0 || number >= kDescriptors) return;
    const size_t word = number / kWordBits;
    size_t used = words_used;
    while (used <= word && !words_used.compare_exchange_weak(used, word + 1)) {
    }
    words[word].fetch_or(uint32_t{1} << number % kWordBits);
}

void forget_handle(int descriptor) {
    const auto number = static_cast<size_t>(descriptor);
    if (number >= kDescriptors) return;
    words[number / kWordBits].fetch_and(~(uint32_t{1} << number % kWordBits));
}

}  // namespace grape::base::system
