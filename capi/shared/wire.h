// Writer and Reader: the arguments and results of a call as bytes, for another process or for a
// server.
//
// Both have the same member functions, so one list of members describes both directions. Every
// value starts at a multiple of 8 bytes, so that the receiver can use arrays in place.
//
// Reader never reads past the end of the bytes. A value that does not fit makes all later reads
// fail, so callers check done() once, at the end. Strings and arrays point into the bytes.
// Not thread-safe: belongs to one call.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace grape::capi::shared {

// Starts each message. `bytes` is the size of the rest.
struct MessageHeader {
    uint64_t bytes = 0;
    uint32_t kind = 0;
    uint32_t unused = 0;
};

// Begins with space for the header, so that a small message is sent with one system call.
class Writer {
  public:
    Writer() : copied_(sizeof(MessageHeader), '\0') {}

    void set_header(uint32_t kind);
    template <typename T>
    void number(const T& value) {
        static_assert(std::is_arithmetic_v<T> || std::is_enum_v<T>);
        uint64_t raw = 0;
        std::memcpy(&raw, &value, sizeof(value));
        append(&raw, sizeof(raw));
    }
    void text(const char* text) {  // may be NULL
        const uint64_t size = text == nullptr ? 0 : std::strlen(text) + 1;
        number(size);
        array(text, size);
    }
    void string(std::string_view string) {
        number<uint64_t>(string.size());
        array(string.data(), string.size());
    }
    template <typename T>
    void array(const T* data, uint64_t count) {
        static_assert(std::is_arithmetic_v<T>);
        append(data, count * sizeof(T));
        pad();
    }
    template <typename T>
    void list(const std::vector<T>& values) {
        number<uint64_t>(values.size());
        array(values.data(), values.size());
    }
    // Appends a part of an array. pad() ends the array.
    void append(const void* data, uint64_t size);
    void pad();

    uint64_t size() const { return size_; }  // without the header
    // Calls `visit(data, size)` for the pieces in their order, until it returns an error.
    template <typename Visit>
    auto for_each(const Visit& visit) const -> decltype(visit("", size_t{0})) {
        size_t from = 0;
        for (const Piece& piece : pieces_) {
            auto status = visit(copied_.data() + from, piece.position - from);
            if (status.ok()) status = visit(piece.data, piece.size);
            if (!status.ok()) return status;
            from = piece.position;
        }
        return visit(copied_.data() + from, copied_.size() - from);
    }

  private:
    // Large data is not copied: it belongs to the caller until the bytes have been sent.
    struct Piece {
        size_t position;  // in `copied_`, where the piece belongs
        const char* data;
        size_t size;
    };

    std::string copied_;
    std::vector<Piece> pieces_;
    uint64_t size_ = 0;
};

class Reader {
  public:
    // `bytes` must be aligned to 8 bytes.
    explicit Reader(std::string_view bytes) : bytes_(bytes) {}

    template <typename T>
    void number(T& value) {
        static_assert(std::is_arithmetic_v<T> || std::is_enum_v<T>);
        const char* const from = take(sizeof(uint64_t));
        if (from == nullptr) return;
        if constexpr (std::is_same_v<T, bool>) {
            value = *from != 0;
        } else {
            std::memcpy(&value, from, sizeof(value));
        }
    }
    void text(const char*& text) {
        uint64_t size = 0;
        number(size);
        text = size == 0 ? nullptr : take(size);
        if (text != nullptr &&
            std::memchr(text, '\0', static_cast<size_t>(size)) != text + size - 1)
            fail();
        if (failed_) text = nullptr;
    }
    void string(std::string_view& string) {
        uint64_t size = 0;
        number(size);
        const char* const from = take(size);
        string = from == nullptr ? std::string_view()
                                 : std::string_view(from, static_cast<size_t>(size));
    }
    template <typename T>
    void array(const T*& data, uint64_t count) {
        static_assert(std::is_arithmetic_v<T>);
        data = count > bytes_.size() / sizeof(T)
                   ? fail()
                   : reinterpret_cast<const T*>(take(count * sizeof(T)));
    }
    template <typename T>
    void list(std::vector<T>& values) {
        uint64_t count = 0;
        const T* data = nullptr;
        number(count);
        array(data, count);
        if (data != nullptr) values.assign(data, data + count);
    }

    bool ok() const { return !failed_; }
    // Returns true if all bytes were read and no read failed.
    bool done() const { return !failed_ && position_ == bytes_.size(); }
    std::nullptr_t fail() {
        failed_ = true;
        return nullptr;
    }

  private:
    const char* take(uint64_t size) {
        if (failed_ || size > bytes_.size() - position_) return fail();
        const char* const from = bytes_.data() + position_;
        position_ =
            static_cast<size_t>(std::min<uint64_t>(bytes_.size(), position_ + (size + 7) / 8 * 8));
        return from;
    }

    std::string_view bytes_;
    size_t position_ = 0;
    bool failed_ = false;
};

}  // namespace grape::capi::shared
