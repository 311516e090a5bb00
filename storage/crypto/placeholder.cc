#include "storage/crypto/placeholder.h"

#include <algorithm>
#include <string>

namespace grape::storage::crypto {

namespace {

struct Brackets {
    std::string_view open, close;
};

// Any text between these is an expression or a command.
constexpr Brackets kAroundExpressions[] = {{"${", "}"},  {"$(", ")"},  {"{{", "}}"},
                                           {"{%", "%}"}, {"<%", "%>"}, {"`", "`"}};
constexpr Brackets kAroundNames[] = {{"$", ""},  {"$$", ""},  {"$env:", ""}, {"$Env:", ""},
                                     {"%", "%"}, {"%{", "}"}, {"%(", ")s"},  {"#{", "}"},
                                     {"{", "}"}, {"<", ">"},  {"@", "@"},    {"__", "__"}};
// These also count inside a longer text. A colon begins a default, as in `${NAME:-text}`.
constexpr Brackets kInsideTexts[] = {{"${", "}"}, {"${", ":"}, {"${", "-"},
                                     {"${", "?"}, {"$(", ")"}, {"{{", "}}"}};

// Some readers of environment files keep the quotes of a value.
std::string_view without_padding(std::string_view text) {
    constexpr std::string_view kPadding = " \t\r\n\"'";
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(kPadding)));
    return text.substr(0, text.find_last_not_of(kPadding) + 1);
}

bool names_a_secret(std::string_view name) {
    std::string lower(name);
    for (char& each : lower) each = static_cast<char>(each | 0x20);
    return std::ranges::any_of(std::initializer_list<const char*>{"key", "secret", "token", "pass"},
                               [&](const char* word) { return lower.contains(word); });
}

// Random text mixes both cases and has digits in many places. A name does not.
bool looks_like_name(std::string_view text) {
    bool has_upper = false, has_lower = false, follows_digit = false;
    size_t numbers = 0;
    for (const char each : text) {
        const bool is_upper = each >= 'A' && each <= 'Z', is_lower = each >= 'a' && each <= 'z',
                   is_digit = each >= '0' && each <= '9';
        if (!is_upper && !is_lower && !is_digit && each != '_' && each != '-') return false;
        has_upper |= is_upper;
        has_lower |= is_lower;
        numbers += is_digit && !follows_digit ? 1 : 0;
        follows_digit = is_digit;
    }
    if ((!has_upper && !has_lower) || (text.front() >= '0' && text.front() <= '9')) return false;
    if (numbers <= 2 && names_a_secret(text)) return true;
    return has_upper != has_lower && numbers <= 1;
}

bool is_between(std::string_view text, const Brackets& brackets) {
    return text.size() >= brackets.open.size() + brackets.close.size() &&
           text.starts_with(brackets.open) && text.ends_with(brackets.close);
}

bool has_name_inside(std::string_view text, const Brackets& brackets) {
    for (size_t at = text.find(brackets.open); at != text.npos; at = text.find(brackets.open)) {
        text.remove_prefix(at + brackets.open.size());
        const size_t end = text.find(brackets.close);
        if (end != text.npos && text.find_first_of("})", end) != text.npos &&
            looks_like_name(without_padding(text.substr(0, end))))
            return true;
    }
    return false;
}

// Such as `Bearer $TOKEN`.
bool ends_with_secret_variable(std::string_view text) {
    const size_t at = text.rfind('$');
    if (at == text.npos || at == 0) return false;
    const std::string_view name = text.substr(at + 1);
    return std::string_view(" -_:.=").contains(text[at - 1]) && looks_like_name(name) &&
           names_a_secret(name);
}

}  // namespace

bool has_placeholder(std::string_view text) {
    text = without_padding(text);
    const auto is_expression = [text](const Brackets& each) { return is_between(text, each); };
    const auto is_variable = [text](const Brackets& each) {
        return is_between(text, each) &&
               looks_like_name(text.substr(each.open.size(),
                                           text.size() - each.open.size() - each.close.size()));
    };
    const auto has_variable = [text](const Brackets& each) { return has_name_inside(text, each); };
    return std::ranges::any_of(kAroundExpressions, is_expression) ||
           std::ranges::any_of(kAroundNames, is_variable) ||
           std::ranges::any_of(kInsideTexts, has_variable) || ends_with_secret_variable(text);
}

base::Status check_new_key(std::string_view user_key) {
    constexpr std::string_view kForm = "passphrase:";
    if (!user_key.starts_with(kForm) || !has_placeholder(user_key.substr(kForm.size()))) return {};
    return base::Status::make_invalid(
        "key: the passphrase looks like a variable that was not expanded, and anyone could guess "
        "it; pass the secret itself");
}

}  // namespace grape::storage::crypto
