#include "net/cluster/gateway/searches.h"

#include <algorithm>
#include <random>

#include "core/engine/read/pages.h"
#include "core/engine/read/question_searches.h"
#include "core/engine/read/stored_vector.h"
#include "core/query/fusion.h"
#include "core/request/for_each_example.h"
#include "net/cluster/gateway/examples.h"
#include "net/cluster/gateway/reads.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using reply::ScoredPoint;
using request::QueryPoints;

namespace {

void cut(std::vector<ScoredPoint>& points, uint64_t offset, uint64_t limit) {
    points.resize(std::min<uint64_t>(points.size(), offset + limit));
    points.erase(points.begin(), points.begin() + static_cast<ptrdiff_t>(
                                                      std::min<uint64_t>(offset, points.size())));
}

// Gives the points the payloads and vectors that the request asks for. Removes deleted points.
Status fill_in(const Sharded& shards, const QueryPoints& request,
               std::vector<ScoredPoint>& points) {
    request::GetPoints get = {"", {}, request.with_payload, request.with_vectors};
    for (const ScoredPoint& each : points) get.ids.push_back(each.point.id);
    GRAPE_ASSIGN(reply::PointsReply found,
                 read(shards.in_ranges_of(request.filter), std::move(get)));
    std::vector<ScoredPoint> filled;
    for (const ScoredPoint& each : points) {
        if (filled.size() == found.points.size()) break;
        reply::ReplyPoint& next = found.points[filled.size()];
        if (next.id == each.point.id) filled.push_back({std::move(next), each.score});
    }
    points = std::move(filled);
    return {};
}

// Returns whether the scores of a query are those of its vector's distance.
bool has_plain_scores(const request::Query& query) {
    const auto* recommend = std::get_if<request::Recommend>(&query);
    return std::holds_alternative<request::Nearest>(query) ||
           (recommend != nullptr &&
            recommend->strategy == request::Recommend::Strategy::average_vector);
}

// Returns whether the scores may depend on how rare words are.
bool uses_words(const request::Query& query) {
    bool out = std::holds_alternative<request::TextRanking>(query);
    const auto note = [&out](const request::Example& each) {
        out |= std::holds_alternative<request::SparseData>(each);
    };
    std::visit(request::ExampleVisitor<decltype(note)>{note}, query);
    return out;
}

// If they do, the shards first count the words.
Result<Sharded::Replies> ask_shards(const Sharded& shards, const QueryPoints& request,
                                    request::SearchPart part) {
    part.counts_words = uses_words(request.query);
    const Sharded::Parts parts = shards.to_all(request);
    if (!part.counts_words && part.prefetched.empty()) return shards.read<reply::QueryReply>(parts);
    GRAPE_ASSIGN(Sharded::Replies replies, shards.read<reply::QueryReply>(parts, &part));
    for (const host::ShardReply& each : replies) {
        if (!each.words) continue;
        index::text::WordCounts& sum = part.words ? *part.words : part.words.emplace();
        sum.documents += each.words->documents;
        sum.length += each.words->length;
        sum.by_term.resize(std::max(sum.by_term.size(), each.words->by_term.size()));
        std::ranges::transform(each.words->by_term, sum.by_term, sum.by_term.begin(), std::plus());
    }
    part.counts_words = false;
    return part.words ? shards.read<reply::QueryReply>(parts, &part) : std::move(replies);
}

// Runs the whole search in each shard.
Result<Found> merge_shards(const Sharded& shards, QueryPoints request,
                           const request::SearchPart& part) {
    const uint64_t offset = std::exchange(request.offset, 0), limit = request.limit;
    request.limit += offset;
    GRAPE_ASSIGN(Sharded::Replies replies, ask_shards(shards, request, part));
    Found out;
    out.lower_is_better =
        has_plain_scores(request.query) &&
        std::ranges::count(replies[0].distance_vectors, request.using_vector) != 0;
    for (host::ShardReply& each : replies)
        std::ranges::move(body_of<reply::QueryReply>(each).points, std::back_inserter(out.points));
    const auto* order = std::get_if<request::OrderBy>(&request.query);
    const bool has_scores = order == nullptr && request.query.index() != 0;
    std::ranges::sort(out.points, [&](const ScoredPoint& a, const ScoredPoint& b) {
        if (!has_scores || a.score == b.score) return is_ordered_before(a.point, b.point, order);
        return out.lower_is_better ? a.score < b.score : a.score > b.score;
    });
    if (std::holds_alternative<request::RandomSample>(request.query))
        std::ranges::shuffle(out.points, std::mt19937_64(base::Clock::system().monotonic_us()));
    if (shards.regions() != nullptr && order == nullptr) {  // a point that moves has two copies
        engine::read::SeenIds seen;
        std::erase_if(out.points, [&seen](const ScoredPoint& hit) {
            return !seen.insert(hit.point.id).second;
        });
    }
    cut(out.points, offset, limit);
    return out;
}

// Returns whether a few small payloads from each shard cost less than more messages.
bool fits_one_round(const Sharded& shards, const QueryPoints& request, uint32_t found_bytes) {
    constexpr uint64_t kPointsMax = 20, kBytesMax = 8192, kShardsPerPointMax = 2;
    if (request.with_vectors.kind != request::WithVectors::Kind::none || found_bytes == 0 ||
        found_bytes > kBytesMax || request.limit + request.offset > kPointsMax ||
        shards.count() > kShardsPerPointMax * request.limit)
        return false;
    const NodeId self = shards.context().host.view()->self;
    for (size_t number = 0; number < shards.count(); ++number) {
        if (replica_on(shards.shard(number).settled, self) == 0) return true;
    }
    return false;
}

// Reads payloads and vectors only for the final points. If one of them changes in between, it may
// no longer match, so the shards then send all at once.
Result<Found> merge_in_two_rounds(const Sharded& shards, QueryPoints request,
                                  const request::SearchPart& part) {
    request::GetPoints get = {"", {}, request.with_payload, request.with_vectors};
    QueryPoints bare = request;
    bare.with_payload = {};
    bare.with_vectors = {};
    GRAPE_ASSIGN(Found found, merge_shards(shards, std::move(bare), part));
    for (const ScoredPoint& each : found.points) get.ids.push_back(each.point.id);
    GRAPE_ASSIGN(reply::PointsReply whole, read(shards, std::move(get)));
    const auto is_same = [](const ScoredPoint& hit, const reply::ReplyPoint& point) {
        return hit.point.id == point.id && hit.point.version == point.version;
    };
    if (!std::ranges::equal(found.points, whole.points, is_same))
        return merge_shards(shards, std::move(request), part);
    for (size_t i = 0; i < whole.points.size(); ++i) {
        found.points[i].point.payload = std::move(whole.points[i].payload);
        found.points[i].point.vectors = std::move(whole.points[i].vectors);
    }
    return found;
}

Result<Found> scatter_to(const Sharded& shards, QueryPoints request,
                         const request::SearchPart& part) {
    if (shards.count() == 1 || (request.with_payload.kind == request::WithPayload::Kind::none &&
                                request.with_vectors.kind == request::WithVectors::Kind::none))
        return merge_shards(shards, std::move(request), part);
    std::atomic<uint32_t>& recent =
        shards.context().host.found_bytes(shards.collection().shards[0]);
    const auto merge = fits_one_round(shards, request, recent) ? merge_shards : merge_in_two_rounds;
    GRAPE_ASSIGN(Found found, merge(shards, std::move(request), part));
    uint64_t bytes = 1;
    for (const ScoredPoint& each : found.points)
        bytes += each.point.payload ? each.point.payload->size() : 0;
    // A large result counts for a while, in case large and small ones take turns.
    recent = static_cast<uint32_t>(std::clamp<uint64_t>(bytes, recent - recent / 8, UINT32_MAX));
    return found;
}

// Asks only the regions that matter. All of them count for word statistics, and the nearest ones
// may have too few points.
Result<Found> scatter(const Sharded& shards, QueryPoints request,
                      const request::SearchPart& part = {}) {
    if (shards.regions() == nullptr || uses_words(request.query))
        return scatter_to(shards, std::move(request), part);
    const Sharded all = shards.in_ranges_of(request.filter), some = all.near(request);
    if (some.count() != all.count()) {
        GRAPE_ASSIGN(Found found, scatter_to(some, request, part));
        if (found.points.size() == request.limit || request.score_threshold) return found;
    }
    return scatter_to(all, std::move(request), part);
}

// The results of the prefetches. A row is a position in `ids`, which are sorted.
struct Inputs final : index::RowOrder {
    std::vector<payload::PointId> ids;
    std::vector<query::Ranking> rankings;

