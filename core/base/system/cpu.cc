#include "core/base/system/cpu.h"

#ifdef __x86_64__
#include <cpuid.h>

#include <atomic>

namespace grape::base::system {
namespace {

constexpr uint32_t bit_of(X86 feature) {
    return uint32_t{1} << static_cast<unsigned>(feature);
}

// The kinds of registers that the operating system saves.
uint32_t saved_registers() {
    uint32_t low = 0, high = 0;
    __asm__("xgetbv" : "=a"(low), "=d"(high) : "c"(0));
    return low;
}

uint32_t detect_features() {
    constexpr uint32_t kAvxRegisters = 0x06, kAvx512Registers = 0xE6;
    unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
    uint32_t found = 0;
    const auto note = [&found](X86 feature, unsigned bit) {
        found |= bit != 0 ? bit_of(feature) : 0;
    };
    __get_cpuid(1, &eax, &ebx, &ecx, &edx);
    note(X86::sse41, ecx & bit_SSE4_1);
    const uint32_t saved = (ecx & bit_OSXSAVE) != 0 ? saved_registers() : 0;
    if ((saved & kAvxRegisters) != kAvxRegisters) return found;
    note(X86::avx, ecx & bit_AVX);
    note(X86::f16c, ecx & bit_F16C);
    if (__get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) == 0) return found;
    note(X86::avx2, ebx & bit_AVX2);
    note(X86::bmi, ebx & bit_BMI);
    if ((saved & kAvx512Registers) != kAvx512Registers) return found;
    note(X86::avx512f, ebx & bit_AVX512F);
    note(X86::avx512bw, ebx & bit_AVX512BW);
    note(X86::avx512vl, ebx & bit_AVX512VL);
    note(X86::avx512dq, ebx & bit_AVX512DQ);
    note(X86::vnni, ecx & bit_AVX512VNNI);
    return found;
}

}  // namespace

// Threads that detect the features at the same time get the same result.
bool cpu_has(X86 feature) {
    constexpr uint32_t kIsKnown = uint32_t{1} << 31;
    static constinit std::atomic<uint32_t> known = 0;
    uint32_t features = known.load(std::memory_order_relaxed);
    if (features == 0) {
        features = detect_features() | kIsKnown;
        known.store(features, std::memory_order_relaxed);
    }
    return (features & bit_of(feature)) != 0;
}

}  // namespace grape::base::system
#endif
