#include "core/index/sparse/segment_indexes.h"

#include "core/index/vector_file.h"

namespace grape::index::sparse {

using base::Result;
using base::Status;

namespace {

// Returns null if the segment has no index in a file.
Result<std::shared_ptr<const SparseIndex>> open_index(const VectorSegment& segment) {
    if (!segment.in_file()) return std::shared_ptr<const SparseIndex>();
    const auto& file = static_cast<const VectorFile&>(segment);
    const SectionLocation at = file.index();
    if (at.length == 0) return std::shared_ptr<const SparseIndex>();
    // The index does not own the file, so that the file can be deleted after a compaction even
    // without another search. Each use of the index holds the segment, which owns the file.
    const std::shared_ptr<const storage::Blob> blob(std::shared_ptr<void>(),
                                                    file.shared_blob().get());
    GRAPE_ASSIGN(std::shared_ptr<const SparseIndex> index,
                 SparseIndex::open(blob, {at.offset, at.length}, file.shape().id));
    if (index->end() == file.count()) return index;
    return Status::make_corrupt("the index of segment ", segment.id(), " has ", index->end(),
                                " of ", file.count(), " vectors");
}

// The vectors of a segment, as sparse indexes read them.
class SegmentSource final : public SparseSource {
  public:
    // A compaction indexes malformed vectors as empty ones.
    enum class Malformed : uint8_t { error, empty };

    // `segment` must outlive this object and the vectors that it returns.
    explicit SegmentSource(const VectorSegment& segment, Malformed malformed = Malformed::error)
        : segment_(segment), malformed_(malformed) {}

    Result<HeldVector> vector(uint32_t position) const override {
        GRAPE_ASSIGN(VectorBlock block, segment_.block(position, 1));
        const auto view = vector::decode_sparse(block.at(position));
        if (view) return HeldVector{*view, std::move(block.owned)};
        if (malformed_ == Malformed::empty) return HeldVector();
        return Status::make_corrupt("the sparse vector at position ", position, " of segment ",
                                    segment_.id(), " is malformed");
    }
    Status rows(uint32_t first, std::span<uint32_t> rows) const override {
        return segment_.rows(first, rows);
    }

  private:
    const VectorSegment& segment_;
    const Malformed malformed_;
};

}  // namespace

Status verify_index(const VectorSegment& segment) {
    GRAPE_ASSIGN(const std::shared_ptr<const SparseIndex> index, open_index(segment));
    const SegmentSource source(segment, SegmentSource::Malformed::empty);
    return index == nullptr ? Status() : index->verify(source);
}

std::shared_ptr<SegmentIndexes::Entry> SegmentIndexes::entry_of(const SegmentView& segment) {
    const base::MutexLock lock(mutex_);
    std::shared_ptr<Entry>& found = entries_[segment.data->id()];
    if (found != nullptr && found->segment.lock() == segment.data) return found;
    // Segments come rarely, so this is the time to forget those that are gone.
    std::erase_if(entries_, [](const auto& each) {
        return each.second != nullptr && each.second->segment.expired();
    });
    std::shared_ptr<Entry>& added = entries_[segment.data->id()];
    added = std::make_shared<Entry>();
    added->segment = segment.data;
    if (const auto index = open_index(*segment.data); index.ok()) added->file = *index;
    added->uses_file = added->file != nullptr;
    return added;
}

// Searches also read vectors. If those are damaged, an index in memory does not help.
Status SegmentIndexes::Entry::note_damage(Status status) {
    if (status.code() != base::Code::corrupt) return status;
    const auto vectors = std::static_pointer_cast<const VectorFile>(segment.lock());
    const SectionLocation at = vectors->index();
    if (!vectors->blob().read(at.offset, at.length).ok()) uses_file = false;
    return status;
}

Status SegmentIndexes::search(std::span<const SegmentView> segments, SparseSearch& search) {
    for (const SegmentView& segment : segments) {
        if (segment.current() == 0) continue;
        const std::shared_ptr<Entry> entry = entry_of(segment);
        const SegmentSource source(*segment.data);
        const SparseScope scope{source, segment.length, segment.deleted};
        GRAPE_TRY(entry->uses_file ? entry->note_damage(search.search(*entry->file, scope))
                                   : entry->memory.search(search, scope));
    }
    return {};
}

Status SegmentIndexes::count_vectors(std::span<const SegmentView> segments,
                                     std::span<const uint32_t> indices,
                                     std::span<uint64_t> counts) {
    for (const SegmentView& segment : segments) {
        if (segment.current() == 0) continue;
        const std::shared_ptr<Entry> entry = entry_of(segment);
        const SegmentSource source(*segment.data);
        const SparseScope scope{source, segment.length, segment.deleted};
        GRAPE_TRY(entry->uses_file
                      ? entry->note_damage(entry->file->count_vectors(scope, indices, counts))
                      : entry->memory.count_vectors(scope, indices, counts));
    }
    return {};
}

size_t SegmentIndexes::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    size_t bytes = sizeof(*this);
    for (const auto& [id, entry] : entries_) {
        if (entry == nullptr) continue;
        bytes += sizeof(Entry) + entry->memory.heap_bytes();
        const std::shared_ptr<const VectorSegment> segment = entry->segment.lock();
        if (segment != nullptr && entry->file != nullptr) bytes += entry->file->heap_bytes();
    }
    return bytes;
}

Status scan_segments(std::span<const SegmentView> segments, SparseSearch& search) {
    for (const SegmentView& segment : segments) {
        const SegmentSource source(*segment.data);
        GRAPE_TRY(search.scan({source, segment.length, segment.deleted}, 0, segment.length));
    }
    return {};
}

}  // namespace grape::index::sparse
