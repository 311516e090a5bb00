#include "core/query/value_check.h"

#include "core/base/datetime.h"
#include "core/index/field/field_key.h"
#include "core/query/scalars.h"
#include "core/query/text_check.h"

namespace grape::query {
namespace {

using base::JsonKind;
using payload::PayloadView;

// Whether a value is within all bounds that are set.
template <typename Bounds, typename Value>
bool within(const Bounds& bounds, Value value) {
    return (!bounds.lt || value < *bounds.lt) && (!bounds.gt || value > *bounds.gt) &&
           (!bounds.lte || value <= *bounds.lte) && (!bounds.gte || value >= *bounds.gte);
}

struct CheckCompiler {
    const payload::JsonPath& key;
    const std::optional<TextField>& text;

    // Tests each value of the field, or each element if the value is an array. Matches if at least
    // one of them passes.
    FieldCheck some_element(std::function<bool(PayloadView)> test) const {
        return [path = key, test = std::move(test)](PayloadView object) {
            return payload::any_element_at(object, path, test);
        };
    }

    FieldCheck operator()(const MatchValue& match) const {
        return (*this)(MatchAny{{match.value}});
    }
    FieldCheck operator()(const MatchAny& match) const {
        return some_element([set = ScalarSet(match.values, match.compares_times)](
                                PayloadView value) { return set.contains(value); });
    }
    FieldCheck operator()(const MatchExcept& match) const {
        return some_element(
            [set = ScalarSet(match.values, match.compares_times)](PayloadView value) {
                return value.kind() != JsonKind::null && !set.contains(value);
            });
    }
    FieldCheck some_string(TextCheck test) const {
        return some_element([test = std::move(test)](PayloadView value) {
            return value.kind() == JsonKind::string && test(value.as_string());
        });
    }
    FieldCheck operator()(const MatchText& match) const {
        return some_string(compile_text(match, text));
    }
    FieldCheck operator()(const MatchPattern& match) const {
        return some_string(compile_text(match));
    }
    FieldCheck operator()(const Range& range) const {
        const auto exact = [](const std::optional<payload::Number>& bound) {
            return bound ? std::optional(payload::exact(*bound)) : std::nullopt;
        };
        const index::field::Bounds<payload::ExactNumber> bounds{exact(range.lt), exact(range.gt),
                                                                exact(range.lte), exact(range.gte)};
        return some_element([bounds](PayloadView value) {
            const std::optional<payload::Number> number = payload::number_in(value);
            return number && within(bounds, payload::exact(*number));
        });
    }
    FieldCheck operator()(const DatetimeRange& range) const {
        return some_element([range](PayloadView value) {
            if (value.kind() != JsonKind::string) return false;
            const std::optional<int64_t> moment = base::parse_datetime_us(value.as_string());
            return moment && within(range, *moment);
        });
    }
    FieldCheck operator()(const ValuesCount& bounds) const {
        return [path = key, bounds](PayloadView object) {
            bool missing = true;
            const bool found = payload::any_value_at(object, path, [&](PayloadView value) {
                missing = false;
                const bool array = value.kind() == JsonKind::array;
                const uint64_t count = array ? value.size() : value.kind() != JsonKind::null;
                return within(bounds, count);
            });
            return missing ? within(bounds, uint64_t{0}) : found;
        };
    }
    template <typename Area>
    FieldCheck operator()(const Area& area) const {
        return some_element([area](PayloadView value) {
            const std::optional<index::field::GeoPoint> point = index::field::geo_point_of(value);
            return point && index::field::contains(area, *point);
        });
    }
};

}  // namespace

FieldCheck compile(const FieldCondition& condition, const std::optional<TextField>& text) {
    return std::visit(CheckCompiler{condition.key, text}, condition.check);
}

// A field is empty if it is missing or has no values except null and empty arrays.
FieldCheck compile(const IsEmpty& condition) {
    return [condition](PayloadView object) {
        const bool filled = payload::any_value_at(object, condition.key, [](PayloadView value) {
            if (value.kind() == JsonKind::array) return value.size() > 0;
            return value.kind() != JsonKind::null;
        });
        return filled != condition.wanted;
    };
}

// A field is null if its value is null or an array that contains null. A missing field is not null.
FieldCheck compile(const IsNull& condition) {
    return [condition](PayloadView object) {
        const bool null = payload::any_element_at(object, condition.key, [](PayloadView value) {
            return value.kind() == JsonKind::null;
        });
        return null == condition.wanted;
    };
}

}  // namespace grape::query
