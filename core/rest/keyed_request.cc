#include "core/rest/keyed_request.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "core/request/for_each_example.h"
#include "core/rest/key_states.h"
#include "core/rest/keyed_ids.h"
#include "core/rest/keyed_reply.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using payload::PointId;
using request::FilterPtr;
using request::kShardKeyField;

namespace {

using Tags = std::vector<std::string>;

// `name` is that of the member with the parts.
KeySelectors take_selectors(JsonValue& body, std::string_view name) {
    KeySelectors out;
    if (!body.is(JsonKind::object)) return out;
    out.own = take(body, "shard_key");
    JsonValue* lookup = body.find("lookup_from");
    if (lookup != nullptr && lookup->is(JsonKind::object)) out.lookup = take(*lookup, "shard_key");
    JsonValue* list = body.find(name);
    if (list == nullptr) return out;
    for (JsonValue& each : list->is(JsonKind::array) ? list->items() : std::span(list, 1)) {
        const bool is_wrapped =
            name == "operations" && each.is(JsonKind::object) && each.members().size() == 1;
        out.parts.push_back(
            take_selectors(is_wrapped ? each.members()[0].second : each, "prefetch"));
    }
    return out;
}

const KeySelectors& part_of(const KeySelectors& selectors, size_t number) {
    static const KeySelectors kNone;
    return number < selectors.parts.size() ? selectors.parts[number] : kNone;
}

// An empty list asks for nothing.
bool selects(const JsonValue& selector) {
    return !selector.is(JsonKind::null) &&
           (!selector.is(JsonKind::object) || !selector.members().empty()) &&
           (!selector.is(JsonKind::array) || !selector.items().empty());
}

bool has_fallback(const KeySelectors& selectors) {
    return selectors.own.is(JsonKind::object) || std::ranges::any_of(selectors.parts, has_fallback);
}

Result<Tags> selected_tags(const JsonValue& selector, const Tags& all) {
    const auto exists = [&all](const std::string& tag) {
        return std::ranges::binary_search(all, tag);
    };
    if (selector.is(JsonKind::object)) {
        const auto tag_at = [&selector](std::string_view name) {
            const JsonValue* key = selector.find(name);
            return request::tag_of(key ? *key : JsonValue(), base::cat("shard_key.", name));
        };
        GRAPE_ASSIGN(const std::string target, tag_at("target"));
        GRAPE_ASSIGN(const std::string fallback, tag_at("fallback"));
        if (exists(target) || exists(fallback)) return Tags{exists(target) ? target : fallback};
        return Status::make_not_found("Neither target shard key ", key_text(target),
                                      " nor fallback shard key ", key_text(fallback), " exist");
    }
    std::set<std::string> out;
    for (const JsonValue& key :
         selector.is(JsonKind::array) ? selector.items() : std::span(&selector, 1)) {
        GRAPE_ASSIGN(const std::string tag, request::tag_of(key, "shard_key"));
        if (!exists(tag)) return Status::make_invalid("Shard key ", key_text(tag), " not found");
        out.insert(tag);
    }
    return Tags(out.begin(), out.end());
}

// The keys of one collection that a request applies to.
struct KeyScope {
    request::ShardKeysPtr keys;  // null: the collection has none
    std::optional<Tags> selected;

    const Tags& tags() const { return selected ? *selected : keys->tags; }

