#include "core/query/formula/column.h"

#include <algorithm>
#include <cmath>

#include "core/base/check.h"
#include "core/base/math/functions.h"

namespace grape::query::formula {
namespace {

template <typename F>
void each(const Column& a, Column& out, F&& function) {
    for (size_t i = 0; i < kLaneCount; ++i) out[i] = function(a[i]);
}
template <typename F>
void each(const Column& a, const Column& b, Column& out, F&& function) {
    for (size_t i = 0; i < kLaneCount; ++i) out[i] = function(a[i], b[i]);
}

double divide(double left, double right, const std::optional<double>& by_zero_default) {
    if (left == 0) return left;  // even if `right` is 0
    if (right == 0 && by_zero_default) return *by_zero_default;
    return left / right;
}

// All decays are 1 at the target and `midpoint` at a distance of `scale` from it.
void decay(const Call& call, const Column& x, const Column& target, Column& out) {
    const double scale = call.scale;
    each(x, target, out, [scale](double a, double b) { return std::abs(a - b) / scale; });
    if (call.function == Function::lin_decay) {
        const double slope = 1 - call.midpoint;
        each(out, out, [slope](double distance) { return std::max(0.0, 1 - slope * distance); });
        return;
    }
    const double rate = base::math::log(call.midpoint);
    if (call.function == Function::gauss_decay) each(out, out, [](double d) { return d * d; });
    Column exponents;
    each(out, exponents, [rate](double distance) { return rate * distance; });
    base::math::exp(exponents, out);
}

}  // namespace

void apply(const Call& call, const Column& a, const Column& b, Column& out) {
    switch (call.function) {
        case Function::neg:
            return each(a, out, [](double x) { return -x; });
        case Function::abs:
            return each(a, out, [](double x) { return std::abs(x); });
        case Function::sqrt:
            return each(a, out, [](double x) { return std::sqrt(x); });
        case Function::exp:
            return base::math::exp(a, out);
        case Function::ln:
            return base::math::log(a, out);
        case Function::log10:
            return base::math::log10(a, out);
        case Function::acosh:
            return base::math::acosh(a, out);
        case Function::div:
            return each(a, b, out,
                        [&](double x, double y) { return divide(x, y, call.by_zero_default); });
        case Function::pow:
            return base::math::pow(a, b, out);
        case Function::lin_decay:
        case Function::exp_decay:
        case Function::gauss_decay:
            return decay(call, a, b, out);
        case Function::sum:
        case Function::mult:
        case Function::max:
        case Function::min:
            GRAPE_DCHECK(false);  // these take a list
    }
}

}  // namespace grape::query::formula
