// PointId: the id of a point, chosen by the application: a number, a UUID or a string.
//
// Text in a UUID format becomes a UUID: 36 characters with hyphens, optionally in braces or after
// "urn:uuid:", or 32 hexadecimal digits. Digits can be upper or lower case. Any other text becomes
// a string id and must have 1 to 255 bytes of UTF-8. A UUID remembers its spelling for replies, but
// all spellings are the same id: they compare equal, and have the same hash and key.
// Invariants: numbers sort before UUIDs, and UUIDs before strings. Within a kind, ids sort by value
// or by bytes. Keys, scrolls and ties between search results use this order.
// Not thread-safe: an ordinary value type. Copies of a string id share its text.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace grape::payload {

enum class IdKind : uint8_t { none = 0, number = 1, uuid = 2, string = 3 };  // stored: never change

using UuidBytes = std::array<uint8_t, 16>;
// Returns nullopt if the text is not in one of the UUID formats listed above.
std::optional<UuidBytes> parse_uuid(std::string_view text);
std::string format_uuid(const UuidBytes& uuid);  // 8-4-4-4-12 digits, lower case

class PointId {
  public:
    PointId() = default;  // no id
    static PointId number(uint64_t value);
    static PointId uuid(const UuidBytes& bytes);
    static PointId uuid_of_halves(uint64_t high, uint64_t low, uint64_t spelling = 0) {
        PointId id;
        id.form_ = static_cast<uint8_t>(spelling % 4);
        id.capitals_ = static_cast<uint32_t>(spelling / 4);
        id.kind_ = IdKind::uuid;
        id.high_ = high;
        id.low_ = low;
        return id;
    }
    // Returns an error that starts with `field` if the text is empty, longer than 255 bytes or not
    // UTF-8.
    static base::Result<PointId> from_text(std::string_view text, std::string_view field = "id");

    IdKind kind() const { return kind_; }
    uint64_t as_number() const { return high_; }
    UuidBytes as_uuid() const;
    // Its first and last 8 bytes, as big-endian numbers.
    std::array<uint64_t, 2> uuid_halves() const { return {high_, low_}; }
    std::string_view as_string() const { return text_ ? std::string_view(*text_) : ""; }
    // Returns the id in its standard form: 17, 6f9619ff-8b86-d011-b42d-00c04fc964ff, some text.
    std::string to_string() const;
    // The same, but a UUID has the spelling that from_text() got.
    std::string as_written() const;
    // How a UUID differs from its standard form, or 0. It is stored: docs/formats/keys.md.
    uint64_t spelling() const { return uint64_t{capitals_} * 4 + form_; }
    PointId without_spelling() const {
        return spelling() == 0 ? *this : uuid_of_halves(high_, low_);
    }
    uint64_t hash() const;

    friend bool operator==(const PointId& a, const PointId& b) {
        return (a <=> b) == std::strong_ordering::equal;
    }
    friend std::strong_ordering operator<=>(const PointId& a, const PointId& b);

    // Appends the id as a database key: a kind byte, followed by a number (8 bytes, big-endian), a
    // UUID (16 bytes) or text. Keys sort in the same order as ids.
    void append_key(std::string& out) const;
    // Appends the key, followed by spelling() as a varint unless that is 0.
    void append_spelled_key(std::string& out) const;
    // Returns whether `text` can be stored as a string id. Text in a UUID format cannot.
    static bool is_stored_text(std::string_view text);
    // Decodes a complete key. Returns Code::corrupt if it is damaged.
    static base::Result<PointId> from_key(std::string_view key);
    // The same for the result of append_spelled_key().
    static base::Result<PointId> from_spelled_key(std::string_view key);

  private:
    // A number is in high_. A UUID is in high_ and low_, in this order.
    uint64_t high_ = 0;
    uint64_t low_ = 0;
    std::shared_ptr<const std::string> text_;
    IdKind kind_ = IdKind::none;
    uint8_t form_ = 0;       // of a UUID: with hyphens, without them, in braces, or a URN
    uint32_t capitals_ = 0;  // of a UUID: one bit for each digit, which is set for A to F
};

}  // namespace grape::payload

template <>
struct std::hash<grape::payload::PointId> {
    size_t operator()(const grape::payload::PointId& id) const {
        return static_cast<size_t>(id.hash());
    }
};
