// The table of all settings: their names, types and explanations. Thread-safe: constant data.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "net/server/settings/settings.h"

namespace grape::net::server::settings {

struct Text {
    // A secret is never printed, and an address only if it cannot contain a password.
    enum class Form : uint8_t { plain, secret, address };

    std::string Settings::*member;
    Form form = Form::plain;
};
struct Choice {
    std::string Settings::*member;
    std::string_view words;
};
template <typename Type>
struct Number {
    Type Settings::*member;
    Type min, max;
};
struct Switch {
    bool Settings::*member;
};

// What a setting means for the safety of the data. Only mistakes in ordinary ones are ignored.
enum class Role : uint8_t {
    ordinary,
    protection,  // asks for one, so it must have a value
    detail,      // of a protection
};

struct Setting {
    std::string_view key;
    std::variant<Text, Choice, Number<uint64_t>, Number<double>, Switch> value;
    std::string_view help;
    Role role = Role::ordinary;

    // Returns the last part of the key.
    std::string_view name() const { return key.substr(key.rfind('.') + 1); }
    // Returns a name such as GRAPE__SERVICE__API_KEY.
    std::string variable() const;
    bool is_secret() const;
    base::Status assign(std::string_view text, Settings& out) const;
};

std::span<const Setting> all_settings();
// Returns null for an unknown key.
const Setting* find_setting(std::string_view key);
// Whether other keys begin with this one, such as `cluster.p2p`.
bool is_section(std::string_view key);
std::string in_lower_case(std::string_view text);

}  // namespace grape::net::server::settings
