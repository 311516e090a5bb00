#include "core/index/unindexed/partitions.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>

#include "core/index/graph/scale_training.h"
#include "core/index/recall/exact_sample.h"

namespace grape::index::unindexed {

using base::Result;
using base::Status;

namespace {

constexpr uint32_t kIterations = 4, kCodesPerCentroid = 32;  // of k-means
constexpr uint32_t kSampleQueries = 64;
constexpr size_t kRecallPercent = 99, kRemoteRecallPercent = 90;
// Real queries may be harder than the sample, so a search scans at least 1/16 of the partitions.
constexpr uint32_t kScannedPartMin = 16;

Status read_vectors(const VectorSegment& segment, uint32_t first, uint32_t count, uint8_t* out) {
    for (const uint32_t end = first + count; first < end;) {
        GRAPE_ASSIGN(const VectorBlock block, segment.block(first, end - first));
        out = std::copy_n(block.vectors, block.count * block.row_bytes, out);
        first += block.count;
    }
    return {};
}

// Reads adjacent positions together.
Status read_positions(const VectorSegment& segment, std::span<const uint32_t> positions,
                      uint8_t* out) {
    while (!positions.empty()) {
        uint32_t count = 1;
        while (count < positions.size() && positions[count] == positions[0] + count) ++count;
        GRAPE_TRY(read_vectors(segment, positions[0], count, out));
        out += count * segment.row_bytes();
        positions = positions.subspan(count);
    }
    return {};
}

// Returns code number `index` of `count` evenly spaced ones.
const uint8_t* spaced_code(const graph::Blocks& codes, uint64_t index, uint64_t count) {
    return codes.code(static_cast<uint32_t>(index * codes.shape.count / count));
}

}  // namespace

Partitions::Partitions(const graph::GraphShape& shape, uint32_t count)
    : shape_(shape), lists_(count), centroid_codes_(count * shape.code_bytes()) {
    for (uint32_t i = 0; i < count; ++i) {
        centroids_.push_back(centroid_codes_.data() + i * shape.code_bytes());
    }
}

Result<std::shared_ptr<const Partitions>> Partitions::build(const SegmentView& segment,
                                                            const graph::GraphShape& shape,
                                                            base::MemoryBudget& memory,
                                                            const std::function<bool()>& stop) {
    const uint64_t bytes = uint64_t{segment.length} * (shape.code_bytes() + sizeof(uint32_t));
    base::MemoryHold kept(memory), temporary(memory);
    GRAPE_TRY(kept.grow(bytes, "partitions"));
    GRAPE_TRY(temporary.grow(bytes, "partitions"));
    GRAPE_ASSIGN(
        const std::vector<bool> is_zero,
        graph::find_zero_vectors(shape, segment.length,
                                 std::bind_front(read_vectors, std::cref(*segment.data)), stop));
    std::vector<uint32_t> positions, zeros;
    for (uint32_t i = 0; i < segment.length; ++i) (is_zero[i] ? zeros : positions).push_back(i);
    if (positions.empty()) return Status::make_invalid("partitions: all vectors are zero");
    std::shared_ptr<Partitions> out(
        new Partitions(shape, static_cast<uint32_t>(std::sqrt(positions.size()))));
    out->hold_ = std::move(kept);
    out->zeros_ = std::move(zeros);
    GRAPE_ASSIGN(const graph::Blocks codes, out->encode(*segment.data, positions));
    out->cluster(codes);
    std::vector<uint32_t> partition_of(positions.size());
    for (uint32_t i = 0; i < positions.size(); ++i) {
        if (i % 1024 == 0 && stop()) return Status::make_cancelled("partitions: stopped");
        partition_of[i] = out->nearest(codes.code(i));
    }
    out->fill(codes, positions, partition_of);
    GRAPE_TRY(out->choose_probes(*segment.data, positions, partition_of, stop));
    return std::shared_ptr<const Partitions>(std::move(out));
}

// Includes deleted vectors, because older snapshots may still contain them.
Result<graph::Blocks> Partitions::encode(const VectorSegment& data,
                                         std::span<const uint32_t> positions) {
    const auto count = static_cast<uint32_t>(positions.size());
    const auto read = [&](uint32_t first, uint32_t size, uint8_t* out) {
        return read_positions(data, positions.subspan(first, size), out);
    };
    GRAPE_ASSIGN(scale_, graph::train_scale(shape_, count, read));
    graph::Blocks codes{{count, 0, shape_.code_bytes()}, {}};
    GRAPE_TRY(codes.memory.allocate(codes.shape.bytes()));
    std::vector<float> scratch;
    for (uint32_t i = 0; i < count;) {
        const uint32_t first = positions[i];
        const uint32_t wanted =
            std::min(block_positions(data.row_bytes()), positions.back() + 1 - first);
        GRAPE_ASSIGN(const VectorBlock block, data.block(first, wanted));
        for (; i < count && positions[i] < first + block.count; ++i) {
            scale_.encode(block.at(positions[i]).data(), codes.code(i), scratch);
        }
    }
    return codes;
}

void Partitions::cluster(const graph::Blocks& codes) {
    const size_t count = centroids_.size(), bytes = shape_.code_bytes();
    for (size_t i = 0; i < count; ++i)
        std::memcpy(centroids_[i], spaced_code(codes, i, count), bytes);
    const size_t sample = std::min<size_t>(codes.shape.count, count * kCodesPerCentroid);
    for (uint32_t iteration = 0; iteration < kIterations; ++iteration) {
        std::vector<uint32_t> sums(count * bytes), sizes(count);
        for (size_t i = 0; i < sample; ++i) {
            const uint8_t* const code = spaced_code(codes, i, sample);
            const uint32_t partition = nearest(code);
            ++sizes[partition];
            for (size_t d = 0; d < bytes; ++d) sums[partition * bytes + d] += code[d];
        }
        for (size_t i = 0; i < count; ++i) {
            if (sizes[i] == 0) continue;
            for (size_t d = 0; d < bytes; ++d) {
                centroids_[i][d] =
                    static_cast<uint8_t>((sums[i * bytes + d] + sizes[i] / 2) / sizes[i]);
            }
        }
    }
}

void Partitions::fill(const graph::Blocks& codes, std::span<const uint32_t> positions,
                      std::span<const uint32_t> partition_of) {
    // At first, the lists contain the numbers of the codes.
    for (uint32_t i = 0; i < partition_of.size(); ++i) {
        lists_[partition_of[i]].positions.push_back(i);
    }
    const size_t bytes = shape_.code_bytes();
    for (CodeList& list : lists_) {
        list.positions.shrink_to_fit();
        list.codes.resize(list.positions.size() * bytes);
        uint8_t* out = list.codes.data();
        for (uint32_t& each : list.positions) {
            out = std::copy_n(codes.code(each), bytes, out);
            each = positions[each];
        }
    }
}

Status Partitions::choose_probes(const VectorSegment& data, std::span<const uint32_t> positions,
                                 std::span<const uint32_t> partition_of,
                                 const std::function<bool()>& stop) {
    const auto read = [&](uint32_t first, uint32_t size, uint8_t* out) {
        return read_positions(data, positions.subspan(first, size), out);
    };
    const recall::DistinctVectors vectors{shape_,
                                          {positions.begin(), positions.end()},
                                          std::vector<uint32_t>(positions.size(), 1),
                                          read};
    GRAPE_ASSIGN(const recall::ExactSample sample,
                 recall::draw_sample(vectors, stop, kSampleQueries));
    const auto needed = [&](std::span<const recall::ExactQuery> queries, size_t percent) {
        std::vector<uint32_t> ranks;  // of the partition of each true result
        for (const recall::ExactQuery& query : queries) {
            const std::vector<uint32_t> order =
                ranking(CodeQuery(shape_, scale_, query.vector.data()).code.data());
            for (const auto& each : std::span(query.nearest).first(query.wanted)) {
                const auto found = std::ranges::find(order, partition_of[each.index]);
                ranks.push_back(static_cast<uint32_t>(found - order.begin()));
            }
        }
        std::ranges::sort(ranks);
        return ranks.empty() ? 1 : ranks[ranks.size() * percent / 100] + 1;
    };
    probes_ = std::max({needed(sample.typical, kRecallPercent),
                        needed(sample.remote, kRemoteRecallPercent),
                        static_cast<uint32_t>(lists_.size()) / kScannedPartMin});
    return {};
}

// Returns the distance of each centroid.
std::vector<uint32_t> Partitions::distances(const uint8_t* code) const {
    std::vector<uint32_t> out(centroids_.size());
    vector::codes::code_distances(shape_.measure())(code, centroids_.data(), out.size(),
                                                    shape_.code_bytes(), out.data());
    return out;
}

uint32_t Partitions::nearest(const uint8_t* code) const {
    const std::vector<uint32_t> all = distances(code);
    return static_cast<uint32_t>(std::min_element(all.begin(), all.end()) - all.begin());
}

// Returns all partitions, nearest first.
std::vector<uint32_t> Partitions::ranking(const uint8_t* code) const {
    const std::vector<uint32_t> all = distances(code);
    std::vector<uint32_t> order(all.size());
    std::iota(order.begin(), order.end(), 0u);
    std::sort(order.begin(), order.end(),
              [&](uint32_t a, uint32_t b) { return std::pair(all[a], a) < std::pair(all[b], b); });
    return order;
}

Status Partitions::search(const SegmentView& segment, const FlatQuery& query,
                          uint64_t results) const {
    const CodeQuery coded(shape_, scale_, query.query);
    const FlatShape shape{shape_.datatype, shape_.distance, shape_.dim};
    const double times = std::max(1.0, static_cast<double>(results) / recall::ExactQuery::results);
    const auto probes = static_cast<size_t>(probes_ * std::sqrt(times));
    const auto is_live = [&](uint32_t position) { return !segment.deleted.test(position); };
    size_t scanned = 0;
    for (const uint32_t partition : ranking(coded.code.data())) {
        const CodeList& list = lists_[partition];
        GRAPE_TRY(scan_codes(segment, list, coded, shape, query));
        // If the vectors near the query were deleted, its results are in more distant partitions.
        if (std::none_of(list.positions.begin(), list.positions.end(), is_live)) continue;
        if (++scanned == probes) break;
    }
    if (query.top->bound() < 0) return {};  // all results have positive scores
    for (const uint32_t position : zeros_)
        GRAPE_TRY(search_unindexed(segment, position, position + 1, shape, query));
    return {};
}

size_t Partitions::heap_bytes() const {
    size_t sum = sizeof(*this) + centroid_codes_.size() + zeros_.capacity() * sizeof(uint32_t);
    for (const CodeList& list : lists_) sum += sizeof(list) + list.heap_bytes();
    return sum;
}

}  // namespace grape::index::unindexed
