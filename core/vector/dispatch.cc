// Selects the distance kernels for this CPU. Several threads may detect the CPU at the same time,
// but all get the same result, so a relaxed atomic is enough.
#include <algorithm>
#include <atomic>
#include <vector>

#include "core/base/check.h"
#include "core/base/system/cpu.h"
#include "core/vector/distance.h"
#include "core/vector/kernels.h"
#include "core/vector/packed.h"

namespace grape::vector {

namespace {

using base::system::X86;

#if defined(__x86_64__)
bool can_run(Target target) {
    if (target == Target::sse41) return cpu_has(X86::sse41);
    if (target == Target::avx2) return cpu_has(X86::avx2) && cpu_has(X86::f16c);
    if (target != Target::avx512) return true;
    return cpu_has(X86::avx512f) && cpu_has(X86::avx512bw) && cpu_has(X86::avx512vl) &&
           cpu_has(X86::avx512dq);
}
#else
bool can_run(Target) {
    return true;
}
#endif

struct BuiltTarget {
    Target target;
    const KernelTable* kernels;
};

// The targets of this build, the fastest first. can_run() knows only these.
constexpr BuiltTarget kBuiltTargets[] = {
#if defined(__x86_64__)
    {Target::avx512, &avx512_kernels},
    {Target::avx2, &avx2_kernels},
    {Target::sse41, &sse41_kernels},
#elif defined(__AARCH64EL__)
    {Target::neon, &neon_kernels},
#elif defined(__EMSCRIPTEN__)
    {Target::sse41, &sse41_kernels},
#endif
    {Target::scalar, &scalar_kernels},
};

const BuiltTarget& fastest_target() {
    static std::atomic<const BuiltTarget*> chosen{nullptr};
    const BuiltTarget* built = chosen.load(std::memory_order_relaxed);
    if (built == nullptr) {
        built = std::ranges::find_if(kBuiltTargets, can_run, &BuiltTarget::target);
        chosen.store(built, std::memory_order_relaxed);
    }
    return *built;
}

const BuiltTarget* built_target(Target target) {
    const BuiltTarget* const built = std::ranges::find(kBuiltTargets, target, &BuiltTarget::target);
    return built != std::end(kBuiltTargets) && can_run(target) ? built : nullptr;
}

// Returns null if `type` or `distance` is not a valid enum value.
ScoreBlock kernel_of(const BuiltTarget& built, Datatype type, Distance distance) {
    if (is_packed(type)) return nullptr;
    const int row = type == Datatype::i8 ? kDatatypeCount - 1 : static_cast<int>(type) - 1;
    const int column = static_cast<int>(distance) - 1;
    if (row < 0 || row >= kDatatypeCount || column < 0 || column >= kDistanceCount) return nullptr;
    return built.kernels->scores[row][column];
}

[[gnu::noinline]] void score_unpacked(const void* query, const void* rows, size_t stride_bytes,
                                      size_t count, size_t dim, float* scores, Datatype type,
                                      Distance distance) {
    constexpr size_t kOnStack = 2048;
    alignas(64) float small[kOnStack];
    std::vector<float> large(dim > kOnStack ? dim : 0);
    float* const values = dim > kOnStack ? large.data() : small;
    const ScoreBlock kernel = score_block(Datatype::f32, distance);
    for (size_t i = 0; i < count; ++i) {
        unpack(static_cast<const uint8_t*>(rows) + i * stride_bytes, type, {values, dim});
        kernel(query, values, 0, 1, dim, &scores[i]);
    }
}

template <Datatype type, Distance distance>
void score_packed(const void* query, const void* rows, size_t stride_bytes, size_t count,
                  size_t dim, float* scores) {
    score_unpacked(query, rows, stride_bytes, count, dim, scores, type, distance);
}

template <Datatype type>
ScoreBlock packed_kernel(Distance distance) {
    if (distance == Distance::cosine) return score_packed<type, Distance::cosine>;
    if (distance == Distance::euclid) return score_packed<type, Distance::euclid>;
    if (distance == Distance::manhattan) return score_packed<type, Distance::manhattan>;
    return score_packed<type, Distance::dot>;
}

}  // namespace

Target best_target() {
    return fastest_target().target;
}

ScoreBlock score_block(Datatype type, Distance distance) {
    if (type == Datatype::turbo4) return packed_kernel<Datatype::turbo4>(distance);
    if (type == Datatype::turbo8) return packed_kernel<Datatype::turbo8>(distance);
    if (type == Datatype::turbo16) return packed_kernel<Datatype::turbo16>(distance);
    const ScoreBlock kernel = kernel_of(fastest_target(), type, distance);
    GRAPE_DCHECK(kernel != nullptr);
    return kernel;
}

ScoreBlock score_block_for(Target target, Datatype type, Distance distance) {
    const BuiltTarget* const built = built_target(target);
    return built == nullptr ? nullptr : kernel_of(*built, type, distance);
}

const ScreenKernels* screen_kernels_for(Target target) {
    const BuiltTarget* const built = built_target(target);
    return built == nullptr ? nullptr : built->kernels->screen;
}

const char* target_name(Target target) {
    switch (target) {
        case Target::scalar:
            return "scalar";
        case Target::sse41:
#ifdef __EMSCRIPTEN__
            return "simd128";
#else
            return "sse4.1";
#endif
        case Target::avx2:
            return "avx2";
        case Target::avx512:
            return "avx512";
        case Target::neon:
            return "neon";
    }
    return "unknown";
}

}  // namespace grape::vector
