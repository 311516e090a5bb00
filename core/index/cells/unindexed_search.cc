#include "core/index/cells/unindexed_search.h"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <new>
#include <utility>

#include "core/index/cells/candidates.h"
#include "core/index/cells/centres.h"

namespace grape::index::cells {

using base::Result;
using base::Status;

namespace {

// A block of codes covers this many bytes of vectors. Making one takes about two milliseconds, so
// the first search after a large commit is not slow.
constexpr uint32_t kBlockBytes = 1u << 20;
// An in-memory segment gets a new block only once it has this many more vectors; until then, these
// get exact scores.
constexpr uint32_t kBlockVectorsMin = 128;
// A search leaves fewer than kVectorsLeftMax vectors for the next write to encode. No write may
// come, so only kSearchesWaitingMax searches wait for one.
constexpr uint32_t kVectorsLeftMax = 1024, kSearchesWaitingMax = 32;
constexpr uint32_t kCentreSample = 32;
// Shorter vectors have too coarse codes, and are quick to compare.
constexpr uint32_t kCodeDimsMin = 48;
constexpr float kCodeDeviations = 2.8F;

// The codes of some vectors of a segment; their items are positions. Immutable once it is in the
// list.
struct CodeBlock {
    std::vector<uint8_t> bytes;
    std::optional<CodeList> list;  // of `bytes`; missing if there are no vectors
    uint32_t end = 0;              // this and earlier blocks cover all positions below
    base::MemoryHold hold;
    std::atomic<CodeBlock*> next{nullptr};
};

// A large import is left to the cells. Its codes would take long and might not fit.
bool are_few(const Space& space, std::span<const SegmentView> segments) {
    constexpr uint64_t kVectorBytesMax = 1u << 30;
    uint64_t count = 0;
    for (const SegmentView& segment : segments) count += segment.uncovered();
    return count * space.row_bytes() <= kVectorBytesMax;
}

// Whether the origin of a list also suits vectors with this mean. A search needs tables for each
// origin, which take as long as 200 codes.
bool suits_origin(const Space& space, const CodeList& list, const std::vector<float>& mean) {
    return space.squared_distance(mean.data(), list.origin) < list.facts.radius * list.facts.radius;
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
    // block. With `may_wait`, it can leave a few vectors to the next write.
    Result<bool> extend(const SegmentView& segment, bool may_wait);

  private:
    Result<bool> add_block(const SegmentView& segment, bool may_wait) GRAPE_REQUIRES(encoding_);
    Status fill(const SegmentView& segment, CodeBlock& block) const GRAPE_REQUIRES(encoding_);

    const Space& space_;
    base::MemoryBudget* const memory_;
    std::atomic<CodeBlock*> first_{nullptr};
    base::Mutex encoding_;
    CodeBlock* last_ GRAPE_GUARDED_BY(encoding_) = nullptr;
    uint32_t searches_waiting_ GRAPE_GUARDED_BY(encoding_) = 0;  // since the last block
};

Result<bool> SegmentCodes::extend(const SegmentView& segment, bool may_wait) {
    if (!encoding_.try_lock()) return false;
    Result<bool> added = false;
    try {
        added = add_block(segment, may_wait);
    } catch (const std::bad_alloc&) {
    }
    encoding_.unlock();
    if (!added.ok() && added.status().code() == base::Code::nomem) return false;
    return added;
}

Result<bool> SegmentCodes::add_block(const SegmentView& segment, bool may_wait) {
    const uint32_t first = last_ == nullptr ? 0 : last_->end;
    if (first >= segment.length) return false;
    if (const uint32_t left = segment.length - first; !segment.data->in_file()) {
        if (left < kBlockVectorsMin) return false;
        if (may_wait && left < kVectorsLeftMax && ++searches_waiting_ < kSearchesWaitingMax)
            return false;
    }
    searches_waiting_ = 0;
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
    const ListLayout layout = ListLayout::of_vectors(space_.dim());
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
    GRAPE_ASSIGN(const std::vector<float> mean,
                 mean_of(space_, *segment.data, positions, kCentreSample));
    const uint8_t* const centre = bytes_of(mean.data());
    const bool shares = last_ != nullptr && last_->list && suits_origin(space_, *last_->list, mean);
    const uint8_t* const origin = shares ? last_->list->origin : centre;
    EntryEncoder encoder(space_, layout);
    Point point;
    std::vector<uint8_t> bytes(positions.size() * layout.loose_bytes());
    std::vector<const uint8_t*> entries;
    VectorBlock vectors;
    for (const uint32_t position : positions) {
        if (position >= vectors.first + vectors.count) {
            const uint32_t wanted = block_positions(segment.data->row_bytes());
            GRAPE_ASSIGN(vectors,
                         segment.data->block(position, std::min(wanted, block.end - position)));
        }
        space_.point_of_stored(vectors.at(position).data(), point);
        uint8_t* const entry = &bytes[entries.size() * layout.loose_bytes()];
        encoder.encode(point, centre, origin, position, entry);
        entries.push_back(entry);
    }
    OwnList list = make_list(space_, layout, centre, entries, entries.size());
    block.bytes = std::move(list.bytes);
    block.list = {layout, list.facts, block.bytes.data(), shares ? origin : block.bytes.data()};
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
    const FindPlace find = [segments](const Estimate& entry) -> Result<Place> {
        const SegmentView& segment = segments[entry.list];
        Place place{segment.data.get(), entry.item};
        // The vector may be newer than the snapshot.
        if (entry.item >= segment.length || segment.deleted.test(entry.item)) {
            return Place();
        }
        GRAPE_TRY(segment.data->rows(entry.item, std::span(&place.row, 1)));
        return place;
    };
    Candidates candidates(space_, query, Candidates::Items::positions, find, kCodeDeviations);
    Scanner& scanner = candidates.scanner();
    const bool extends = are_few(space_, segments);
    for (uint32_t number = 0; number < segments.size(); ++number) {
        const SegmentView& segment = segments[number];
        if (!is_left(segment)) continue;
        const std::shared_ptr<SegmentCodes> codes = codes_of(segment);
        const bool grows = number + 1 == segments.size();
        if (extends) GRAPE_TRY(codes->extend(segment, grows).status());
        uint32_t end = 0;
        for (const CodeBlock* block = codes->first(); block != nullptr && end < segment.length;
             block = block->next.load(std::memory_order_acquire)) {
            end = block->end;
            if (!block->list) continue;
            scanner.begin(*block->list, scanner.centre_of(*block->list), number);
            scanner.add_screened(block->list->facts.count);
            GRAPE_TRY(candidates.limit());
        }
        scanner.flush();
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
            GRAPE_ASSIGN(added, codes->extend(segment, false));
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

}  // namespace grape::index::cells
