#include "core/index/recall/exact_sample.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <numeric>
#include <random>

#include "core/index/flat_search.h"
#include "core/vector/convert.h"

namespace grape::index::recall {
namespace {

using base::Result;
using base::Status;
using vector::Distance;

// With 1,000 results or more, a recall of 0.99 is measured to about 0.005.
constexpr uint32_t kVectorsPerQuery = 128, kTypicalMin = 100, kTypicalMax = 256;
constexpr uint32_t kRemoteMax = 24, kVectorsPerRemote = 200;
// Near copies are among this many neighbours, and `kNearestKept` remain afterwards.
constexpr size_t kNearestFound = 160, kNearestKept = 48;

Result<ExactQuery> query_of(const DistinctVectors& vectors, uint32_t index) {
    const graph::GraphShape& shape = vectors.shape;
    ExactQuery out;
    out.left_out = {index};
    out.vector.resize(shape.row_bytes());
    GRAPE_TRY(vectors.read(index, 1, out.vector.data()));
    if (shape.datatype != vector::Datatype::f16 && !vector::is_packed(shape.datatype)) return out;
    std::vector<float> values(shape.dim);
    vector::decode(out.vector.data(), shape.datatype, values);
    out.vector.resize(values.size() * sizeof(float));
    vector::encode_query(values, shape.datatype, shape.distance, out.vector.data());
    return out;
}

double squared_length(const graph::GraphShape& shape, const ExactQuery& query) {
    const vector::Datatype type = vector::query_type(shape.datatype);
    float out = 0;
    vector::score_block(type, Distance::dot)(query.vector.data(), query.vector.data(), 0, 1,
                                             shape.dim, &out);
    return out;
}

// Whether vectors differ in length like the items of a recommender. Its queries are users, which
// need not resemble any item.
bool has_foreign_queries(const graph::GraphShape& shape, std::span<const ExactQuery> queries) {
    if (shape.distance != Distance::dot || vector::is_byte(shape.datatype)) return false;
    std::vector<double> squares;
    for (const ExactQuery& query : queries) squares.push_back(squared_length(shape, query));
    std::ranges::sort(squares);
    return squares[squares.size() * 9 / 10] > 1.5 * squares[squares.size() / 2];
}

// Gives the values of a query random signs.
void make_foreign(uint32_t seed, ExactQuery& query) {
    std::mt19937 signs(seed);
    for (size_t at = 0; at < query.vector.size(); at += sizeof(float)) {
        const auto bits = base::load_le<uint32_t>(&query.vector[at]);
        base::store_le(&query.vector[at], bits ^ static_cast<uint32_t>(signs() & 1u << 31));
    }
    query.left_out.clear();
}

// `nearest` is a heap, whose first element is the furthest.
void keep_nearest(ExactQuery& query, ExactQuery::Neighbour neighbour) {
    std::vector<ExactQuery::Neighbour>& heap = query.nearest;
    if (!query.left_out.empty() && neighbour.index == query.left_out.front()) return;
    if (heap.size() == kNearestFound) {
        std::pop_heap(heap.begin(), heap.end());
        heap.pop_back();
    }
    heap.push_back(neighbour);
    std::push_heap(heap.begin(), heap.end());
}

// Fills ExactQuery::nearest. Lowers each of `least_keys` to the vector's key for any of the
// queries.
Status scan(const DistinctVectors& vectors, std::span<ExactQuery> queries,
            std::span<float> least_keys, const std::function<bool()>& stop) {
    const graph::GraphShape& shape = vectors.shape;
    const vector::ScoreBlock kernel = vector::score_block(shape.datatype, shape.distance);
    const float sign = key_of_score(1, shape.distance);
    const size_t bytes = shape.row_bytes();
    const uint32_t at_once =
        std::min(vectors.size(), block_positions(static_cast<uint32_t>(bytes)));
    // Loads that cross cache lines would take twice as long.
    graph::AlignedBytes rows(at_once * bytes), aligned_query;
    std::vector<float> scores(at_once);
    for (uint32_t first = 0, size = 0; first < vectors.size(); first += size) {
        if (stop()) return Status::make_cancelled("graph build: stopped");
        size = std::min(at_once, vectors.size() - first);
        GRAPE_TRY(vectors.read(first, size, rows.data()));
        for (ExactQuery& query : queries) {
            aligned_query.resize(query.vector.size());
            std::memcpy(aligned_query.data(), query.vector.data(), query.vector.size());
            kernel(aligned_query.data(), rows.data(), bytes, size, shape.dim, scores.data());
            for (uint32_t i = 0; i < size; ++i) {
                const float key = sign * scores[i];
                least_keys[first + i] = std::min(least_keys[first + i], key);
                if (query.nearest.size() == kNearestFound && key >= query.nearest.front().key) {
                    continue;
                }
                keep_nearest(query, {key_of_score(scores[i], shape.distance), first + i});
            }
        }
    }
    for (ExactQuery& query : queries) std::sort(query.nearest.begin(), query.nearest.end());
    return {};
}

// Returns how many of the nearest vectors have less than half the squared distance of all others.
size_t count_near_copies(const graph::GraphShape& shape, const ExactQuery& query) {
    if (query.left_out.empty()) return 0;
    const double own = shape.distance == Distance::dot ? squared_length(shape, query) : 1;
    const bool has_products = shape.distance == Distance::dot || shape.distance == Distance::cosine;
    const auto squares = [&](size_t i) {
        constexpr double kRounding = 1e-7;
        const double key = query.nearest[i].key;
        return has_products ? std::max(own + key, own * kRounding) : key * key;
    };
    size_t out = 0;
    for (size_t i = 1; i + ExactQuery::results <= query.nearest.size(); ++i) {
        if (squares(i) > 2 * squares(i - 1)) out = i;
    }
    return out;
}

void finish(const DistinctVectors& vectors, size_t near_copies, ExactQuery& query) {
    std::vector<ExactQuery::Neighbour>& nearest = query.nearest;
    for (size_t i = 0; i < near_copies; ++i) query.left_out.push_back(nearest[i].index);
    nearest.erase(nearest.begin(), nearest.begin() + static_cast<std::ptrdiff_t>(near_copies));
    nearest.resize(std::min(nearest.size(), kNearestKept));
    for (size_t i = 0; i < nearest.size() && query.wanted < ExactQuery::results; ++i) {
        query.wanted +=
            std::min(ExactQuery::results - query.wanted, vectors.counts[nearest[i].index]);
        query.last_key = nearest[i].key;
    }
}

// Returns the rank of remote query number `index`. Most are among the first ranks, so that even a
// tiny topic gets several.
size_t remote_rank(uint64_t index, uint64_t count, uint64_t ranks) {
    return static_cast<size_t>(index +
                               (ranks - count) * index * index * index / (count * count * count));
}

}  // namespace

Result<ExactSample> draw_sample(const DistinctVectors& vectors, const std::function<bool()>& stop) {
    const uint32_t size = vectors.size();
    ExactSample out;
    out.typical.resize(
        std::min({size / 4 + 1, std::max(size / kVectorsPerQuery, kTypicalMin), kTypicalMax}));
    for (size_t i = 0; i < out.typical.size(); ++i) {
        // Evenly spaced queries could all have the same place in data that repeats a pattern.
        const uint64_t apart = size / out.typical.size();
        const auto shift = static_cast<uint32_t>((i * 0x9E3779B9u >> 8) % apart);
        const auto first = static_cast<uint32_t>(uint64_t{i} * size / out.typical.size());
        GRAPE_ASSIGN(out.typical[i], query_of(vectors, first + shift));
    }
    if (has_foreign_queries(vectors.shape, out.typical)) {
        for (uint32_t i = 2; i < out.typical.size(); i += 3) make_foreign(i, out.typical[i]);
    }
    std::vector<float> least_keys(size, std::numeric_limits<float>::max());
    GRAPE_TRY(scan(vectors, out.typical, least_keys, stop));
    for (size_t i = 0; i < out.typical.size(); ++i) {
        ExactQuery& query = out.typical[i];
        finish(vectors, i % 2 == 0 ? 0 : count_near_copies(vectors.shape, query), query);
    }
    std::vector<uint32_t> order(size);
    std::iota(order.begin(), order.end(), 0u);
    const uint32_t remote = size / kVectorsPerRemote;
    std::partial_sort(order.begin(), order.begin() + remote, order.end(),
                      [&](uint32_t a, uint32_t b) {
                          return std::pair(least_keys[a], a) > std::pair(least_keys[b], b);
                      });
    out.remote.resize(std::min(remote, kRemoteMax));
    for (size_t i = 0; i < out.remote.size(); ++i) {
        GRAPE_ASSIGN(out.remote[i],
                     query_of(vectors, order[remote_rank(i, out.remote.size(), remote)]));
    }
    if (!out.remote.empty()) GRAPE_TRY(scan(vectors, out.remote, least_keys, stop));
    for (ExactQuery& query : out.remote) finish(vectors, 0, query);
    return out;
}

}  // namespace grape::index::recall
