// The code kernels of one CPU target. Each function returns null if the build or the CPU does not
// support the target, or if there is no such kernel. Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/packed_bits.h"

namespace grape::vector::codes {

// The first kernel of a table has the number 1.
template <typename Kernel, size_t size>
Kernel kernel_for(CodeTarget target, Kernel (CodeKernels::*table)[size], size_t number) {
    const CodeKernels* const kernels = code_kernels_for(target);
    return kernels == nullptr || number == 0 || number > size ? nullptr
                                                              : (kernels->*table)[number - 1];
}

inline CodeDistances code_distances_for(CodeTarget target, CodeMeasure measure) {
    return kernel_for(target, &CodeKernels::of, static_cast<size_t>(measure));
}

inline CodeDistances bits_distances_for(CodeTarget target, Packing packing) {
    return kernel_for(target, &CodeKernels::bits,
                      packing == Packing::bits0_5 ? 5 : static_cast<size_t>(packing));
}

inline Hadamard hadamard_kernel_for(CodeTarget target) {
    const CodeKernels* const kernels = code_kernels_for(target);
    return kernels == nullptr ? nullptr : kernels->hadamard;
}

}  // namespace grape::vector::codes
