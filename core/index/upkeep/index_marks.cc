#include "core/index/upkeep/index_marks.h"

namespace grape::index::upkeep {
namespace {

// Gives `now` the indexes and marks of `marked`, and repeats the deletions that came later.
// No file was added or removed since `marked` was copied, but segments in memory may have grown.
void take_over(dense::IndexedVectors& now, const dense::IndexedVectors& marked, uint64_t writer) {
    now.parts() = marked.parts();
    std::vector<std::pair<SegmentView*, ChunkedBitset>> changed;
    for (SegmentView& segment : now.all) {
        const SegmentView* const same = marked.find(segment.data->id());
        if (same == nullptr) continue;
        if (segment.deleted.count() != same->deleted.count())
            changed.emplace_back(&segment, segment.deleted);
        SegmentView next = *same;
        next.data = segment.data;
        next.length = segment.length;
        segment = std::move(next);
    }
    for (const auto& [segment, deleted] : changed) {
        for (uint32_t position = 0; position < segment->length; ++position) {
            if (deleted.test(position)) now.mark_deleted(*segment, position, writer);
        }
    }
}

}  // namespace

base::Status enter_index(const Host& host, NewFile& file, bool covers, const AddIndex& add) {
    const base::MutexLock lock(host.register_mutex);
    GRAPE_ASSIGN(const Current seen, host.current());
    if (seen.vectors == nullptr) return {};
    dense::IndexedVectors marked = *seen.vectors;
    GRAPE_TRY(add(seen, marked));
    // The new index has the id 0. A set leaves out a file whose vectors have all changed.
    if (!marked.uses({.blob = {}, .segment_id = 0})) return {};
    if (covers && seen.settings.is_dense()) {
        auto& codes = marked.parts().codes;
        codes = std::make_shared<cells::UnindexedVectors>(seen.settings.shape, &host.code_memory);
        // The first search must not pay for the vectors that arrived during the build.
        if (*marked.is_searched) GRAPE_TRY(codes->encode(marked.all));
    }
    const auto place = [&marked](dense::IndexedVectors& now, uint32_t id, uint64_t writer) {
        take_over(now, marked, writer);
        dense::Parts& parts = now.parts();
        if (parts.graph && parts.graph->id == 0) parts.graph->id = id;
        parts.partitions.name_new(id);
        parts.tenants.name_new(id);
        // take_over() drops the new index if it cannot find a deleted vector there.
        return now.uses({.blob = {}, .segment_id = id})
                   ? base::Status()
                   : base::Status::make_io("a new index cannot be read");
    };
    return file.enter(place).status();
}

}  // namespace grape::index::upkeep
