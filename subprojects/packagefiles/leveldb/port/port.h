// Grape's implementation of LevelDB's porting interface, which port/port_example.h in LevelDB
// describes. Its mutex records which thread holds it; storage/env/leveldb_mutex.h explains why.
//
// Thread-safe.
#pragma once

#include <snappy.h>

#include <atomic>
#include <cassert>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <mutex>
#include <string>
#include <thread>

// For functions that lock or unlock a std::mutex for their caller. LLVM's library annotates that
// class, so clang would report them.
#ifdef __clang__
#define GRAPE_PASSES_LOCK __attribute__((no_thread_safety_analysis))
#else
#define GRAPE_PASSES_LOCK
#endif

namespace leveldb::port {

class Mutex;

// An entry in the list of all mutexes. Entries are used again but never freed, so the list needs no
// lock, which a forked child could inherit in the locked state.
struct MutexEntry {
    std::atomic<Mutex*> mutex{nullptr};  // null if the entry is free
    // A thread only compares this with its own id, so relaxed accesses are enough.
    std::atomic<std::thread::id> owner{std::thread::id()};
    MutexEntry* next = nullptr;
};

class Mutex {
  public:
    Mutex();
    ~Mutex() { entry_->mutex = nullptr; }
    Mutex(const Mutex&) = delete;
    Mutex& operator=(const Mutex&) = delete;

    void Lock() GRAPE_PASSES_LOCK {
        mutex_.lock();
        set_owner(std::this_thread::get_id());
    }
    void Unlock() GRAPE_PASSES_LOCK {
        set_owner({});
        mutex_.unlock();
    }
    void AssertHeld() {}

    // Unlocks every mutex that the calling thread holds. Allocates nothing.
    static void release_held();

  private:
    friend class CondVar;
    void set_owner(std::thread::id owner) { entry_->owner.store(owner, std::memory_order_relaxed); }

    std::mutex mutex_;
    MutexEntry* const entry_;
};

class CondVar {
  public:
    explicit CondVar(Mutex* mutex) : mutex_(*mutex) {}

    void Wait() {
        mutex_.set_owner({});
        std::unique_lock<std::mutex> held(mutex_.mutex_, std::adopt_lock);
        condition_.wait(held);
        static_cast<void>(held.release());
        mutex_.set_owner(std::this_thread::get_id());
    }
    void Signal() { condition_.notify_one(); }
    void SignalAll() { condition_.notify_all(); }

  private:
    Mutex& mutex_;
    std::condition_variable condition_;
};

inline bool Snappy_Compress(const char* plain, size_t size, std::string* packed) {
    packed->resize(snappy::MaxCompressedLength(size));
    size_t packed_size = 0;
    snappy::RawCompress(plain, size, packed->data(), &packed_size);
    packed->resize(packed_size);
    return true;
}

inline bool Snappy_GetUncompressedLength(const char* packed, size_t size, size_t* plain_size) {
    return snappy::GetUncompressedLength(packed, size, plain_size);
}

inline bool Snappy_Uncompress(const char* packed, size_t size, char* plain) {
    return snappy::RawUncompress(packed, size, plain);
}

// 0 makes LevelDB use its own code.
inline uint32_t AcceleratedCRC32C(uint32_t, const char*, size_t) {
    return 0;
}

}  // namespace leveldb::port
