#include "core/engine/read/query_planner.h"

#include <algorithm>
#include <iterator>
#include <limits>

#include "core/engine/read/example_reader.h"
#include "core/engine/read/ids_of_keys.h"
#include "core/engine/read/order_field.h"
#include "core/engine/read/question_searches.h"
#include "core/query/formula/evaluate.h"
#include "core/query/text_ranking.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using request::FieldPath;

namespace {

// What the parts of a request say about one search.
struct Search {
    const ShardReader& reader;
    const request::SearchParams& params;
    const std::string& using_vector;
    uint64_t limit = 0;
    const FieldPath& at;
    query::Stage& stage;  // the result
};

query::ByDistance nearest(const Search& search, const ExampleReader& examples,
                          query::Example example) {
    return {examples.field(), std::move(example), effort_of(search.params)};
}

// Plans the kinds of queries that compare vectors with examples.
struct VectorPlanner {
    const Search& search;
    ExampleReader& examples;
    std::vector<query::Example> all = {};  // for rank()

    Status operator()(const request::Nearest& query) {
        GRAPE_ASSIGN(query::Example example, examples.read(query.example, search.at));
        query::ByDistance order = nearest(search, examples, std::move(example));
        if (!query.mmr) {
            search.stage.order = std::move(order);
            return {};
        }
        search.stage.order = query::ByDiversity{std::move(order), query.mmr->diversity,
                                                query.mmr->candidates_limit.value_or(search.limit)};
        return {};
    }
    Status operator()(const request::Recommend& query) {
        const FieldPath here(search.at, "recommend");
        if (query.strategy == request::Recommend::Strategy::average_vector) {
            GRAPE_ASSIGN(query::Example example, examples.average(query, here));
            search.stage.order = nearest(search, examples, std::move(example));
            return {};
        }
        GRAPE_TRY(append_list(query.positive, FieldPath(here, "positive")));
        GRAPE_TRY(append_list(query.negative, FieldPath(here, "negative")));
        const size_t positive = query.positive.size();
        const bool best = query.strategy == request::Recommend::Strategy::best_score;
        return rank(best ? query::best_score(positive)
                         : query::sum_scores(positive, query.negative.size()));
    }
    Status operator()(const request::Discover& query) {
        const FieldPath here(search.at, "discover");
        GRAPE_TRY(append(query.target, FieldPath(here, "target")));
        GRAPE_TRY(append_pairs(query.context, FieldPath(here, "context")));
        return rank(query::discover_score(query.context.size()));
    }
    Status operator()(const request::ContextSearch& query) {
        GRAPE_TRY(append_pairs(query.context, FieldPath(search.at, "context")));
        return rank(query::context_score());
    }
    Status operator()(const request::RelevanceFeedback& query) {
        const FieldPath here(search.at, "relevance_feedback"), list(here, "feedback");
        std::vector<float> scores;
        GRAPE_TRY(append(query.target, FieldPath(here, "target")));
        for (const request::RelevanceFeedback::Feedback& each : query.feedback) {
            GRAPE_TRY(append(each.example, FieldPath(list, scores.size())));
            scores.push_back(each.score);
        }
        return rank(query::feedback_score(std::move(scores), query.a, query.b, query.c));
    }
    template <typename Other>
    Status operator()(const Other&) {
        return Status::make_internal("not a query with vectors");
    }

