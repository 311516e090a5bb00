// SLEEF's functions for four values at once. Only for CPUs with AVX. Thread-safe: a pure function.
#pragma once

#include <cstddef>

namespace grape::base::math {

enum class Function { exp, log, log10, acosh, pow, sin, cos, asin };

// Computes all groups of four among `count` values, and returns the number of values in them. Only
// pow reads `y`.
size_t compute_avx(Function function, size_t count, double* out, const double* x,
                   const double* y = nullptr);

}  // namespace grape::base::math
