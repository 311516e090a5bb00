// The code kernels of one CPU target. Each function returns null if the build or the CPU does not
// support the target, or if there is no such kernel. Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {

inline CodeDistances code_distances_for(CodeTarget target, CodeMeasure measure) {
    const CodeKernels* const kernels = code_kernels_for(target);
    const size_t place = static_cast<size_t>(measure) - 1;
    return kernels == nullptr || place >= 2 ? nullptr : kernels->of[place];
}

inline Hadamard hadamard_kernel_for(CodeTarget target) {
    const CodeKernels* const kernels = code_kernels_for(target);
    return kernels == nullptr ? nullptr : kernels->hadamard;
}

}  // namespace grape::vector::codes
