#include "core/where/scanner.h"

#include <algorithm>
#include <cmath>

#include "core/base/datetime.h"

namespace grape::where {
namespace {

using base::cat;

constexpr std::string_view kBlanks = " \t\r\n";

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

// The characters of a key without quotes; see docs/requests.md, Paths.
bool is_key(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) || c == '_' ||
           c == '-' || static_cast<unsigned char>(c) >= 0x80;
}

std::string lowered(std::string_view text) {
    std::string out(text);
    for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return out;
}

bool is_reserved(std::string_view word) {
    constexpr std::string_view kWords[] = {"and", "or", "not", "in", "is", "null", "empty"};
    const std::string lower = lowered(word);
    return std::find(std::begin(kWords), std::end(kWords), lower) != std::end(kWords);
}

}  // namespace

void Scanner::skip_blanks() {
    at_ = std::min(text_.find_first_not_of(kBlanks, at_), text_.size());
}

bool Scanner::at_end() {
    skip_blanks();
    return at_ == text_.size();
}

std::string_view Scanner::word() {
    skip_blanks();
    size_t end = at_;
    while (end < text_.size() && (is_key(text_[end]) || text_[end] == '.' || text_[end] == '+')) {
        ++end;
    }
    return text_.substr(at_, end - at_);
}

bool Scanner::take_word(std::string_view wanted) {
    const std::string_view next = word();
    if (lowered(next) != wanted) return false;
    at_ += next.size();
    return true;
}

bool Scanner::take_symbol(std::string_view symbol) {
    skip_blanks();
    if (!text_.substr(at_).starts_with(symbol)) return false;
    at_ += symbol.size();
    return true;
}

std::string Scanner::field() {
    const std::string_view first = word();
    if (is_reserved(first)) {
        expected("the name of a payload field (in double quotes if it is a reserved word)");
    }
    const size_t begin = at_;
    do {
        take_step();
    } while (at_ < text_.size() && text_[at_] == '.' && ++at_ > 0);
    return std::string(text_.substr(begin, at_ - begin));
}

// Skips a key with its indexes, such as `a`, `"a b"[]` or `a[3]`.
void Scanner::take_step() {
    const size_t begin = at_;
    if (at_ < text_.size() && text_[at_] == '"') {
        const size_t end = text_.find('"', at_ + 1);
        if (end == std::string_view::npos) return wrong("the closing \" is missing");
        at_ = end + 1;
    } else {
        while (at_ < text_.size() && is_key(text_[at_])) ++at_;
    }
    if (at_ == begin) return expected("the name of a payload field");
    while (at_ < text_.size() && text_[at_] == '[') {
        size_t end = at_ + 1;
        while (end < text_.size() && is_digit(text_[end])) ++end;
        if (end == text_.size() || text_[end] != ']')
            return wrong("expected [] or an index, such as [3]");
        at_ = end + 1;
    }
}

// Reads text in quotes. A doubled quote stands for the quote itself.
base::JsonValue Scanner::quoted() {
    const size_t begin = at_;
    const char quote = text_[at_++];
    std::string value;
    while (true) {
        const size_t end = text_.find(quote, at_);
        if (end == std::string_view::npos) {
            error_at(begin, cat("the closing ", std::string(1, quote), " is missing"));
            break;
        }
        value += text_.substr(at_, end - at_);
        at_ = end + 1;
        if (at_ == text_.size() || text_[at_] != quote) break;
        value += quote;
        ++at_;
    }
    return base::JsonValue::of_string(std::move(value));
}

base::JsonValue Scanner::value() {
    skip_blanks();
    if (at_ < text_.size() && (text_[at_] == '\'' || text_[at_] == '"')) return quoted();
    const std::string_view next = word();
    if (lowered(next) == "null") wrong("null has no value; use `is null` or `is empty`");
    if (next.empty() || is_reserved(next)) expected("a value");
    if (!status_.ok()) return {};
    const std::string lower = lowered(next);
    base::JsonValue read;
    if (lower == "true" || lower == "false") {
        read = base::JsonValue::of(lower == "true");
    } else if (is_digit(next[0]) || next[0] == '-' || next[0] == '+' || next[0] == '.') {
        const base::Result<base::JsonValue> number = base::parse_json(next);
        if (!number.ok() || !number->is_number()) {
            wrong(cat("'", next, "' is not a number; write text in quotes"));
            return {};
        }
        read = number.value();
    } else {
        read = base::JsonValue::of_string(std::string(next));
    }
    at_ += next.size();
    bare_end_ = at_;
    return read;
}

base::JsonValue Scanner::text() {
    skip_blanks();
    const size_t begin = at_;
    base::JsonValue read = value();
    if (!read.is(base::JsonKind::string)) error_at(begin, "expected text; write it in quotes");
    return read;
}

base::JsonValue Scanner::number_or_date() {
    skip_blanks();
    const size_t begin = at_;
    base::JsonValue read = value();
    if (read.is_number() || base::parse_datetime_us(read.as_string())) return read;
    error_at(begin, "expected a number, or a date such as '2024-02-29'");
    return {};
}

void Scanner::error_at(size_t at, const std::string& what) {
    at_ = text_.size();
    if (!status_.ok()) return;
    // Count characters, not bytes.
    const auto before =
        std::count_if(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(at),
                      [](char c) { return (static_cast<unsigned char>(c) & 0xC0u) != 0x80u; });
    status_ = base::Status::make_invalid("character ", before + 1, ": ", what)
                  .because(base::Reason::invalid_expression);
}

void Scanner::wrong(const std::string& what) {
    skip_blanks();
    error_at(at_, what);
}

void Scanner::expected(const std::string& what) {
    const std::string_view next = word();
    const std::string_view shown = next.empty() ? text_.substr(at_, 1) : next;
    const bool after_bare = text_.find_first_not_of(kBlanks, bare_end_) == at_;
    wrong(cat("expected ", what, ", got ", shown.empty() ? "the end" : cat("'", shown, "'"),
              after_bare ? "; write text with spaces or symbols in quotes" : ""));
}

}  // namespace grape::where
