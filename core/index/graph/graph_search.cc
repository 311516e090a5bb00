#include "core/index/graph/graph_search.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/index/graph/beam_search.h"
#include "core/index/graph/graph_nodes.h"
#include "core/index/graph/sketch_search.h"
#include "core/index/packing/missed_share.h"
#include "core/vector/codes/code_encode.h"
#include "core/vector/codes/wide_codes.h"

namespace grape::index::graph {

using base::Result;
using base::Status;

// The buffers of one search, which later searches reuse.
struct SearchScratch {
    BeamScratch beam;
    std::vector<GraphCandidate> candidates;
    std::vector<uint32_t> distances;  // one for each candidate
    std::vector<float> keys;          // of the candidates that have exact scores
    double reach = 0;                 // see SketchedNodes::find_reach()

    size_t heap_bytes() const {
        return beam.heap_bytes() + candidates.capacity() * sizeof(GraphCandidate) +
               (distances.capacity() + keys.capacity()) * sizeof(float);
    }
};

// Reserve memory now: put() must not fail, even after a search that ran out of memory.
GraphScratchPool::GraphScratchPool(size_t kept_max) : kept_max_(kept_max) {
    kept_.reserve(kept_max);
}

GraphScratchPool::~GraphScratchPool() = default;

std::unique_ptr<SearchScratch> GraphScratchPool::take() {
    {
        const base::MutexLock lock(mutex_);
        if (!kept_.empty()) {
            std::unique_ptr<SearchScratch> out = std::move(kept_.back());
            kept_.pop_back();
            return out;
        }
    }
    return std::make_unique<SearchScratch>();
}

void GraphScratchPool::put(std::unique_ptr<SearchScratch> scratch) {
    const base::MutexLock lock(mutex_);
    if (kept_.size() < kept_max_) kept_.push_back(std::move(scratch));
}

size_t GraphScratchPool::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t sum = 0;
    for (const auto& each : kept_) sum += sizeof(SearchScratch) + each->heap_bytes();
    return sum;
}

namespace {

// Exact scores are computed in pieces. The first piece fills the heap, whose bound then shows how
// many more candidates need an exact score.
constexpr size_t kScoredAtOnce = 8;

// Tells which nodes may be results.
class Selection {
  public:
    Selection(const GraphSegment& segment, const GraphQuery& query)
        : segment_(segment), query_(query) {}

    // Returns the node if it may be a result, or else the first such copy of it, or kNoNode.
    uint32_t first_of(uint32_t node) {
        if (has(node)) return node;
        const auto [first, end] = segment_.copies_of(node);
        for (uint32_t copy = first; copy < end && !query_.stop.is_requested(); ++copy) {
            if (has(copy)) return copy;
        }
        return kNoNode;
    }
    // Also returns false if the row could not be read; status() has the error then.
    bool has(uint32_t node) {
        if (query_.deleted != nullptr && query_.deleted->test(node)) return false;
        if (query_.test == nullptr) return true;
        const Result<uint32_t> row = segment_.row(node);
        if (!row.ok()) status_ = row.status();
        return row.ok() && query_.test->may_match(*row);
    }
    const Status& status() const { return status_; }

  private:
    const GraphSegment& segment_;
    const GraphQuery& query_;
    Status status_;
};

// A Selection for a search, which may say early that it will ask about a node.
struct MayAnswer {
    const GraphSegment& segment;
    Selection& selection;

    bool operator()(uint32_t node) const {
        return segment.shares_vector(node) ? selection.first_of(node) != kNoNode
                                           : selection.has(node);
    }
    void prepare(uint32_t node) const { segment.prefetch_row(node); }
};

// Lets beam_search() compare the sketches of the nodes instead of their codes.
// The estimate for a near node can be negative, so measure() adds the query's distance from the
// nearest centre to each estimate.
template <typename Nodes>
class SketchedNodes : public Nodes {
  public:
    SketchedNodes(const GraphSegment& segment, SketchQuery& query)
        : Nodes(segment), query_(query) {}

