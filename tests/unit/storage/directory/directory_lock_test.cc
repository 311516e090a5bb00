#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <functional>

#include "storage/directory/directory.h"
#include "storage/directory/directory_lock.h"
#include "tests/support/wait_until.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage::directory {
namespace {

// A database directory without a store.
class DirectoryLocks : public testing::Test {
  public:
    DirectoryLocks() { EXPECT_TRUE(prepare_directory(path, true).ok()); }

    TemporaryDirectory directory;
    const std::string path = directory.file("db");
};

// Returns the status code that another process gets when it tries to lock the directory.
Code from_another_process(const std::string& path) {
    const pid_t child = fork();
    if (child == 0) {
        const auto lock = lock_directory(path);
        _exit(lock.ok() ? 0 : -static_cast<int>(lock.status().code()));
    }
    int status = 0;
    waitpid(child, &status, 0);
    return WIFEXITED(status) ? static_cast<Code>(-WEXITSTATUS(status)) : Code::internal;
}

// A child process that runs `body`, reports that it is ready, and waits to be killed.
class Child {
  public:
    explicit Child(const std::function<void()>& body) {
        int ends[2];
        EXPECT_EQ(pipe(ends), 0);
        pid_ = fork();
        if (pid_ == 0) {
            body();
            static_cast<void>(!write(ends[1], "r", 1));
            while (true) pause();
        }
        char byte = 0;
        EXPECT_EQ(read(ends[0], &byte, 1), 1);
        close(ends[0]);
        close(ends[1]);
    }
    ~Child() { stop(); }
    void stop() {
        if (pid_ <= 0) return;
        kill(pid_, SIGKILL);
        waitpid(pid_, nullptr, 0);
        pid_ = 0;
    }

  private:
    pid_t pid_ = 0;
};

TEST_F(DirectoryLocks, refuse_a_second_holder_whatever_path_it_takes) {
    std::filesystem::create_symlink(path, directory.file("link"));
    Result<std::unique_ptr<DirectoryLock>> lock = lock_directory(path);
    ASSERT_TRUE(lock.ok()) << lock.status().to_string();
    for (const std::string& other :
         {path, path + "/.", path + "/", directory.file("link"), directory.file("./link/../db")}) {
        EXPECT_EQ(lock_directory(other).status().code(), Code::busy) << other;
        EXPECT_EQ(from_another_process(other), Code::busy) << other;
    }
    std::move(lock).value().reset();
    EXPECT_EQ(from_another_process(path), Code::ok);
    EXPECT_TRUE(lock_directory(directory.file("link")).ok());
}

TEST_F(DirectoryLocks, need_a_database) {
    EXPECT_EQ(lock_directory(directory.file("none")).status().code(), Code::not_found);
    EXPECT_EQ(lock_directory(directory.path()).status().code(), Code::not_found);
}

TEST_F(DirectoryLocks, end_with_their_process) {
    std::unique_ptr<DirectoryLock> held;
    Child child([&] { held = std::move(lock_directory(path)).value(); });
    EXPECT_EQ(lock_directory(path).status().code(), Code::busy);
    child.stop();
    EXPECT_TRUE(lock_directory(path).ok());
}

TEST_F(DirectoryLocks, are_not_kept_by_a_child_of_a_dead_holder) {
    std::unique_ptr<DirectoryLock> held;
    Child holder([&] {
        held = std::move(lock_directory(path)).value();
        int ready[2];
        ASSERT_EQ(pipe(ready), 0);
        const pid_t grandchild = fork();
        if (grandchild == 0) {
            close(ready[1]);  // fork() has returned here, so the copy of the lock is closed, too
            while (true) pause();
        }
        close(ready[1]);
        char none = 0;
        ASSERT_EQ(read(ready[0], &none, 1), 0);
        write_bytes(directory.file("grandchild"), cat(grandchild));
    });
    const pid_t grandchild = std::stoi(read_bytes(directory.file("grandchild")));
    EXPECT_EQ(lock_directory(path).status().code(), Code::busy);
    holder.stop();
    EXPECT_TRUE(lock_directory(path).ok());
    kill(grandchild, SIGKILL);
}

TEST_F(DirectoryLocks, are_not_given_up_by_a_child) {
    Result<std::unique_ptr<DirectoryLock>> lock = lock_directory(path);
    ASSERT_TRUE(lock.ok());
    const pid_t child = fork();
    if (child == 0) {
        std::move(lock).value().reset();  // the child's copy of the lock
        _exit(lock_directory(path).status().code() == Code::busy ? 0 : 1);
    }
    int status = 0;
    ASSERT_EQ(waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
    EXPECT_EQ(from_another_process(path), Code::busy);
}

TEST_F(DirectoryLocks, are_given_up_while_a_child_with_a_copy_lives) {
    Result<std::unique_ptr<DirectoryLock>> lock = lock_directory(path);
    ASSERT_TRUE(lock.ok());
    Child child([] {});
    std::move(lock).value().reset();
    EXPECT_EQ(from_another_process(path), Code::ok);
    EXPECT_TRUE(lock_directory(path).ok());
}

TEST_F(DirectoryLocks, survive_a_tool_that_reads_the_file_in_this_process) {
    const auto lock = lock_directory(path);
    ASSERT_TRUE(lock.ok());
    EXPECT_EQ(read_bytes(path + "/GRAPE").size(), 64u);  // opens and closes the lock file
    EXPECT_EQ(from_another_process(path), Code::busy);
}

TEST_F(DirectoryLocks, name_their_holder) {
    EXPECT_FALSE(find_lock_holder(path).value().has_value());
    for (const bool shares : {false, true}) {
        const auto lock = lock_directory(path, shares);
        ASSERT_TRUE(lock.ok());
        const std::optional<LockHolder> holder = find_lock_holder(path).value();
        ASSERT_TRUE(holder.has_value());
        EXPECT_EQ(holder->process, getpid());
        EXPECT_EQ(holder->shares, shares);
    }
    Child child([&] { static_cast<void>(lock_directory(path).value().release()); });
    const std::string message = lock_directory(path, true).status().message();
    EXPECT_NE(message.find(cat("process ", find_lock_holder(path).value()->process)),
              std::string::npos)
        << message;
    child.stop();
    EXPECT_FALSE(find_lock_holder(path).value().has_value());
}

TEST_F(DirectoryLocks, can_be_taken_again_and_again) {
    for (int i = 0; i < 50; ++i) ASSERT_TRUE(lock_directory(path).ok());
}

}  // namespace
}  // namespace grape::storage::directory
