// Searches for strings and wildcard patterns in a text. The time is linear in the length of the
// text, whatever the pattern is. Immutable and thread-safe.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "core/base/result.h"

namespace grape::index::text {

// Returns the same string for texts that differ only in case, or in the composition of accents.
std::string without_case(std::string_view text);

class Substring {
  public:
    explicit Substring(std::string wanted);
    bool is_in(std::string_view text) const;

  private:
    // Returns how many bytes of `wanted_` match after `next`, if `matched` did before it.
    size_t advance(size_t matched, char next) const;

    std::string wanted_;
    std::vector<uint32_t> fallback_;  // of Knuth-Morris-Pratt; empty if `wanted_` is short
};

// `*` stands for any characters, `?` for one, and a backslash makes the next character plain. The
// pattern must match the whole text.
class Wildcard {
  public:
    // Returns Code::limit if the pattern is too long, and Code::invalid if it ends in an escape.
    static base::Result<Wildcard> make(std::string_view pattern, bool ignores_case);

    bool matches(std::string_view text) const;
    // All matching texts begin with these bytes.
    const std::string& prefix() const { return prefix_; }

  private:
    // Bit i is set if the first i characters of the pattern, not counting `*`, match the text so
    // far.
    using States = std::bitset<base::limits::wildcard_characters_max + 1>;

    States after(const States& states, char32_t character) const;

    bool ignores_case_ = false;
    std::string prefix_;
    size_t length_ = 0;  // the last state
    States stars_;       // states that are followed by `*`
    States any_;         // states that `?` leads to
    // The states that each plain character leads to, sorted by character.
    std::vector<std::pair<char32_t, States>> plain_;
};

}  // namespace grape::index::text
