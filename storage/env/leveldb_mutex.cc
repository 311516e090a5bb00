#include "storage/env/leveldb_mutex.h"

#include <pthread.h>

#include <optional>

namespace {

// Returns the pthread key that stores the mutex held by this thread. There is at most one: each
// store has one mutex, and the caches are Grape's own (storage/stores/leveldb_cache.cc).
//
// This is not `thread_local`, because glibc may allocate such a variable at its first use, and ends
// the process if that fails.
std::optional<pthread_key_t> held_mutex_key() {
    static const std::optional<pthread_key_t> key = [] {
        pthread_key_t made{};
        return ::pthread_key_create(&made, nullptr) == 0 ? std::optional(made) : std::nullopt;
    }();
    return key;
}

void set_held_mutex(pthread_mutex_t* mutex) {
    if (const auto key = held_mutex_key()) ::pthread_setspecific(*key, mutex);
}

}  // namespace

extern "C" int lock_leveldb_mutex(pthread_mutex_t* mutex) {
    const int error = ::pthread_mutex_lock(mutex);
    if (error == 0) set_held_mutex(mutex);
    return error;
}

extern "C" int unlock_leveldb_mutex(pthread_mutex_t* mutex) {
    set_held_mutex(nullptr);
    return ::pthread_mutex_unlock(mutex);
}

void grape::storage::env::release_leveldb_mutex() {
    const auto key = held_mutex_key();
    void* held = key ? ::pthread_getspecific(*key) : nullptr;
    if (held != nullptr) unlock_leveldb_mutex(static_cast<pthread_mutex_t*>(held));
}
