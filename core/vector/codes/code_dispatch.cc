// Selects the code kernels for this CPU, in the same way as dispatch.cc does for exact distances.
#include <atomic>
#include <initializer_list>

#include "core/base/bytes.h"
#include "core/base/system/cpu.h"
#include "core/base/system/machine.h"
#include "core/vector/codes/code_distance.h"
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
    return best_code_kernels().of[measure == CodeMeasure::squares ? 0 : 1];
}

// A product moves the fields of one byte of the code into its highest byte.
void put_fields(const uint8_t* fields, uint32_t dims, uint32_t bits, uint8_t* code) {
    const auto put = [=]<typename Word>(Word factor) {
        for (size_t i = 0; i < entry_code_bytes(dims, bits); ++i) {
            const auto word =
                static_cast<Word>(base::load_le<Word>(fields + i * sizeof(Word)) * factor);
            code[i] = static_cast<uint8_t>(word >> 8 * (sizeof(Word) - 1));
        }
    };
    if (bits == 1) put(uint64_t{0x0102040810204080});
    if (bits == 2) put(uint32_t{0x01041040});
    if (bits == 4) put(uint16_t{0x0110});
}

Hadamard hadamard_kernel() {
    return best_code_kernels().hadamard;
}

const SearchKernels& search_kernels() {
    return best_code_kernels().search;
}

}  // namespace grape::vector::codes