    std::vector<PointId> stored(std::span<const PointId> ids) const {
        return stored_ids(ids, tags());
    }
    void store_ids(FilterPtr& filter) const {
        const auto replace =
            [this](const query::Condition& each) -> std::optional<query::Condition> {
            const auto* given = std::get_if<query::HasId>(&each);
            if (given == nullptr) return std::nullopt;
            return selected ? has_stored_id(given->ids, *selected) : has_id_in_any_key(given->ids);
        };
        if (filter == nullptr || keys == nullptr) return;
        if (const FilterPtr other = query::replace_conditions(*filter, replace)) filter = other;
    }
    void store_ids(query::formula::Expression& expression) const {
        if (auto* test = std::get_if<query::formula::Test>(&expression.value))
            store_ids(test->filter);
        if (auto* call = std::get_if<query::formula::Call>(&expression.value)) {
            for (query::formula::Expression& each : call->operands) store_ids(each);
        }
    }
    void narrow(FilterPtr& filter) const {
        store_ids(filter);
        if (selected) filter = within(*selected, filter);
    }
    void hide_field(request::WithPayload& payload) const {
        using Kind = request::WithPayload::Kind;
        if (keys == nullptr || (payload.kind != Kind::all && payload.kind != Kind::exclude)) return;
        payload.kind = Kind::exclude;
        payload.paths.push_back(key_field());
    }
};

Status reserved_field() {
    return Status::make_invalid("payload: the field '", kShardKeyField,
                                "' is reserved in a collection with shard keys");
}

Status add_tag(JsonValue& payload, const std::string& tag) {
    if (payload.find(kShardKeyField) != nullptr) return reserved_field();
    set_member(payload, kShardKeyField, JsonValue::of_string(tag));
    return {};
}

template <typename Write>
Status store_points(Write& write, const KeyScope& scope) {
    scope.store_ids(write.update_filter);
    for (const request::PointInput& given : std::exchange(write.points, {})) {
        for (const std::string& tag : scope.tags()) {
            request::PointInput& point = write.points.emplace_back(given);
            GRAPE_ASSIGN(point.id, request::stored_id(given.id, tag));
            if constexpr (std::is_same_v<Write, request::UpsertPoints>) {
                JsonValue tree = payload::decode_payload(payload::PayloadView(
                    given.payload.empty() ? payload::empty_payload() : given.payload));
                GRAPE_TRY(add_tag(tree, tag));
                GRAPE_ASSIGN(point.payload, payload::encode_payload(tree, "payload"));
            }
        }
    }
    return {};
}

bool is_key_field(const payload::JsonPath& path) {
    return path.steps().front().key == kShardKeyField;
}

template <typename Write>
bool changes_key_field(const Write& write) {
    if constexpr (std::is_same_v<Write, request::SetPayload>)
        return write.key ? is_key_field(*write.key) : write.payload.find(kShardKeyField) != nullptr;
    if constexpr (std::is_same_v<Write, request::DeletePayload>)
        return std::ranges::any_of(write.keys, is_key_field);
    return false;
}

void select_within(const KeyScope& scope, request::PointSelection& selection) {
    selection.ids = scope.stored(selection.ids);
    if (selection.filter != nullptr) scope.narrow(selection.filter);
}

class Translation {
  public:
    Translation(const Execute& execute, std::vector<SearchExtra>& extras)
        : execute_(execute), extras_(extras) {}

    Status store(request::RequestBody& body, const KeySelectors& selectors);
    Status show(reply::ReplyBody& body);
    bool has_keys() const { return has_keys_; }
    // Returns whether a write has used a fallback, and the copy to its target may have missed it.
    Result<bool> is_too_late() const;

  private:
    using Writes = std::vector<request::PointOperation>;

    Result<KeyScope> scope_of(const std::string& collection, const JsonValue& selector);
    Result<std::string> wait_for_target(const std::string& collection, const JsonValue& selector);
    template <typename Write>
    Status store_write(Write& write, const JsonValue& selector, Writes& several);
    Status store_batch(request::BatchUpdate& batch, const KeySelectors& selectors);
    template <typename Read>
    Status store_read(Read& read, const KeySelectors& selectors);
    template <typename Search>
    Status store_stage(Search& search, const std::string& collection, const KeyScope& scope,
                       const KeySelectors& selectors);
    Status store_example(PointId& id, const std::string& collection, const KeyScope& scope) const;
    Status look_up(reply::GroupsReply& found);
    Status check_written_keys() const;

