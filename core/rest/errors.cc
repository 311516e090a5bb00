#include "core/rest/errors.h"

#include <optional>

#include "core/base/json.h"
#include "core/rest/wording.h"

namespace grape::rest {

using base::cat;
using base::Code;
using base::Status;

namespace {

struct Kind {
    int status;
    std::string_view prefix;
};

Kind kind_of(Code code) {
    switch (code) {
        case Code::invalid:
        case Code::limit:
            return {400, "Wrong input: "};
        case Code::not_found:
            return {404, "Not found: "};
        case Code::exists:
            return {409, "Wrong input: "};
        case Code::conflict:  // if_version, which Qdrant does not have
            return {409, "Conflict: "};
        case Code::unsupported:
            return {501, ""};
        case Code::cross_shard:
            return {412, "Cross-shard operation: "};
        case Code::key:
            return {400, "Wrong input: "};
        case Code::readonly:
            return {403, "Forbidden: "};
        case Code::nomem:
        case Code::full:
            return {507, "Insufficient storage: "};
        case Code::cancelled:  // by the timeout of the request
            return {408, "Timeout: "};
        case Code::busy:
        case Code::closed:
            return {503, "Shard temporarily unavailable: "};
        default:
            return {500, "Service internal error: "};
    }
}

std::optional<HttpReply> reworded(const Status& status) {
    const std::optional<Wording> wording = find_wording(status);
    if (!wording) return std::nullopt;
    HttpReply reply = error_reply(wording->status, wording->text);
    reply.retry_after_s = wording->retry_after_s;
    return reply;
}

}  // namespace

HttpReply error_reply(int status, std::string_view text) {
    HttpReply reply;
    reply.status = status;
    reply.error = text;
    base::JsonWriter out(reply.body);
    out.begin_object().key("status").begin_object().key("error").value(text).end_object();
    out.key("time").value(0.0).end_object();
    return reply;
}

HttpReply validation_error(std::string_view text) {
    return error_reply(422, validation_text(text));
}

HttpReply decoding_error(const Status& status) {
    if (std::optional<HttpReply> reply = reworded(status)) return *std::move(reply);
    if (status.code() == Code::invalid) {
        return error_reply(400, cat("Format error in JSON body: ", status.message()));
    }
    if (status.code() == Code::limit) return validation_error(status.message());
    return operation_error(status);
}

HttpReply operation_error(const Status& status) {
    if (std::optional<HttpReply> reply = reworded(status)) return *std::move(reply);
    const Kind kind = kind_of(status.is_shortage() ? Code::full : status.code());
    return error_reply(kind.status, cat(kind.prefix, status.message()));
}

}  // namespace grape::rest