    bool measure(std::span<const uint32_t> nodes, uint32_t* distances) {
        Nodes::request_sketches(nodes);
        for (ScatteredEntries part; !nodes.empty(); nodes = nodes.subspan(part.count)) {
            if (!Nodes::sketches(nodes.first(std::min<size_t>(nodes.size(), SketchQuery::at_once)),
                                 &part))
                return false;
            query_.estimate(part, 0);
            for (size_t i = 0; i < part.count; ++i) {
                *distances++ = static_cast<uint32_t>(
                    Frontier::limited(query_.estimate_of(i) + query_.nearest_centre()));
            }
        }
        return true;
    }
    // Sets `reach` to the most by which measure() is likely to overstate the distance of an answer
    // in the pool: the added distance, plus three standard deviations. False if reading failed.
    bool find_reach(const CandidatePool& pool, double* reach) {
        constexpr double kDeviations = 3;
        double squares = 0;
        bool is_read = true;
        pool.each_answer([&](uint32_t distance, uint32_t node) {
            ScatteredEntries sketch;
            is_read = Nodes::sketches({&node, 1}, &sketch);
            const double deviation = is_read ? query_.deviation_of(sketch[0], distance) : 0;
            squares += deviation * deviation / static_cast<double>(pool.answers());
            return is_read;
        });
        *reach = query_.nearest_centre() + kDeviations * std::sqrt(squares);
        return is_read;
    }

