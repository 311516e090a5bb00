#include "core/index/cells/walk_curve.h"

#include <bit>
#include <cmath>

#include "core/base/bytes.h"

namespace grape::index::cells {
namespace {

constexpr float kRecallMin = 0.8F;

}  // namespace

std::string WalkCurve::encode() const {
    std::string out;
    for (const float limit : limits) base::append_le(out, std::bit_cast<uint32_t>(limit));
    for (const float number : {unit, usual_entries})
        base::append_le(out, std::bit_cast<uint32_t>(number));
    return out;
}

std::optional<WalkCurve> WalkCurve::decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    const auto read = [&in] {
        const auto number = std::bit_cast<float>(in.le<uint32_t>());
        if (!(number >= 0 && std::isfinite(number))) in.fail();
        return number;
    };
    WalkCurve out;
    std::ranges::generate(out.limits, read);
    out.unit = read();
    out.usual_entries = read();
    return in.done() && out.unit > 0 ? std::optional(out) : std::nullopt;
}

float measured_recall(float recall) {
    if (recall < WalkCurve::recalls[0]) return std::max(recall, kRecallMin);
    const size_t step = WalkCurve::step_of(recall);
    return step < WalkCurve::recalls.size() ? WalkCurve::recalls[step] : 1;
}

double share_of_effort(float recall) {
    constexpr float kMeasuredMin = WalkCurve::recalls[0];
    return (1.0 - kMeasuredMin) / (1.0 - std::clamp(recall, kRecallMin, kMeasuredMin));
}

// The more results there are, the smaller is the share of those near the last one.
float deviations_for(float recall, uint64_t results) {
    constexpr float kDeviations[] = {1.4F, 1.7F, 2, 2.3F, 2.6F, 3.5F};
    const float ease = std::sqrt(10 / std::max(static_cast<float>(results), 10.0F));
    return kDeviations[WalkCurve::step_of(recall)] * (recall > 0.995F ? 1 : 0.65F + 0.35F * ease);
}

}  // namespace grape::index::cells
