// FailingMemory makes memory allocations fail on request. A program linked with failing_memory.cc
// gets an operator new that supports this; LevelDB uses it too.
//
// Thread-safe: each thread has its own state.
#pragma once

#include <cstdint>

namespace grape::test {

class FailingMemory {
  public:
    static constexpr uint64_t kNever = UINT64_MAX;

    // While this object exists, every allocation of the calling thread fails.
    class Starved {
      public:
        Starved() { starve(true); }
        ~Starved() { starve(false); }
        Starved(const Starved&) = delete;
        Starved& operator=(const Starved&) = delete;
    };
    static void starve(bool starved);

    // Makes the n-th allocation of the calling thread from now on fail; 1 is the next one.
    static void fail_at(uint64_t n);
    // Cancels fail_at(). Returns whether the allocation was reached and failed.
    static bool stop();
};

}  // namespace grape::test
