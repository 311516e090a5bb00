// Compiled with its own flags, so it must define nothing else with external linkage
// (core/vector/kernels.h explains why).
#include "core/base/math/avx.h"

#include <immintrin.h>
#include <sleef.h>

namespace grape::base::math {
namespace {

template <auto kFunction, typename... Inputs>
size_t each_four(size_t count, double* out, const Inputs*... in) {
    size_t done = 0;
    for (; done + 4 <= count; done += 4) {
        _mm256_storeu_pd(out + done, kFunction(_mm256_loadu_pd(in + done)...));
    }
    return done;
}

}  // namespace

size_t compute_avx(Function function, size_t count, double* out, const double* x, const double* y) {
    switch (function) {
        case Function::exp:
            return each_four<Sleef_cinz_expd4_u10avx>(count, out, x);
        case Function::log:
            return each_four<Sleef_cinz_logd4_u10avx>(count, out, x);
        case Function::log10:
            return each_four<Sleef_cinz_log10d4_u10avx>(count, out, x);
        case Function::acosh:
            return each_four<Sleef_cinz_acoshd4_u10avx>(count, out, x);
        case Function::pow:
            return each_four<Sleef_cinz_powd4_u10avx>(count, out, x, y);
        case Function::sin:
            return each_four<Sleef_cinz_sind4_u10avx>(count, out, x);
        case Function::cos:
            return each_four<Sleef_cinz_cosd4_u10avx>(count, out, x);
        case Function::asin:
            return each_four<Sleef_cinz_asind4_u10avx>(count, out, x);
    }
    return 0;
}

}  // namespace grape::base::math
