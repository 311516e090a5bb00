// The command `grape serve`, which replaces this process by grape-server. That is a program of its
// own, so that `grape` does not need the libraries for networks.
#include <unistd.h>

#include <filesystem>

#include "tools/grape/commands/run.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::commands {

support::Exit run_serve(const syntax::Arguments& arguments, support::Output&) {
    constexpr const char* kProgram = "grape-server";
    std::vector<std::string> words = {kProgram};
    for (const syntax::Option& option : arguments.command().options) {
        for (const std::string& value : arguments.list(option.name)) {
            words.push_back(std::string("--") + option.name + "=" + value);
        }
    }
    words.insert(words.end(), {"--", arguments.text("DATABASE")});
    std::vector<char*> pointers;
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);

    std::error_code error;
    const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
    if (!error) ::execv((self.parent_path() / kProgram).c_str(), pointers.data());
    ::execvp(kProgram, pointers.data());
    throw support::Failure(support::Exit::not_found,
                           "cannot start grape-server: it must be next to grape or in PATH");
}

}  // namespace grape::cli::commands