    const Execute& execute_;
    std::vector<SearchExtra>& extras_;
    bool has_keys_ = false;
    size_t reads_ = 0;
    std::set<size_t> keyed_reads_;
    std::optional<request::ScrollPoints> scroll_;
    std::optional<request::WithLookup> lookup_;
    std::set<std::pair<std::string, std::string>> written_;  // collection, tag
    decltype(written_) passed_targets_;
};

Result<KeyScope> Translation::scope_of(const std::string& collection, const JsonValue& selector) {
    KeyScope out = {execute_.shard_keys(collection), {}};
    if (selects(selector)) {
        if (out.keys == nullptr) {
            GRAPE_ASSIGN(out.keys, require_keys(collection, execute_));
        }
        GRAPE_ASSIGN(out.selected, selected_tags(selector, out.keys->tags));
    }
    has_keys_ |= out.keys != nullptr;
    return out;
}

// Returns the tag of the target, or an empty text if the selector has no fallback.
Result<std::string> Translation::wait_for_target(const std::string& collection,
                                                 const JsonValue& selector) {
    const JsonValue* target = selector.find("target");
    const request::ShardKeysPtr keys = target ? execute_.shard_keys(collection) : nullptr;
    if (keys == nullptr) return std::string();
    GRAPE_ASSIGN(std::string tag, request::tag_of(*target, "shard_key.target"));
    if (!std::ranges::binary_search(keys->tags, tag))
        GRAPE_TRY(settled_state_of_key(collection, tag, execute_).status());
    return tag;
}

Result<bool> Translation::is_too_late() const {
    for (const auto& [collection, tag] : passed_targets_) {
        const Result<KeyState> state = settled_state_of_key(collection, tag, execute_);
        if (!state.ok()) {
            return Status::make_unknown_outcome("the write may be missing in the shard key ",
                                                key_text(tag), "; repeat it (",
                                                state.status().message(), ")");
        }
        if (*state == KeyState::active) return true;
    }
    return false;
}

// Changes `write`, or fills `several` with the writes that take its place.
template <typename Write>
Status Translation::store_write(Write& write, const JsonValue& selector, Writes& several) {
    GRAPE_ASSIGN(const std::string target, wait_for_target(write.collection, selector));
    GRAPE_ASSIGN(const KeyScope scope, scope_of(write.collection, selector));
    if (scope.keys == nullptr) return {};
    if (!scope.selected) return Status::make_invalid("Shard key not specified");
    if (changes_key_field(write)) return reserved_field();
    if (!target.empty() && scope.tags().front() != target)
        passed_targets_.emplace(write.collection, target);
    if constexpr (requires { write.points; }) {
        for (const std::string& tag : scope.tags()) written_.emplace(write.collection, tag);
        return store_points(write, scope);
    } else if constexpr (std::is_same_v<Write, request::OverwritePayload> ||
                         std::is_same_v<Write, request::ClearPayload>) {
        request::PointSelection& chosen = write.selection;
        if (std::is_same_v<Write, request::ClearPayload> && !chosen.filter && !chosen.if_version) {
            // Unlike overwriting, clearing skips missing points.
            const auto filter = std::make_shared<query::Filter>();
            const std::set<PointId> ids(chosen.ids.begin(), chosen.ids.end());
            filter->must.emplace_back(query::HasId{{ids.begin(), ids.end()}});
            chosen = {{}, filter};
        }
        for (const std::string& tag : scope.tags()) {
            request::OverwritePayload own = {write.collection, write.selection,
                                             JsonValue::make_object()};
            if constexpr (requires { write.payload; }) own.payload = write.payload;
            GRAPE_TRY(add_tag(own.payload, tag));
            select_within({scope.keys, Tags{tag}}, own.selection);
            several.emplace_back(std::move(own));
        }
    } else {
        select_within(scope, write.selection);
    }
    return {};
}

Status Translation::store_batch(request::BatchUpdate& batch, const KeySelectors& selectors) {
    size_t number = 0;
    for (request::PointOperation& operation : std::exchange(batch.operations, {})) {
        const JsonValue& selector = part_of(selectors, number++).own;
        Writes several;
        GRAPE_TRY(std::visit([&](auto& each) { return store_write(each, selector, several); },
                             operation));
        if (several.empty()) batch.operations.push_back(std::move(operation));
        std::ranges::move(several, std::back_inserter(batch.operations));
    }
    return {};
}

// A missing point gets any key, so that the search reports it.
Status Translation::store_example(PointId& id, const std::string& collection,
                                  const KeyScope& scope) const {
    if (scope.keys == nullptr) return {};
    request::GetPoints get = {collection, scope.stored({&id, 1}), {}, {}};
    if (!get.ids.empty()) id = get.ids.front();
    if (get.ids.size() <= 1) return {};
    GRAPE_ASSIGN(const reply::PointsReply found, run_own(std::move(get), execute_));
    if (!found.points.empty()) id = found.points.front().id;
    return {};
}

template <typename Search>
Status Translation::store_stage(Search& search, const std::string& collection,
                                const KeyScope& scope, const KeySelectors& selectors) {
    const std::string& source = search.lookup_from ? search.lookup_from->collection : collection;
    GRAPE_ASSIGN(const KeyScope keys,
                 search.lookup_from ? scope_of(source, selectors.lookup) : scope);
    Status stored;
    const auto store_id = [&](request::Example& example) {
        if (auto* id = std::get_if<PointId>(&example); id != nullptr && stored.ok())
            stored = store_example(*id, source, keys);
    };
    std::visit(request::ExampleVisitor<decltype(store_id)>{store_id}, search.query);
    GRAPE_TRY(stored);
    scope.store_ids(search.params.idf);
    auto* formula = std::get_if<request::FormulaQuery>(&search.query);
    if (formula != nullptr && scope.keys != nullptr) {
        const auto copy = std::make_shared<query::formula::Expression>(*formula->expression);
        scope.store_ids(*copy);
        formula->expression = copy;
    }
    for (size_t i = 0; i < search.prefetch.size(); ++i) {
        scope.store_ids(search.prefetch[i].filter);
        GRAPE_TRY(store_stage(search.prefetch[i], collection, scope, part_of(selectors, i)));
    }
    return {};
}

template <typename Read>
Status Translation::store_read(Read& read, const KeySelectors& selectors) {
    GRAPE_ASSIGN(const KeyScope scope, scope_of(read.collection, selectors.own));
    const size_t number = reads_++;
    if constexpr (requires { read.prefetch; })
        GRAPE_TRY(store_stage(read, read.collection, scope, selectors));
    if (scope.keys == nullptr) return {};
    keyed_reads_.insert(number);
    if constexpr (requires { read.filter; }) scope.narrow(read.filter);
    if constexpr (requires { read.ids; }) {
        GRAPE_ASSIGN(read.ids,
                     candidates_of(read.collection, read.ids, *scope.keys, scope.tags(), execute_));
    }
    if constexpr (requires { read.with_payload; }) scope.hide_field(read.with_payload);
    if constexpr (std::is_same_v<Read, request::ScrollPoints>) {
        if (read.offset) {
            GRAPE_ASSIGN(read.offset, request::stored_id(*read.offset, ""));
        }
        read.any_order.reset();  // show_keys() needs the copies of an id together
        scroll_ = read;
    }
    return {};
}

Status Translation::store(request::RequestBody& body, const KeySelectors& selectors) {
    request::BatchUpdate batch;
    const auto store_body = [&]<typename Body>(Body& each) -> Status {
        if constexpr (std::is_same_v<Body, request::BatchUpdate>) {
            return store_batch(each, selectors);
        } else if constexpr (request::kKindOf<Body> == request::Kind::points) {
            batch.collection = each.collection;
            return store_write(each, selectors.own, batch.operations);
        } else if constexpr (std::is_same_v<Body, request::QueryBatch>) {
            for (size_t i = 0; i < each.searches.size(); ++i)
                GRAPE_TRY(store_read(each.searches[i], part_of(selectors, i)));
        } else if constexpr (std::is_same_v<Body, request::QueryGroups>) {
            if (each.with_lookup && scope_of(each.with_lookup->collection, {})->keys != nullptr)
                lookup_.swap(each.with_lookup);
            return store_read(each.search, selectors);
        } else if constexpr (std::is_same_v<Body, request::FindPairs>) {
            // Several points can have the same id there, so an id would name neither a point nor a
            // page.
            if (selects(selectors.own) || execute_.shard_keys(each.collection) != nullptr ||
                (each.other && execute_.shard_keys(*each.other) != nullptr))
                return Status::make_unsupported("find_pairs: not supported with shard keys");
        } else if constexpr (requires { each.filter; } ||
                             std::is_same_v<Body, request::GetPoints>) {
            return store_read(each, selectors);
        }
        return {};
    };
    GRAPE_TRY(std::visit(store_body, body));
    if (batch.operations.size() == 1) {
        body = std::get<request::OverwritePayload>(std::move(batch.operations[0]));
    } else if (!batch.operations.empty()) {
        body = std::move(batch);
    }
    return {};
}

Status Translation::look_up(reply::GroupsReply& found) {
    GRAPE_ASSIGN(const KeyScope scope, scope_of(lookup_->collection, {}));
    if (scope.keys == nullptr) return {};  // it was deleted meanwhile
    scope.hide_field(lookup_->with_payload);
    const auto id_of = []<typename Value>(const Value& value) -> Result<PointId> {
        if constexpr (std::is_same_v<Value, std::string>) {
            return PointId::from_text(value);
        } else if (std::cmp_greater_equal(+value, 0)) {
            return PointId::number(static_cast<uint64_t>(value));
        }
        return Status::make_invalid("not an id");
    };
    std::vector<PointId> ids;
    std::vector<reply::GroupsReply::Group*> owners;
    for (reply::GroupsReply::Group& group : found.groups) {
        const Result<PointId> id = std::visit(id_of, group.value);
        if (!id.ok()) continue;
        ids.push_back(*id);
        owners.push_back(&group);
    }
    GRAPE_ASSIGN(const std::vector<PointId> stored,
                 first_stored_ids(lookup_->collection, ids, *scope.keys, scope.tags(), execute_));
    // Strict mode charges these reads, and no `max_query_limit` refuses a single id.
    for (size_t i = 0; i < stored.size(); ++i) {
        const request::GetPoints get = {
            lookup_->collection, {stored[i]}, lookup_->with_payload, lookup_->with_vectors};
        GRAPE_ASSIGN(reply::Reply reply, execute_({get, {}}));
        std::vector<reply::ReplyPoint>& points = std::get<reply::PointsReply>(reply.body).points;
        show_keys(points);
        if (!points.empty()) owners[i]->lookup = std::move(points.front());
    }
    return {};
}

// A key that was deleted during the write must keep no points.
Status Translation::check_written_keys() const {
    for (const auto& [collection, tag] : written_) {
        const request::ShardKeysPtr keys = execute_.shard_keys(collection);
        if (keys == nullptr || keys->has_own_shards || std::ranges::binary_search(keys->tags, tag))
            continue;
        GRAPE_TRY(delete_points_of(collection, tag, execute_));
    }
    return {};
}

Status Translation::show(reply::ReplyBody& body) {
    const auto show_hits = [this](std::vector<reply::ScoredPoint>& hits, size_t i) {
        if (keyed_reads_.contains(i)) show_keys(hits, extras_.empty() ? nullptr : &extras_[i]);
    };
    const auto show_body = [&]<typename Reply>(Reply& each) -> Status {
        if constexpr (std::is_same_v<Reply, reply::WriteReply>) return check_written_keys();
        if constexpr (std::is_same_v<Reply, reply::PointsReply>) show_keys(each.points);
        if constexpr (std::is_same_v<Reply, reply::MatrixReply>) show_keys(each);
        if constexpr (std::is_same_v<Reply, reply::QueryReply>) show_hits(each.points, 0);
        if constexpr (std::is_same_v<Reply, reply::ScrollReply>)
            return show_keys(each, *scroll_, execute_);
        if constexpr (std::is_same_v<Reply, reply::QueryBatchReply>) {
            for (size_t i = 0; i < each.results.size(); ++i) show_hits(each.results[i].points, i);
        }
        if constexpr (std::is_same_v<Reply, reply::GroupsReply>) {
            for (reply::GroupsReply::Group& group : each.groups) show_hits(group.points, 0);
            if (lookup_) return look_up(each);
        }
        return {};
    };
    return std::visit(show_body, body);
}

}  // namespace

