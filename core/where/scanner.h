// Splits the text of an expression into words, symbols, fields and values. The parser says what it
// expects next, because a field and a value can look the same. Not thread-safe: belongs to one
// parser.
#pragma once

#include <string>
#include <string_view>

#include "core/base/json.h"

namespace grape::where {

class Scanner {
  public:
    explicit Scanner(std::string_view text) : text_(text) {}

    bool at_end();
    // These skip the word or symbol and return true if it comes next. Case does not matter in
    // words.
    bool take_word(std::string_view word);
    bool take_symbol(std::string_view symbol);

    // Reads the path of a payload field: a.b, a[].b, a[3] or "a b".c.
    std::string field();
    // Reads text, a number or a boolean.
    base::JsonValue value();
    base::JsonValue text();
    base::JsonValue number_or_date();

    // These record an error, and skip the rest of the text. Only the first error counts.
    void wrong(const std::string& what);     // "character 7: WHAT"
    void expected(const std::string& what);  // "character 7: expected WHAT, got '...'"
    const base::Status& status() const { return status_; }

  private:
    void skip_blanks();
    // Returns the unquoted word at the current position, which may be empty, without skipping it.
    std::string_view word();
    base::JsonValue quoted();
    void take_step();
    void error_at(size_t at, const std::string& what);

    std::string_view text_;
    base::Status status_;
    size_t at_ = 0;
    size_t bare_end_ = std::string_view::npos;  // end of the last value without quotes
};

}  // namespace grape::where
