// XXH3 for CPUs with AVX2. Compiled with its own flags, so it must define nothing else with
// external linkage (core/vector/kernels.h explains why).
#include <cstddef>
#include <cstdint>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace grape::base {

uint64_t checksum_avx2(const uint8_t* bytes, size_t size, uint64_t seed) {
    return XXH3_64bits_withSeed(bytes, size, seed);
}

}  // namespace grape::base
