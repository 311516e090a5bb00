// LevelDB is compiled without exceptions, so it does not unlock its mutex when std::bad_alloc
// passes through it. Other threads would then wait forever. Grape therefore keeps track of the
// mutex: storage/meson.build redirects LevelDB's calls of pthread_mutex_lock() and
// pthread_mutex_unlock() to leveldb_mutex.cc.
//
// Thread-safe.
#pragma once

namespace grape::storage::env {

// Unlocks LevelDB's mutex if the calling thread holds it. Call this only after catching an
// exception from LevelDB.
void release_leveldb_mutex();

}  // namespace grape::storage::env
