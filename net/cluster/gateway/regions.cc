#include "net/cluster/gateway/regions.h"

#include <algorithm>
#include <numeric>

#include "core/base/datetime.h"
#include "core/request/json_object.h"
#include "core/vector/convert.h"
#include "net/cluster/codec.h"

namespace grape::net::cluster::gateway {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using payload::JsonPath;
using request::FieldPath;

namespace {

constexpr double kDefaultRecall = 0.96;

// `value` is a JsonValue or a PayloadView.
std::optional<payload::Number> number_or_date(const auto& value, bool is_date) {
    if (!is_date) return payload::number_in(value);
    if (value.kind() != JsonKind::string) return std::nullopt;
    const std::optional<int64_t> time_us = base::parse_datetime_us(value.as_string());
    return time_us ? std::optional<payload::Number>(*time_us) : std::nullopt;
}

Result<Ranges> read_ranges(const JsonValue& given, const FieldPath& at) {
    GRAPE_TRY(request::check_members(given, at, {"by", "key", "bounds"}));
    GRAPE_ASSIGN(const std::string key,
                 request::read_required(given, "key", at, request::read_string));
    GRAPE_ASSIGN(const JsonPath path, JsonPath::parse(key, "placement.key"));
    const auto is_key = [](const JsonPath::Step& each) {
        return each.kind == JsonPath::Step::Kind::key;
    };
    if (!std::ranges::all_of(path.steps(), is_key))
        return Status::make_invalid("placement.key: must not lead through an array");
    GRAPE_ASSIGN(const JsonValue* bounds, request::require_member(given, "bounds", at));
    GRAPE_TRY(request::expect_kind(*bounds, JsonKind::array, FieldPath(at, "bounds")));
    const std::vector<JsonValue>& items = bounds->items();
    if (items.empty() || items.size() >= kShardsMax)
        return Status::make_invalid("placement.bounds: must have 1 to ", kShardsMax - 1, " values");
    Ranges out = {path.to_string(), items[0].is(JsonKind::string), {}};
    for (const JsonValue& each : items) {
        const std::optional<payload::Number> bound = number_or_date(each, out.has_dates);
        if (!bound)
            return Status::make_invalid("placement.bounds: must be all numbers or all dates");
        if (!out.bounds.empty() && payload::exact(*bound) <= payload::exact(out.bounds.back()))
            return Status::make_invalid("placement.bounds: must rise");
        out.bounds.push_back(*bound);
    }
    base::JsonWriter(out.given_bounds).value(*bounds);
    return out;
}

Result<request::VectorParams> dense_vector(const request::CollectionConfig& config,
                                           const std::string& name, std::string_view field) {
    const auto found = std::ranges::find(config.vectors, name, &request::VectorParams::name);
    if (found != config.vectors.end() && !found->multi) return *found;
    return Status::make_invalid(field, ": needs a dense vector named '", name,
                                "' that is not a multi-vector");
}

Result<Centroids> read_centroids(const JsonValue& given, const FieldPath& at,
                                 const request::CollectionConfig& config, uint32_t shards,
                                 Sample sample, std::string& table) {
    GRAPE_TRY(request::check_members(given, at, {"by", "using", "sample", "recall", "shards_max"}));
    if (shards < 2 || shards > kShardsMax)
        return Status::make_invalid("shard_number: centroids need 2 to ", kShardsMax, " shards");
    std::string name;
    uint64_t asked_max = shards;
    double recall = kDefaultRecall;
    GRAPE_TRY(request::read_optional(given, "using", at, name, request::read_string));
    GRAPE_TRY(request::read_optional(given, "recall", at, recall, request::read_number));
    GRAPE_TRY(request::read_optional(given, "shards_max", at, asked_max, request::read_integer,
                                     uint64_t{1}, uint64_t{kShardsMax}));
    if (recall <= 0 || recall > 1)
        return Status::make_invalid("placement.recall: must be above 0 and up to 1");
    GRAPE_ASSIGN(const request::VectorParams own, dense_vector(config, name, "placement.using"));
    if (own.distance == vector::Distance::hamming)
        return Status::make_invalid("placement: centroids do not work with the Hamming distance");
    if (sample.collection.empty()) {
        GRAPE_ASSIGN(sample.collection,
                     request::read_required(given, "sample", at, request::read_string));
    }
    const auto info = get_from(sample.place, request::GetCollection{sample.collection});
    if (info.status().code() == base::Code::not_found)
        return Status::make_invalid("placement.sample: there is no collection ",
                                    request::quoted(sample.collection));
    GRAPE_TRY(info.status());
    GRAPE_ASSIGN(const auto other, dense_vector(info->config, name, "placement.sample"));
    if (other.size != own.size || other.distance != own.distance)
        return Status::make_invalid("placement.sample: its vectors have another size or distance");
    return learn_centroids(sample, {own, shards, static_cast<uint32_t>(asked_max), recall}, table);
}

// Returns how many points a filter excludes by their ids, as a search for a point does with that
// point. Returns nothing for other filters.
std::optional<uint64_t> excluded_ids(const request::FilterPtr& filter) {
    uint64_t count = 0;
    if (filter == nullptr) return count;
    if (!filter->must.empty() || !filter->should.empty() || filter->min_should) return std::nullopt;
    for (const query::Condition& each : filter->must_not) {
        const auto* ids = std::get_if<query::HasId>(&each);
        if (ids == nullptr) return std::nullopt;
        count += ids->ids.size();
    }
    return count;
}

void combine(std::vector<bool>& out, const std::vector<bool>& other, const auto& operation) {
    std::transform(out.begin(), out.end(), other.begin(), out.begin(), operation);
}

}  // namespace

Result<Regions> Regions::make(const JsonValue& placement, const request::CollectionConfig& config,
                              uint32_t shards, const Sample& sample) {
    const FieldPath root, at(root, kPlacementSetting);
    GRAPE_ASSIGN(const JsonValue* by, request::require_member(placement, "by", at));
    GRAPE_ASSIGN(const size_t kind,
                 request::read_word(*by, FieldPath(at, "by"), {"range", "centroid"}));
    RegionRule rule;
    std::string table;
    if (kind == 0) {
        GRAPE_ASSIGN(rule, read_ranges(placement, at));
    } else {
        GRAPE_ASSIGN(rule, read_centroids(placement, at, config, shards, sample, table));
    }
    Writer out;
    out.put_all(rule, table);
    return decode(std::make_shared<const std::string>(std::move(out.bytes)));
}

// Each request does this, so the table is not copied.
Result<Regions> Regions::decode(raft::Data bytes) {
    Regions out;
    Reader in(*bytes);
    in.get(out.rule_);
    out.table_ = in.take_text();
    out.bytes_ = std::move(bytes);
    bool is_whole = in.bytes.done() && out.count() != 0;
    if (const auto* own = std::get_if<Centroids>(&out.rule_)) {
        const uint64_t cells = std::accumulate(own->cells.begin(), own->cells.end(), uint64_t{0});
        is_whole = is_whole && !out.table_.empty() && own->mean.size() * cells == out.table_.size();
    } else if (is_whole) {
        GRAPE_ASSIGN(out.key_, JsonPath::parse(std::get<Ranges>(out.rule_).key, "placement.key"));
    }
    if (!is_whole) return Status::make_corrupt("cluster: the placement is damaged");
    return out;
}

uint32_t Regions::count() const {
    const auto* ranges = std::get_if<Ranges>(&rule_);
    return static_cast<uint32_t>(ranges != nullptr ? ranges->bounds.size() + 1
                                                   : std::get<Centroids>(rule_).cells.size());
}

uint32_t Regions::range_of(const payload::Number& value) const {
    const std::vector<payload::Number>& bounds = std::get<Ranges>(rule_).bounds;
    return static_cast<uint32_t>(
        std::ranges::upper_bound(bounds, payload::exact(value), {}, payload::exact) -
        bounds.begin());
}

void Regions::add_ranges(payload::PayloadView value, std::set<uint32_t>& out) const {
    if (const auto number = number_or_date(value, std::get<Ranges>(rule_).has_dates))
        out.insert(range_of(*number));
    for (size_t i = 0; value.kind() == JsonKind::array && i < value.size(); ++i)
        add_ranges(value.item(i), out);
}

Result<Regions::Region> Regions::of_payload(std::string_view payload, const JsonPath* at) const {
    std::span<const JsonPath::Step> steps = key_.steps();
    if (steps.empty()) return Region();
    for (const JsonPath::Step& each : at != nullptr ? std::span(at->steps()) : steps.first(0)) {
        if (steps.size() == 1 || each.kind != steps[0].kind || each.key != steps[0].key)
            return Region();
        steps = steps.subspan(1);
    }
    std::optional<payload::PayloadView> value = payload::PayloadView(payload);
    for (const JsonPath::Step& each : steps) {
        value = value->kind() == JsonKind::object ? value->find(each.key) : std::nullopt;
        if (!value) return Region();
    }
    std::set<uint32_t> ranges;
    add_ranges(*value, ranges);
    if (ranges.size() <= 1) return ranges.empty() ? Region() : Region(*ranges.begin());
    return Status::make_invalid("payload: the values of '", key_.to_string(),
                                "' place the point, so they must be in one range");
}

Result<Regions::Region> Regions::of_point(const request::PointInput& point) const {
    for (const request::NamedVector& each : point.vectors) {
        if (const auto margins =
                margins_of(each.name, std::get_if<request::VectorData>(&each.data)))
            return Region(std::ranges::min_element(*margins) - margins->begin());
    }
    return point.payload.empty() ? Region() : of_payload(point.payload, nullptr);
}

std::optional<std::vector<double>> Regions::margins_of(const std::string& name,
                                                       const request::VectorData* data) const {
    const auto* own = std::get_if<Centroids>(&rule_);
    if (own == nullptr || data == nullptr || name != own->vector || data->vectors != 0 ||
        data->dim != own->mean.size())
        return std::nullopt;
    std::vector<float> values(data->dim);
    vector::decode(data->data, data->type, values);
    return own->margins(own->code_of(values), table_);
}

std::vector<bool> Regions::between(const query::Range& range) const {
    const std::vector<payload::Number>& bounds = std::get<Ranges>(rule_).bounds;
    std::vector<bool> out(count(), true);
    for (size_t i = 0; i < bounds.size(); ++i) {
        const payload::ExactNumber bound = payload::exact(bounds[i]);
        for (const auto& lowest : {range.gt, range.gte}) {
            if (lowest && payload::exact(*lowest) >= bound) out[i] = false;
        }
        if ((range.lt && payload::exact(*range.lt) <= bound) ||
            (range.lte && payload::exact(*range.lte) < bound))
            out[i + 1] = false;
    }
    return out;
}

std::vector<bool> Regions::matching(const query::Condition& condition) const {
    if (const auto* inner = std::get_if<query::SubFilter>(&condition))
        return matching(*inner->filter);
    const auto& ranges = std::get<Ranges>(rule_);
    std::vector<bool> out(count(), true);
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    if (field == nullptr || field->key.to_string() != ranges.key) return out;
    if (ranges.has_dates) {
        const auto* dates = std::get_if<query::DatetimeRange>(&field->check);
        return dates == nullptr ? out : between({dates->lt, dates->gt, dates->lte, dates->gte});
    }
    if (const auto* range = std::get_if<query::Range>(&field->check)) return between(*range);
    const auto* one = std::get_if<query::MatchValue>(&field->check);
    const auto* any = std::get_if<query::MatchAny>(&field->check);
    if (one == nullptr && any == nullptr) return out;
    std::vector<bool> some(count());
    for (const query::MatchScalar& each : any ? any->values : std::vector{one->value}) {
        const auto* number = std::get_if<int64_t>(&each);
        if (number == nullptr) return out;
        some[range_of(*number)] = true;
    }
    return some;
}

std::vector<bool> Regions::matching(const query::Filter& filter) const {
    std::vector<bool> out(count(), filter.should.empty());
    for (const query::Condition& each : filter.should)
        combine(out, matching(each), std::logical_or());
    for (const query::Condition& each : filter.must)
        combine(out, matching(each), std::logical_and());
    return out;
}

std::vector<bool> Regions::matching(const request::FilterPtr& filter) const {
    if (filter != nullptr && std::holds_alternative<Ranges>(rule_)) return matching(*filter);
    std::vector<bool> all(count(), true);
    return all;
}

// The points that match a filter may be far from the query.
std::vector<bool> Regions::needed_by(const request::QueryPoints& search) const {
    std::vector<bool> all(count(), true);
    const auto* own = std::get_if<Centroids>(&rule_);
    const auto* nearest = std::get_if<request::Nearest>(&search.query);
    const std::optional<uint64_t> excluded = excluded_ids(search.filter);
    if (own == nullptr || nearest == nullptr || !excluded || search.params.exact) return all;
    const uint64_t points = search.offset + search.limit + *excluded - (*excluded != 0 ? 1 : 0);
    const auto reach = std::ranges::lower_bound(own->reaches, points, {}, &Reach::points);
    if (reach == own->reaches.end() || search.params.recall.value_or(0) > reach->recall) return all;
    const auto margins =
        margins_of(search.using_vector, std::get_if<request::VectorData>(&nearest->example));
    return margins ? own->within(*margins, reach->margin) : all;
}

}  // namespace grape::net::cluster::gateway
