// The command line `grape`: finds the command, runs it and reports errors. It uses the database
// only through grape.h, except for `inspect`, which reads the files directly.
#include <algorithm>
#include <exception>
#include <new>

#include "core/base/system/command/environment.h"
#include "core/base/utf8.h"
#include "tools/grape/command_table.h"
#include "tools/grape/pages/pages.h"
#include "tools/grape/support/output.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli {
namespace {

support::Exit run_command(const std::string& name, std::vector<std::string> words,
                          support::Output& out) {
    const syntax::Command& command = known_command(name);
    const syntax::Arguments arguments(command, std::move(words));
    support::Exit result = support::Exit::ok;
    if (arguments.has("help")) {
        out.page(pages::help_text(command));
    } else {
        result = command.run(arguments, out);
    }
    out.finish();
    return result;
}

support::Exit run_program(std::vector<std::string> words, support::Output& out) {
    if (words.empty()) {
        support::write_to_stderr(pages::help_text(listed_commands()));
        return support::Exit::usage;
    }
    const std::string first = words[0];
    words.erase(words.begin());
    if (first == "--help" || first == "-h") {
        out.page(pages::help_text(listed_commands()));
    } else if (first == "--version") {
        out.line(out.json() ? "{\"version\":\"" + std::string(grape_version()) + "\"}"
                            : "grape " + std::string(grape_version()));
    } else {
        return run_command(first, std::move(words), out);
    }
    out.finish();
    return support::Exit::ok;
}

// Returns whether to print errors as JSON. Reads the raw words, because the command line may be
// invalid.
bool wants_json(const std::vector<std::string>& words) {
    const auto end = std::find(words.begin(), words.end(), "--");
    return std::any_of(words.begin(), end,
                       [](const std::string& word) { return word == "--json" || word == "-j"; });
}

support::Exit report(const support::Failure& failure, bool json) {
    const std::string text = json ? failure.to_json() : "grape: " + failure.message();
    support::write_to_stderr(base::printable(text) + "\n");
    return failure.code();
}

support::Exit run_guarded(const std::vector<std::string>& words) {
    const bool json = wants_json(words);
    support::Output out(json);
    try {
        return run_program(words, out);
    } catch (const support::Failure& failure) {
        return report(failure, json);
    } catch (const std::bad_alloc&) {
        return report(support::Failure(support::Exit::no_memory, "not enough memory"), json);
    } catch (const std::exception& error) {
        return report(support::Failure(support::Exit::internal, error.what()), json);
    }
}

}  // namespace
}  // namespace grape::cli

int main(int argc, char** argv) {
    const std::vector<std::string> words = grape::base::system::command::arguments(argc, argv);
    return static_cast<int>(grape::cli::run_guarded(words));
}
