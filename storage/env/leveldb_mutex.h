// LevelDB is compiled without exceptions, so it does not unlock its mutex when std::bad_alloc
// passes through it. Other threads would then wait forever. Grape therefore keeps track of the
// mutex, in its port of LevelDB (subprojects/packagefiles/leveldb/port/). With another build of
// LevelDB, the mutex stays locked.
//
// Thread-safe.
#pragma once

namespace grape::storage::env {

// Unlocks LevelDB's mutex if the calling thread holds it. Call this only after catching an
// exception from LevelDB.
void release_leveldb_mutex();

}  // namespace grape::storage::env
