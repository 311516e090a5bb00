#include "core/index/list/list_set.h"

#include <algorithm>

namespace grape::index::list {
namespace {

using base::Status;

constexpr uint16_t kNoPart = UINT16_MAX;

// For each row: the first part that was written when it had its current vector.
base::Result<std::vector<uint16_t>> first_parts(std::span<const ListSet::Part> parts,
                                                std::span<const SegmentView> segments) {
    const auto version_of = [](const ListSet::Part& part) { return part.file->facts().version; };
    if (parts.size() >= kNoPart || !std::ranges::is_sorted(parts, {}, version_of))
        return parts.back().file->damaged("the files are not in the order of their versions");
    std::vector<uint16_t> out;
    for (const SegmentView& segment : segments) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t, const VectorEntry& entry) {
            if (entry.version > version_of(parts.back())) return Status();
            if (entry.row >= out.size()) out.resize(size_t{entry.row} + 1, kNoPart);
            out[entry.row] = static_cast<uint16_t>(
                std::ranges::lower_bound(parts, entry.version, {}, version_of) - parts.begin());
            return Status();
        }));
    }
    return out;
}

}  // namespace

base::Result<ListSet> ListSet::of(std::vector<Part> parts, std::span<const SegmentView> segments) {
    constexpr uint32_t kRowsAtOnce = 8192;
    if (parts.empty()) return ListSet();
    GRAPE_ASSIGN(const std::vector<uint16_t> firsts, first_parts(parts, segments));
    const auto table =
        std::make_shared<Table>(Table{std::vector(firsts.size(), no_entry),
                                      field::RowBitset(static_cast<uint32_t>(firsts.size()))});
    uint64_t end = 0;
    for (Part& part : parts) {
        part.first_entry = static_cast<uint32_t>(end);
        end += part.file->entries();
        if (end >= no_entry) return part.file->damaged("there are too many entries");
    }
    std::vector<uint32_t> rows;
    for (size_t number = parts.size(); number-- != 0;) {
        Part& part = parts[number];
        part.listed = 0;
        for (uint32_t first = 0; first < part.file->entries();) {
            rows.resize(std::min(kRowsAtOnce, part.file->entries() - first));
            GRAPE_TRY(part.file->read_rows(first, rows));
            for (const uint32_t row : rows) {
                const uint32_t entry = part.first_entry + first++;
                if (row >= firsts.size() || firsts[row] > number || table->rows.test(row)) continue;
                table->entries[row] = entry;
                table->rows.set(row);
                ++part.listed;
            }
        }
    }
    ListSet out;
    out.parts_ = std::move(parts);
    out.entries_ = table->entries.data();
    out.rows_ = table->rows.size();
    out.table_ = table;
    out.remove_unused();
    return out;
}

void ListSet::remove_unused() {
    std::erase_if(parts_, [](const Part& part) { return part.listed == 0; });
}

std::vector<uint32_t> ListSet::unlisted(const field::RowBitset& rows) const {
    std::vector<uint32_t> out;
    const std::span<const uint64_t> wanted = rows.words(), known = table_->rows.words();
    for (uint32_t i = 0; i < wanted.size(); ++i) {
        const uint64_t listed = i < known.size() ? known[i] & ~outdated_.word(i) : 0;
        for (uint64_t word = wanted[i] & ~listed; word != 0; word &= word - 1)
            out.push_back(i * 64 + static_cast<uint32_t>(std::countr_zero(word)));
    }
    return out;
}

const ListSet::Part& ListSet::part_of(uint32_t entry) const {
    GRAPE_DCHECK(entry < entries_end());
    return *(std::ranges::upper_bound(parts_, entry, {}, &Part::first_entry) - 1);
}

uint32_t ListSet::listed() const {
    uint32_t sum = 0;
    for (const Part& part : parts_) sum += part.listed;
    return sum;
}

bool ListSet::is_damaged() const {
    return std::ranges::any_of(parts_, [](const Part& part) { return part.file->is_damaged(); });
}

Status ListSet::mark_deleted(const SegmentView& segment, uint32_t position, uint64_t writer) {
    if (empty()) return {};
    uint32_t row = 0;
    GRAPE_TRY(segment.data->rows(position, std::span(&row, 1)));
    const uint32_t entry = entry_of(row);
    if (entry == no_entry) return {};
    outdated_.set(row, writer);
    --parts_[static_cast<size_t>(&part_of(entry) - parts_.data())].listed;
    return {};
}

Status ListSet::verify(std::span<const SegmentView> segments) const {
    for (const Part& part : parts_) GRAPE_TRY(part.file->verify());
    GRAPE_ASSIGN(const ListSet again, of(parts_, segments));
    uint64_t wrong = again.listed() != listed() ? 1 : 0;
    for (uint32_t row = 0; row < std::max(rows_, again.rows_); ++row)
        wrong += (entry_of(row) == no_entry) != (again.entry_of(row) == no_entry) ? 1 : 0;
    return wrong == 0 ? Status()
                      : parts_.back().file->damaged(base::cat(wrong, " flags are wrong"));
}

size_t ListSet::heap_bytes() const {
    size_t sum = rows_ * sizeof(uint32_t) + rows_ / 8;
    for (const Part& part : parts_) sum += part.file->heap_bytes();
    return sum;
}

}  // namespace grape::index::list
