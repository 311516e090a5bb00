#include "core/query/value_check.h"

#include <algorithm>

#include "core/base/datetime.h"
#include "core/index/field/field_key.h"
#include "core/query/scalars.h"
#include "core/query/text_check.h"

namespace grape::query {
namespace {

using base::JsonKind;
using payload::PayloadView;

// The values of a list, sorted for binary search.
class ScalarSet {
  public:
    explicit ScalarSet(const std::vector<MatchScalar>& values) {
        for (const MatchScalar& value : values) {
            if (const auto* flag = std::get_if<bool>(&value)) flags_[*flag ? 1 : 0] = true;
            if (const auto number = scalar_number(value))
                numbers_.push_back(payload::exact(*number));
            if (const auto* text = std::get_if<std::string>(&value)) {
                const std::optional<payload::UuidBytes> uuid = payload::parse_uuid(*text);
                uuid ? uuids_.push_back(*uuid) : texts_.push_back(*text);
            }
        }
        std::sort(numbers_.begin(), numbers_.end());
        std::sort(texts_.begin(), texts_.end());
        std::sort(uuids_.begin(), uuids_.end());
    }
    bool contains(PayloadView value) const {
        if (value.kind() == JsonKind::boolean) return flags_[value.as_bool() ? 1 : 0];
        if (value.kind() == JsonKind::string) return contains(value.as_string());
        const std::optional<payload::Number> number = payload::number_in(value);
        return number &&
               std::binary_search(numbers_.begin(), numbers_.end(), payload::exact(*number));
    }

  private:
    bool contains(std::string_view text) const {
        if (const auto uuid = uuids_.empty() ? std::nullopt : payload::parse_uuid(text)) {
            return std::binary_search(uuids_.begin(), uuids_.end(), *uuid);
        }
        return std::binary_search(texts_.begin(), texts_.end(), text, std::less<>());
    }

    bool flags_[2] = {false, false};
    std::vector<payload::ExactNumber> numbers_;
    std::vector<payload::UuidBytes> uuids_;
    std::vector<std::string> texts_;
};

struct InSet {
    ScalarSet set;
    bool operator()(PayloadView value) const { return set.contains(value); }
};
struct NotInSet {
    ScalarSet set;
    bool operator()(PayloadView value) const {
        return value.kind() != JsonKind::null && !set.contains(value);
    }
};
struct MeetsText {
    std::unique_ptr<const TextCheck> check;
    bool operator()(PayloadView value) const {
        return value.kind() == JsonKind::string && check->matches(value.as_string());
    }
};

// Whether a value is within all bounds that are set.
template <typename Bounds, typename Value>
bool within(const Bounds& bounds, Value value) {
    return (!bounds.lt || value < *bounds.lt) && (!bounds.gt || value > *bounds.gt) &&
           (!bounds.lte || value <= *bounds.lte) && (!bounds.gte || value >= *bounds.gte);
}

struct InRange {
    index::field::Bounds<payload::ExactNumber> range;
    bool operator()(PayloadView value) const {
        const std::optional<payload::Number> number = payload::number_in(value);
        return number && within(range, payload::exact(*number));
    }
};
struct InDatetimeRange {
    DatetimeRange range;
    bool operator()(PayloadView value) const {
        if (value.kind() != JsonKind::string) return false;
        const std::optional<int64_t> moment = base::parse_datetime_us(value.as_string());
        return moment && within(range, *moment);
    }
};
template <typename Area>
struct InArea {
    Area area;
    bool operator()(PayloadView value) const {
        const std::optional<index::field::GeoPoint> point = index::field::geo_point_of(value);
        return point && index::field::contains(area, *point);
    }
};

// Tests each value of the field, or each element if the value is an array. Matches if at least one
// of them passes.
template <typename Test>
class ElementCheck : public FieldCheck {
  public:
    ElementCheck(payload::JsonPath key, Test test) : key_(std::move(key)), test_(std::move(test)) {}
    bool matches(PayloadView object) const override {
        return payload::any_element_at(object, key_,
                                       [this](PayloadView value) { return test_(value); });
    }

