#include <set>

#include "core/index/cells/cell_builder.h"
#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"
#include "core/index/upkeep/index_marks.h"

namespace grape::index::upkeep {
namespace {

using base::Result;
using base::Status;
using cells::CellFile;
using cells::CellSet;
using field::RowBitset;

// The ids of the parts whose rows the new files take over. A *generation* is the files of one
// version. The newest ones are taken unless they are far larger than what is written anyway, so
// their number grows with the logarithm of the rows.
std::set<uint32_t> parts_to_replace(const IndexChoice& choice, uint64_t added, bool anew) {
    const std::span<const CellSet::Part> parts = choice.parts.tenants.parts();
    const auto version_of = [](const CellSet::Part& part) { return part.file->facts().version; };
    std::set<uint32_t> out;
    for (const CellSet::Part& part : parts) {
        const bool is_current =
            version_of(part) == choice.state.checkpoint && part.listed == part.file->rows();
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
        const bool is_begun = version_of(*first) == choice.state.checkpoint;
        if (kept > 3 * added && !is_begun) break;
        for (auto each = first; each != end && !is_begun; ++each) out.insert(each->id);
        added += is_begun ? 0 : kept;
        end = first;
    }
    return out;
}

// Later versions than the checkpoint could be lost in a crash, and then be used again.
Result<RowBitset> rows_to_write(const IndexChoice& choice, const std::set<uint32_t>& replaced) {
    const CellSet& tenants = choice.parts.tenants;
    RowBitset rows(choice.state.rows_high);
    for (const SegmentView& segment : choice.segments.all) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t, const VectorEntry& vector) {
            const uint32_t entry = tenants.home_of(vector.row);
            const bool has_entry =
                entry != CellSet::no_home && !replaced.contains(tenants.part_of(entry).id);
            if (!has_entry && vector.version <= choice.state.checkpoint) rows.set(vector.row);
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
        if (host.stop()) return Status::make_cancelled("cells: stopped");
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

// Adds the file, and removes the parts in `replaced`.
Status enter_tenants(const Host& host, NewFile& out, const std::shared_ptr<const CellFile>& file,
                     const std::set<uint32_t>& replaced) {
    const auto add = [&](const Current& now, dense::IndexedVectors& copy) -> Status {
        std::vector<CellSet::Part> parts;
        for (const CellSet::Part& part : copy.parts().tenants.parts()) {
            if (!replaced.contains(part.id) && !part.file->is_damaged()) parts.push_back(part);
        }
        parts.push_back({file});
        GRAPE_ASSIGN(copy.parts().tenants, CellSet::of(std::move(parts), copy.all, now.rows_high));
        return {};
    };
    return enter_index(host, out, false, add);
}

// Writes the tenants whose rows lie between `bounds`. In memory, small tenants gain nothing from
// groups of their own, and other filters would need tables for each.
Status write_tenants(cells::CellBuilder& builder, const Current& vector, NewFile& file,
                     std::span<const uint32_t> rows, std::span<const uint32_t> bounds) {
    const uint32_t rows_min = vector.settings.is_cold() ? 256 : 4096;
    GRAPE_ASSIGN(storage::BlobWriter* const out, file.create());
    cells::CellWriter writer = builder.writer(*out);
    for (size_t i = 1; i < bounds.size(); ++i)
        GRAPE_TRY(builder.add_tenant(writer, rows.subspan(bounds[i - 1], bounds[i] - bounds[i - 1]),
                                     rows_min));
    GRAPE_TRY(builder.end_tenants(writer));
    return writer.finish(vector.settings.id, {vector.settings.tenant_field, vector.checkpoint});
}

Status append_tenants(Host& host, const Current& vector, const cells::BuildOptions& options,
                      bool anew) {
    const IndexChoice choice{host.sizes, vector};
    GRAPE_ASSIGN(RowBitset rows, rows_to_write(choice, {}));
    const std::set<uint32_t> replaced = parts_to_replace(choice, rows.count(), anew);
    if (!replaced.empty()) {
        GRAPE_ASSIGN(rows, rows_to_write(choice, replaced));
    }
    if (!rows.any()) return {};
    GRAPE_ASSIGN(const GroupedRows grouped, group_rows(host, std::move(rows)));
    host.progress.building = grouped.rows.size();
    cells::CellBuilder builder(vector.settings.shape, false, places_of(vector), options);
    const uint64_t slice =
        std::max<uint64_t>(4 * host.sizes.draft_nodes_min, choice.vectors / 8 + 1);
    for (auto first = grouped.bounds.begin(); first + 1 != grouped.bounds.end();) {
        const auto last = std::lower_bound(first + 1, grouped.bounds.end() - 1, *first + slice);
        const std::unique_ptr<NewFile> out = host.new_file();
        GRAPE_TRY(write_tenants(builder, vector, *out, grouped.rows, {first, last + 1}));
        GRAPE_ASSIGN(const std::shared_ptr<CellFile> file, open_cells(host, vector, *out));
        const bool is_last = last + 1 == grouped.bounds.end();
        GRAPE_TRY(enter_tenants(host, *out, file, is_last ? replaced : std::set<uint32_t>()));
        first = last;
    }
    return {};
}

}  // namespace

Status build_tenants(Host& host, bool anew) {
    return run_cell_build(host, true,
                          [&](const Current& vector, const cells::BuildOptions& options, bool) {
                              return append_tenants(host, vector, options, anew);
                          });
}

}  // namespace grape::index::upkeep
