#include "core/index/field/field_key.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/index/field/z_order.h"
#include "core/payload/point_id.h"

namespace grape::index::field {
namespace {

constexpr uint64_t kSign = uint64_t{1} << 63;

}  // namespace

std::string key_of_bits(uint64_t bits) {
    std::string out;
    base::append_be(out, bits);
    return out;
}

uint64_t bits_of_key(std::string_view key) {
    return key.size() < 8 ? 0 : base::load_be<uint64_t>(key.data());
}

std::string number_key(const payload::Number& value) {
    const payload::ExactNumber number = payload::exact(value);
    const auto bits = std::bit_cast<uint64_t>(number.floor == 0 ? 0.0 : number.floor);
    std::string out = key_of_bits((bits & kSign) != 0 ? ~bits : bits | kSign);
    base::append_be(out, number.rest);
    return out;
}

std::string boolean_key(bool value) {
    return std::string(1, value ? '\1' : '\0');
}

std::optional<std::string> uuid_key(std::string_view text) {
    const std::optional<payload::UuidBytes> uuid = payload::parse_uuid(text);
    if (!uuid) return std::nullopt;
    return std::string(uuid->begin(), uuid->end());
}

std::string geo_key(const GeoPoint& point) {
    // -0 and 0 are equal in filters, so they must have the same key.
    const double lon = point.lon == 0 ? 0.0 : point.lon;
    const double lat = point.lat == 0 ? 0.0 : point.lat;
    std::string out = key_of_bits(z_order_code(point));
    base::append_le(out, std::bit_cast<uint64_t>(lon));
    base::append_le(out, std::bit_cast<uint64_t>(lat));
    return out;
}

payload::Number number_of_key(std::string_view key) {
    if (key.size() < key_width(FieldKind::integer)) return {};
    const uint64_t bits = bits_of_key(key);
    const auto floor = std::bit_cast<double>((bits & kSign) != 0 ? bits & ~kSign : ~bits);
    return payload::whole({floor, base::load_be<uint16_t>(key.data() + 8)}).value_or(floor);
}

bool boolean_of_key(std::string_view key) {
    return !key.empty() && key[0] != '\0';
}

std::string uuid_of_key(std::string_view key) {
    payload::UuidBytes uuid{};
    std::ranges::copy(key.substr(0, uuid.size()), uuid.begin());
    return payload::format_uuid(uuid);
}

GeoPoint geo_of_key(std::string_view key) {
    if (key.size() < 24) return {};
    return {std::bit_cast<double>(base::load_le<uint64_t>(key.data() + 8)),
            std::bit_cast<double>(base::load_le<uint64_t>(key.data() + 16))};
}

KeyRange number_range(const Bounds<payload::Number>& bounds) {
    // Sorts between the key of the value and the next key.
    const auto after = [](const payload::Number& value) { return number_key(value) + '\0'; };
    KeyRange range;
    if (bounds.gte) range.low = number_key(*bounds.gte);
    if (bounds.gt) range.low = std::max(range.low, after(*bounds.gt));
    if (bounds.lt) range.high = number_key(*bounds.lt);
    if (bounds.lte && (!range.high || after(*bounds.lte) < *range.high)) {
        range.high = after(*bounds.lte);
    }
    return range;
}

KeyRange prefix_range(std::string_view prefix) {
    KeyRange range{std::string(prefix), std::nullopt};
    std::string high(prefix);
    while (!high.empty() && static_cast<uint8_t>(high.back()) == 0xFF) high.pop_back();
    if (high.empty()) return range;
    high.back() = static_cast<char>(static_cast<uint8_t>(high.back()) + 1);
    range.high = std::move(high);
    return range;
}

}  // namespace grape::index::field
