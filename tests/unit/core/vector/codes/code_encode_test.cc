// Quantisation of floats to codes, compared with the formula in double precision.
#include "core/vector/codes/code_encode.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <random>
#include <vector>

namespace grape::vector::codes {
namespace {

constexpr float kInfinity = std::numeric_limits<float>::infinity();
constexpr float kLargest = std::numeric_limits<float>::max();

struct Sample {
    std::vector<float> values, centres;
    float per_step = 0;
};

Sample make_sample(std::mt19937_64& random, size_t size) {
    std::uniform_real_distribution<float> value(-130, 130), centre(-3, 3), step(0.5F, 2);
    Sample out{std::vector<float>(size), std::vector<float>(size), step(random)};
    for (float& each : out.values) each = value(random);
    for (float& each : out.centres) each = centre(random);
    return out;
}

// Returns the exact code before rounding, in double precision.
double place_of(const Sample& sample, size_t i) {
    return (double{sample.values[i]} - sample.centres[i]) * sample.per_step + kCodeMiddle;
}

TEST(EncodeCode, gives_the_nearest_byte) {
    std::mt19937_64 random(3);
    for (size_t size = 0; size <= 150; ++size) {
        const Sample sample = make_sample(random, size);
        std::vector<uint8_t> code(size + 1, 0xEE);
        encode_code(sample.values, sample.centres.data(), sample.per_step, code.data());
        for (size_t i = 0; i < size; ++i) {
            const double place = std::clamp(place_of(sample, i), 0.0, double{kCodeMax});
            ASSERT_LE(std::fabs(place - code[i]), 0.5 + 1e-3)
                << "size " << size << ", element " << i;
        }
        EXPECT_EQ(code[size], 0xEE) << "wrote beyond the code";
    }
}

TEST(EncodeCode, cuts_what_codes_do_not_reach) {
    for (const float value : {kInfinity, kLargest, 64.6F}) {
        for (const float sign : {1.0F, -1.0F}) {
            const std::vector<float> values(19, sign * value), centres(19, 0);
            std::vector<uint8_t> code(19);
            encode_code(values, centres.data(), 1, code.data());
            for (const uint8_t byte : code) EXPECT_EQ(byte, sign > 0 ? kCodeMax : 0) << value;
        }
    }
}

TEST(EncodeCode, makes_zero_of_what_is_no_number) {
    const std::vector<float> values(19, std::nanf("")), centres(19, 0);
    std::vector<uint8_t> code(19, 0xEE);
    encode_code(values, centres.data(), 1, code.data());
    for (const uint8_t byte : code) EXPECT_EQ(byte, 0);
}

// Blocks of 16 elements are encoded with SIMD, the rest one by one. The results must be equal.
TEST(EncodeCode, gives_the_same_alone_and_among_others) {
    std::mt19937_64 random(4);
    const Sample sample = make_sample(random, 160);
    std::vector<uint8_t> code(160);
    encode_code(sample.values, sample.centres.data(), sample.per_step, code.data());
    for (size_t i = 0; i < code.size(); ++i) {
        uint8_t alone = 0;
        encode_code(std::span(&sample.values[i], 1), &sample.centres[i], sample.per_step, &alone);
        EXPECT_EQ(alone, code[i]) << "element " << i;
    }
}

}  // namespace
}  // namespace grape::vector::codes
