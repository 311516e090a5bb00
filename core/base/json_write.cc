#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "core/base/json.h"
#include "core/base/real.h"
#include "core/base/utf8.h"

namespace grape::base {
namespace {

constexpr size_t kNumberBytesMax = 32;

// Appends `digits`, and ".0" if they look like an integer, so that they are parsed as a real.
void append_number(std::string& out, std::string_view digits) {
    out.append(digits);
    if (std::ranges::none_of(digits, [](char c) { return c == '.' || c == 'e'; })) out.append(".0");
}

template <typename Number>
std::string_view print(std::array<char, kNumberBytesMax>& buffer, Number number) {
    const auto result = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number);
    return {buffer.data(), static_cast<size_t>(result.ptr - buffer.data())};
}

void append_escaped(std::string& out, unsigned char c) {
    constexpr std::string_view digits = "0123456789abcdef";
    constexpr std::string_view letters = "\bb\ff\nn\rr\tt\"\"\\\\";
    out.push_back('\\');
    for (size_t i = 0; i < letters.size(); i += 2) {
        if (letters[i] == static_cast<char>(c)) {
            out.push_back(letters[i + 1]);
            return;
        }
    }
    out.append("u00");
    out.push_back(digits[c >> 4]);
    out.push_back(digits[c & 15]);
}

void append_string(std::string& out, std::string_view text) {
    const bool sound = is_utf8(text);
    out.push_back('"');
    size_t copied = 0;
    for (size_t i = 0; i < text.size(); ++i) {
        const auto c = static_cast<unsigned char>(text[i]);
        const bool replace = c >= 0x80 && !sound;
        if (c >= 0x20 && c != '"' && c != '\\' && !replace) continue;
        out.append(text, copied, i - copied);
        copied = i + 1;
        if (replace) {
            out.append("\xEF\xBF\xBD");
        } else {
            append_escaped(out, c);
        }
    }
    out.append(text, copied);
    out.push_back('"');
}

std::string sound_copy(std::string_view text) {
    if (is_utf8(text)) return std::string(text);
    std::string out;
    for (const char c : text)
        static_cast<unsigned char>(c) < 0x80 ? out += c : out += "\xEF\xBF\xBD";
    return out;
}

}  // namespace

void JsonWriter::separate() {
    if (needs_comma_) out_->push_back(',');
    needs_comma_ = true;
}

JsonWriter& JsonWriter::add(JsonValue value) {
    JsonValue& parent = *open_.back();
    JsonValue& place = open_.size() == 1            ? parent
                       : parent.is(JsonKind::array) ? parent.items().emplace_back()
                                                    : parent.members().back().second;
    place = std::move(value);
    if (place.is(JsonKind::array) || place.is(JsonKind::object)) open_.push_back(&place);
    return *this;
}

JsonWriter& JsonWriter::open(char bracket) {
    if (out_ == nullptr)
        return add(bracket == '[' ? JsonValue::make_array() : JsonValue::make_object());
    separate();
    out_->push_back(bracket);
    needs_comma_ = false;
    return *this;
}

JsonWriter& JsonWriter::close(char bracket) {
    out_ == nullptr ? open_.pop_back() : out_->push_back(bracket);
    needs_comma_ = true;
    return *this;
}

JsonWriter& JsonWriter::begin_object() {
    return open('{');
}

JsonWriter& JsonWriter::end_object() {
    return close('}');
}

JsonWriter& JsonWriter::begin_array() {
    return open('[');
}

JsonWriter& JsonWriter::end_array() {
    return close(']');
}

JsonWriter& JsonWriter::key(std::string_view name) {
    if (out_ == nullptr) {
        open_.back()->members().emplace_back(name, JsonValue());
        return *this;
    }
    constexpr size_t kShortBytes = 32;
    char text[kShortBytes + 4] = {',', '"'};  // Nearly all keys take one append.
    char* end = text + 2;
    for (const char c : name.substr(0, kShortBytes)) {
        if (static_cast<signed char>(c) <= '"' || c == '\\') break;
        *end++ = c;
    }
    if (static_cast<size_t>(end - text) == name.size() + 2) {
        end = std::copy_n("\":", 2, end);
        const char* const begin = needs_comma_ ? text : text + 1;
        out_->append(begin, static_cast<size_t>(end - begin));
    } else {
        separate();
        append_string(*out_, name);
        out_->push_back(':');
    }
    needs_comma_ = false;
    return *this;
}

JsonWriter& JsonWriter::null() {
    return out_ == nullptr ? add({}) : raw("null");
}

JsonWriter& JsonWriter::value(bool value) {
    return out_ == nullptr ? add(JsonValue::of(value)) : raw(value ? "true" : "false");
}

JsonWriter& JsonWriter::value(int64_t value) {
    std::array<char, kNumberBytesMax> buffer;
    return out_ == nullptr ? add(JsonValue::of_integer(value)) : raw(print(buffer, value));
}

JsonWriter& JsonWriter::value(uint64_t value) {
    std::array<char, kNumberBytesMax> buffer;
    return out_ == nullptr ? add(JsonValue::of_unsigned(value)) : raw(print(buffer, value));
}

JsonWriter& JsonWriter::value(double value) {
    if (!std::isfinite(value)) return null();
    if (out_ == nullptr) return add(JsonValue::of_real(value));
    std::array<char, kNumberBytesMax> buffer;
    separate();
    append_number(*out_, print(buffer, value));
    return *this;
}

JsonWriter& JsonWriter::value(float value) {
    if (!std::isfinite(value)) return null();
    std::array<char, kNumberBytesMax> buffer;
    const std::string_view digits = print(buffer, value);
    // JSON parsers, including Grape's, parse a double and then round it to a float. For about one
    // in several hundred million floats, the shortest digits then yield a neighbouring float. Write
    // such a number with the digits of a double instead. Trying all floats from 1/1024 to 1024,
    // where most scores and elements of vectors are, shows that none of them needs this.
    double read = value;
    if (out_ == nullptr || std::abs(value) < 1.0F / 1024 || std::abs(value) >= 1024)
        read_real(digits.data(), digits.data() + digits.size(), read);
    if (static_cast<float>(read) != value) return this->value(static_cast<double>(value));
    if (out_ == nullptr) return add(JsonValue::of_real(read));
    separate();
    append_number(*out_, digits);
    return *this;
}

JsonWriter& JsonWriter::value(std::string_view value) {
    if (out_ == nullptr) return add(JsonValue::of_string(sound_copy(value)));
    separate();
    append_string(*out_, value);
    return *this;
}

JsonWriter& JsonWriter::raw(std::string_view json) {
    GRAPE_DCHECK(out_ != nullptr);
    separate();
    out_->append(json);
    return *this;
}

JsonWriter& JsonWriter::value(const JsonValue& tree) {
    switch (tree.kind()) {
        case JsonKind::null:
            return null();
        case JsonKind::boolean:
            return value(tree.as_bool());
        case JsonKind::integer:
            return value(tree.as_integer());
        case JsonKind::unsigned_integer:
            return value(tree.as_unsigned());
        case JsonKind::real:
            return value(tree.as_real());
        case JsonKind::string:
            return value(std::string_view(tree.as_string()));
        case JsonKind::array:
            begin_array();
            for (const JsonValue& item : tree.items()) value(item);
            return end_array();
        case JsonKind::object:
            begin_object();
            for (const JsonValue::Member& member : tree.members()) {
                key(member.first).value(member.second);
            }
            return end_object();
    }
    return *this;
}

}  // namespace grape::base
