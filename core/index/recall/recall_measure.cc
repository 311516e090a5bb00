#include "core/index/recall/recall_measure.h"

#include <algorithm>

#include "core/index/flat_search.h"
#include "core/index/graph/graph_search.h"
#include "core/index/recall_meter.h"

namespace grape::index::recall {
namespace {

using graph::RecallCurve;

constexpr uint32_t kEfs[] = {10,  14,  20,  30,   44,   64,   100,  144,  216,
                             324, 486, 730, 1100, 1640, 2460, 3700, 5500, 8300};
// Up to this `ef`, a search is fast even if a scan of a small collection would be faster.
constexpr uint32_t kCheapEfMax = 216;
constexpr uint32_t kStepsBeyondTarget = 2;
// Links pay up to this share of the cost of a scan (docs/design/0007).
constexpr double kScanShareMax = 0.6;
constexpr uint32_t kJudgedNodesMin = 16'384;  // with fewer, any search is fast

class Meter {
  public:
    Meter(graph::GraphSegment& graph, const DistinctVectors& vectors, const ExactSample& sample,
          const std::function<bool()>& stop)
        : graph_(graph), vectors_(vectors), sample_(sample), stop_(stop) {
        index_of_row_.resize(size_t{*std::ranges::max_element(vectors.rows)} + 1);
        for (uint32_t i = 0; i < vectors.size(); ++i) index_of_row_[vectors.rows[i]] = i;
    }

    base::Result<RecallCurve> measure(bool needs_full_codes, float target);

  private:
    struct Totals {
        RecallMeter meter;
        double cost = 0, visits = 0;
    };
    base::Result<Totals> search_all(std::span<const ExactQuery> queries, uint32_t ef);
    base::Status search(const ExactQuery& exact, uint32_t ef, Totals& totals);
    double cost_of(const graph::GraphReply& reply) const;

