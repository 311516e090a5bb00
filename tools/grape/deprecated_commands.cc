#include "tools/grape/deprecated_commands.h"

#include <algorithm>

namespace grape::cli {

void replace_deprecated_command(std::vector<std::string>& words) {
    if (words.front() == "drop-index") words.front() = "delete-index";
    if (words.front() != "inspect") return;
    const auto options_end = std::find(words.begin(), words.end(), "--");
    const auto plan = std::find_if(words.begin(), options_end, [](const std::string& word) {
        return word == "--plan" || word.starts_with("--plan=");
    });
    if (plan == options_end) return;
    const auto value = *plan == "--plan" ? plan + 1 : plan;
    if (value == options_end) return;
    const std::string collection = value == plan ? plan->substr(plan->find('=') + 1) : *value;
    const bool needs_separator = options_end == words.end() && collection.starts_with('-');
    words.erase(plan, value + 1);
    words.front() = "explain";
    if (needs_separator) words.emplace_back("--");
    words.push_back(collection);
}

}  // namespace grape::cli
