// Partitions: an index of one segment that is quick to build (an inverted file). It clusters the
// codes of n vectors into sqrt(n) partitions by k-means. A search scans the partitions with the
// nearest centroids. The build measures against exact scores how many of them a search needs.
//
// Invariant: a vector is in the partition of its nearest centroid. Except with the dot product, a
// search for the same vector scans that partition first. Immutable.
#pragma once

#include <functional>
#include <memory>

#include "core/base/memory_budget.h"
#include "core/index/unindexed/code_scan.h"

namespace grape::index::unindexed {

class Partitions {
  public:
    // The segment must not be empty, and `memory` must outlive the result. Returns Code::nomem if
    // the codes do not fit into `memory`, and Code::cancelled if `stop` returns true.
    static base::Result<std::shared_ptr<const Partitions>> build(const SegmentView& segment,
                                                                 const graph::GraphShape& shape,
                                                                 base::MemoryBudget& memory,
                                                                 const std::function<bool()>& stop);

    // Adds the nearest unindexed vectors to the query's heap. `results` is the wanted number of
    // results; with more of them, more partitions are scanned.
    base::Status search(const SegmentView& segment, const FlatQuery& query, uint64_t results) const;
    // The share of the partitions that a search for ten results scans.
    double scanned_share() const { return probes_ / static_cast<double>(lists_.size()); }
    size_t heap_bytes() const;

  private:
    Partitions(const graph::GraphShape& shape, uint32_t count);
    base::Result<graph::Blocks> encode(const VectorSegment& data,
                                       std::span<const uint32_t> positions);
    void cluster(const graph::Blocks& codes);
    void fill(const graph::Blocks& codes, std::span<const uint32_t> positions,
              std::span<const uint32_t> partition_of);
    base::Status choose_probes(const VectorSegment& data, std::span<const uint32_t> positions,
                               std::span<const uint32_t> partition_of,
                               const std::function<bool()>& stop);
    std::vector<uint32_t> distances(const uint8_t* code) const;
    uint32_t nearest(const uint8_t* code) const;
    std::vector<uint32_t> ranking(const uint8_t* code) const;

    const graph::GraphShape shape_;
    base::MemoryHold hold_;
    graph::CodeScale scale_;
    std::vector<CodeList> lists_;
    std::vector<uint32_t> zeros_;  // positions of zero vectors, which are in no list
    graph::AlignedBytes centroid_codes_;
    std::vector<uint8_t*> centroids_;  // in centroid_codes_, one for each list
    uint32_t probes_ = 1;              // the number of lists to scan
};

}  // namespace grape::index::unindexed
