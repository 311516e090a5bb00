#include "core/engine/snapshot/services.h"

#include <gtest/gtest.h>

#include "storage/key_format.h"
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
    EngineParts parts(log_sizes());
    Services& services = parts.services();
    ASSERT_TRUE(parts.run(pairs("points", 0, 20)).ok());
    const uint64_t log = services.log->current_file();
    const uint64_t blob = *services.next_file_number();
    ASSERT_TRUE((*services.blobs->create(blob, storage::BlobKind::vectors, 1))->finish().ok());
    const auto is_left = [&services](uint64_t file) {
        return std::ranges::count(*services.blobs->list(), file) != 0 ||
               std::ranges::count(*services.log->list(), file) != 0;
    };

    parts.blobs->fail_remove = parts.log->fail_remove = true;
    services.files->delete_when_unused(blob);
    ASSERT_TRUE(parts.flush().ok());
    services.retry_removals();
    EXPECT_TRUE(is_left(blob) && is_left(log));

    parts.blobs->fail_remove = parts.log->fail_remove = false;
    ASSERT_TRUE(services.next_file_number().ok());
    for (const uint64_t file : {blob, log}) {
        EXPECT_FALSE(is_left(file));
        EXPECT_FALSE(parts.store->get(storage::file_key(file))->has_value());
    }
}

}  // namespace
}  // namespace grape::engine::snapshot
