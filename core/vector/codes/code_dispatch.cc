// Selects the code kernels for this CPU, in the same way as dispatch.cc does for exact distances.
#include <atomic>
#include <initializer_list>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/system/cpu.h"
#include "core/base/system/machine.h"
#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/packed_bits.h"
#include "core/vector/codes/wide_codes.h"

namespace grape::vector::codes {

namespace {

using base::system::X86;

const CodeKernels* detect_code_kernels() {
    for (const CodeTarget target : {CodeTarget::vnni, CodeTarget::avx512, CodeTarget::avx2,
                                    CodeTarget::sse41, CodeTarget::dotprod, CodeTarget::neon}) {
        if (const CodeKernels* const kernels = code_kernels_for(target)) return kernels;
    }
    return &scalar_code_kernels;
}

const CodeKernels& best_code_kernels() {
    static std::atomic<const CodeKernels*> chosen{nullptr};
    const CodeKernels* kernels = chosen.load(std::memory_order_relaxed);
    if (kernels == nullptr) {
        kernels = detect_code_kernels();
        chosen.store(kernels, std::memory_order_relaxed);
    }
    return *kernels;
}

// The first kernel of a table has the number 1.
template <typename Kernel, size_t size>
Kernel kernel_at(const Kernel (&kernels)[size], size_t number) {
    GRAPE_DCHECK(number >= 1 && number <= size);
    return kernels[number - 1];
}

}  // namespace

const CodeKernels* code_kernels_for(CodeTarget target) {
#if defined(__x86_64__)
    if (target == CodeTarget::sse41 && cpu_has(X86::sse41)) return &sse41_code_kernels;
    if (target == CodeTarget::avx2 && cpu_has(X86::avx2)) return &avx2_code_kernels;
    if (cpu_has(X86::avx512f) && cpu_has(X86::avx512bw)) {
        if (target == CodeTarget::avx512) return &avx512_code_kernels;
        if (target == CodeTarget::vnni && cpu_has(X86::vnni)) return &vnni_code_kernels;
    }
#elif defined(__AARCH64EL__)
    if (target == CodeTarget::neon) return &neon_code_kernels;
    if (target == CodeTarget::dotprod && base::system::has_arm_dot_product())
        return &dotprod_code_kernels;
#elif defined(__EMSCRIPTEN__)
    if (target == CodeTarget::sse41) return &sse41_code_kernels;
#endif
    return target == CodeTarget::scalar ? &scalar_code_kernels : nullptr;
}

CodeDistances code_distances(CodeMeasure measure) {
    if (measure > CodeMeasure::differences) return wide_distances(measure);
    return kernel_at(best_code_kernels().of, static_cast<size_t>(measure));
}

CodeDistances bits_distances(Packing packing) {
    return kernel_at(best_code_kernels().bits,
                     packing == Packing::bits0_5 ? 5 : static_cast<size_t>(packing));
}

void put_fields(const uint8_t* fields, uint32_t dims, uint32_t bits, uint8_t* code) {
    for (size_t group = 0; group < field_groups(dims); ++group) {
        const auto eight = base::load_le<uint64_t>(fields + 8 * group);
        for (uint32_t bit = 0; bit < bits; ++bit) {
            *code++ = static_cast<uint8_t>(
                (eight >> bit & 0x0101010101010101u) * 0x0102040810204080u >> 56);
        }
    }
}

CompareEntries compare_entries(uint32_t bits) {
    return kernel_at(best_code_kernels().entries, bits);
}

Hadamard hadamard_kernel() {
    return best_code_kernels().hadamard;
}

const SearchKernels& search_kernels() {
    return best_code_kernels().search;
}

}  // namespace grape::vector::codes