KeySelectors KeySelectors::take_from(Call& call) {
    const auto* operation =
        std::ranges::find(request::kOperations, call.operation, &request::Operation::name);
    const bool has_points =
        operation != std::end(request::kOperations) && operation->kind != request::Kind::settings;
    if (!has_points) return {};
    return take_selectors(call.body, call.operation == "batch_update"         ? "operations"
                                     : call.operation == "query_batch_points" ? "searches"
                                                                              : "prefetch");
}

Result<reply::Reply> run_with_keys(request::Request&& request, const KeySelectors& selectors,
                                   const Execute& execute, const RunRequest& run,
                                   std::vector<SearchExtra>& extras) {
    Translation translation(execute, extras);
    std::optional<request::Request> again;
    if (request::kind_of(request.body) == request::Kind::points && has_fallback(selectors)) {
        again = request;
        again->write.idempotency_key.clear();
    }
    if (execute.shard_keys) GRAPE_TRY(translation.store(request.body, selectors));
    Result<reply::Reply> reply = run(std::move(request));
    if (!translation.has_keys()) return reply;
    if (!reply.ok()) return with_plain_id(reply.status());
    GRAPE_TRY(translation.show(reply->body));
    GRAPE_ASSIGN(const bool is_too_late, translation.is_too_late());
    return is_too_late ? run_with_keys(std::move(*again), selectors, execute, run, extras) : reply;
}