  private:
    SketchQuery& query_;
};

// With query.nodes, no node is expanded.
bool is_fast_search(const GraphSegment& segment, const GraphQuery& query) {
    return segment.is_fast() && !query.nodes;
}

// The slack belongs to the smallest default `ef`. It is proportional to `ef`, so that a larger `ef`
// still improves recall.
StoppingRule stopping_rule(const GraphSegment& segment, const GraphQuery& query, size_t kept) {
    // It is not known yet which of the candidates are results. Far nodes that the search has only
    // passed must not stand in for near ones that fail the filter.
    if (query.test != nullptr && !query.test_is_exact)
        return {.ef = kept, .rank = kept, .is_fixed = true};
    const SearchDefaults& defaults = segment.defaults();
    const float times = std::max(0.5F, static_cast<float>(kept) / static_cast<float>(defaults.ef));
    return {kept, std::max(query.k, RecallCurve::results), defaults.slack * times,
            query.test != nullptr && query.ef == 0};
}

template <typename Nodes>
Status search_nodes(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
                    Nodes& nodes, BeamScratch& scratch, GraphReply* reply) {
    bool done = false;
    const auto find = [&](auto may_answer) {
        if constexpr (!requires { nodes.measure({}, nullptr); }) {
            if (is_fast_search(segment, query)) {
                const StoppingRule rule = stopping_rule(segment, query, scratch.pool.capacity());
                return SketchSearch(nodes, beam, rule, scratch, may_answer)
                    .run(segment.sketcher(), segment.entrances(), &reply->visits, query.visits_max);
            }
        }
        const auto search_from = [&](std::span<const uint32_t> entries) {
            return beam_search(nodes, beam, entries, scratch, may_answer, &reply->visits,
                               query.visits_max);
        };
        const Entrances& all = segment.entrances();
        if (segment.has_sketches()) {
            const SketchQuery::Least near{.cells = segment.sketcher().cells() / 6, .nodes = 128};
            if (!search_from(scratch.sketches.entry_points(all, near))) return false;
            // Some nodes can be reached only from the other entry points.
            if (scratch.pool.bound() != UINT32_MAX) return true;
        }
        return search_from(all.nodes);
    };
    if (query.test == nullptr && (query.deleted == nullptr || query.deleted->empty())) {
        done = find([&segment](uint32_t node) {
            segment.prefetch_row(node);  // for its exact score
            return true;
        });
    } else {
        Selection selection(segment, query);
        done = find(MayAnswer{segment, selection});
        GRAPE_TRY(selection.status());
    }
    if (!done) return nodes.status().ok() ? segment.bad_link() : nodes.status();
    GRAPE_TRY(query.stop.check());
    reply->complete = reply->visits <= query.visits_max;
    return {};
}

// The code of a query far outside the stored vectors is clipped, which turns its direction. Only
// Euclid suffers: other queries are scaled, and clipping keeps the order of Manhattan distances.
// Returns how many times as many candidates make up for it.
uint64_t effort_for_code(const GraphSegment& segment, const GraphQuery& query,
                         const uint8_t* code) {
    constexpr uint32_t kFactorMax = 16;
    constexpr auto kCodeMax = static_cast<uint8_t>(2 * vector::codes::kCodeMiddle);
    const GraphShape& shape = segment.shape();
    if (query.ef != 0 || shape.distance != vector::Distance::euclid || shape.has_floats) return 1;
    uint32_t clipped = 0;
    for (uint32_t d = 0; d < shape.dim; ++d)
        clipped += static_cast<uint8_t>(code[d] - 1) >= kCodeMax - 1 ? 1 : 0;
    return 1 + uint64_t{kFactorMax} * clipped / shape.dim;
}

// Compares the sketches of `all`, and then the codes of those that may be results.
template <typename Nodes>
Status compare_sketches(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
                        std::span<const uint32_t> all, Nodes& nodes, BeamScratch& scratch) {
    static constexpr size_t kBatch = SketchQuery::at_once;
    scratch.sketches.start(segment.sketcher(), beam.code);
    scratch.sketches.set_own_margins(query.deviations);
    scratch.frontier.clear();
    const auto batch_at = [all](size_t first) {
        const auto rest = all.subspan(std::min(first, all.size()));
        return rest.first(std::min(kBatch, rest.size()));
    };
    for (uint32_t first = 0; first < all.size(); first += kBatch) {
        if (first % (64 * kBatch) == 0) GRAPE_TRY(query.stop.check());
        ScatteredEntries sketches;
        if (!nodes.sketches(batch_at(first), &sketches)) return nodes.status();
        scratch.sketches.estimate(sketches, 0, nodes.plan_sketches(batch_at(first + kBatch)));
        scratch.frontier.add(scratch.sketches.estimates(), first, sketches.count);
    }
    // The whole pool counts if a search has a reason to keep more candidates.
    CandidatePool& pool = scratch.pool;
    const bool keeps_more = query.ef != 0 || query.codes.oversampling != 0 ||
                            (query.test != nullptr && !query.test_is_exact) ||
                            effort_for_code(segment, query, beam.code) > 1;
    const size_t rank = keeps_more ? pool.capacity() : std::max(query.k, 1u);
    const auto any = [](uint32_t) { return true; };
    for (float limit = HUGE_VALF;;) {
        GRAPE_TRY(query.stop.check());
        uint32_t near[kBatch / 2];
        size_t size = 0;
        while (size < std::size(near)) {
            const uint32_t turn = scratch.frontier.take(limit).turn;
            if (turn == kNoNode) break;
            if (scratch.visited.visit(all[turn])) near[size++] = all[turn];
        }
        if (size == 0) return {};
        if (!score_into_pool(nodes, beam, {near, size}, pool, any)) return nodes.status();
        if (pool.answers() < rank) continue;
        const double last = pool.distance_at(rank - 1);
        limit = static_cast<float>(last + segment.scale().blur(last)) + 2;
    }
}

template <typename Nodes>
Status compare_listed(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
                      Nodes& nodes, BeamScratch& scratch, GraphReply* reply) {
    std::span<const uint32_t> all = *query.nodes;
    reply->visits = all.size();
    reply->complete = true;
    if (segment.is_fast()) return compare_sketches(segment, query, beam, all, nodes, scratch);
    const auto any = [](uint32_t) { return true; };
    while (!all.empty()) {
        GRAPE_TRY(query.stop.check());
        const auto part = all.first(std::min<size_t>(all.size(), kDegreeMax));
        uint32_t fresh[kDegreeMax];
        const size_t size = scratch.visited.visit_all(part, fresh);
        if (!score_into_pool(nodes, beam, {fresh, size}, scratch.pool, any)) return nodes.status();
        all = all.subspan(part.size());
    }
    return {};
}

template <typename Nodes>
Status find_in(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
               Nodes& nodes, BeamScratch& scratch, GraphReply* reply) {
    return query.nodes ? compare_listed(segment, query, beam, nodes, scratch, reply)
                       : search_nodes(segment, query, beam, nodes, scratch, reply);
}

// Whether the search compares only sketches.
bool is_packed(const GraphSegment& segment, const packing::CodeUse& use) {
    return segment.is_packed() && !use.ignore_packing && !segment.recall().needs_full_codes;
}

template <typename Nodes>
Status find_with(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
                 SearchScratch& scratch, GraphReply* reply) {
    if (!is_packed(segment, query.codes)) {
        Nodes nodes(segment);
        return find_in(segment, query, beam, nodes, scratch.beam, reply);
    }
    SketchedNodes<Nodes> nodes(segment, scratch.beam.sketches);
    GRAPE_TRY(find_in(segment, query, beam, nodes, scratch.beam, reply));
    return nodes.find_reach(scratch.beam.pool, &scratch.reach) ? Status() : nodes.status();
}

Status find_candidates(const GraphSegment& segment, const GraphQuery& query, const BeamQuery& beam,
                       SearchScratch& scratch, GraphReply* reply) {
    if (segment.is_packed()) scratch.beam.sketches.start(segment.sketcher(), beam.code);
    // The codes of a packed graph are not mapped.
    return segment.is_in_memory() && segment.is_packed() == is_packed(segment, query.codes)
               ? find_with<CachedNodes>(segment, query, beam, scratch, reply)
               : find_with<ColdNodes>(segment, query, beam, scratch, reply);
}

Status offer(const GraphQuery& query, Candidate candidate, GraphReply* reply) {
    if (query.test != nullptr) {
        GRAPE_ASSIGN(const bool matches, query.test->matches(candidate.row));
        if (!matches) {
            reply->candidates -= 1;
            return {};
        }
    }
    query.top->offer(candidate);
    return {};
}

// Offers the copies that follow `scored` among those of its original. They have the same key.
Status offer_copies(const GraphSegment& segment, const GraphQuery& query, uint32_t scored,
                    float key, GraphReply* reply) {
    Selection selection(segment, query);
    const auto [first, end] = segment.copies_of(segment.original_of(scored));
    for (uint32_t copy = std::max(first, scored + 1); copy < end; ++copy) {
        GRAPE_TRY(query.stop.check());
        if (!selection.has(copy)) continue;
        GRAPE_ASSIGN(const uint32_t row, segment.row(copy));
        reply->candidates += 1;
        GRAPE_TRY(offer(query, {key, row}, reply));
    }
    return selection.status();
}

Status score_piece(const GraphSegment& segment, const GraphQuery& query,
                   std::span<const GraphCandidate> piece, SearchScratch& scratch,
                   GraphReply* reply) {
    scratch.keys.resize(scratch.keys.size() + piece.size());
    const std::span<float> keys = std::span(scratch.keys).last(piece.size());
    GRAPE_TRY(query.exact_keys(piece, keys));
    for (size_t i = 0; i < piece.size(); ++i) {
        const float key = keys[i];
        if (key > query.top->bound()) continue;
        GRAPE_TRY(offer(query, {key, piece[i].row}, reply));
        if (segment.shares_vector(piece[i].node))
            GRAPE_TRY(offer_copies(segment, query, piece[i].node, key, reply));
    }
    return {};
}

// Candidates beyond `reach` of the worst result need no exact score.
template <typename Reach>
Status score_candidates(const GraphSegment& segment, const GraphQuery& query, const Reach& reach,
                        SearchScratch& scratch, GraphReply* reply) {
    scratch.candidates.clear();
    scratch.distances.clear();
    scratch.keys.clear();
    Selection selection(segment, query);
    scratch.beam.pool.each_answer([&](uint32_t distance, uint32_t node) {
        if (segment.shares_vector(node)) node = selection.first_of(node);
        if (node == kNoNode) return true;
        scratch.candidates.push_back({node, 0});
        scratch.distances.push_back(distance);
        return true;
    });
    GRAPE_TRY(selection.status());
    GRAPE_TRY(query.stop.check());
    const std::span<GraphCandidate> all(scratch.candidates);
    reply->candidates = static_cast<uint32_t>(all.size());
    for (size_t first = 0; first < all.size();) {
        const float bound = query.top->bound();
        const double distance_max = bound < std::numeric_limits<float>::max()
                                        ? reach(bound)
                                        : std::numeric_limits<double>::infinity();
        const size_t size_max = first == 0 ? std::max(query.k, 1u) : kScoredAtOnce;
        size_t end = first;
        for (; end < all.size() && end - first < size_max; ++end) {
            if (scratch.distances[end] > distance_max) break;
            GRAPE_ASSIGN(all[end].row, segment.row(all[end].node));
        }
        if (end == first) break;
        GRAPE_TRY(score_piece(segment, query, all.subspan(first, end - first), scratch, reply));
        reply->scored += static_cast<uint32_t>(end - first);
        first = end;
    }
    return {};
}

BeamQuery prepare_query(const GraphSegment& segment, const GraphQuery& query, BeamScratch& scratch,
                        CodeScale::QueryFacts* facts) {
    const GraphShape& shape = segment.shape();
    scratch.code.resize(shape.code_bytes());
    uint8_t* const code = scratch.code.data();
    *facts = segment.scale().encode_query(query.query, code, scratch.floats);
    return {code, shape.code_bytes(), vector::codes::code_distances(shape.measure())};
}

// Whether the first few candidates have nearly equal distances, compared with their size and with
// the distances of the others. Only floats are precise enough to tell.
bool is_crowded(const CandidatePool& pool) {
    constexpr size_t kGroupMin = 6;
    using vector::codes::float_of_distance;
    const float first = float_of_distance(pool.distance_at(0));
    const float spread = float_of_distance(pool.distance_at(kGroupMin - 1)) - first;
    return spread < std::min(first / 200, (float_of_distance(pool.bound()) - first) / 10);
}

GraphReply::Sight sight_of(const GraphSegment& segment, const CandidatePool& pool) {
    using enum GraphReply::Sight;
    // Fewer candidates are often this close together, even if the codes are fine.
    constexpr size_t kCandidatesMin = 40;
    if (pool.answers() < std::max(pool.capacity(), kCandidatesMin)) return clear;
    if (segment.shape().has_floats && is_crowded(pool)) return crowded;
    size_t rank = 0;
    double tenth = 0;
    pool.each_answer([&](uint32_t distance, uint32_t) {
        tenth = distance;
        return ++rank < RecallCurve::results;
    });
    if (pool.bound() >= tenth + segment.scale().blur(tenth) / 2) return clear;
    // Rounding adds 1/6 for each dimension; see CodeScale::reach().
    return tenth < segment.shape().code_dims() / 6.0 ? blind : blurred;
}

// Sketches estimate squared distances. With other measures, exact keys only give the order.
double hidden_share(const GraphSegment& segment, const GraphQuery& query,
                    const CodeScale::QueryFacts& facts, const SearchScratch& scratch) {
    const bool has_squares = segment.shape().measure() == vector::codes::CodeMeasure::squares;
    std::vector<packing::ScoredCandidate> scored(scratch.keys.size());
    for (size_t i = 0; i < scored.size(); ++i) {
        scored[i] = {segment.scale().reach(scratch.keys[i], facts) * (has_squares ? 1 : 1e-9),
                     static_cast<double>(scratch.distances[i])};
    }
    return scored.empty() ? 0 : packing::missed_share(scored, query.k, scored.back().estimate);
}

Status search_with(const GraphSegment& segment, const GraphQuery& query, SearchScratch& scratch,
                   GraphReply* reply) {
    CodeScale::QueryFacts facts;
    BeamQuery beam = prepare_query(segment, query, scratch.beam, &facts);
    beam.stop = query.stop;
    // With query.nodes, the pool needs room only for the errors of rounding.
    const uint64_t wanted = query.nodes ? query.k + query.k / 2 : query.k;
    const uint64_t usual = std::max(
        wanted, candidates_kept(segment, query.k, query.ef, query.codes, query.default_ef));
    const uint64_t more = usual * effort_for_code(segment, query, scratch.beam.code.data());
    const auto kept =
        static_cast<size_t>(std::max(usual, std::min<uint64_t>(more, segment.count())));
    scratch.beam.pool.reset(kept);
    scratch.beam.visited.reset(segment.linked_nodes());
    for (const uint32_t node : query.avoided) scratch.beam.visited.visit(node);
    GRAPE_TRY(find_candidates(segment, query, beam, scratch, reply));
    reply->full = scratch.beam.pool.answers() == kept || is_fast_search(segment, query);
    reply->sight = sight_of(segment, scratch.beam.pool);
    const bool has_estimates = is_packed(segment, query.codes);
    const auto reach = [&](float key) {
        const double distance = segment.scale().reach(key, facts);
        if (!has_estimates) return distance;
        // Sketches estimate squared distances, even if the codes measure differences.
        return segment.shape().measure() == vector::codes::CodeMeasure::squares
                   ? distance + scratch.reach
                   : std::numeric_limits<double>::infinity();
    };
    GRAPE_TRY(score_candidates(segment, query, reach, scratch, reply));
    // Without all exact scores, the last candidate was beyond the reach of the results.
    const bool may_hide = has_estimates && query.missed_max < 1 && reply->full &&
                          reply->scored == scratch.candidates.size();
    if (may_hide && reply->sight == GraphReply::Sight::clear &&
        hidden_share(segment, query, facts, scratch) > query.missed_max) {
        reply->sight = GraphReply::Sight::blurred;
    }
    return {};
}

}  // namespace

