// Code kernels for AVX-512. Compiled with its own flags; see ../kernels.h for the rules.
#include "core/vector/codes/code_loops.h"
#include "core/vector/codes/simd_avx512.h"

namespace grape::vector::codes {

const CodeKernels avx512_code_kernels = GRAPE_CODE_KERNELS(Avx512, WideLookup);

}  // namespace grape::vector::codes
