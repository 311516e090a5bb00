#include "core/index/text/patterns.h"

#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/index/text/letters.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {

namespace {

// Other programs turn a Turkish capital I with a dot into an i and a combining dot.
char32_t take_without_dot(std::string_view& text) {
    constexpr std::string_view kDot = "\u0307";
    const char32_t character = take_character(text);
    if (character == 'i' && text.starts_with(kDot)) text.remove_prefix(kDot.size());
    return character;
}

}  // namespace

std::string without_case(std::string_view text) {
    std::string composed, out;
    out.reserve(text.size());
    for (text = normalize(text, Normal::nfc, composed); !text.empty();) {
        for (const char32_t each : CaseFolded(take_without_dot(text))) append_character(out, each);
    }
    return out;
}

Substring::Substring(std::string wanted) : wanted_(std::move(wanted)) {
    constexpr size_t kShortBytes = 64;  // find() is faster, but may compare them at each position
    if (wanted_.size() <= kShortBytes) return;
    fallback_.resize(wanted_.size());
    for (size_t i = 1; i < wanted_.size(); ++i)
        fallback_[i] = static_cast<uint32_t>(advance(fallback_[i - 1], wanted_[i]));
}

size_t Substring::advance(size_t matched, char next) const {
    GRAPE_DCHECK(matched < wanted_.size());
    while (matched > 0 && wanted_[matched] != next) matched = fallback_[matched - 1];
    return matched + (wanted_[matched] == next ? 1 : 0);
}

bool Substring::is_in(std::string_view text) const {
    if (fallback_.empty()) return text.contains(wanted_);
    size_t matched = 0;
    for (const char next : text) {
        matched = advance(matched, next);
        if (matched == wanted_.size()) return true;
    }
    return false;
}

base::Result<Wildcard> Wildcard::make(std::string_view pattern, bool ignores_case) {
    const std::string folded = ignores_case ? without_case(pattern) : std::string();
    if (ignores_case) pattern = folded;
    if (count_characters(pattern) > base::limits::wildcard_characters_max) {
        return base::Status::make_limit("is too long (maximum ",
                                        base::limits::wildcard_characters_max, " characters)");
    }
    Wildcard out;
    out.ignores_case_ = ignores_case;
    std::map<char32_t, States> plain;
    while (!pattern.empty()) {
        char32_t character = take_character(pattern);
        if (character == '*') {
            out.stars_.set(out.length_);
            continue;
        }
        ++out.length_;
        if (character == '?') {
            out.any_.set(out.length_);
            continue;
        }
        if (character == '\\') {
            if (pattern.empty())
                return base::Status::make_invalid("ends with a backslash; write two to match one");
            character = take_character(pattern);
        }
        plain[character].set(out.length_);
        if (!ignores_case && out.stars_.none() && out.any_.none())
            append_character(out.prefix_, character);
    }
    out.plain_.assign(plain.begin(), plain.end());
    return out;
}

Wildcard::States Wildcard::after(const States& states, char32_t character) const {
    const auto found =
        std::ranges::lower_bound(plain_, character, {}, &std::pair<char32_t, States>::first);
    if (found == plain_.end() || found->first != character) return states & stars_;
    return (states & stars_) | ((states << 1) & found->second);
}

bool Wildcard::matches(std::string_view text) const {
    std::string composed;
    if (ignores_case_) text = normalize(text, Normal::nfc, composed);
    States states(1);
    while (!text.empty() && states.any()) {
        if (states[length_] && stars_[length_]) return true;
        const char32_t character = ignores_case_ ? take_without_dot(text) : take_character(text);
        // `?` takes a whole character, also if that folds to several.
        const States skipped = (states << 1) & any_;
        if (ignores_case_) {
            for (const char32_t each : CaseFolded(character)) states = after(states, each);
        } else {
            states = after(states, character);
        }
        states |= skipped;
    }
    return states[length_];
}

}  // namespace grape::index::text
