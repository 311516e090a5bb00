#include "net/cluster/gateway/centroids.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/vector/distance.h"

namespace grape::net::cluster::gateway {

std::vector<float> distances_to(std::span<const uint8_t> code, std::string_view table) {
    std::vector<float> out(table.size() / code.size());
    vector::score_block(vector::Datatype::u8, vector::Distance::euclid)(
        code.data(), table.data(), code.size(), out.size(), code.size(), out.data());
    for (float& each : out) each *= each;
    return out;
}

std::vector<uint8_t> Centroids::code_of(std::span<const float> values) const {
    double squares = 0;
    for (const double each : values) squares += each * each;
    const double factor = normalises && squares > 0 ? 1 / std::sqrt(squares) : 1;
    std::vector<uint8_t> out(values.size());
    for (size_t i = 0; i < out.size(); ++i) {
        const double value = (values[i] * factor - mean[i]) * scale + 128.5;
        out[i] = value > 0 ? static_cast<uint8_t>(std::min(value, 255.0)) : 0;
    }
    return out;
}

// The votes of a region are added relative to its nearest cell, so that they cannot all be 0.
std::vector<double> Centroids::margins(std::span<const uint8_t> code,
                                       std::string_view table) const {
    constexpr double kNegligible = 6, kNoCell = 1e30;
    const std::vector<float> distances = distances_to(code, table);
    std::span<const float> rest = distances;
    std::vector<double> out;
    for (const uint32_t count : cells) {
        const std::span<const float> own = rest.first(count);
        rest = rest.subspan(count);
        const double nearest = own.empty() ? kNoCell : std::ranges::min(own);
        double votes = own.empty() ? 1 : 0;
        for (const double each : own) {
            const double behind = (each - nearest) / temperature;
            if (behind < kNegligible) votes += std::exp(-behind);
        }
        out.push_back(nearest / temperature - std::log(votes));
    }
    const double best = std::ranges::min(out);
    for (double& each : out) each -= best;
    return out;
}

std::vector<bool> Centroids::within(const std::vector<double>& margins, double margin) const {
    std::vector<uint32_t> order(margins.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, {}, [&margins](uint32_t each) { return margins[each]; });
    order.resize(std::min<size_t>(order.size(), asked_max));
    std::vector<bool> out(margins.size());
    for (const uint32_t each : order) out[each] = margins[each] <= margin;
    return out;
}

}  // namespace grape::net::cluster::gateway
