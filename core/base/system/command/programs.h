// Starts other programs, which inherit stderr and the environment, and also get Ctrl-C. All
// functions return 0 or an errno value. Only for the main thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/system/command/owned_handle.h"

namespace grape::base::system::command {

// Makes a temporary file as the stdin of a program. Unlike a pipe, it cannot block the writer.
int make_input(std::string_view content, OwnedHandle& out);

// These wait for the program. `output` is what it printed, or nothing unless its exit code was 0.
// run_program() needs no shell. It searches PATH for words[0], which is a name without a folder.
int run_program(const std::vector<std::string>& words, Handle input,
                std::optional<std::string>& output);
// run_in_shell() uses /bin/sh, or cmd.exe on Windows.
int run_in_shell(const std::string& line, Handle input, std::optional<std::string>& output);

// A program whose output is read while it runs.
struct StartedProgram {
    OwnedHandle output;
    intptr_t process = 0;  // 0: it has ended
};
// As run_program(), but words[0] may also be a full path.
int start_program(const std::vector<std::string>& words, Handle input, StartedProgram& out);
// Closes the output, and waits for the program. Returns whether its exit code was 0.
bool finish_program(StartedProgram& program);
// Ends a program at once, without letting it clean up. Call finish_program() afterwards.
void kill_program(const StartedProgram& program);

// Replaces this process by the program words[0] from the same folder, or else from PATH. Returns
// only if that fails, with ENOSYS on other systems than Linux.
int replace_process(const std::vector<std::string>& words);

}  // namespace grape::base::system::command
