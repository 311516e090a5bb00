// Index keys: the values of a payload index, encoded as byte strings that sort (memcmp) in the
// order of the values. Keys are stored in files: docs/formats/field_section.md.
//
//   keyword, text   the bytes of the string or token
//   integer,        10 bytes, big-endian, of a payload::ExactNumber: the bits of `floor`, flipped
//   floating        so that they sort, then `rest`; -0 is stored as 0
//   datetime        microseconds since 1970 UTC, encoded as an integer
//   boolean         1 byte
//   uuid            16 bytes
//   geo             8 bytes Z-order code (z_order.h), big-endian, then longitude and latitude as
//                   little-endian doubles
//
// Invariants: a new encoding needs a new version in field_layout.cc. Decoding accepts keys from
// damaged files: a key that is too short gives an arbitrary value, but no read beyond its end.
//
// Thread-safe: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/index/field/field_kind.h"
#include "core/index/field/geo.h"
#include "core/payload/number.h"

namespace grape::index::field {

// Convert between keys of 8 bytes and numbers: `bits` is the key read as a big-endian number.
std::string key_of_bits(uint64_t bits);
uint64_t bits_of_key(std::string_view key);

std::string number_key(const payload::Number& value);  // also for datetimes
std::string boolean_key(bool value);
// Returns nullopt unless `text` is a UUID. All its spellings have the same key.
std::optional<std::string> uuid_key(std::string_view text);
std::string geo_key(const GeoPoint& point);

// Returns an integer if the value is one.
payload::Number number_of_key(std::string_view key);
bool boolean_of_key(std::string_view key);
std::string uuid_of_key(std::string_view key);
GeoPoint geo_of_key(std::string_view key);

// The keys with low <= key < high. Without `high` there is no upper limit.
struct KeyRange {
    std::string low;
    std::optional<std::string> high;

    bool contains(std::string_view key) const {
        return key >= low && (!high.has_value() || key < *high);
    }
    bool empty() const { return high.has_value() && *high <= low; }
};

template <typename Number>
struct Bounds {
    std::optional<Number> lt = std::nullopt, gt = std::nullopt, lte = std::nullopt,
                          gte = std::nullopt;
};

KeyRange number_range(const Bounds<payload::Number>& bounds);
KeyRange prefix_range(std::string_view prefix);

}  // namespace grape::index::field
