// Handles Ctrl-C, and SIGTERM or Ctrl-Break: the first signal asks the program to stop in an
// orderly way, a later one ends it at once.
#pragma once

#include <chrono>
#include <memory>

namespace grape::base::system::command {

// Signals this soon after the first one do not count as a second request: `timeout` sends two, one
// to the program and one to its process group.
inline constexpr std::chrono::milliseconds kSameSignal{500};
// Signals do not end a wait, so code that waits calls interrupted() at this interval.
inline constexpr int kInterruptCheckMs = 100;

// Catches the signals while it exists. Create only one at a time, and create and destroy it on the
// main thread. A separate thread gets the signals, because a signal handler would interrupt the
// main thread at an arbitrary point. All other threads must block them, as the library's threads
// do.
class Interrupts {
  public:
    Interrupts();
    ~Interrupts();

    Interrupts(const Interrupts&) = delete;
    Interrupts& operator=(const Interrupts&) = delete;

  private:
    class Watcher;
    std::unique_ptr<Watcher> watcher_;
};

// Returns whether a signal was caught. Thread-safe.
bool interrupted();

}  // namespace grape::base::system::command
