#include "core/index/field/field_layout.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/index/field/token_weight.h"

namespace grape::index::field {
namespace {

constexpr uint32_t kMagic = 0x31534647;  // "GFS1"
// Limit for counts in a header, so that sums of sizes in FieldLayout cannot overflow.
constexpr uint64_t kItemsMax = uint64_t{1} << 48;

constexpr uint64_t align_up(uint64_t value) {
    return (value + kPartAlignment - 1) / kPartAlignment * kPartAlignment;
}

bool is_kind(uint32_t value) {
    return value >= static_cast<uint32_t>(FieldKind::keyword) &&
           value <= static_cast<uint32_t>(FieldKind::text);
}

constexpr uint32_t kPackedVersion = 3;

// The last version whose numbers are not packed.
uint32_t plain_version_of(FieldKind kind) {
    return kind == FieldKind::boolean || kind == FieldKind::geo || kind == FieldKind::text ? 1 : 2;
}

// Returns false if a count exceeds its limit or contradicts another count.
bool is_sound(const FieldHeader& header) {
    const size_t width = key_width(header.kind);
    const bool keys_fit = width == 0 || header.key_bytes == header.values * width;
    const uint64_t largest = std::max(
        {header.rows_with_values, header.nulls, header.empties, header.others, header.severals});
    return header.rows <= UINT32_MAX && header.values <= UINT32_MAX &&
           header.postings <= kItemsMax && header.forward <= kItemsMax &&
           header.key_bytes <= kItemsMax && header.text_length <= kItemsMax && keys_fit &&
           largest <= header.rows;
}

// Visits the numbers that follow the kind, in the order of the file.
template <typename Header, typename Visit>
void for_each_header_number(Header& header, const Visit& visit) {
    for (auto* number : {&header.interval.low, &header.interval.high, &header.rows, &header.values,
                         &header.postings, &header.forward, &header.key_bytes}) {
        visit(*number);
    }
    for (auto* number :
         {&header.rows_with_values, &header.keys_per_row_max, &header.nulls, &header.empties,
          &header.others, &header.severals, &header.fences, &header.fence_bytes}) {
        visit(*number);
    }
    for (auto& number : header.counts) visit(number);
    visit(header.text_length);
    visit(header.uuid_spellings);
}

}  // namespace

std::string encode_field_header(const FieldHeader& header) {
    std::string out;
    base::append_le(out, kMagic);
    base::append_le(out, kPackedVersion);
    base::append_le(out, static_cast<uint32_t>(header.kind));
    base::append_le(out, uint32_t{0});
    for_each_header_number(header, [&out](auto number) { base::append_le(out, number); });
    out.resize(kFieldHeaderBytes, '\0');
    return out;
}

bool is_outdated_field_header(std::string_view bytes) {
    base::ByteReader in(bytes);
    if (in.le<uint32_t>() != kMagic) return false;
    const auto version = in.le<uint32_t>();
    const auto kind = in.le<uint32_t>();
    return is_kind(kind) && version != 0 &&
           version < plain_version_of(static_cast<FieldKind>(kind));
}

std::optional<FieldHeader> decode_field_header(std::string_view bytes) {
    base::ByteReader in(bytes);
    if (in.le<uint32_t>() != kMagic) return std::nullopt;
    const auto version = in.le<uint32_t>();
    const auto kind = in.le<uint32_t>();
    if (!is_kind(kind) || in.le<uint32_t>() != 0) return std::nullopt;
    FieldHeader header;
    header.kind = static_cast<FieldKind>(kind);
    header.is_packed = version == kPackedVersion;
    if (!header.is_packed && version != plain_version_of(header.kind)) return std::nullopt;
    for_each_header_number(header, [&in]<typename T>(T& number) { number = in.le<T>(); });
    if (!in.ok() || !is_sound(header)) return std::nullopt;
    return header;
}

FieldLayout::FieldLayout(const FieldHeader& header, std::string_view trailer) {
    const bool has_key_offsets = key_width(header.kind) == 0;
    fences = kFieldHeaderBytes;
    key_offsets = align_up(fences + header.fence_bytes);
    keys = align_up(key_offsets +
                    (has_key_offsets ? (header.values + 1) * offset_width(header.key_bytes) : 0));
    posting_offsets = align_up(keys + header.key_bytes);
    end = posting_offsets + (header.values + 1) * offset_width(header.postings);
    const uint64_t weights = header.kind == FieldKind::text ? header.postings : 0;
    numbers = {{{header.postings}, {weights}, {header.rows}, {header.rows}, {header.forward}}};
    base::ByteReader sizes(trailer);
    for (NumberPlace& part : numbers) {
        if (&part == (header.is_packed ? &numbers.front() : &numbers.back()) &&
            !header.has_one_key_each()) {
            forward_offsets = align_up(end);
            end = forward_offsets + (header.rows + 1) * offset_width(header.forward);
        }
        part.at = align_up(end);
        end = part.heads_at =
            part.at +
            (header.is_packed ? std::min(sizes.le<uint64_t>(), kItemsMax) : 4 * part.count);
        if (header.is_packed) end += blocks_for(part.count) * packed::kBlockHeadBytes;
    }
    if (header.is_packed) end = align_up(end) + kFieldTrailerBytes;
}

size_t count_bucket(uint32_t values_count) {
    return std::min<size_t>(static_cast<size_t>(std::bit_width(values_count)),
                            FieldHeader::kCountBuckets - 1);
}

void count_row(FieldHeader& header, const FieldFacts& facts, uint64_t keys) {
    ++header.rows;
    header.forward += keys;
    if (header.kind == FieldKind::text) header.text_length += round_count(keys);
    header.rows_with_values += keys > 0 ? 1 : 0;
    header.keys_per_row_max = std::max(header.keys_per_row_max,
                                       static_cast<uint32_t>(std::min<uint64_t>(keys, UINT32_MAX)));
    header.nulls += facts.is_null ? 1 : 0;
    header.empties += facts.is_empty ? 1 : 0;
    header.others += facts.has_other ? 1 : 0;
    header.severals += facts.has_several ? 1 : 0;
    if (!facts.has_several) ++header.counts[count_bucket(facts.values_count)];
}

}  // namespace grape::index::field
