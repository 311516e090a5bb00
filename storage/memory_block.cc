#include "storage/memory_block.h"

#include <cstring>

#include "core/base/result.h"
#include "core/base/system/memory.h"

namespace grape::storage {

using base::Status;
using base::system::kHugePageBytes;

MemoryBlock& MemoryBlock::operator=(MemoryBlock&& other) noexcept {
    if (this == &other) return *this;
    release();
    data_ = std::exchange(other.data_, nullptr);
    size_ = std::exchange(other.size_, 0);
    return *this;
}

Status MemoryBlock::allocate(size_t size) {
    release();
    if (size == 0) return {};
    if (size > SIZE_MAX - 2 * kHugePageBytes)
        return Status::make_nomem("cannot allocate ", size, " bytes");
    const size_t page = base::system::page_bytes(), rounded = (size + page - 1) / page * page;
    data_ = base::system::allocate_pages(rounded, rounded >= 2 * kHugePageBytes);
    if (data_ == nullptr) return Status::make_nomem("cannot allocate ", size, " bytes");
    size_ = rounded;
    return {};
}

Status MemoryBlock::grow(size_t size) {
    if (size <= size_) return {};
    MemoryBlock larger;
    GRAPE_TRY(larger.allocate(size));
    if (size_ != 0) std::memcpy(larger.data_, data_, size_);
    *this = std::move(larger);
    return {};
}

void MemoryBlock::make_read_only() {
    if (data_ != nullptr) base::system::make_read_only(data_, size_);
}

void MemoryBlock::release() {
    if (data_ != nullptr) base::system::free_pages(data_, size_);
    data_ = nullptr;
    size_ = 0;
}

}  // namespace grape::storage
