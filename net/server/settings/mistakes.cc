#include "net/server/settings/mistakes.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "core/base/spelling/edit_distance.h"

namespace grape::net::server::settings {

namespace {

// Settings of Qdrant whose names suggest a protection. Nodes always use TLS and their token.
constexpr std::string_view kHarmlessInQdrant[] = {"audit.log_api",
                                                  "audit.rotation",
                                                  "audit.trust_forwarded_headers",
                                                  "cluster.p2p.enable_tls",
                                                  "inference.token",
                                                  "debugger.pyroscope.password",
                                                  "service.enforce_internal_auth",
                                                  "service.hide_jwt_dashboard"};

constexpr std::string_view kProtectiveWords[] = {
    "apikey",        "archive",    "archiving", "audit", "auth",     "authentication",
    "authorization", "bucket",     "cert",      "certs", "certfile", "certificate",
    "encrypt",       "encrypted",  "https",     "jwt",   "key",      "keyfile",
    "keys",          "encryption", "mtls",      "rbac",  "s3",       "secret",
    "passphrase",    "password",   "ssl",       "tls",   "token"};

// These names of settings say nothing without their section.
constexpr std::string_view kGeneralNames[] = {"enabled", "dir",  "region", "endpoint_url",
                                              "token",   "cert", "key"};

// Drops the differences of case and punctuation.
std::string letters_of(std::string_view text) {
    std::string out = in_lower_case(text);
    std::erase_if(out, [](unsigned char each) { return std::isalnum(each) == 0; });
    return out;
}

// Splits at punctuation, and before the capitals of `camelCase`.
std::vector<std::string> words_of(std::string_view text) {
    std::vector<std::string> out(1);
    unsigned char previous = 0;
    for (const char letter : text) {
        const auto each = static_cast<unsigned char>(letter);
        if (std::isalnum(each) == 0 || (std::isupper(each) != 0 && std::islower(previous) != 0))
            out.emplace_back();
        if (std::isalnum(each) != 0) out.back() += static_cast<char>(std::tolower(each));
        previous = each;
    }
    return out;
}

bool is_typo_of(std::string_view typed, std::string_view known) {
    const size_t edits_max = known.size() >= 10 ? 2 : known.size() >= 5 ? 1 : 0;
    return typed.size() <= known.size() + edits_max &&
           base::spelling::edit_distance(typed, known) <= edits_max;
}

bool has_protective_word(std::string_view text) {
    return std::ranges::any_of(words_of(text), [](const std::string& word) {
        return word != "http" && std::ranges::any_of(kProtectiveWords, [&](std::string_view each) {
                   return is_typo_of(word, each);
               });
    });
}

bool has_own_name(const Setting& setting) {
    return std::ranges::count(kGeneralNames, setting.name()) == 0;
}

// Also finds the setting below another section, and with a suffix, as in `api_key_file`.
bool resembles(std::string_view key, const Setting& setting) {
    const std::vector<std::string> words = words_of(key);
    const std::string whole = letters_of(setting.key), name = letters_of(setting.name());
    for (size_t first = 0; first < words.size(); ++first) {
        std::string part;
        for (size_t last = first; last < words.size() && part.size() < whole.size(); ++last) {
            part += words[last];
            if (is_typo_of(part, whole) || (has_own_name(setting) && is_typo_of(part, name)))
                return true;
        }
    }
    return false;
}

}  // namespace

bool is_meant_as_protection(std::string_view key, std::string_view text) {
    if (std::ranges::count(kHarmlessInQdrant, key) != 0 || key.starts_with("feature_flags."))
        return false;
    // Such as `passphrase:TEXT`, `s3://BUCKET`, or `api_key:TEXT` without its space.
    const size_t end = text.find_last_of(":=");
    if (end != text.npos && !text.starts_with("http") && has_protective_word(text.substr(0, end)))
        return true;
    return has_protective_word(key) || letters_of(key).contains("apikey") ||
           std::ranges::any_of(all_settings(), [key](const Setting& each) {
               return each.role != Role::ordinary && resembles(key, each);
           });
}

base::Status unknown_setting(std::string_view key) {
    constexpr size_t kLettersMax = 100;
    const std::string whole = letters_of(key).substr(0, kLettersMax),
                      name = letters_of(key.substr(key.rfind('.') + 1)).substr(0, kLettersMax);
    const bool is_about_tls = whole.contains("tls") || whole.contains("ssl");
    std::string_view best = is_about_tls ? "service.enable_tls" : "";
    size_t least = is_about_tls ? 3 : SIZE_MAX;
    for (const Setting& each : all_settings()) {
        const size_t distance = base::spelling::edit_distance(whole, letters_of(each.key));
        const bool is_misplaced =
            name != "enabled" && name != "key" && is_typo_of(name, letters_of(each.name()));
        if (distance >= least || (distance > whole.size() / 3 && !is_misplaced)) continue;
        least = distance;
        best = each.key;
    }
    if (best.empty())
        return base::Status::make_invalid(key, ": unknown setting; --print-config lists all");
    return base::Status::make_invalid(key, ": unknown setting; did you mean ", best, "?");
}

const Setting* meant_by_variable(std::string_view name) {
    const std::string letters = letters_of(name);
    // Clients read variables such as QDRANT_API_KEY, so only Grape's can lack the section.
    const std::string alone = letters.starts_with("grape") ? letters.substr(5) : "";
    if (alone == "passphrase" ||
        (alone.size() == 3 && std::ranges::is_permutation(alone, std::string_view("key"))))
        return find_setting("storage.encryption_key");
    const Setting* best = nullptr;
    size_t least = SIZE_MAX;
    for (const Setting& each : all_settings()) {
        if (each.role == Role::ordinary) continue;
        const auto compare = [&](const std::string& typed, const std::string& known) {
            if (!is_typo_of(typed, known)) return;
            const size_t distance = base::spelling::edit_distance(typed, known);
            if (distance < least) best = &each;
            least = std::min(least, distance);
        };
        const std::string whole = letters_of(each.key);
        if (name.contains("__")) {
            for (const char* const prefix : {"", "grape", "grapedb", "qdrant"})
                compare(letters, prefix + whole);
        }
        if (letters.starts_with("qdrant")) compare(letters.substr(6), whole);
        compare(alone, whole);
        if (has_own_name(each)) compare(alone, letters_of(each.name()));
    }
    return best;
}

}  // namespace grape::net::server::settings
