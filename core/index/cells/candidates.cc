#include "core/index/cells/candidates.h"

#include <algorithm>

#include "core/index/cells/lowest.h"
#include "core/vector/convert.h"

namespace grape::index::cells {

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

Candidates::Candidates(const Space& space, const FlatQuery& query, Items items,
                       const FindPlace& find, float deviations)
    : space_(space),
      query_(query),
      items_(items),
      find_(find),
      deviations_(deviations),
      scanner_(space, space.is_dot()) {
    space.point_of_query(query.query, scanner_.point());
    scanner_.start();
    pending_.reserve(pending_max_ / 8);
    places_.reserve(32);
    vectors_.reserve(32);
    collect();
}

Status Candidates::limit() {
    GRAPE_TRY(query_.stop.check());
    if (pending_.size() <= pending_max_) return {};
    GRAPE_TRY(improve());
    if (pending_.size() > pending_max_ / 2) GRAPE_TRY(finish());
    if (pending_.capacity() > 4 * pending_max_) pending_.shrink_to_fit();  // after a long list
    return {};
}

Status Candidates::improve() {
    scanner_.flush();
    GRAPE_TRY(defers_ ? guess() : score_until(&Estimate::likely));
    collect();
    return {};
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
        if (!guessed_rows_.add(fresh.back().item, 0)) continue;
        GRAPE_ASSIGN(const Place place, find(fresh.back()));
        if (place.data == nullptr) continue;
        GRAPE_ASSIGN(const bool is_match, matches(place.row));
        if (!is_match) continue;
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

base::Result<Place> Candidates::find(const Estimate& entry) {
    const auto may_match = [this](uint32_t row) {
        return query_.test == nullptr || query_.test->may_match(row);
    };
    Place place;
    if (items_ == Items::positions || may_match(entry.item)) {
        GRAPE_ASSIGN(place, find_(entry));
    }
    if (items_ == Items::positions && place.data != nullptr && !may_match(place.row)) place = {};
    rejected_ += place.data == nullptr ? 1 : 0;
    return place;
}

base::Result<bool> Candidates::matches(uint32_t row) {
    bool is_match = true;
    if (query_.test != nullptr) {
        GRAPE_ASSIGN(is_match, query_.test->matches(row));
    }
    ++(is_match ? accepted_ : rejected_);
    return is_match;
}

Status Candidates::finish() {
    scanner_.flush();
    reads_ahead_ = std::exchange(defers_, false);
    guesses_.clear();
    guessed_ = HUGE_VAL;
    Status scored = score_until(&Estimate::least);
    reads_ahead_ = false;
    collect();
    return scored;
}

// Only a miss pays for this.
Status Candidates::announce(std::span<const Estimate> due) {
    constexpr size_t kSpare = 64;
    std::vector<Estimate> all(due.begin(), due.end());
    std::ranges::sort(all, {}, order_of);
    RowMap rows;
    size_t left = kSpare + 4 * query_.top->wanted();
    for (const Estimate& entry : all) {
        if (!rows.add(entry.item, 0)) continue;
        if (left-- == 0) break;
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
        // Near cells repeat many rows.
        const uint64_t rows = std::max(step, query_.top->wanted() - query_.top->size());
        const auto size = static_cast<size_t>(
            std::min<uint64_t>(rows + rows * repeated_ / (distinct_ + 1), due.size()));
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
        const Place& place = places_[i];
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
    if (items_ != Items::positions) {
        for (const Estimate& entry : entries) query_.top->order().prefetch(entry.item);
    }
    bool has_announced = false;
    for (const Estimate& entry : entries) {
        const bool is_new = items_ != Items::rows || scored_.add(entry.item, entry.list);
        ++(is_new ? distinct_ : repeated_);
        if (!is_new) continue;
        GRAPE_ASSIGN(const Place place, find(entry));
        if (place.data == nullptr) continue;
        places_.push_back(place);
        vectors_.push_back(place.data->peek(place.position));
        if (vectors_.back() != nullptr) continue;
        if (place.data->announce(place.position) && reads_ahead_ &&
            !std::exchange(has_announced, true))
            GRAPE_TRY(announce(due));
    }
    const vector::ScoreBlock kernel = vector::score_block(shape.datatype, shape.distance);
    for (size_t i = 0; i < places_.size(); ++i) {
        const Place& place = places_[i];
        GRAPE_TRY(query_.stop.check());
        if (i % kAtOnce == 0) GRAPE_TRY(hold(i, std::min(kAtOnce, places_.size() - i)));
        float score = 0;
        kernel(query_.query, vectors_[i], 0, 1, shape.dim, &score);
        const float key = key_of_score(score, shape.distance);
        if (key > query_.top->bound()) continue;
        GRAPE_ASSIGN(const bool is_match, matches(place.row));
        if (is_match) query_.top->offer({key, place.row});
    }
    blocks_.clear();
    return {};
}

}  // namespace grape::index::cells
