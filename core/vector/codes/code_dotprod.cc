// Code kernels for NEON with the dot products of ARMv8.2. Compiled with its own flags; see
// ../kernels.h for the rules.
#include "core/vector/codes/code_loops.h"
#include "core/vector/codes/simd_neon.h"

namespace grape::vector::codes {

#if defined(__aarch64__)
const CodeKernels dotprod_code_kernels = GRAPE_CODE_KERNELS(Neon, Lookup);
#endif

}  // namespace grape::vector::codes
