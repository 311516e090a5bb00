// Describes a command with its arguments and options. The parser, `--help`, the man page and the
// shell completions all use this description, so that they always agree. Immutable.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "tools/grape/support/failure.h"

namespace grape::cli::support {
class Output;
}

namespace grape::cli::syntax {

class Arguments;

// The kind of value that an option or argument takes. Shell completions depend on it.
enum class Value { none, text, number, real, file, directory, choice };

struct Option {
    const char* name;  // without the two dashes
    const char* help;
    Value value = Value::none;
    const char* shown = "";  // name of the value in help
    char letter = '\0';      // short form, if any
    bool repeated = false;
    std::vector<const char*> choices = {};
};

struct Argument {
    const char* name;
    const char* help;
    Value value = Value::text;
    bool required = true;
    bool repeated = false;  // only for the last argument
    std::vector<const char*> choices = {};
};

struct Example {
    const char* what;
    const char* line;
};

struct Command {
    const char* name;
    const char* summary;
    std::vector<const char*> text;  // paragraphs
    std::vector<Argument> arguments = {};
    std::vector<Option> options = {};
    std::vector<Example> examples = {};
    const char* too_many = "";  // end of the error for too many arguments
    support::Exit (*run)(const Arguments& arguments, support::Output& out) = nullptr;
};

// Options of every command.
std::span<const Option> common_options();
// The options of a command, followed by the common ones.
std::vector<Option> all_options(const Command& command);

}  // namespace grape::cli::syntax
