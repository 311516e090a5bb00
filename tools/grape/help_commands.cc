// The commands that print help, the man page and shell completions. They are not in commands/,
// because they need the command table.
#include "tools/grape/command_parts.h"
#include "tools/grape/command_table.h"
#include "tools/grape/pages/pages.h"
#include "tools/grape/support/output.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli {
namespace {

support::Exit run_help(const syntax::Arguments& arguments, support::Output& out) {
    if (!arguments.has("COMMAND")) {
        out.page(pages::help_text(listed_commands()));
        return support::Exit::ok;
    }
    out.page(pages::help_text(known_command(arguments.text("COMMAND"))));
    return support::Exit::ok;
}

support::Exit run_man(const syntax::Arguments&, support::Output& out) {
    out.page(pages::man_page(listed_commands()));
    return support::Exit::ok;
}

support::Exit run_completions(const syntax::Arguments& arguments, support::Output& out) {
    out.page(pages::completions(listed_commands(), arguments.text("SHELL")));
    return support::Exit::ok;
}

}  // namespace

const Command kHelp = {
    .name = "help",
    .summary = "show help for grape or for one command",
    .text = {},
    .arguments = {{.name = "COMMAND", .help = "name of a command", .required = false}},
    .examples = {{"", "grape help import"}},
    .run = run_help};

const Command kMan = {.name = "man", .summary = "print the man page", .text = {}, .run = run_man};

const Command kCompletions = {.name = "completions",
                              .summary = "print the completions for a shell",
                              .text = {},
                              .arguments = {{.name = "SHELL",
                                             .help = "bash, zsh or fish",
                                             .value = Value::choice,
                                             .choices = {"bash", "zsh", "fish"}}},
                              .run = run_completions};

}  // namespace grape::cli
