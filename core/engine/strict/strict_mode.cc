#include "core/engine/strict/strict_mode.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/engine/snapshot/vector_input.h"
#include "core/engine/strict/filter_limits.h"
#include "core/engine/strict/machine_usage.h"
#include "core/request/for_each_example.h"

namespace grape::engine::strict {

using base::Status;
using request::StrictMode;

namespace {

constexpr uint64_t kFilterWriteTokens = 5;  // as in Qdrant

// `name` is for the message. `subject` is what `setting` limits: a member, an operation or a
// vector.
template <typename Number>
Status check_max(std::string_view setting, std::string_view name, Number value, Number max,
                 std::optional<std::string_view> subject = {}) {
    if (value <= max) return {};
    return Status::make_limit(name, ": ", value, " is too large for strict mode (maximum ", max,
                              ")")
        .because(base::Reason::strict_limit, setting, subject.value_or(name), value, max);
}

Status check_quota(std::string_view setting, uint64_t used, uint64_t max) {
    if (used < max) return {};
    return Status::make_limit(
               setting, ": the collection has reached its limit in strict mode (maximum ", max, ")")
        .because(base::Reason::strict_quota, max);
}

// If the collection has fields with `is_tenant`, `must` has to select values of one of them.
Status require_tenant(const snapshot::Collection& collection, const query::Filter* filter) {
    const std::string* tenant = nullptr;
    const auto selects_tenants = [&tenant](const query::Condition& condition) {
        const auto* field = std::get_if<query::FieldCondition>(&condition);
        return field != nullptr && field->key.to_string() == *tenant &&
               (std::holds_alternative<query::MatchValue>(field->check) ||
                std::holds_alternative<query::MatchAny>(field->check));
    };
    for (size_t i = 0; i < collection.fields().size(); ++i) {
        if (!collection.fields()[i].schema.is_tenant.value_or(false)) continue;
        tenant = &collection.record().fields[i].path;
        if (filter != nullptr && std::ranges::any_of(filter->must, selects_tenants)) return {};
    }
    if (tenant == nullptr) return {};
    return Status::make_limit(
               "filter.must: strict mode requires a match of a tenant field such as '", *tenant,
               "' (require_tenant_filter)")
        .because(base::Reason::strict_tenant);
}

struct ExampleCost {
    uint64_t vectors = 0, ids = 0;
};

// As in Qdrant, but a point counts as one vector.
ExampleCost cost_of(const request::Query& query) {
    constexpr uint64_t kSparseValuesPerToken = 64;
    ExampleCost out;
    bool has_multi = false;
    const auto count = [&](const request::Example& example) {
        const auto* dense = std::get_if<request::VectorData>(&example);
        const auto* sparse = std::get_if<request::SparseData>(&example);
        const uint64_t values = sparse != nullptr ? sparse->values.size() : 0;
        out.vectors +=
            std::max<uint64_t>({1, dense != nullptr ? dense->vectors : 0,
                                (values + kSparseValuesPerToken - 1) / kSparseValuesPerToken});
        out.ids += std::holds_alternative<payload::PointId>(example);
        has_multi = has_multi || (dense != nullptr && dense->vectors != 0) || sparse != nullptr;
    };
    std::visit(request::ExampleVisitor<decltype(count)>{count}, query);
    const auto* recommend = std::get_if<request::Recommend>(&query);
    if (recommend != nullptr &&
        recommend->strategy == request::Recommend::Strategy::average_vector && !has_multi)
        out.vectors = 1;
    return out;
}

// `demand` lacks what the collection knows.
Status take_from(const snapshot::Services& services, RateLimits& rates,
                 const snapshot::Collection& collection, RateLimits::Demand demand) {
    GRAPE_DCHECK(collection.strict_mode() != nullptr);
    const StrictMode& mode = *collection.strict_mode();
    demand.collection = collection.number();
    demand.tokens_per_minute = demand.rate == Rate::read    ? mode.read_rate_limit
                               : demand.rate == Rate::write ? mode.write_rate_limit
                                                            : mode.changes_rate_limit;
    if (demand.tokens_per_minute == StrictMode::kNoLimit || demand.tokens == 0) return {};
    return rates.take(demand, services.clock->monotonic_us());
}

// Checks the parts of one request that concern one collection, and counts their tokens.
class CollectionCheck {
  public:
    CollectionCheck(const snapshot::Services& services, const snapshot::CollectionState& state)
        : services_(services),
          shard_(*state.shard),
          collection_(*state.collection),
          mode_(*collection_.strict_mode()) {}

