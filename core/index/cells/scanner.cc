#include "core/index/cells/scanner.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numeric>
#include <utility>

#include "core/base/system/prefetch.h"

namespace grape::index::cells {
namespace {

using vector::codes::kBatchEntries;

constexpr float kNoValue = -std::numeric_limits<float>::infinity();

float usual_level(uint32_t bits) {
    return bits == 2 ? 1.1F : 0.5F;
}

// Fills `out` with the addresses of adjacent entries. It may write seven places beyond its end.
void put_addresses(const uint8_t* first, size_t step, std::span<const uint8_t*> out) {
    using Addresses = uintptr_t __attribute__((vector_size(2 * sizeof(uintptr_t))));
    Addresses two = reinterpret_cast<uintptr_t>(first) + Addresses{0, step};
    for (size_t at = 0; at < out.size(); at += 8) {
#pragma GCC unroll 4
        for (size_t i = 0; i < 8; i += 2, two += 2 * step)
            std::memcpy(static_cast<void*>(out.data() + at + i), &two, sizeof(two));
    }
}

}  // namespace

Scanner::Scanner(const Space& space, bool by_product)
    : space_(space),
      by_product_(by_product),
      root_of_dim_(std::sqrt(static_cast<float>(space.dim()))),
      per_root_(1 / std::sqrt(std::max(static_cast<float>(space.dim()) - 1, 1.0F))) {}

void Scanner::start() {
    GRAPE_DCHECK(size_ == 0);
    length_ = std::sqrt(double{space_.product(point_.values.data(), point_.values.data())});
    for (Frame& frame : frames_) frame.origin = nullptr;
}

// Allows for the rounding of exact scores and of the rotation. The length of an f16 vector differs
// from 1 by up to 2^-11.
double Scanner::value_of(float key) const {
    if (key == std::numeric_limits<float>::max()) return std::numeric_limits<double>::infinity();
    if (by_product_) return 2.0 * key;
    if (space_.shape().distance == vector::Distance::cosine) {
        const vector::Datatype type = space_.shape().datatype;
        return 2 + 2.0 * key +
               (type == vector::Datatype::f16 || vector::is_packed(type) ? 1.1e-3 : 4e-6);
    }
    const double distance = std::max(0.0, key * (1 + 2e-6)) + 2e-6 * length_;
    return distance * distance + 1e-36;
}

Estimate Scanner::centre_of(const CodeList& list) const {
    const float* const point = point_.values.data();
    const float value = by_product_ ? -2 * space_.product(point, list.centre())
                                    : space_.squared_distance(point, list.centre());
    const float slack =
        by_product_ ? 8e-6F * static_cast<float>(length_) * list.facts.length : 4e-6F * value;
    if (point_.is_clipped || !std::isfinite(value + slack)) return {kNoValue, kNoValue};
    return {value - slack - 1e-36F, value};
}

void Scanner::collect(std::vector<Estimate>& out, double bound, float deviations) {
    GRAPE_DCHECK(size_ == 0);
    estimates_ = &out;
    values_ = nullptr;
    bound_ = bound < 1e38 ? static_cast<float>(std::max(bound + std::fabs(bound) * 1e-7, -1e38))
                          : HUGE_VALF;
    deviations_ = deviations;
}

void Scanner::collect(std::vector<float>& out, float deviations) {
    GRAPE_DCHECK(size_ == 0);
    values_ = &out;
    deviations_ = deviations;
}

// Returns the point minus the origin of the frame, in a buffer that the caller may change.
float* Scanner::from_origin(const Frame& frame) {
    if (by_product_) return (rest_ = point_.values).data();
    rest_.resize(space_.dim());
    vector::codes::search_kernels().subtract(point_.values.data(), frame.origin, rest_.size(),
                                             rest_.data());
    return rest_.data();
}

void Scanner::make_query(Frame& frame) {
    frame.tables.resize(vector::codes::table_bytes(space_.dim(), frame.bits));
    frame.query = vector::codes::search_kernels().entry_query(from_origin(frame), space_.dim(),
                                                              frame.bits, frame.tables.data());
    frame.query.per_a = by_product_ ? 0 : 1;
    frame.screen = {};
}

// After the rotation, the last dimensions are nearly a random sample of the terms of a product; the
// first ones are mixed less. If the sample has less than its share of the point, it counts more.
void Scanner::make_screen(Frame& frame, uint32_t skipped_bytes) {
    const uint32_t skipped = skipped_bytes * 8 / frame.bits, dims = space_.dim() - skipped;
    float* const all = from_origin(frame);
    const std::span<float> last(all + skipped, dims);
    const float squares = space_.product(all, all);
    const float own = std::inner_product(last.begin(), last.end(), last.begin(), 1e-36F);
    const float fair = static_cast<float>(space_.dim()) / static_cast<float>(dims);
    const float times = std::clamp(squares / own, fair, 2 * fair);
    for (float& value : last) value *= times;
    frame.screen_tables.resize(vector::codes::table_bytes(dims, frame.bits));
    frame.screen = vector::codes::search_kernels().entry_query(last.data(), dims, frame.bits,
                                                               frame.screen_tables.data());
    GRAPE_DCHECK(skipped_bytes + frame.screen.code_bytes == frame.query.code_bytes);
    frame.screen.per_a = frame.query.per_a;
    const float of_steps = static_cast<float>(dims) * frame.screen.step * frame.screen.step / 12;
    frame.screen_error = usual_level(frame.bits) * std::sqrt((times - 1) * squares + of_steps);
}

// Products need no origin, so the point itself stands for the one of all lists.
void Scanner::use(const CodeList& list) {
    const uint8_t* const origin = by_product_ ? bytes_of(point_.values.data()) : list.origin;
    GRAPE_DCHECK(origin != nullptr);
    const auto suits = [&](const Frame& frame) {
        return frame.origin == origin && frame.bits == list.layout.bits;
    };
    if (suits(frames_[0])) return;
    flush();
    for (size_t i = 1; i < frames_.size() && !suits(frames_[0]); ++i)
        std::swap(frames_[0], frames_[i]);
    entry_bytes_ = list.layout.entry_bytes();
    if (suits(frames_[0])) return;
    frames_[0].origin = origin;
    frames_[0].bits = list.layout.bits;
    make_query(frames_[0]);
}

// The margin is how much the product of the point with the levels of an entry is rarely off: from
// the error of the code, which can never exceed length * spread, and from the rounding of the
// tables and of the entry's numbers.
void Scanner::begin(const CodeList& list, const Estimate& centre, uint32_t number) {
    constexpr float kRoundingError = 0.288675F;  // in steps
    use(list);
    const float above = centre.likely - centre.least;
    const double squares = by_product_ ? length_ * length_ : std::max(centre.likely + above, 0.0F);
    const float levels = usual_level(list.layout.bits) * root_of_dim_;
    const float of_code = list.facts.spread * std::min(1.0F, deviations_ * per_root_);
    const float of_numbers = 0x1p-7F * std::min(1.0F, deviations_) * levels;
    const double of_step = deviations_ * frames_[0].query.step * levels * kRoundingError;
    const auto margin = static_cast<float>(
        std::sqrt(squares * (of_code * of_code + of_numbers * of_numbers) + of_step * of_step));
    if (size_ != 0 && run_places_[size_ - 1] == run_) ++run_;
    if (std::isfinite(margin + centre.least)) {
        runs_[run_] = {list.entries(), list.items(), centre.least, margin, above, number};
    } else {
        runs_[run_] = {list.entries(), list.items(), kNoValue, 0, 0, number};
    }
}

void Scanner::add_some(std::span<const uint32_t> indexes) {
    const uint8_t* const entries = runs_[run_].entries;
    const float base = runs_[run_].base, margin = runs_[run_].margin;
    const size_t entry_bytes = entry_bytes_;
    // Without a bound, every entry needs its item.
    for (const uint32_t index : indexes.first(bound_ == HUGE_VALF ? indexes.size() : 0))
        base::system::prefetch(runs_[run_].items + size_t{4} * index);
    while (!indexes.empty()) {
        const size_t first = size_, count = std::min<size_t>(indexes.size(), kBatchEntries - first);
        for (size_t i = 0; i < count; ++i) {
            const uint8_t* const entry = entries + indexes[i] * entry_bytes;
            for (size_t at = 0; at < entry_bytes; at += vector::codes::kCodeLineBytes)
                base::system::prefetch_far(entry + at);
            base::system::prefetch_far(entry + entry_bytes - 1);
            batch_.entries[first + i] = entry;
            batch_.bases[first + i] = base;
            batch_.margins[first + i] = margin;
        }
        indexes = indexes.subspan(count);
        end_adding(count);
    }
}

void Scanner::end_adding(size_t count) {
    std::memset(run_places_ + size_, run_, kBatchEntries);
    size_ += static_cast<uint32_t>(count);
    if (size_ == kBatchEntries) flush();
}

void Scanner::add_first(uint32_t count) {
    using Floats = float __attribute__((vector_size(16)));
    const Floats bases = runs_[run_].base - Floats{}, margins = runs_[run_].margin - Floats{};
    for (const uint8_t* entry = runs_[run_].entries; count != 0;) {
        const size_t size = std::min(count, kBatchEntries - size_), step = entry_bytes_;
        put_addresses(entry, step, {batch_.entries + size_, size});
        for (size_t i = size_, end = size_ + size; i < end; i += 4) {
            std::memcpy(&batch_.bases[i], &bases, sizeof(bases));
            std::memcpy(&batch_.margins[i], &margins, sizeof(margins));
        }
        entry += size * step;
        count -= static_cast<uint32_t>(size);
        end_adding(size);
    }
}

void Scanner::add_screened(uint32_t count) {
    constexpr uint32_t kStep = vector::codes::kEntryStepBytes, kJudgedMin = 256;
    Frame& frame = frames_[0];
    const uint32_t code_bytes = frame.query.code_bytes;
    if (code_bytes < kStep + kStep / 2 || bound_ == HUGE_VALF ||
        3 * passed_ > screened_ + kJudgedMin)
        return add_first(count);
    const uint32_t skipped_bytes = code_bytes - (code_bytes < 6 * kStep ? kStep : 2 * kStep);
    if (frame.screen.compare == nullptr) make_screen(frame, skipped_bytes);
    const Run run = runs_[run_];
    const uint8_t* const ends = run.entries + skipped_bytes;
    const float added = deviations_ * frame.screen_error;
    vector::codes::EntryBatch batch;
    std::ranges::fill(batch.bases, run.base);
    std::ranges::fill(batch.margins, std::sqrt(run.margin * run.margin + added * added));
    for (uint32_t first = 0; first < count; first += kBatchEntries) {
        const uint32_t size = std::min(kBatchEntries, count - first);
        put_addresses(ends + first * entry_bytes_, entry_bytes_, {batch.entries, size});
        std::fill(batch.entries + size, batch.entries + kBatchEntries, ends);
        float least[kBatchEntries];
        uint32_t indexes[kBatchEntries];
        size_t passed = 0;
        for (uint64_t near = frame.screen.compare(frame.screen, batch, {size, bound_}, least);
             near != 0; near &= near - 1)
            indexes[passed++] = first + static_cast<uint32_t>(std::countr_zero(near));
        add_some({indexes, passed});
        passed_ += passed;
    }
    screened_ += count;
}

void Scanner::flush() {
    if (size_ == 0) return;
    for (size_t i = size_; i % 32 != 0; ++i) {
        batch_.entries[i] = batch_.entries[0];
        batch_.bases[i] = batch_.margins[i] = 0;
    }
    // The kernel may prefetch a little more than its entries have.
    const size_t bytes = kBatchEntries * entry_bytes_;
    const bool prefetches =
        size_ == kBatchEntries &&
        expected_.size() >= bytes + kBatchEntries * vector::codes::kEntryStepBytes;
    float least[kBatchEntries];
    const vector::codes::EntryQuery& query = frames_[0].query;
    const uint64_t near = query.compare(
        query, batch_, {size_, bound_, prefetches ? expected_.data() : nullptr}, least);
    if (prefetches) expected_ = expected_.subspan(bytes);
    const uint32_t size = std::exchange(size_, 0);
    if (values_ != nullptr) {
        values_->insert(values_->end(), least, least + size);
    } else if (near != 0) {
        append(near, least);
    }
    runs_[0] = runs_[run_];
    run_ = 0;
}

void Scanner::append(uint64_t near, const float* least) {
    const size_t before = estimates_->size();
    const auto entry_bytes = static_cast<double>(entry_bytes_);
    estimates_->resize(before + static_cast<size_t>(std::popcount(near)));
    for (Estimate* out = &(*estimates_)[before]; near != 0; near &= near - 1) {
        const auto i = static_cast<size_t>(std::countr_zero(near));
        const Run& run = runs_[run_places_[i]];
        const uint8_t* const entry = batch_.entries[i];
        const auto b =
            std::bit_cast<float>(uint32_t{base::load_le<uint16_t>(entry + entry_bytes_ - 2)} << 16);
        // Many CPUs divide floats faster than integers of 64 bits.
        const auto index = static_cast<size_t>(
            static_cast<int64_t>(static_cast<double>(entry - run.entries) / entry_bytes));
        const float own = least[i] > kNoValue ? least[i] : kNoValue;  // also for NaN
        *out++ = {own, own + (run.above - b * run.margin),
                  base::load_le<uint32_t>(run.items + 4 * index), run.number};
    }
}

void Scanner::expect(base::Bytes next) {
    constexpr size_t kBytesMax = 8192;
    for (size_t at = 0; at < std::min(expected_.size(), kBytesMax);
         at += vector::codes::kCodeLineBytes)
        base::system::prefetch_far(&expected_[at]);
    expected_ = next;
}

}  // namespace grape::index::cells
