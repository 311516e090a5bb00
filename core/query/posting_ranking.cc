#include "core/query/posting_ranking.h"

#include <algorithm>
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
void score_block(const TokenPostings::Block& block, const Bm25& formula, float weight, float* out) {
    const std::span<const uint32_t> weights = block.weights;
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
      rest_(terms_.size() + 1),
      scanned_(terms_.size()) {}

Status PostingRanking::find_bounds(uint32_t first, uint64_t end) {
    double sum = 0;
    for (size_t i = terms_.size(); i-- > 0;) {
        GRAPE_ASSIGN(const auto maxima, terms_[i].postings.maxima(first, end));
        if (maxima) sum += terms_[i].weight * formula_.share_max(*maxima);
        rest_[i] = static_cast<float>(sum * (1 + kSlack * static_cast<double>(1 + terms_.size())));
    }
    return {};
}

Status PostingRanking::rank_all() {
    scores_.resize(kWindowRows);
    candidates_.resize(kWindowRows);
    for (uint64_t window = 0; window < current_.size(); window += kWindowRows) {
        GRAPE_TRY(hits_.stop().check());
        GRAPE_TRY(find_bounds(static_cast<uint32_t>(window), window + kWindowRows));
        for (scanned_ = 0; rest_[scanned_] > 0 && rest_[scanned_] >= hits_.threshold(); ++scanned_)
            GRAPE_TRY(add_term(terms_[scanned_], window));
        if (scanned_ != 0) GRAPE_TRY(take_window(window));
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

Status PostingRanking::add_term(RankedTerm& term, uint64_t window) {
    float added[TokenPostings::kBlockMax];
    GRAPE_TRY(term.postings.skip_to(static_cast<uint32_t>(window)));
    for (;;) {
        GRAPE_ASSIGN(const TokenPostings::Block block, term.postings.next(window + kWindowRows));
        if (block.rows.empty()) return {};
        score_block(block, formula_, term.weight, added);
        for (size_t i = 0; i < block.rows.size(); ++i) {
            const size_t at = block.rows[i] % kWindowRows;
            scores_[at] += added[i];
            has_scores_[at / kGroupRows] |= uint64_t{1} << at % kGroupRows;
        }
    }
}

size_t PostingRanking::list_candidates(uint64_t window) {
    const auto first = static_cast<size_t>(window / kGroupRows);
    const size_t groups = std::min(has_scores_.size(), current_.words().size() - first);
    uint64_t used = 0;  // a test of each group would be hard to predict
    static_assert(kWindowRows / kGroupRows == 64);
    for (size_t group = 0; group < groups; ++group)
        used |= uint64_t{has_scores_[group] != 0} << group;
    size_t count = 0;
    for (; used != 0; used &= used - 1) {
        const auto group = static_cast<size_t>(std::countr_zero(used));
        const uint64_t wanted =
            current_.words()[first + group] & hits_.possible_word(first + group);
        for (uint64_t left = has_scores_[group] & wanted; left != 0; left &= left - 1)
            candidates_[count++] = static_cast<uint16_t>(
                group * kGroupRows + static_cast<size_t>(std::countr_zero(left)));
    }
    return count;
}

// Adds the remaining terms one by one, and drops candidates after each.
Status PostingRanking::take_window(uint64_t window) {
    constexpr uint64_t kAddedPerLookup = 16;  // postings that take as long
    size_t count = list_candidates(window);
    for (size_t next = scanned_;; ++next) {
        // A lower score is too low even if the document contains all other terms.
        const float needed =
            hits_.threshold() *
                static_cast<float>(1 - kSlack * static_cast<double>(terms_.size())) -
            rest_[next];
        for (const uint16_t at : std::span(candidates_).first(std::exchange(count, 0))) {
            candidates_[count] = at;
            count += scores_[at] >= needed ? 1 : 0;
        }
        if (count == 0 || rest_[next] == 0) break;
        RankedTerm& term = terms_[next];
        if (term.rows * kWindowRows < count * kAddedPerLookup * current_.size()) {
            GRAPE_TRY(add_term(term, window));
            continue;
        }
        for (const uint16_t at : std::span(candidates_).first(count)) {
            GRAPE_ASSIGN(const uint32_t weight,
                         term.postings.find(static_cast<uint32_t>(window + at)));
            if (weight != 0) scores_[at] += term.weight * formula_.share(weight);
        }
    }
    for (const uint16_t at : std::span(candidates_).first(count)) {
        if (scores_[at] > 0)
            GRAPE_TRY(hits_.offer(static_cast<uint32_t>(window + at), scores_[at]));
    }
    std::ranges::fill(scores_, 0.0F);
    has_scores_ = {};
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
