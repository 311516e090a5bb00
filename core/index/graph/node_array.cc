#include "core/index/graph/node_array.h"

#include <algorithm>
#include <bit>

#include "core/base/check.h"
#include "core/vector/codes/code_distance.h"

namespace grape::index::graph {

base::Status NodeArray::place(uint64_t offset, size_t stride, uint32_t count, bool may_map) {
    constexpr uint64_t kPieceBytes = 64u << 10;
    offset_ = offset;
    stride_ = stride;
    count_ = count;
    if (!may_map || stride == 0 || blob_.placement() == storage::Placement::cold) return {};
    const uint64_t wanted = blob_.placement() == storage::Placement::pinned
                                ? uint64_t{1} << 32
                                : std::max<uint64_t>(kPieceBytes / stride, 1);
    piece_shift_ = static_cast<uint32_t>(std::countr_zero(std::bit_floor(wanted)));
    unchecked_ = piece_of(count - 1) + 1;
    checked_ = std::vector<std::atomic<uint8_t>>(unchecked_);
    GRAPE_ASSIGN(const storage::BlobView first, read(0, 1));
    if (reinterpret_cast<uintptr_t>(first.bytes().data()) % vector::codes::kCodeLineBytes == 0)
        memory_ = first.bytes().data();
    return checked_.size() == 1 ? check(0) : base::Status();
}

base::Result<storage::BlobView> NodeArray::read(uint32_t first, uint32_t count) const {
    GRAPE_DCHECK(uint64_t{first} + count <= count_);
    base::Result<storage::BlobView> view =
        blob_.read(offset_ + uint64_t{stride_} * first, uint64_t{stride_} * count);
    if (view.status().code() == base::Code::corrupt)
        is_damaged_.store(true, std::memory_order_relaxed);
    return view;
}

void NodeArray::announce(uint32_t first, uint32_t count) const {
    GRAPE_DCHECK(uint64_t{first} + count <= count_);
    blob_.announce(offset_ + uint64_t{stride_} * first, uint64_t{stride_} * count);
}

base::Status NodeArray::check(uint32_t node) const {
    const uint64_t nodes = uint64_t{1} << piece_shift_, first = piece_of(node) * nodes;
    GRAPE_TRY(
        read(static_cast<uint32_t>(first), static_cast<uint32_t>(std::min(nodes, count_ - first)))
            .status());
    if (checked_[piece_of(node)].exchange(1, std::memory_order_acq_rel) == 0)
        unchecked_.fetch_sub(1, std::memory_order_acq_rel);
    return {};
}

base::Status NodeArray::check_all() const {
    for (uint64_t piece = 0; piece < checked_.size(); ++piece) {
        const auto node = static_cast<uint32_t>(piece << piece_shift_);
        if (!is_checked(node)) GRAPE_TRY(check(node));
    }
    return {};
}

}  // namespace grape::index::graph