    Status check(const request::GetPoints& r) {
        read_tokens_ += r.ids.size();
        return check_max<uint64_t>("max_query_limit", "limit", r.ids.size(), mode_.max_query_limit);
    }
    Status check(const request::ScrollPoints& r) { return check_read(r.filter, r.limit); }
    Status check(const request::CountPoints& r) { return check_read(r.filter, 0); }
    Status check(const request::FacetPoints& r) {
        GRAPE_TRY(check_key(r.key, "key"));
        return check_read(r.filter, r.limit);
    }
    Status check(const request::FacetNumbers& r) {
        if (!mode_.unindexed_filtering_retrieve)
            GRAPE_TRY(require_number_index(collection_, r.key, r.dates));
        return check_read(r.filter, 0);
    }
    Status check(const request::SearchMatrix& r) {
        read_tokens_ += r.sample - 1;
        return check_read(r.filter, r.sample * r.limit);
    }
    Status check(const request::QueryPoints& r) {
        GRAPE_TRY(check_max("search_max_batchsize", "search batch size", ++searches_,
                            std::max<uint64_t>(mode_.search_max_batchsize, 1)));
        return check_search(r, false);
    }
    Status check(const request::ExplainQuery& r) { return check_search(r, false); }
    Status check(const request::QueryGroups& r) {
        GRAPE_TRY(check_max("max_query_limit", "limit", r.search.limit * r.group_size,
                            mode_.max_query_limit));
        GRAPE_TRY(check_key(r.group_by, "group_by"));
        return check_search(r.search, false);
    }

    Status check(const request::UpsertPoints& r) {
        GRAPE_TRY(check_quotas({.points = true, .vectors = true, .payloads = true}));
        added_points_ += r.points.size();
        return check_points("upsert", r.points, r.update_filter);
    }
    Status check(const request::UpdateVectors& r) {
        GRAPE_TRY(check_quotas({.vectors = true}));
        return check_points("update", r.points, r.update_filter);
    }
    // The other writes of points.
    template <typename Write>
    requires requires(const Write& r) { r.selection; }
    Status check(const Write& r) {
        write_tokens_ += r.selection.filter != nullptr
                             ? kFilterWriteTokens
                             : std::max<uint64_t>(r.selection.ids.size(), 1);
        GRAPE_TRY(check_filter(r.selection.filter, mode_.unindexed_filtering_update));
        if constexpr (requires { r.payload; }) return check_quotas({.payloads = true});
        return {};
    }
    Status check(const request::CreateFieldIndex& r);
    // Only reads have the member `filter`. That of a search also applies to its prefetches.
    template <typename Part>
    Status check_tenant(const Part& part) const {
        if constexpr (requires { part.search; }) {
            return check_tenant(part.search);
        } else if constexpr (requires { part.filter; }) {
            if (mode_.require_tenant_filter) return require_tenant(collection_, part.filter.get());
        }
        return {};
    }

    // Of the limits of its collection, only the rate applies to a point that `lookup_from` reads.
    void note_lookup(const payload::PointId& id) { lookups_.insert(id); }
    void note_timeout(uint64_t timeout_s) { timeout_s_ = timeout_s; }

    // Call this after all parts have passed.
    Status finish(RateLimits& rates, bool is_trial) const;

  private:
    struct Growing {
        bool points = false, vectors = false, payloads = false;
    };

    Status check_key(const payload::JsonPath& key, std::string_view purpose) const {
        return mode_.unindexed_filtering_retrieve ? Status()
                                                  : require_match_index(collection_, key, purpose);
    }
    Status check_filter(const request::FilterPtr& filter, bool allows_unindexed) const;
    Status check_read(const request::FilterPtr& filter, uint64_t limit);
    // `has_tenant`: the filter of an enclosing search names a tenant.
    template <typename Search>
    // `conditions` are those of the enclosing searches.
    Status check_search(const Search& search, bool has_tenant, uint64_t conditions = 0);
    Status check_params(const request::SearchParams& params) const;
    Status check_graph(const std::string& vector, bool has_tenant) const;
    Status check_points(std::string_view operation, const std::vector<request::PointInput>& points,
                        const request::FilterPtr& filter);
    Status check_quotas(Growing growing);