uint64_t candidates_kept(const GraphSegment& segment, uint64_t k, uint32_t ef,
                         const packing::CodeUse& use, uint32_t default_ef) {
    // By bits_of_two(). With these, searches found 94 to 99 % of the nearest neighbours in four
    // data sets, and fewer with half a bit. Searches for few neighbours keep more candidates
    // anyway.
    constexpr double kOversampling[] = {1, 10, 5, 4, 3, 0, 0, 0, 1.5};
    const double oversampling =
        use.oversampling != 0
            ? use.oversampling
            : kOversampling[is_packed(segment, use) ? bits_of_two(segment.packing()) : 0];
    const double wanted = std::ceil(static_cast<double>(k) * oversampling);
    const auto most = static_cast<double>(segment.count());
    // The default was tuned for ten results. More results need a margin, too.
    const uint64_t tuned = default_ef != 0 ? default_ef : segment.defaults().ef;
    const uint64_t chosen = ef != 0                     ? ef
                            : k <= RecallCurve::results ? tuned
                                                        : std::max(tuned, k + tuned / 2);
    return std::max({chosen, k, static_cast<uint64_t>(std::min(wanted, most))});
}

Result<GraphReply> graph_search(const GraphSegment& segment, const GraphQuery& query,
                                GraphScratchPool& pool) {
    std::unique_ptr<SearchScratch> scratch = pool.take();
    GraphReply reply;
    const Status searched = search_with(segment, query, *scratch, &reply);
    pool.put(std::move(scratch));
    if (!searched.ok()) return searched;
    return reply;
}

}  // namespace grape::index::graph
