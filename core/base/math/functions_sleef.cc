// SLEEF's `cinz` functions, which use no fused multiply-add and so give the same bits with each
// instruction set. `u10` is their greatest error: 1.0 units in the last place.
//
// SLEEF returns infinity for some huge arguments whose result is finite, and its versions differ in
// which ones. Those results are computed here.
#include <sleef.h>

#include <cmath>
#include <cstring>
#include <numbers>

#include "core/base/math/avx.h"
#include "core/base/math/functions.h"
#include "core/base/system/cpu.h"

namespace grape::base::math {
namespace {

// The vectors that all CPUs of the architecture have.
#if defined(__x86_64__)
using Lanes = __m128d;
#define GRAPE_IN_LANES(name) Sleef_cinz_##name##d2_u10sse2
#elif defined(__aarch64__)
using Lanes = float64x2_t;
#define GRAPE_IN_LANES(name) Sleef_cinz_##name##d2_u10advsimdnofma
#else
using Lanes = double;
#define GRAPE_IN_LANES(name) Sleef_cinz_##name##d1_u10purec
#endif
constexpr size_t kLanes = sizeof(Lanes) == sizeof(double) ? 1 : 2;

// In SLEEF 3.5, exp and pow overflow at 1.79769e308, a millionth too early.
constexpr double kResultMax = 1.797689e308;

Lanes load(const double* from) {
    Lanes lanes;
    std::memcpy(&lanes, from, sizeof lanes);
    return lanes;
}

template <Function kFunction, auto kVector, typename Scalar, typename... Inputs>
void each(Scalar scalar, std::span<double> out, const Inputs&... in) {
    size_t done = 0;
#if defined(GRAPE_MATH_AVX)
    if (cpu_has(system::X86::avx)) {
        done = compute_avx(kFunction, out.size(), out.data(), in.data()...);
    }
#endif
    for (; done + kLanes <= out.size(); done += kLanes) {
        const Lanes lanes = kVector(load(&in[done])...);
        std::memcpy(&out[done], &lanes, sizeof lanes);
    }
    for (size_t i = done; i < out.size(); ++i) out[i] = scalar(in[i]...);
    if (kFunction != Function::exp && kFunction != Function::acosh && kFunction != Function::pow)
        return;
    // Only the scalar functions correct huge results.
    for (size_t i = 0; i < done; ++i) {
        if (std::abs(out[i]) > kResultMax) out[i] = scalar(in[i]...);
    }
}

// Returns value * exp(small), for `small` between 0 and 1e-5.
double times_exp(double value, double small) {
    if (std::isinf(value)) return value;
    return value + value * (small * (1 + small / 2 * (1 + small / 3)));
}

}  // namespace

bool uses_sleef() {
    return true;
}

double exp(double x) {
    const double result = Sleef_cinz_expd1_u10purec(x);
    if (!(result > kResultMax)) return result;
    constexpr double step = 0x1p-17;
    return times_exp(Sleef_cinz_expd1_u10purec(x - step), step);
}

double log(double x) {
    return Sleef_cinz_logd1_u10purec(x);
}

double log10(double x) {
    return Sleef_cinz_log10d1_u10purec(x);
}

double log1p(double x) {
    if (std::abs(x) < 0x1p-54) return x;  // SLEEF loses the last bit of subnormal numbers
    if (x > 1e300) return log(x);         // SLEEF's limit is 1e307
    return Sleef_cinz_log1pd1_u10purec(x);
}

// SLEEF's limit is 1.34e154, where the square of x overflows.
double acosh(double x) {
    const double result = Sleef_cinz_acoshd1_u10purec(x);
    return result > kResultMax ? log(x) + std::numbers::ln2 : result;
}

double pow(double x, double y) {
    const double result = Sleef_cinz_powd1_u10purec(x, y);
    if (!(std::abs(result) > kResultMax)) return result;
    const double base = std::abs(x);
    const double less = y * (1 - 0x1p-27);  // makes the result 5 millionths smaller
    const double power = Sleef_cinz_powd1_u10purec(base, less);
    return std::copysign(times_exp(power, (y - less) * log(base)), result);
}

double sin(double x) {
    return Sleef_cinz_sind1_u10purec(x);
}

double cos(double x) {
    return Sleef_cinz_cosd1_u10purec(x);
}

double asin(double x) {
    return Sleef_cinz_asind1_u10purec(x);
}

void exp(std::span<const double> x, std::span<double> out) {
    each<Function::exp, GRAPE_IN_LANES(exp)>([](double a) { return exp(a); }, out, x);
}

void log(std::span<const double> x, std::span<double> out) {
    each<Function::log, GRAPE_IN_LANES(log)>([](double a) { return log(a); }, out, x);
}

void log10(std::span<const double> x, std::span<double> out) {
    each<Function::log10, GRAPE_IN_LANES(log10)>([](double a) { return log10(a); }, out, x);
}

void acosh(std::span<const double> x, std::span<double> out) {
    each<Function::acosh, GRAPE_IN_LANES(acosh)>([](double a) { return acosh(a); }, out, x);
}

void pow(std::span<const double> x, std::span<const double> y, std::span<double> out) {
    each<Function::pow, GRAPE_IN_LANES(pow)>([](double a, double b) { return pow(a, b); }, out, x,
                                             y);
}

void sin(std::span<const double> x, std::span<double> out) {
    each<Function::sin, GRAPE_IN_LANES(sin)>([](double a) { return sin(a); }, out, x);
}

void cos(std::span<const double> x, std::span<double> out) {
    each<Function::cos, GRAPE_IN_LANES(cos)>([](double a) { return cos(a); }, out, x);
}

void asin(std::span<const double> x, std::span<double> out) {
    each<Function::asin, GRAPE_IN_LANES(asin)>([](double a) { return asin(a); }, out, x);
}

}  // namespace grape::base::math
