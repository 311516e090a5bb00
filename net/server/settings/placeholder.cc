#include "net/server/settings/placeholder.h"

#include <algorithm>
#include <utility>

namespace grape::net::server::settings {

namespace {

constexpr std::string_view kInUpperNames = "ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
constexpr std::string_view kInLowerNames = "abcdefghijklmnopqrstuvwxyz_0123456789";

// Returns the length of the name at the beginning. Unlike random text, a name has only one case.
size_t variable_length(std::string_view text) {
    if (text.empty() || (text.front() >= '0' && text.front() <= '9')) return 0;
    return std::min(text.size(), std::max(text.find_first_not_of(kInUpperNames),
                                          text.find_first_not_of(kInLowerNames)));
}

bool is_variable(std::string_view text) {
    return !text.empty() && variable_length(text) == text.size();
}

// Also finds variables with a default, such as `${NAME:-text}`.
bool has_variable_in_braces(std::string_view text) {
    for (size_t at = text.find("${"); at != text.npos; at = text.find("${")) {
        text.remove_prefix(at + 2);
        const size_t length = variable_length(text);
        if (length > 0 && text.find_first_of("}:-?") == length && text.find('}') != text.npos)
            return true;
    }
    return false;
}

}  // namespace

bool has_placeholder(std::string_view text) {
    // Some readers of environment files keep the quotes of a value.
    constexpr std::string_view kAround = " \t\r\n\"'";
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(kAround)));
    text = text.substr(0, text.find_last_not_of(kAround) + 1);
    constexpr std::pair<std::string_view, std::string_view> kBrackets[] = {
        {"${", "}"}, {"$(", ")"}, {"{{", "}}"}, {"`", "`"}};
    for (const auto& [open, close] : kBrackets) {
        if (text.starts_with(open) && text.ends_with(close)) return true;
    }
    return has_variable_in_braces(text) || (text.starts_with('$') && is_variable(text.substr(1))) ||
           (text.starts_with('%') && text.ends_with('%') &&
            is_variable(text.substr(1, text.size() - 2)));
}

}  // namespace grape::net::server::settings
