#include "core/base/system/float_mode.h"

#include <cstdint>

namespace grape::base::system {
namespace {

// Reading the registers is much faster than fegetenv(). Returns false where they are not known.
bool is_default_mode() {
#if defined(__x86_64__)
    constexpr uint32_t kSseModes = 0xffc0, kSseDefault = 0x1f80;
    constexpr uint16_t kX87Modes = 0x0c3f, kX87Default = 0x003f;
    uint16_t x87 = 0;
    __asm__ __volatile__("fnstcw %0" : "=m"(x87));
    return (__builtin_ia32_stmxcsr() & kSseModes) == kSseDefault &&
           (x87 & kX87Modes) == kX87Default;
#elif defined(__aarch64__)
    uint64_t modes = 0;
    __asm__ __volatile__("mrs %0, fpcr" : "=r"(modes));
    return modes == 0;
#else
    return false;
#endif
}

}  // namespace

DefaultFloatMode::DefaultFloatMode() noexcept : has_changed_(!is_default_mode()) {
    if (!has_changed_) return;
    std::fegetenv(&before_);
    std::fesetenv(FE_DFL_ENV);
}

DefaultFloatMode::~DefaultFloatMode() {
    if (has_changed_) std::fesetenv(&before_);
}

}  // namespace grape::base::system
