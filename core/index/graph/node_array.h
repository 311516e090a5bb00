// NodeArray: a part of a graph's file that has the same number of bytes for each node.
//
// A mapped file verifies the checksum of a page when it is first read through the blob. So each
// *piece* of several nodes must be read that way once, before searches use the memory directly.
//
// Thread-safe after place().
#pragma once

#include <atomic>
#include <vector>

#include "storage/blob.h"

namespace grape::index::graph {

class NodeArray {
  public:
    // `blob` must outlive this object. Errors with Code::corrupt set `is_damaged`.
    NodeArray(const storage::Blob& blob, std::atomic<bool>& is_damaged)
        : blob_(blob), is_damaged_(is_damaged) {}
    // The array must lie within the blob. Without `may_map`, memory() stays null.
    base::Status place(uint64_t offset, size_t stride, uint32_t count, bool may_map = true);

    uint64_t offset() const { return offset_; }  // in the blob
    size_t stride() const { return stride_; }
    base::Result<storage::BlobView> read(uint32_t first, uint32_t count) const;
    // Tells the disk that read() will be called.
    void announce(uint32_t first, uint32_t count) const;

    // Aligned to 64 bytes; null if nodes must be read one by one (placement `cold`).
    const uint8_t* memory() const { return memory_; }
    bool all_checked() const { return unchecked_.load(std::memory_order_acquire) == 0; }
    bool is_checked(uint32_t node) const {
        return checked_[piece_of(node)].load(std::memory_order_acquire) != 0;
    }
    base::Status check(uint32_t node) const;
    base::Status check_all() const;
    size_t heap_bytes() const { return checked_.size(); }

  private:
    uint32_t piece_of(uint32_t node) const {
        return static_cast<uint32_t>(uint64_t{node} >> piece_shift_);
    }

    const storage::Blob& blob_;
    std::atomic<bool>& is_damaged_;
    uint64_t offset_ = 0;
    size_t stride_ = 0;
    uint32_t count_ = 0, piece_shift_ = 0;
    const uint8_t* memory_ = nullptr;
    mutable std::vector<std::atomic<uint8_t>> checked_;  // by piece
    mutable std::atomic<uint32_t> unchecked_{0};
};

}  // namespace grape::index::graph
