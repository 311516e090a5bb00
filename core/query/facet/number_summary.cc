#include "core/query/facet/number_summary.h"

#include <cmath>
#include <limits>

#include "core/base/check.h"

namespace grape::query::facet {

using base::Status;
using payload::ExactNumber;
using payload::Number;

Number plain_number(ExactNumber number) {
    return payload::whole(number).value_or(number.floor);
}

NumberSummary::NumberSummary(std::optional<double> interval) : width_(interval.value_or(0)) {
    GRAPE_DCHECK(!interval || *interval > 0);
    for (const double parts : {1.0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9}) {
        if (std::round(width_ * parts) / parts != width_) continue;
        width_ = std::round(width_ * parts);
        parts_ = parts;
        break;
    }
}

Status NumberSummary::add(const Number& value, uint64_t count) {
    GRAPE_DCHECK(count != 0);
    const ExactNumber exact = payload::exact(value);
    count_ += count;
    add_extreme(exact);
    // Unlike other products, those with powers of two are exact.
    for (uint64_t left = count; left != 0; left &= left - 1) {
        const auto times = static_cast<double>(left & (~left + 1));
        add_to_sum(exact.floor * times);
        if (exact.rest != 0) add_to_sum(exact.rest * times);
    }
    return width_ != 0 ? add_to_bucket(start_of_bucket(exact.floor), count) : Status();
}

void NumberSummary::add_totals(uint64_t count, const Number& min, const Number& max,
                               const std::optional<Number>& sum) {
    count_ += count;
    add_extreme(payload::exact(min));
    add_extreme(payload::exact(max));
    const ExactNumber exact =
        sum ? payload::exact(*sum) : ExactNumber{std::numeric_limits<double>::infinity()};
    add_to_sum(exact.floor);
    add_to_sum(exact.rest);
}

Status NumberSummary::add_to_bucket(double start, uint64_t count) {
    if (!std::isfinite(start)) return Status::make_limit("interval: does not suit the values");
    // Indexes add their values in ascending order.
    buckets_.try_emplace(buckets_.end(), start, 0)->second += count;
    if (buckets_.size() <= buckets_max) return {};
    return Status::make_limit("interval: gives more than ", buckets_max,
                              " buckets; choose a larger one, or add a filter");
}

void NumberSummary::add_extreme(ExactNumber value) {
    if (!min_ || value < *min_) min_ = value;
    if (!max_ || *max_ < value) max_ = value;
}

// Neumaier's summation.
void NumberSummary::add_to_sum(double part) {
    const double sum = sum_ + part;
    sum_error_ += std::abs(sum_) >= std::abs(part) ? (sum_ - sum) + part : (part - sum) + sum_;
    sum_ = sum;
}

double NumberSummary::start_of_bucket(double value) const {
    const auto start = [&](double number) { return number * width_ / parts_ + 0.0; };
    const double number = std::floor(value / (width_ / parts_));  // may be wrong by one
    if (start(number) > value) return start(number - 1);
    return start(number + 1) <= value ? start(number + 1) : start(number);
}

std::optional<Number> NumberSummary::min() const {
    return min_ ? std::optional(plain_number(*min_)) : std::nullopt;
}

std::optional<Number> NumberSummary::max() const {
    return max_ ? std::optional(plain_number(*max_)) : std::nullopt;
}

std::optional<Number> NumberSummary::sum() const {
    double floor = sum_ + sum_error_;
    if (!std::isfinite(floor)) return std::nullopt;
    if (std::abs(floor) < 0x1p53 || std::abs(floor) > 0x1p64) return plain_number({floor});
    // Doubles lack some of these integers.
    if ((sum_ - floor) + sum_error_ < 0)
        floor = std::nextafter(floor, std::numeric_limits<double>::lowest());
    const double rest = std::round((sum_ - floor) + sum_error_);
    return plain_number({floor, static_cast<uint16_t>(rest >= 0 && rest < 2048 ? rest : 0)});
}

}  // namespace grape::query::facet
