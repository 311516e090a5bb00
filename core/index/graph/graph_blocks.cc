#include "core/index/graph/graph_blocks.h"

#include <utility>

#include "core/base/system/memory.h"

namespace grape::index::graph {

GraphMemory::GraphMemory(GraphMemory&& other) noexcept
    : data_(std::exchange(other.data_, nullptr)),
      size_(std::exchange(other.size_, 0)),
      scratch_(std::move(other.scratch_)) {}

GraphMemory& GraphMemory::operator=(GraphMemory&& other) noexcept {
    if (this != &other) {
        release();
        data_ = std::exchange(other.data_, nullptr);
        size_ = std::exchange(other.size_, 0);
        scratch_ = std::move(other.scratch_);
    }
    return *this;
}

base::Status GraphMemory::allocate(size_t size) {
    release();
    if (size == 0) return {};
    data_ = base::system::allocate_pages(size, size >= 2 * base::system::kHugePageBytes);
    if (data_ == nullptr)
        return base::Status::make_nomem("graph: cannot allocate ", size, " bytes");
    size_ = size;
    return {};
}

void GraphMemory::use(std::unique_ptr<storage::ScratchMemory> scratch) {
    release();
    data_ = scratch->data();
    size_ = scratch->size();
    scratch_ = std::move(scratch);
}

void GraphMemory::release() {
    if (data_ != nullptr && scratch_ == nullptr) base::system::free_pages(data_, size_);
    scratch_.reset();
    data_ = nullptr;
    size_ = 0;
}

}  // namespace grape::index::graph
