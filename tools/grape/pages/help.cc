#include <algorithm>
#include <array>
#include <functional>

#include "tools/grape/pages/pages.h"
#include "tools/grape/support/text.h"

namespace grape::cli::pages {
namespace {

using syntax::Argument;
using syntax::Command;
using syntax::Example;
using syntax::Option;
using syntax::Value;

constexpr size_t kWidth = 90;
constexpr size_t kIndent = 2;

// Wraps text at kWidth columns. The first line starts at `column`, the others are indented by
// `indent` spaces.
std::string filled(std::string_view text, size_t indent, size_t column) {
    std::string out;
    for (const std::string& word : support::split(text, ' ')) {
        if (column > indent && column + 1 + word.size() > kWidth) {
            out += support::cat("\n", std::string(indent, ' '));
            column = indent;
        } else if (column > indent) {
            out += ' ';
            ++column;
        }
        out += word;
        column += word.size();
    }
    return out + "\n";
}

// Formats `left` and, beginning at `column`, the wrapped text `right`.
std::string entry(const std::string& left, std::string_view right, size_t column) {
    std::string out = std::string(kIndent, ' ') + left;
    const size_t room = kIndent + left.size() + 2;
    if (room > column) {
        out += support::cat("\n", std::string(column, ' '));
    } else {
        out.append(column - kIndent - left.size(), ' ');
    }
    return out + filled(right, column, column);
}

std::string option_names(const Option& option) {
    std::string text = option.letter == '\0' ? "    " : std::string("-") + option.letter + ", ";
    text += support::cat("--", option.name);
    if (option.value != Value::none) text += support::cat(" ", option.shown);
    return text;
}

// Formats an entry for each item, with all texts in the same column.
std::string entries(const auto& items, auto left_of, auto right_of) {
    size_t column = 0;
    for (const auto& item : items) {
        const std::string left = std::invoke(left_of, item);
        column = std::max(column, kIndent + left.size() + 2);
    }
    return support::join(items, "", [&](const auto& item) {
        return entry(std::invoke(left_of, item), item.*right_of, std::min<size_t>(column, 28));
    });
}

std::string examples_text(std::span<const Example> examples) {
    std::string out = "\nExamples:\n";
    for (const Example& example : examples) {
        if (example.what[0] != '\0') out += "  # " + std::string(example.what) + "\n";
        out += "  " + std::string(example.line) + "\n";
    }
    return out;
}

// Returns a line such as "grape search DATABASE COLLECTION [OPTION...]".
std::string usage_line(const Command& command) {
    std::string text = "grape " + std::string(command.name);
    for (const Argument& argument : command.arguments) {
        const std::string name = argument.name + std::string(argument.repeated ? "..." : "");
        text += argument.required ? " " + name : " [" + name + "]";
    }
    return text + " [OPTION...]";
}

}  // namespace

std::span<const Example> first_steps() {
    static constexpr std::array kSteps = {
        Example{"create a collection from the vectors in a NumPy file",
                "grape import my.grape words vectors.npy --create"},
        Example{"find the nearest neighbours of its first row",
                "grape search my.grape words --file vectors.npy --row 0"},
        Example{"import a folder of documents, with the Python package",
                "grape import my.grape notes docs --embedder local --create"},
        Example{"ask a question about them",
                "grape search my.grape notes --text 'when does the ferry leave?'"},
        Example{"import a table",
                "grape import my.grape items items.csv --vector-field embedding --create"},
        Example{"describe the database", "grape info my.grape"}};
    return kSteps;
}

std::string help_text(const Command& command) {
    std::string out = support::cat("usage: ", usage_line(command), "\n\n",
                                   support::capitalised(command.summary), ".\n");
    for (const char* paragraph : command.text) out += support::cat("\n", filled(paragraph, 0, 0));
    if (!command.arguments.empty()) {
        out += support::cat("\nArguments:\n",
                            entries(command.arguments, &Argument::name, &Argument::help));
    }
    out += support::cat("\nOptions:\n", entries(all_options(command), option_names, &Option::help));
    if (!command.examples.empty()) out += examples_text(command.examples);
    return out;
}

std::string help_text(std::span<const Command> commands) {
    std::string out =
        "grape stores vectors with JSON payloads in a directory and finds nearest neighbours.\n\n"
        "usage: grape COMMAND [ARGUMENT...] [OPTION...]\n\nCommands:\n";
    out += entries(commands, &Command::name, &Command::summary);
    out += "\nOptions:\n";
    out += entry("-h, --help", "show this help; after a command, show help for that command", 17);
    out += entry("    --version", "print the version", 17);
    out += examples_text(first_steps());
    out += "\nExit codes:\n";
    for (const support::ExitInfo& info : support::exit_codes()) {
        out += entry(std::to_string(static_cast<int>(info.code)), info.meaning, 7);
    }
    return out;
}

}  // namespace grape::cli::pages
