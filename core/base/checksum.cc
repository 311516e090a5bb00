#include "core/base/checksum.h"
#include "core/base/system/cpu.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace grape::base {

uint64_t checksum_avx2(const uint8_t* bytes, size_t size, uint64_t seed);

uint64_t checksum(Bytes bytes, uint64_t seed) {
#if defined(__x86_64__)
    // Shorter inputs use no vectors.
    if (bytes.size() > 240 && cpu_has(system::X86::avx2)) {
        return checksum_avx2(bytes.data(), bytes.size(), seed);
    }
#endif
    return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

}  // namespace grape::base
