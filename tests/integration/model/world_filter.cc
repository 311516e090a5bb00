// Filters, facets and ordering of the model, implemented independently of the engine on payload
// trees. Supports only the conditions that the generator creates.
#include <algorithm>
#include <cmath>

#include "tests/integration/model/world.h"

namespace grape::model {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

using Values = std::vector<const JsonValue*>;

void values_at(const JsonValue& at, const Path& path, size_t step, Values& out) {
    using Kind = payload::JsonPath::Step::Kind;
    if (step == path.size()) {
        out.push_back(&at);
    } else if (path[step].kind == Kind::key) {
        const JsonValue* member = at.is(JsonKind::object) ? at.find(path[step].key) : nullptr;
        if (member != nullptr) values_at(*member, path, step + 1, out);
    } else if (at.is(JsonKind::array)) {
        const bool every = path[step].kind == Kind::every;
        for (size_t i = 0; i < at.items().size(); ++i) {
            if (every || i == path[step].index) values_at(at.items()[i], path, step + 1, out);
        }
    }
}
Values values_of(const JsonValue& payload, const payload::JsonPath& path) {
    Values out;
    values_at(payload, path.steps(), 0, out);
    return out;
}
// Replaces arrays by their elements, one level deep.
Values elements_of(const JsonValue& payload, const payload::JsonPath& path) {
    Values out;
    for (const JsonValue* value : values_of(payload, path)) {
        if (!value->is(JsonKind::array)) out.push_back(value);
        for (const JsonValue& item : value->items()) out.push_back(&item);
    }
    return out;
}

payload::ExactNumber exact_of(const JsonValue& number) {
    return payload::exact(*payload::number_in(number));
}
std::optional<payload::Number> whole_of(const JsonValue& value) {
    return value.is_number() ? payload::whole(exact_of(value)) : std::nullopt;
}
bool is_in_range(payload::ExactNumber value, const query::Range& of) {
    using payload::exact;
    return (!of.lt || value < exact(*of.lt)) && (!of.gt || value > exact(*of.gt)) &&
           (!of.lte || value <= exact(*of.lte)) && (!of.gte || value >= exact(*of.gte));
}
bool equals(const JsonValue& value, const query::MatchScalar& wanted) {
    if (const auto* text = std::get_if<std::string>(&wanted)) {
        return value.is(JsonKind::string) && value.as_string() == *text;
    }
    if (const auto* number = std::get_if<int64_t>(&wanted)) {
        return whole_of(value) == payload::Number(*number);
    }
    return value.is(JsonKind::boolean) && value.as_bool() == std::get<bool>(wanted);
}
bool is_in(const JsonValue& value, const std::vector<query::MatchScalar>& list) {
    return std::any_of(list.begin(), list.end(),
                       [&value](const auto& each) { return equals(value, each); });
}
template <typename T, typename Bounds>
bool is_within(T value, const Bounds& bounds) {
    return (!bounds.lt || value < *bounds.lt) && (!bounds.gt || value > *bounds.gt) &&
           (!bounds.lte || value <= *bounds.lte) && (!bounds.gte || value >= *bounds.gte);
}

// A point, or an array element that a nested filter checks.
struct Subject {
    const payload::PointId* id = nullptr;
    const ModelPoint* point = nullptr;
    const JsonValue& payload;
};

bool matches(const Subject& subject, const query::Filter& filter);

struct Matcher {
    const Subject& subject;

