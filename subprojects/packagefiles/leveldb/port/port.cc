#include "port.h"

#include <leveldb/env.h>

namespace leveldb::port {
namespace {

std::atomic<MutexEntry*> first_entry{nullptr};

MutexEntry* add_to_list(Mutex* mutex) {
    for (MutexEntry* entry = first_entry; entry != nullptr; entry = entry->next) {
        Mutex* none = nullptr;
        if (entry->mutex.compare_exchange_strong(none, mutex)) return entry;
    }
    auto* const entry = new MutexEntry;
    entry->mutex = mutex;
    do {
        entry->next = first_entry;
    } while (!first_entry.compare_exchange_weak(entry->next, entry));
    return entry;
}

}  // namespace

Mutex::Mutex() : entry_(add_to_list(this)) {}

void Mutex::release_held() {
    const std::thread::id self = std::this_thread::get_id();
    for (MutexEntry* entry = first_entry; entry != nullptr; entry = entry->next) {
        if (entry->owner.load(std::memory_order_relaxed) == self) entry->mutex.load()->Unlock();
    }
}

}  // namespace leveldb::port

// This build has no Env of its own. Only the constructor of Options asks for one, and Grape sets
// Options::env.
leveldb::Env* leveldb::Env::Default() {
    return nullptr;
}
