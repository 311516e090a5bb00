#include "core/index/graph/link_choice.h"

#include <algorithm>
#include <array>

#include "core/vector/codes/wide_codes.h"

namespace grape::index::graph {

void read_links(const Blocks& blocks, uint32_t node, std::vector<uint32_t>& out) {
    const uint8_t* const links = blocks.links(node);
    out.resize(link_count(links, blocks.shape.degree));
    for (uint32_t i = 0; i < out.size(); ++i) out[i] = link_at(links, i);
}

LinkChooser::LinkChooser(const Blocks& blocks, vector::codes::CodeMeasure measure)
    : blocks_(blocks), measure_(measure), kernel_(vector::codes::code_distances(measure)) {}

bool LinkChooser::passed_over(uint32_t node, uint32_t bound) {
    constexpr size_t kAtOnce = 4;
    const uint8_t* code = blocks_.code(node);
    std::array<uint32_t, kAtOnce> distances{};
    distances.fill(UINT32_MAX);
    const size_t size = std::min(kAtOnce, codes_.size());
    for (size_t first = 0; first < codes_.size(); first += kAtOnce) {
        const size_t at = std::min(first, codes_.size() - size);  // the last step may overlap
        kernel_(code, &codes_[at], size, blocks_.shape.code_bytes, distances.data());
        if (std::ranges::min(distances) <= bound) return true;
    }
    return false;
}

bool LinkChooser::is_one_cluster(const CandidatePool& pool, uint32_t tenth) const {
    constexpr size_t kSamples = 8;
    constexpr std::ptrdiff_t kNearMin = 3;
    const uint32_t half = pool.bound() / 2;  // the bound of a pool with free places is too large
    using enum vector::codes::CodeMeasure;
    if ((measure_ != squares && measure_ != bits) || half > tenth) return false;
    const size_t size = pool.answers();
    const uint8_t* codes[kSamples];
    uint32_t distances[kSamples];
    for (size_t i = 0; i < kSamples; ++i)
        codes[i] = blocks_.code(pool.node_at((2 * i + 1) * size / (2 * kSamples)));
    kernel_(blocks_.code(pool.node_at(size - 1)), codes, kSamples, blocks_.shape.code_bytes,
            distances);
    return std::ranges::count_if(distances, [half](uint32_t each) { return each < half; }) >=
           kNearMin;
}

std::span<const uint32_t> LinkChooser::choose(std::span<const uint64_t> candidates,
                                              uint32_t links_max) {
    chosen_.clear();
    codes_.clear();
    for (const uint64_t candidate : candidates) {
        if (chosen_.size() == links_max) break;
        // An equal code is as near to all candidates as the node, and must not replace their links.
        if (link_distance(candidate) == 0) {
            if (chosen_.empty()) chosen_.push_back(linked_node(candidate));
            continue;
        }
        if (passed_over(linked_node(candidate), link_distance(candidate))) continue;
        chosen_.push_back(linked_node(candidate));
        codes_.push_back(blocks_.code(chosen_.back()));
    }
    return chosen_;
}

std::span<const uint32_t> LinkChooser::choose_more(std::span<const uint32_t> links,
                                                   std::span<const uint64_t> candidates,
                                                   uint32_t links_max) {
    using vector::codes::CodeMeasure, vector::codes::distance_of_float;
    using vector::codes::float_of_distance;
    chosen_.clear();
    codes_.clear();
    for (const uint32_t link : links) codes_.push_back(blocks_.code(link));
    for (const uint64_t candidate : candidates) {
        if (codes_.size() == links_max) break;
        const uint32_t distance = link_distance(candidate);
        const uint32_t bound = measure_ == CodeMeasure::squares
                                   ? distance / 4 * 3
                                   : distance_of_float(float_of_distance(distance) * 0.75F);
        if (passed_over(linked_node(candidate), bound)) continue;
        chosen_.push_back(linked_node(candidate));
        codes_.push_back(blocks_.code(chosen_.back()));
    }
    for (const uint64_t candidate : candidates) {
        if (links.size() + chosen_.size() == links_max) break;
        const uint32_t node = linked_node(candidate);
        if (std::ranges::find(chosen_, node) == chosen_.end()) chosen_.push_back(node);
    }
    return chosen_;
}

std::span<const uint64_t> LinkChooser::measure(uint32_t node, std::span<const uint32_t> others) {
    codes_.clear();
    for (const uint32_t other : others) codes_.push_back(blocks_.code(other));
    distances_.resize(others.size());
    kernel_(blocks_.code(node), codes_.data(), codes_.size(), blocks_.shape.code_bytes,
            distances_.data());
    measured_.resize(others.size());
    std::ranges::transform(distances_, others, measured_.begin(), make_link);
    sorter_.sort(measured_);
    return measured_;
}

}  // namespace grape::index::graph
