#include "core/query/formula/payload_number.h"

#include "core/base/cat.h"
#include "core/base/datetime.h"
#include "core/payload/payload_values.h"

namespace grape::query::formula {

using base::JsonKind;
using payload::PayloadView;
using Kind = PayloadNumber::Kind;
using Outcome = NumberRead::Outcome;

namespace {

std::optional<double> convert(const PayloadNumber& from, PayloadView value) {
    switch (from.kind) {
        case Kind::number:
            if (value.kind() < JsonKind::integer || value.kind() > JsonKind::real) return {};
            return value.as_real();
        case Kind::datetime: {
            if (value.kind() != JsonKind::string) return {};
            const std::optional<int64_t> moment_us = base::parse_datetime_us(value.as_string());
            if (!moment_us) return {};
            return static_cast<double>(*moment_us) / 1e6;
        }
        case Kind::geo_distance: {
            const std::optional<index::field::GeoPoint> point = index::field::geo_point_of(value);
            if (!point) return {};
            return index::field::haversine_m(from.origin, *point);
        }
    }
    return {};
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
    const std::optional<double> value = convert(from, last);
    if (!value) return {Outcome::wrong_type};
    return {Outcome::found, *value};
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
