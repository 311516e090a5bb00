#include "net/server/access/token.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <utility>

#include "core/base/split.h"
#include "core/request/decode/request_json.h"

namespace grape::net::server::access {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

constexpr double kClockToleranceS = 30;  // as in Qdrant

// Decodes base64 with the alphabet for URLs, and without padding. Returns "" if it is invalid.
std::string decode_base64(std::string_view text) {
    std::string padded(text);
    std::replace(padded.begin(), padded.end(), '-', '+');
    std::replace(padded.begin(), padded.end(), '_', '/');
    padded.resize((text.size() + 3) / 4 * 4, '=');
    std::string out(padded.size(), '\0');
    const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                     reinterpret_cast<const unsigned char*>(padded.data()),
                                     static_cast<int>(padded.size()));
    out.resize(size < 0 ? 0 : text.size() * 3 / 4);
    return out;
}

bool is_signed(std::string_view content, std::string_view signature, const std::string& secret) {
    unsigned char expected[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    return !secret.empty() &&
           HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
                reinterpret_cast<const unsigned char*>(content.data()), content.size(), expected,
                &size) != nullptr &&
           signature.size() == size && CRYPTO_memcmp(expected, signature.data(), size) == 0;
}

// Returns the member, or null if there is none.
const JsonValue& member_of(const JsonValue& object, std::string_view name) {
    static const JsonValue kNull;
    const JsonValue* found = object.find(name);
    return found == nullptr ? kNull : *found;
}

Status check_times(const JsonValue& claims, uint64_t now_s) {
    const auto now = static_cast<double>(now_s);
    const JsonValue& end = member_of(claims, "exp");
    if (!end.is(JsonKind::null) && !(end.is_number() && now <= end.as_real() + kClockToleranceS)) {
        return Status::make_readonly("ExpiredSignature");
    }
    const JsonValue& start = member_of(claims, "nbf");
    if (!start.is(JsonKind::null) &&
        !(start.is_number() && now >= start.as_real() - kClockToleranceS)) {
        return Status::make_readonly("ImmatureSignature");
    }
    return {};
}

Status add_collection(const JsonValue& entry, Rights& out) {
    const std::string& name = member_of(entry, "collection").as_string();
    const std::string& word = member_of(entry, "access").as_string();
    const Level level = word == "r"     ? Level::read
                        : word == "prw" ? Level::write_points
                        : word == "rw"  ? Level::write
                                        : Level::none;
    // Ignoring the filter of older versions of Qdrant would give access to all points.
    const bool has_filter = !member_of(entry, "payload").is(JsonKind::null);
    if (name.empty() || level == Level::none || has_filter ||
        !out.collections.emplace(name, level).second) {
        return Status::make_readonly(
            "access: each entry needs a different `collection`, an `access` of r, prw or rw, and "
            "no `payload`");
    }
    return {};
}

Status read_access(const JsonValue* claim, Rights& out) {
    if (claim == nullptr || claim->as_string() == "m") {
        out.everywhere = Level::manage;
    } else if (claim->as_string() == "r") {
        out.everywhere = Level::read;
    } else if (!claim->is(JsonKind::array)) {
        return Status::make_readonly("access: must be r, m or a list of collections");
    } else {
        for (const JsonValue& entry : claim->items()) GRAPE_TRY(add_collection(entry, out));
    }
    return {};
}

// Turns the claim `value_exists` into a request that counts the matching points.
Result<request::Request> read_condition(const JsonValue& claim) {
    const JsonValue& matches = member_of(claim, "matches");
    std::string text;
    base::JsonWriter out(text);
    out.begin_object().key("count_points").begin_object();
    out.key("collection_name").value(member_of(claim, "collection"));
    out.key("filter").begin_object().key("must").begin_array();
    for (const JsonValue& match : matches.items()) {
        out.begin_object().key("key").value(member_of(match, "key")).key("match").begin_object();
        out.key("value").value(member_of(match, "value")).end_object().end_object();
    }
    out.end_array().end_object().end_object().end_object();
    Result<request::Request> count = request::decode::decode_request_json(text, {});
    if (count.ok() && matches.is(JsonKind::array)) {
        count->is_internal = true;
        return count;
    }
    return Status::make_readonly(
        "value_exists: needs a `collection`, and `matches` with a `key` and a `value` each");
}

Result<Rights> read_claims(const JsonValue& claims, uint64_t now_s) {
    GRAPE_TRY(check_times(claims, now_s));
    Rights out = {.kind = "jwt", .subject = member_of(claims, "subject").as_string()};
    if (out.subject.empty()) out.subject = member_of(claims, "sub").as_string();
    GRAPE_TRY(read_access(claims.find("access"), out));
    if (const JsonValue& claim = member_of(claims, "value_exists"); !claim.is(JsonKind::null)) {
        GRAPE_ASSIGN(out.condition, read_condition(claim));
    }
    return out;
}

}  // namespace

Result<Rights> read_token(std::string_view token, std::span<const std::string> secrets,
                          uint64_t now_s) {
    if (std::count(token.begin(), token.end(), '.') != 2) return Status::make_invalid("no token");
    std::string_view content = token.substr(0, token.rfind('.'));
    const std::string signature = decode_base64(token.substr(content.size() + 1));
    const auto fits = [&](const std::string& each) { return is_signed(content, signature, each); };
    if (std::none_of(secrets.begin(), secrets.end(), fits)) {
        return Status::make_readonly("InvalidSignature");
    }
    const Result<JsonValue> head = base::parse_json(decode_base64(base::take_until('.', content)));
    if (!head.ok() || member_of(*head, "alg").as_string() != "HS256") {
        return Status::make_readonly("InvalidAlgorithm");
    }
    const Result<JsonValue> claims = base::parse_json(decode_base64(content));
    if (!claims.ok() || !claims->is(JsonKind::object)) return Status::make_readonly("InvalidToken");
    return read_claims(*claims, now_s);
}

}  // namespace grape::net::server::access
