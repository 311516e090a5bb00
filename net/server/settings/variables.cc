#include "net/server/settings/variables.h"

#include "core/base/split.h"
#include "net/server/settings/table.h"
#include "storage/crypto/placeholder.h"

namespace grape::net::server::settings {

namespace {

// Replaces each `${NAME}`, and `$NAME` as the whole text, if the variable has a value.
std::string with_values(std::string_view text, const Sources& sources, Loaded& out) {
    const auto value_or = [&](std::string_view name, std::string_view reference) {
        const std::string_view value = value_of(sources.environment, name);
        if (!value.empty()) out.expanded_variables.emplace(name);
        return std::string(value.empty() ? reference : value);
    };
    if (text.starts_with('$') && !text.starts_with("${")) return value_or(text.substr(1), text);
    std::string result;
    for (size_t open = text.find("${"); open != text.npos; open = text.find("${")) {
        const size_t close = text.find('}', open);
        if (close == text.npos) break;
        result += text.substr(0, open);
        result +=
            value_or(text.substr(open + 2, close - open - 2), text.substr(open, close + 1 - open));
        text.remove_prefix(close + 1);
    }
    return result += text;
}

// Returns the end of a key such as `passphrase:TEXT`, or the whole text.
std::string_view without_form(std::string_view text) {
    if (text.starts_with("passphrase:") || text.starts_with("file:")) base::take_until(':', text);
    return text;
}

}  // namespace

std::string_view value_of(const std::vector<std::string>& environment, std::string_view name) {
    for (std::string_view each : environment) {
        if (base::take_until('=', each) == name) return each;
    }
    return {};
}

base::Status expand_variables(const Sources& sources, Loaded& out) {
    using storage::crypto::has_placeholder;
    for (const Setting& setting : all_settings()) {
        const Text* const kind = std::get_if<Text>(&setting.value);
        if (kind == nullptr || (setting.role == Role::ordinary && !setting.is_secret())) continue;
        std::string& text = out.settings.*kind->member;
        const std::string_view rest = without_form(text);
        std::string expanded =
            text.substr(0, text.size() - rest.size()) + with_values(rest, sources, out);
        const bool is_complete = !has_placeholder(without_form(expanded));
        if (has_placeholder(rest) && sources.is_stored_secret &&
            sources.is_stored_secret(out.settings, kind->member, is_complete)) {
            out.warnings.push_back(
                base::cat(setting.key,
                          ": looks like a variable, but the data was created with this text as "
                          "its secret; anyone can guess it, so change it"));
        } else if (is_complete) {
            text = std::move(expanded);
        } else {
            return base::Status::make_invalid(
                setting.key,
                ": looks like a variable that has no value; write ${NAME} and set "
                "that variable, or put the value itself into ",
                setting.variable());
        }
    }
    return {};
}

}  // namespace grape::net::server::settings
