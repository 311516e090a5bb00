// RapidJSON's reader with Grape's settings, and the base class of its event handlers. Only
// core/base/json*.cc and payload_text.cc include this header.
//
// RapidJSON checks its own logic with assert(). These checks are disabled here, because a library
// must not abort the application's process. Invalid input is reported by RapidJSON's parse codes
// and, for lone low surrogates and text after a NUL, by checks in this file.
// The iterative reader is used, so that deeply nested input cannot overflow the stack.
// Real numbers are parsed again by std::from_chars, because RapidJSON 1.1.0 reads 0.0e-183 as
// 2e-202, even with its flag for full precision.
// Not thread-safe: a handler belongs to one call of read_json().
#pragma once

#include <charconv>
#include <cmath>
#include <cstring>
#include <string_view>
#include <vector>

#include "core/base/limits.h"
#include "core/base/real.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

#define RAPIDJSON_ASSERT(x) static_cast<void>(0)

// RapidJSON 1.1.0 adds an offset to a null pointer before its first allocation. Without this
// attribute, UndefinedBehaviorSanitizer would report that.
#ifdef __clang__
#pragma clang attribute push(__attribute__((no_sanitize("pointer-overflow"))), apply_to = function)
#endif
#include <rapidjson/memorystream.h>
#include <rapidjson/reader.h>
#ifdef __clang__
#pragma clang attribute pop
#endif

namespace grape::base {
struct StackOnVector {};  // selects the stack below
}  // namespace grape::base

// Replaces RapidJSON's own stack, which adds to a null pointer (undefined behaviour) and writes to
// one if malloc fails. This one has only the functions that the reader uses, and throws
// std::bad_alloc.
template <>
class rapidjson::internal::Stack<grape::base::StackOnVector> {
  public:
    Stack(grape::base::StackOnVector*, size_t) {}

    void Clear() { size_ = 0; }
    template <typename T>
    T* Push(size_t count = 1) {
        const size_t bytes = sizeof(T) * count;
        if (memory_.size() - size_ < bytes) grow(bytes);
        size_ += bytes;
        return reinterpret_cast<T*>(memory_.data() + size_ - bytes);
    }
    template <typename T>
    T* Pop(size_t count) {
        size_ -= sizeof(T) * count;
        return reinterpret_cast<T*>(memory_.data() + size_);
    }
    template <typename T>
    T* Top() {
        return reinterpret_cast<T*>(memory_.data() + size_ - sizeof(T));
    }

  private:
    // Push() runs for each character, and is only inlined without this.
    [[gnu::noinline]] void grow(size_t bytes) { memory_.resize(2 * memory_.size() + bytes + 256); }

    std::vector<char> memory_;
    size_t size_ = 0;
};

namespace grape::base {

std::string_view describe(rapidjson::ParseErrorCode code);

// Base class of the event handlers: limits the depth and checks strings and real numbers. A handler
// function that returns false stops the reader.
class JsonHandler {
  public:
    explicit JsonHandler(const rapidjson::MemoryStream& stream) : stream_(stream) {}

    bool RawNumber(const char*, rapidjson::SizeType, bool) { return false; }
    bool too_deep() const { return too_deep_; }
    bool too_big() const { return too_big_; }

  protected:
    bool enter() {
        too_deep_ = depth_ == limits::json_depth_max;
        ++depth_;
        return !too_deep_;
    }
    void leave() { --depth_; }
    // Returns whether a string is valid UTF-8. RapidJSON has already checked everything except
    // escaped lone low surrogates (\udc00): it converts them to three invalid bytes, the first of
    // which is 0xED.
    static bool is_sound(const char* text, size_t size) {
        return std::memchr(text, 0xED, size) == nullptr || is_utf8({text, size});
    }

    // Parses the number that ends at the stream's position again, because `rough`, RapidJSON's
    // result, can be inexact. Returns false if the number is too large for a double. A number that
    // is too small becomes zero.
    bool read_real(double rough, double* value) const {
        const char* begin = stream_.src_;
        while (begin != stream_.begin_ && is_number_part(begin[-1])) --begin;
        const auto read = base::read_real(begin, stream_.src_, *value);
        if (read.ec == std::errc()) return true;
        *value = std::signbit(rough) ? -0.0 : 0.0;  // out of range: too small or too large
        return std::abs(rough) < 1;
    }
    static bool is_number_part(char c) {
        return (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '+' || c == 'e' || c == 'E';
    }

    const rapidjson::MemoryStream& stream_;
    size_t depth_ = 0;
    bool too_deep_ = false;
    bool too_big_ = false;  // a number is too large for a double
};

// RapidJSON's check of UTF-8 is too large to be inlined, and most characters are ASCII.
struct MostlyAscii : rapidjson::UTF8<> {
    template <typename Input, typename Output>
    static bool Validate(Input& in, Output& out) {
        if (static_cast<unsigned char>(in.Peek()) >= 0x80) return UTF8::Validate(in, out);
        out.Put(in.Take());
        return true;
    }
};

// Parses all of `text`. `stream` must be at its start, and `handler` must use `stream`.
template <typename Handler>
Status read_json(std::string_view text, rapidjson::MemoryStream& stream, Handler& handler) {
    constexpr unsigned kFlags =
        rapidjson::kParseValidateEncodingFlag | rapidjson::kParseIterativeFlag;
    rapidjson::GenericReader<MostlyAscii, MostlyAscii, StackOnVector> reader;
    const rapidjson::ParseResult parsed = reader.template Parse<kFlags>(stream, handler);
    if (handler.too_deep()) {
        return Status::make_limit("JSON: byte ", parsed.Offset(), ": nested too deeply (maximum ",
                                  limits::json_depth_max, " levels)")
            .because(base::Reason::invalid_json);
    }
    if (parsed.IsError()) {
        const auto code = handler.too_big() ? rapidjson::kParseErrorNumberTooBig : parsed.Code();
        return Status::make_invalid("JSON: byte ", parsed.Offset(), ": ", describe(code))
            .because(base::Reason::invalid_json);
    }
    // RapidJSON's stream returns NUL at its end, so the reader also stops at a NUL in the text.
    if (stream.Tell() != text.size()) {
        return Status::make_invalid("JSON: byte ", stream.Tell(),
                                    ": unexpected text after the value")
            .because(base::Reason::invalid_json);
    }
    return Status();
}

}  // namespace grape::base
