#include "core/query/posting_ranking.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace grape::query {

using base::Result;
using base::Status;
using index::field::RowBitset;
using index::field::TokenPostings;
using index::field::TokenWeight;

namespace {

// Allows for rounding errors when a sum of floats is compared with the sum of their maxima.
constexpr double kSlack = 1e-6;

// Computes weight * share for each posting of a block.
void score_block(std::span<const uint32_t> weights, const Bm25& formula, float weight, float* out) {
    uint32_t all = 0;
    for (const uint32_t bits : weights) all |= bits;
    if ((all & TokenWeight::kRoundedBits) != 0) {
        for (size_t i = 0; i < weights.size(); ++i) out[i] = weight * formula.share(weights[i]);
        return;
    }
    // Compilers vectorise this loop. The signed type converts faster.
    for (size_t i = 0; i < weights.size(); ++i) {
        const auto frequency = static_cast<float>(static_cast<int32_t>(weights[i] & UINT16_MAX));
        const auto length = static_cast<float>(static_cast<int32_t>(weights[i] >> 16));
        out[i] = weight * formula.share(frequency, length);
    }
}

}  // namespace

TextHits::TextHits(const ShardSource& shard, uint64_t limit, const std::vector<uint32_t>* rows,
                   RowFilter* filter)
    : shard_(shard),
      top_(static_cast<size_t>(std::min<uint64_t>(limit, shard.live())), shard),
      filter_(filter) {
    if (rows == nullptr) return;
    rows_.emplace(shard.high());
    rows_->set(*rows);
}

uint64_t TextHits::count_max() const {
    const uint64_t filtered = filter_ == nullptr ? shard_.live() : filter_->count_max();
    return rows_ ? std::min<uint64_t>(filtered, rows_->count()) : filtered;
}

RowBitset TextHits::possible() const {
    RowBitset out = filter_ == nullptr ? shard_.live_rows() : filter_->possible();
    if (rows_) out.and_with(*rows_);
    return out;
}

std::vector<Hit> TextHits::take() {
    std::vector<Hit> out;
    for (const index::Candidate& each : top_.take()) out.push_back({each.row, -each.key});
    return out;
}

Status TextHits::offer(uint32_t row, float score) {
    if (score < threshold() || !may_match(row)) return {};
    if (filter_ != nullptr) {
        GRAPE_ASSIGN(const bool matches, filter_->matches(row));
        if (!matches) return {};
    }
    top_.offer({-score, row});
    return {};
}

PostingRanking::PostingRanking(std::vector<RankedTerm> terms, const Bm25& formula,
                               const RowBitset& current, TextHits& hits)
    : terms_(std::move(terms)),
      formula_(formula),
      current_(current),
      hits_(hits),
      rest_(terms_.size() + 1) {}

Status PostingRanking::find_bounds(uint32_t first, uint64_t end) {
    double sum = 0;
    for (size_t i = terms_.size(); i-- > 0;) {
        GRAPE_ASSIGN(const auto maxima, terms_[i].postings.maxima(first, end));
        if (maxima) sum += terms_[i].weight * formula_.share_max(*maxima);
        rest_[i] = static_cast<float>(sum * (1 + kSlack * static_cast<double>(1 + terms_.size())));
    }
    return {};
}

Status PostingRanking::rank_all(index::field::PartSpan rows) {
    const uint64_t end = std::min<uint64_t>(rows.end, current_.size());
    const auto size_max = static_cast<size_t>(std::min<uint64_t>(rows.size(), kWindowRowsMax));
    candidates_.resize(size_max + 1);
    listed_.resize(size_max);
    scores_.resize(size_max);
    end_ = static_cast<uint32_t>(rows.begin);
    for (uint64_t size = kWindowRowsMin; end_ < end;
         size = std::min<uint64_t>(2 * size, size_max)) {
        GRAPE_TRY(hits_.stop().check_now());
        first_ = std::exchange(end_, static_cast<uint32_t>(std::min(end_ + size, end)));
        GRAPE_TRY(find_bounds(first_, end_));
        GRAPE_TRY(rank_window());
    }
    return {};
}

Status PostingRanking::rank_selected() {
    GRAPE_TRY(find_bounds(0, TokenPostings::kEnd));
    RowBitset rows = hits_.possible();
    rows.and_with(current_);
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_TRY(hits_.stop().check());
        GRAPE_TRY(complete(row));
    }
    return {};
}

