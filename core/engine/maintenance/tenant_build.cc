#include "core/engine/maintenance/tenant_build.h"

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
const snapshot::TenantState* extensible_tenants(const CurrentVector& vector, uint32_t field) {
    const std::optional<snapshot::TenantState>& old = vector.segments().tenants;
    const bool extends =
        old && !needs_regrouping(*old, field) &&
        vector.segments().current() * 2 <= uint64_t{old->index->facts().grouped} * 3 &&
        old->index->slots().size() < index::tenant::kNoSlot / 4;
    return extends ? &*old : nullptr;
}

// The rows whose vectors have versions in the range.
Result<RowBitset> rows_in(const CurrentVector& vector, index::partition::VersionRange range) {
    RowBitset rows(vector.shard->rows.high());
    for (const index::SegmentView& segment : vector.segments().all) {
        GRAPE_TRY(index::for_each_current(segment, [&](uint32_t, const index::VectorEntry& entry) {
            if (range.has(entry.version)) rows.set(entry.row);
            return Status();
        }));
    }
    return rows;
}

// The rows of each tenant, one tenant after the other.
struct GroupedRows {
    std::vector<uint32_t> rows, ends;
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
        if (out.rows.size() != before) out.ends.push_back(static_cast<uint32_t>(out.rows.size()));
        return true;
    };
    if (const query::FieldIndex* const field = shard.field(path)) {
        GRAPE_TRY(query::visit_values({shard, path, *field}, false, std::nullopt, add));
    }
    left.for_each([&out](uint32_t row) { out.rows.push_back(row); });
    out.ends.push_back(static_cast<uint32_t>(out.rows.size()));
    return out;
}

// Returns null if there is nothing to write.
Result<std::shared_ptr<TenantIndex>> write_tenants(snapshot::Services& services,
                                                   const GraphPlan& plan, bool anew,
                                                   IndexFile& file,
                                                   index::tenant::TenantOptions options,
                                                   GraphCounts& counts) {
    // Payloads may be read, so the garbage collector must keep them.
    std::shared_ptr<const snapshot::Snapshot> pinned = services.snapshots.current();
    GRAPE_ASSIGN(const CurrentVector vector,
                 CurrentVector::find(services, plan.collection, plan.vector_id));
    const auto* const field = vector.shard != nullptr ? vector.collection->tenant_field() : nullptr;
    if (field == nullptr) return std::shared_ptr<TenantIndex>();
    const snapshot::TenantState* const old =
        anew ? nullptr : extensible_tenants(vector, field->number);
    // Later versions could be lost in a crash, and then be used again.
    const uint64_t version = vector.shard->checkpoint;
    GRAPE_ASSIGN(RowBitset rows,
                 rows_in(vector, {old != nullptr ? old->index->facts().version : 0, version}));
    const uint32_t count = rows.count();
    if (count == 0) return std::shared_ptr<TenantIndex>();
    counts.building = count;
    options.build.rows_high = rows.size();
    options.slot_rows_min = index::tenant::slot_rows_for(vector.segments().current());
    GRAPE_ASSIGN(const GroupedRows grouped,
                 group_rows({services, *vector.collection, *vector.shard}, field->path,
                            std::move(rows), options.build.stop));
    pinned.reset();
    const index::FlatShape shape = vector.collection->flat_shape(vector.number);
    GRAPE_ASSIGN(storage::BlobWriter* const out, file.create());
    index::tenant::TenantBuilder builder(*out, shape, vector.places(), std::move(options));
    if (old != nullptr) GRAPE_TRY(builder.keep(*old->index, old->outdated));
    for (uint32_t first = 0; const uint32_t end : grouped.ends) {
        GRAPE_TRY(builder.add(std::span(grouped.rows).subspan(first, end - first)));
        first = end;
    }
    GRAPE_TRY(builder.finish(
        {field->number, version, old != nullptr ? old->index->facts().grouped : count}));
    GRAPE_TRY(file.finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                 file.open(vector.collection->vector(vector.number).placement));
    GRAPE_ASSIGN(auto index, TenantIndex::open(std::move(blob), plan.vector_id, shape));
    GRAPE_TRY(builder.measure(*index));
    return index;
}

// The outdated rows are found in a snapshot while commits continue, as in index_marks.h.
Status enter_tenants(snapshot::Services& services, const GraphPlan& plan, IndexFile& file,
                     std::shared_ptr<TenantIndex> index) {
    GRAPE_ASSIGN(const CurrentVector seen,
                 CurrentVector::find(services, plan.collection, plan.vector_id));
    if (seen.shard == nullptr) return {};
    GRAPE_ASSIGN(const snapshot::TenantState tenants,
                 snapshot::TenantState::of(std::move(index), seen.segments().all));
    const auto place = [&](snapshot::VectorSegments& now, uint32_t id, uint64_t writer) -> Status {
        now.tenants = tenants;
        now.tenants->id = id;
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
                     base::Mutex& work_mutex, const GraphPlan& plan, bool anew,
                     const std::function<bool()>& stop, GraphCounts& counts) {
    base::MemoryHold memory(services.build_memory);
    GRAPE_ASSIGN(index::partition::PartitionOptions build,
                 partition_options(services, plan, stop, memory));
    build.progress = [&counts](uint64_t done, uint64_t) { counts.building_linked = done; };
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
    const base::MutexLock work(work_mutex);
    GRAPE_TRY(enter_tenants(services, plan, file, *std::move(index)));
    services.snapshots.reclaim();
    return {};
}

}  // namespace grape::engine::maintenance
