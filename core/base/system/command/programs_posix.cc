// programs.h for POSIX systems.
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <memory>

#include "core/base/system/command/programs.h"
#include "core/base/system/command/streams.h"

extern char** environ;

namespace grape::base::system::command {
namespace {

std::vector<char*> pointers_to(const std::vector<std::string>& words) {
    std::vector<char*> pointers;
    // The calls only read the words, but have no const pointers.
    for (const std::string& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
    pointers.push_back(nullptr);
    return pointers;
}

int spawn(const char* program, char* const* words, Handle input, Handle output, pid_t& process) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    // The program must not inherit that Interrupts blocks signals.
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    const int error = posix_spawnp(&process, program, &actions, &attributes, words, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

int start(const char* program, const std::vector<std::string>& words, Handle input,
          StartedProgram& out) {
    std::array<int, 2> ends;
    if (::pipe(ends.data()) != 0) return errno;  // Apple's systems have no pipe2()
    out.output.reset(ends[0]);
    const OwnedHandle writer(ends[1]);  // closed here, so that the pipe ends with the program
    for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
    pid_t process = 0;
    if (const int error = spawn(program, pointers_to(words).data(), input, writer.get(), process))
        return error;
    out.process = process;
    return 0;
}

}  // namespace

int start_program(const std::vector<std::string>& words, Handle input, StartedProgram& out) {
    return start(words[0].c_str(), words, input, out);
}

int start_in_shell(const std::string& line, Handle input, StartedProgram& out) {
    return start("/bin/sh", {"sh", "-c", line}, input, out);
}

bool finish_program(StartedProgram& program) {
    program.output.reset();
    const auto process = static_cast<pid_t>(std::exchange(program.process, 0));
    int status = 0;
    while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    return status == 0;
}

void ask_to_end(const StartedProgram& program) {
    if (program.process != 0) ::kill(static_cast<pid_t>(program.process), SIGTERM);
}

int make_input(std::string_view content, OwnedHandle& out) {
    const auto close_file = [](std::FILE* each) { std::fclose(each); };
    const std::unique_ptr<std::FILE, decltype(close_file)> file(std::tmpfile(), close_file);
    if (file == nullptr) return errno;
    out.reset(::fcntl(fileno(file.get()), F_DUPFD_CLOEXEC, 0));
    if (out.get() < 0) return errno;
    if (const int error = write_all(out.get(), content)) return error;
    return ::lseek(out.get(), 0, SEEK_SET) == 0 ? 0 : errno;
}

int replace_process([[maybe_unused]] const std::vector<std::string>& words) {
#ifdef __linux__
    const std::vector<char*> pointers = pointers_to(words);
    std::array<char, 4096> self;
    if (const ssize_t size = ::readlink("/proc/self/exe", self.data(), self.size()); size > 0) {
        std::string path(self.data(), static_cast<size_t>(size));
        path.erase(path.rfind('/') + 1).append(words[0]);
        ::execv(path.c_str(), pointers.data());
    }
    ::execvp(words[0].c_str(), pointers.data());
    return errno;
#else
    return ENOSYS;
#endif
}

}  // namespace grape::base::system::command