// The loops over rows have no branches, which the CPU could not predict.
Status PostingRanking::add_to_all(RankedTerm& term) {
    GRAPE_TRY(hits_.stop().check());
    float added[TokenPostings::kBlockMax];
    GRAPE_TRY(term.postings.skip_to(first_));
    for (;;) {
        GRAPE_ASSIGN(const auto rows, term.postings.next(end_));
        if (rows.empty()) return {};
        GRAPE_ASSIGN(const auto weights, term.postings.weights_of(rows));
        score_block(weights, formula_, term.weight, added);
        size_t count = count_;
        for (size_t i = 0; i < rows.size(); ++i) {
            const uint32_t at = rows[i] - first_;
            const auto is_listed = static_cast<uint32_t>(std::exchange(listed_[at], Listed::yes));
            scores_[at] =
                std::bit_cast<float>(std::bit_cast<uint32_t>(scores_[at]) * is_listed) + added[i];
            candidates_[count] = static_cast<uint16_t>(at);
            count += 1 - is_listed;
        }
        count_ = count;
    }
}

Status PostingRanking::add_by_reading(RankedTerm& term) {
    uint16_t found[TokenPostings::kBlockMax];
    GRAPE_TRY(term.postings.skip_to(first_));
    for (;;) {
        GRAPE_ASSIGN(const auto rows, term.postings.next(end_));
        if (rows.empty()) return {};
        size_t count = 0;
        for (size_t i = 0; i < rows.size(); ++i) {
            found[count] = static_cast<uint16_t>(i);
            count += static_cast<size_t>(listed_[rows[i] - first_]);
        }
        constexpr size_t kSingleWeightsMax = 2;  // all of a block take as long
        if (count > kSingleWeightsMax) GRAPE_TRY(term.postings.weights_of(rows).status());
        for (const size_t i : std::span(found, count)) {
            GRAPE_ASSIGN(const auto weight, term.postings.weights_of(rows.subspan(i, 1)));
            scores_[rows[i] - first_] += term.weight * formula_.share(weight[0]);
        }
    }
}

Status PostingRanking::add_by_lookups(RankedTerm& term) {
    const auto places = std::span(candidates_).first(count_);
    if (!std::ranges::is_sorted(places)) std::ranges::sort(places);
    for (const uint16_t at : places) {
        GRAPE_ASSIGN(const uint32_t weight, term.postings.find(first_ + at));
        if (weight != 0) scores_[at] += term.weight * formula_.share(weight);
    }
    return {};
}

template <typename Test>
void PostingRanking::keep_candidates(const Test& test) {
    size_t count = 0;
    for (const uint16_t at : std::span(candidates_).first(count_)) {
        const bool stays = test(at);
        listed_[at] = static_cast<Listed>(stays);
        candidates_[count] = at;
        count += stays ? 1 : 0;
    }
    count_ = count;
}

void PostingRanking::drop_hopeless(size_t next) {
    const float needed =
        hits_.threshold() * static_cast<float>(1 - kSlack * static_cast<double>(terms_.size())) -
        rest_[next];
    if (needed > 0) keep_candidates([&](uint16_t at) { return scores_[at] >= needed; });
}

Status PostingRanking::rank_window() {
    constexpr double kReadPerLookup = 96;  // postings that take as long
    GRAPE_DCHECK(count_ == 0 && end_ - first_ <= scores_.size());
    size_t next = 0;
    for (; rest_[next] > 0 && rest_[next] >= hits_.threshold(); ++next)
        GRAPE_TRY(add_to_all(terms_[next]));
    drop_hopeless(next);
    for (const RowBitset* set : {hits_.sets()[0], hits_.sets()[1], &current_}) {
        if (set == nullptr) continue;
        GRAPE_DCHECK(end_ <= set->size());
        keep_candidates([words = set->words(), first = first_](uint16_t at) {
            return (words[(first + at) / 64] >> (first + at) % 64 & 1) != 0;
        });
    }
    while (count_ != 0 && rest_[next] > 0) {
        GRAPE_TRY(hits_.stop().check());
        RankedTerm& term = terms_[next];
        const bool is_rare =
            term.density * (end_ - first_) < static_cast<double>(count_) * kReadPerLookup;
        GRAPE_TRY(is_rare ? add_by_reading(term) : add_by_lookups(term));
        drop_hopeless(++next);
    }
    for (const uint16_t at : std::span(candidates_).first(std::exchange(count_, 0))) {
        listed_[at] = Listed::no;
        if (scores_[at] > 0 && scores_[at] >= hits_.threshold())
            GRAPE_TRY(hits_.offer(first_ + at, scores_[at]));
    }
    return {};
}

Status PostingRanking::complete(uint32_t row) {
    float score = 0;
    for (size_t i = 0; i < terms_.size(); ++i) {
        if ((score + rest_[i]) * static_cast<float>(1 + kSlack) < hits_.threshold()) return {};
        GRAPE_ASSIGN(const uint32_t weight, terms_[i].postings.find(row));
        if (weight != 0) score += terms_[i].weight * formula_.share(weight);
    }
    return score > 0 ? hits_.offer(row, score) : Status();
}

}  // namespace grape::query
