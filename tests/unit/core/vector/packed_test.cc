// The packed datatypes, compared with the floats that they were made from.
#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "core/vector/convert.h"
#include "core/vector/distance.h"

namespace grape::vector {
namespace {

constexpr Datatype kPackedTypes[] = {Datatype::turbo4, Datatype::turbo8, Datatype::turbo16};
constexpr Distance kAllDistances[] = {Distance::cosine, Distance::dot, Distance::euclid,
                                      Distance::manhattan};

std::vector<uint8_t> packed(const std::vector<float>& values, Datatype type, Distance distance) {
    std::vector<uint8_t> out(row_bytes(type, values.size()), 0xAA);
    encode(values, type, distance, out.data());
    return out;
}

double length_of(const std::vector<float>& values) {
    double squares = 0;
    for (const double each : values) squares += each * each;
    return std::sqrt(squares);
}

// Some vectors have zeros, an outlier, or only positive elements.
std::vector<float> random_vector(std::mt19937& random, size_t dim) {
    const double size = std::pow(10, static_cast<int>(random() % 61) - 30);
    const auto kind = random() % 4;
    std::vector<float> out(dim);
    for (float& each : out) {
        const double value = std::normal_distribution<double>()(random);
        each = static_cast<float>(size * (kind == 0 ? std::fabs(value) : value));
        if (kind == 1 && random() % 3 != 0 && &each != out.data()) each = 0;
    }
    if (kind == 2) out[random() % dim] *= 300;
    return out;
}

TEST(PackedVectors, are_near_their_source_and_are_stored_again_unchanged) {
    std::mt19937 random(1);
    for (int round = 0; round < 3000; ++round) {
        const Datatype type = kPackedTypes[round % 3];
        const Distance distance = kAllDistances[round / 3 % 4];
        const size_t dim = 1 + random() % (round % 50 == 0 ? 3000 : 100);
        const std::vector<float> values = random_vector(random, dim);
        const std::vector<uint8_t> bytes = packed(values, type, distance);
        const std::vector<float> back = decode_rows(bytes, type, dim);
        const double wanted = distance == Distance::cosine ? 1 : length_of(values);
        ASSERT_NEAR(length_of(back) / wanted, 1, 1e-6) << round;
        std::vector<float> error(dim);
        for (size_t i = 0; i < dim; ++i) {
            error[i] = static_cast<float>(back[i] / wanted - values[i] / length_of(values));
            ASSERT_TRUE(values[i] != 0 || back[i] == 0) << round;
        }
        const double most = type == Datatype::turbo4   ? 0.25
                            : type == Datatype::turbo8 ? 0.003 * std::sqrt(dim + 4)
                                                       : 1.2e-5 * std::sqrt(dim + 4);
        ASSERT_LT(length_of(error), most) << round;
        ASSERT_EQ(decode_rows(packed(back, type, distance), type, dim), back) << round;
        ASSERT_FALSE(is_zero(bytes.data(), type, dim));

        const std::vector<float> query = random_vector(random, dim);
        float score = 0, of_floats = 1;
        score_block(type, distance)(query.data(), bytes.data(), 0, 1, dim, &score);
        score_block(Datatype::f32, distance)(query.data(), back.data(), 0, 1, dim, &of_floats);
        ASSERT_TRUE(score == of_floats || (std::isnan(score) && std::isnan(of_floats))) << round;
    }
}

TEST(PackedVectors, have_the_bytes_of_the_format) {
    using Bytes = std::vector<uint8_t>;
    EXPECT_EQ(packed({127, -3}, Datatype::turbo8, Distance::dot),
              (Bytes{0, 0, 0x80, 0x3F, 127, 0xFD}));
    EXPECT_EQ(packed({-65534, 516}, Datatype::turbo16, Distance::dot),
              (Bytes{0, 0, 0, 0x40, 0x01, 0x80, 2, 1}));
    // The steps 8 and -1 have the levels 160 and -13. The element 16 shares its byte with the
    // first.
    std::vector<float> values(17);
    values[0] = -127 * 160;
    values[16] = 127 * 13;
    Bytes wanted = {0, 0, 0x80, 0x3F, 0x81, 0x6F};
    wanted.resize(21, 7);
    EXPECT_EQ(packed(values, Datatype::turbo4, Distance::dot), wanted);
}

TEST(PackedVectors, keep_zero_and_refuse_what_could_overflow) {
    for (const Datatype type : kPackedTypes) {
        EXPECT_TRUE(is_zero(packed({0, -0.0F}, type, Distance::cosine).data(), type, 2));
        const std::vector<float> huge = {1e38F, -3e38F};
        size_t position = 0;
        EXPECT_EQ(check(huge, type, Distance::cosine, &position), Check::ok);
        EXPECT_EQ(check(huge, type, Distance::euclid, &position), Check::out_of_range);
        EXPECT_EQ(position, 1U);
        // All small elements become zero, so the large one has to make up for their length.
        std::vector<float> values(65536, 3.9e35F);
        values[0] = 1e38F;
        for (const std::vector<float>& each : {values, {1e38F, 0.9e38F}}) {
            const auto back = decode_rows(packed(each, type, Distance::dot), type, each.size());
            EXPECT_EQ(check(back, type, Distance::dot, &position), Check::ok);
            EXPECT_EQ(decode_rows(packed(back, type, Distance::dot), type, each.size()), back);
        }
    }
}

}  // namespace
}  // namespace grape::vector