  private:
    Status append(const request::Example& example, const FieldPath& at) {
        GRAPE_ASSIGN(query::Example read, examples.read(example, at));
        all.push_back(std::move(read));
        return {};
    }
    Status append_list(std::span<const request::Example> list, const FieldPath& at) {
        for (size_t i = 0; i < list.size(); ++i) GRAPE_TRY(append(list[i], FieldPath(at, i)));
        return {};
    }
    Status append_pairs(std::span<const request::ContextPair> pairs, const FieldPath& at) {
        for (size_t i = 0; i < pairs.size(); ++i) {
            const FieldPath here(at, i);
            GRAPE_TRY(append(pairs[i].positive, FieldPath(here, "positive")));
            GRAPE_TRY(append(pairs[i].negative, FieldPath(here, "negative")));
        }
        return {};
    }
    Status rank(query::ExampleScore score) {
        search.stage.order = query::ByExamples{examples.field(), std::move(all), std::move(score),
                                               effort_of(search.params)};
        return {};
    }
};

Status plan_field(const Search& search, const request::OrderBy& order) {
    const FieldPath here(search.at, "order_by");
    GRAPE_TRY(OrderField::find(search.reader, order.key, here).status());
    query::ByField out{order.key, order.descending, std::nullopt};
    if (order.start_from) out.from = index::field::number_key(*order.start_from);
    search.stage.order = std::move(out);
    return {};
}

Status plan_text(const Search& search, const request::TextRanking& query, const FieldPath& at,
                 request::SearchPart* part) {
    if (search.params.idf != nullptr) {
        return Status::make_unsupported(FieldPath(at, "params.idf").say("only for sparse vectors"));
    }
    const FieldPath here(at, query.is_question ? "query.ask.field" : "using");
    std::string name = search.using_vector;
    if (name.empty() && query.is_question) {
        GRAPE_ASSIGN(name, text_indexes_of(search.reader.collection()).default_field(here));
    } else if (name.empty()) {
        return Status::make_invalid(
            here.say("a search by words needs a payload field; to search by meaning, add `model` "
                     "to the query"));
    }
    GRAPE_ASSIGN(payload::JsonPath field, payload::JsonPath::parse(name, here.text()));
    if (find_own_index(search.reader, field, {index::field::FieldKind::text}) == nullptr) {
        return Status::make_invalid(here.say("field '", field.to_string(),
                                             "' has no text index; create an index of type text"));
    }
    query::TextQuery text{std::move(field), query.text, query.k, query.b};
    text.is_question = query.is_question;
    text.typos = query.typos;
    if (part != nullptr && part->counts_words) {
        GRAPE_ASSIGN(part->words, query::count_words(search.reader.shard(), text));
    }
    if (part != nullptr && part->words) text.words = &*part->words;
    search.stage.order = query::ByText{std::move(text)};
    return {};
}

// Returns the results of the prefetches of all shards that are among `rows`, which are sorted.
Result<std::vector<query::Ranking>> own_hits(const ShardReader& reader,
                                             const request::SearchPart& part,
                                             std::span<const uint32_t> rows) {
    std::vector<query::Ranking> out;
    for (const auto& hits : part.prefetched) {
        query::Ranking& ranking = out.emplace_back();
        for (const auto& [id, score] : hits) {
            GRAPE_ASSIGN(const std::optional<uint32_t> row, reader.find_row(id));
            if (row && std::ranges::binary_search(rows, *row))
                ranking.hits.push_back({*row, score});
        }
    }
    return out;
}

// Returns a function that computes the scores of the formula. `reader` must outlive it.
query::ByFunction plan_formula(const ShardReader& reader, const request::FormulaQuery& query,
                               const FieldPath& at, const request::SearchPart* part) {
    using Rankings = std::span<const query::Ranking>;
    return {[&reader, part, expression = query.expression, path = FieldPath(at, "formula").text()](
                std::span<const uint32_t> rows, Rankings inputs) -> Result<std::vector<float>> {
        std::vector<query::Ranking> given;
        if (part != nullptr && !part->prefetched.empty()) {
            GRAPE_ASSIGN(given, own_hits(reader, *part, rows));
            inputs = given;
        }
        GRAPE_TRY(reader.take_memory(inputs.size() * rows.size() * sizeof(float)));
        std::vector<std::vector<float>> scores(
            inputs.size(),
            std::vector<float>(rows.size(), std::numeric_limits<float>::quiet_NaN()));
        query::formula::Candidates candidates{rows, {}};
        for (size_t i = 0; i < inputs.size(); ++i) {
            for (const query::Hit& hit : inputs[i].hits) {
                const auto place = std::lower_bound(rows.begin(), rows.end(), hit.row);
                scores[i][static_cast<size_t>(place - rows.begin())] = hit.score;
            }
            candidates.scores.emplace_back(scores[i]);
        }
        return query::formula::evaluate(*expression, reader.shard(), candidates, path);
    }};
}

uint64_t bytes_of(const query::Example& example) {
    return example.elements.size() + 4 * (example.indices.size() + example.values.size());
}

uint64_t example_bytes(const query::Stage& stage) {
    uint64_t bytes = 0;
    if (const auto* order = std::get_if<query::ByDistance>(&stage.order)) {
        bytes += bytes_of(order->example);
    }
    if (const auto* order = std::get_if<query::ByExamples>(&stage.order)) {
        for (const query::Example& each : order->examples) bytes += bytes_of(each);
    }
    return bytes;
}

}  // namespace

