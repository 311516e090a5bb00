#include "tools/grape/support/program.h"

#include "core/base/system/command/programs.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::support {
namespace {

base::system::command::OwnedHandle file_with(const std::string& content) {
    base::system::command::OwnedHandle file;
    if (const int error = make_input(content, file))
        throw system_failure("cannot write", "a temporary file", error);
    return file;
}

}  // namespace

std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       const std::string& input) {
    std::optional<std::string> output;
    const int error = base::system::command::run_program(words, file_with(input).get(), output);
    // Exit::not_found is for databases, collections, points and files that the user has named.
    if (error != 0)
        throw Failure(Exit::io, system_failure("cannot run", words[0], error).message());
    return output;
}

std::optional<std::string> run_in_shell(const std::string& line, const std::string& input) {
    std::optional<std::string> output;
    const int error = base::system::command::run_in_shell(line, file_with(input).get(), output);
    if (error != 0) throw system_failure("cannot run", line, error);
    return output;
}

}  // namespace grape::cli::support
