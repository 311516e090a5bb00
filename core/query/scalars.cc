#include "core/query/scalars.h"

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