query::Effort effort_of(const request::SearchParams& params) {
    query::Effort out{params.exact, params.hnsw_ef.value_or(0), {}, params.recall.value_or(0)};
    if (const auto& given = params.quantization) {
        out.codes = {given->ignore, given->oversampling.value_or(0)};
    }
    return out;
}

request::FilterPtr QueryPlanner::both(const request::FilterPtr& outer,
                                      const request::FilterPtr& inner) {
    if (outer == nullptr || inner == nullptr) return outer == nullptr ? inner : outer;
    auto out = std::make_shared<query::Filter>();
    out->must.emplace_back(query::SubFilter{outer});
    out->must.emplace_back(query::SubFilter{inner});
    joined_.push_back(out);
    return out;
}

Result<query::RowFilter*> QueryPlanner::prepare_filter(const request::FilterPtr& filter,
                                                       bool may_defer) {
    if ((filter == nullptr || filter->empty()) && !reader_.hides_rows())
        return static_cast<query::RowFilter*>(nullptr);
    std::shared_ptr<query::RowFilter>& prepared = filters_[filter.get()];
    if (prepared == nullptr) {
        GRAPE_ASSIGN(prepared, reader_.filter(filter, may_defer));
        const uint64_t bytes = 2 * reader_.shard().live_rows().heap_bytes();
        GRAPE_TRY(reader_.take_memory(bytes));
        filter_bytes_ += bytes;
    }
    if (!may_defer) prepared->complete();
    GRAPE_TRY(prepared->status());
    return prepared.get();
}

void QueryPlanner::share(const request::FilterPtr& filter, const QueryPlanner& other) {
    GRAPE_DCHECK(&reader_ == &other.reader_);
    const auto found = other.filters_.find(filter.get());
    if (found != other.filters_.end() && found->second->is_exact() && !found->second->is_deferred())
        filters_.insert(*found);
}

std::optional<uint64_t> QueryPlanner::payload_reads() const {
    std::optional<uint64_t> sum;
    for (const auto& [filter, prepared] : filters_) {
        sum = sum.value_or(0) + prepared->payload_reads();
    }
    return sum;
}

