#include "tools/grape/support/program.h"

#include <array>

#include "core/base/system/command/environment.h"
#include "core/base/system/command/programs.h"
#include "core/base/system/command/streams.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/interrupts.h"

namespace grape::cli::support {
namespace {

base::system::command::OwnedHandle file_with(const std::string& content) {
    base::system::command::OwnedHandle file;
    if (const int error = make_input(content, file))
        throw system_failure("cannot write", "a temporary file", error);
    return file;
}

std::optional<std::string> output_of(base::system::command::StartedProgram& program) {
    std::string output;
    std::array<char, 1u << 16> part;
    int error = 0;
    for (size_t count = 1; error == 0 && count > 0;) {
        error = base::system::command::read_some(program.output.get(), part, count);
        if (error == 0) output.append(part.data(), count);
    }
    if (error != 0) ask_to_end(program);
    if (finish_program(program) && error == 0) return output;
    if (interrupted()) throw Failure(Exit::interrupted, "interrupted");
    return std::nullopt;
}

}  // namespace

std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       base::system::Handle input) {
    base::system::command::StartedProgram program;
    // Exit::not_found is for databases, collections, points and files that the user has named.
    if (const int error = start_program(words, input, program))
        throw Failure(Exit::io, system_failure("cannot run", words[0], error).message());
    return output_of(program);
}

std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       const std::string& input) {
    return run_program(words, file_with(input).get());
}

std::optional<std::string> run_in_shell(const std::string& line, const std::string& input) {
    base::system::command::StartedProgram program;
    if (const int error = start_in_shell(line, file_with(input).get(), program))
        throw system_failure("cannot run", line, error);
    return output_of(program);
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
