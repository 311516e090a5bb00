#include "core/index/cells/token_measure.h"

#include <algorithm>

#include "core/index/max_sim.h"
#include "core/index/recall_meter.h"
#include "core/vector/convert.h"

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

constexpr size_t kTokenResults = 10, kQueryTokens = 8;

struct TokenProbe {
    std::vector<uint8_t> tokens;
    std::array<uint32_t, 3> own;
    TopK exact;
};

Result<std::vector<uint8_t>> make_tokens(const Space& space, const FindPlace& find,
                                         std::array<uint32_t, 3> own) {
    constexpr float kShifts[] = {0.7F, 1, 1.5F, 1.5F};
    const FlatShape& shape = space.shape();
    const size_t token_bytes = shape.dim * vector::query_element_bytes(shape.datatype);
    std::vector<uint8_t> out(kQueryTokens * token_bytes);
    for (size_t i = 0; i < kQueryTokens; ++i) {
        GRAPE_ASSIGN(std::vector<float> values, values_of(space, find, own[0], i));
        GRAPE_ASSIGN(const std::vector<float> other, values_of(space, find, own[1], i));
        GRAPE_ASSIGN(const std::vector<float> third, values_of(space, find, own[2], i));
        for (size_t d = 0; d < values.size(); ++d) {
            values[d] += kShifts[i % std::size(kShifts)] * (other[d] - third[d]);
            values[d] = std::clamp(values[d], -1e30F, 1e30F);
        }
        vector::encode_query(values, shape.datatype, shape.distance, &out[i * token_bytes]);
    }
    return out;
}

// Returns nothing if most searches give up.
Result<std::optional<float>> recall_with(const CellFile& index, const FindPlace& find,
                                         std::span<const TokenProbe> probes, uint32_t effort,
                                         const std::function<bool()>& stop) {
    const RowsAscending order;
    RecallMeter meter;
    size_t scans = 0;
    for (const TokenProbe& probe : probes) {
        const auto find_other = [&](const Estimate& entry) -> Result<Place> {
            if (stop()) return Status::make_cancelled("cells: stopped");
            return std::ranges::count(probe.own, entry.item) != 0 ? Place() : find(entry);
        };
        TopK top(kTokenResults, order);
        GRAPE_ASSIGN(const bool is_complete,
                     search_tokens(std::array{&index}, {probe.tokens, &top, kTokenResults},
                                   find_other, effort));
        scans += is_complete ? 0 : 1;
        meter.add((is_complete ? top : probe.exact).unordered(), probe.exact.size(),
                  probe.exact.bound());
    }
    if (2 * scans >= probes.size() || probes.front().exact.size() == 0)
        return std::optional<float>();
    return std::optional(static_cast<float>(meter.recall()));
}

}  // namespace

Result<WalkCurve> measure_efforts(const CellFile& index, const FindPlace& find,
                                  std::span<const uint32_t> rows,
                                  const std::function<bool()>& stop) {
    const RowsAscending order;
    std::vector<TokenProbe> probes;
    for (size_t i = 0; i < rows.size(); ++i) {
        const std::array own{rows[i], rows[(i * 29 + 17) % rows.size()],
                             rows[(i * 13 + 5) % rows.size()]};
        GRAPE_ASSIGN(std::vector<uint8_t> tokens, make_tokens(index.space(), find, own));
        probes.push_back({std::move(tokens), own, TopK(kTokenResults, order)});
    }
    MaxSim max_sim(index.space().shape());
    std::vector<uint32_t> all;
    GRAPE_TRY(index.for_each_row([&all](uint32_t, uint32_t row) { all.push_back(row); }));
    for (const uint32_t row : all) {
        GRAPE_ASSIGN(const Place place, find({.item = row}));
        if (GRAPE_NEVER(place.data == nullptr)) return Status::make_internal("a row has no vector");
        if (stop()) return Status::make_cancelled("cells: stopped");
        GRAPE_ASSIGN(const VectorBlock block, place.data->block(place.position, 1));
        for (TokenProbe& probe : probes) {
            if (std::ranges::count(probe.own, place.row) != 0) continue;
            probe.exact.offer({max_sim.key(probe.tokens, block.at(block.first)), place.row});
        }
    }
    WalkCurve out;
    size_t step = 0;
    for (uint32_t effort = 1; effort <= kEffortMax && step < out.recalls.size(); ++effort) {
        GRAPE_ASSIGN(const std::optional<float> recall,
                     recall_with(index, find, probes, effort, stop));
        if (!recall) break;
        // The sample is easier than real queries, so each higher recall takes a higher effort.
        for (; step < out.recalls.size() && *recall >= out.recalls[step] && effort > step; ++step) {
            out.limits[step] = static_cast<float>(effort);
        }
    }
    return out;
}

}  // namespace grape::index::cells
