#include "core/base/system/cpu.h"

#include <gtest/gtest.h>

namespace grape::base::system {
namespace {

#ifdef __x86_64__
TEST(Cpu, has_the_features_that_the_compiler_finds) {
    EXPECT_EQ(cpu_has(X86::sse41), __builtin_cpu_supports("sse4.1") != 0);
    EXPECT_EQ(cpu_has(X86::avx), __builtin_cpu_supports("avx") != 0);
    EXPECT_EQ(cpu_has(X86::avx2), __builtin_cpu_supports("avx2") != 0);
    EXPECT_EQ(cpu_has(X86::avx512f), __builtin_cpu_supports("avx512f") != 0);
    EXPECT_EQ(cpu_has(X86::avx512bw), __builtin_cpu_supports("avx512bw") != 0);
    EXPECT_EQ(cpu_has(X86::avx512vl), __builtin_cpu_supports("avx512vl") != 0);
    EXPECT_EQ(cpu_has(X86::avx512dq), __builtin_cpu_supports("avx512dq") != 0);
    EXPECT_EQ(cpu_has(X86::vnni), __builtin_cpu_supports("avx512vnni") != 0);
    EXPECT_TRUE(cpu_has(X86::f16c) || !cpu_has(X86::avx2));  // all CPUs with AVX2 have it
}
#endif

}  // namespace
}  // namespace grape::base::system
