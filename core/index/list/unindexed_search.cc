#include "core/index/list/unindexed_search.h"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <new>
#include <utility>

#include "core/index/list/candidates.h"
#include "core/index/list/centres.h"

namespace grape::index::list {

using base::Result;
using base::Status;

namespace {

// A block of codes covers this many bytes of vectors. Making one takes about two milliseconds, so
// the first search after a large commit is not slow.
constexpr uint32_t kBlockBytes = 1u << 20;
// An in-memory segment gets a new block only once it has this many more vectors; until then, these
// get exact scores.
constexpr uint32_t kBlockVectorsMin = 128, kBlockVectorsMinOfSearch = 1024;
constexpr uint32_t kCentreSample = 32;
// Shorter vectors have too coarse codes, and are quick to compare.
constexpr uint32_t kCodeDimsMin = 48;
constexpr double kCodeDeviations = 2.8;

// The codes of some vectors of a segment; their items are positions. Immutable once it is in the
// list.
struct CodeBlock {
    std::vector<uint8_t> bytes;
    std::optional<CodeList> list;  // of `bytes`; missing if there are no vectors
    uint32_t end = 0;              // this and earlier blocks cover all positions below
    base::MemoryHold hold;
    bool repeats_centre = false;  // of the list in the block before
    std::atomic<CodeBlock*> next{nullptr};
};

// A large import is left to the partitions. Its codes would take long and might not fit.
bool are_few(const Space& space, std::span<const SegmentView> segments) {
    constexpr uint64_t kVectorBytesMax = 1u << 30;
    uint64_t count = 0;
    for (const SegmentView& segment : segments) count += segment.uncovered();
    return count * space.row_bytes() <= kVectorBytesMax;
}

// Replaces `mean` by the centre of a list if that makes the codes hardly coarser. A search needs
// tables for each centre, which take as long as 200 codes.
bool adopt_centre(const Space& space, const CodeList& list, std::vector<float>& mean) {
    constexpr float kRadiusPart = 0.35F;  // two samples of the same vectors are 0.25 apart
    std::vector<float> centre(mean.size());
    std::memcpy(centre.data(), list.centre(), centre.size() * sizeof(float));
    float apart = 0;
    space.distances(mean.data(), centre.data(), 1, &apart);
    if (!(apart < kRadiusPart * list.header().usual_radius)) return false;
    mean = std::move(centre);
    return true;
}

}  // namespace

class SegmentCodes {
  public:
    SegmentCodes(const Space& space, base::MemoryBudget* memory) : space_(space), memory_(memory) {}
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
    Result<bool> extend(const SegmentView& segment, uint32_t count_min);

  private:
    Result<bool> add_block(const SegmentView& segment, uint32_t count_min)
        GRAPE_REQUIRES(encoding_);
    Status fill(const SegmentView& segment, CodeBlock& block) const GRAPE_REQUIRES(encoding_);