    bool before(uint32_t a, uint32_t b) const override { return a < b; }

    query::Ranking ranking_of(const Found& found) const {
        query::Ranking out{{}, found.lower_is_better};
        for (const ScoredPoint& hit : found.points) {
            const auto place = std::ranges::lower_bound(ids, hit.point.id);
            GRAPE_DCHECK(place != ids.end() && *place == hit.point.id);
            out.hits.push_back({static_cast<uint32_t>(place - ids.begin()), hit.score});
        }
        return out;
    }
};

Result<Inputs> run_prefetches(const Sharded& shards, const QueryPoints& request) {
    Inputs out;
    std::vector<Found> all;
    for (const request::Prefetch& each : request.prefetch) {
        GRAPE_ASSIGN(all.emplace_back(), search(shards, {request.collection,
                                                         each.query,
                                                         each.using_vector,
                                                         each.limit,
                                                         0,
                                                         each.score_threshold,
                                                         each.params,
                                                         both(request.filter, each.filter),
                                                         {},
                                                         {},
                                                         each.prefetch,
                                                         {},
                                                         {}}));
        for (const ScoredPoint& hit : all.back().points) out.ids.push_back(hit.point.id);
    }
    std::ranges::sort(out.ids);
    out.ids.erase(std::unique(out.ids.begin(), out.ids.end()), out.ids.end());
    for (const Found& found : all) out.rankings.push_back(out.ranking_of(found));
    return out;
}

// Returns the page of the request from the combined ranking of the inputs.
Result<Found> page_of(const Sharded& shards, const QueryPoints& request, const Inputs& inputs,
                      const std::vector<query::Hit>& hits) {
    Found out;
    for (const query::Hit& hit : hits) {
        if (request.score_threshold && hit.score < *request.score_threshold) break;
        out.points.emplace_back().point.id = inputs.ids[hit.row];
        out.points.back().score = hit.score;
    }
    cut(out.points, request.offset, request.limit);
    GRAPE_TRY(fill_in(shards, request, out.points));
    return out;
}

Result<Found> fuse(const Sharded& shards, const QueryPoints& request,
                   const request::Fusion& fusion) {
    GRAPE_ASSIGN(const Inputs inputs, run_prefetches(shards, request));
    return page_of(shards, request, inputs,
                   fusion.kind == request::Fusion::Kind::rrf
                       ? query::fuse_ranks(inputs.rankings, fusion.k, fusion.weights, inputs)
                       : query::fuse_scores(inputs.rankings, inputs, fusion.weights));
}

Result<Found> answer(const Sharded& shards, QueryPoints request) {
    const auto& question = std::get<request::Question>(request.query);
    request.prefetch =
        engine::read::searches_for(question, request, request.offset + request.limit);
    GRAPE_ASSIGN(const Inputs inputs, run_prefetches(shards, request));
    query::Ranking rescored;
    std::vector<payload::PointId> ids;
    for (const query::Hit& hit : inputs.rankings[1].hits) ids.push_back(inputs.ids[hit.row]);
    if (!ids.empty()) {
        QueryPoints among;
        among.collection = request.collection;
        among.query = request.prefetch[0].query;
        among.using_vector = request.using_vector;
        among.limit = ids.size();
        among.params = request.params;
        among.params.exact = true;
        among.filter = filter_of_ids(std::move(ids), false);
        GRAPE_ASSIGN(const Found found, scatter(shards, std::move(among)));
        rescored = inputs.ranking_of(found);
    }
    return page_of(shards, request, inputs,
                   query::rank_answers({inputs.rankings[0], inputs.rankings[1], rescored},
                                       question.weight, inputs));
}

// A formula needs the payloads, so the shards compute it. They get the scores of its prefetches.
Result<Found> apply_formula(const Sharded& shards, QueryPoints request) {
    GRAPE_ASSIGN(const Inputs inputs, run_prefetches(shards, request));
    request::SearchPart part;
    for (const query::Ranking& ranking : inputs.rankings) {
        auto& hits = part.prefetched.emplace_back();
        for (const query::Hit& hit : ranking.hits)
            hits.emplace_back(inputs.ids[hit.row], hit.score);
    }
    request.prefetch.assign(1, {});
    request.prefetch[0].limit = std::max<uint64_t>(inputs.ids.size(), 1);
    request.filter = filter_of_ids(inputs.ids, false);
    return scatter(shards, std::move(request), part);
}

// Copies one vector of the results of a search to a collection in memory, for the stages that
// compare points with each other.
Result<Scratch> gather(const Sharded& shards, QueryPoints request) {
    request.with_payload = {};
    request.with_vectors = {request::WithVectors::Kind::some, {request.using_vector}};
    GRAPE_ASSIGN(Found found, search(shards, request));
    GRAPE_ASSIGN(Sharded::Replies infos,
                 shards.read<reply::CollectionInfo>({{0, request::GetCollection{shards.name()}}}));
    const request::CollectionConfig& config = body_of<reply::CollectionInfo>(infos[0]).config;
    request::CreateCollection create = {shards.name(), {}};
    create.config.vectors = config.vectors;
    create.config.sparse_vectors = config.sparse_vectors;
    request::UpsertPoints upsert = {shards.name(), {}};
    for (ScoredPoint& each : found.points) {
        if (!each.point.vectors || each.point.vectors->empty()) continue;
        const request::VectorInput input =
            engine::read::input_of(std::move(each.point.vectors->front()));
        upsert.points.push_back({each.point.id,
                                 {{request.using_vector, input}},
                                 std::string(payload::empty_payload())});
    }
    GRAPE_ASSIGN(Scratch scratch, open_scratch());
    GRAPE_TRY(host::run_internal(*scratch, std::move(create)).status());
    GRAPE_TRY(host::run_internal(*scratch, std::move(upsert)).status());
    return scratch;
}

Result<Found> diversify(const Sharded& shards, const QueryPoints& request,
                        const request::Nearest& nearest) {
    QueryPoints candidates = request;
    candidates.query = request::Nearest{nearest.example};
    candidates.limit = nearest.mmr->candidates_limit.value_or(request.limit);
    candidates.offset = 0;
    GRAPE_ASSIGN(const Scratch scratch, gather(shards, std::move(candidates)));
    QueryPoints among;
    among.collection = request.collection;
    among.query = request.query;
    among.using_vector = request.using_vector;
    among.limit = request.limit;
    among.offset = request.offset;
    GRAPE_ASSIGN(auto chosen, host::run_internal(*scratch, std::move(among)));
    GRAPE_ASSIGN(const auto info,
                 host::run_internal(*scratch, request::GetCollection{shards.name()}));
    const auto params =
        std::ranges::find(info.config.vectors, request.using_vector, &request::VectorParams::name);
    Found out = {std::move(chosen.points), params != info.config.vectors.end() &&
                                               !vector::higher_is_better(params->distance)};
    GRAPE_TRY(fill_in(shards, request, out.points));
    return out;
}

// The rounds cover all shards, and only the points of the page get payloads and vectors.
Result<Found> search_in_rounds(const Sharded& shards, const QueryPoints& request) {
    const auto run = [&shards](QueryPoints round) -> Result<engine::read::Round> {
        round.with_payload = {};
        round.with_vectors = {};
        GRAPE_ASSIGN(const Found found, search_once(shards, std::move(round)));
        return found.as_round();
    };
    GRAPE_ASSIGN(const engine::read::Round page, engine::read::find_page(request, run));
    Found out{{}, page.lower_is_better};
    for (const auto& hit : page.hits) out.points.push_back({{hit.id, 0, {}, {}}, hit.score});
    GRAPE_TRY(fill_in(shards, request, out.points));
    return out;
}

}  // namespace

