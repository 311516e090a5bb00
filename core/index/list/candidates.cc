#include "core/index/list/candidates.h"

#include <algorithm>

#include "core/index/list/lowest.h"
#include "core/vector/convert.h"

namespace grape::index::list {

using base::Status;

namespace {

constexpr auto order_of = [](const Estimate& each) {
    return uint64_t{ordered_bits(each.likely)} << 32 | each.item;
};

}  // namespace

base::Result<std::vector<float>> values_of(const Space& space, const FindPlace& find, uint32_t row,
                                           size_t number) {
    GRAPE_ASSIGN(const Place place, find({.item = row}));
    if (GRAPE_NEVER(place.data == nullptr)) return Status::make_internal("a query has no vector");
    GRAPE_ASSIGN(const VectorBlock block, place.data->block(place.position, 1));
    const base::Bytes stored = block.at(block.first);
    const uint64_t token =
        (uint64_t{row} + number) * 0x9E3779B1u % (stored.size() / space.row_bytes());
    std::vector<float> values(space.dim());
    vector::decode(&stored[static_cast<size_t>(token) * space.row_bytes()], space.shape().datatype,
                   values);
    return values;
}

Candidates::Candidates(const Space& space, const FlatQuery& query, Items items, FindPlace find,
                       double deviations)
    : space_(space),
      query_(query),
      items_(items),
      find_(std::move(find)),
      deviations_(deviations),
      scanner_(space, space.is_dot()) {
    space.point_of_query(query.query, scanner_.point());
    scanner_.start();
}

base::Result<double> Candidates::add(const CodeList& list, uint32_t number,
                                     ListScanner::Frame* frame) {
    GRAPE_TRY(query_.stop.check());
    const auto before = std::ssize(pending_);
    const double centre = scanner_.scan(list, number, bound(), deviations_, pending_, frame);
    if (items_ == Items::untested_rows && query_.test != nullptr) {
        const auto fails = [this](const Estimate& each) {
            return !query_.test->may_match(each.item);
        };
        pending_.erase(std::remove_if(pending_.begin() + before, pending_.end(), fails),
                       pending_.end());
    }
    if (defers_ || pending_.size() > pending_max_) GRAPE_TRY(improve());
    if (pending_.size() > pending_max_ / 2) GRAPE_TRY(finish());
    if (pending_.capacity() > 4 * pending_max_) pending_.shrink_to_fit();  // after a long list
    return centre;
}

// The best entries were chosen for their low estimates, so a guess adds a part of the error.
Status Candidates::guess() {
    constexpr float kCaution = 0.25F;
    const auto guess_of = [](const Estimate& each) {
        return each.likely + kCaution * (each.likely - each.least);
    };
    std::span<Estimate> fresh = std::span(pending_).subspan(guessed_entries_);
    fresh = fresh.first(move_to_front(
        fresh, [&, most = bound()](const Estimate& each) { return guess_of(each) < most; }));
    std::ranges::make_heap(fresh, std::greater(), guess_of);
    for (; !fresh.empty() && guess_of(fresh.front()) < bound();
         fresh = fresh.first(fresh.size() - 1)) {
        std::ranges::pop_heap(fresh, std::greater(), guess_of);
        GRAPE_ASSIGN(const Place place, find_(fresh.back()));
        if (place.data == nullptr) continue;
        if (query_.test != nullptr) {
            if (!query_.test->may_match(place.row)) continue;
            GRAPE_ASSIGN(const bool matches, query_.test->matches(place.row));
            if (!matches) continue;
        }
        if (!guesses_.empty() && guesses_.size() == query_.top->wanted()) {
            std::ranges::pop_heap(guesses_, {}, guess_of);
            guesses_.pop_back();
        }
        guesses_.push_back(fresh.back());
        std::ranges::push_heap(guesses_, {}, guess_of);
        if (guesses_.size() == query_.top->wanted()) guessed_ = guess_of(guesses_.front());
    }
    std::erase_if(pending_, [most = bound()](const Estimate& each) { return each.least > most; });
    guessed_entries_ = pending_.size();
    return {};
}

Status Candidates::finish() {
    reads_ahead_ = std::exchange(defers_, false);
    guesses_.clear();
    guessed_ = HUGE_VAL;
    Status scored = score_until(&Estimate::least);
    reads_ahead_ = false;
    return scored;
}

// Only a miss pays for this.
Status Candidates::announce(std::span<const Estimate> due) {
    constexpr size_t kSpare = 64;
    std::vector<Estimate> all(due.begin(), due.end());
    const size_t count = std::min(all.size(), kSpare + 4 * query_.top->wanted());
    move_lowest_to_front(std::span(all), count, order_of);
    for (const Estimate& entry : std::span(all).first(count)) {
        GRAPE_ASSIGN(const Place place, find_(entry));
        if (place.data != nullptr) place.data->announce(place.position);
    }
    return {};
}

// Steps grow, because a filter may reject most candidates.
Status Candidates::score_until(float Estimate::*value) {
    constexpr size_t kStepMin = 12;
    std::span<Estimate> left = pending_;
    // First those that are due. The bound only falls, so no other one becomes due.
    std::span<Estimate> due = left.first(move_to_front(
        left, [value, most = bound()](const Estimate& each) { return !(each.*value > most); }));
    for (size_t step = std::max(kStepMin, query_.top->wanted() / 4); !due.empty();
         step += step / 4) {
        const size_t size =
            std::min(std::max(step, query_.top->wanted() - query_.top->size()), due.size());
        move_lowest_to_front(due, size, order_of);
        GRAPE_TRY(score(due, size));
        left = left.subspan(size);
        due = due.subspan(size);
        due = due.first(move_to_front(
            due, [value, most = bound()](const Estimate& each) { return !(each.*value > most); }));
    }
    size_t kept = 0;
    const double most = bound();
    for (const Estimate each : left) {
        pending_[kept] = each;
        kept += each.least > most ? 0 : 1;
    }
    pending_.resize(kept);
    return {};
}

Status Candidates::hold(size_t first, size_t count) {
    blocks_.clear();
    for (size_t i = first; i < first + count; ++i) {
        if (vectors_[i] != nullptr) continue;
        const Place& place = places_[i].first;
        GRAPE_ASSIGN(blocks_.emplace_back(), place.data->block(place.position, 1));
        vectors_[i] = blocks_.back().vectors;
    }
    prefetch_vectors({&vectors_[first], count}, space_.row_bytes());
    return {};
}

Status Candidates::score(std::span<const Estimate> due, size_t count) {
    const std::span<const Estimate> entries = due.first(count);
    const FlatShape& shape = space_.shape();
    constexpr size_t kAtOnce = 16;
    places_.clear();
    vectors_.clear();
    if (items_ != Items::others) {
        for (const Estimate& entry : entries) query_.top->order().prefetch(entry.item);
    }
    bool has_announced = false;
    for (const Estimate& entry : entries) {
        GRAPE_ASSIGN(const Place place, find_(entry));
        if (place.data == nullptr) continue;
        if (query_.test != nullptr && !query_.test->may_match(place.row)) continue;
        places_.emplace_back(place, &entry);
        vectors_.push_back(place.data->peek(place.position));
        if (vectors_.back() != nullptr) continue;
        if (place.data->announce(place.position) && reads_ahead_ &&
            !std::exchange(has_announced, true))
            GRAPE_TRY(announce(due));
    }
    const vector::ScoreBlock kernel = vector::score_block(shape.datatype, shape.distance);
    for (size_t i = 0; i < places_.size(); ++i) {
        const auto& [place, entry] = places_[i];
        GRAPE_TRY(query_.stop.check());
        if (i % kAtOnce == 0) GRAPE_TRY(hold(i, std::min(kAtOnce, places_.size() - i)));
        float score = 0;
        kernel(query_.query, vectors_[i], 0, 1, shape.dim, &score);
        const float key = key_of_score(score, shape.distance);
        if (key > query_.top->bound()) continue;
        if (query_.test != nullptr) {
            GRAPE_ASSIGN(const bool matches, query_.test->matches(place.row));
            if (!matches) continue;
        }
        if (key < query_.top->bound()) hits_.push_back({*entry, key});
        query_.top->offer({key, place.row});
    }
    blocks_.clear();
    return {};
}

}  // namespace grape::index::list
