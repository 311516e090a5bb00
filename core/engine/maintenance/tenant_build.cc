#include "core/engine/maintenance/tenant_build.h"

#include "core/engine/maintenance/graph_draft.h"
#include "core/engine/maintenance/index_file.h"
#include "core/engine/maintenance/index_marks.h"
#include "core/engine/maintenance/partition_build.h"
#include "core/engine/snapshot/shard_snapshot.h"
#include "core/index/tenant/tenant_builder.h"
#include "core/query/field_order.h"

namespace grape::engine::maintenance {
namespace {

using base::Result;
using base::Status;
using index::field::RowBitset;
using index::tenant::TenantIndex;

// Each extension gives a tenant another slot, so there are only a few before the next new index.
std::optional<snapshot::TenantState> extensible_tenants(const CurrentVector& vector,
                                                        uint32_t field) {
    const std::optional<snapshot::TenantState>& old = vector.segments().tenants;
    const bool extends =
        old && !needs_regrouping(*old, field) &&
        vector.segments().current() * 2 <= uint64_t{old->index->facts().grouped} * 3 &&
        old->index->slots().size() < index::tenant::kNoSlot / 4;
    return extends ? old : std::nullopt;
}

// With `anew`, nothing must have changed since it was written.
std::optional<snapshot::TenantState> usable_draft(snapshot::Services& services,
                                                  const CurrentVector& vector, uint32_t field,
                                                  bool anew) {
    std::optional<snapshot::TenantState> draft = open_tenant_draft(services, vector);
    if (!draft || needs_regrouping(*draft, field)) return std::nullopt;
    const bool is_current = draft->index->facts().version == vector.shard->checkpoint &&
                            draft->covered() == draft->index->entries();
    return is_current || !anew ? draft : std::nullopt;
}

// The rows whose vectors have at most this version, and no entry in `old`.
Result<RowBitset> missing_rows(const CurrentVector& vector, uint64_t version,
                               const std::optional<snapshot::TenantState>& old) {
    RowBitset rows(vector.shard->rows.high());
    for (const index::SegmentView& segment : vector.segments().all) {
        GRAPE_TRY(index::for_each_current(segment, [&](uint32_t, const index::VectorEntry& entry) {
            const bool has_entry = old &&
                                   old->index->slot_of(entry.row) != index::tenant::kNoSlot &&
                                   !old->outdated.test(entry.row);
            if (entry.version <= version && !has_entry) rows.set(entry.row);
            return Status();
        }));
    }
    return rows;
}

// The rows of each tenant, one tenant after the other.
struct GroupedRows {
    std::vector<uint32_t> rows;
    std::vector<uint32_t> bounds{0};  // between tenants, and at both ends; at least two
};

// A row belongs to the smallest of its values. Those without one come last.
Result<GroupedRows> group_rows(const snapshot::ShardSnapshot& shard, const payload::JsonPath& path,
                               RowBitset left, const std::function<bool()>& stop) {
    GroupedRows out;
    out.rows.reserve(left.count());
    const auto add = [&](std::string_view, std::vector<uint32_t>& rows) -> Result<bool> {
        if (stop()) return Status::make_cancelled("tenants: stopped");
        const size_t before = out.rows.size();
        std::ranges::sort(rows);
        for (const uint32_t row : rows) {
            if (left.test(row)) out.rows.push_back(row);
            left.clear(row);
        }
        if (out.rows.size() != before) out.bounds.push_back(static_cast<uint32_t>(out.rows.size()));
        return true;
    };
    if (const query::FieldIndex* const field = shard.field(path)) {
        GRAPE_TRY(query::visit_values({shard, path, *field}, false, std::nullopt, add));
    }
    left.for_each([&out](uint32_t row) { out.rows.push_back(row); });
    if (out.bounds.size() == 1 || out.bounds.back() != out.rows.size()) {
        out.bounds.push_back(static_cast<uint32_t>(out.rows.size()));
    }
    return out;
}

// Writes the slots of `old` and of the tenants whose rows lie between `bounds`.
Result<std::shared_ptr<TenantIndex>> write_index(const CurrentVector& vector, IndexFile& file,
                                                 const std::optional<snapshot::TenantState>& old,
                                                 std::span<const uint32_t> rows,
                                                 std::span<const uint32_t> bounds,
                                                 const index::tenant::TenantFacts& facts,
                                                 const index::tenant::TenantOptions& options,
                                                 storage::Placement placement) {
    const index::FlatShape shape = vector.collection->flat_shape(vector.number);
    GRAPE_ASSIGN(storage::BlobWriter* const out, file.create());
    index::tenant::TenantBuilder builder(*out, shape, vector.places(), options);
    if (old) GRAPE_TRY(builder.keep(*old->index, old->outdated));
    for (size_t i = 1; i < bounds.size(); ++i) {
        GRAPE_TRY(builder.add(rows.subspan(bounds[i - 1], bounds[i] - bounds[i - 1])));
    }
    GRAPE_TRY(builder.finish(facts));
    GRAPE_TRY(file.finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, file.open(placement));
    GRAPE_ASSIGN(auto index, TenantIndex::open(std::move(blob), options.build.vector_id, shape));
    GRAPE_TRY(builder.measure(*index));
    return index;
}

// Returns null if there is nothing to write. A large build from scratch writes up to seven drafts.
Result<std::shared_ptr<TenantIndex>> write_tenants(snapshot::Services& services,
                                                   const GraphPlan& plan, bool anew,
                                                   IndexFile& file,
                                                   index::tenant::TenantOptions options,
                                                   GraphCounts& counts) {
    // Payloads may be read, so the garbage collector must keep them.
    std::shared_ptr<const snapshot::Snapshot> pinned = services.snapshots.current();
    GRAPE_ASSIGN(const CurrentVector vector, plan.current(services));
    const auto* const field = vector.shard != nullptr ? vector.collection->tenant_field() : nullptr;
    if (field == nullptr) return std::shared_ptr<TenantIndex>();
    std::optional<snapshot::TenantState> old =
        anew ? std::nullopt : extensible_tenants(vector, field->number);
    const bool extends = old.has_value();
    if (!extends) old = usable_draft(services, vector, field->number, anew);
    // Later versions could be lost in a crash, and then be used again.
    const uint64_t version = vector.shard->checkpoint;
    GRAPE_ASSIGN(RowBitset rows, missing_rows(vector, version, old));
    const uint32_t count = rows.count();
    if (count == 0 && (extends || !old)) return std::shared_ptr<TenantIndex>();
    // Outdated entries of a draft are not counted, so that `optimize` removes them.
    const uint32_t all = count + (old ? old->covered() : 0);
    const index::tenant::TenantFacts facts{field->number, version,
                                           extends ? old->index->facts().grouped : all};
    counts.building = count;
    options.build.rows_high = rows.size();
    options.slot_rows_min = index::tenant::slot_rows_for(vector.segments().current());
    GRAPE_ASSIGN(const GroupedRows grouped,
                 group_rows({services, *vector.collection, *vector.shard}, field->path,
                            std::move(rows), options.build.stop));
    pinned.reset();
    const uint64_t slice =
        extends ? count : std::max<uint64_t>(4 * services.sizes.draft_nodes_min, all / 8 + 1);
    for (auto first = grouped.bounds.begin();;) {
        const auto last = std::lower_bound(first + 1, grouped.bounds.end() - 1, *first + slice);
        options.build.progress = [&counts, before = *first](uint64_t done, uint64_t) {
            counts.building_linked = before + done;
        };
        const bool is_draft = last + 1 != grouped.bounds.end();
        const storage::Placement placement =
            is_draft ? storage::Placement::cold
                     : vector.collection->vector(vector.number).placement;
        GRAPE_ASSIGN(auto index, write_index(vector, file, old, grouped.rows, {first, last + 1},
                                             facts, options, placement));
        if (!is_draft) return index;
        old = {std::move(index)};
        GRAPE_TRY(file.enter_draft(old->record()));
        first = last;
    }
}

// The outdated rows are found in a snapshot while commits continue, as in index_marks.h.
Status enter_tenants(snapshot::Services& services, const GraphPlan& plan, IndexFile& file,
                     std::shared_ptr<TenantIndex> index) {
    GRAPE_ASSIGN(const CurrentVector seen, plan.current(services));
    if (seen.shard == nullptr) return {};
    GRAPE_ASSIGN(const snapshot::TenantState tenants,
                 snapshot::TenantState::of(std::move(index), seen.segments().all));
    const auto place = [&](snapshot::VectorSegments& now, uint32_t id, uint64_t writer) -> Status {
        now.tenants = tenants;
        now.tenants->id = id;
        if (now.draft != nullptr && kind_of_draft(*now.draft) == DraftKind::tenants)
            now.draft.reset();
        for (const index::SegmentView& segment : now.all) {
            const index::SegmentView* const same = seen.segments().find(segment.data->id());
            if (same == nullptr || same->deleted.count() == segment.deleted.count()) continue;
            for (uint32_t at = 0; at < same->length; ++at) {
                if (!segment.deleted.test(at) || same->deleted.test(at)) continue;
                GRAPE_TRY(now.tenants->mark_deleted(segment, at, writer));
            }
        }
        return {};
    };
    return file.enter(place).status();
}

}  // namespace

Status build_tenants(snapshot::Services& services, commit::CommitQueue& commit_queue,
                     const GraphPlan& plan, bool anew, const std::function<bool()>& stop,
                     GraphCounts& counts) {
    base::MemoryHold memory(services.build_memory);
    GRAPE_ASSIGN(index::partition::PartitionOptions build,
                 partition_options(services, plan, stop, memory));
    const index::tenant::TenantOptions options{
        std::move(build), 0, static_cast<uint32_t>(services.sizes.partition_vectors_min)};
    IndexFile file(services, commit_queue, plan);
    auto index = write_tenants(services, plan, anew, file, options, counts);
    // The old index may be the damaged one.
    if (index.status().code() == base::Code::corrupt && !anew) {
        index = write_tenants(services, plan, true, file, options, counts);
    }
    counts.building = counts.building_linked = 0;
    if (!index.ok() || *index == nullptr) return index.status();
    const base::MutexLock lock(services.register_mutex);
    GRAPE_TRY(enter_tenants(services, plan, file, *std::move(index)));
    services.snapshots.reclaim();
    return {};
}

}  // namespace grape::engine::maintenance
