#include "core/engine/snapshot/cache_loan.h"

namespace grape::engine::snapshot {

void CacheLoan::start(std::weak_ptr<storage::BlobStore> blobs, uint64_t own_bytes,
                      uint64_t lent_bytes_max) {
    blobs_ = std::move(blobs);
    own_bytes_ = own_bytes;
    lent_bytes_max_ = lent_bytes_max;
    spare_bytes_ = lent_bytes_max / 32;
    resize();
}

void CacheLoan::on_taken(uint64_t bytes) noexcept {
    used_bytes_ += bytes;
    if (used_bytes_ > withheld_bytes_) resize();
}

void CacheLoan::on_given_back(uint64_t bytes) noexcept {
    used_bytes_ -= bytes;
    if (used_bytes_ + 2 * spare_bytes_ < withheld_bytes_) resize();
}

// Meanwhile nothing counts as withheld, so that each new reservation waits for the result.
void CacheLoan::resize() noexcept {
    const std::shared_ptr<storage::BlobStore> blobs = blobs_.lock();
    if (blobs == nullptr) return;
    const base::MutexLock lock(mutex_);
    // Another thread may have done it.
    const uint64_t used = used_bytes_;
    if (used < withheld_bytes_ && withheld_bytes_ <= used + 2 * spare_bytes_) return;
    withheld_bytes_ = 0;
    const uint64_t withheld = used_bytes_ + spare_bytes_;
    const uint64_t lent = lent_bytes_max_ - std::min(withheld, lent_bytes_max_);
    if (blobs->resize_cache(static_cast<size_t>(own_bytes_ + lent)) > spare_bytes_ / 2) {
        trimmer_.trim_soon();
    }
    withheld_bytes_ = withheld;
}

}  // namespace grape::engine::snapshot
