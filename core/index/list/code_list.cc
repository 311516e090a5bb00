#include "core/index/list/code_list.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/vector/convert.h"

namespace grape::index::list {
namespace {

using vector::Datatype;
using vector::Distance;

static_assert(std::endian::native == std::endian::little, "headers and centres are copied");

// The kernel needs numbers that are not denormal as f16.
uint16_t normal_half(float value) {
    if (std::fabs(value) < 0x1p-14F) return 0;
    return vector::f32_to_f16(std::clamp(value, -65504.0F, 65504.0F));
}

EntryHeader header_of(const uint8_t* entry) {
    EntryHeader header;
    std::memcpy(&header, entry, sizeof(header));
    return header;
}

void put_numbers(const EntryHeader& entry, float unit, uint8_t* out) {
    base::store_le(out, normal_half(entry.squares / unit / unit));
    base::store_le(out + 2, normal_half(-2 * entry.factor / unit));
}

}  // namespace

Space::Space(const FlatShape& shape)
    : shape_(shape),
      rotation_(shape.dim),
      product_(vector::score_block(Datatype::f32, Distance::dot)),
      euclid_(vector::score_block(Datatype::f32, Distance::euclid)) {}

float Space::product(const void* a, const void* b) const {
    float out = 0;
    product_(a, b, 0, 1, dim(), &out);
    return out;
}

void Space::distances(const float* point, const float* others, size_t count, float* out) const {
    euclid_(point, others, dim() * sizeof(float), count, dim(), out);
}

void Space::point_of_stored(const uint8_t* stored, Point& out) const {
    out.values.resize(dim());
    vector::decode(stored, shape_.datatype, out.values);
    finish(out);
}

void Space::point_of_query(const void* query, Point& out) const {
    out.values.resize(dim());
    vector::decode(query, vector::query_type(shape_.datatype), out.values);
    finish(out);
}

void Space::finish(Point& point) const {
    constexpr float kMost = 1e15F;
    const float squares = product(point.values.data(), point.values.data());
    const bool is_cosine = shape_.distance == Distance::cosine;
    point.is_zero = is_cosine && squares == 0;
    point.is_clipped = !(squares < kMost * kMost);
    if (point.is_clipped) {
        for (float& value : point.values) value = std::clamp(value, -kMost, kMost);
    } else if (is_cosine && vector::is_byte(shape_.datatype) && !point.is_zero) {
        const float factor = 1 / std::sqrt(squares);
        for (float& value : point.values) value *= factor;
    }
    rotation_.apply(point.values);
}

EntryEncoder::EntryEncoder(const Space& space, uint32_t bits)
    : space_(space),
      layout_{space.dim(), bits},
      rest_(space.dim()),
      levels_(space.dim()),
      fields_(layout_.code_bytes() / bits * 8) {}

void EntryEncoder::encode(const Point& point, const float* centre, uint32_t item, uint8_t* entry) {
    const size_t dim = layout_.dim;
    const uint32_t bits = layout_.bits;
    float* const rest = rest_.data();
    float* const levels = levels_.data();
    uint8_t* const fields = fields_.data();
    std::transform(point.values.begin(), point.values.end(), centre, rest, std::minus());
    const float squares = space_.product(rest, rest);
    const float apart =
        vector::codes::kNeighbourLevelDistance * std::sqrt(squares / static_cast<float>(dim));
    const int outer = bits == 2 ? 1 : 0;
    const float middle = bits == 2 ? 1.5F : 0.5F;
    for (size_t d = 0; d < dim; ++d) {
        const int field =
            int{rest[d] >= 0} + (outer & int{rest[d] > -apart}) + (outer & int{rest[d] >= apart});
        levels[d] = static_cast<float>(field) - middle;
        fields[d] = static_cast<uint8_t>(field);
    }
    uint8_t* code = entry + sizeof(EntryHeader);
    for (size_t first = 0; first < fields_.size(); first += 8) {
        const auto eight = base::load_le<uint64_t>(fields + first);
        for (uint32_t bit = 0; bit < bits; ++bit) {
            *code++ = static_cast<uint8_t>(
                (eight >> bit & 0x0101010101010101u) * 0x0102040810204080u >> 56);
        }
    }
    // The score of a zero vector is that of a point at the squared distance 2, not 1.
    EntryHeader header{item, point.is_zero ? squares + 1 : squares, 0, 0};
    if (const double along = space_.product(levels, rest); along > 0 && squares > 0) {
        const double across = space_.product(levels, levels) - along * along / squares;
        header.factor = static_cast<float>(squares / along);
        header.spread = static_cast<float>(std::sqrt(std::max(0.0, across)));
    }
    if (point.is_clipped) header.spread = std::numeric_limits<float>::infinity();
    std::memcpy(entry, &header, sizeof(header));
}

CodeList::Header describe(std::span<const uint8_t* const> entries) {
    CodeList::Header header{.count = static_cast<uint32_t>(entries.size())};
    double sum = 0;
    float most = 0;
    for (const uint8_t* const entry : entries) {
        const EntryHeader own = header_of(entry);
        sum += own.squares;
        most = std::max(most, own.squares);
        header.spread = std::max(header.spread, own.spread);
    }
    header.radius = std::sqrt(most);
    header.usual_radius = static_cast<float>(std::sqrt(sum / std::max(header.count, 1u)));
    if (most > 0) header.unit = std::ldexp(1.0F, std::max(std::ilogb(header.radius) - 6, -60));
    return header;
}

uint32_t pack_entry(const ListLayout& layout, const CodeList::Header& header, const uint8_t* entry,
                    uint8_t* out) {
    const EntryHeader own = header_of(entry);
    uint8_t* const numbers = out + layout.packed_bytes() - 8;
    std::fill(std::copy_n(entry + sizeof(own), layout.code_bytes(), out), numbers, uint8_t{0});
    put_numbers(own, header.unit, numbers);
    base::store_le(numbers + 4, own.item);
    return own.item;
}

std::vector<uint8_t> make_list(const ListLayout& layout, const float* centre,
                               std::span<const uint8_t* const> entries) {
    const CodeList::Header header = describe(entries);
    std::vector<uint8_t> out(static_cast<size_t>(layout.list_bytes(entries.size())));
    std::memcpy(out.data(), &header, sizeof(header));
    std::memcpy(out.data() + ListLayout::header_bytes, centre, layout.dim * sizeof(float));
    const size_t code_bytes = layout.code_bytes();
    for (size_t i = 0; i < entries.size(); ++i) {
        const size_t place = i % kBlockEntries;
        uint8_t* const block =
            out.data() + layout.blocks_at() + i / kBlockEntries * layout.block_bytes();
        const uint8_t* const code = entries[i] + sizeof(EntryHeader);
        uint8_t* const column = block + vector::codes::neighbour_byte(place);
        for (size_t at = 0; at < code_bytes; ++at) column[at * kBlockEntries] = code[at];
        const EntryHeader own = header_of(entries[i]);
        uint8_t* const numbers = block + code_bytes * kBlockEntries + 4 * place;
        put_numbers(own, header.unit, numbers);
        base::store_le(numbers + size_t{4} * kBlockEntries, own.item);
    }
    return out;
}

std::optional<CodeList> CodeList::parse(const ListLayout& layout, base::Bytes bytes) {
    if (bytes.size() < layout.blocks_at()) return std::nullopt;
    CodeList out;
    out.layout_ = layout;
    out.data_ = bytes.data();
    std::memcpy(&out.header_, bytes.data(), sizeof(Header));
    out.centre_ = out.data_ + ListLayout::header_bytes;
    if (bytes.size() != layout.list_bytes(out.count()) || !out.header_.is_sound())
        return std::nullopt;
    return out;
}

bool CodeList::Header::is_sound() const {
    const auto is_length = [](float value) { return value >= 0 && std::isfinite(value); };
    return is_length(unit) && is_length(radius) && is_length(usual_radius) && spread >= 0;
}

CodeList CodeList::gather(const ListLayout& layout, Header header, const uint8_t* centre,
                          std::span<const uint8_t* const> packed) {
    GRAPE_DCHECK(!packed.empty());
    CodeList out;
    out.layout_ = layout;
    out.header_ = header;
    out.header_.count = static_cast<uint32_t>(packed.size());
    out.centre_ = centre;
    out.packed_ = packed.data();
    return out;
}

// The last entry fills the places that remain.
void CodeList::make_block(uint32_t first, graph::AlignedBytes& out) const {
    const uint8_t* codes[kBlockEntries];
    for (uint32_t i = 0; i < kBlockEntries; ++i)
        codes[i] = packed_[std::min(first + i, count() - 1)];
    const size_t code_bytes = layout_.code_bytes(), numbers_at = layout_.packed_bytes() - 8;
    out.resize(layout_.packed_bytes() * kBlockEntries);
    vector::codes::search_kernels().gather(codes, (code_bytes + 15) / 16 * 16, out.data());
    uint8_t* const numbers = out.data() + code_bytes * kBlockEntries;
    for (size_t i = 0; i < kBlockEntries; ++i)
        std::memcpy(numbers + 4 * i, codes[i] + numbers_at, 4);
}

void CodeList::copy_entry(uint32_t index, uint8_t* entry) const {
    const float squares = vector::f16_to_f32(base::load_le<uint16_t>(numbers(index)));
    const EntryHeader own{item(index), squares * header_.unit * header_.unit, factor(index),
                          header_.spread};
    std::memcpy(entry, &own, sizeof(own));
    const uint8_t* const column =
        block(index) + vector::codes::neighbour_byte(index % kBlockEntries);
    for (size_t at = 0, end = layout_.code_bytes(); at < end; ++at) {
        entry[sizeof(own) + at] = column[at * kBlockEntries];
    }
}

}  // namespace grape::index::list
