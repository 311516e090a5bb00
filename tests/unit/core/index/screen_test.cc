// A screen must pass every pair that is within the bound, with each kernel that this CPU has.
#include "core/index/screen.h"

#include <gtest/gtest.h>

#include <cmath>
#include <numeric>
#include <random>

#include "core/vector/convert.h"

namespace grape::index {
namespace {

using vector::Datatype;
using vector::Distance;
using vector::Target;

enum class Spread : uint8_t { normal, dominant, offset, lengths, repeated, ones, count };

// Stored rows and encoded queries.
class Vectors {
  public:
    Vectors(std::mt19937_64& random, const FlatShape& shape, Spread spread, size_t rows,
            size_t queries)
        : random_(random), shape_(shape), spread_(spread) {
        for (size_t i = 0; i < rows; ++i) {
            rows_.emplace_back(vector::row_bytes(shape.datatype, shape.dim));
            vector::encode(values(), shape.datatype, shape.distance, rows_.back().data());
            pointers_.push_back(rows_.back().data());
        }
        for (size_t i = 0; i < queries; ++i) {
            queries_.emplace_back(shape.dim * vector::query_element_bytes(shape.datatype));
            vector::encode_query(values(), shape.datatype, shape.distance, queries_.back().data());
        }
    }

    float key(size_t query, size_t row) const {
        float score = 0;
        vector::score_block(shape_.datatype, shape_.distance)(
            queries_[query].data(), pointers_[row], 0, 1, shape_.dim, &score);
        return key_of_score(score, shape_.distance);
    }
    // Returns how often each pair passes, by query and row.
    std::vector<std::vector<int>> passes(const vector::ScreenKernels& kernels,
                                         const std::vector<float>& bounds) const {
        const RowsAscending order;
        std::vector<TopK> tops(queries_.size(), TopK(1, order));
        std::vector<FlatQuery> flat;
        for (size_t i = 0; i < tops.size(); ++i) {
            tops[i].limit_bound(bounds[i]);
            flat.push_back({queries_[i].data(), &tops[i]});
        }
        std::vector out(flat.size(), std::vector<int>(rows_.size()));
        Screen screen(kernels, shape_, flat);
        for (size_t first = 0; first < rows_.size(); first += Screen::rows_at_once) {
            const auto count = [&](const FlatQuery& query, size_t i) {
                ++out.at(static_cast<size_t>(&query - flat.data())).at(first + i);
                return base::Status();
            };
            const size_t size = std::min<size_t>(Screen::rows_at_once, rows_.size() - first);
            EXPECT_TRUE(screen.run(std::span(pointers_).subspan(first, size), count).ok());
        }
        return out;
    }

  private:
    std::vector<float> values() {
        std::mt19937_64 own(spread_ == Spread::repeated ? random_() % 3 : random_());
        const int exponent_max = shape_.datatype == Datatype::f16 ? 12 : 120;
        const int exponent = std::uniform_int_distribution(-exponent_max, exponent_max)(random_);
        const float sign = random_() % 2 == 0 ? 1 : -1;
        std::vector<float> out(shape_.dim);
        for (float& each : out) {
            each = std::normal_distribution<float>()(own);
            if (spread_ == Spread::repeated) each *= sign;
            if (spread_ == Spread::ones) each = sign;  // all roundings err to the same side
            if (spread_ == Spread::offset) each += 1000;
            if (spread_ == Spread::lengths) each = std::ldexp(each, exponent);
        }
        if (spread_ == Spread::dominant) out[0] *= 1000;
        if (spread_ != Spread::normal && random_() % 16 == 0) std::ranges::fill(out, 0.0F);
        if (!vector::is_byte(shape_.datatype)) return out;
        const float lowest = shape_.datatype == Datatype::u8 ? 0 : -128;
        for (float& each : out)
            each = std::clamp(std::round(each * 30) + 128, 0.0F, 255.0F) + lowest;
        return out;
    }

    std::mt19937_64& random_;
    const FlatShape shape_;
    const Spread spread_;
    std::vector<std::vector<uint8_t>> rows_, queries_;
    std::vector<const uint8_t*> pointers_;
};

std::vector<const vector::ScreenKernels*> all_kernels() {
    std::vector<const vector::ScreenKernels*> out;
    for (const Target target : {Target::sse41, Target::avx2, Target::avx512, Target::neon}) {
        if (const auto* const kernels = vector::screen_kernels_for(target)) out.push_back(kernels);
    }
    EXPECT_EQ(out.empty(), vector::best_target() == Target::scalar);
    return out;
}

// Each bound is the key of a row, so that a tie decides.
void expect_no_loss(std::mt19937_64& random, const FlatShape& shape, Spread spread, size_t rows,
                    size_t queries) {
    const Vectors vectors(random, shape, spread, rows, queries);
    std::vector<float> bounds;
    for (size_t i = 0; i < queries; ++i) bounds.push_back(vectors.key(i, random() % rows));
    for (const vector::ScreenKernels* const kernels : all_kernels()) {
        const auto passes = vectors.passes(*kernels, bounds);
        for (size_t query = 0; query < queries; ++query) {
            for (size_t row = 0; row < rows; ++row) {
                if (vectors.key(query, row) > bounds[query]) continue;
                ASSERT_EQ(passes[query][row], 1) << "query " << query << ", row " << row;
            }
        }
    }
}

constexpr Distance kDistances[] = {Distance::cosine, Distance::dot, Distance::euclid};

TEST(Screen, passes_every_pair_within_the_bound) {
    for (uint64_t seed = 0; seed < 7 * 3 * 6 * 3; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        const auto dim = static_cast<uint32_t>(1 + random() % (seed % 4 == 0 ? 300 : 20));
        const FlatShape shape{static_cast<Datatype>(1 + seed % 7), kDistances[seed / 7 % 3], dim};
        const auto spread = static_cast<Spread>(seed / 21 % static_cast<uint64_t>(Spread::count));
        const size_t rows = 1 + random() % 80, queries = 1 + random() % 40;
        ASSERT_NO_FATAL_FAILURE(expect_no_loss(random, shape, spread, rows, queries));
    }
}

TEST(Screen, sums_of_the_longest_vectors_do_not_overflow) {
    std::mt19937_64 random(1);
    for (const Distance distance : kDistances) {
        for (const Spread spread : {Spread::ones, Spread::offset})
            expect_no_loss(random, {Datatype::f32, distance, 65536}, spread, 4, 3);
    }
}

TEST(Screen, passes_few_other_pairs) {
    constexpr size_t kRows = 200, kQueries = 20, kWanted = 10;
    std::mt19937_64 random(1);
    for (const Distance distance : kDistances) {
        for (const Datatype type : {Datatype::f32, Datatype::f16, Datatype::i8, Datatype::turbo4}) {
            const Vectors vectors(random, {type, distance, 50}, Spread::normal, kRows, kQueries);
            std::vector<float> bounds, keys(kRows);
            for (size_t query = 0; query < kQueries; ++query) {
                for (size_t row = 0; row < kRows; ++row) keys[row] = vectors.key(query, row);
                std::ranges::sort(keys);
                bounds.push_back(keys[kWanted - 1]);
            }
            for (const vector::ScreenKernels* const kernels : all_kernels()) {
                size_t passed = 0;
                for (const auto& each : vectors.passes(*kernels, bounds))
                    passed += static_cast<size_t>(std::reduce(each.begin(), each.end()));
                EXPECT_LT(passed, kQueries * (kWanted + 1));
            }
        }
    }
}

}  // namespace
}  // namespace grape::index
