// The command `grape serve`, which replaces this process by grape-server. That is a program of its
// own, so that `grape` does not need the libraries for networks.
#include <cerrno>

#include "core/base/system/command/programs.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::commands {

support::Exit run_serve(const syntax::Arguments& arguments, support::Output&) {
    std::vector<std::string> words = {"grape-server"};
    for (const syntax::Option& option : arguments.command().options) {
        for (const std::string& value : arguments.list(option.name)) {
            const bool is_flag = option.value == syntax::Value::none;
            words.push_back(std::string("--") + option.name + (is_flag ? "" : "=" + value));
        }
    }
    if (arguments.has("DATABASE"))
        words.insert(words.end(), {"--", requests::database_directory(arguments)});
    if (base::system::command::replace_process(words) == ENOSYS) {
        throw support::Failure(support::Exit::invalid,
                               "cannot start grape-server: it runs only on Linux; use a virtual "
                               "machine, a container or WSL");
    }
    throw support::Failure(
        support::Exit::not_found,
        "cannot start grape-server: it must be next to grape or in PATH; install the Debian "
        "package grape-server, or install its libraries and then run pip install --force-reinstall "
        "--no-deps --no-cache-dir on Grape's sources; on Debian: apt-get install pkg-config "
        "protobuf-compiler libprotobuf-dev libuv1-dev libssl-dev libnghttp2-dev libboost-dev "
        "libyaml-cpp-dev zlib1g-dev libzstd-dev "
        "(on Debian 12, libboost1.81-dev instead of libboost-dev)");
}

}  // namespace grape::cli::commands
