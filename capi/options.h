// Reads option structs, such as grape_open_options, from callers that were built for an older or
// newer version of the library. Each struct starts with `struct_size` and has at least 8 bytes.
// Thread-safe: no shared state.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "capi/include/grape/grape.h"
#include "core/base/result.h"

namespace grape::capi {

// A larger struct_size can only come from uninitialised memory.
inline constexpr uint32_t kStructSizeMax = 4096;

// Copies the first struct_size bytes and sets the rest to zero. Returns zeros, which are the
// defaults, for NULL and for an impossibly large struct_size. Does not check the options, so that
// the caller can release a log callback's context even if they are invalid.
template <typename Options>
Options copy_options(const Options* given) noexcept {
    Options copy = {};
    if (given == nullptr || given->struct_size > kStructSizeMax) return copy;
    std::memcpy(&copy, given, std::min<size_t>(given->struct_size, sizeof(copy)));
    return copy;
}

// Returns an error if struct_size is invalid, or if a field that this library does not know is not
// zero. `type` is the name of the struct.
template <typename Options>
base::Status check_size(const Options& given, std::string_view type) {
    constexpr uint32_t kStructSizeMin = 8;
    const uint32_t size = given.struct_size;
    if (size < kStructSizeMin || size > kStructSizeMax) {
        return base::Status::make_invalid("options.struct_size: ", size, " is not a valid size of ",
                                          type, "; use ", type, "_init()");
    }
    const auto* bytes = reinterpret_cast<const unsigned char*>(&given);
    for (size_t i = sizeof(Options); i < size; i++) {
        if (bytes[i] != 0) {
            return base::Status::make_unsupported(
                "options: a field is set that this version does not support");
        }
    }
    return {};
}

// Writes the defaults into the caller's struct of `struct_size` bytes. `options` may be NULL.
template <typename Options>
void init_options(Options* options, uint32_t struct_size, Options defaults) noexcept {
    if (options == nullptr) return;
    defaults.struct_size = struct_size;
    std::memset(options, 0, struct_size);
    std::memcpy(options, &defaults, std::min<size_t>(struct_size, sizeof(defaults)));
}

// Returns an error unless `path` is UTF-8 and not empty.
base::Status check_path(const char* path);
// The same for a function that takes no URL.
base::Status check_directory(const char* path);
// Puts the working directory before a relative path.
base::Result<std::string> absolute_path(const char* path);
// The same, but leaves an address with a scheme as it is.
base::Result<std::string> absolute_place(const char* place);

// Returns an empty string for NULL. Makes the path of a key file absolute, because it may be read
// later, or by another process.
base::Result<std::string> read_key(const char* key);

// Returns an error if a value is invalid or too large, or if the caller uses an option that this
// library does not know: another api_version, unknown flags, or non-zero fields beyond the end of
// this library's grape_open_options. `copy` is the result of copy_options(given).
base::Status check_options(const grape_open_options* given, const grape_open_options& copy);

}  // namespace grape::capi
