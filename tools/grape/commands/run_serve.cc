// The command `grape serve`, which replaces this process by grape-server. That is a program of its
// own, so that `grape` does not need the libraries for networks.
#include <cerrno>

#include "core/base/system/command/programs.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::commands {

support::Exit run_serve(const syntax::Arguments& arguments, support::Output&) {
    std::vector<std::string> words = {"grape-server"};
    for (const syntax::Option& option : arguments.command().options) {
        for (const std::string& value : arguments.list(option.name)) {
            words.push_back(std::string("--") + option.name + "=" + value);
        }
    }
    words.insert(words.end(), {"--", arguments.text("DATABASE")});
    if (base::system::command::replace_process(words) == ENOSYS) {
        throw support::Failure(support::Exit::invalid,
                               "cannot start grape-server: it runs only on Linux");
    }
    throw support::Failure(support::Exit::not_found,
                           "cannot start grape-server: it must be next to grape or in PATH");
}

}  // namespace grape::cli::commands
