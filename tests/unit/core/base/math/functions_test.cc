#include "core/base/math/functions.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <random>
#include <vector>

namespace grape::base::math {
namespace {

using Limits = std::numeric_limits<double>;
using Long = long double;
using Values = std::span<const double>;

// A function of one or two arguments. `many` computes spans, or is null.
struct Tested {
    const char* name;
    double (*one)(double x, double y);
    Long (*precise)(Long x, Long y);
    void (*many)(Values x, Values y, std::span<double> out);
    uint64_t checksum;  // of SLEEF's results for arguments()
};

constexpr std::array<Tested, 9> kTested = {{
    {"exp", [](double x, double) { return exp(x); }, [](Long x, Long) { return std::exp(x); },
     [](Values x, Values, std::span<double> out) { exp(x, out); }, 0xC351CFEE47F7227F},
    {"log", [](double x, double) { return log(x); }, [](Long x, Long) { return std::log(x); },
     [](Values x, Values, std::span<double> out) { log(x, out); }, 0x58769DD475104E2C},
    {"log10", [](double x, double) { return log10(x); }, [](Long x, Long) { return std::log10(x); },
     [](Values x, Values, std::span<double> out) { log10(x, out); }, 0x658043EE42D39B83},
    {"log1p", [](double x, double) { return log1p(x); }, [](Long x, Long) { return std::log1p(x); },
     nullptr, 0xB30D0772DC18FF9B},
    {"acosh", [](double x, double) { return acosh(x); }, [](Long x, Long) { return std::acosh(x); },
     [](Values x, Values, std::span<double> out) { acosh(x, out); }, 0x8E8D0382FECBECE5},
    {"pow", pow, [](Long x, Long y) { return std::pow(x, y); }, pow, 0xE103CBEAABF891FB},
    {"sin", [](double x, double) { return sin(x); }, [](Long x, Long) { return std::sin(x); },
     [](Values x, Values, std::span<double> out) { sin(x, out); }, 0x41063291B2473CF6},
    {"cos", [](double x, double) { return cos(x); }, [](Long x, Long) { return std::cos(x); },
     [](Values x, Values, std::span<double> out) { cos(x, out); }, 0xE8E6C233114EA958},
    {"asin", [](double x, double) { return asin(x); }, [](Long x, Long) { return std::asin(x); },
     [](Values x, Values, std::span<double> out) { asin(x, out); }, 0x8C0031BE85CC3D02},
}};

struct Arguments {
    std::vector<double> x, y;

