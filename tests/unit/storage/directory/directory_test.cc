#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "storage/directory/directory.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage::directory {
namespace {

uint64_t id_of(const std::string& directory) {
    const Result<Identity> identity = read_identity(directory);
    return identity.ok() ? identity->database_id : 0;
}

TEST(PrepareDirectory, makes_a_database_once) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    EXPECT_EQ(prepare_directory(path, false).code(), Code::not_found);
    EXPECT_FALSE(std::filesystem::exists(path));
    const Status made = prepare_directory(path, true);
    ASSERT_TRUE(made.ok()) << made.to_string();
    const uint64_t id = id_of(path);
    EXPECT_NE(id, 0u);
    for (const bool create : {true, false}) {
        EXPECT_TRUE(prepare_directory(path, create).ok());
        EXPECT_EQ(id_of(path), id);
    }
    EXPECT_EQ(std::filesystem::file_size(path + "/GRAPE"), 64u);
    EXPECT_TRUE(std::filesystem::is_directory(path + "/store"));
    EXPECT_TRUE(std::filesystem::is_directory(path + "/files"));
    EXPECT_TRUE(files_with(path, "tmp").empty());
}

TEST(PrepareDirectory, gives_each_database_its_own_id) {
    TemporaryDirectory directory;
    for (const char* name : {"a", "b"}) {
        ASSERT_TRUE(prepare_directory(directory.file(name), true).ok());
    }
    EXPECT_NE(id_of(directory.file("a")), id_of(directory.file("b")));
}

TEST(PrepareDirectory, remembers_that_there_is_a_store) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    ASSERT_TRUE(prepare_directory(path, true).ok());
    EXPECT_FALSE(read_identity(path)->has_store);
    const uint64_t id = id_of(path);
    ASSERT_TRUE(write_identity(path, {id, true}).ok());
    EXPECT_TRUE(read_identity(path)->has_store);
    EXPECT_EQ(id_of(path), id);
}

TEST(PrepareDirectory, refuses_a_directory_with_other_things) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    std::filesystem::create_directory(path);
    write_bytes(path + "/letter.txt", "dear reader");
    const Status refused = prepare_directory(path, true);
    EXPECT_EQ(refused.code(), Code::invalid);
    EXPECT_NE(refused.message().find("letter.txt"), std::string::npos);
    EXPECT_EQ(files_with(path, "").size(), 1u);
    EXPECT_EQ(prepare_directory(path, false).code(), Code::not_found);
    EXPECT_EQ(prepare_directory(path + "/letter.txt", true).code(), Code::invalid);
    EXPECT_EQ(prepare_directory(directory.file("s3://no/where"), true).code(), Code::not_found);
}

TEST(PrepareDirectory, refuses_a_database_that_lost_its_identity) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    ASSERT_TRUE(prepare_directory(path, true).ok());
    write_bytes(path + "/store/CURRENT", "something");
    std::filesystem::remove(path + "/GRAPE");
    EXPECT_EQ(prepare_directory(path, true).code(), Code::invalid);
}

TEST(PrepareDirectory, goes_on_where_a_crash_stopped_it) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    std::filesystem::create_directories(path + "/store");
    std::filesystem::create_directories(path + "/files");
    write_bytes(path + "/GRAPE.tmp.17", "half");
    ASSERT_TRUE(prepare_directory(path, true).ok());
    EXPECT_FALSE(std::filesystem::exists(path + "/GRAPE.tmp.17"));
}

TEST(PrepareDirectory, finds_every_flip_and_every_cut) {
    TemporaryDirectory directory;
    const std::string path = directory.file("db");
    ASSERT_TRUE(prepare_directory(path, true).ok());
    const std::string file = path + "/GRAPE";
    const std::string bytes = read_bytes(file);
    for (size_t bit = 0; bit < bytes.size() * 8; ++bit) {
        flip_bit(file, bit / 8, bit % 8);
        ASSERT_EQ(read_identity(path).status().code(), Code::corrupt) << bit;
        write_bytes(file, bytes);
    }
    for (size_t size = 0; size <= bytes.size() + 1; ++size) {
        if (size == bytes.size()) continue;
        write_bytes(file, (bytes + "x").substr(0, size));
        ASSERT_EQ(read_identity(path).status().code(), Code::corrupt) << size;
    }
}

TEST(PrepareDirectory, racing_makers_agree_on_one_id) {
    for (int round = 0; round < 20; ++round) {
        TemporaryDirectory directory;
        const std::string path = directory.file("db");
        std::vector<pid_t> children;
        for (int i = 0; i < 4; ++i) {
            const pid_t child = fork();
            if (child == 0) {
                if (!prepare_directory(path, true).ok()) _exit(1);
                write_bytes(directory.file(cat("id", i)), cat(id_of(path)));
                _exit(0);
            }
            children.push_back(child);
        }
        for (const pid_t child : children) {
            int status = 0;
            waitpid(child, &status, 0);
            EXPECT_EQ(status, 0);
        }
        const std::string id = cat(id_of(path));
        for (int i = 0; i < 4; ++i) EXPECT_EQ(read_bytes(directory.file(cat("id", i))), id);
    }
}

}  // namespace
}  // namespace grape::storage::directory
