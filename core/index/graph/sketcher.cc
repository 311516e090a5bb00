#include "core/index/graph/sketcher.h"

#include <array>
#include <cmath>
#include <cstring>

#include "core/base/check.h"
#include "core/vector/k_means.h"

namespace grape::index::graph {
namespace {

constexpr uint32_t kDimsAtOnce = 256;

using Distances = std::array<uint32_t, Sketcher::cells_max>;

void measure_codes(const uint8_t* code, base::Bytes others, size_t bytes, uint32_t* distances) {
    std::array<const uint8_t*, Sketcher::cells_max> codes;  // NOLINT(*-member-init)
    const size_t count = others.size() / bytes;
    GRAPE_DCHECK(count <= codes.size());
    for (size_t i = 0; i < count; ++i) codes[i] = &others[i * bytes];
    vector::codes::code_distances(vector::codes::CodeMeasure::squares)(code, codes.data(), count,
                                                                       bytes, distances);
}

uint32_t nearest_of(const Distances& distances, size_t count) {
    const auto all = std::span(distances).first(count);
    return static_cast<uint32_t>(std::ranges::find(all, std::ranges::min(all)) - all.begin());
}

uint32_t rounded_to_half(double value) {
    return (std::bit_cast<uint32_t>(static_cast<float>(value)) + 0x8000) & 0xFFFF0000;
}

int32_t squares_between(const uint8_t* a, const uint8_t* b, size_t size) {
    int32_t sum = 0;
    for (size_t d = 0; d < size; ++d) sum += (a[d] - b[d]) * (a[d] - b[d]);
    return sum;
}

}  // namespace

void NearCells::start(std::span<const uint32_t> distances) {
    GRAPE_DCHECK(!distances.empty() && distances.size() <= count_max);
    size_ = distances.size();
    known_ = 0;
    for (uint32_t cell = 0; cell < distances.size(); ++cell)
        unranked_[cell] = static_cast<int32_t>(distances[cell] / count_max * count_max + cell);
}

uint32_t NearCells::at(size_t rank) {
    GRAPE_DCHECK(rank < size_);
    for (; known_ <= rank; ++known_) {
        int32_t least = INT32_MAX;
        for (const int32_t each : std::span(unranked_).first(size_)) least = std::min(least, each);
        unranked_[ranked_[known_] = static_cast<uint8_t>(least)] = INT32_MAX;
    }
    return ranked_[rank];
}

uint32_t NearCells::place() {
    uint32_t out = 0;
    for (size_t rank = 0; rank < 4; ++rank) out = out << 8 | at(std::min(rank, size_ - 1));
    return out;
}

// The error of an estimate falls with the root of its bits, whatever the length of the vector is.
// So long vectors need only some of their dimensions. Small codes are quick to compare themselves.
SketchFormat SketchFormat::of(const GraphShape& shape, vector::codes::Packing packing) {
    constexpr uint32_t kDimsMin = 32, kTwoBitsMax = 224, kInOneLine = 464, kOneLineMax = 640,
                       kInTwoLines = 976;
    SketchFormat out;
    if (shape.has_exact_codes()) return out;
    if (const uint32_t of_two = vector::codes::bits_of_two(packing); of_two != 0) {
        out.bits = std::bit_ceil((of_two + 1) / 2);
        // Next to the links, fewer dimensions would save nothing. Those of Manhattan are not
        // rotated, so some cannot stand for all.
        const bool takes_all = shape.distance == vector::Distance::manhattan;
        const uint32_t least = takes_all ? shape.dim : std::min(shape.dim, 64U);
        out.dims = std::max(shape.dim * of_two / (2 * out.bits), least);
        out.bytes = out.cell_at() + 1;
    } else if (shape.measure() == vector::codes::CodeMeasure::squares && shape.dim >= kDimsMin) {
        out.bits = shape.dim <= kTwoBitsMax ? 2 : 1;
        out.dims = std::min(shape.dim, shape.dim <= kOneLineMax ? kInOneLine : kInTwoLines);
        out.bytes = std::bit_ceil(out.cell_at() + 1);
    }
    return out;
}

// More cells give hardly better estimates, and each search measures all centres.
uint32_t Sketcher::cells_for(uint64_t nodes) {
    const double root = std::sqrt(static_cast<double>(nodes));
    return static_cast<uint32_t>(std::clamp<double>(root / 6, 1, cells_max));
}

base::Result<Sketcher> Sketcher::train(const CodeScale& scale, SketchFormat format, uint32_t cells,
                                       std::span<const uint8_t* const> sample, Workers& workers,
                                       const std::function<bool()>& stop) {
    constexpr int kRounds = 6;
    GRAPE_DCHECK(cells != 0 && cells <= std::min<size_t>(cells_max, sample.size()));
    const size_t bytes = scale.shape().code_bytes();
    std::vector<uint8_t> points;
    points.reserve(sample.size() * bytes);
    for (const uint8_t* const code : sample) points.insert(points.end(), code, code + bytes);
    const auto assign = [&](base::Bytes centres, std::span<uint32_t> nearest) {
        const AlignedBytes aligned(centres);
        return workers.run(sample.size(), stop, [&](size_t i, size_t) {
            Distances distances{};
            measure_codes(sample[i], aligned.bytes(), bytes, distances.data());
            nearest[i] = nearest_of(distances, cells);
        });
    };
    GRAPE_ASSIGN(const auto found, vector::k_means<uint8_t>(points, bytes, cells, kRounds, assign));
    return Sketcher(scale, format, AlignedBytes(found.centres));
}

Sketcher::Sketcher(const CodeScale& scale, SketchFormat format, AlignedBytes centres)
    : shape_(scale.shape()), format_(format), centres_(std::move(centres)) {
    GRAPE_DCHECK(format.bits != 0 && format.dims <= shape_.dim);
    const std::vector<float> any_query(shape_.dim);
    std::vector<float> scratch;
    std::vector<uint8_t> code(shape_.code_bytes());
    scale.encode_query(any_query.data(), code.data(), scratch);
    query_end_.assign(code.data() + shape_.dim, code.data() + shape_.code_dims());
}

void Sketcher::measure_centres(const uint8_t* code, uint32_t* distances) const {
    measure_codes(code, centres(), shape_.code_bytes(), distances);
}

int32_t Sketcher::extra_distance(const uint8_t* code) const {
    return squares_between(code + shape_.dim, query_end_.data(), query_end_.size());
}

void Sketcher::make_query(uint8_t* code) const {
    std::ranges::copy(query_end_, code + shape_.dim);
}

// Let r be the code minus the centre, and l the levels. Then r is about -b / 2 * l, and the squared
// distance of a query q is about
//   |q - centre|^2 + r * r - b * l * (centre - origin) + b * l * (q - origin).
uint32_t Sketcher::encode(const uint8_t* code, uint8_t* sketch) const {
    Distances distances{};
    measure_centres(code, distances.data());
    NearCells near;
    near.start(std::span(distances).first(cells()));
    const uint32_t cell = near.at(0);
    const uint8_t* const middle = centre(cell);
    const int32_t squares = squares_between(code, middle, shape_.dim);
    const auto per_level =
        static_cast<float>(std::sqrt(1.0 * shape_.dim / std::max(squares, 1)) /
                           vector::codes::field_facts(format_.bits).level_distance);
    const int highest = (1 << format_.bits) - 1;
    std::memset(sketch, 0, format_.bytes);
    int32_t along = 0, with_centre = 0;  // both of twice the levels
    for (uint32_t first = 0; first < format_.dims; first += kDimsAtOnce) {
        std::array<uint8_t, kDimsAtOnce> fields{};
        const uint32_t size = std::min(kDimsAtOnce, format_.dims - first);
        for (size_t i = 0; i < size; ++i) {
            const int rest = code[first + i] - middle[first + i];
            const auto place =
                static_cast<float>(rest) * per_level + static_cast<float>(highest + 1) / 2;
            const int field = std::clamp(static_cast<int>(place), 0, highest);
            fields[i] = static_cast<uint8_t>(field);
            along += (2 * field - highest) * rest;
            with_centre += (2 * field - highest) * (middle[first + i] - vector::codes::kCodeOrigin);
        }
        vector::codes::put_fields(fields.data(), size, format_.bits,
                                  sketch + first * format_.bits / 8);
    }
    const uint32_t b = along > 0 ? rounded_to_half(-4.0 * squares / along) : 0;
    const double a = squares - double{std::bit_cast<float>(b)} * with_centre / 2 +
                     extra_distance(code) - extra_distance(middle);
    base::store_le(sketch + format_.code_bytes(), rounded_to_half(a) >> 16 | b);
    sketch[format_.cell_at()] = static_cast<uint8_t>(cell);
    return near.place();
}

}  // namespace grape::index::graph
