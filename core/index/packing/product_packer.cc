// The centroids of a group are stored by dimension: the first values of all 256 centroids, then all
// second values, and so on. The distances to all centroids can then be computed side by side.
#include "core/index/packing/product_packer.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>

#include "core/base/bytes.h"
#include "core/vector/k_means.h"

namespace grape::index::packing {
namespace {

using vector::codes::Packing;

constexpr size_t kCentroids = ProductPacker::centroids;
constexpr int kRounds = 8;
using Distances = std::array<float, kCentroids>;

// The squared distances between a part of a code and all centroids of its group. They are whole
// numbers below 2^24, so they are exact.
void measure(const uint8_t* code, const uint8_t* group, size_t dims, Distances& out) {
    out.fill(0);
    for (size_t d = 0; d < dims; ++d) {
        const uint8_t* const values = group + d * kCentroids;
        const auto own = static_cast<float>(code[d]);
        for (size_t c = 0; c < kCentroids; ++c) {
            const float apart = own - static_cast<float>(values[c]);
            out[c] += apart * apart;
        }
    }
}

uint8_t nearest(const Distances& distances) {
    constexpr size_t kLanes = 16;
    std::array<float, kLanes> least;
    std::copy_n(distances.begin(), kLanes, least.begin());
    for (size_t c = kLanes; c < kCentroids; c += kLanes) {
        for (size_t i = 0; i < kLanes; ++i) {
            least[i] = distances[c + i] < least[i] ? distances[c + i] : least[i];
        }
    }
    const float smallest = *std::min_element(least.begin(), least.end());
    return static_cast<uint8_t>(std::find(distances.begin(), distances.end(), smallest) -
                                distances.begin());
}

void store_by_dimension(std::span<const uint8_t> centroids, size_t dims, uint8_t* group) {
    for (size_t at = 0; at < centroids.size(); ++at)
        group[at % dims * kCentroids + at / dims] = centroids[at];
}

// Table entries have 16 bits, so the distances of groups with many dimensions are divided.
uint32_t table_shift(size_t dims) {
    return dims <= 4 ? 0 : dims <= 8 ? 1 : 2;
}

// A query starts with the number of groups and the shift; the tables follow, 64 bytes further on.
void add_from_tables(const uint8_t* query, const uint8_t* const* rows, size_t count, size_t bytes,
                     uint32_t* distances) {
    const auto shift = base::load_le<uint32_t>(query);
    const auto* const tables =
        reinterpret_cast<const uint16_t*>(query + vector::codes::kCodeLineBytes);
    for (size_t i = 0; i < count; ++i) {
        for (size_t at = 0; at < bytes; at += vector::codes::kCodeLineBytes) {
            __builtin_prefetch(rows[i] + at);
        }
    }
    for (size_t i = 0; i < count; ++i) {
        const uint8_t* const row = rows[i];
        const uint16_t* table = tables;
        uint32_t sums[4] = {};
        for (size_t at = 0; at < bytes; at += 4) {  // codes consist of whole groups of four bytes
            for (size_t j = 0; j < 4; ++j, table += kCentroids) sums[j] += table[row[at + j]];
        }
        distances[i] = (sums[0] + sums[1] + sums[2] + sums[3]) << shift;
    }
}

}  // namespace

ProductPacker::ProductPacker(Packing packing, size_t code_bytes, std::vector<uint8_t> parameters)
    : CodePacker(packing, std::move(parameters)),
      dims_(dims_per_byte(packing)),
      groups_(code_bytes / dims_) {}

size_t ProductPacker::dims_per_byte(Packing packing) {
    return size_t{2} << (static_cast<size_t>(packing) - static_cast<size_t>(Packing::product8));
}

void ProductPacker::train(Packing packing, std::span<const uint8_t* const> sample, uint32_t part,
                          std::span<uint8_t> parameters) {
    const size_t dims = dims_per_byte(packing), first = part * dims;
    uint8_t* const group = parameters.data() + first * kCentroids;
    std::vector<uint8_t> points;
    for (const uint8_t* const code : sample)
        points.insert(points.end(), code + first, code + first + dims);
    const auto assign = [&](std::span<const uint8_t> centroids, std::span<uint32_t> out) {
        store_by_dimension(centroids, dims, group);
        Distances distances;
        for (size_t i = 0; i < out.size(); ++i) {
            measure(&points[i * dims], group, dims, distances);
            out[i] = nearest(distances);
        }
        return base::Status();
    };
    store_by_dimension(vector::k_means<uint8_t>(points, dims, kCentroids, kRounds, assign)->centres,
                       dims, group);
}

void ProductPacker::pack(const uint8_t* code, uint8_t* packed, std::vector<float>&) const {
    Distances distances;
    for (size_t group = 0; group < groups_; ++group) {
        const size_t first = group * dims_;
        measure(code + first, parameters().data() + first * kCentroids, dims_, distances);
        packed[group] = nearest(distances);
    }
}

size_t ProductPacker::query_bytes() const {
    return vector::codes::kCodeLineBytes + groups_ * kCentroids * sizeof(uint16_t);
}

void ProductPacker::pack_query(const uint8_t* code, uint8_t* query, std::vector<float>&) const {
    const uint32_t shift = table_shift(dims_);
    std::memset(query, 0, vector::codes::kCodeLineBytes);
    base::store_le(query, shift);
    auto* table = reinterpret_cast<uint16_t*>(query + vector::codes::kCodeLineBytes);
    Distances distances;
    for (size_t group = 0; group < groups_; ++group, table += kCentroids) {
        const size_t first = group * dims_;
        measure(code + first, parameters().data() + first * kCentroids, dims_, distances);
        for (size_t c = 0; c < kCentroids; ++c) {
            table[c] = static_cast<uint16_t>(static_cast<uint32_t>(distances[c]) >> shift);
        }
    }
}

vector::codes::CodeDistances ProductPacker::kernel() const {
    return add_from_tables;
}

// How far a code can be from its centroids is not recorded.
double ProductPacker::reach(double, const uint8_t*) const {
    return std::numeric_limits<double>::infinity();
}

}  // namespace grape::index::packing
