#include "core/index/unindexed/segment_partitions.h"

#include "core/base/nomem.h"

namespace grape::index::unindexed {
namespace {

// A graph of fewer vectors is finished within seconds.
constexpr uint64_t kUnindexedMin = 50'000;
constexpr uint32_t kSegmentVectorsMin = 1024;

bool many_are_unindexed(std::span<const SegmentView> segments) {
    uint64_t count = 0;
    for (const SegmentView& segment : segments) count += segment.unindexed();
    return count >= kUnindexedMin;
}

// Partitions are tuned for all vectors of their segment, so most of these must still be unindexed.
bool suits_partitions(const SegmentView& segment) {
    return segment.length >= kSegmentVectorsMin && segment.unindexed() >= segment.length / 2 &&
           segment.data->in_file();
}

}  // namespace

bool SegmentPartitions::was_tried(const SegmentView& segment) const {
    const base::MutexLock lock(mutex_);
    return partitions_.contains(segment.data);
}

std::shared_ptr<const Partitions> SegmentPartitions::find(const SegmentView& segment) const {
    if (!suits_partitions(segment)) return nullptr;
    const base::MutexLock lock(mutex_);
    const auto found = partitions_.find(segment.data);
    return found == partitions_.end() ? nullptr : found->second;
}

bool SegmentPartitions::can_search(Segments segments) {
    if (!many_are_unindexed(segments)) return false;
    bool any = false;
    for (const SegmentView& segment : segments) {
        if (find(segment) != nullptr) {
            any = true;
        } else if (suits_partitions(segment) && !was_tried(segment)) {
            requested_.store(true, std::memory_order_relaxed);
        }
    }
    return any;
}

base::Result<std::vector<SegmentView>> SegmentPartitions::search(Segments segments,
                                                                 const FlatQuery& query,
                                                                 uint64_t results) const {
    std::vector<SegmentView> others;
    for (const SegmentView& segment : segments) {
        if (const std::shared_ptr<const Partitions> partitions = find(segment)) {
            GRAPE_TRY(partitions->search(segment, query, results));
        } else {
            others.push_back(segment);
        }
    }
    return others;
}

void SegmentPartitions::build(Segments segments, const graph::GraphShape& shape,
                              base::MemoryBudget& memory, const std::function<bool()>& stop) {
    release(segments);
    if (!many_are_unindexed(segments)) return;
    for (const SegmentView& segment : segments) {
        if (!suits_partitions(segment) || was_tried(segment)) continue;
        std::shared_ptr<const Partitions> partitions;
        const base::Status built = base::catch_nomem([&]() -> base::Status {
            GRAPE_ASSIGN(partitions, Partitions::build(segment, shape, memory, stop));
            return {};
        });
        if (built.code() == base::Code::cancelled) return;
        const base::MutexLock lock(mutex_);
        partitions_[segment.data] = std::move(partitions);
    }
}

void SegmentPartitions::release(Segments segments) {
    decltype(partitions_) old;  // freed after the lock is released
    const base::MutexLock lock(mutex_);
    old.swap(partitions_);
    if (!many_are_unindexed(segments)) return;
    for (const SegmentView& segment : segments) {
        if (suits_partitions(segment)) partitions_.insert(old.extract(segment.data));
    }
}

size_t SegmentPartitions::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t sum = 0;
    for (const auto& [segment, partitions] : partitions_) {
        if (partitions != nullptr) sum += partitions->heap_bytes();
    }
    return sum;
}

}  // namespace grape::index::unindexed