    graph::GraphSegment& graph_;
    const DistinctVectors& vectors_;
    const ExactSample& sample_;
    const std::function<bool()>& stop_;
    std::vector<uint32_t> index_of_row_;
    graph::GraphScratchPool scratch_{1};
};

// Costs are the bytes that a scan reads in the same time.
double Meter::cost_of(const graph::GraphReply& reply) const {
    constexpr double kPerByte = 1.5, kPerCode = 200, kPerBlock = 1500, kPerScore = 600;
    const graph::BlockShape& block = graph_.block_shape();
    const auto visits = static_cast<double>(reply.visits);
    const auto sketch = static_cast<double>(graph_.sketches().stride());
    double visit = kPerCode + kPerByte * (static_cast<double>(block.code_bytes) + sketch);
    double estimates = 0;
    if (graph_.is_fast()) {
        visit = kPerBlock + kPerByte * static_cast<double>(block.stride());
        estimates = std::min<double>(16 * visits, graph_.linked_nodes());
    } else if (graph_.recall().needs_full_codes) {
        visit = kPerBlock + 2 * kPerByte * static_cast<double>(graph_.shape().code_bytes());
    }
    return visits * visit + estimates * kPerByte * sketch +
           reply.scored * (kPerScore + static_cast<double>(vectors_.shape.row_bytes()));
}

base::Status Meter::search(const ExactQuery& exact, uint32_t ef, Totals& totals) {
    const graph::GraphShape& shape = vectors_.shape;
    std::vector<uint32_t> avoided;
    for (const uint32_t index : exact.left_out) {
        GRAPE_ASSIGN(const uint32_t node, graph_.find(vectors_.rows[index]));
        if (!GRAPE_NEVER(node >= graph_.linked_nodes())) avoided.push_back(node);
    }
    const vector::ScoreBlock kernel = vector::score_block(shape.datatype, shape.distance);
    std::vector<uint8_t> stored(shape.row_bytes());
    const RowsAscending order;
    TopK top(ExactQuery::results, order);
    graph::GraphQuery query;
    query.query = exact.vector.data();
    query.k = ExactQuery::results;
    query.ef = ef;
    query.avoided = avoided;
    query.top = &top;
    query.exact_keys = [&](std::span<const graph::GraphCandidate> candidates,
                           std::span<float> keys) -> base::Status {
        for (size_t i = 0; i < candidates.size(); ++i) {
            GRAPE_TRY(vectors_.read(index_of_row_[candidates[i].row], 1, stored.data()));
            kernel(query.query, stored.data(), 0, 1, shape.dim, &keys[i]);
            keys[i] = key_of_score(keys[i], shape.distance);
        }
        return {};
    };
    GRAPE_ASSIGN(const graph::GraphReply reply, graph_search(graph_, query, scratch_));
    totals.meter.add(top.unordered(), exact.wanted, exact.last_key);
    totals.cost += cost_of(reply);
    totals.visits += static_cast<double>(reply.visits);
    return {};
}

base::Result<Meter::Totals> Meter::search_all(std::span<const ExactQuery> queries, uint32_t ef) {
    Totals out;
    for (const ExactQuery& query : queries) {
        if (stop_()) return base::Status::make_cancelled("graph build: stopped");
        GRAPE_TRY(search(query, ef, out));
    }
    return out;
}

base::Result<RecallCurve> Meter::measure(bool needs_full_codes, float target) {
    constexpr double kScanPerRow = 40;
    const double scan =
        graph_.count() * (kScanPerRow + static_cast<double>(vectors_.shape.row_bytes()));
    const auto queries = static_cast<double>(sample_.typical.size());
    const uint32_t ef_min = graph_.defaults().ef;
    RecallCurve out;
    out.needs_full_codes = needs_full_codes;
    graph_.set_recall(out);
    uint32_t reached = 0;
    std::vector<Totals> totals;  // by step
    for (const uint32_t ef : kEfs) {
        if (ef > ef_min && ef > graph_.count() / 4) break;  // searches scan then
        GRAPE_ASSIGN(const Totals typical, search_all(sample_.typical, ef));
        if (ef > kCheapEfMax && typical.cost > queries * scan) break;
        GRAPE_ASSIGN(const Totals remote, search_all(sample_.remote, ef));
        const RecallCurve::Step step{ef, static_cast<float>(typical.meter.recall()),
                                     static_cast<float>(remote.meter.recall())};
        out.steps.push_back(step);
        totals.push_back(typical);
        if (ef < ef_min || !step.reaches(std::max(target, RecallCurve::default_target))) continue;
        if (step.reaches(1) || reached++ == kStepsBeyondTarget) break;
    }
    // Links are judged at the default recall, or at the collection's if that is lower.
    const RecallCurve::Step* const usual =
        out.step_for(target < RecallCurve::default_target ? target : 0, ef_min);
    const auto totals_of = [&](const RecallCurve::Step* step) {
        return totals[static_cast<size_t>(step - out.steps.data())];
    };
    out.links_pay = graph_.count() < kJudgedNodesMin ||
                    (usual != nullptr && totals_of(usual).cost <= kScanShareMax * queries * scan);
    if (const RecallCurve::Step* const step = out.step_for(0, ef_min)) {
        const auto kept =
            static_cast<double>(graph::candidates_kept(graph_, RecallCurve::results, step->ef, {}));
        out.visits =
            static_cast<uint16_t>(std::min(100 * totals_of(step).visits / queries / kept, 65535.0));
    }
    return out;
}

}  // namespace

base::Status measure_recall(graph::GraphSegment& graph, const DistinctVectors& vectors,
                            const ExactSample& sample, float target,
                            const std::function<bool()>& stop) {
    Meter meter(graph, vectors, sample, stop);
    GRAPE_ASSIGN(RecallCurve best, meter.measure(false, target));
    // A packing is meant to save memory, so searches keep it as long as it works.
    if (graph.is_packed() && best.step_for(0, graph.defaults().ef) == nullptr) {
        GRAPE_ASSIGN(RecallCurve full, meter.measure(true, target));
        if (full.step_for(0, graph.defaults().ef) != nullptr) best = std::move(full);
    }
    graph.set_recall(std::move(best));
    return {};
}

}  // namespace grape::index::recall
