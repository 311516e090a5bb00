#include "core/index/text/typos.h"

#include <algorithm>
#include <array>

#include "core/base/check.h"
#include "core/index/text/letters.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

constexpr size_t kTypoLengthMax = 64;  // longer words must match exactly
constexpr size_t kTypoTokenMax = kTypoLengthMax + Typos::kErrorsMax;

struct Spelling {
    explicit Spelling(std::string_view text) {
        while (!text.empty() && size < kTypoTokenMax) characters[size++] = take_character(text);
    }
    std::array<char32_t, kTypoTokenMax> characters;
    size_t size = 0;
};

// The optimal string alignment distance, or more than `limit` if it is larger than that.
unsigned errors_between(const Spelling& a, const Spelling& b, unsigned limit) {
    std::array<std::array<unsigned, kTypoTokenMax + 1>, 3> rows;
    for (size_t j = 0; j <= b.size; ++j) rows[0][j] = static_cast<unsigned>(j);
    for (size_t i = 1; i <= a.size; ++i) {
        auto& row = rows[i % 3];
        const auto &above = rows[(i + 2) % 3], &two_above = rows[(i + 1) % 3];
        unsigned least = row[0] = static_cast<unsigned>(i);
        for (size_t j = 1; j <= b.size; ++j) {
            const char32_t first = a.characters[i - 1], second = b.characters[j - 1];
            row[j] =
                std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + (first == second ? 0 : 1)});
            if (i > 1 && j > 1 && first == b.characters[j - 2] && second == a.characters[i - 2])
                row[j] = std::min(row[j], two_above[j - 2] + 1);
            least = std::min(least, row[j]);
        }
        if (least > limit) return least;
    }
    return rows[a.size % 3][b.size];
}

bool has_digit(std::string_view word) {
    while (!word.empty()) {
        const char32_t character = take_character(word);
        if (is_alphanumeric(character) && !is_alphabetic(character)) return true;
    }
    return false;
}

bool has_more_bits(uint64_t bits, unsigned count) {
    for (unsigned i = 0; i < count; ++i) bits &= bits - 1;
    return bits != 0;
}

}  // namespace

Typos::Shape::Shape(std::string_view text) {
    for (size_t i = 0; i < text.size(); ++i) {
        if (i + 1 != text.size() && (static_cast<uint8_t>(text[i + 1]) & 0xC0) == 0x80) continue;
        ++length;
        characters |= uint64_t{1} << (static_cast<uint8_t>(text[i]) % 64);
    }
}

unsigned Typos::errors_allowed(std::string_view word) {
    if (has_digit(word)) return 0;
    const size_t length = count_characters(word);
    return length < 4 || length > kTypoLengthMax ? 0 : length < 8 ? 1 : kErrorsMax;
}

Typos::Typos(std::span<const std::string> words) {
    words_.reserve(words.size());
    for (const std::string& each : words)
        words_.push_back({each, Shape(each), errors_allowed(each)});
}

void Typos::for_each_match(std::string_view token,
                           const std::function<void(size_t, unsigned)>& visit) const {
    const Shape shape(token);
    for (size_t i = 0; i < words_.size(); ++i) {
        const Word& word = words_[i];
        const unsigned limit = word.errors_max;
        if (shape.length + limit < word.shape.length || shape.length > word.shape.length + limit ||
            has_more_bits(shape.characters & ~word.shape.characters, limit) ||
            has_more_bits(word.shape.characters & ~shape.characters, limit)) {
            continue;
        }
        if (token == word.text) {
            visit(i, 0);
        } else if (limit != 0) {
            GRAPE_DCHECK(shape.length <= kTypoTokenMax);
            const unsigned errors = errors_between(Spelling(word.text), Spelling(token), limit);
            if (errors <= limit && !has_digit(token)) visit(i, errors);
        }
    }
}

bool Typos::has_match(std::string_view token) const {
    bool out = false;
    for_each_match(token, [&out](size_t, unsigned) { out = true; });
    return out;
}

}  // namespace grape::index::text
