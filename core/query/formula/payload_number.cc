#include "core/query/formula/payload_number.h"

#include "core/base/cat.h"
#include "core/base/datetime.h"
#include "core/payload/payload_values.h"
#include "core/query/formula/column.h"

namespace grape::query::formula {

using base::JsonKind;
using payload::PayloadView;
using Kind = PayloadNumber::Kind;
using Outcome = NumberRead::Outcome;

namespace {

NumberRead convert(const PayloadNumber& from, PayloadView value) {
    switch (from.kind) {
        case Kind::number:
            if (value.kind() < JsonKind::integer || value.kind() > JsonKind::real) break;
            return {Outcome::found, value.as_real()};
        case Kind::datetime:
            if (value.kind() != JsonKind::string) break;
            if (const std::optional<int64_t> moment_us = base::parse_datetime_us(value.as_string()))
                return {Outcome::found, static_cast<double>(*moment_us) / 1e6};
            break;
        case Kind::geo_distance:
            if (const auto place = index::field::geo_point_of(value)) return {.place = place};
            break;
    }
    return {Outcome::wrong_type};
}

std::string_view wanted(Kind kind) {
    switch (kind) {
        case Kind::number:
            return "a number";
        case Kind::datetime:
            return "a date";
        case Kind::geo_distance:
            return "a geo point";
    }
    return "";
}

}  // namespace

NumberRead read_number(const PayloadNumber& from, PayloadView payload) {
    size_t count = 0;
    PayloadView last;
    payload::for_each_element_at(payload, from.key, [&](PayloadView value) {
        if (value.kind() == JsonKind::null) return;
        ++count;
        last = value;
    });
    if (count > 1) return {Outcome::several};
    if (count == 0) {
        if (from.fallback) return {Outcome::found, *from.fallback};
        return {Outcome::missing};
    }
    return convert(from, last);
}

base::Result<std::optional<NumberRead>> read_number(const PayloadNumber& from,
                                                    column::FieldColumn& column, uint32_t row) {
    using index::field::FieldKind;
    std::optional<NumberRead> out;
    GRAPE_ASSIGN(const index::field::FieldValues* keys, column.read(row));
    if (keys == nullptr || keys->facts.has_several || keys->facts.values_count > 1) return out;
    if (keys->size() == 0)
        return std::optional(read_number(from, PayloadView(payload::empty_payload())));
    const std::string_view key = (*keys)[0];
    if (from.kind == Kind::geo_distance) {
        if (column.is(FieldKind::geo)) out = {.place = index::field::geo_of_key(key)};
    } else if (from.kind == Kind::datetime) {
        if (column.is(FieldKind::datetime))
            out = {.value = payload::rounded(index::field::number_of_key(key)) / 1e6};
    } else if ((column.is(FieldKind::integer) || column.is(FieldKind::floating)) &&
               keys->facts.form != index::field::ValueForm::unknown) {
        out = {.value = payload::rounded(index::field::number_of_key(key))};
    }
    return out;
}

void measure_distances(const PayloadNumber& from, std::span<NumberRead> numbers) {
    if (from.kind != Kind::geo_distance) return;
    std::array<index::field::GeoPoint, kLaneCount> places;
    for (size_t i = 0; i < numbers.size(); ++i) places[i] = numbers[i].place.value_or(from.origin);
    Column distances;
    index::field::haversine_m(from.origin, std::span(places).first(numbers.size()),
                              std::span(distances).first(numbers.size()));
    for (size_t i = 0; i < numbers.size(); ++i) {
        if (numbers[i].place) numbers[i].value = distances[i];
    }
}

std::string describe(const PayloadNumber& from, Outcome outcome) {
    const std::string key = base::cat("\"", from.key.to_string(), "\"");
    switch (outcome) {
        case Outcome::found:
            break;
        case Outcome::missing:
            return base::cat("no value at ", key, " in the payload, and no default");
        case Outcome::several:
            return base::cat("several values at ", key, ", but a formula needs one");
        case Outcome::wrong_type:
            return base::cat("the value at ", key, " is not ", wanted(from.kind));
    }
    return "";
}

}  // namespace grape::query::formula
