#include "core/index/unindexed/code_scan.h"

#include <algorithm>
#include <array>
#include <limits>

namespace grape::index::unindexed {
namespace {

constexpr uint32_t kNoLimit = std::numeric_limits<uint32_t>::max();

// A set of codes to compare with the query. Long codes are compared piece by piece, because the
// first piece already rules out most of them.
struct Comparison {
    static constexpr size_t kCodesMax = 256, kPieceBytes = 256;

    void add(uint32_t position, const uint8_t* code) {
        positions[size] = position;
        codes[size] = code;
        distances[size++] = 0;
    }
    // Computes the distances and keeps only codes within `limit`.
    void run(const CodeQuery& query, uint32_t limit);

    size_t size = 0;
    std::array<uint32_t, kCodesMax> positions, distances;
    std::array<const uint8_t*, kCodesMax> codes;  // the parts that are not compared yet
};

void Comparison::run(const CodeQuery& query, uint32_t limit) {
    const size_t bytes = query.code.size();
    std::array<uint32_t, kCodesMax> more;
    for (size_t from = 0; from < bytes && size != 0; from += kPieceBytes) {
        const size_t piece = std::min(kPieceBytes, bytes - from);
        query.kernel(query.code.data() + from, codes.data(), size, piece, more.data());
        size_t kept = 0;
        for (size_t i = 0; i < size; ++i) {
            const uint32_t distance = distances[i] + more[i];
            positions[kept] = positions[i];
            codes[kept] = codes[i] + piece;
            distances[kept] = distance;
            kept += distance <= limit ? 1 : 0;
        }
        size = kept;
    }
}

}  // namespace

CodeQuery::CodeQuery(const graph::GraphShape& shape, const graph::CodeScale& code_scale,
                     const void* query)
    : scale(code_scale),
      kernel(vector::codes::code_distances(shape.measure())),
      code(shape.code_bytes()) {
    std::vector<float> scratch;
    facts = scale.encode_query(query, code.data(), scratch);
}

uint32_t CodeQuery::limit(const TopK& top) const {
    if (top.bound() == std::numeric_limits<float>::max()) return kNoLimit;
    const double reach = std::min<double>(kNoLimit, scale.reach(top.bound(), facts));
    return static_cast<uint32_t>(std::max(0.0, reach));
}

base::Status scan_codes(const SegmentView& segment, const CodeList& list, const CodeQuery& coded,
                        const FlatShape& shape, const FlatQuery& query) {
    for (size_t next = 0; next < list.positions.size();) {
        GRAPE_TRY(query.stop.check());
        Comparison near;
        for (; next < list.positions.size() && near.size < Comparison::kCodesMax; ++next) {
            near.add(list.positions[next], list.codes.data() + next * coded.code.size());
        }
        near.run(coded, list.comparable ? coded.limit(*query.top) : kNoLimit);
        for (size_t i = 0; i < near.size; ++i) {
            if (near.positions[i] >= segment.length) return {};  // written after this snapshot
            if (list.comparable && near.distances[i] > coded.limit(*query.top)) continue;
            GRAPE_TRY(
                search_unindexed(segment, near.positions[i], near.positions[i] + 1, shape, query));
        }
    }
    return {};
}

}  // namespace grape::index::unindexed
