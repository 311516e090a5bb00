#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"
#include "core/index/upkeep/graph_draft.h"
#include "core/index/upkeep/index_marks.h"

namespace grape::index::upkeep {

using base::Result;
using base::Status;

namespace {

using partition::PartitionBuilder;
using partition::PartitionIndex;

// A measurement takes longer than a small extension, and searches scan the new vectors meanwhile.
// So partitions next to a graph, and those of multi-vectors, are measured again only whenever they
// have grown by half.
bool keeps_curve(const PartitionIndex& old, const PartitionIndex& now) {
    const partition::PartitionFacts &before = old.facts(), &after = now.facts();
    uint64_t next = after.clustered;
    while (next <= old.count()) next += next / 2 + 1;
    return (after.versions.after != 0 || now.is_multi()) && before.clustered == after.clustered &&
           old.count() < now.count() && now.count() > after.clustered && now.count() < next;
}

class PartitionBuild {
  public:
    PartitionBuild(Host& host, Current vector)
        : host_(host),
          vector_(std::move(vector)),
          ends_graph_(IndexChoice{host.sizes, vector_}.is_graph_replaced()) {}

    Status run(partition::PartitionOptions options, bool may_resume);

  private:
    Status write(PartitionBuilder& builder);
    Status enter(PartitionBuilder& builder);

    Host& host_;
    const std::unique_ptr<NewFile> file_ = host_.new_file();
    const Current vector_;
    const bool ends_graph_;
    std::shared_ptr<PartitionIndex> index_;  // of the last slice
};

Status PartitionBuild::run(partition::PartitionOptions options, bool may_resume) {
    dense::IndexedVectors segments = *vector_.vectors;
    if (ends_graph_) segments.drop_graph();
    const auto old = segments.parts().partitions ? segments.parts().partitions->index : nullptr;
    if (old != nullptr && old->is_damaged()) {
        host_.warn(base::cat("file ", old->blob().identity().file_number,
                             " is damaged; the partitions will be rebuilt"));
    }
    const auto draft = ends_graph_ && may_resume ? open_partition_draft(host_, vector_) : nullptr;
    PartitionBuilder builder(segments.all, vector_.settings.shape, draft != nullptr ? draft : old,
                             std::move(options));
    GRAPE_ASSIGN(const bool any, builder.prepare());
    if (!any) return {};
    const uint64_t old_count =
        old == nullptr || old->is_damaged() ? 0 : count_partitioned(segments);
    do {
        GRAPE_TRY(write(builder));
        builder.continue_from(index_);
        const bool is_better = !ends_graph_ && index_->count() > old_count;
        if (builder.is_done() || is_better) {
            GRAPE_TRY(enter(builder));
        } else if (ends_graph_) {
            GRAPE_TRY(enter_draft(*file_, {.blob = index_->blob().identity(),
                                           .checkpoint = index_->facts().versions.last}));
        }
    } while (!builder.is_done());
    return {};
}

Status PartitionBuild::write(PartitionBuilder& builder) {
    GRAPE_ASSIGN(storage::BlobWriter* const out, file_->create());
    GRAPE_TRY(builder.write_slice(*out));
    GRAPE_ASSIGN(const storage::BlobIdentity file, file_->finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, host_.open(file, vector_.settings.placement));
    GRAPE_ASSIGN(
        index_, PartitionIndex::open(std::move(blob), vector_.settings.id, vector_.settings.shape));
    return {};
}

Status PartitionBuild::enter(PartitionBuilder& builder) {
    // Next to a graph, they are small and often replaced. Searches must not pay for that each time.
    if (vector_.vectors->parts().graph && !ends_graph_)
        GRAPE_TRY(index_->blob().load_for_short_use());
    const std::optional<dense::PartitionState>& old = vector_.vectors->parts().partitions;
    if (old && keeps_curve(*old->index, *index_)) {
        index_->set_curve(old->index->curve());
    } else {
        GRAPE_ASSIGN(const partition::ReachCurve curve,
                     builder.measure(*index_, places_of(vector_)));
        index_->set_curve(curve);
    }
    const base::MutexLock lock(host_.register_mutex);
    GRAPE_ASSIGN(const Current now, host_.current());
    if (now.vectors == nullptr) return Status::make_cancelled("partitions: the vector was deleted");
    IndexMarks marks;
    GRAPE_TRY(marks.make(host_, now, std::nullopt, dense::PartitionState{index_}, ends_graph_));
    const auto place = [&](dense::IndexedVectors& newest, uint32_t id, uint64_t writer) {
        if (ends_graph_) newest.parts().draft.reset();
        return marks.apply(newest, id, writer);
    };
    GRAPE_ASSIGN(const bool entered, file_->enter(place));
    if (!entered) return Status::make_cancelled("partitions: the vector was deleted");
    return {};
}

}  // namespace

Result<partition::PartitionOptions> partition_options(const Host& host, base::MemoryHold& memory) {
    partition::PartitionOptions out;
    // A graph build that has paused for this one may use a part of the budget.
    const base::MemoryBudget& budget = host.build_memory;
    out.memory_bytes = std::min(host.sizes.partition_build_bytes_max,
                                budget.bytes_max() - std::min(budget.used(), budget.bytes_max()));
    GRAPE_TRY(memory.grow(out.memory_bytes, "partitions"));
    out.threads = [&host] { return host.is_awaited() ? host.cores : 1; };
    out.stop = host.stop;
    return out;
}

Status build_partitions(Host& host, bool erases, bool is_shown) {
    base::MemoryHold memory(host.build_memory);
    GRAPE_ASSIGN(partition::PartitionOptions options, partition_options(host, memory));
    options.erases = erases;
    options.progress = [&host, is_shown](uint64_t done, uint64_t total) {
        if (!is_shown) return;
        host.progress.building = total;
        host.progress.building_linked = done;
    };
    Status built;
    // If the old partitions or the draft turn out to be damaged, the second attempt does not use
    // them.
    for (int attempt = 0; attempt < 2; ++attempt) {
        GRAPE_ASSIGN(Current vector, host.current());
        if (vector.vectors == nullptr) return {};
        options.vector_id = vector.settings.id;
        options.rows_high = vector.rows_high;
        built = PartitionBuild(host, std::move(vector)).run(options, attempt == 0);
        if (built.code() != base::Code::corrupt) break;
    }
    options.progress(0, 0);
    // Without `stop`, the vector was deleted.
    return built.code() == base::Code::cancelled && !host.stop() ? Status() : built;
}

}  // namespace grape::index::upkeep
