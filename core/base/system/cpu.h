// What an x86-64 CPU can do. The compilers' __builtin_cpu_supports() needs a runtime library that
// some toolchains lack. Thread-safe.
#pragma once

#include <cstdint>

namespace grape::base::system {

enum class X86 : uint8_t {
    sse41,
    avx,
    avx2,
    f16c,
    avx512f,
    avx512bw,
    avx512vl,
    avx512dq,
    vnni,
    bmi
};

// Also checks that the operating system saves the wide registers. Only on x86-64.
bool cpu_has(X86 feature);

}  // namespace grape::base::system
