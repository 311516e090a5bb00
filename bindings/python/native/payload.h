// Converts payloads in binary form (docs/formats/payload.md) to Python objects. The library has
// validated them.
#pragma once

#include <array>
#include <string_view>

#include "bindings/python/native/python.h"

namespace grape::python {

// From kInteger on, the two low bits of a tag are the logarithm of a width in bytes.
enum ValueTag : uint8_t {
    kNull,
    kFalse,
    kTrue,
    kText,
    kReal,
    kUnsigned,
    kInteger = 8,
    kArray = 16,
    kObject = 24
};

inline uint8_t tag_of(std::string_view value) {
    return static_cast<uint8_t>(value[0]);
}

inline uint64_t little_endian(std::string_view bytes) {
    uint64_t number = 0;
    for (size_t i = bytes.size(); i-- > 0;) number = number << 8 | static_cast<uint8_t>(bytes[i]);
    return number;
}

// Returns the 64 bits of any number.
inline int64_t bits_of(std::string_view value) {
    const size_t unused = 64 - 8 * (value.size() - 1);
    return static_cast<int64_t>(little_endian(value.substr(1)) << unused) >> unused;
}

// An array or an object. Its tables have the end of each key and of each value.
class Container {
  public:
    explicit Container(std::string_view value)
        : value_(value), width_(size_t{1} << (tag_of(value) & 3)), size_(number(0)) {
        if (tag_of(value) >= kObject) key_count_ = size_;
        keys_ = value.substr(1 + (1 + key_count_ + size_) * width_);
        values_ = keys_.substr(key_count_ == 0 ? 0 : number(key_count_));
    }

    size_t size() const { return size_; }
    std::string_view key(size_t i) const { return item(keys_, 0, i); }
    std::string_view value(size_t i) const { return item(values_, key_count_, i); }

  private:
    size_t number(size_t i) const {
        return static_cast<size_t>(little_endian(value_.substr(1 + i * width_, width_)));
    }
    std::string_view item(std::string_view items, size_t table, size_t i) const {
        const size_t begin = i == 0 ? 0 : number(table + i);
        return items.substr(begin, number(table + i + 1) - begin);
    }

    std::string_view value_, keys_, values_;
    size_t width_, size_, key_count_ = 0;
};

// The payloads must outlive it.
class PayloadDecoder {
  public:
    // Returns nothing if an exception was raised.
    Ref decode(std::string_view value);

  private:
    Ref decode_container(std::string_view value, bool is_object);
    Ref key_object(std::string_view key);

    // The payloads of a reply mostly have the same keys, and share their objects.
    std::array<std::pair<std::string_view, Ref>, 64> keys_;
};

}  // namespace grape::python
