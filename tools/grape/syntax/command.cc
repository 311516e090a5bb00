#include "tools/grape/syntax/command.h"

#include <array>

namespace grape::cli::syntax {

std::span<const Option> common_options() {
    static const std::array kCommon = {
        Option{.name = "json", .help = "print results and errors as JSON", .letter = 'j'},
        Option{.name = "help", .help = "show help for the command", .letter = 'h'}};
    return kCommon;
}

std::vector<Option> all_options(const Command& command) {
    std::vector<Option> options = command.options;
    options.insert(options.end(), common_options().begin(), common_options().end());
    return options;
}

}  // namespace grape::cli::syntax
