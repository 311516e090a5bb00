#include "core/index/recall/exact_sample.h"

#include <algorithm>
#include <cmath>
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
constexpr size_t kRemoteMax = 24, kVectorsPerRemote = 200;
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

// Fills ExactQuery::nearest, the nearest first. Also shows each vector to `visit`.
template <typename Visit>
Status scan(const DistinctVectors& vectors, std::span<ExactQuery> queries, Visit visit,
            const std::function<bool()>& stop) {
    const RowsAscending order;
    std::vector<TopK> tops(queries.size(), TopK(kNearestFound + 1, order));
    std::vector<FlatQuery> flat;
    flat.reserve(queries.size());
    for (size_t i = 0; i < queries.size(); ++i)
        flat.push_back({queries[i].vector.data(), &tops[i]});
    std::vector<uint32_t> all(vectors.size());
    std::iota(all.begin(), all.end(), 0u);
    const graph::GraphShape& shape = vectors.shape;
    graph::AlignedBytes some(kRowsHeld * shape.row_bytes());
    const auto vector_of = [&](uint32_t index) -> Result<VectorBlock> {
        if (index % kRowsHeld == 0) {
            if (stop()) return Status::make_cancelled("graph build: stopped");
            GRAPE_TRY(
                vectors.read(index, std::min(kRowsHeld, vectors.size() - index), some.data()));
        }
        VectorBlock block;
        block.vectors = some.data() + index % kRowsHeld * shape.row_bytes();
        visit(index, block.vectors);
        return block;
    };
    GRAPE_TRY(flat_search(all, vector_of, {shape.datatype, shape.distance, shape.dim}, flat));
    for (size_t i = 0; i < queries.size(); ++i) {
        queries[i].nearest = tops[i].take();
        for (const uint32_t own : queries[i].left_out)
            std::erase_if(queries[i].nearest,
                          [own](const Candidate& each) { return each.row == own; });
    }
    return {};
}

// The key of a vector for its nearest query, or any key below `enough`. Few vectors are so remote
// that they need all queries.
float least_key(const graph::GraphShape& shape, std::span<const ExactQuery> queries,
                const uint8_t* stored, float enough) {
    const vector::ScoreBlock kernel = vector::score_block(shape.datatype, shape.distance);
    float least = HUGE_VALF;
    for (auto query = queries.begin(); query != queries.end() && least > enough; ++query) {
        float score = 0;
        kernel(query->vector.data(), stored, 0, 1, shape.dim, &score);
        least = std::min(least, key_of_score(score, shape.distance));
    }
    return least;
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
    std::vector<Candidate>& nearest = query.nearest;
    for (size_t i = 0; i < near_copies; ++i) query.left_out.push_back(nearest[i].row);
    nearest.erase(nearest.begin(), nearest.begin() + static_cast<std::ptrdiff_t>(near_copies));
    nearest.resize(std::min(nearest.size(), kNearestKept));
    for (size_t i = 0; i < nearest.size() && query.wanted < ExactQuery::results; ++i) {
        query.wanted +=
            std::min(ExactQuery::results - query.wanted, vectors.counts[nearest[i].row]);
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
    const RowsAscending order;
    TopK furthest(size / kVectorsPerRemote, order);
    const auto rank = [&](uint32_t index, const uint8_t* stored) {
        furthest.offer({-least_key(vectors.shape, out.typical, stored, -furthest.bound()), index});
    };
    GRAPE_TRY(scan(vectors, out.typical, rank, stop));
    for (size_t i = 0; i < out.typical.size(); ++i) {
        ExactQuery& query = out.typical[i];
        finish(vectors, i % 2 == 0 ? 0 : count_near_copies(vectors.shape, query), query);
    }
    const std::vector<Candidate> remote = furthest.take();
    out.remote.resize(std::min(remote.size(), kRemoteMax));
    for (size_t i = 0; i < out.remote.size(); ++i) {
        const size_t place = remote_rank(i, out.remote.size(), remote.size());
        GRAPE_ASSIGN(out.remote[i], query_of(vectors, remote[place].row));
    }
    if (!out.remote.empty())
        GRAPE_TRY(scan(
            vectors, out.remote, [](auto...) {}, stop));
    for (ExactQuery& query : out.remote) finish(vectors, 0, query);
    return out;
}

}  // namespace grape::index::recall
