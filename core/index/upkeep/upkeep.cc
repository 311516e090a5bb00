#include "core/index/upkeep/upkeep.h"

#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"

namespace grape::index::upkeep {
namespace {

using base::Status;

// Calls ask(choice) for the newest state. Returns false if the vector was deleted.
template <typename Ask>
base::Result<bool> ask_now(const Host& host, Ask ask) {
    GRAPE_ASSIGN(const Current now, host.current());
    return now.vectors != nullptr && ask(IndexChoice{host.sizes, now});
}

Status update_graph(Host& host, uint64_t percent) {
    const auto is_due = [percent](const IndexChoice& now) { return now.is_graph_due(percent); };
    GRAPE_ASSIGN(bool builds, ask_now(host, is_due));
    if (!builds) return {};
    GRAPE_TRY(host.flush(false));
    // The vectors may have outgrown graphs during the flush.
    GRAPE_ASSIGN(builds, ask_now(host, is_due));
    return builds ? build_graph(host) : Status();
}

// If a graph is due, its build makes the partitions that searches need.
Status update_partitions(Host& host, uint64_t percent, bool graph_failed) {
    bool flushes = false;
    const auto is_due = [&](const IndexChoice& now) {
        flushes = now.flushes_for_partitions(percent);
        return now.are_partitions_due(percent) &&
               (graph_failed || percent == 0 || !now.is_graph_due(percent));
    };
    GRAPE_ASSIGN(const bool builds, ask_now(host, is_due));
    if (!builds) return {};
    if (flushes) GRAPE_TRY(host.flush(true));
    return build_partitions(host, percent == 0, true);
}

Status update_tenants(Host& host, uint64_t percent) {
    const auto is_due = [percent](const IndexChoice& now) { return now.are_tenants_due(percent); };
    GRAPE_ASSIGN(const bool builds, ask_now(host, is_due));
    if (!builds) return {};
    GRAPE_TRY(host.flush(true));
    return build_tenants(host, percent == 0);
}

}  // namespace

bool is_due(const dense::Sizes& sizes, const State& state, uint64_t percent) {
    const IndexChoice choice{sizes, state};
    return choice.is_graph_due(percent) || choice.are_partitions_due(percent) ||
           choice.are_tenants_due(percent);
}

bool has_obsolete(const dense::Sizes& sizes, const State& state) {
    const IndexChoice choice{sizes, state};
    return choice.is_graph_obsolete() || choice.are_partitions_obsolete() ||
           choice.are_tenants_obsolete() || choice.is_draft_obsolete() ||
           choice.parts.has_old_records ||
           std::ranges::count(choice.parts.tenants.parts(), 0u, &cells::CellSet::Part::listed) != 0;
}

bool has_draft(const dense::IndexedVectors& vectors) {
    return vectors.parts().draft != nullptr;
}

void drop_obsolete(const dense::Sizes& sizes, const State& state, dense::IndexedVectors& vectors,
                   Cleaning cleaning) {
    GRAPE_DCHECK(state.vectors == &vectors);
    dense::Parts& parts = vectors.parts();
    const IndexChoice choice{sizes, state};
    if (choice.is_graph_obsolete(cleaning != Cleaning::obsolete)) vectors.drop_graph();
    if (choice.are_partitions_obsolete()) vectors.drop_partitions();
    if (choice.are_tenants_obsolete()) parts.tenants = {};
    parts.tenants.remove_unused();
    parts.has_old_records = false;
    if (cleaning == Cleaning::drafts || choice.is_draft_obsolete()) parts.draft.reset();
}

Status update(Host& host, uint64_t percent) {
    Status refused;
    // The next index may need less memory.
    const auto go_on = [&refused](Status built) {
        if (built.code() != base::Code::nomem) return built;
        if (refused.ok()) refused = std::move(built);
        return Status();
    };
    GRAPE_TRY(go_on(update_graph(host, percent)));
    GRAPE_TRY(go_on(update_partitions(host, percent, !refused.ok())));
    GRAPE_TRY(go_on(update_tenants(host, percent)));
    return refused;
}

Status run_cell_build(Host& host, bool is_shown, const CellBuild& build) {
    // A graph build that has paused for this one may use a part of the budget.
    const base::MemoryBudget& budget = host.build_memory;
    cells::BuildOptions options{
        std::min(host.sizes.partition_build_bytes_max,
                 budget.bytes_max() - std::min(budget.used(), budget.bytes_max())),
        [&host] { return host.is_awaited() ? host.cores : 1; }, host.stop,
        [&host, is_shown](uint64_t rows) {
            if (is_shown) host.progress.building_linked = rows;
        }};
    base::MemoryHold memory(host.build_memory);
    GRAPE_TRY(memory.grow(options.memory_bytes, "partitions"));
    Status built;
    for (const bool is_first : {true, false}) {
        GRAPE_ASSIGN(const Current vector, host.current());
        options.has_cold_vectors = vector.settings.is_cold();
        built = vector.vectors != nullptr ? build(vector, options, is_first) : Status();
        if (is_shown) host.progress.building = host.progress.building_linked = 0;
        if (built.code() != base::Code::corrupt) break;
    }
    // Without `stop`, the vector was deleted.
    return built.code() == base::Code::cancelled && !host.stop() ? Status() : built;
}

base::Result<std::shared_ptr<cells::CellFile>> open_cells(const Host& host, const Current& vector,
                                                          NewFile& file) {
    GRAPE_ASSIGN(const storage::BlobIdentity written, file.finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 host.open(written, vector.settings.placement));
    return cells::CellFile::open(std::move(blob), vector.settings.id, vector.settings.shape);
}

cells::FindPlace places_of(const Current& vector) {
    return [&vector](const cells::Estimate& entry) {
        cells::Place place{.row = entry.item};
        const SegmentView* const segment = vector.locate(place.row, &place.position);
        if (segment != nullptr) place.data = segment->data.get();
        return place;
    };
}

}  // namespace grape::index::upkeep
