#include "core/index/packing/sketches.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>

namespace grape::index::packing {
namespace {

using vector::codes::BitsHeader;
using vector::codes::Packing;

Packing packing_of(size_t code_bytes) {
    return code_bytes >= 256 ? Packing::bits1 : Packing::bits2;
}

}  // namespace

Sketches::Sketches(std::vector<uint8_t> mean)
    : packer_{packing_of(mean.size()), mean.size(), std::move(mean)} {}

size_t Sketches::record_bytes(size_t code_bytes) {
    return vector::codes::line_up(BitsPacker::packed_bytes(packing_of(code_bytes), code_bytes) +
                                  sizeof(uint32_t));
}

void Sketches::make(const uint8_t* code, uint32_t node, uint8_t* record,
                    std::vector<float>& scratch) const {
    std::memset(record, 0, record_bytes());
    if (code != nullptr) packer_.pack(code, record, scratch);
    base::store_le(record + record_bytes() - sizeof(node), code != nullptr ? node : no_node);
}

std::unique_ptr<const Sketches> Sketches::train(size_t code_bytes,
                                                std::span<const uint8_t* const> sample,
                                                std::span<const uint8_t* const> queries) {
    constexpr size_t kResults = 10, kRowsPerCandidate = 8;
    if (sample.size() <= kResults) return nullptr;
    std::vector<uint8_t> mean(code_bytes);
    BitsPacker::train(code_bytes, sample, mean);
    auto out = std::make_unique<const Sketches>(std::move(mean));
    const size_t bytes = out->record_bytes();
    std::vector<uint8_t> records(sample.size() * bytes);
    std::vector<uint32_t> rows(sample.size()), distances(sample.size());
    std::iota(rows.begin(), rows.end(), 0u);
    std::vector<float> scratch;
    for (const uint32_t row : rows) out->make(sample[row], row, &records[row * bytes], scratch);
    std::vector<SketchScan::Near> near;
    for (const uint8_t* const query : queries) {
        vector::codes::code_distances(vector::codes::CodeMeasure::squares)(
            query, sample.data(), sample.size(), code_bytes, distances.data());
        std::ranges::nth_element(distances, distances.begin() + kResults);
        SketchScan(*out, records, query, 2.3).find(rows, distances[kResults], near);
    }
    if (near.size() * kRowsPerCandidate > sample.size() * queries.size()) return nullptr;
    return out;
}

// Bit j of the field of dimension d has the weight 2^j q[d], rounded to 15 levels.
SketchScan::SketchScan(const Sketches& sketches, base::Bytes records, const uint8_t* query_code,
                       double deviations)
    : records_(records.data()), bytes_(sketches.record_bytes()), count_(records.size() / bytes_) {
    constexpr int kWeightMax = 7;
    const BitsPacker& packer = sketches.packer();
    std::vector<float> query;
    packer.rotate(query_code, query);
    const size_t bits = packer.packing() == Packing::bits1 ? 1 : 2, bytes = query.size() * bits / 8;
    for (const float value : query) squares_ += value * value;
    const auto dims = static_cast<float>(query.size());
    const float unit =
        std::max(0.4F * static_cast<float>(bits) * std::sqrt(squares_ / dims), 1e-9F);
    weights_.resize(bytes / 8);
    float rounding = 0;
    for (size_t bit = 0; bit < 8; ++bit) {
        const float* const values = &query[bit / bits * bytes];
        const float per_unit = static_cast<float>(1 + bit % bits) / unit;
        for (size_t byte = 0; byte < bytes; ++byte) {
            const float size = std::fabs(values[byte]) * per_unit;
            const auto weight =
                static_cast<uint64_t>(std::min((static_cast<int>(2 * size) + 1) / 2, kWeightMax));
            const size_t place = byte % 8 * 8 + bit;
            vector::codes::BitWeights& word = weights_[byte / 8];
            word.inverted |= uint64_t{values[byte] < 0} << place;
            for (size_t i = 0; i < 3; ++i) word.digits[i] |= (weight >> i & 1) << place;
            shift_ += unit * static_cast<float>(weight);
            rounding += (size - static_cast<float>(weight)) * (size - static_cast<float>(weight));
        }
    }
    per_sum_ = 2 * unit;
    const double usual_factor = (bits == 1 ? 1.25 : 0.57) / std::sqrt(dims);
    const double variance = packer.error() * packer.error() * squares_ +
                            usual_factor * usual_factor * unit * unit * rounding;
    margin_ = static_cast<float>(2 * deviations * std::sqrt(variance));
}

void SketchScan::find(std::span<const uint32_t> rows, double bound, std::vector<Near>& out) const {
    constexpr size_t kRowsAtOnce = 128;
    rows = {rows.begin(), std::ranges::lower_bound(rows, count_)};
    const auto weigh = vector::codes::search_kernels().weigh_bits;
    const vector::codes::BitRows bits{records_ + sizeof(BitsHeader), weights_.size(), bytes_};
    const auto most = static_cast<float>(bound);
    const float per_sum = per_sum_, shift = shift_, squares = squares_, margin = margin_;
    uint32_t sums[kRowsAtOnce];
    for (size_t size = 0; !rows.empty(); rows = rows.subspan(size)) {
        size = std::min(kRowsAtOnce, rows.size());
        weigh(weights_.data(), bits, rows.data(), size, rows.size(), sums);
        for (size_t i = 0; i < size; ++i) {
            const uint8_t* const record = records_ + rows[i] * bytes_;
            BitsHeader header;
            std::memcpy(&header, record, sizeof(header));
            const float product = per_sum * static_cast<float>(static_cast<int>(sums[i])) - shift;
            const float likely = squares + header.squares - 2 * header.factor * product;
            const float excess = likely - most;
            if (excess * std::fabs(excess) > margin * margin * header.squares) continue;
            const auto node = base::load_le<uint32_t>(record + bytes_ - sizeof(uint32_t));
            const float least = likely - margin * std::sqrt(header.squares);
            // A damaged file may contain NaN.
            if (node != Sketches::no_node && least <= likely) out.push_back({least, likely, node});
        }
    }
}

}  // namespace grape::index::packing
