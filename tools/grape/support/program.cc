#include "tools/grape/support/program.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <memory>

#include "tools/grape/support/failure.h"

extern char** environ;

namespace grape::cli::support {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

// Returns a temporary file with this content. Unlike a pipe, it cannot block the writer.
File file_with(const std::string& content) {
    File file(std::tmpfile(), std::fclose);
    if (file == nullptr || std::fputs(content.c_str(), file.get()) < 0 ||
        std::fflush(file.get()) != 0) {
        throw system_failure("cannot write", "a temporary file", errno);
    }
    std::rewind(file.get());
    return file;
}

// Starts the program and returns its process id.
pid_t start(const std::string& program, int input, int output) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    std::string shell = "sh", option = "-c", command = program;
    char* const words[] = {shell.data(), option.data(), command.data(), nullptr};
    pid_t process = 0;
    const int error = posix_spawn(&process, "/bin/sh", &actions, nullptr, words, environ);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) throw system_failure("cannot run", program, error);
    return process;
}

std::string read_all(int descriptor) {
    std::string text;
    char part[4096];
    while (true) {
        const ssize_t count = read(descriptor, part, sizeof(part));
        if (count > 0) text.append(part, static_cast<size_t>(count));
        if (count == 0 || (count < 0 && errno != EINTR)) return text;
    }
}

}  // namespace

std::optional<std::string> run_program(const std::string& program, const std::string& input) {
    const File file = file_with(input);
    int pipe_ends[2];
    if (pipe2(pipe_ends, O_CLOEXEC) != 0) throw system_failure("cannot run", program, errno);
    const File reader(fdopen(pipe_ends[0], "r"), std::fclose);
    File writer(fdopen(pipe_ends[1], "w"), std::fclose);
    const pid_t process = start(program, fileno(file.get()), pipe_ends[1]);
    writer.reset();  // so that the pipe ends with the program
    std::string output = read_all(pipe_ends[0]);
    int status = 0;
    while (waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    if (status != 0) return std::nullopt;
    return output;
}

}  // namespace grape::cli::support
