// NumberSummary: the count, the extremes, the sum and a histogram of numbers.
// Invariants: only the last digits of a sum with fractions depend on the order of the calls.
// Not thread-safe: a plain value.
#pragma once

#include <map>
#include <optional>

#include "core/base/status.h"
#include "core/payload/number.h"

namespace grape::query::facet {

class NumberSummary {
  public:
    static constexpr size_t buckets_max = 10'000;

    // `interval` is the width of a bucket, and positive. Without it, there is no histogram.
    explicit NumberSummary(std::optional<double> interval);

    // Returns Code::limit if the histogram gets too many buckets.
    base::Status add(const payload::Number& value, uint64_t count);
    // These two add the parts of another summary.
    void add_totals(uint64_t count, const payload::Number& min, const payload::Number& max,
                    const std::optional<payload::Number>& sum);
    base::Status add_to_bucket(double start, uint64_t count);

    uint64_t count() const { return count_; }
    std::optional<payload::Number> min() const;
    std::optional<payload::Number> max() const;
    // Returns nothing if it exceeds the range of doubles.
    std::optional<payload::Number> sum() const;
    // The counts by the start of their bucket. None is 0.
    const std::map<double, uint64_t>& buckets() const { return buckets_; }

  private:
    void add_extreme(payload::ExactNumber value);
    void add_to_sum(double part);
    double start_of_bucket(double value) const;

    // The interval is width_ / parts_. With 1 / 10 for 0.1, the bucket 0.3 contains 0.3.
    double width_, parts_ = 1;  // width_ is 0 without a histogram
    uint64_t count_ = 0;
    std::optional<payload::ExactNumber> min_, max_;
    double sum_ = 0, sum_error_ = 0;  // the latter is what rounding took from the former
    std::map<double, uint64_t> buckets_;
};

// Returns an integer if the number is one.
payload::Number plain_number(payload::ExactNumber number);

}  // namespace grape::query::facet
