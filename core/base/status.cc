#include "core/base/status.h"

#include <algorithm>
#include <atomic>
#include <new>

#include "core/base/check.h"

namespace grape::base {

std::string_view code_text(int32_t code) {
    switch (code) {
#define GRAPE_STATUS_TEXT(name, value, text, retry) \
    case value:                                     \
        return text;
        GRAPE_STATUS_MAP(GRAPE_STATUS_TEXT)
#undef GRAPE_STATUS_TEXT
        default:
            return "unknown status";
    }
}

std::string_view code_name(int32_t code) {
    switch (static_cast<Code>(code)) {
        case Code::ok:
            return "GRAPE_OK";
        case Code::invalid:
            return "GRAPE_E_INVALID";
        case Code::not_found:
            return "GRAPE_E_NOT_FOUND";
        case Code::exists:
            return "GRAPE_E_EXISTS";
        case Code::unsupported:
            return "GRAPE_E_UNSUPPORTED";
        case Code::limit:
            return "GRAPE_E_LIMIT";
        case Code::conflict:
            return "GRAPE_E_CONFLICT";
        case Code::io:
            return "GRAPE_E_IO";
        case Code::corrupt:
            return "GRAPE_E_CORRUPT";
        case Code::nomem:
            return "GRAPE_E_NOMEM";
        case Code::busy:
            return "GRAPE_E_BUSY";
        case Code::closed:
            return "GRAPE_E_CLOSED";
        case Code::forked:
            return "GRAPE_E_FORKED";
        case Code::readonly:
            return "GRAPE_E_READONLY";
        case Code::full:
            return "GRAPE_E_FULL";
        case Code::unknown_outcome:
            return "GRAPE_E_UNKNOWN_OUTCOME";
        case Code::cancelled:
            return "GRAPE_E_CANCELLED";
        case Code::internal:
            return "GRAPE_E_INTERNAL";
        case Code::retry:
            return "GRAPE_E_RETRY";
        case Code::cross_shard:
            return "GRAPE_E_CROSS_SHARD";
        case Code::key:
            return "GRAPE_E_KEY";
    }
    return "unknown status";
}

std::string_view reason_name(Reason reason) {
    constexpr std::string_view kNames[] = {"",
                                           "invalid_json",
                                           "required",
                                           "unknown_member",
                                           "wrong_type",
                                           "too_small",
                                           "too_large",
                                           "no_collection",
                                           "no_point",
                                           "no_vector",
                                           "wrong_dimension",
                                           "empty_vector",
                                           "uneven_vectors",
                                           "uneven_sparse",
                                           "duplicate_index",
                                           "duplicate_vector",
                                           "query_required",
                                           "examples_required",
                                           "check_required",
                                           "invalid_ring",
                                           "invalid_slice",
                                           "invalid_expression",
                                           "filter_without_value",
                                           "filter_matches_all",
                                           "rate_limit",
                                           "strict_limit",
                                           "strict_quota",
                                           "strict_index",
                                           "strict_graph",
                                           "strict_exact",
                                           "strict_tenant",
                                           "key_required",
                                           "not_writable",
                                           "no_space",
                                           "no_descriptors",
                                           "archive_required"};
    static_assert(std::size(kNames) == static_cast<size_t>(kLastReason) + 1);
    return kNames[reason <= kLastReason ? static_cast<size_t>(reason) : 0];
}

size_t copy_field(std::string_view place, char* out) {
    size_t size = 0;
    for (size_t at = 0; at < place.size(); ++at) {
        const bool joins = place.substr(at).starts_with(": ");
        out[size++] = joins ? '.' : place[at];
        at += joins ? 1 : 0;
    }
    return size;
}

void Sentence::add(const char* fixed) {
    const size_t end = std::string_view(fixed).find_first_of(": ");
    const size_t before = text.size();
    text += fixed;
    if (field_bytes != text.npos || end == text.npos) return;
    const bool is_field = fixed[end] == ':' && text[0] >= 'a' && text[0] <= 'z' &&
                          text[text.find_first_of(" .[:")] != ' ';
    field_bytes = is_field ? before + end : 0;
}

void Sentence::add(const Sentence& first) {
    if (text.empty()) field_bytes = first.field_bytes;
    text += first.text;
}

struct Status::Texts {
    std::string message;
    std::vector<std::string> arguments;
    mutable std::atomic<size_t> references = 1;
};

Status::SharedTexts::SharedTexts(const SharedTexts& other) noexcept : texts(other.texts) {
    if (texts != nullptr) texts->references.fetch_add(1, std::memory_order_relaxed);
}

void Status::release(const Texts* texts) noexcept {
    const size_t before = texts->references.fetch_sub(1, std::memory_order_acq_rel);
    GRAPE_DCHECK(before != 0);
    if (before == 1) delete texts;
}

Status::Status(Code code, std::string message) noexcept : code_(code) {
    if (message.empty()) return;
    try {
        shared_.texts = new Texts{std::move(message), {}};
    } catch (const std::bad_alloc&) {
        static const Texts short_enough{"out of memory", {}};  // to need no allocation
        ++short_enough.references;  // its first reference is never released
        shared_.texts = &short_enough;
    }
}

// Other codes are not about a part of the request.
Status::Status(Code code, Sentence&& sentence) noexcept : Status(code, std::move(sentence.text)) {
    constexpr Code kWithField[] = {Code::invalid, Code::not_found, Code::exists, Code::unsupported,
                                   Code::limit,   Code::conflict,  Code::busy,   Code::key};
    if (sentence.field_bytes < std::min<size_t>(message().size(), UINT16_MAX) &&
        std::ranges::count(kWithField, code) != 0) {
        cause_.field_bytes = static_cast<uint16_t>(sentence.field_bytes);
    }
}

const std::string& Status::message() const {
    static const std::string none;
    return shared_.texts == nullptr ? none : shared_.texts->message;
}

const std::vector<std::string>& Status::arguments() const {
    static const std::vector<std::string> none;
    return shared_.texts == nullptr ? none : shared_.texts->arguments;
}

std::string Status::field() const {
    std::string out = message().substr(0, cause_.field_bytes);
    out.resize(copy_field(out, out.data()));
    return out;
}

// The message of an error about a database begins with its path.
Status Status::with_detail(Detail detail) && {
    cause_.detail = detail;
    if (detail == Detail::database) cause_.field_bytes = 0;
    return std::move(*this);
}

Status Status::with_cause(Cause cause, std::vector<std::string> arguments) && {
    cause_ = cause;
    if (!arguments.empty()) {
        SharedTexts extended;
        extended.texts = new Texts{message(), std::move(arguments)};
        shared_ = std::move(extended);
    }
    return std::move(*this);
}

std::string Status::to_string() const {
    if (message().empty()) return std::string(code_name(static_cast<int32_t>(code_)));
    return cat(code_name(static_cast<int32_t>(code_)), ": ", message());
}

Status Status::with_context(std::string_view context) const {
    if (ok()) return *this;
    return Status(code_, cat(context, ": ", message()))
        .with_cause({cause_.detail, cause_.reason}, arguments());
}

Status Status::within(std::string_view field) const {
    Status out = with_context(field);
    const size_t bytes = field.size() + (cause_.field_bytes == 0 ? 0 : cause_.field_bytes + 2);
    if (!ok() && bytes < UINT16_MAX) out.cause_.field_bytes = static_cast<uint16_t>(bytes);
    return out;
}

}  // namespace grape::base