Result<request::ShardKeysPtr> require_keys(const std::string& collection, const Execute& execute) {
    if (request::ShardKeysPtr keys = execute.shard_keys(collection)) return keys;
    GRAPE_TRY(run_own(request::GetCollection{collection}, execute).status());
    return Status::make_invalid("shard_key: the collection '", collection,
                                "' was not created with sharding_method custom");
}

payload::JsonPath key_field() {
    return payload::JsonPath::parse(kShardKeyField, "").value();
}

std::string key_text(std::string_view tag) {
    std::string text;
    base::JsonWriter(text).value(request::key_of(tag));
    return text;
}

FilterPtr within(const Tags& tags, const FilterPtr& filter) {
    const auto out =
        filter ? std::make_shared<query::Filter>(*filter) : std::make_shared<query::Filter>();
    query::FieldCondition condition = {key_field(), query::MatchAny{{tags.begin(), tags.end()}}};
    if (tags.size() == 1) condition.check = query::MatchValue{tags[0]};
    out->must.emplace_back(std::move(condition));
    return out;
}

Status delete_points_of(const std::string& collection, const std::string& tag,
                        const Execute& execute) {
    return run_own(request::DeletePoints{collection, {{}, within({tag}, nullptr)}}, execute)
        .status();
}

}  // namespace grape::rest