    const Space& space_;
    base::MemoryBudget* const memory_;
    std::atomic<CodeBlock*> first_{nullptr};
    base::Mutex encoding_;
    CodeBlock* last_ GRAPE_GUARDED_BY(encoding_) = nullptr;
};

Result<bool> SegmentCodes::extend(const SegmentView& segment, uint32_t count_min) {
    if (!encoding_.try_lock()) return false;
    Result<bool> added = false;
    try {
        added = add_block(segment, count_min);
    } catch (const std::bad_alloc&) {
    }
    encoding_.unlock();
    if (!added.ok() && added.status().code() == base::Code::nomem) return false;
    return added;
}

Result<bool> SegmentCodes::add_block(const SegmentView& segment, uint32_t count_min) {
    const uint32_t first = last_ == nullptr ? 0 : last_->end;
    if (first >= segment.length) return false;
    if (!segment.data->in_file() && segment.length - first < count_min) return false;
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
    const ListLayout layout{space_.dim(), space_.bits()};
    size_t size_max = std::max<size_t>(kBlockBytes / space_.row_bytes(), 1);
    // The rest would be too small for a block.
    if (segment.length - block.end < size_max + kBlockVectorsMin) size_max += kBlockVectorsMin;
    std::vector<uint32_t> positions;
    for (; block.end < segment.length && positions.size() < size_max; ++block.end) {
        if (!segment.is_covered(block.end)) positions.push_back(block.end);
    }
    if (positions.empty()) return {};
    if (memory_ != nullptr) block.hold = base::MemoryHold(*memory_);
    GRAPE_TRY(block.hold.grow(layout.list_bytes(positions.size()), "quantised vectors"));
    GRAPE_ASSIGN(std::vector<float> centre,
                 mean_of(space_, *segment.data, positions, kCentreSample));
    block.repeats_centre =
        last_ != nullptr && last_->list && adopt_centre(space_, *last_->list, centre);
    EntryEncoder encoder(space_, layout.bits);
    Point point;
    std::vector<uint8_t> bytes(positions.size() * layout.entry_bytes());
    std::vector<const uint8_t*> entries;
    VectorBlock vectors;
    for (const uint32_t position : positions) {
        if (position >= vectors.first + vectors.count) {
            const uint32_t wanted = block_positions(segment.data->row_bytes());
            GRAPE_ASSIGN(vectors,
                         segment.data->block(position, std::min(wanted, block.end - position)));
        }
        space_.point_of_stored(vectors.at(position).data(), point);
        uint8_t* const entry = &bytes[entries.size() * layout.entry_bytes()];
        encoder.encode(point, centre.data(), position, entry);
        entries.push_back(entry);
    }
    block.bytes = make_list(layout, centre.data(), entries);
    block.list = CodeList::parse(layout, block.bytes);
    return {};
}

bool UnindexedVectors::has_codes() const {
    return Space::suits(space_.shape()) && space_.dim() >= kCodeDimsMin;
}

Status UnindexedVectors::search(std::span<const SegmentView> segments, const FlatQuery& query) {
    const auto is_left = [](const SegmentView& segment) { return segment.uncovered() != 0; };
    if (std::ranges::none_of(segments, is_left)) return {};
    if (!has_codes()) {
        return flat_search(segments, space_.shape(), std::span(&query, 1), FlatScope::unindexed);
    }
    const auto find = [segments](const Estimate& entry) -> Result<Place> {
        const SegmentView& segment = segments[entry.list];
        Place place{segment.data.get(), entry.item};
        // The vector may be newer than the snapshot.
        if (entry.item >= segment.length || segment.deleted.test(entry.item)) {
            return Place();
        }
        GRAPE_TRY(segment.data->rows(entry.item, std::span(&place.row, 1)));
        return place;
    };
    Candidates candidates(space_, query, Candidates::Items::others, find, kCodeDeviations);
    ListScanner::Frame frame;
    const bool extends = are_few(space_, segments);
    for (uint32_t number = 0; number < segments.size(); ++number) {
        const SegmentView& segment = segments[number];
        if (!is_left(segment)) continue;
        const std::shared_ptr<SegmentCodes> codes = codes_of(segment);
        const bool grows = number + 1 == segments.size();
        const uint32_t count_min = grows ? kBlockVectorsMinOfSearch : kBlockVectorsMin;
        if (extends) GRAPE_TRY(codes->extend(segment, count_min).status());
        uint32_t end = 0;
        for (const CodeBlock* block = codes->first(); block != nullptr && end < segment.length;
             block = block->next.load(std::memory_order_acquire)) {
            if (!block->repeats_centre) frame.step = 0;
            if (block->list) GRAPE_TRY(candidates.add(*block->list, number, &frame).status());
            end = block->end;
        }
        GRAPE_TRY(search_unindexed(segment, end, segment.length, space_.shape(), query));
    }
    return candidates.finish();
}

Status UnindexedVectors::encode(std::span<const SegmentView> segments) {
    if (!has_codes() || !are_few(space_, segments)) return {};
    for (const SegmentView& segment : segments) {
        if (segment.uncovered() == 0) continue;
        const std::shared_ptr<SegmentCodes> codes = codes_of(segment);
        for (bool added = true; added;) {
            GRAPE_ASSIGN(added, codes->extend(segment, kBlockVectorsMin));
        }
    }
    return {};
}

std::shared_ptr<SegmentCodes> UnindexedVectors::codes_of(const SegmentView& segment) {
    const base::MutexLock lock(mutex_);
    std::erase_if(codes_, [](const auto& each) { return each.first.expired(); });
    if (const auto found = codes_.find(segment.data); found != codes_.end()) return found->second;
    // Allocate first, so that a failure leaves no null entry.
    auto codes = std::make_shared<SegmentCodes>(space_, memory_);
    return codes_[segment.data] = std::move(codes);
}

size_t UnindexedVectors::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t sum = 0;
    for (const auto& [segment, codes] : codes_) {
        for (const CodeBlock* block = codes->first(); block != nullptr;
             block = block->next.load(std::memory_order_acquire)) {
            sum += sizeof(*block) + block->bytes.size();
        }
    }
    return sum;
}

}  // namespace grape::index::list