    template <typename Holds>
    bool any(const payload::JsonPath& key, Holds holds) const {
        const Values all = elements_of(subject.payload, key);
        return std::any_of(all.begin(), all.end(), [&](const auto* each) { return holds(*each); });
    }
    bool operator()(const query::FieldCondition& of) const {
        const payload::JsonPath& key = of.key;
        if (const auto* match = std::get_if<query::MatchValue>(&of.check)) {
            return any(key, [&](const JsonValue& each) { return equals(each, match->value); });
        }
        if (const auto* match = std::get_if<query::MatchAny>(&of.check)) {
            return any(key, [&](const JsonValue& each) { return is_in(each, match->values); });
        }
        if (const auto* match = std::get_if<query::MatchExcept>(&of.check)) {
            return any(key, [&](const JsonValue& each) {
                return !each.is(JsonKind::null) && !is_in(each, match->values);
            });
        }
        if (const auto* range = std::get_if<query::Range>(&of.check)) {
            return any(key, [&](const JsonValue& each) {
                return each.is_number() && is_in_range(exact_of(each), *range);
            });
        }
        return counts(key, std::get<query::ValuesCount>(of.check));
    }
    bool counts(const payload::JsonPath& key, const query::ValuesCount& wanted) const {
        const Values all = values_of(subject.payload, key);
        if (all.empty()) return is_within(uint64_t{0}, wanted);
        return std::any_of(all.begin(), all.end(), [&](const JsonValue* each) {
            const uint64_t count = each->is(JsonKind::null)    ? 0
                                   : each->is(JsonKind::array) ? each->items().size()
                                                               : 1;
            return is_within(count, wanted);
        });
    }
    bool operator()(const query::IsEmpty& of) const {
        const Values all = values_of(subject.payload, of.key);
        const bool empty = std::all_of(all.begin(), all.end(), [](const JsonValue* each) {
            return each->is(JsonKind::null) || (each->is(JsonKind::array) && each->items().empty());
        });
        return empty == of.wanted;
    }
    bool operator()(const query::IsNull& of) const {
        return any(of.key, [](const JsonValue& each) { return each.is(JsonKind::null); }) ==
               of.wanted;
    }
    bool operator()(const query::HasId& of) const {
        return std::count(of.ids.begin(), of.ids.end(), *subject.id) != 0;
    }
    bool operator()(const query::HasVector& of) const {
        return subject.point->vectors.contains(of.name);
    }
    bool operator()(const query::Nested& of) const {
        for (const JsonValue* value : values_of(subject.payload, of.key)) {
            for (const JsonValue& item : value->items()) {
                if (!item.is(JsonKind::object)) continue;
                if (matches(Subject{nullptr, nullptr, item}, *of.filter)) return true;
            }
        }
        return false;
    }
    bool operator()(const query::SubFilter& of) const { return matches(subject, *of.filter); }
    bool operator()(const query::Slice&) const { return false; }  // not generated
};

bool matches(const Subject& subject, const query::Filter& filter) {
    const auto holds = [&subject](const query::Condition& each) {
        return std::visit(Matcher{subject}, each);
    };
    const auto& [must, should, must_not, min_should] = filter;
    if (!std::all_of(must.begin(), must.end(), holds)) return false;
    if (!should.empty() && std::none_of(should.begin(), should.end(), holds)) return false;
    if (std::any_of(must_not.begin(), must_not.end(), holds)) return false;
    if (!min_should || min_should->conditions.empty()) return true;
    const auto met =
        std::count_if(min_should->conditions.begin(), min_should->conditions.end(), holds);
    return static_cast<uint64_t>(met) >= min_should->min_count;
}

bool has_index(const ModelCollection& collection, const payload::JsonPath& path,
               std::initializer_list<index::field::FieldKind> kinds) {
    const auto found = collection.fields.find(path.to_string());
    return found != collection.fields.end() &&
           std::count(kinds.begin(), kinds.end(), found->second) != 0;
}

// Returns nullopt if facets do not count the value.
std::optional<query::MatchScalar> scalar_of(const JsonValue& value) {
    if (value.is(JsonKind::string)) return value.as_string();
    if (value.is(JsonKind::boolean)) return value.as_bool();
    const std::optional<payload::Number> whole = whole_of(value);
    if (!whole) return std::nullopt;
    if (const auto* large = std::get_if<uint64_t>(&*whole)) return *large;
    return std::get<int64_t>(*whole);
}

}  // namespace

bool matches(const payload::PointId& id, const ModelPoint& point,
             const request::FilterPtr& filter) {
    return filter == nullptr || matches(Subject{&id, &point, point.payload}, *filter);
}

Result<reply::ReplyBody> facet(const ModelCollection& collection,
                               const request::FacetPoints& request) {
    std::map<query::MatchScalar, uint64_t> counts;
    for (const auto& [id, point] : collection.points) {
        if (!matches(id, *point, request.filter)) continue;
        std::map<query::MatchScalar, bool> seen;
        for (const JsonValue* each : elements_of(point->payload, request.key)) {
            if (const auto value = scalar_of(*each)) seen[*value] = true;
        }
        for (const auto& [value, yes] : seen) ++counts[value];
    }
    reply::FacetReply out;
    for (const auto& [value, count] : counts) out.hits.push_back({value, count});
    std::stable_partition(out.hits.begin(), out.hits.end(), [](const auto& each) {
        return !std::holds_alternative<std::string>(each.value);
    });
    std::stable_sort(out.hits.begin(), out.hits.end(),
                     [](const auto& a, const auto& b) { return a.count > b.count; });
    if (out.hits.size() > request.limit) out.hits.resize(request.limit);
    return reply::ReplyBody(std::move(out));
}

Result<Ordered> ordered(const ModelCollection& collection, const request::ScrollPoints& request) {
    using Kind = index::field::FieldKind;
    const request::OrderBy& order = *request.order_by;
    if (!has_index(collection, order.key, {Kind::integer, Kind::floating})) {
        return Status::make_invalid("no index");
    }
    const bool whole = collection.fields.at(order.key.to_string()) == Kind::integer;
    std::vector<std::pair<request::OrderValue, payload::PointId>> all;
    for (const auto& [id, point] : collection.points) {
        if (!matches(id, *point, request.filter)) continue;
        std::map<request::OrderValue, bool> seen;
        for (const JsonValue* each : elements_of(point->payload, order.key)) {
            const std::optional<payload::Number> integer = whole_of(*each);
            if (integer && (whole || std::abs(each->as_real()) >= 0x1p53)) {
                seen[*integer] = true;
            } else if (!whole && each->is_number()) {
                seen[each->as_real()] = true;
            }
        }
        for (const auto& [value, yes] : seen) all.emplace_back(value, id);
    }
    std::sort(all.begin(), all.end(), [&order](const auto& a, const auto& b) {
        if (a.first == b.first) return a.second < b.second;
        return (payload::exact(a.first) < payload::exact(b.first)) != order.descending;
    });
    if (order.start_from) {
        const payload::ExactNumber from = payload::exact(*order.start_from);
        std::erase_if(all, [&](const auto& each) {
            const payload::ExactNumber value = payload::exact(each.first);
            return order.descending ? value > from : value < from;
        });
    }
    if (all.size() > request.limit)
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(request.limit), all.end());
    return all;
}

}  // namespace grape::model