template <typename Request>
Status QueryPlanner::plan_order(const Request& request, const FieldPath& at, query::Stage& stage) {
    const FieldPath query_at(at, "query");
    const Search search{reader_,       request.params, request.using_vector,
                        request.limit, query_at,       stage};
    if (std::holds_alternative<std::monostate>(request.query)) {
        if (request.prefetch.empty()) return {};
        return Status::make_invalid(query_at.say("is required with prefetch"))
            .because(base::Reason::query_required);
    }
    if (const auto* order = std::get_if<request::OrderBy>(&request.query)) {
        return plan_field(search, *order);
    }
    if (const auto* fusion = std::get_if<request::Fusion>(&request.query)) {
        if (fusion->kind == request::Fusion::Kind::rrf) {
            stage.order = query::ByRank{fusion->k, fusion->weights};
        } else {
            stage.order = query::ByScaledScore{fusion->weights};
        }
        return {};
    }
    if (const auto* formula = std::get_if<request::FormulaQuery>(&request.query)) {
        GRAPE_ASSIGN(const request::FormulaQuery stored,
                     with_ids_of_keys(reader_.services(), reader_.shard(), *formula));
        stage.order = plan_formula(reader_, stored, query_at, view_.part);
        return {};
    }
    if (std::holds_alternative<request::RandomSample>(request.query)) {
        stage.order = query::AtRandom{seed_ + samples_++};
        return {};
    }
    if (const auto* question = std::get_if<request::Question>(&request.query)) {
        stage.order = query::ByAnswer{question->weight};
        return {};
    }
    if (const auto* text = std::get_if<request::TextRanking>(&request.query)) {
        return plan_text(search, *text, at, view_.part);
    }
    GRAPE_ASSIGN(ExampleReader examples,
                 ExampleReader::open(services_, view_, reader_, request.using_vector,
                                     request.lookup_from, at));
    if (request.params.idf != nullptr) {
        GRAPE_ASSIGN(query::RowFilter * corpus, prepare_filter(request.params.idf));
        examples.set_corpus(corpus);
    }
    if (request.params.max_sparse_dims)
        examples.set_dimensions_max(*request.params.max_sparse_dims);
    examples.set_bytes(example_bytes_);
    GRAPE_TRY(std::visit(VectorPlanner{search, examples}, request.query));
    GRAPE_TRY(examples.lookup_status());
    example_bytes_ = examples.bytes();
    stage.excluded = examples.mentioned();
    return {};
}

template <typename Request>
Result<query::Stage> QueryPlanner::plan_search(const Request& request, uint64_t limit,
                                               const Outer& outer, const FieldPath& at) {
    query::Stage stage;
    stage.limit = limit;
    stage.score_threshold = request.score_threshold;
    GRAPE_TRY(plan_order(request, at, stage));
    if (view_.part != nullptr && view_.part->counts_words && view_.part->words)
        return Status::make_cancelled();
    prepared_bytes_ += example_bytes(stage);
    const uint64_t found = std::min<uint64_t>(limit, reader_.shard().live());
    GRAPE_TRY(reader_.take_memory(found * 4 * sizeof(query::Hit)));
    std::vector<uint32_t> excluded;
    std::set_union(stage.excluded.begin(), stage.excluded.end(), outer.excluded.begin(),
                   outer.excluded.end(), std::back_inserter(excluded));
    stage.excluded = std::move(excluded);
    const Outer inner{both(outer.filter, request.filter), stage.excluded};
    for (size_t i = 0; i < request.prefetch.size(); ++i) {
        const FieldPath list(at, "prefetch"), here(list, i);
        const request::Prefetch& prefetch = request.prefetch[i];
        GRAPE_ASSIGN(query::Stage input, plan_search(prefetch, prefetch.limit, inner, here));
        stage.inputs.push_back(std::move(input));
    }
    if (const auto* question = std::get_if<request::Question>(&request.query)) {
        GRAPE_DCHECK(stage.inputs.empty());
        for (const request::Prefetch& each : searches_for(*question, request, limit)) {
            GRAPE_ASSIGN(stage.inputs.emplace_back(), plan_search(each, each.limit, inner, at));
        }
    }
    // The inputs have passed the filter already.
    if (!stage.inputs.empty()) return stage;
    const auto* nearest = std::get_if<query::ByDistance>(&stage.order);
    const bool is_dense =
        nearest != nullptr && nearest->field.shape.kind == vector::VectorKind::dense;
    GRAPE_ASSIGN(stage.filter, prepare_filter(inner.filter, is_dense));
    return stage;
}

Result<query::Stage> QueryPlanner::plan(const request::QueryPoints& request) {
    samples_ = 0;
    example_bytes_ = 0;
    return plan_search(request, request.offset + request.limit, Outer(), {});
}

}  // namespace grape::engine::read
