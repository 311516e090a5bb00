// Four floats in one register, for code that is compiled only once for all CPUs.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>

#ifdef __SSE__
#include <xmmintrin.h>
#endif

namespace grape::base::system {

using FourFloats = float __attribute__((vector_size(16)));
using FourWords = uint32_t __attribute__((vector_size(16)));

// These two give `b` where `a` is NaN. Without SSE4.1, GCC needs four instructions for the plain
// form.
#ifdef __SSE__
inline FourFloats lower(FourFloats a, FourFloats b) {
    return _mm_min_ps(a, b);
}
inline FourFloats higher(FourFloats a, FourFloats b) {
    return _mm_max_ps(a, b);
}
#else
inline FourFloats lower(FourFloats a, FourFloats b) {
    return a < b ? a : b;
}
inline FourFloats higher(FourFloats a, FourFloats b) {
    return a > b ? a : b;
}
#endif

inline float lowest(FourFloats all) {
    all = lower(all, __builtin_shufflevector(all, all, 2, 3, 0, 1));
    return lower(all, __builtin_shufflevector(all, all, 1, 0, 3, 2))[0];
}

}  // namespace grape::base::system
