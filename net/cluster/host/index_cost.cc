#include "net/cluster/host/index_cost.h"

#include <algorithm>

#include "core/payload/payload_values.h"

namespace grape::net::cluster::host {

using base::JsonKind;
using payload::PayloadView;

namespace {

constexpr uint64_t kKeyBytes = 16;
constexpr uint32_t kPrefixesMax = 255;

enum class Letter : uint8_t { none, small, capital, digit, syllable };

// Characters of three or more bytes include the scripts without spaces, where each begins a token.
Letter letter_of(unsigned char first_byte) {
    if (first_byte >= 0xE0) return Letter::syllable;
    if (first_byte >= 0x80 || (first_byte >= 'a' && first_byte <= 'z')) return Letter::small;
    if (first_byte >= 'A' && first_byte <= 'Z') return Letter::capital;
    return first_byte >= '0' && first_byte <= '9' ? Letter::digit : Letter::none;
}

}  // namespace

void IndexCost::add(payload::JsonPath path, const request::FieldSchema& schema) {
    const bool has_tokens = schema.kind == index::field::FieldKind::text;
    const bool has_prefixes = schema.text.tokenizer == index::text::TextOptions::Kind::prefix;
    const uint32_t most = std::min(kPrefixesMax, schema.text.max_token_len.value_or(kPrefixesMax));
    indexes_.push_back({std::move(path), has_tokens, has_tokens && has_prefixes ? most : 0});
}

bool IndexCost::has(const payload::JsonPath& path, const request::FieldSchema& schema) const {
    IndexCost other;
    other.add(path, schema);
    const Index& wanted = other.indexes_[0];
    return std::ranges::any_of(indexes_, [&](const Index& each) {
        return each.has_tokens == wanted.has_tokens && each.prefixes_max == wanted.prefixes_max &&
               each.path.to_string() == path.to_string();
    });
}

uint64_t IndexCost::Index::of_text(std::string_view text) const {
    uint64_t bytes = text.size(), characters = 0;
    size_t word = 0;
    Letter last = Letter::none;
    for (size_t at = 0; at < text.size(); ++at) {
        const auto byte = static_cast<unsigned char>(text[at]);
        if ((byte & 0xC0) == 0x80) continue;
        const Letter letter = letter_of(byte);
        const bool continues = (letter == last && letter != Letter::syllable) ||
                               (letter == Letter::small && last == Letter::capital);
        const bool begins = letter != Letter::none ? !continues : byte > ' ' && at == word;
        if (prefixes_max == 0 && begins) bytes += kKeyBytes;
        if (byte <= ' ' || (prefixes_max != 0 && letter == Letter::none)) {
            word = at + 1;
            characters = 0;
        } else if (characters++ < prefixes_max) {
            bytes += kKeyBytes + at + 1 - word;
        }
        last = letter;
    }
    return bytes;
}

uint64_t IndexCost::Index::of_value(PayloadView value) const {
    const JsonKind kind = value.kind();
    if (kind == JsonKind::string)
        return has_tokens ? of_text(value.as_string()) : kKeyBytes + value.as_string().size();
    if (kind != JsonKind::array && kind != JsonKind::object) return has_tokens ? 0 : kKeyBytes;
    uint64_t bytes = 0;
    for (size_t i = 0; i < value.size(); ++i)
        bytes += of_value(kind == JsonKind::array ? value.item(i) : value.member(i));
    return bytes;
}

uint64_t IndexCost::of(PayloadView payload) const {
    uint64_t bytes = 0;
    for (const Index& index : indexes_) {
        payload::for_each_value_at(payload, index.path,
                                   [&](PayloadView value) { bytes += index.of_value(value); });
    }
    return bytes;
}

uint64_t IndexCost::of_part(const payload::JsonPath& key, PayloadView value) const {
    const auto start_of = [](const payload::JsonPath& path) {
        const std::string text = path.to_string();
        return text.substr(0, text.find_first_of(".["));
    };
    uint64_t bytes = 0;
    for (const Index& index : indexes_) {
        if (start_of(index.path) == start_of(key)) bytes += index.of_value(value);
    }
    return bytes;
}

}  // namespace grape::net::cluster::host
