// Selects the code kernels for this CPU, in the same way as dispatch.cc does for exact distances.
#include <atomic>
#include <initializer_list>

#if defined(__AARCH64EL__) && defined(__linux__)
#include <sys/auxv.h>
#endif

#include "core/base/check.h"
#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/neighbours.h"
#include "core/vector/codes/packing.h"
#include "core/vector/codes/wide_codes.h"

namespace grape::vector::codes {

namespace {

#if defined(__x86_64__)
// __builtin_cpu_supports() also checks that the operating system saves the wide registers.
bool can_run(CodeTarget target) {
    __builtin_cpu_init();
    switch (target) {
        case CodeTarget::scalar:
            return true;
        case CodeTarget::sse41:
            return __builtin_cpu_supports("sse4.1") != 0;
        case CodeTarget::avx2:
            return __builtin_cpu_supports("avx2") != 0;
        case CodeTarget::avx512:
            return __builtin_cpu_supports("avx512f") != 0 &&
                   __builtin_cpu_supports("avx512bw") != 0;
        case CodeTarget::vnni:
            return can_run(CodeTarget::avx512) && __builtin_cpu_supports("avx512vnni") != 0;
        case CodeTarget::neon:
        case CodeTarget::dotprod:
            return false;
    }
    return false;
}

const CodeKernels* kernels_of(CodeTarget target) {
    switch (target) {
        case CodeTarget::scalar:
            return &scalar_code_kernels;
        case CodeTarget::sse41:
            return &sse41_code_kernels;
        case CodeTarget::avx2:
            return &avx2_code_kernels;
        case CodeTarget::avx512:
            return &avx512_code_kernels;
        case CodeTarget::vnni:
            return &vnni_code_kernels;
        case CodeTarget::neon:
        case CodeTarget::dotprod:
            return nullptr;
    }
    return nullptr;
}
#elif defined(__AARCH64EL__)
bool can_run(CodeTarget target) {
#if defined(__ARM_FEATURE_DOTPROD)
    if (target == CodeTarget::dotprod) return true;
#elif defined(__linux__)
    if (target == CodeTarget::dotprod) return (getauxval(AT_HWCAP) & HWCAP_ASIMDDP) != 0;
#endif
    return target == CodeTarget::scalar || target == CodeTarget::neon;
}

const CodeKernels* kernels_of(CodeTarget target) {
    if (target == CodeTarget::dotprod) return &dotprod_code_kernels;
    if (target == CodeTarget::neon) return &neon_code_kernels;
    return target == CodeTarget::scalar ? &scalar_code_kernels : nullptr;
}
#else
bool can_run(CodeTarget target) {
    return target == CodeTarget::scalar;
}

const CodeKernels* kernels_of(CodeTarget target) {
    return target == CodeTarget::scalar ? &scalar_code_kernels : nullptr;
}
#endif

CodeTarget detect_code_target() {
    for (const CodeTarget target : {CodeTarget::vnni, CodeTarget::avx512, CodeTarget::avx2,
                                    CodeTarget::sse41, CodeTarget::dotprod, CodeTarget::neon}) {
        if (can_run(target)) return target;
    }
    return CodeTarget::scalar;
}

CodeTarget best_code_target() {
    constexpr int undecided = -1;
    static std::atomic<int> chosen{undecided};
    int target = chosen.load(std::memory_order_relaxed);
    if (target == undecided) {
        target = static_cast<int>(detect_code_target());
        chosen.store(target, std::memory_order_relaxed);
    }
    return static_cast<CodeTarget>(target);
}

// Returns null if this CPU does not support the target.
const CodeKernels* usable_kernels(CodeTarget target) {
    return can_run(target) ? kernels_of(target) : nullptr;
}

// Returns null if `column` is outside the table.
template <typename Kernel, size_t size>
Kernel kernel_at(const Kernel (&kernels)[size], int column) {
    return column < 0 || column >= static_cast<int>(size) ? nullptr : kernels[column];
}

}  // namespace

CodeDistances code_distances_for(CodeTarget target, CodeMeasure measure) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr : kernel_at(kernels->of, static_cast<int>(measure) - 1);
}

CodeDistances code_distances(CodeMeasure measure) {
    if (measure > CodeMeasure::differences) return wide_distances(measure);
    const CodeDistances kernel = code_distances_for(best_code_target(), measure);
    GRAPE_DCHECK(kernel != nullptr);
    return kernel;
}

CodeDistances bits_distances_for(CodeTarget target, Packing packing) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr : kernel_at(kernels->bits, static_cast<int>(packing) - 1);
}

NeighbourDistances neighbour_distances_for(CodeTarget target, uint32_t bits) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr
                              : kernel_at(kernels->neighbours, static_cast<int>(bits) - 1);
}

NeighbourDistances neighbour_distances(uint32_t bits) {
    const NeighbourDistances kernel = neighbour_distances_for(best_code_target(), bits);
    GRAPE_DCHECK(kernel != nullptr);
    return kernel;
}

NeighbourFields neighbour_fields_for(CodeTarget target, uint32_t bits) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr : kernel_at(kernels->fields, static_cast<int>(bits) - 1);
}

NeighbourFields neighbour_fields(uint32_t bits) {
    const NeighbourFields kernel = neighbour_fields_for(best_code_target(), bits);
    GRAPE_DCHECK(kernel != nullptr);
    return kernel;
}

Hadamard hadamard_kernel_for(CodeTarget target) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr : kernels->hadamard;
}

Hadamard hadamard_kernel() {
    return kernels_of(best_code_target())->hadamard;
}

const SearchKernels* search_kernels_for(CodeTarget target) {
    const CodeKernels* kernels = usable_kernels(target);
    return kernels == nullptr ? nullptr : &kernels->search;
}

const SearchKernels& search_kernels() {
    return kernels_of(best_code_target())->search;
}

CodeDistances bits_distances(Packing packing) {
    const CodeDistances kernel = bits_distances_for(best_code_target(), packing);
    GRAPE_DCHECK(kernel != nullptr);
    return kernel;
}

}  // namespace grape::vector::codes
