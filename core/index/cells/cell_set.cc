#include "core/index/cells/cell_set.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/radix.h"

namespace grape::index::cells {
namespace {

using base::Status;

constexpr uint8_t kNoPart = UINT8_MAX;

// For each row: the newest part that has it. Only its entry there can be for its current vector.
base::Result<std::vector<uint8_t>> newest_parts(std::span<const CellSet::Part> parts,
                                                uint32_t rows_high) {
    const auto version_of = [](const CellSet::Part& part) { return part.file->facts().version; };
    if (parts.size() >= kNoPart || !std::ranges::is_sorted(parts, {}, version_of))
        return parts.back().file->damaged("the files are not in the order of their versions");
    std::vector<uint8_t> out(rows_high, kNoPart);
    for (size_t number = 0; number < parts.size(); ++number) {
        GRAPE_TRY(parts[number].file->for_each_row([&](uint32_t, uint32_t row) {
            if (row < rows_high) out[row] = static_cast<uint8_t>(number);
        }));
    }
    return out;
}

// Returns the part that has an entry for this vector, or null.
CellSet::Part* part_with(const VectorEntry& vector, std::span<CellSet::Part> parts,
                         std::span<const uint8_t> newest) {
    const uint8_t number = vector.row < newest.size() ? newest[vector.row] : kNoPart;
    const bool has = number != kNoPart && vector.version <= parts[number].file->facts().version;
    return has ? &parts[number] : nullptr;
}

// For files that have all vectors up to a version.
Status mark_until(uint64_t version, uint64_t newest, SegmentView& segment, uint64_t writer) {
    if (newest <= version) {
        for (uint32_t at = 0; at < segment.length; ++at) segment.partitioned.set(at, writer);
        segment.deleted_partitioned = segment.deleted.count();
        return {};
    }
    return for_each_current(segment, [&](uint32_t position, const VectorEntry& vector) {
        if (vector.version <= version) segment.partitioned.set(position, writer);
        return Status();
    });
}

}  // namespace

base::Result<CellSet> CellSet::of(std::vector<Part> parts, std::span<SegmentView> segments,
                                  uint32_t rows_high,
                                  const std::function<uint64_t(const SegmentView&)>& newest) {
    if (parts.empty()) return CellSet();
    const CellFile& last = *parts.back().file;
    const bool has_graph = std::ranges::any_of(
        segments, [](const SegmentView& each) { return !each.indexed.empty(); });
    const bool needs_table =
        !last.is_multi() && (has_graph || last.is_by_tenant() || !last.is_cold());
    const bool has_all = newest && last.facts().complete_files == parts.size() && !needs_table;
    std::vector<uint8_t> numbers;
    if (!has_all) {
        GRAPE_ASSIGN(numbers, newest_parts(parts, rows_high));
    }
    for (Part& part : parts) {
        part.listed = has_all ? part.file->rows() : 0;
        part.has_marks = has_all;
    }
    field::RowBitset listed(needs_table ? rows_high : 0);
    const uint64_t writer = base::next_writer();
    for (SegmentView& segment : segments) {
        if (!last.is_by_tenant()) {
            segment.partitioned = {};
            segment.deleted_partitioned = 0;
        }
        const auto add = [&](uint32_t position, const VectorEntry& vector) {
            Part* const part = part_with(vector, parts, numbers);
            if (part == nullptr) return Status();
            listed.set(vector.row);
            ++part->listed;
            if (last.is_by_tenant() || segment.indexed.test(position)) return Status();
            segment.partitioned.set(position, writer);
            part->has_marks = true;
            return Status();
        };
        GRAPE_TRY(has_all ? mark_until(last.facts().version, newest(segment), segment, writer)
                          : for_each_current(segment, add));
    }
    CellSet out;
    out.parts_ = std::move(parts);
    if (needs_table) GRAPE_TRY(out.make_table(std::move(listed), numbers));
    out.remove_unused();
    GRAPE_TRY(out.find_newer(rows_high));
    return out;
}

Status CellSet::make_table(field::RowBitset listed, std::span<const uint8_t> newest) {
    rows_ = listed.size();
    const auto table =
        std::make_shared<Table>(Table{std::vector(rows_, no_home), std::move(listed)});
    uint64_t end = 0;
    for (size_t number = 0; number < parts_.size(); ++number) {
        Part& part = parts_[number];
        part.first_home = static_cast<uint32_t>(end);
        end += part.file->rows();
        if (end >= no_home) return part.file->damaged("there are too many entries");
        GRAPE_TRY(part.file->for_each_row([&](uint32_t home, uint32_t row) {
            if (table->rows.test(row) && newest[row] == number)
                table->homes[row] = part.first_home + home;
        }));
    }
    while (table->first_gap < rows_ && table->homes[table->first_gap] != no_home)
        ++table->first_gap;
    homes_ = table->homes.data();
    table_ = table;
    return {};
}

Status CellSet::find_newer(uint32_t rows_high) {
    std::shared_ptr<field::RowBitset> newer;
    for (auto part = parts_.rbegin(); part != parts_.rend(); ++part) {
        part->newer = newer;
        if (part + 1 == parts_.rend() || part->file->is_by_tenant()) break;
        newer = std::make_shared<field::RowBitset>(newer ? *newer : field::RowBitset(rows_high));
        GRAPE_TRY(part->file->for_each_row([&newer](uint32_t, uint32_t row) { newer->set(row); }));
    }
    return {};
}

uint64_t CellSet::current(std::span<const SegmentView> segments) const {
    uint64_t sum = 0;
    if (has_table()) {
        for (const Part& part : parts_) sum += part.listed;
    } else if (!empty()) {
        for (const SegmentView& segment : segments) sum += segment.current_partitioned();
    }
    return sum;
}

uint64_t CellSet::rows() const {
    uint64_t sum = 0;
    for (const Part& part : parts_) sum += part.file->rows();
    return sum;
}

void CellSet::remove_unused() {
    std::erase_if(parts_, [](const Part& part) { return part.listed == 0; });
}

std::vector<uint32_t> CellSet::unlisted(const field::RowBitset& rows) const {
    std::vector<uint32_t> out;
    const std::span<const uint64_t> wanted = rows.words(), known = table_->rows.words();
    // Usually only the newest rows lack a home.
    const uint32_t first = outdated_.empty() ? table_->first_gap / 64 : 0;
    for (uint32_t i = first; i < wanted.size(); ++i) {
        const uint64_t listed = i < known.size() ? known[i] & ~outdated_.word(i) : 0;
        for (uint64_t word = wanted[i] & ~listed; word != 0; word &= word - 1)
            out.push_back(i * 64 + static_cast<uint32_t>(std::countr_zero(word)));
    }
    return out;
}

field::RowBitset CellSet::homes_of(std::span<const uint32_t> rows) const {
    field::RowBitset out(homes_end());
    // The lookups have a loop of their own, so that their cache misses overlap.
    constexpr size_t kAtOnce = 256;
    for (size_t first = 0; first < rows.size(); first += kAtOnce) {
        const auto some = rows.subspan(first, std::min(kAtOnce, rows.size() - first));
        uint32_t homes[kAtOnce];
        const uint32_t* const table = homes_;
        const uint32_t sure = outdated_.empty() ? rows_ : 0;
        for (size_t i = 0; i < some.size(); ++i)
            homes[i] = some[i] < sure ? table[some[i]] : home_of(some[i]);
        out.set({homes, some.size()});
    }
    return out;
}

// The files and the listed rows determine the homes.
std::shared_ptr<const field::RowBitset> CellSet::cached_homes(const field::RowBitset& rows,
                                                              field::BitsetCache& cache) const {
    field::RowBitset own = table_->rows;
    own.and_with(rows);
    for (size_t i = 0; !outdated_.empty() && i < own.words().size(); ++i)
        own.set_word(i, own.words()[i] & ~outdated_.word(i));
    const base::Bytes bytes(reinterpret_cast<const uint8_t*>(own.words().data()),
                            own.words().size_bytes());
    std::string key = base::cat("homes ", base::checksum(bytes));
    for (const Part& part : parts_)
        key += base::cat(" ", part.file->blob().identity().file_number, ":", part.first_home);
    const uint64_t file = parts_.back().file->blob().identity().file_number;
    std::shared_ptr<const field::RowBitset> found = cache.find(file, key);
    if (found != nullptr || !cache.note_use(file, key)) return found;
    found = std::make_shared<field::RowBitset>(homes_of(own.list(own.count())));
    cache.insert(file, key, found);
    return found;
}

const CellSet::Part& CellSet::part_of(uint32_t home) const {
    GRAPE_DCHECK(home < homes_end());
    return *(std::ranges::upper_bound(parts_, home, {}, &Part::first_home) - 1);
}

bool CellSet::is_damaged() const {
    return std::ranges::any_of(parts_, [](const Part& part) { return part.file->is_damaged(); });
}

Status CellSet::mark_deleted(const SegmentView& segment, uint32_t position, uint64_t writer) {
    if (!has_table()) return {};
    uint32_t row = 0;
    GRAPE_TRY(segment.data->rows(position, std::span(&row, 1)));
    const uint32_t home = home_of(row);
    if (home == no_home) return {};
    outdated_.set(row, writer);
    --parts_[static_cast<size_t>(&part_of(home) - parts_.data())].listed;
    return {};
}

// The files may have more vectors than are marked, if a graph had them and is gone.
Status CellSet::verify(std::span<const SegmentView> segments, uint32_t rows_high) const {
    if (empty()) return {};
    for (const Part& part : parts_) GRAPE_TRY(part.file->verify());
    std::vector<SegmentView> marked(segments.begin(), segments.end());
    GRAPE_ASSIGN(const CellSet again, of(parts_, marked, rows_high));
    uint64_t wrong = 0;
    if (has_table() && (again.has_table() || again.empty())) {
        wrong += again.current(marked) != current(segments) ? 1 : 0;
        for (uint32_t row = 0; row < std::max(rows_, rows_high); ++row)
            wrong += (home_of(row) == no_home) != (again.home_of(row) == no_home) ? 1 : 0;
    }
    for (size_t i = 0; i < marked.size() && !parts_.back().file->is_by_tenant(); ++i) {
        uint32_t deleted = 0;
        for (uint32_t at = 0; at < segments[i].length; ++at) {
            if (!segments[i].partitioned.test(at) || marked[i].partitioned.test(at)) continue;
            deleted += segments[i].deleted.test(at) ? 1 : 0;
            wrong += segments[i].deleted.test(at) ? 0 : 1;
        }
        wrong += deleted != segments[i].deleted_partitioned ? 1 : 0;
    }
    return wrong == 0 ? Status()
                      : parts_.back().file->damaged(base::cat(wrong, " flags are wrong"));
}

size_t CellSet::heap_bytes() const {
    size_t sum = rows_ * sizeof(uint32_t) + rows_ / 8;
    for (const Part& part : parts_)
        sum += part.file->heap_bytes() + (part.newer ? part.newer->heap_bytes() : 0);
    return sum;
}

}  // namespace grape::index::cells