engine::read::Round Found::as_round() const {
    engine::read::Round out{{}, lower_is_better};
    for (const ScoredPoint& each : points)
        out.hits.push_back({each.point.id, each.score, static_cast<uint32_t>(out.hits.size())});
    return out;
}

Status add_matches(const Sharded& shards, const QueryPoints& request,
                   const engine::HitLists& lists) {
    GRAPE_ASSIGN(Sharded::Replies infos,
                 shards.read<reply::CollectionInfo>({{0, request::GetCollection{shards.name()}}}));
    GRAPE_ASSIGN(const engine::read::TextIndexes indexes,
                 engine::read::text_indexes_of(body_of<reply::CollectionInfo>(infos[0])));
    const Context& context = shards.context();
    index::StopSource stop({.cancelled = context.consistency.client.cancelled,
                            .timeout_s = context.request.server_timeout_s},
                           base::Clock::system());
    return engine::WordMatches(index::StopToken(stop)).add(request, indexes, lists);
}

Result<Found> search(const Sharded& shards, QueryPoints request) {
    if (!request.matches_key.empty()) {
        QueryPoints plain = request;
        plain.matches_key.clear();
        GRAPE_ASSIGN(Found found, search(shards, std::move(plain)));
        GRAPE_TRY(add_matches(shards, request, {found.points}));
        return found;
    }
    if (engine::read::needs_rounds(request)) return search_in_rounds(shards, request);
    return search_once(shards, std::move(request));
}

