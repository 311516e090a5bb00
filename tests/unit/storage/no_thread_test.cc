// Tests the store when the system refuses to create threads: the writer compacts on its own thread
// until a background thread can be created.
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>

#include <atomic>

#include "storage/stores/leveldb_store.h"
#include "tests/unit/storage/store_fixture.h"

namespace {
std::atomic<int> threads_left{1000};
}  // namespace

// Replaces the system's function; fails when `threads_left` is used up.
extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              void* (*body)(void*), void* argument) {
    using Create = int (*)(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*);
    static const auto create = reinterpret_cast<Create>(dlsym(RTLD_NEXT, "pthread_create"));
    if (threads_left.fetch_sub(1) <= 0) return EAGAIN;
    return create(thread, attributes, body, argument);
}

namespace grape::storage {
namespace {

TEST(StoreWithoutThread, compacts_on_the_writers_thread) {
    const Workload workload{.keys_per_batch = 4, .value_bytes = 1500};
    for (const int refused : {1, 1'000'000}) {
        SCOPED_TRACE(refused);
        const TemporaryDirectory directory;
        stores::StoreOptions options = options_for(directory.file("store"));
        options.write_buffer_bytes = 64u << 10;
        threads_left = 0;
        Result<stores::OpenedStore> opened = stores::open_leveldb_store(options);
        ASSERT_TRUE(opened.ok()) << opened.status().to_string();
        for (int i = 1; i <= 100; ++i) {
            const Status written = opened->store->write(workload.batch(i), Sync::no);
            ASSERT_TRUE(written.ok()) << i << ": " << written.to_string();
            if (threads_left <= -refused) threads_left = 1000;
        }
        ASSERT_TRUE(opened->store->settle().ok());
        EXPECT_EQ(workload.check(*opened->store).value(), 100);
        opened->store.reset();
        threads_left = 1000;
    }
}

}  // namespace
}  // namespace grape::storage
