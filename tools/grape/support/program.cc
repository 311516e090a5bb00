#include "tools/grape/support/program.h"

#include <array>

#include "core/base/system/command/environment.h"
#include "core/base/system/command/programs.h"
#include "core/base/system/command/streams.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::support {
namespace {

base::system::command::OwnedHandle file_with(const std::string& content) {
    base::system::command::OwnedHandle file;
    if (const int error = make_input(content, file))
        throw system_failure("cannot write", "a temporary file", error);
    return file;
}

// Exit::not_found is for databases, collections, points and files that the user has named.
Failure cannot_run(const std::string& program, int error) {
    return Failure(Exit::io, system_failure("cannot run", program, error).message());
}

}  // namespace

std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       const std::string& input) {
    std::optional<std::string> output;
    const int error = base::system::command::run_program(words, file_with(input).get(), output);
    if (error != 0) throw cannot_run(words[0], error);
    return output;
}

std::optional<std::string> run_in_shell(const std::string& line, const std::string& input) {
    std::optional<std::string> output;
    const int error = base::system::command::run_in_shell(line, file_with(input).get(), output);
    if (error != 0) throw system_failure("cannot run", line, error);
    return output;
}

std::optional<std::string> run_until_interrupted(const std::vector<std::string>& words,
                                                 const std::string& input) {
    base::system::command::StartedProgram program;
    int error = start_program(words, file_with(input).get(), program);
    if (error != 0) throw cannot_run(words[0], error);
    std::string output;
    std::array<char, 1u << 16> part;
    for (size_t count = 1; error == 0 && count > 0;) {
        error = base::system::command::read_some(program.output.get(), part, count);
        if (error == 0) output.append(part.data(), count);
    }
    if (error != 0) kill_program(program);
    if (!finish_program(program) || error != 0) return std::nullopt;
    return output;
}

bool has_python() {
    return !base::system::command::variable("GRAPE_PYTHON").value_or("").empty();
}

std::vector<std::string> python_words(const std::string& what, std::vector<std::string> task) {
    if (!has_python()) {
        throw Failure(Exit::invalid,
                      what +
                          " needs the command `grape` of the Python package; pip installs it with "
                          "the extra grapedb[tables] for Parquet and other tables, or "
                          "grapedb[texts] for models");
    }
    // -P keeps modules in the working directory from being run.
    task.insert(task.begin(),
                {*base::system::command::variable("GRAPE_PYTHON"), "-P", "-m", "grapedb._helper"});
    return task;
}

}  // namespace grape::cli::support
