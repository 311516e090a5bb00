// Runs with GRAPE_STRICT_FILES=1. Linux itself would allow all that is refused here.
#include "core/base/system/strict_files.h"

#include <gtest/gtest.h>

#include "core/base/file.h"
#include "tests/support/temporary_directory.h"

namespace grape::base::system {
namespace {

class StrictFiles : public testing::Test {
  protected:
    void SetUp() override { ASSERT_TRUE(strict::is_on()); }
    Path path(const char* name) const { return directory_.file(name); }
    File create(const char* name) const {
        Result<File> file = File::open(path(name), File::Mode::create, nullptr);
        EXPECT_TRUE(file.ok() && file->write_at(0, as_bytes(std::string_view("12345678"))).ok());
        return std::move(file).value();
    }

  private:
    const test::TemporaryDirectory directory_;
};

TEST_F(StrictFiles, an_open_file_is_neither_deleted_nor_replaced) {
    File open_file = create("a"), moved = create("b");
    EXPECT_FALSE(base::remove_file(path("a"), nullptr).ok());
    EXPECT_FALSE(replace_file(path("b"), path("a")).ok());
    EXPECT_TRUE(exists(path("a")) && exists(path("b")));
    open_file.close();
    EXPECT_TRUE(replace_file(path("b"), path("a")).ok());
    moved.close();
    EXPECT_TRUE(base::remove_file(path("a"), nullptr).ok());
}

TEST_F(StrictFiles, a_mapped_file_is_neither_deleted_nor_truncated) {
    File file = create("a");
    const int mapping = 0;
    strict::note_mapped(file.descriptor(), &mapping);
    EXPECT_FALSE(file.truncate(1).ok());
    file.close();
    EXPECT_FALSE(base::remove_file(path("a"), nullptr).ok());
    strict::note_unmapped(&mapping);
    EXPECT_TRUE(base::remove_file(path("a"), nullptr).ok());
}

TEST_F(StrictFiles, a_directory_with_an_open_file_stays) {
    ASSERT_TRUE(base::make_directory(path("d"), nullptr).ok());
    ASSERT_TRUE(base::make_directory(path("d/e"), nullptr).ok());
    File file = create("d/e/a");
    EXPECT_FALSE(rename_directory(path("d"), path("f")).ok());
    base::remove_tree(path("d"));
    EXPECT_TRUE(exists(path("d/e/a")));
    file.close();
    EXPECT_TRUE(rename_directory(path("d"), path("f")).ok());
    base::remove_tree(path("f"));
    EXPECT_FALSE(exists(path("f")));
}

TEST_F(StrictFiles, locked_bytes_are_not_for_other_handles) {
    File holder = create("a");
    File other = File::open(path("a"), File::Mode::change, nullptr).value();
    uint8_t bytes[2] = {};
    ASSERT_EQ(holder.lock(Lock::exclusive, {2, 2}), 0);
    EXPECT_TRUE(holder.read_at(2, bytes).ok());
    EXPECT_TRUE(other.read_at(0, bytes).ok() && other.read_at(4, bytes).ok());
    EXPECT_FALSE(other.read_at(1, bytes).ok());
    ASSERT_EQ(holder.lock(Lock::none, {2, 2}), 0);
    ASSERT_EQ(holder.lock(Lock::shared, {2, 2}), 0);
    EXPECT_TRUE(other.read_at(1, bytes).ok());
    EXPECT_FALSE(holder.write_at(3, Bytes(bytes)).ok());
}

}  // namespace
}  // namespace grape::base::system
