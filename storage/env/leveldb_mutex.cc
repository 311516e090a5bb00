#include "storage/env/leveldb_mutex.h"

#ifdef GRAPE_LEVELDB_PORT
#include <port/port.h>
#endif

void grape::storage::env::release_leveldb_mutex() {
#ifdef GRAPE_LEVELDB_PORT
    leveldb::port::Mutex::release_held();
#endif
}
