// The functions of the C library, for builds without SLEEF.
#include <cmath>

#include "core/base/math/functions.h"

namespace grape::base::math {

bool uses_sleef() {
    return false;
}

double exp(double x) {
    return std::exp(x);
}
double log(double x) {
    return std::log(x);
}
double log10(double x) {
    return std::log10(x);
}
double log1p(double x) {
    return std::log1p(x);
}
double acosh(double x) {
    return std::acosh(x);
}
double pow(double x, double y) {
    return std::pow(x, y);
}
double sin(double x) {
    return std::sin(x);
}
double cos(double x) {
    return std::cos(x);
}
double asin(double x) {
    return std::asin(x);
}

void exp(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = exp(x[i]);
}
void log(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = log(x[i]);
}
void log10(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = log10(x[i]);
}
void acosh(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = acosh(x[i]);
}
void pow(std::span<const double> x, std::span<const double> y, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = pow(x[i], y[i]);
}
void sin(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = sin(x[i]);
}
void cos(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = cos(x[i]);
}
void asin(std::span<const double> x, std::span<double> out) {
    for (size_t i = 0; i < out.size(); ++i) out[i] = asin(x[i]);
}

}  // namespace grape::base::math
