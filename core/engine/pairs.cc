#include "core/engine/pairs.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/engine/read/stored_vector.h"
#include "core/request/strict_mode.h"

namespace grape::engine {
namespace {

using base::Result;
using base::Status;

constexpr uint64_t kDefaultLimit = 10;
// With only a threshold, a search asks for this many points, and for more while it gets as many.
constexpr uint64_t kFirstLimit = 16, kLimitGrowth = 8;
// These bound the memory of a page. One point can still have any number of pairs.
constexpr uint64_t kHitsAtOnce = 1U << 18, kElementsAtOnce = 1U << 22;
// The size of a multi-vector or a sparse vector is not known before it is read.
constexpr uint64_t kUnsizedAtOnce = 128;

template <typename Request>
Result<reply::ReplyTo<Request>> send(const OwnRead& read, Request request) {
    GRAPE_ASSIGN(reply::ReplyBody body, read(std::move(request)));
    return std::get<reply::ReplyTo<Request>>(std::move(body));
}

// The vectors of one name in one collection.
struct Side {
    uint32_t size = 0;  // 0: sparse
    bool is_multi = false;
    vector::Distance distance = vector::Distance::dot;
    request::StrictMode limits = {};

    // `field` is the member of the request that has the name.
    static Result<Side> find(const OwnRead& read, const std::string& collection,
                             const std::string& name, std::string_view field) {
        GRAPE_ASSIGN(const reply::CollectionInfo info,
                     send(read, request::GetCollection{collection}));
        const request::CollectionConfig& config = info.config;
        Side out;
        if (config.strict_mode_config) {
            GRAPE_ASSIGN(request::StrictMode mode,
                         request::read_strict_mode(*config.strict_mode_config));
            if (mode.enabled) out.limits = std::move(mode);
        }
        const auto dense = std::ranges::find(config.vectors, name, &request::VectorParams::name);
        if (dense != config.vectors.end())
            return Side{dense->size, dense->multi, dense->distance, std::move(out.limits)};
        if (std::ranges::count(config.sparse_vectors, name, &request::SparseVectorParams::name) !=
            0)
            return out;
        return Status::make_invalid(field, ": collection '", collection, "' has no vector named '",
                                    name, "'")
            .because(base::Reason::no_vector, name);
    }

    std::string describe() const {
        if (size == 0) return "sparse vectors";
        return base::cat(is_multi ? "multi-vectors" : "vectors", " with ", size, " dimensions");
    }
};

// Searches with the points of one page.
class PairSearch {
  public:
    PairSearch(const request::FindPairs& request, const Side& other, const OwnRead& read)
        : request_(request),
          other_(other),
          read_(read),
          limit_(request.threshold ? request.limit : request.limit.value_or(kDefaultLimit)),
          is_own_(request.other.value_or(request.collection) == request.collection) {
        search_.collection = request.other.value_or(request.collection);
        search_.using_vector = request.other_using.value_or(request.using_vector);
        search_.filter = request.other ? request.other_filter : request.filter;
        search_.params = request.params;
        if (!request.threshold) return;
        // A search leaves out the threshold itself, and compares rounded squares of distances.
        const float margin = std::max(std::abs(*request.threshold) * 1e-5F, 1e-15F);
        search_.score_threshold = *request.threshold + (is_similarity() ? -margin : margin);
    }

    // A point usually finds itself, but need not be its own nearest.
    uint64_t first_limit() const {
        return limit_ ? *limit_ + (is_own_ ? 1 : 0)
                      : std::clamp<uint64_t>(other_.limits.max_query_limit, 1, kFirstLimit);
    }

    Result<reply::PairsReply> run(reply::ScrollReply page);

  private:
    struct Point {
        payload::PointId id;
        request::Example example;
        std::vector<reply::ScoredPoint> hits = {};
    };

    bool is_similarity() const { return vector::higher_is_better(other_.distance); }
    Status search(std::span<const size_t> places, uint64_t limit);
    void add_pairs(const Point& point, reply::PairsReply& out) const;

