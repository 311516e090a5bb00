// Writes grape_error and implements the grape_status_*() functions.
#include <algorithm>
#include <cstddef>

#include "capi/deprecated/old_error.h"
#include "capi/guard.h"

namespace grape::capi {
namespace {

static_assert(sizeof(grape_error) == 256);

// Returns how many bytes of `text` to keep if it is longer than `room`. Cuts between words, or
// between UTF-8 characters if the last word is very long.
size_t cut_length(std::string_view text, size_t room) {
    const size_t space = text.rfind(' ', room);
    if (space != std::string_view::npos && space > room / 2) return space;
    size_t size = room;
    while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80) size--;
    return size;
}

}  // namespace

void write_error(grape_error* error, base::Code code, std::string_view message,
                 base::Detail detail) noexcept {
    if (error == nullptr) return;
    const bool is_old = deprecated::has_old_layout(error);
    error->status = static_cast<grape_status>(code);
    // grape.h defines the detail only for these two codes.
    const bool has_detail = code == base::Code::not_found || code == base::Code::exists;
    error->detail = has_detail ? static_cast<int32_t>(detail) : GRAPE_DETAIL_NONE;
    constexpr std::string_view kMore = "...";
    constexpr size_t kRoom = sizeof(error->message) - 1;
    const bool fits = message.size() <= kRoom;
    const std::string_view kept =
        fits ? message : message.substr(0, cut_length(message, kRoom - kMore.size()));
    // A message may quote a name that contains a zero byte, which would end the C string early.
    char* end = std::replace_copy(kept.begin(), kept.end(), error->message, '\0', '?');
    if (!fits) end = std::copy(kMore.begin(), kMore.end(), end);
    *end = '\0';
    if (is_old) deprecated::to_old_layout(*error);
}

}  // namespace grape::capi

using grape::base::code_name;
using grape::base::code_text;

// code_name() and code_text() return string literals, so the pointers stay valid and the strings
// end with a zero byte.
const char* grape_status_name(grape_status status) noexcept {
    return code_name(status).data();
}

const char* grape_status_text(grape_status status) noexcept {
    return code_text(status).data();
}

int32_t grape_status_retryable(grape_status status) noexcept {
    switch (status) {
#define GRAPE_STATUS_RETRY(name, value, text, retry) \
    case value:                                      \
        return (retry) ? 1 : 0;
        GRAPE_STATUS_MAP(GRAPE_STATUS_RETRY)
#undef GRAPE_STATUS_RETRY
        default:
            return 0;
    }
}
