// Typos: finds out which words of a query a token equals, apart from typing errors. An error is a
// missing, an extra or a wrong character, or two swapped neighbours. Words of 4 characters may have
// one, and words of 8 two. Words with a digit may have none, because other numbers and codes are
// other things. Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace grape::index::text {

class Typos {
  public:
    static constexpr unsigned kErrorsMax = 2;
    static unsigned errors_allowed(std::string_view word);

    explicit Typos(std::span<const std::string> words);
    // Visits the position of each word that the token matches, and the number of errors.
    void for_each_match(std::string_view token,
                        const std::function<void(size_t word, unsigned errors)>& visit) const;
    bool has_match(std::string_view token) const;

  private:
    // Rules out most tokens quickly: an error adds at most one bit, and removes at most one.
    struct Shape {
        explicit Shape(std::string_view text);
        size_t length = 0;        // in characters
        uint64_t characters = 0;  // a bit for each, chosen by its last byte
    };
    struct Word {
        std::string text;
        Shape shape;
        unsigned errors_max = 0;
    };

    std::vector<Word> words_;
};

}  // namespace grape::index::text