    void add(double first, double second) {
        x.push_back(first);
        y.push_back(second);
    }
};

// All pairs of numbers at which a function has a special case, or SLEEF has a limit.
Arguments special_arguments() {
    std::vector<double> special;
    for (const double x : {0.0,
                           0.5,
                           1.0,
                           2.0,
                           3.0,
                           1 - 0x1p-53,
                           1 + 0x1p-52,
                           709.782712,
                           709.782712893384,
                           709.7827128933841,
                           745.13,
                           745.14,
                           1024.0,
                           1074.0,
                           1076.0,
                           0x1p31 + 1,
                           0x1p53 - 1,
                           0x1p53,
                           1.34e154,
                           1.35e154,
                           0x1p512,
                           1.1e307,
                           Limits::denorm_min(),
                           Limits::min(),
                           Limits::max(),
                           Limits::infinity(),
                           Limits::quiet_NaN()}) {
        special.insert(special.end(), {x, -x});
    }
    Arguments out;
    for (const double y : special) {
        for (const double x : special) out.add(x, y);
    }
    return out;
}

// The same on all platforms, which the distributions of <random> are not.
Arguments arguments() {
    Arguments out = special_arguments();
    std::mt19937_64 random(7);  // NOLINT(bugprone-random-generator-seed): results are pinned
    const auto between = [&random](double least, double most) {
        return least + (most - least) * (static_cast<double>(random() >> 11) * 0x1p-53);
    };
    for (int i = 0; i < 2000; ++i) {
        const double y = between(-20, 20), unit = between(-1, 1), large = between(-750, 750);
        out.add(unit, std::floor(y));
        out.add(large, y);
        out.add(1 + std::ldexp(unit, -(i % 52)), std::ldexp(large, i % 52));
        out.add(std::bit_cast<double>(random()), unit);
        // Around the overflow of exp and pow.
        out.add(between(709.78270, 709.78272), y);
        out.add(-0x1p341 * between(1.259919, 1.259922), 3);
        out.add(2, between(1023.99999, 1024.000001));
    }
    return out;
}

uint64_t bits_of(double x) {
    return std::isnan(x) ? UINT64_MAX : std::bit_cast<uint64_t>(x);
}

TEST(Math, results_are_within_the_last_bit_of_precise_ones) {
    // The C library errs by up to 2 units, also as the reference where long double is double.
    const uint64_t allowed = uses_sleef() && sizeof(Long) > sizeof(double) ? 1 : 2;
    const Arguments in = arguments();
    for (const Tested& function : kTested) {
        for (size_t i = 0; i < in.x.size(); ++i) {
            const double got = function.one(in.x[i], in.y[i]);
            const auto wanted = static_cast<double>(function.precise(in.x[i], in.y[i]));
            const uint64_t a = bits_of(got), b = bits_of(wanted);
            ASSERT_TRUE(std::max(a, b) - std::min(a, b) <= allowed &&
                        std::isfinite(got) == std::isfinite(wanted))
                << std::hexfloat << function.name << "(" << in.x[i] << ", " << in.y[i]
                << ") = " << got << ", not " << wanted;
        }
    }
}

TEST(Math, exact_results_are_exact) {
    EXPECT_EQ(exp(0), 1);
    EXPECT_EQ(log(1), 0);
    EXPECT_EQ(log1p(0), 0);
    EXPECT_EQ(acosh(1), 0);
    EXPECT_EQ(sin(0), 0);
    EXPECT_EQ(cos(0), 1);
    EXPECT_EQ(asin(0), 0);
    EXPECT_EQ(pow(Limits::max(), 1), Limits::max());
    double power = 1;
    for (int k = 0; k <= 22; ++k) {
        EXPECT_EQ(log10(power), k);
        EXPECT_EQ(pow(10, k), power);
        power *= 10;
    }
    for (int k = -1074; k < 1024; ++k) ASSERT_EQ(pow(2, k), std::ldexp(1, k));
    for (int n = 1; n < 1000; ++n) {
        ASSERT_EQ(pow(-n, 3), -n * n * n);
        ASSERT_EQ(pow(n * n, 0.5), n);
    }
}

// Short spans reach each width of vectors, also on a CPU that has the widest.
TEST(Math, spans_give_the_bits_of_single_values) {
    const Arguments in = arguments();
    for (const Tested& function : kTested) {
        if (function.many == nullptr) continue;
        for (const size_t size : {size_t{2}, size_t{7}, size_t{64}}) {
            std::vector<double> out(size);
            for (size_t at = 0; at + size <= in.x.size(); at += size) {
                const Values x(&in.x[at], size), y(&in.y[at], size);
                function.many(x, y, out);
                for (size_t i = 0; i < size; ++i) {
                    ASSERT_EQ(bits_of(out[i]), bits_of(function.one(x[i], y[i])))
                        << function.name << "(" << x[i] << ", " << y[i] << ") among " << size;
                }
            }
        }
    }
}

TEST(Math, sleef_gives_the_same_bits_everywhere) {
    if (!uses_sleef()) GTEST_SKIP() << "without SLEEF, the last bits depend on the C library";
    const Arguments in = arguments();
    for (const Tested& function : kTested) {
        uint64_t sum = 0;
        for (size_t i = 0; i < in.x.size(); ++i) {
            sum = std::rotl(sum ^ bits_of(function.one(in.x[i], in.y[i])), 29) * 0x9E3779B97F4A7C15;
        }
        EXPECT_EQ(sum, function.checksum) << function.name << " gives 0x" << std::hex << sum;
    }
}

}  // namespace
}  // namespace grape::base::math
