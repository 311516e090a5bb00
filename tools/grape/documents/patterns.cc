#include "tools/grape/documents/patterns.h"

#include <cctype>
#include <cstdint>
#include <utility>

#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

bool is_in_class(std::string_view name, uint8_t byte) {
    const std::pair<std::string_view, int> classes[] = {
        {"alnum", std::isalnum(byte)}, {"alpha", std::isalpha(byte)},
        {"blank", std::isblank(byte)}, {"cntrl", std::iscntrl(byte)},
        {"digit", std::isdigit(byte)}, {"graph", std::isgraph(byte)},
        {"lower", std::islower(byte)}, {"print", std::isprint(byte)},
        {"punct", std::ispunct(byte)}, {"space", std::isspace(byte)},
        {"upper", std::isupper(byte)}, {"xdigit", std::isxdigit(byte)}};
    for (const auto& [each, contains] : classes) {
        if (each == name) return contains != 0;
    }
    return false;
}

// `glob` begins with a set such as [a-z]. Returns its length if it contains the byte, else 0.
size_t match_set(std::string_view glob, uint8_t byte) {
    const bool is_negated = glob.starts_with("[!") || glob.starts_with("[^");
    const size_t first = is_negated ? 2 : 1;
    size_t at = first;
    const auto take = [&] {
        if (glob[at] == '\\' && at + 1 < glob.size()) ++at;
        return static_cast<uint8_t>(glob[at++]);
    };
    bool contains = false;
    while (at < glob.size() && (at == first || glob[at] != ']')) {
        const size_t end = glob.substr(at).starts_with("[:") ? glob.find(":]", at + 2) : glob.npos;
        if (end != glob.npos) {
            contains = contains || is_in_class(glob.substr(at + 2, end - at - 2), byte);
            at = end + 2;
            continue;
        }
        const uint8_t low = take();
        uint8_t high = low;
        if (at + 1 < glob.size() && glob[at] == '-' && glob[at + 1] != ']') {
            ++at;
            high = take();
        }
        contains = contains || byte == low || (low <= byte && byte <= high);
    }
    return at < glob.size() && contains != is_negated ? at + 1 : 0;
}

// Returns the length of the first element of `glob` if it matches the byte, else 0.
size_t match_byte(std::string_view glob, char byte) {
    if (glob[0] == '[') return match_set(glob, static_cast<uint8_t>(byte));
    if (glob[0] == '\\') return glob.size() > 1 && glob[1] == byte ? 2 : 0;
    return glob[0] == '?' || glob[0] == byte ? 1 : 0;
}

// Matches a sequence with a pattern in which a star stands for any number of items. Only the last
// star is ever extended. `step(at, item)` returns the length of the element that matches, or 0.
bool match_with_stars(size_t length, size_t items, const auto& is_star, const auto& step) {
    size_t at = 0, after_star = 0, star_end = 0;
    for (size_t item = 0; item < items;) {
        if (at < length && is_star(at)) {
            after_star = ++at;
            star_end = item;
        } else if (const size_t taken = at < length ? step(at, item) : 0) {
            at += taken;
            ++item;
        } else if (after_star != 0) {
            at = after_star;
            item = ++star_end;
        } else {
            return false;
        }
    }
    while (at < length && is_star(at)) ++at;
    return at == length;
}

bool match_name(std::string_view glob, std::string_view name) {
    return match_with_stars(
        glob.size(), name.size(), [&](size_t at) { return glob[at] == '*'; },
        [&](size_t at, size_t item) { return match_byte(glob.substr(at), name[item]); });
}

// Removes a carriage return, and the spaces at the end that are not escaped.
std::string_view without_padding(std::string_view line) {
    if (line.ends_with('\r')) line.remove_suffix(1);
    size_t size = 0;
    for (size_t i = 0; i < line.size(); ++i) {
        if (line[i] == ' ') continue;
        if (line[i] == '\\') ++i;
        size = i + 1;
    }
    return line.substr(0, size);
}

}  // namespace

void Patterns::add(std::string_view lines) {
    for (const std::string& whole : support::split(lines, '\n')) {
        std::string_view line = without_padding(whole);
        if (line.starts_with('#')) continue;
        Pattern pattern;
        pattern.is_negated = line.starts_with('!');
        if (pattern.is_negated) line.remove_prefix(1);
        pattern.needs_folder = line.ends_with('/');
        if (pattern.needs_folder) line.remove_suffix(1);
        if (line.empty()) continue;
        if (!line.contains('/')) pattern.names.emplace_back("**");
        if (line.starts_with('/')) line.remove_prefix(1);
        for (const std::string& name : support::split(line, '/')) {
            const bool has_only_stars = name.size() > 1 && name.find_first_not_of('*') == name.npos;
            pattern.names.push_back(has_only_stars ? "**" : name);
        }
        // `a/**` matches everything in `a`, but not `a` itself.
        if (pattern.names.back() == "**") pattern.names.emplace_back("*");
        patterns_.push_back(std::move(pattern));
    }
}

bool Patterns::Pattern::matches(const std::vector<std::string>& path, bool is_folder) const {
    const auto is_star = [&](size_t at) { return names[at] == "**"; };
    const auto step = [&](size_t at, size_t item) -> size_t {
        return match_name(names[at], path[item]) ? 1 : 0;
    };
    return (is_folder || !needs_folder) &&
           match_with_stars(names.size(), path.size(), is_star, step);
}

// Tries two names that no pattern spells out.
bool Patterns::Pattern::leaves_out_all(const Spared& files) const {
    const auto matches_name = [&](const char* name) {
        return matches(support::split(files.folder + name + files.ending, '/'), false);
    };
    return !is_negated && matches_name("\1") && matches_name("\2\2");
}

std::optional<bool> Patterns::match(std::string_view path, bool is_folder,
                                    const std::optional<Spared>& spared) const {
    if (patterns_.empty()) return std::nullopt;
    const std::vector<std::string> names = support::split(path, '/');
    for (size_t i = patterns_.size(); i-- > 0;) {
        const Pattern& pattern = patterns_[i];
        if (pattern.matches(names, is_folder) && !(spared && pattern.leaves_out_all(*spared)))
            return !pattern.is_negated;
    }
    return std::nullopt;
}

}  // namespace grape::cli::documents
