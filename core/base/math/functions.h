// The transcendental functions in scores and filters. With SLEEF, their results have the same bits
// on all CPUs, and for single values and spans. Without it, they are those of the C library,
// whose last bit depends on its version and on the CPU.
//
// Special cases are as in <cmath>, but the sign of a NaN and errno are unspecified. IEEE 754
// defines each bit of std::sqrt, so it is not here. Thread-safe: pure functions.
#pragma once

#include <span>

namespace grape::base::math {

bool uses_sleef();

double exp(double x);
double log(double x);
double log10(double x);
double log1p(double x);
double acosh(double x);
double pow(double x, double y);
double sin(double x);
double cos(double x);
double asin(double x);

// All spans have the same size, and `out` does not overlap the others.
void exp(std::span<const double> x, std::span<double> out);
void log(std::span<const double> x, std::span<double> out);
void log10(std::span<const double> x, std::span<double> out);
void acosh(std::span<const double> x, std::span<double> out);
void pow(std::span<const double> x, std::span<const double> y, std::span<double> out);
void sin(std::span<const double> x, std::span<double> out);
void cos(std::span<const double> x, std::span<double> out);
void asin(std::span<const double> x, std::span<double> out);

}  // namespace grape::base::math
