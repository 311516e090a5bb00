#include "core/payload/point_id.h"

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/limits.h"
#include "core/base/utf8.h"

namespace grape::payload {
namespace {

constexpr std::string_view kUrnPrefix = "urn:uuid:";

constexpr uint8_t kNoDigit = 16;
// A table, because the CPU cannot predict which digits are letters.
constexpr std::array<uint8_t, 256> kDigitValues = [] {
    std::array<uint8_t, 256> values{};
    values.fill(kNoDigit);
    for (uint8_t value = 0; value < kNoDigit; ++value) {
        for (const char* digits : {"0123456789abcdef", "0123456789ABCDEF"})
            values[static_cast<uint8_t>(digits[value])] = value;
    }
    return values;
}();

bool hyphen_before_digit(size_t digit) {
    return digit == 8 || digit == 12 || digit == 16 || digit == 20;
}

enum Form : uint8_t { kHyphens, kDigitsOnly, kBraces, kUrn };
constexpr uint64_t kSpellingEnd = uint64_t{4} << 32;

// `text` must be a UUID.
uint64_t spelling_of(std::string_view text) {
    const Form form = text.size() == 36   ? kHyphens
                      : text.size() == 32 ? kDigitsOnly
                      : text.size() == 38 ? kBraces
                                          : kUrn;
    if (form == kUrn) text.remove_prefix(kUrnPrefix.size());
    uint64_t capitals = 0;
    size_t digit = 0;
    for (const char each : text) {
        capitals |= uint64_t{each >= 'A' && each <= 'F'} << digit;
        digit += kDigitValues[static_cast<uint8_t>(each)] != kNoDigit ? 1 : 0;
    }
    GRAPE_DCHECK(digit == 32);
    return capitals * 4 + form;
}

}  // namespace

std::optional<UuidBytes> parse_uuid(std::string_view text) {
    if (text.size() == kUrnPrefix.size() + 36 && text.starts_with(kUrnPrefix)) {
        text.remove_prefix(kUrnPrefix.size());
    } else if (text.size() == 38 && text.front() == '{' && text.back() == '}') {
        text = text.substr(1, 36);
    }
    const bool hyphens = text.size() == 36;
    if (!hyphens && text.size() != 32) return std::nullopt;
    UuidBytes out{};
    size_t at = 0;
    for (size_t i = 0; i < out.size(); ++i) {
        if (hyphens && hyphen_before_digit(2 * i) && text[at++] != '-') return std::nullopt;
        const uint8_t high = kDigitValues[static_cast<uint8_t>(text[at++])];
        const uint8_t low = kDigitValues[static_cast<uint8_t>(text[at++])];
        if ((high | low) >= kNoDigit) return std::nullopt;
        out[i] = static_cast<uint8_t>(high << 4 | low);
    }
    return out;
}

std::string format_uuid(const UuidBytes& uuid) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out;
    for (size_t digit = 0; digit < 32; ++digit) {
        if (hyphen_before_digit(digit)) out.push_back('-');
        const uint8_t byte = uuid[digit / 2];
        out.push_back(digits[digit % 2 == 0 ? byte >> 4 : byte & 15]);
    }
    return out;
}

PointId PointId::number(uint64_t value) {
    PointId id;
    id.kind_ = IdKind::number;
    id.high_ = value;
    return id;
}

PointId PointId::uuid(const UuidBytes& bytes) {
    return uuid_of_halves(base::load_be<uint64_t>(bytes.data()),
                          base::load_be<uint64_t>(bytes.data() + 8));
}

base::Result<PointId> PointId::from_text(std::string_view text, std::string_view field) {
    if (const auto bytes = parse_uuid(text)) {
        const auto [high, low] = uuid(*bytes).uuid_halves();
        return uuid_of_halves(high, low, spelling_of(text));
    }
    if (text.empty()) return base::Status::make_invalid(field, ": a string id must not be empty");
    if (text.size() > base::limits::string_id_bytes_max) {
        return base::Status::make_limit(field, ": a string id of ", text.size(),
                                        " bytes is too long (maximum ",
                                        base::limits::string_id_bytes_max, ")");
    }
    if (!base::is_utf8(text))
        return base::Status::make_invalid(field, ": a string id must be UTF-8");
    PointId id;
    id.kind_ = IdKind::string;
    id.text_ = std::make_shared<const std::string>(text);
    return id;
}

