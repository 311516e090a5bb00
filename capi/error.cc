// Writes grape_error and implements the grape_status_*() functions.
#include <algorithm>
#include <cstddef>
#include <cstring>

#include "capi/guard.h"

namespace grape::capi {
namespace {

static_assert(sizeof(grape_error) == 256);

// The struct cannot grow, so the last two bytes of `message` hold the reason and the size of the
// field, if the error has one of them. They follow the end of the text.
constexpr size_t kReasonAt = sizeof(grape_error::message) - 2, kFieldAt = kReasonAt + 1;

// Returns 0 for an error that the library has not written, or whose text was replaced by a long
// one.
uint8_t byte_at(const grape_error* error, size_t place) {
    if (error == nullptr || error->status >= 0) return 0;
    const bool has_room = std::memchr(error->message, 0, kReasonAt) != nullptr;
    return has_room ? static_cast<uint8_t>(error->message[place]) : 0;
}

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
                 base::Cause cause) noexcept {
    if (error == nullptr) return;
    error->status = static_cast<grape_status>(code);
    // grape.h defines the detail only for these two codes.
    const bool has_detail = code == base::Code::not_found || code == base::Code::exists;
    error->detail = has_detail ? static_cast<int32_t>(cause.detail) : GRAPE_DETAIL_NONE;
    constexpr std::string_view kMore = "...";
    const bool has_cause = cause.reason != base::Reason::none || cause.field_bytes != 0;
    const size_t room = (has_cause ? kReasonAt : sizeof(error->message)) - 1;
    const std::string_view kept = message.size() <= room
                                      ? message
                                      : message.substr(0, cut_length(message, room - kMore.size()));
    error->message[kReasonAt] = static_cast<char>(cause.reason);
    error->message[kFieldAt] =
        static_cast<char>(cause.field_bytes < kept.size() ? cause.field_bytes : 0);
    // A message may quote a name that contains a zero byte, which would end the C string early.
    char* end = std::replace_copy(kept.begin(), kept.end(), error->message, '\0', '?');
    if (kept.size() < message.size()) end = std::copy(kMore.begin(), kMore.end(), end);
    *end = '\0';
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

const char* grape_error_reason(const grape_error* error) noexcept {
    const uint8_t reason = grape::capi::byte_at(error, grape::capi::kReasonAt);
    return grape::base::reason_name(static_cast<grape::base::Reason>(reason)).data();
}

size_t grape_error_field(const grape_error* error, char* field, size_t size) noexcept {
    const size_t bytes = grape::capi::byte_at(error, grape::capi::kFieldAt);
    const bool is_valid =
        bytes != 0 && bytes < std::strlen(error->message) && error->message[bytes] == ':';
    char whole[sizeof(grape_error::message)];
    const size_t length = is_valid ? grape::base::copy_field({error->message, bytes}, whole) : 0;
    if (field != nullptr && size != 0)
        *std::copy_n(whole, std::min(length, size - 1), field) = '\0';
    return length;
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
