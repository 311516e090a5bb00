#include <set>

#include "core/index/list/list_builder.h"
#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"

namespace grape::index::upkeep {
namespace {

using base::Result;
using base::Status;
using field::RowBitset;
using list::ListFile;
using list::ListSet;

// The ids of the parts whose rows the new files take over. A *generation* is the files of one
// version. The newest ones are taken unless they are far larger than what is written anyway, so
// their number grows with the logarithm of the rows.
std::set<uint32_t> parts_to_replace(const IndexChoice& choice, uint64_t added, bool anew) {
    const std::span<const ListSet::Part> parts = choice.parts.lists.parts();
    const auto version_of = [](const ListSet::Part& part) { return part.file->facts().version; };
    const bool has_tenants = choice.settings.has_tenants();
    std::set<uint32_t> out;
    for (const ListSet::Part& part : parts) {
        const bool is_current = has_tenants && version_of(part) == choice.state.checkpoint &&
                                part.listed == part.file->entries();
        if (!choice.is_worn(part) && (!anew || is_current)) continue;
        out.insert(part.id);
        added += part.listed;
    }
    for (auto end = parts.end(); end != parts.begin() && !anew;) {
        const auto first = std::ranges::lower_bound(parts, version_of(end[-1]), {}, version_of);
        uint64_t kept = 0;
        for (auto each = first; each != end; ++each)
            kept += out.contains(each->id) ? 0 : each->listed;
        // The files of this version are those of an interrupted build.
        const bool is_begun = has_tenants && version_of(*first) == choice.state.checkpoint;
        if (kept > 3 * added && !is_begun) break;
        for (auto each = first; each != end && !is_begun; ++each) out.insert(each->id);
        added += is_begun ? 0 : kept;
        end = first;
    }
    return out;
}

// Later versions than the checkpoint could be lost in a crash, and then be used again.
Result<RowBitset> rows_to_write(const IndexChoice& choice, const std::set<uint32_t>& replaced) {
    const ListSet& lists = choice.parts.lists;
    const bool has_tenants = choice.settings.has_tenants();
    RowBitset rows(choice.state.rows_high);
    for (const SegmentView& segment : choice.segments.all) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t position, const VectorEntry& vector) {
            const uint32_t entry = lists.entry_of(vector.row);
            const bool has_entry =
                entry != ListSet::no_entry && !replaced.contains(lists.part_of(entry).id);
            if (!has_entry && vector.version <= choice.state.checkpoint &&
                (has_tenants || segment.indexed.test(position)))
                rows.set(vector.row);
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
Result<GroupedRows> group_rows(const Host& host, RowBitset left) {
    GroupedRows out;
    out.rows.reserve(left.count());
    const auto add = [&](std::vector<uint32_t>& rows) {
        if (host.stop()) return Status::make_cancelled("lists: stopped");
        const size_t before = out.rows.size();
        std::ranges::sort(rows);
        for (const uint32_t row : rows) {
            if (left.test(row)) out.rows.push_back(row);
            left.clear(row);
        }
        if (out.rows.size() != before) out.bounds.push_back(static_cast<uint32_t>(out.rows.size()));
        return Status();
    };
    GRAPE_TRY(host.visit_tenants(add));
    left.for_each([&out](uint32_t row) { out.rows.push_back(row); });
    if (out.bounds.size() == 1 || out.bounds.back() != out.rows.size()) {
        out.bounds.push_back(static_cast<uint32_t>(out.rows.size()));
    }
    return out;
}

// Adds the file, and removes the parts in `replaced`. The listed rows are found in a snapshot while
// commits continue, as in index_marks.h.
Status enter_lists(const Host& host, NewFile& out, const std::shared_ptr<const ListFile>& file,
                   const std::set<uint32_t>& replaced) {
    const base::MutexLock lock(host.register_mutex);
    GRAPE_ASSIGN(const Current seen, host.current());
    if (seen.vectors == nullptr) return {};
    std::vector<ListSet::Part> parts;
    for (const ListSet::Part& part : seen.vectors->parts().lists.parts()) {
        if (!replaced.contains(part.id) && !part.file->is_damaged()) parts.push_back(part);
    }
    parts.push_back({file});
    GRAPE_ASSIGN(const ListSet lists, ListSet::of(std::move(parts), seen.vectors->all));
    if (lists.empty() || lists.parts().back().file != file) return {};  // all its rows have changed
    const auto place = [&](dense::IndexedVectors& now, uint32_t id, uint64_t writer) -> Status {
        now.parts().lists = lists;
        now.parts().lists.set_last_id(id);
        for (const SegmentView& segment : now.all) {
            const SegmentView* const same = seen.vectors->find(segment.data->id());
            if (same == nullptr || same->deleted.count() == segment.deleted.count()) continue;
            for (uint32_t at = 0; at < same->length; ++at) {
                if (!segment.deleted.test(at) || same->deleted.test(at)) continue;
                GRAPE_TRY(now.parts().lists.mark_deleted(segment, at, writer));
            }
        }
        return {};
    };
    GRAPE_TRY(out.enter(place).status());
    return {};
}

// Writes the tenants whose rows lie between `bounds`. In memory, small tenants gain nothing from
// groups of their own, and other filters would need tables for each.
Result<std::shared_ptr<ListFile>> write_file(const Host& host, const Current& vector, NewFile& file,
                                             std::span<const uint32_t> rows,
                                             std::span<const uint32_t> bounds,
                                             list::ListFacts facts,
                                             const partition::PartitionOptions& options) {
    constexpr uint32_t kColdTenantRowsMin = 256, kTenantRowsMin = 4096;
    const FlatShape shape = vector.settings.shape;
    const storage::Placement placement = vector.settings.placement;
    GRAPE_ASSIGN(storage::BlobWriter* const out, file.create());
    list::ListBuilder builder(
        *out, shape, places_of(vector), options,
        placement == storage::Placement::cold ? kColdTenantRowsMin : kTenantRowsMin);
    for (size_t i = 1; i < bounds.size(); ++i) {
        GRAPE_TRY(builder.add(rows.subspan(bounds[i - 1], bounds[i] - bounds[i - 1])));
    }
    GRAPE_TRY(builder.finish(facts));
    GRAPE_ASSIGN(const storage::BlobIdentity written, file.finish());
    GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob, host.open(written, placement));
    return ListFile::open(std::move(blob), options.vector_id, shape);
}

Status append_lists(Host& host, bool anew, partition::PartitionOptions options) {
    Progress& counts = host.progress;
    GRAPE_ASSIGN(const Current vector, host.current());
    if (vector.vectors == nullptr) return {};
    const IndexChoice choice{host.sizes, vector};
    GRAPE_ASSIGN(RowBitset rows, rows_to_write(choice, {}));
    const std::set<uint32_t> replaced = parts_to_replace(choice, rows.count(), anew);
    if (!replaced.empty()) {
        GRAPE_ASSIGN(rows, rows_to_write(choice, replaced));
    }
    if (!rows.any()) return {};
    GRAPE_ASSIGN(const GroupedRows grouped, group_rows(host, std::move(rows)));
    options.vector_id = vector.settings.id;
    counts.building = grouped.rows.size();
    const uint64_t slice =
        std::max<uint64_t>(4 * host.sizes.draft_nodes_min, choice.vectors / 8 + 1);
    for (auto first = grouped.bounds.begin(); first + 1 != grouped.bounds.end();) {
        const auto last = std::lower_bound(first + 1, grouped.bounds.end() - 1, *first + slice);
        options.progress = [&counts, before = *first](uint64_t done, uint64_t) {
            counts.building_linked = before + done;
        };
        const std::unique_ptr<NewFile> out = host.new_file();
        GRAPE_ASSIGN(const auto file,
                     write_file(host, vector, *out, grouped.rows, {first, last + 1},
                                {choice.settings.tenant_field, vector.checkpoint}, options));
        const bool is_last = last + 1 == grouped.bounds.end();
        GRAPE_TRY(enter_lists(host, *out, file, is_last ? replaced : std::set<uint32_t>()));
        first = last;
    }
    return {};
}

}  // namespace

Status build_lists(Host& host, bool anew) {
    base::MemoryHold memory(host.build_memory);
    GRAPE_ASSIGN(const partition::PartitionOptions options, partition_options(host, memory));
    Status built = append_lists(host, anew, options);
    // An older file may have turned out to be damaged.
    if (built.code() == base::Code::corrupt) built = append_lists(host, anew, options);
    host.progress.building = host.progress.building_linked = 0;
    return built;
}

}  // namespace grape::index::upkeep