UuidBytes PointId::as_uuid() const {
    UuidBytes out;
    for (size_t i = 0; i < out.size(); ++i)
        out[i] = static_cast<uint8_t>((i < 8 ? high_ : low_) >> (56 - i % 8 * 8));
    return out;
}

std::string PointId::to_string() const {
    switch (kind_) {
        case IdKind::none:
            return "(none)";
        case IdKind::number:
            return base::cat(high_);
        case IdKind::uuid:
            return format_uuid(as_uuid());
        case IdKind::string:
            return *text_;
    }
    return {};
}

std::string PointId::as_written() const {
    std::string text = to_string();
    if (spelling() == 0) return text;
    uint32_t capitals = capitals_;
    for (char& each : text) {
        if (each == '-') continue;
        if (capitals % 2 != 0 && each >= 'a') each = static_cast<char>(each - 'a' + 'A');
        capitals /= 2;
    }
    if (form_ == kDigitsOnly) std::erase(text, '-');
    if (form_ == kBraces) return base::cat('{', text, '}');
    return form_ == kUrn ? base::cat(kUrnPrefix, text) : text;
}

uint64_t PointId::hash() const {
    if (kind_ == IdKind::string) return base::checksum(*text_, 3);
    const uint64_t words[3] = {high_, low_, static_cast<uint64_t>(kind_)};
    return base::checksum(base::Bytes(reinterpret_cast<const uint8_t*>(words), sizeof(words)));
}

std::strong_ordering operator<=>(const PointId& a, const PointId& b) {
    if (a.kind_ != b.kind_) return a.kind_ <=> b.kind_;
    if (a.kind_ == IdKind::string) return a.text_->compare(*b.text_) <=> 0;
    if (a.high_ != b.high_) return a.high_ <=> b.high_;
    return a.low_ <=> b.low_;
}

void PointId::append_key(std::string& out) const {
    GRAPE_DCHECK(kind_ != IdKind::none);
    out.push_back(static_cast<char>(kind_));
    if (kind_ == IdKind::string) {
        out.append(*text_);
        return;
    }
    base::append_be(out, high_);
    if (kind_ == IdKind::uuid) base::append_be(out, low_);
}

void PointId::append_spelled_key(std::string& out) const {
    append_key(out);
    if (spelling() != 0) base::append_varint(out, spelling());
}

bool PointId::is_stored_text(std::string_view text) {
    return !text.empty() && text.size() <= base::limits::string_id_bytes_max &&
           base::is_utf8(text) && !parse_uuid(text);
}

base::Result<PointId> PointId::from_key(std::string_view key) {
    base::ByteReader in(key);
    PointId id;
    id.kind_ = static_cast<IdKind>(in.le<uint8_t>());
    if (id.kind_ == IdKind::string) {
        const std::string_view text = in.rest();
        // Apply the same rules as from_text(), so that no id has two different keys.
        if (!is_stored_text(text)) in.fail();
        id.text_ = std::make_shared<const std::string>(text);
    } else if (id.kind_ == IdKind::number || id.kind_ == IdKind::uuid) {
        id.high_ = in.be<uint64_t>();
        if (id.kind_ == IdKind::uuid) id.low_ = in.be<uint64_t>();
    } else {
        in.fail();
    }
    if (!in.done()) return base::Status::make_corrupt("point id in a key is malformed");
    return id;
}

base::Result<PointId> PointId::from_spelled_key(std::string_view key) {
    constexpr size_t kUuidKeyBytes = 1 + sizeof(UuidBytes);
    if (key.size() <= kUuidKeyBytes || key[0] != static_cast<char>(IdKind::uuid))
        return from_key(key);
    GRAPE_ASSIGN(const PointId id, from_key(key.substr(0, kUuidKeyBytes)));
    base::ByteReader in(key.substr(kUuidKeyBytes));
    const uint64_t spelling = in.varint();
    if (!in.done() || spelling == 0 || spelling >= kSpellingEnd)
        return base::Status::make_corrupt("the spelling of a point id is malformed");
    return uuid_of_halves(id.high_, id.low_, spelling);
}

}  // namespace grape::payload
