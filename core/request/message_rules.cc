#include "core/request/message_rules.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"
#include "core/request/bm25_options.h"
#include "core/request/filter_rules.h"
#include "core/request/for_each_example.h"
#include "core/request/strict_mode.h"
#include "core/request/validate.h"

namespace grape::request {

using base::Status;
namespace limits = base::limits;

namespace {

// As in Qdrant, a limit that is null stays unchanged.
Status finish_strict_mode(std::optional<base::JsonValue>& config) {
    if (!config) return {};
    std::erase_if(config->members(),
                  [](const auto& member) { return member.second.is(base::JsonKind::null); });
    return read_strict_mode(*config).status();
}

// Programs ask for all results with a limit such as 2^63 - 1.
void saturate(auto&... counts) {
    ((counts = std::min(counts, limits::result_count_max)), ...);
}

Status check_recall(std::optional<float> recall, const FieldPath& at) {
    if (!recall || (*recall > 0 && *recall <= 1)) return {};
    return Status::make_invalid(FieldPath(at, "recall").say("must be above 0 and at most 1"));
}

}  // namespace

Status finish(CreateCollection& request, const FieldPath& at) {
    return check_new_collection_name(request.collection, FieldPath(at, "collection_name").text());
}

Status finish(UpdateCollection& request, const FieldPath& at) {
    if (request.recall != 0.0F) GRAPE_TRY(check_recall(request.recall, at));
    return finish_strict_mode(request.strict_mode_config);
}

Status finish(CollectionConfig& config, const FieldPath& at) {
    GRAPE_TRY(check_recall(config.recall, at));
    GRAPE_TRY(finish_strict_mode(config.strict_mode_config));
    const auto by_name = [](const auto& a, const auto& b) { return a.name < b.name; };
    std::sort(config.vectors.begin(), config.vectors.end(), by_name);
    std::sort(config.sparse_vectors.begin(), config.sparse_vectors.end(), by_name);
    std::vector<std::string_view> names;
    for (const VectorParams& each : config.vectors) names.push_back(each.name);
    for (const SparseVectorParams& each : config.sparse_vectors) names.push_back(each.name);
    GRAPE_TRY(check_count(names.size(), limits::vectors_per_collection_max, "vectors"));
    std::sort(names.begin(), names.end());
    const auto twice = std::adjacent_find(names.begin(), names.end());
    if (twice == names.end()) return {};
    return Status::make_invalid("vectors: '", *twice, "' appears twice")
        .because(base::Reason::duplicate_vector, *twice);
}

Status finish(PointSelection& selection, const FieldPath& at) {
    if (selection.filter == nullptr || !selection.if_version) return {};
    return Status::make_invalid(FieldPath(at, "if_version").say("not allowed with filter"));
}

// Bits come in bytes, so the default type, f32, stands for u8.
Status finish(VectorParams& params, const FieldPath& at) {
    if (params.distance != vector::Distance::hamming) return {};
    if (params.datatype == vector::Datatype::f32) params.datatype = vector::Datatype::u8;
    if (vector::is_byte(params.datatype)) return {};
    return Status::make_invalid(
        FieldPath(at, "datatype").say("the Hamming distance needs uint8 or int8"));
}

// The name of the model stores the version, and `qdrant_settings` the options.
Status finish(SparseVectorParams& params, const FieldPath& at) {
    if (params.token_version && params.model != kBm25Version2) {
        return Status::make_invalid(FieldPath(at, "token_version").say("needs the model bm25"));
    }
    if (params.token_version == 1U) params.model = kBm25;
    params.token_version.reset();
    const std::optional<base::JsonValue> options = std::exchange(params.options, std::nullopt);
    if (!options) return {};
    if (without_version(params.model) != kBm25)
        return Status::make_invalid(FieldPath(at, "options").say("needs the model bm25"));
    const auto read = read_bm25_options(*options, params.model == kBm25 ? 1 : 2);
    const Status valid = read.ok() ? index::text::Bm25Encoder::make(*read).status() : read.status();
    if (!valid.ok()) return valid.with_context(at.text());
    std::string text;
    base::JsonWriter(text).value(*options);
    remember_bm25_options(params.qdrant_settings, text);
    return {};
}

Status finish(SearchParams& params, const FieldPath& at) {
    if (params.max_sparse_dims && params.exact) {
        return Status::make_limit(FieldPath(at, "max_sparse_dims").say("not allowed with exact"));
    }
    if (params.recall && params.hnsw_ef) {
        return Status::make_invalid(FieldPath(at, "recall").say("not allowed with hnsw_ef"));
    }
    return check_recall(params.recall, at);
}

Status finish(QuantizationParams& params, const FieldPath& at) {
    if (!params.oversampling || *params.oversampling >= 1) return {};
    return Status::make_invalid(FieldPath(at, "oversampling").say("must be at least 1"));
}

Status finish(FacetNumbers& request, const FieldPath& at) {
    if (request.interval.value_or(1) > 0) return {};
    return Status::make_invalid(FieldPath(at, "interval").say("must be greater than 0"));
}

Status finish(FacetPoints& request, const FieldPath&) {
    saturate(request.limit);
    return {};
}

Status finish(SearchMatrix& request, const FieldPath&) {
    saturate(request.sample, request.limit);
    return {};
}

Status finish(FindPairs& request, const FieldPath& at) {
    if (request.other || (!request.other_using && request.other_filter == nullptr)) return {};
    return Status::make_invalid(FieldPath(at, request.other_using ? "other_using" : "other_filter")
                                    .say("needs other, which may name the same collection"));
}

Status finish(ScrollPoints& request, const FieldPath& at) {
    saturate(request.limit);
    if (request.any_order == false) request.any_order.reset();
    if (request.order_by && request.any_order)
        return Status::make_invalid(FieldPath(at, "any_order").say("not allowed with order_by"));
    if (!request.order_by || !request.offset) return {};
    return Status::make_invalid(FieldPath(at, "offset")
                                    .say("not allowed with order_by; continue with "
                                         "order_by.start_from"));
}

bool sorts_by_score(const Query& query) {
    if (const auto* nearest = std::get_if<Nearest>(&query)) return !nearest->mmr;
    return !std::holds_alternative<OrderBy>(query) && !std::holds_alternative<RandomSample>(query);
}

namespace {

bool has_expand(const Prefetch& prefetch) {
    return prefetch.expand || std::ranges::any_of(prefetch.prefetch, has_expand);
}

// Collects the points of the collection that prefetches use as examples. Returns whether a search
// has several prefetches.
bool find_examples(const std::vector<Prefetch>& prefetches, const std::string& collection,
                   std::vector<payload::PointId>& ids) {
    const auto note = [&ids](const Example& example) {
        if (const auto* id = std::get_if<payload::PointId>(&example)) ids.push_back(*id);
    };
    bool has_several = prefetches.size() > 1;
    for (const Prefetch& each : prefetches) {
        if (!each.lookup_from || each.lookup_from->collection == collection)
            std::visit(ExampleVisitor<decltype(note)>{note}, each.query);
        has_several |= find_examples(each.prefetch, collection, ids);
    }
    return has_several;
}

// A search leaves out its own examples, but a prefetch could find those of another.
void exclude_examples(QueryPoints& search) {
    query::HasId examples;
    if (!find_examples(search.prefetch, search.collection, examples.ids) || examples.ids.empty())
        return;
    finish_ids(examples);
    auto filter = std::make_shared<query::Filter>(search.filter != nullptr ? *search.filter
                                                                           : query::Filter());
    filter->must_not.emplace_back(std::move(examples));
    search.filter = std::move(filter);
}

template <typename Search>
bool searches_words(const Search& search) {
    return std::holds_alternative<TextRanking>(search.query) ||
           std::holds_alternative<Question>(search.query) ||
           std::ranges::any_of(search.prefetch, searches_words<Prefetch>);
}

// The rules that queries and prefetches share.
template <typename Search>
Status check_search(const Search& search, const FieldPath& at) {
    if (!sorts_by_score(search.query) && std::ranges::any_of(search.prefetch, has_expand)) {
        return Status::make_invalid(
            FieldPath(at, "prefetch").say("expand is not allowed with order_by, sample or mmr"));
    }
    if (std::holds_alternative<Question>(search.query) && !search.prefetch.empty()) {
        return Status::make_invalid(
            FieldPath(at, "prefetch").say("is not allowed with ask; use a filter"));
    }
    const auto* fusion = std::get_if<Fusion>(&search.query);
    if (fusion == nullptr && !std::holds_alternative<FormulaQuery>(search.query)) return {};
    const size_t prefetches = search.prefetch.size();
    if (prefetches == 0) {
        return Status::make_invalid(
            at.say("prefetch: is required, because the query ranks "
                   "the results of prefetches"));
    }
    const size_t weights = fusion == nullptr ? 0 : fusion->weights.size();
    if (weights == 0 || weights == prefetches) return {};
    return Status::make_invalid(FieldPath(FieldPath(at, "query"), fusion->kind == Fusion::Kind::rrf
                                                                      ? "rrf.weights"
                                                                      : "dbsf.weights")
                                    .say(weights, " weights for ", prefetches, " prefetches"));
}

}  // namespace

Status finish(Prefetch& prefetch, const FieldPath& at) {
    saturate(prefetch.limit);
    return check_search(prefetch, at);
}

Status finish(ExplainQuery& request, const FieldPath& at) {
    saturate(request.limit, request.offset);
    return check_search(request, at);
}

Status finish(QueryGroups& request, const FieldPath& at) {
    saturate(request.group_size);
    if (request.search.offset == 0) return {};
    return Status::make_invalid(FieldPath(at, "offset").say("not allowed with groups"));
}

Status finish(QueryPoints& request, const FieldPath& at) {
    if (!request.matches_key.empty() && !searches_words(request)) {
        return Status::make_invalid(
            FieldPath(at, "matches_key").say("needs a query or a prefetch with text or ask"));
    }
    exclude_examples(request);
    saturate(request.limit, request.offset);
    return check_search(request, at);
}

}  // namespace grape::request
