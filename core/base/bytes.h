// Reads and writes numbers in byte strings: little-endian in files, big-endian in keys, so that
// keys sort in numeric order.
// Not thread-safe: a ByteReader belongs to one caller. The functions are pure.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

namespace grape::base {

using Bytes = std::span<const uint8_t>;
using MutableBytes = std::span<uint8_t>;

inline Bytes as_bytes(std::string_view text) {
    return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}
inline MutableBytes as_mutable_bytes(std::string& text) {
    return {reinterpret_cast<uint8_t*>(text.data()), text.size()};
}
inline std::string_view as_text(Bytes bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

template <typename T>
T load_le(const void* from) {
    T value;
    std::memcpy(&value, from, sizeof(T));
    if constexpr (std::endian::native == std::endian::big) value = std::byteswap(value);
    return value;
}
template <typename T>
void store_le(void* to, T value) {
    if constexpr (std::endian::native == std::endian::big) value = std::byteswap(value);
    std::memcpy(to, &value, sizeof(T));
}
template <typename T>
T load_be(const void* from) {
    T value;
    std::memcpy(&value, from, sizeof(T));
    if constexpr (std::endian::native == std::endian::little) value = std::byteswap(value);
    return value;
}

template <typename T>
void append_le(std::string& out, T value) {
    char raw[sizeof(T)];
    store_le(raw, value);
    out.append(raw, sizeof(T));
}
template <typename T>
void append_be(std::string& out, T value) {
    if constexpr (std::endian::native == std::endian::little) value = std::byteswap(value);
    char raw[sizeof(T)];
    std::memcpy(raw, &value, sizeof(T));
    out.append(raw, sizeof(T));
}
// Appends a LEB128 number: seven bits per byte, least significant first, at most ten bytes.
void append_varint(std::string& out, uint64_t value);

// Reads values from the front of a byte string and never past its end. A read that does not fit
// returns zero or an empty string and makes all later reads fail, so callers can check ok() once,
// at the end. Returned strings point into the data.
class ByteReader {
  public:
    explicit ByteReader(std::string_view data) : data_(data) {}

    bool ok() const { return !failed_; }
    bool at_end() const { return position_ == data_.size(); }
    // Returns true if all bytes were read and no read failed.
    bool done() const { return ok() && at_end(); }
    size_t remaining() const { return data_.size() - position_; }
    size_t position() const { return position_; }

    template <typename T>
    T le() {
        const char* from = take(sizeof(T));
        return from == nullptr ? T{} : load_le<T>(from);
    }
    template <typename T>
    T be() {
        const char* from = take(sizeof(T));
        return from == nullptr ? T{} : load_be<T>(from);
    }
    uint64_t varint();
    // `size` comes from the data, so it can be larger than the address space.
    std::string_view bytes(uint64_t size) {
        const char* from = take(size);
        return from == nullptr ? std::string_view{}
                               : std::string_view(from, static_cast<size_t>(size));
    }
    std::string_view rest() { return bytes(remaining()); }
    void fail() { failed_ = true; }

  private:
    const char* take(uint64_t size) {
        if (failed_ || size > remaining()) {
            failed_ = true;
            return nullptr;
        }
        const char* from = data_.data() + position_;
        position_ += static_cast<size_t>(size);
        return from;
    }

    std::string_view data_;
    size_t position_ = 0;
    bool failed_ = false;
};

// Returns the number of set bits. On x86-64 without the POPCNT instruction, compilers turn
// std::popcount into a library call, which took a sixth of the time of a filtered search. Source:
// Warren, Hacker's Delight, 2nd edition, section 5-1.
constexpr uint32_t bit_count(uint64_t word) {
#if defined(__x86_64__) && !defined(__POPCNT__)
    word -= word >> 1 & 0x5555555555555555;
    word = (word & 0x3333333333333333) + (word >> 2 & 0x3333333333333333);
    word = (word + (word >> 4)) & 0x0F0F0F0F0F0F0F0F;
    return static_cast<uint32_t>(word * 0x0101010101010101 >> 56);
#else
    return static_cast<uint32_t>(std::popcount(word));
#endif
}

}  // namespace grape::base