  private:
    const payload::JsonPath key_;
    const Test test_;
};

template <typename Test>
std::unique_ptr<const FieldCheck> some_element(const payload::JsonPath& key, Test test) {
    return std::make_unique<ElementCheck<Test>>(key, std::move(test));
}

class CountCheck : public FieldCheck {
  public:
    CountCheck(payload::JsonPath key, const ValuesCount& bounds)
        : key_(std::move(key)), bounds_(bounds) {}
    bool matches(PayloadView object) const override {
        bool missing = true;
        const bool found = payload::any_value_at(object, key_, [&](PayloadView value) {
            missing = false;
            const bool array = value.kind() == JsonKind::array;
            const uint64_t count = array ? value.size() : value.kind() != JsonKind::null;
            return within(bounds_, count);
        });
        return missing ? within(bounds_, uint64_t{0}) : found;
    }

  private:
    const payload::JsonPath key_;
    const ValuesCount bounds_;
};

// A field is empty if it is missing or has no values except null and empty arrays.
class EmptyCheck : public FieldCheck {
  public:
    explicit EmptyCheck(const IsEmpty& condition) : condition_(condition) {}
    bool matches(PayloadView object) const override {
        const bool filled = payload::any_value_at(object, condition_.key, [](PayloadView value) {
            if (value.kind() == JsonKind::array) return value.size() > 0;
            return value.kind() != JsonKind::null;
        });
        return filled != condition_.wanted;
    }

  private:
    const IsEmpty condition_;
};

// A field is null if its value is null or an array that contains null. A missing field is not null.
class NullCheck : public FieldCheck {
  public:
    explicit NullCheck(const IsNull& condition) : condition_(condition) {}
    bool matches(PayloadView object) const override {
        const bool null = payload::any_element_at(object, condition_.key, [](PayloadView value) {
            return value.kind() == JsonKind::null;
        });
        return null == condition_.wanted;
    }

  private:
    const IsNull condition_;
};

struct CheckCompiler {
    const payload::JsonPath& key;
    const std::optional<TextField>& text;

    std::unique_ptr<const FieldCheck> operator()(const MatchValue& match) const {
        return some_element(key, InSet{ScalarSet({match.value})});
    }
    std::unique_ptr<const FieldCheck> operator()(const MatchAny& match) const {
        return some_element(key, InSet{ScalarSet(match.values)});
    }
    std::unique_ptr<const FieldCheck> operator()(const MatchExcept& match) const {
        return some_element(key, NotInSet{ScalarSet(match.values)});
    }
    std::unique_ptr<const FieldCheck> operator()(const MatchText& match) const {
        return some_element(key, MeetsText{compile_text(match, text)});
    }
    std::unique_ptr<const FieldCheck> operator()(const Range& range) const {
        const auto exact = [](const std::optional<payload::Number>& bound) {
            return bound ? std::optional(payload::exact(*bound)) : std::nullopt;
        };
        return some_element(
            key, InRange{{exact(range.lt), exact(range.gt), exact(range.lte), exact(range.gte)}});
    }
    std::unique_ptr<const FieldCheck> operator()(const DatetimeRange& range) const {
        return some_element(key, InDatetimeRange{range});
    }
    std::unique_ptr<const FieldCheck> operator()(const ValuesCount& bounds) const {
        return std::make_unique<CountCheck>(key, bounds);
    }
    template <typename Area>
    std::unique_ptr<const FieldCheck> operator()(const Area& area) const {
        return some_element(key, InArea<Area>{area});
    }
};

}  // namespace

std::unique_ptr<const FieldCheck> compile(const FieldCondition& condition,
                                          const std::optional<TextField>& text) {
    return std::visit(CheckCompiler{condition.key, text}, condition.check);
}

std::unique_ptr<const FieldCheck> compile(const IsEmpty& condition) {
    return std::make_unique<EmptyCheck>(condition);
}

std::unique_ptr<const FieldCheck> compile(const IsNull& condition) {
    return std::make_unique<NullCheck>(condition);
}

}  // namespace grape::query
