// CachedNodes and ColdNodes: read the nodes of a GraphSegment for beam_search() and SketchSearch.
// CachedNodes reads a mapped file and verifies its checksums at first use; ColdNodes reads each
// block from the file. MemoryNodes in beam_search.h reads memory that is already verified.
// Not thread-safe: each object belongs to one search.
#pragma once

#include <array>
#include <cstring>
#include <numeric>

#include "core/index/graph/beam_search.h"
#include "core/index/graph/graph_segment.h"

namespace grape::index::graph {

class CachedNodes : public MemoryNodes {
  public:
    explicit CachedNodes(const GraphSegment& segment)
        : MemoryNodes(segment.blocks().memory(), segment.block_shape(), segment.sketches().memory(),
                      segment.sketches().stride()),
          segment_(segment) {}

    bool links(uint32_t node, const uint8_t** out) {
        return check(segment_.blocks(), {&node, 1}) && MemoryNodes::links(node, out);
    }
    bool codes(const uint32_t* nodes, size_t size, const uint8_t** out) {
        return check(segment_.blocks(), {nodes, size}) && MemoryNodes::codes(nodes, size, out);
    }
    bool block(uint32_t node, const uint8_t** out) { return codes(&node, 1, out); }
    bool sketches(std::span<const uint32_t> nodes, ScatteredEntries* out) {
        return check(segment_.sketches(), nodes) && MemoryNodes::sketches(nodes, out);
    }
    const base::Status& status() const { return status_; }

  private:
    bool check(const NodeArray& array, std::span<const uint32_t> nodes) {
        return array.all_checked() || check_each(array, nodes);
    }
    [[gnu::noinline]] bool check_each(const NodeArray& array, std::span<const uint32_t> nodes) {
        for (const uint32_t node : nodes) {
            if (array.is_checked(node)) continue;
            status_ = array.check(node);
            if (!status_.ok()) return false;
        }
        return true;
    }

    const GraphSegment& segment_;
    base::Status status_;
};

// Reads one block at a time and copies codes to aligned memory, which the distance kernels require.
// A disk serves many reads at once, so it gets the requests of a search.
class ColdNodes {
  public:
    explicit ColdNodes(const GraphSegment& segment)
        : segment_(segment),
          codes_(segment.codes()),
          code_bytes_(segment.shape().code_bytes()),
          page_shift_(static_cast<int>(std::bit_width(
              kSketchPageBytes / 2 / std::max<size_t>(segment.sketches().stride(), 1)))) {}

    const BlockShape& shape() const { return segment_.block_shape(); }
    bool links(uint32_t node, const uint8_t** out) {
        if (!read(segment_.blocks(), node, 1, view_)) return false;
        *out = view_.bytes().data() + shape().links_at();
        return true;
    }
    bool codes(const uint32_t* nodes, size_t size, const uint8_t** out) {
        buffer_.resize(size * code_bytes_);
        for (const uint32_t node : std::span(nodes, size > 1 && waits_for_disk() ? size : 0))
            codes_.announce(node, 1);
        uint8_t* at = buffer_.data();
        for (size_t i = 0; i < size; ++i, at += code_bytes_) {
            if (!read(codes_, nodes[i], 1, view_)) return false;
            std::memcpy(at, view_.bytes().data(), code_bytes_);
            out[i] = at;
        }
        return true;
    }
    // Copies the block to aligned memory, too.
    bool block(uint32_t node, const uint8_t** out) {
        if (!read(segment_.blocks(), node, 1, view_)) return false;
        buffer_.resize(view_.bytes().size());
        std::memcpy(buffer_.data(), view_.bytes().data(), view_.bytes().size());
        *out = buffer_.data();
        return true;
    }
    // Copies them next to each other.
    bool sketches(std::span<const uint32_t> nodes, ScatteredEntries* out) {
        static constexpr auto kPlaces = [] {
            std::array<uint32_t, SketchQuery::at_once> places{};
            std::iota(places.begin(), places.end(), 0U);
            return places;
        }();
        GRAPE_DCHECK(nodes.size() <= kPlaces.size());
        const size_t bytes = segment_.sketches().stride();
        sketches_.resize(kPlaces.size() * bytes + vector::codes::kEntryStepBytes);
        for (uint8_t* to = sketches_.data(); const uint32_t node : nodes) {
            const uint32_t first = node >> page_shift_ << page_shift_;
            Page& page = pages_[(node >> page_shift_) % pages_.size()];
            if (page.first != first) {
                if (!read(segment_.sketches(), first, page_size(first), page.view)) return false;
                page.first = first;
            }
            to = std::copy_n(page.view.bytes().data() + bytes * (node - first), bytes, to);
        }
        *out = {sketches_.data(), bytes, kPlaces.data(), static_cast<uint32_t>(nodes.size())};
        return true;
    }
    void request_block(uint32_t node) const {
        if (waits_for_disk()) segment_.blocks().announce(node, 1);
    }
    void request_sketches(std::span<const uint32_t> nodes) {
        for (const uint32_t node : nodes.first(waits_for_disk() ? nodes.size() : 0)) {
            const uint32_t first = node >> page_shift_ << page_shift_;
            if (std::exchange(pages_[(node >> page_shift_) % pages_.size()].announced, first) !=
                first)
                segment_.sketches().announce(first, page_size(first));
        }
    }
    ScatteredEntries plan_sketches(std::span<const uint32_t> nodes) {
        request_sketches(nodes);
        return {};
    }
    void prefetch_links(uint32_t) const {}
    const base::Status& status() const { return status_; }

  private:
    // Near nodes share pages of sketches, so a search keeps the last ones.
    struct Page {
        uint32_t first = kNoNode, announced = kNoNode;  // nodes
        storage::BlobView view;
    };

    bool waits_for_disk() const { return segment_.blob().waits_for_disk(); }
    uint32_t page_size(uint32_t first) const {
        return std::min(1u << page_shift_, shape().count - first);
    }
    bool read(const NodeArray& array, uint32_t first, uint32_t count, storage::BlobView& out) {
        auto view = array.read(first, count);
        if (!view.ok()) status_ = view.status();
        if (view.ok()) out = std::move(*view);
        return view.ok();
    }

    const GraphSegment& segment_;
    const NodeArray& codes_;
    const size_t code_bytes_;
    const int page_shift_;
    storage::BlobView view_;
    AlignedBytes buffer_, sketches_;
    std::array<Page, 256> pages_;
    base::Status status_;
};

}  // namespace grape::index::graph