    const snapshot::Services& services_;
    const snapshot::LazyShard& shard_;
    const snapshot::Collection& collection_;
    const StrictMode& mode_;
    uint64_t read_tokens_ = 0, write_tokens_ = 0, searches_ = 0, timeout_s_ = 0;
    std::set<payload::PointId> lookups_;
    bool adds_data_ = false;
    // At most this was added by the earlier operations of a batch.
    uint64_t added_points_ = 0, added_vector_bytes_ = 0, added_payload_bytes_ = 0;
    std::optional<uint64_t> payload_bytes_;  // the estimate is too slow for each operation
};

Status CollectionCheck::check_filter(const request::FilterPtr& filter,
                                     bool allows_unindexed) const {
    if (filter == nullptr) return {};
    const FilterSize size = size_of(*filter);
    GRAPE_TRY(check_max("filter_max_conditions", "conditions of the filter", size.conditions,
                        mode_.filter_max_conditions));
    GRAPE_TRY(check_max("condition_max_size", "values of a condition", size.values_max,
                        mode_.condition_max_size));
    return allows_unindexed ? Status() : require_indexes(collection_, *filter);
}

Status CollectionCheck::check_read(const request::FilterPtr& filter, uint64_t limit) {
    read_tokens_ += 1 + (filter == nullptr ? 0 : size_of(*filter).conditions);
    GRAPE_TRY(check_max("max_query_limit", "limit", limit, mode_.max_query_limit));
    return check_filter(filter, mode_.unindexed_filtering_retrieve);
}

template <typename Search>
Status CollectionCheck::check_search(const Search& search, bool has_tenant, uint64_t conditions) {
    GRAPE_TRY(check_max("max_query_limit", "limit", search.limit, mode_.max_query_limit));
    if constexpr (requires { search.offset; })
        GRAPE_TRY(check_max("max_query_offset", "offset", search.offset, mode_.max_query_offset));
    GRAPE_TRY(check_filter(search.filter, mode_.unindexed_filtering_retrieve));
    GRAPE_TRY(check_params(search.params));
    const ExampleCost examples = cost_of(search.query);
    if (search.filter != nullptr) conditions += size_of(*search.filter).conditions;
    // Points that are examples are read, and excluded by a condition.
    if (examples.ids != 0 && !search.lookup_from) {
        ++conditions;
        read_tokens_ += examples.ids;
    }
    if (search.prefetch.empty())
        read_tokens_ += std::max<uint64_t>(examples.vectors, 1) + conditions;
    // A question also searches by words.
    if (std::holds_alternative<request::Question>(search.query)) read_tokens_ += 1 + conditions;
    const auto* formula = std::get_if<request::FormulaQuery>(&search.query);
    if (formula != nullptr && !mode_.unindexed_filtering_retrieve) {
        GRAPE_TRY(require_indexes(collection_, *formula->expression));
    }
    has_tenant =
        has_tenant || (search.filter != nullptr && names_tenant(collection_, *search.filter));
    for (const request::Prefetch& each : search.prefetch)
        GRAPE_TRY(check_search(each, has_tenant, conditions));
    return examples.vectors != 0 && search.prefetch.empty()
               ? check_graph(search.using_vector, has_tenant)
               : Status();
}

Status CollectionCheck::check_params(const request::SearchParams& params) const {
    if (params.exact && !mode_.search_allow_exact) {
        return Status::make_limit("params.exact: not allowed in strict mode")
            .because(base::Reason::strict_exact);
    }
    GRAPE_TRY(check_max<uint64_t>("search_max_hnsw_ef", "hnsw_ef", params.hnsw_ef.value_or(0),
                                  mode_.search_max_hnsw_ef));
    if (params.quantization && params.quantization->oversampling) {
        // The request has a float, which can be greater than the same number as a double.
        const double max = std::clamp(mode_.search_max_oversampling, 0.0, 1e30);
        GRAPE_TRY(check_max("search_max_oversampling", "oversampling",
                            *params.quantization->oversampling, static_cast<float>(max)));
    }
    return check_filter(params.idf, mode_.unindexed_filtering_retrieve);
}

Status CollectionCheck::check_graph(const std::string& vector, bool has_tenant) const {
    using Scope = snapshot::Collection::GraphScope;
    const std::optional<uint32_t> number = collection_.find_vector(vector);
    if (mode_.search_allow_exact || !number) return {};
    const Scope scope = collection_.graph_scope(*number);
    if (scope == Scope::all_points || (scope == Scope::tenants && has_tenant)) return {};
    return Status::make_limit("using: vector '", vector,
                              "' has hnsw_config.m 0, so strict mode requires ",
                              "payload_m and a filter on a field with is_tenant")
        .because(base::Reason::strict_graph, vector);
}

Status check_vector_size(const request::NamedVector& vector, const StrictMode& mode) {
    const auto* sparse = std::get_if<request::SparseData>(&vector.data);
    const auto* dense = std::get_if<request::VectorData>(&vector.data);
    const StrictMode::ByVector& limits = sparse != nullptr ? mode.max_length : mode.max_vectors;
    const auto limit = limits.find(vector.name);
    if (limit == limits.end()) return {};
    const uint64_t size = sparse != nullptr  ? sparse->indices.size()
                          : dense != nullptr ? dense->vectors
                                             : 0;
    return check_max(
        sparse != nullptr ? "max_length" : "max_vectors",
        base::cat(sparse != nullptr ? "indices" : "vectors", " of '", vector.name, "'"), size,
        limit->second, vector.name);
}

Status CollectionCheck::check_points(std::string_view operation,
                                     const std::vector<request::PointInput>& points,
                                     const request::FilterPtr& filter) {
    write_tokens_ +=
        std::max<uint64_t>(points.size(), 1) + (filter == nullptr ? 0 : kFilterWriteTokens);
    GRAPE_TRY(check_max<uint64_t>("upsert_max_batchsize", base::cat("points of an ", operation),
                                  points.size(), mode_.upsert_max_batchsize, operation));
    for (const request::PointInput& point : points) {
        added_payload_bytes_ += point.payload.size();
        for (const request::NamedVector& each : point.vectors) {
            GRAPE_TRY(check_vector_size(each, mode_));
            added_vector_bytes_ += snapshot::memory_bytes(each.data);
        }
    }
    return check_filter(filter, mode_.unindexed_filtering_update);
}

Status CollectionCheck::check_quotas(Growing growing) {
    adds_data_ = true;
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> state, shard_.get());
    if (growing.points)
        GRAPE_TRY(check_quota("max_points_count", state->rows.live() + added_points_,
                              mode_.max_points_count));
    if (growing.vectors) {
        GRAPE_TRY(check_quota("max_collection_vector_size_bytes",
                              state->live_vector_bytes() + added_vector_bytes_,
                              mode_.max_collection_vector_size_bytes));
    }
    const uint64_t max = mode_.max_collection_payload_size_bytes;
    if (!growing.payloads || max == StrictMode::kNoLimit) return {};
    if (!payload_bytes_) {
        GRAPE_ASSIGN(payload_bytes_, services_.payload_bytes(collection_, *state));
    }
    return check_quota("max_collection_payload_size_bytes", *payload_bytes_ + added_payload_bytes_,
                       max);
}

// Automatic indexes do not count, and an index can always be replaced.
Status CollectionCheck::check(const request::CreateFieldIndex& r) {
    if (r.schema.automatic) return {};
    ++write_tokens_;
    const std::string path = r.field.to_string();
    uint64_t others = 0;
    for (const storage::FieldRecord& each : collection_.record().fields) {
        if (each.automatic) continue;
        if (each.path == path) return {};
        ++others;
    }
    return check_quota("max_payload_index_count", others, mode_.max_payload_index_count);
}

Status CollectionCheck::finish(RateLimits& rates, bool is_trial) const {
    GRAPE_TRY(check_max("max_timeout", "timeout", timeout_s_, mode_.max_timeout));
    if (adds_data_) GRAPE_TRY(check_machine_usage(services_, mode_));
    const bool is_write = write_tokens_ != 0;
    return take_from(services_, rates, collection_,
                     {.rate = is_write ? Rate::write : Rate::read,
                      .tokens = is_write ? write_tokens_ : read_tokens_ + lookups_.size(),
                      .is_trial = is_trial});
}

const snapshot::CollectionState* find_strict(const snapshot::Snapshot& snapshot,
                                             const std::string& name) {
    const base::Result<const snapshot::CollectionState*> found = snapshot.find(name);
    return found.ok() && (*found)->collection->strict_mode() != nullptr ? *found : nullptr;
}

// Passes each part of a request to the check of its collection.
struct RequestCheck {
    const snapshot::Services& services;
    const snapshot::Snapshot& snapshot;
    RateLimits& rates;
    const uint64_t timeout_s;
    std::map<uint32_t, CollectionCheck> collections = {};
    bool has_texts = false;

