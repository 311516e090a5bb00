#include "core/query/scalars.h"

#include <algorithm>

#include "core/base/cat.h"
#include "core/payload/payload_values.h"

namespace grape::query {
namespace {

// Gives a UUID its canonical spelling. Returns the previous one if it was different, otherwise "".
std::string respell(MatchScalar& value) {
    auto* text = std::get_if<std::string>(&value);
    if (text == nullptr) return {};
    const std::optional<payload::UuidBytes> uuid = payload::parse_uuid(*text);
    if (!uuid) return {};
    std::string previous = std::exchange(*text, payload::format_uuid(*uuid));
    if (previous == *text) return {};
    return previous;
}

std::optional<MatchScalar> scalar_in(payload::PayloadView value) {
    if (value.kind() == base::JsonKind::string) return std::string(value.as_string());
    if (value.kind() == base::JsonKind::boolean) return value.as_bool();
    const std::optional<payload::Number> number = payload::number_in(value);
    return number ? whole_scalar(*number) : std::nullopt;
}

}  // namespace

std::optional<MatchScalar> whole_scalar(const payload::Number& number) {
    const std::optional<payload::Number> whole = payload::whole(payload::exact(number));
    if (!whole) return std::nullopt;
    if (const auto* large = std::get_if<uint64_t>(&*whole)) return *large;
    return std::get<int64_t>(*whole);
}

std::optional<payload::Number> scalar_number(const MatchScalar& value) {
    if (const auto* number = std::get_if<int64_t>(&value)) return *number;
    if (const auto* number = std::get_if<uint64_t>(&value)) return *number;
    return std::nullopt;
}

MatchScalar canonical(MatchScalar value) {
    respell(value);
    return value;
}

ScalarSet::ScalarSet(const std::vector<MatchScalar>& values, bool compares_times) {
    for (const MatchScalar& value : values) {
        if (const auto* flag = std::get_if<bool>(&value)) flags_[*flag ? 1 : 0] = true;
        if (const auto number = scalar_number(value)) numbers_.push_back(payload::exact(*number));
        const auto* text = std::get_if<std::string>(&value);
        if (text == nullptr) continue;
        if (const std::optional<payload::UuidBytes> uuid = payload::parse_uuid(*text)) {
            uuids_.push_back(*uuid);
        } else if (const auto time = compares_times ? base::parse_instant(*text) : std::nullopt) {
            times_.push_back(*time);
        } else {
            texts_.push_back(*text);
        }
    }
    std::sort(numbers_.begin(), numbers_.end());
    std::sort(uuids_.begin(), uuids_.end());
    std::sort(times_.begin(), times_.end());
    std::sort(texts_.begin(), texts_.end());
}

bool ScalarSet::contains(payload::PayloadView value) const {
    if (value.kind() == base::JsonKind::boolean) return flags_[value.as_bool() ? 1 : 0];
    if (value.kind() == base::JsonKind::string) return contains(value.as_string());
    const std::optional<payload::Number> number = payload::number_in(value);
    return number && std::binary_search(numbers_.begin(), numbers_.end(), payload::exact(*number));
}

bool ScalarSet::contains(std::string_view text) const {
    if (const auto uuid = uuids_.empty() ? std::nullopt : payload::parse_uuid(text))
        return std::binary_search(uuids_.begin(), uuids_.end(), *uuid);
    if (const auto time = times_.empty() ? std::nullopt : base::parse_instant(text))
        return std::binary_search(times_.begin(), times_.end(), *time);
    return std::binary_search(texts_.begin(), texts_.end(), text, std::less<>());
}

size_t ScalarSet::excluded_prefix(std::string_view text) const {
    constexpr int64_t kDayUs = int64_t{24} * 3600 * 1'000'000;
    constexpr std::string_view kFirstDay = "0000-01-01";
    struct Period {
        size_t bytes;
        int64_t days_max;
    };
    const auto is_digit = [](char each) { return each >= '0' && each <= '9'; };
    const auto fits = [&](char given, char model) {
        return is_digit(model) ? is_digit(given) : given == model;
    };
    for (const Period period : {Period{5, 366}, Period{8, 31}, Period{10, 1}}) {
        const std::string_view prefix = text.substr(0, period.bytes);
        if (!std::ranges::equal(prefix, kFirstDay.substr(0, period.bytes), fits)) break;
        const std::optional<int64_t> begin_us =
            base::parse_datetime_us(base::cat(prefix, kFirstDay.substr(period.bytes)));
        if (!begin_us) break;
        // A zone moves a time by less than a day.
        const auto time = std::ranges::lower_bound(times_, base::Instant{*begin_us - kDayUs});
        if (time != times_.end() && time->us <= *begin_us + (period.days_max + 1) * kDayUs)
            continue;
        const auto other = std::lower_bound(texts_.begin(), texts_.end(), prefix, std::less<>());
        if (other == texts_.end() || !other->starts_with(prefix)) return period.bytes;
    }
    return 0;
}

bool ScalarCounts::Before::operator()(const MatchScalar& a, const MatchScalar& b) const {
    const bool b_is_text = std::holds_alternative<std::string>(b);
    return std::holds_alternative<std::string>(a) == b_is_text ? a < b : b_is_text;
}

void ScalarCounts::add(MatchScalar value, uint64_t count) {
    const std::string spelling = respell(value);
    // Each segment of an index adds its values in ascending order, and most have the same values.
    auto next = last_ ? std::next(*last_) : entries_.end();
    if (next == entries_.end() || next->first != value)
        next = entries_.try_emplace(next, std::move(value), Entry{0, spelling});
    last_ = next;
    Entry& entry = next->second;
    entry.count += count;
    if (entry.spelling != spelling) entry.spelling.clear();
}

std::vector<std::pair<MatchScalar, uint64_t>> ScalarCounts::sorted() && {
    std::vector<std::pair<MatchScalar, uint64_t>> out;
    out.reserve(entries_.size());
    last_.reset();
    while (!entries_.empty()) {
        auto node = entries_.extract(entries_.begin());
        if (!node.mapped().spelling.empty()) node.key() = std::move(node.mapped().spelling);
        out.emplace_back(std::move(node.key()), node.mapped().count);
    }
    return out;
}

std::vector<MatchScalar> scalars_at(payload::PayloadView payload, const payload::JsonPath& path) {
    std::vector<MatchScalar> out;
    payload::for_each_element_at(payload, path, [&out](payload::PayloadView each) {
        if (std::optional<MatchScalar> value = scalar_in(each)) out.push_back(std::move(*value));
    });
    return distinct_scalars(std::move(out));
}

std::vector<MatchScalar> distinct_scalars(std::vector<MatchScalar> out) {
    if (out.size() < 2) return out;
    ScalarCounts distinct;
    for (MatchScalar& value : out) distinct.add(std::move(value), 1);
    out.clear();
    for (auto& [value, count] : std::move(distinct).sorted()) out.push_back(std::move(value));
    return out;
}

}  // namespace grape::query