    const request::FindPairs& request_;
    const Side& other_;
    const OwnRead& read_;
    const std::optional<uint64_t> limit_;  // missing: all pairs within the threshold
    const bool is_own_;                    // both sides are in the same collection
    request::QueryPoints search_;          // without its query and its limit
    std::vector<Point> points_;
};

Status PairSearch::search(std::span<const size_t> places, uint64_t limit) {
    const uint64_t at_once = std::max<uint64_t>(other_.limits.search_max_batchsize, 1);
    while (!places.empty()) {
        const auto part =
            places.first(static_cast<size_t>(std::min<uint64_t>(at_once, places.size())));
        places = places.subspan(part.size());
        request::QueryBatch batch{search_.collection, {part.size(), search_}, request_.threads};
        for (size_t i = 0; i < part.size(); ++i) {
            batch.searches[i].query = request::Nearest{points_[part[i]].example};
            batch.searches[i].limit = limit;
        }
        GRAPE_ASSIGN(reply::QueryBatchReply found, send(read_, std::move(batch)));
        GRAPE_DCHECK(found.results.size() == part.size());
        for (size_t i = 0; i < part.size(); ++i)
            points_[part[i]].hits = std::move(found.results[i].points);
    }
    return {};
}

void PairSearch::add_pairs(const Point& point, reply::PairsReply& out) const {
    // The score of two multi-vectors depends on their order, so both orders are pairs.
    const bool is_found_twice = !limit_ && !request_.other && !other_.is_multi;
    uint64_t left = limit_.value_or(UINT64_MAX);
    for (const reply::ScoredPoint& hit : point.hits) {
        const float threshold = request_.threshold.value_or(hit.score);
        if (left == 0 || (is_similarity() ? hit.score < threshold : hit.score > threshold)) break;
        if (is_own_ && hit.point.id == point.id) continue;
        if (is_found_twice && hit.point.id < point.id) continue;
        out.a.push_back(point.id);
        out.b.push_back(hit.point.id);
        out.scores.push_back(hit.score);
        --left;
    }
}

Result<reply::PairsReply> PairSearch::run(reply::ScrollReply page) {
    reply::PairsReply out;
    out.next_page_offset = page.next_page_offset;
    const auto as_example = [](auto input) { return request::Example(std::move(input)); };
    for (reply::ReplyPoint& each : page.points) {
        if (!each.vectors || each.vectors->empty()) continue;
        points_.push_back(
            {each.id, std::visit(as_example, read::input_of(std::move(each.vectors->front())))});
    }
    std::vector<size_t> open(points_.size());  // the points that may have further pairs
    std::iota(open.begin(), open.end(), 0);
    for (uint64_t limit = first_limit(); !open.empty();) {
        // The page ends before the first point whose results would not fit.
        const auto fitting = static_cast<size_t>(std::max<uint64_t>(kHitsAtOnce / limit, 1));
        if (open.size() > fitting) {
            out.next_page_offset = points_[open[fitting]].id;
            points_.erase(points_.begin() + static_cast<ptrdiff_t>(open[fitting]), points_.end());
            open.resize(fitting);
        }
        GRAPE_TRY(search(open, limit));
        if (limit_) break;
        std::erase_if(open, [&](size_t i) { return points_[i].hits.size() < limit; });
        const uint64_t allowed = other_.limits.max_query_limit;
        if (!open.empty() && limit >= allowed) {
            return Status::make_limit("threshold: point ", points_[open[0]].id.to_string(),
                                      " has too many pairs for strict mode (max_query_limit is ",
                                      allowed, "); pass a limit");
        }
        limit = std::min(limit * kLimitGrowth, allowed);
    }
    for (const Point& each : points_) add_pairs(each, out);
    return out;
}

}  // namespace

Result<reply::PairsReply> find_pairs(const request::FindPairs& request, const OwnRead& read) {
    GRAPE_ASSIGN(const Side own,
                 Side::find(read, request.collection, request.using_vector, "using"));
    GRAPE_ASSIGN(const Side other,
                 request.other
                     ? Side::find(read, *request.other,
                                  request.other_using.value_or(request.using_vector), "other_using")
                     : own);
    if (own.size != other.size || own.is_multi != other.is_multi) {
        return Status::make_invalid("other: has ", other.describe(), ", but '", request.collection,
                                    "' has ", own.describe());
    }
    PairSearch search(request, other, read);
    const uint64_t fitting =
        own.size == 0 || own.is_multi ? kUnsizedAtOnce : kElementsAtOnce / own.size;
    request::ScrollPoints scroll;
    scroll.collection = request.collection;
    scroll.offset = request.offset;
    scroll.limit =
        std::max<uint64_t>(std::min({request.page_size, fitting, own.limits.max_query_limit,
                                     kHitsAtOnce / search.first_limit()}),
                           1);
    scroll.with_payload = {};
    scroll.with_vectors = {request::WithVectors::Kind::some, {request.using_vector}};
    scroll.filter = request.filter;
    GRAPE_ASSIGN(reply::ScrollReply page, send(read, std::move(scroll)));
    return search.run(std::move(page));
}

}  // namespace grape::engine
