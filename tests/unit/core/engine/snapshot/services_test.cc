#include "core/engine/snapshot/services.h"

#include <gtest/gtest.h>

#include "core/engine/maintenance/background.h"
#include "storage/key_format.h"
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::snapshot {
namespace {

// After a power failure, the deleted file may exist again. Without its record, the next open would
// report it as unknown.
TEST(Services, keeps_the_record_of_a_file_until_its_deletion_is_durable) {
    EngineParts parts;
    const auto has_record = [&parts](uint64_t file) {
        return parts.store->get(storage::file_key(file))->has_value();
    };
    const uint64_t file = *parts.services().next_file_number();
    ASSERT_TRUE(has_record(file));
    parts.services().files->note_removed(file);
    parts.blobs->fail_sync = true;
    ASSERT_TRUE(parts.services().next_file_number().ok());
    EXPECT_TRUE(has_record(file));

    parts.services().files->note_removed(file);
    parts.blobs->fail_sync = false;
    ASSERT_TRUE(parts.services().next_file_number().ok());
    EXPECT_FALSE(has_record(file));
}

TEST(Services, deletes_a_file_later_if_the_system_refuses_at_first) {
    for (const bool reopens : {false, true}) {
        EngineParts parts(log_sizes());
        ASSERT_TRUE(parts.run(pairs("points", 0, 20)).ok());
        const uint64_t log = parts.log->current_file();
        const uint64_t blob = *parts.services().next_file_number();
        ASSERT_TRUE((*parts.blobs->create(blob, storage::BlobKind::vectors, 1))->finish().ok());
        const auto is_left = [&parts](uint64_t file) {
            return std::ranges::count(*parts.blobs->list(), file) != 0 ||
                   std::ranges::count(*parts.log->list(), file) != 0;
        };
        const auto has_record = [&parts](uint64_t file) {
            EXPECT_TRUE(parts.services().next_file_number().ok());
            return parts.store->get(storage::file_key(file))->has_value();
        };

        parts.blobs->fail_remove = parts.log->fail_remove = true;
        parts.services().files->delete_when_unused(blob);
        ASSERT_TRUE(parts.flush().ok());
        if (reopens) {
            ASSERT_NO_FATAL_FAILURE(parts.reopen());
        }
        parts.services().retry_removals();
        for (const uint64_t file : {blob, log}) EXPECT_TRUE(is_left(file) && has_record(file));

        parts.blobs->fail_remove = parts.log->fail_remove = false;
        maintenance::Background background(parts.services(), *parts.commit_queue,
                                           *parts.garbage_collector);
        ASSERT_TRUE(background.start().ok());
        background.note_all();
        EXPECT_TRUE(test::wait_until([&] { return !is_left(blob) && !is_left(log); }));
        background.stop();
        for (const uint64_t file : {blob, log}) EXPECT_FALSE(has_record(file));
    }
}

}  // namespace
}  // namespace grape::engine::snapshot
