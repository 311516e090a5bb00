#include "capi/deprecated/old_error.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <string_view>

namespace grape::capi::deprecated {
namespace {

struct OldError {
    uint32_t struct_size = sizeof(grape_error);
    grape_status status = GRAPE_OK;
    int32_t detail = 0;  // always 0
    std::array<char, 244> message = {};
};

std::atomic<bool> has_old_callers{false};

bool begins_with_size(const grape_error* error) {
    return error != nullptr && error->status == grape_status{sizeof(OldError)};
}

}  // namespace

void expect_old_callers() noexcept {
    if (!has_old_callers) has_old_callers = true;
}

void look_for_old_caller(const grape_open_options* options, const grape_error* error) noexcept {
    const bool has_version =
        options != nullptr && options->struct_size >= offsetof(grape_open_options, flags);
    if ((has_version && options->api_version > 1) || !begins_with_size(error)) return;
    if (error->detail == 0 && std::ranges::all_of(error->message, [](char c) { return c == 0; })) {
        expect_old_callers();
    }
}

bool has_old_layout(const grape_error* error) noexcept {
    return has_old_callers && begins_with_size(error);
}

void to_old_layout(grape_error& error) noexcept {
    OldError old;
    old.status = error.status;
    size_t size = std::min(std::string_view(error.message).size(), old.message.size() - 1);
    while (size > 0 && (static_cast<unsigned char>(error.message[size]) & 0xC0) == 0x80) --size;
    std::copy_n(error.message, size, old.message.begin());
    error = std::bit_cast<grape_error>(old);
}

void convert_options(grape_open_options& options, const grape_error* error) noexcept {
    if (options.api_version != 1 || !has_old_layout(error)) return;
    if (options.durability >= 0 && options.durability <= GRAPE_DURABILITY_NONE)
        ++options.durability;
}

base::Status check_encoding(uint32_t encoding, const grape_error* error) {
    if (encoding != GRAPE_FLATBUFFERS || !has_old_layout(error)) return {};
    return base::Status::make_unsupported(
        "encoding: the FlatBuffers schema of version 0.1 is not supported; use GRAPE_JSON, or "
        "compile the program with the current header and schema");
}

}  // namespace grape::capi::deprecated
