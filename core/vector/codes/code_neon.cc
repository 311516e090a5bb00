// Code kernels for NEON on 64-bit ARM. See ../kernels.h for the rules.
#include "core/vector/codes/code_loops.h"
#include "core/vector/codes/simd_neon.h"

namespace grape::vector::codes {

#if defined(__aarch64__)
const CodeKernels neon_code_kernels = GRAPE_CODE_KERNELS(Neon, Lookup);
#endif

}  // namespace grape::vector::codes
