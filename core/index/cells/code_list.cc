#include "core/index/cells/code_list.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

namespace grape::index::cells {
namespace {

static_assert(std::endian::native == std::endian::little, "centres are copied");

constexpr uint32_t kUpperHalf = 0xFFFF0000;

float rounded_to_half(float value) {
    return std::bit_cast<float>((std::bit_cast<uint32_t>(value) + 0x8000) & kUpperHalf);
}

// Rounding down keeps least values valid.
uint32_t upper_half_below(float value) {
    return (std::bit_cast<uint32_t>(value) + (value < 0 ? ~kUpperHalf : 0)) >> 16;
}

}  // namespace

bool ListFacts::is_sound() const {
    const auto is_length = [](float value) { return value >= 0 && std::isfinite(value); };
    return homes <= count && spread >= 0 && is_length(radius) && is_length(length);
}

void CodeList::copy_entry(size_t index, uint8_t* loose) const {
    const LooseEntry head{item(index), facts.radius * facts.radius, facts.spread};
    std::memcpy(loose, &head, sizeof(head));
    std::memcpy(loose + sizeof(head), entries() + index * layout.entry_bytes(),
                layout.entry_bytes());
}

EntryEncoder::EntryEncoder(const Space& space, ListLayout layout)
    : space_(space),
      layout_(layout),
      rest_(space.dim()),
      levels_(space.dim()),
      fields_(layout.code_bytes() * 8 / layout.bits) {}

// r is about factor * l. So the squared distance of a query q is about
//   |q - centre|^2 + r * r + 2 factor * l * (centre - origin) - 2 factor * l * (q - origin).
void EntryEncoder::encode(const Point& point, const uint8_t* centre, const uint8_t* origin,
                          uint32_t item, uint8_t* loose) {
    const vector::codes::SearchKernels& kernels = vector::codes::search_kernels();
    const size_t dim = layout_.dim;
    const uint32_t bits = layout_.bits;
    float* const rest = rest_.data();
    float* const levels = levels_.data();
    uint8_t* const fields = fields_.data();
    kernels.subtract(point.values.data(), centre, dim, rest);
    const float squares = space_.product(rest, rest);
    const float apart =
        vector::codes::field_facts(2).level_distance * std::sqrt(squares / static_cast<float>(dim));
    const int outer = bits == 2 ? 1 : 0;
    const float middle = bits == 2 ? 1.5F : 0.5F;
    for (size_t d = 0; d < dim; ++d) {
        const int field =
            int{rest[d] >= 0} + (outer & int{rest[d] > -apart}) + (outer & int{rest[d] >= apart});
        levels[d] = static_cast<float>(field) - middle;
        fields[d] = static_cast<uint8_t>(field);
    }
    uint8_t* const code = loose + sizeof(LooseEntry);
    vector::codes::put_fields(fields, layout_.dim, bits, code);
    // The score of a zero vector is that of a point at the squared distance 2, not 1.
    LooseEntry head{item, point.is_zero ? squares + 1 : squares, 0};
    float a = head.squares, b = 0;
    if (const double along = space_.product(levels, rest); along > 0 && squares > 0) {
        const double across = space_.product(levels, levels) - along * along / squares;
        head.spread = static_cast<float>(std::sqrt(std::max(0.0, across)));
        b = rounded_to_half(static_cast<float>(-2 * squares / along));
        std::memcpy(rest, centre, dim * sizeof(float));
        kernels.subtract(rest, origin, dim, rest);
        a -= b * space_.product(levels, rest);
    }
    if (point.is_clipped) head.spread = std::numeric_limits<float>::infinity();
    base::store_le(code + layout_.code_bytes(), upper_half_below(a) | std::bit_cast<uint32_t>(b));
    std::memcpy(loose, &head, sizeof(head));
}

OwnList make_list(const Space& space, const ListLayout& layout, const uint8_t* centre,
                  std::span<const uint8_t* const> loose, size_t homes) {
    GRAPE_DCHECK(homes <= loose.size());
    OwnList out{{.count = static_cast<uint32_t>(loose.size()),
                 .homes = static_cast<uint32_t>(homes),
                 .length = std::sqrt(space.product(centre, centre))},
                std::vector<uint8_t>(static_cast<size_t>(layout.list_bytes(loose.size())))};
    std::memcpy(out.bytes.data(), centre, layout.items_at());
    uint8_t* const entries = out.bytes.data() + layout.entries_at(loose.size());
    const size_t entry_bytes = layout.entry_bytes();
    double sum = 0, most = 0;
    for (size_t i = 0; i < loose.size(); ++i) {
        LooseEntry head;
        std::memcpy(&head, loose[i], sizeof(head));
        base::store_le(&out.bytes[layout.items_at() + 4 * i], head.item);
        std::memcpy(entries + i * entry_bytes, loose[i] + sizeof(head), entry_bytes);
        out.facts.spread = std::max(out.facts.spread, head.spread);
        if (i >= homes) continue;
        sum += head.squares;
        most = std::max<double>(most, head.squares);
    }
    const double usual = sum / static_cast<double>(std::max<size_t>(homes, 1));
    out.facts.radius = static_cast<float>(std::sqrt(space.is_dot() ? most : usual));
    return out;
}

}  // namespace grape::index::cells
