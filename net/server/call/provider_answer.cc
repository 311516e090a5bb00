#include "net/server/call/provider_answer.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "core/base/json.h"
#include "core/base/utf8.h"
#include "net/server/call/provider_rules.h"

namespace grape::net::server::call {

namespace {

constexpr size_t kExaminedBytesMax = 64u << 10, kExplanationBytesMax = 500;

void skip_any_of(std::string_view characters, std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
}

// Removes a number such as 2 or 0.25 from the beginning of `text`. Returns -1 if there is none.
double take_decimal(std::string_view& text) {
    const auto has_digit = [&](size_t at) {
        return at < text.size() && text[at] >= '0' && text[at] <= '9';
    };
    if (!has_digit(0)) return -1;
    double number = 0;
    for (; has_digit(0); text.remove_prefix(1)) number = 10 * number + (text[0] - '0');
    if (!text.starts_with('.') || !has_digit(1)) return number;
    text.remove_prefix(1);
    for (double unit = 0.1; has_digit(0); text.remove_prefix(1), unit /= 10)
        number += unit * (text[0] - '0');
    return number;
}

int64_t whole_ms(double ms) {
    constexpr double kMsMax = 1e12;
    return ms < 0 ? -1 : static_cast<int64_t>(std::ceil(std::min(ms, kMsMax)));
}

// Reads a wait such as "1m2.5s" or "54 seconds". Returns -1 if the text does not begin with one.
int64_t duration_ms_of(std::string_view text) {
    double sum = -1;
    for (double number = 0; (number = take_decimal(text)) >= 0;) {
        skip_any_of(" ", text);
        const std::string_view* const unit = std::ranges::find_if(
            rules::kWaitUnits, [&](std::string_view each) { return text.starts_with(each); });
        if (unit == std::end(rules::kWaitUnits)) break;
        sum = std::max(sum, 0.0) +
              number * static_cast<double>(rules::kWaitUnitsMs[unit - rules::kWaitUnits]);
        skip_any_of("abcdefghijklmnopqrstuvwxyz", text);
        skip_any_of(" ", text);
    }
    return whole_ms(sum);
}

int64_t wait_ms_in(std::string_view body) {
    int64_t longest_ms = -1;
    for (const std::string_view phrase : rules::kWaitPhrases) {
        const size_t at = body.find(phrase);
        if (at == body.npos) continue;
        std::string_view rest = body.substr(at + phrase.size());
        skip_any_of(" \t\r\n\":\\", rest);
        longest_ms = std::max(longest_ms, duration_ms_of(rest));
    }
    return longest_ms;
}

// Providers repeat keys that they refuse: escaped, or only their two ends.
bool has_part_of_key(std::string_view word, std::string_view key) {
    constexpr size_t kEndBytes = 4, kMiddleBytes = 8;
    const auto has = [&](size_t at, size_t size) { return word.contains(key.substr(at, size)); };
    if (has(0, kEndBytes) || has(key.size() - std::min(key.size(), kEndBytes), kEndBytes))
        return true;
    for (size_t at = 0; at + kMiddleBytes <= key.size(); ++at) {
        if (has(at, kMiddleBytes)) return true;
    }
    return false;
}

std::string message_in(const std::string& body) {
    const std::string start = start_of_text(body, kExaminedBytesMax);
    if (const base::Result<base::JsonValue> tree = base::parse_json(start); tree.ok()) {
        const base::JsonValue* value = &*tree;
        for (const std::string_view name : {"error", "message", "detail"})
            value = value->find(name) != nullptr ? value->find(name) : value;
        if (!value->as_string().empty()) return value->as_string();
    }
    return base::is_utf8(start) ? start : "";
}

}  // namespace

void WaitHeaders::add(std::string_view name, std::string_view value) {
    const double number = take_decimal(value);
    if (!value.empty()) return;
    if (name == "retry-after") retry_after_ms_ = whole_ms(number * 1000);
    if (std::ranges::count(rules::kWaitMsHeaders, name) != 0) exact_ms_ = whole_ms(number);
}

// libcurl reads dates, but no fractions of seconds.
int64_t WaitHeaders::wait_ms(const http_client::Response& response) const {
    if (exact_ms_ >= 0) return exact_ms_;
    if (retry_after_ms_ >= 0 || response.retry_after_s <= 0) return retry_after_ms_;
    return whole_ms(static_cast<double>(response.retry_after_s) * 1000);
}

ProviderAnswer judge_answer(const http_client::Response& response, const WaitHeaders& headers) {
    using enum ProviderAnswer::Kind;
    if (!response.failure.ok()) return {response.is_network_failure ? transient : permanent, -1};
    const int status = response.status;
    std::string body = response.body.substr(0, kExaminedBytesMax);
    for (char& each : body)
        each = each >= 'A' && each <= 'Z' ? static_cast<char>(each | 0x20) : each;
    const auto has_any = [&](std::span<const std::string_view> phrases) {
        return std::ranges::any_of(phrases,
                                   [&](std::string_view each) { return body.contains(each); });
    };
    if (status == 400 && has_any(rules::kKeyPhrases)) return {permanent, -1};
    if (std::ranges::count(rules::kRefusals, status) != 0) return {refused, -1};
    if (status != 408 && status != 429 && status < 500) return {permanent, -1};
    const int64_t wait_ms = std::max(headers.wait_ms(response), wait_ms_in(body));
    if (status != 429) return {transient, wait_ms};
    if (has_any(rules::kTooLargePhrases)) return {refused, -1};
    if (has_any(rules::kQuotaPhrases) || (wait_ms <= 0 && has_any(rules::kDailyPhrases)))
        return {quota, -1};
    return {limited, wait_ms};
}

std::string explanation_of(const std::string& body, std::string_view key) {
    constexpr std::string_view kSpaces = " \t\r\n";
    std::string message = message_in(body), out;
    if (key.contains(' ') && message.contains(key.substr(0, 4))) return "";
    for (std::string_view rest = message; out.size() < kExplanationBytesMax;) {
        skip_any_of(kSpaces, rest);
        if (rest.empty()) break;
        const std::string_view word = rest.substr(0, rest.find_first_of(kSpaces));
        rest.remove_prefix(word.size());
        if (!out.empty()) out += ' ';
        out += !key.empty() && has_part_of_key(word, key) ? "***" : word;
    }
    return start_of_text(out, kExplanationBytesMax);
}

std::string start_of_text(std::string_view text, size_t size) {
    while (size != 0 && size < text.size() && (text[size] & 0xC0) == 0x80) --size;
    return std::string(text.substr(0, size));
}

}  // namespace grape::net::server::call
