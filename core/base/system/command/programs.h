// Starts other programs, which inherit stderr and the environment, and also get Ctrl-C. All
// functions return 0 or an errno value. Only for the main thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/system/command/owned_handle.h"

namespace grape::base::system::command {

// Makes a temporary file as the stdin of a program. Unlike a pipe, it cannot block the writer.
int make_input(std::string_view content, OwnedHandle& out);

// A program whose output is read while it runs.
struct StartedProgram {
    OwnedHandle output;
    intptr_t process = 0;  // 0: it has ended
};
// Needs no shell. words[0] is a full path, or a name without a folder, which is searched in PATH.
int start_program(const std::vector<std::string>& words, Handle input, StartedProgram& out);
// Uses /bin/sh, or cmd.exe on Windows.
int start_in_shell(const std::string& line, Handle input, StartedProgram& out);
// Closes the output, and waits for the program. Returns whether its exit code was 0.
bool finish_program(StartedProgram& program);
// Sends SIGTERM, so that the program can clean up. Call finish_program() afterwards.
void ask_to_end(const StartedProgram& program);

// Replaces this process by the program words[0] from the same folder, or else from PATH. Returns
// only if that fails, with ENOSYS on other systems than Linux.
int replace_process(const std::vector<std::string>& words);

}  // namespace grape::base::system::command