    template <typename Part>
    Status operator()(const Part& part) {
        if constexpr (requires(CollectionCheck & check) { check.check(part); })
            return check_in(part.collection, part);
        return {};
    }
    Status operator()(const request::QueryGroups& groups) {
        return check_in(groups.search.collection, groups);
    }
    // take_tokens() gets the number of ids.
    Status operator()(const request::GetChanges& changes) const {
        const snapshot::CollectionState* found = find_strict(snapshot, changes.collection);
        if (found == nullptr) return {};
        return take_from(services, rates, *found->collection,
                         {.rate = Rate::changes, .tokens = 1, .is_trial = true});
    }
    Status operator()(const request::QueryBatch& batch) {
        for (const request::QueryPoints& each : batch.searches) GRAPE_TRY((*this)(each));
        return {};
    }
    Status operator()(const request::BatchUpdate& batch) {
        for (const request::PointOperation& each : batch.operations)
            GRAPE_TRY(std::visit(*this, each));
        return {};
    }

    void find_texts(const auto& part) {
        const auto look = [this](const auto& input) {
            has_texts = has_texts || std::holds_alternative<request::Document>(input);
        };
        if constexpr (requires { part.search; }) find_texts(part.search);
        if constexpr (requires { part.prefetch; }) request::for_each_example(part, look);
        if constexpr (requires { part.points; }) {
            for (const request::PointInput& point : part.points)
                for (const request::NamedVector& each : point.vectors) look(each.data);
        }
    }

