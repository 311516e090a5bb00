#include "core/index/packing/regions.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "core/base/check.h"
#include "core/vector/codes/code_distance.h"

namespace grape::index::packing {

Regions::Regions(size_t code_bytes, base::Bytes centres, base::Bytes of_rows)
    : code_bytes_(code_bytes), of_rows_(of_rows) {
    for (size_t at = 0; at < centres.size(); at += code_bytes) centres_.push_back(&centres[at]);
    GRAPE_DCHECK(centres_.size() <= count_max);
}

std::array<uint32_t, Regions::count_max> Regions::distances(const uint8_t* code) const {
    std::array<uint32_t, count_max> out;
    out.fill(UINT32_MAX);
    vector::codes::code_distances(vector::codes::CodeMeasure::squares)(
        code, centres_.data(), centres_.size(), code_bytes_, out.data());
    return out;
}

uint8_t Regions::nearest(const uint8_t* code) const {
    const auto all = distances(code);
    return static_cast<uint8_t>(std::ranges::min_element(all) - all.begin());
}

void Regions::improve(size_t code_bytes, std::span<const uint8_t* const> sample,
                      std::span<uint8_t> centres) {
    const Regions old(code_bytes, centres);
    std::vector<uint32_t> sums(centres.size()), counts(count_max);
    for (const uint8_t* const code : sample) {
        const size_t region = old.nearest(code);
        uint32_t* const sum = &sums[region * code_bytes];
        std::transform(sum, sum + code_bytes, code, sum, std::plus());
        ++counts[region];
    }
    for (size_t at = 0; at < centres.size(); ++at) {
        const uint32_t count = counts[at / code_bytes];
        if (count != 0) centres[at] = static_cast<uint8_t>((sums[at] + count / 2) / count);
    }
}

Regions::Order Regions::order(const uint8_t* query_code, std::span<const uint32_t> rows) const {
    constexpr size_t kAhead = 32;
    Order out;
    rows = {rows.begin(), std::ranges::lower_bound(rows, of_rows_.size())};
    const auto regions = std::make_unique_for_overwrite<uint8_t[]>(rows.size());
    const uint8_t* const of_rows = of_rows_.data();
    std::array<uint32_t, 256> counts{};
    for (size_t i = 0; i < rows.size(); ++i) {
        __builtin_prefetch(of_rows + rows[std::min(i + kAhead, rows.size() - 1)]);
        const uint8_t region = of_rows[rows[i]];
        regions[i] = region;
        ++counts[region];
    }
    const auto all = distances(query_code);
    std::array<uint64_t, count_max> sorted;
    for (uint32_t i = 0; i < count_max; ++i) sorted[i] = uint64_t{all[i]} << 8 | i;
    std::ranges::sort(sorted);
    uint32_t size = 0;
    for (const uint64_t each : sorted) size += std::exchange(counts[each & 0xFF], size);
    counts[none] = size;
    out.rows.resize(rows.size());
    uint32_t* const ordered = out.rows.data();
    for (size_t i = 0; i < rows.size(); ++i) ordered[counts[regions[i]]++] = rows[i];
    out.ends = counts;
    out.rows.resize(size);
    return out;
}

}  // namespace grape::index::packing
