#include "core/engine/read/pages.h"

#include "core/base/check.h"

namespace grape::engine::read {
namespace {

bool may_be_approximate(const request::QueryPoints& search) {
    if (search.params.exact || !search.prefetch.empty()) return false;
    if (const auto* nearest = std::get_if<request::Nearest>(&search.query)) {
        return !nearest->mmr && !std::holds_alternative<request::SparseData>(nearest->example);
    }
    if (const auto* recommend = std::get_if<request::Recommend>(&search.query)) {
        return recommend->strategy == request::Recommend::Strategy::average_vector ||
               (!recommend->positive.empty() &&
                !std::holds_alternative<request::SparseData>(recommend->positive.front()));
    }
    return std::holds_alternative<request::Discover>(search.query) ||
           std::holds_alternative<request::Question>(search.query) ||
           std::holds_alternative<request::RelevanceFeedback>(search.query);
}

// Returns the smallest limit of the prefetches with `expand`, or UINT64_MAX if there are none.
uint64_t expanding_limit(const std::vector<request::Prefetch>& prefetches) {
    uint64_t limit = UINT64_MAX;
    for (const request::Prefetch& each : prefetches) {
        if (each.expand) limit = std::min(limit, each.limit);
        limit = std::min(limit, expanding_limit(each.prefetch));
    }
    return limit;
}

void expand_prefetches(std::vector<request::Prefetch>& prefetches) {
    for (request::Prefetch& each : prefetches) {
        if (each.expand) each.limit = grown_limit(each.limit);
        expand_prefetches(each.prefetch);
    }
}

void deepen_round(request::QueryPoints& round) {
    if (!round.prefetch.empty()) {
        expand_prefetches(round.prefetch);
        round.limit = expanding_limit(round.prefetch);
        return;
    }
    // Pages of different sizes share the later rounds, so their lists differ as little as possible.
    constexpr uint64_t kSecondLimitMin = 64;
    const uint64_t wanted = grown_limit(round.limit, 2);
    round.limit = kSecondLimitMin;
    while (round.limit < wanted) round.limit = grown_limit(round.limit);
}

}  // namespace

bool needs_rounds(const request::QueryPoints& search) {
    return (search.offset != 0 && may_be_approximate(search)) ||
           search.offset + search.limit > expanding_limit(search.prefetch);
}

base::Result<Round> find_page(const request::QueryPoints& search, const RunRound& run) {
    GRAPE_DCHECK(needs_rounds(search));
    const uint64_t end = std::min(search.offset + search.limit, base::limits::result_count_max);
    const bool is_relative = has_relative_scores(search);
    request::QueryPoints round = search;
    round.offset = 0;
    if (!round.prefetch.empty()) round.limit = expanding_limit(round.prefetch);
    Round page;
    SeenIds listed;
    float last_score = 0;
    for (;; deepen_round(round)) {
        GRAPE_DCHECK(!needs_rounds(round));
        GRAPE_ASSIGN(Round found, run(round));
        page.lower_is_better = found.lower_is_better;
        for (RoundHit& hit : found.hits) {
            if (listed.size() == std::min(round.limit, end)) break;
            if (!listed.insert(hit.id).second) continue;
            if (is_relative && listed.size() > 1) hit.score = std::min(hit.score, last_score);
            last_score = hit.score;
            if (listed.size() > search.offset) page.hits.push_back(std::move(hit));
        }
        // A round that leaves places empty ends the list, because its last page was not full.
        if (listed.size() == end || listed.size() < round.limit) break;
    }
    if (!is_relative) std::ranges::sort(page.hits, BetterHit{page.lower_is_better});
    return page;
}

}  // namespace grape::engine::read