Result<Found> search_once(const Sharded& shards, QueryPoints request) {
    // The stages below run as searches of their own, which must not start rounds again.
    engine::read::fix_limits(request.prefetch);
    const auto* nearest = std::get_if<request::Nearest>(&request.query);
    if (nearest != nullptr && nearest->mmr) return diversify(shards, request, *nearest);
    if (std::holds_alternative<request::Question>(request.query))
        return answer(shards, std::move(request));
    // Without a query, the shards report the error.
    if (request.prefetch.empty() || request.query.index() == 0)
        return scatter(shards, std::move(request));
    if (std::holds_alternative<request::FormulaQuery>(request.query))
        return apply_formula(shards, std::move(request));
    if (const auto* fusion = std::get_if<request::Fusion>(&request.query))
        return fuse(shards, request, *fusion);
    GRAPE_ASSIGN(Inputs inputs, run_prefetches(shards, request));
    request.prefetch.clear();
    request.params.exact = true;  // as in one database, all candidates get their scores
    request.filter = filter_of_ids(std::move(inputs.ids), false);
    return scatter(shards, std::move(request));
}

Result<reply::MatrixReply> search_matrix(const Sharded& shards, request::SearchMatrix request) {
    auto has_vector = std::make_shared<query::Filter>();
    has_vector->must.emplace_back(query::HasVector{request.using_vector});
    request.collection = shards.name();
    QueryPoints sample;
    sample.collection = request.collection;
    sample.query = request::RandomSample();
    sample.using_vector = request.using_vector;
    sample.limit = request.sample;
    sample.filter = both(std::exchange(request.filter, nullptr), has_vector);
    GRAPE_ASSIGN(const Scratch scratch, gather(shards, std::move(sample)));
    return host::run_internal(*scratch, std::move(request));
}

}  // namespace grape::net::cluster::gateway
