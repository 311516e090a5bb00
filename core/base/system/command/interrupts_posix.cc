// interrupts.h for POSIX systems.
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <thread>

#include "core/base/system/command/interrupts.h"

namespace grape::base::system::command {
namespace {

std::atomic<bool> caught{false};

// Ends the program with the signal's default action, so that the parent process sees that the
// signal ended it. The kernel ignores such a signal for the first process of a container; _exit()
// ends that one.
[[noreturn]] void end_program(int number) {
    sigset_t only;
    sigemptyset(&only);
    sigaddset(&only, number);
    ::signal(number, SIG_DFL);
    pthread_sigmask(SIG_UNBLOCK, &only, nullptr);
    ::raise(number);
    ::_exit(128 + number);
}

}  // namespace

class Interrupts::Watcher {
  public:
    Watcher() {
        caught = false;
        sigemptyset(&signals_);
        sigaddset(&signals_, SIGINT);
        sigaddset(&signals_, SIGTERM);
        pthread_sigmask(SIG_BLOCK, &signals_, &before_);
        thread_ = std::thread([this] { watch(); });
    }

    ~Watcher() {
        ending_ = true;
        // NOLINTNEXTLINE(bugprone-bad-signal-to-kill-thread): the thread waits for it
        pthread_kill(thread_.native_handle(), SIGTERM);
        thread_.join();
        pthread_sigmask(SIG_SETMASK, &before_, nullptr);
    }

  private:
    void watch() const {
        std::chrono::steady_clock::time_point first;
        for (int number = 0; sigwait(&signals_, &number) == 0 && !ending_;) {
            const auto now = std::chrono::steady_clock::now();
            if (!caught.exchange(true)) {
                first = now;
            } else if (now - first >= kSameSignal) {
                end_program(number);
            }
        }
    }

    sigset_t signals_, before_;
    std::atomic<bool> ending_{false};
    std::thread thread_;
};

Interrupts::Interrupts() : watcher_(std::make_unique<Watcher>()) {}

Interrupts::~Interrupts() = default;

bool interrupted() {
    return caught;
}

}  // namespace grape::base::system::command