    // Returns null unless the collection is in strict mode.
    CollectionCheck* check_of(const std::string& name) {
        const snapshot::CollectionState* found = find_strict(snapshot, name);
        if (found == nullptr) return nullptr;
        const uint32_t number = found->collection->number();
        return &collections.try_emplace(number, services, *found).first->second;
    }

    template <typename Part>
    void note_lookups(const Part& part) {
        if constexpr (requires { part.search; }) note_lookups(part.search);
        if constexpr (requires { part.prefetch; }) {
            for (const request::Prefetch& each : part.prefetch) note_lookups(each);
            CollectionCheck* source =
                part.lookup_from ? check_of(part.lookup_from->collection) : nullptr;
            if (source == nullptr) return;
            const auto note = [source](const request::Example& example) {
                if (const auto* id = std::get_if<payload::PointId>(&example))
                    source->note_lookup(*id);
            };
            std::visit(request::ExampleVisitor<decltype(note)>{note}, part.query);
        }
    }

    Status check_in(const std::string& name, const auto& part) {
        find_texts(part);
        note_lookups(part);
        CollectionCheck* check = check_of(name);
        if (check == nullptr) return {};
        check->note_timeout(timeout_s);
        GRAPE_TRY(check->check_tenant(part));
        return check->check(part);
    }
};

}  // namespace

Status check_request(const snapshot::Services& services, RateLimits& rates,
                     const request::Request& request) {
    if (request.is_internal) return {};
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    RequestCheck check{services, *snapshot, rates, request.timeout_s};
    GRAPE_TRY(std::visit(check, request.body));
    for (const auto& [number, each] : check.collections)
        GRAPE_TRY(each.finish(rates, check.has_texts));
    return {};
}

Status take_tokens(const snapshot::Services& services, RateLimits& rates,
                   const std::string& collection, Rate rate, uint64_t tokens) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* found = find_strict(*snapshot, collection);
    if (found == nullptr) return {};
    return take_from(services, rates, *found->collection, {.rate = rate, .tokens = tokens});
}

}  // namespace grape::engine::strict
