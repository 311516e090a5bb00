#include "core/index/recall/equal_vectors.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/vector/convert.h"

namespace grape::index::recall {

base::Result<std::vector<uint32_t>> find_originals(const graph::GraphShape& shape, uint32_t count,
                                                   const graph::ReadVectors& read,
                                                   const std::function<bool()>& stop) {
    const size_t bytes = shape.row_bytes();
    const uint32_t at_once = std::min(count, block_positions(static_cast<uint32_t>(bytes)));
    std::vector<uint32_t> out(count, kZeroVector);
    std::vector<std::pair<uint64_t, uint32_t>> hashes;
    hashes.reserve(count);
    std::vector<uint8_t> rows(at_once * bytes);
    for (uint32_t first = 0, size = 0; first < count; first += size) {
        if (stop()) return base::Status::make_cancelled("graph build: stopped");
        size = std::min(at_once, count - first);
        GRAPE_TRY(read(first, size, rows.data()));
        for (uint32_t i = 0; i < size; ++i) {
            const uint8_t* const row = rows.data() + i * bytes;
            if (shape.distance == vector::Distance::cosine &&
                vector::is_zero(row, shape.datatype, shape.dim)) {
                continue;
            }
            out[first + i] = first + i;
            hashes.emplace_back(base::checksum(base::Bytes(row, bytes)), first + i);
        }
    }
    std::ranges::sort(hashes);
    // If different vectors have the same hash, those after the first kind keep their own nodes.
    std::vector<uint8_t> original(bytes), other(bytes);
    for (size_t i = 1, first = 0; i < hashes.size(); ++i) {
        if (hashes[i].first != hashes[first].first) {
            first = i;
            continue;
        }
        if (i == first + 1) GRAPE_TRY(read(hashes[first].second, 1, original.data()));
        GRAPE_TRY(read(hashes[i].second, 1, other.data()));
        if (other == original) out[hashes[i].second] = hashes[first].second;
    }
    return out;
}

}  // namespace grape::index::recall
