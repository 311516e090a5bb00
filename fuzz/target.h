// The entry point of every fuzz target. It must accept any input without crashing or hanging, and
// checks invariants with fuzz_check().
//
// With -Dfuzz=true it is called by libFuzzer, otherwise by standalone_main.cc, which runs the
// corpus as a test.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

using FuzzTarget = int (*)(const uint8_t* data, size_t size);

// GRAPE_FUZZ_TARGET(name)(const uint8_t* data, size_t size) { ... } defines a target. Without
// libFuzzer, all targets are in one program, which finds them by their names.
#ifdef GRAPE_LIBFUZZER
#define GRAPE_FUZZ_TARGET(name) extern "C" int LLVMFuzzerTestOneInput
#else
inline std::map<std::string_view, FuzzTarget>& fuzz_targets() {
    static std::map<std::string_view, FuzzTarget> targets;
    return targets;
}
inline bool list_fuzz_target(const char* name, FuzzTarget target) noexcept {
    return fuzz_targets().emplace(name, target).second;
}
#define GRAPE_FUZZ_TARGET(name)                                         \
    int fuzz_##name(const uint8_t*, size_t);                            \
    const bool is_listed_##name = list_fuzz_target(#name, fuzz_##name); \
    int fuzz_##name
#endif

inline void fuzz_check(bool holds) {
    if (!holds) __builtin_trap();
}
