#include "core/index/unindexed/unindexed_search.h"

#include <algorithm>
#include <atomic>
#include <new>
#include <utility>

#include "core/index/unindexed/code_scan.h"

namespace grape::index::unindexed {

using base::Result;
using base::Status;

namespace {

// A block of codes covers this many bytes of vectors. Making one takes about half a millisecond, so
// the first search after a large commit is not slow. An in-memory segment gets a new block only
// once it has kBlockVectorsMin more vectors; until then, these get exact scores.
constexpr uint32_t kBlockBytes = 1u << 20, kBlockVectorsMin = 128;

// The codes of some unindexed vectors of a segment. Immutable once it is in the list.
struct CodeBlock : CodeList {
    uint32_t end = 0;  // this and earlier blocks cover all positions below
    base::MemoryHold hold;
    std::atomic<CodeBlock*> next{nullptr};
};

}  // namespace

class SegmentCodes {
  public:
    SegmentCodes(const graph::GraphSegment& graph, base::MemoryBudget* memory)
        : graph_(graph), memory_(memory) {}
    ~SegmentCodes() {
        for (CodeBlock* block = first_.load(); block != nullptr;) {
            delete std::exchange(block, block->next.load());
        }
    }
    SegmentCodes(const SegmentCodes&) = delete;
    SegmentCodes& operator=(const SegmentCodes&) = delete;

    const CodeBlock* first() const { return first_.load(std::memory_order_acquire); }
    // Quantises the next vectors that have no code yet and adds them as a block. Returns false if
    // there are none, too few for a block or not enough memory, or if another thread is adding a
    // block.
    Result<bool> extend(const SegmentView& segment);

  private:
    Result<bool> add_block(const SegmentView& segment) GRAPE_REQUIRES(encoding_);
    Status fill(const SegmentView& segment, CodeBlock& block) const;

    const graph::GraphSegment& graph_;
    base::MemoryBudget* const memory_;
    std::atomic<CodeBlock*> first_{nullptr};
    base::Mutex encoding_;
    CodeBlock* last_ GRAPE_GUARDED_BY(encoding_) = nullptr;
};

Result<bool> SegmentCodes::extend(const SegmentView& segment) {
    if (!encoding_.try_lock()) return false;
    Result<bool> added = false;
    try {
        added = add_block(segment);
    } catch (const std::bad_alloc&) {
    }
    encoding_.unlock();
    if (!added.ok() && added.status().code() == base::Code::nomem) return false;
    return added;
}

Result<bool> SegmentCodes::add_block(const SegmentView& segment) {
    const uint32_t first = last_ == nullptr ? 0 : last_->end;
    if (first >= segment.length) return false;
    if (!segment.data->in_file() && segment.length - first < kBlockVectorsMin) return false;
    auto block = std::make_unique<CodeBlock>();
    block->end = first;
    GRAPE_TRY(fill(segment, *block));
    std::atomic<CodeBlock*>& link = last_ == nullptr ? first_ : last_->next;
    last_ = block.release();
    link.store(last_, std::memory_order_release);
    return true;
}

// Includes deleted vectors, because older snapshots may still contain them.
Status SegmentCodes::fill(const SegmentView& segment, CodeBlock& block) const {
    const size_t row_bytes = segment.data->row_bytes(), code_bytes = graph_.shape().code_bytes();
    const auto size_max = static_cast<uint32_t>(std::max<size_t>(kBlockBytes / row_bytes, 1));
    const uint32_t size =
        std::min({size_max, segment.length - block.end, segment.length - segment.indexed.count()});
    if (memory_ != nullptr) block.hold = base::MemoryHold(*memory_);
    GRAPE_TRY(block.hold.grow(size * (code_bytes + sizeof(uint32_t)), "quantised vectors"));
    block.positions.reserve(size);
    block.codes.resize(size * code_bytes);
    uint8_t* const codes = block.codes.data();
    std::vector<float> scratch;
    while (block.end < segment.length && block.positions.size() < size) {
        const auto left = static_cast<uint32_t>(size - block.positions.size());
        uint32_t count = 0;
        while (count < std::min(left, segment.length - block.end) &&
               !segment.indexed.test(block.end + count)) {
            ++count;
        }
        if (count == 0) {
            ++block.end;
            continue;
        }
        GRAPE_ASSIGN(const VectorBlock vectors, segment.data->block(block.end, count));
        for (uint32_t i = 0; i < vectors.count; ++i) {
            uint8_t* const code = codes + block.positions.size() * code_bytes;
            const bool comparable =
                graph_.scale().encode(vectors.vectors + i * row_bytes, code, scratch);
            block.comparable = block.comparable && comparable;
            block.positions.push_back(block.end++);
        }
    }
    return {};
}

Status UnindexedVectors::search(std::span<const SegmentView> segments, const FlatShape& shape,
                                const FlatQuery& query) {
    const auto unindexed = [](const SegmentView& segment) { return segment.unindexed() != 0; };
    if (std::none_of(segments.begin(), segments.end(), unindexed)) return {};
    if (graph_->shape().has_floats) {
        return flat_search(segments, shape, std::span(&query, 1), FlatScope::unindexed);
    }
    const CodeQuery coded(graph_->shape(), graph_->scale(), query.query);
    for (const SegmentView& segment : segments) {
        if (!unindexed(segment)) continue;
        const std::shared_ptr<SegmentCodes> codes = codes_of(segment);
        GRAPE_TRY(codes->extend(segment).status());
        uint32_t end = 0;
        for (const CodeBlock* block = codes->first(); block != nullptr;
             block = block->next.load(std::memory_order_acquire)) {
            GRAPE_TRY(scan_codes(segment, *block, coded, shape, query));
            end = block->end;
        }
        GRAPE_TRY(search_unindexed(segment, end, segment.length, shape, query));
    }
    return {};
}

Status UnindexedVectors::encode(std::span<const SegmentView> segments) {
    for (const SegmentView& segment : segments) {
        if (segment.unindexed() == 0 || graph_->shape().has_floats) continue;
        const std::shared_ptr<SegmentCodes> codes = codes_of(segment);
        for (bool added = true; added;) {
            GRAPE_ASSIGN(added, codes->extend(segment));
        }
    }
    return {};
}

std::shared_ptr<SegmentCodes> UnindexedVectors::codes_of(const SegmentView& segment) {
    const base::MutexLock lock(mutex_);
    std::erase_if(codes_, [](const auto& each) { return each.first.expired(); });
    if (const auto found = codes_.find(segment.data); found != codes_.end()) return found->second;
    // Allocate first, so that a failure leaves no null entry.
    auto codes = std::make_shared<SegmentCodes>(*graph_, memory_);
    return codes_[segment.data] = std::move(codes);
}

size_t UnindexedVectors::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t sum = 0;
    for (const auto& [segment, codes] : codes_) {
        for (const CodeBlock* block = codes->first(); block != nullptr;
             block = block->next.load(std::memory_order_acquire)) {
            sum += sizeof(*block) + block->heap_bytes();
        }
    }
    return sum;
}

}  // namespace grape::index::unindexed
