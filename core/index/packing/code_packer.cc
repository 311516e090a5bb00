#include "core/index/packing/code_packer.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

#include "core/base/check.h"

namespace grape::index::packing {
namespace {

using vector::codes::Packing;

// The distance between levels that gives the smallest error for normally distributed values of
// variance 1, by number of bits.
constexpr float kApart[] = {0, 1.596F, 0.9957F, 0, 0.3352F};
// With 1.5 bits, the halves of a code have levels at different distances. A query makes up for it.
constexpr float kSecondHalf = kApart[1] / kApart[2];

float sum_of_products(const float* a, const float* b, size_t size) {
    float sum = 0;
    for (size_t i = 0; i < size; ++i) sum += a[i] * b[i];
    return sum;
}

// Chooses each byte so that it and its parity byte agree best with the signs of their 16 values.
// Returns the product of the values with these signs.
float pack_with_parities(std::span<const float> values, uint8_t* out) {
    const size_t bytes = values.size() / 16;
    float product = 0;
    for (size_t i = 0; i < bytes; ++i) {
        float sums[2][256] = {};  // by half: of the values whose bits are set in the index
        for (size_t k = 0; k < 16; ++k) {
            float* const own = sums[k / 8];
            const size_t bit = size_t{1} << k % 8;
            for (size_t lower = 0; lower < bit; ++lower)
                own[bit + lower] = own[lower] + values[i + k * bytes];
        }
        float best = 0;
        out[i] = 0;
        for (unsigned index = 1; index < 256; ++index) {
            const auto byte = static_cast<uint8_t>(index);
            const float sum =
                sums[0][byte] + sums[1][byte ^ std::rotr(byte, 1) ^ std::rotr(byte, 3)];
            out[i] = sum > best ? byte : out[i];
            best = std::max(best, sum);
        }
        product += 2 * best - sums[0][255] - sums[1][255];
    }
    return product;
}

}  // namespace

CodePacker::CodePacker(Packing packing, std::vector<uint8_t> parameters)
    : packing_(packing), parameters_(std::move(parameters)) {
    GRAPE_DCHECK(vector::codes::has_bits(packing));
}

size_t CodePacker::parameter_bytes(Packing packing, size_t code_bytes) {
    return packing == Packing::none ? 0 : code_bytes;
}

size_t CodePacker::packed_bytes(Packing packing, size_t code_bytes) {
    if (packing == Packing::none) return code_bytes;
    constexpr size_t kBitsOfTwo[] = {0, 2, 3, 4, 8};  // for each two dimensions
    const size_t bits = packing == Packing::bits0_5 ? 1 : kBitsOfTwo[static_cast<size_t>(packing)];
    return sizeof(vector::codes::BitsHeader) + code_bytes / 16 * bits;
}

// With these, searches found 94 to 99 % of the nearest neighbours in four data sets, and fewer with
// half a bit. Searches for few neighbours keep more candidates anyway.
double CodePacker::oversampling() const {
    constexpr double kOversampling[] = {1, 5, 4, 3, 1.5};
    return packing_ == Packing::bits0_5 ? 10 : kOversampling[static_cast<size_t>(packing_)];
}

std::vector<CodePacker::Part> CodePacker::parts() const {
    switch (packing()) {
        case Packing::bits0_5:
            return {{1, 0, dims_ / 2}, {1, dims_ / 2, dims_ / 2}};
        case Packing::bits1:
            return {{1, 0, dims_}};
        case Packing::bits1_5:
            return {{2, 0, dims_ / 2}, {1, dims_ / 2, dims_ / 2}};
        case Packing::bits2:
            return {{2, 0, dims_}};
        default:
            return {{4, 0, dims_}};
    }
}

std::vector<uint8_t> CodePacker::train(size_t code_bytes, std::span<const uint8_t* const> sample) {
    std::vector<uint8_t> parameters(code_bytes);
    for (size_t d = 0; d < code_bytes; ++d) {
        uint64_t sum = sample.size() / 2;
        for (const uint8_t* code : sample) sum += code[d];
        parameters[d] = static_cast<uint8_t>(sum / sample.size());
    }
    return parameters;
}

void CodePacker::rotate(const uint8_t* code, std::vector<float>& out) const {
    out.resize(dims_);
    for (size_t d = 0; d < dims_; ++d) out[d] = static_cast<float>(code[d] - parameters()[d]);
    rotation_.apply(out);
}

void CodePacker::pack(const uint8_t* code, uint8_t* packed, std::vector<float>& scratch) const {
    rotate(code, scratch);
    vector::codes::BitsHeader header;
    header.squares = sum_of_products(scratch.data(), scratch.data(), dims_);
    const float deviation = std::sqrt(header.squares / static_cast<float>(dims_));
    uint8_t* out = packed + sizeof(header);
    const bool has_parities = packing_ == Packing::bits0_5;
    float product = has_parities ? pack_with_parities(scratch, out) : 0;
    for (const Part& part : has_parities ? std::vector<Part>() : parts()) {
        const size_t bytes = part.bytes();
        std::memset(out, 0, bytes);
        const int levels = 1 << part.bits;
        const float per_level = deviation > 0 ? 1 / (kApart[part.bits] * deviation) : 0;
        const float weight = part.first == 0 ? 1 : kSecondHalf;
        const float* values = scratch.data() + part.first;
        for (uint32_t shift = 0; shift < 8; shift += part.bits, values += bytes) {
            for (size_t i = 0; i < bytes; ++i) {
                const float scaled = values[i] * per_level;
                const int whole = static_cast<int>(scaled);
                const int below = whole - static_cast<int>(scaled < static_cast<float>(whole));
                const int field = std::clamp(below + levels / 2, 0, levels - 1);
                product += values[i] * weight * static_cast<float>(2 * field - (levels - 1));
                out[i] |= static_cast<uint8_t>(field << shift);
            }
        }
        out += bytes;
    }
    header.factor = product > 0 ? header.squares / product : 0;
    std::memcpy(packed, &header, sizeof(header));
}

size_t CodePacker::query_bytes() const {
    size_t sum = vector::codes::kCodeLineBytes;
    for (const Part& part : parts()) sum += part.query_bytes();
    return sum;
}

// Estimates |x|^2 + |q|^2 - 2 x * q for the codes x and the query q. A second |q|^2 is added,
// because the estimates for the nearest codes could be negative otherwise.
void CodePacker::pack_query(const uint8_t* code, uint8_t* query,
                            std::vector<float>& scratch) const {
    rotate(code, scratch);
    const float squares = sum_of_products(scratch.data(), scratch.data(), dims_);
    const std::vector<Part> parts = this->parts();
    if (packing_ == Packing::bits1_5) {
        for (size_t d = parts[1].first; d < dims_; ++d) scratch[d] *= kSecondHalf;
    }
    float largest = 0;
    for (const float value : scratch) largest = std::max(largest, std::fabs(value));
    constexpr float kMost = 127;
    const float per_unit = largest > 0 ? kMost / largest : 0, unit = largest / kMost;
    std::memset(query, 0, query_bytes());
    uint8_t* out = query + vector::codes::kCodeLineBytes;
    int64_t levels = 0;  // what the estimate subtracts because fields start at 0
    for (const Part& part : parts) {
        const size_t bytes = part.bytes(), apart = vector::codes::line_up(bytes);
        for (size_t i = 0; i < part.dims; ++i) {
            const auto value = static_cast<int8_t>(std::lrintf(scratch[part.first + i] * per_unit));
            levels += int64_t{value} * ((1 << part.bits) - 1);
            out[i / bytes * apart + i % bytes] = static_cast<uint8_t>(value);
        }
        out += part.query_bytes();
    }
    vector::codes::BitsQuery facts;
    facts.base = 2 * squares;
    facts.per_product = 4 * unit;
    facts.shift = 2 * unit * static_cast<float>(levels);
    facts.first_bytes = static_cast<uint32_t>(parts.front().bytes());
    facts.second_bytes = parts.size() == 2 ? static_cast<uint32_t>(parts[1].bytes()) : 0;
    std::memcpy(query, &facts, sizeof(facts));
}

// A code at distance d from the query has a squared length of about |q|^2 + d^2.
double CodePacker::reach(double code_distance, const uint8_t* query) const {
    // The standard deviation of the estimate of x * q, divided by |x| |q| / sqrt(dimensions).
    constexpr double kErrors[] = {0, 0.76, 0.56, 0.37, 0.11}, kDeviations = 3;
    const double error =
        packing_ == Packing::bits0_5 ? 1.18 : kErrors[static_cast<size_t>(packing_)];
    vector::codes::BitsQuery facts;
    std::memcpy(&facts, query, sizeof(facts));
    const double squares = facts.base / 2;
    const double lengths = std::sqrt(squares * (squares + code_distance));
    return code_distance + squares + kDeviations * 2 * lengths * error / std::sqrt(dims_);
}

}  // namespace grape::index::packing
