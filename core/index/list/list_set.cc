#include "core/index/list/list_set.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/radix.h"

namespace grape::index::list {
namespace {

using base::Status;

constexpr uint8_t kNoPart = UINT8_MAX;

// For each row: the newest part that has it. Only its entry there can be for its current vector.
base::Result<std::vector<uint8_t>> newest_parts(std::span<const ListSet::Part> parts,
                                                uint32_t rows_high) {
    const auto version_of = [](const ListSet::Part& part) { return part.file->facts().version; };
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
ListSet::Part* part_with(const VectorEntry& vector, std::span<ListSet::Part> parts,
                         std::span<const uint8_t> newest) {
    const uint8_t number = vector.row < newest.size() ? newest[vector.row] : kNoPart;
    const bool has = number != kNoPart && vector.version <= parts[number].file->facts().version;
    return has ? &parts[number] : nullptr;
}

// For partitions that have all vectors up to a version.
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

base::Result<ListSet> ListSet::of(std::vector<Part> parts, std::span<const SegmentView> segments,
                                  uint32_t rows_high) {
    if (parts.empty()) return ListSet();
    GRAPE_ASSIGN(const std::vector<uint8_t> newest, newest_parts(parts, rows_high));
    const auto table = std::make_shared<Table>(
        Table{std::vector(rows_high, no_entry), field::RowBitset(rows_high)});
    for (const SegmentView& segment : segments) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t, const VectorEntry& vector) {
            if (part_with(vector, parts, newest) != nullptr) table->rows.set(vector.row);
            return Status();
        }));
    }
    uint64_t end = 0;
    for (size_t number = 0; number < parts.size(); ++number) {
        Part& part = parts[number];
        GRAPE_DCHECK(part.file->is_packed());
        part.first_entry = static_cast<uint32_t>(end);
        part.listed = 0;
        end += part.file->entries();
        if (end >= no_entry) return part.file->damaged("there are too many entries");
        GRAPE_TRY(part.file->for_each_row([&](uint32_t entry, uint32_t row) {
            if (!table->rows.test(row) || newest[row] != number || table->entries[row] != no_entry)
                return;
            table->entries[row] = part.first_entry + entry;
            ++part.listed;
        }));
    }
    while (table->first_gap < rows_high && table->entries[table->first_gap] != no_entry)
        ++table->first_gap;
    ListSet out;
    out.parts_ = std::move(parts);
    out.entries_ = table->entries.data();
    out.rows_ = rows_high;
    out.table_ = table;
    out.remove_unused();
    return out;
}

base::Result<ListSet> ListSet::mark(std::vector<Part> parts, std::span<SegmentView> segments,
                                    uint32_t rows_high,
                                    const std::function<uint64_t(const SegmentView&)>& newest) {
    if (parts.empty()) return ListSet();
    const ListFacts& last = parts.back().file->facts();
    const bool has_all =
        newest && last.complete_files == parts.size() &&
        std::ranges::all_of(segments, [](const SegmentView& each) { return each.indexed.empty(); });
    std::vector<uint8_t> numbers;
    if (!has_all) {
        GRAPE_ASSIGN(numbers, newest_parts(parts, rows_high));
    }
    for (Part& part : parts) part.listed = has_all ? part.file->rows() : 0;
    const uint64_t writer = base::next_writer();
    for (SegmentView& segment : segments) {
        segment.partitioned = {};
        segment.deleted_partitioned = 0;
        if (has_all) GRAPE_TRY(mark_until(last.version, newest(segment), segment, writer));
        if (has_all || segment.unindexed() == 0) continue;
        GRAPE_TRY(for_each_current(segment, [&](uint32_t position, const VectorEntry& vector) {
            Part* const part = part_with(vector, parts, numbers);
            if (part == nullptr || segment.indexed.test(position)) return Status();
            segment.partitioned.set(position, writer);
            ++part->listed;
            return Status();
        }));
    }
    ListSet out;
    out.parts_ = std::move(parts);
    out.remove_unused();
    std::shared_ptr<field::RowBitset> newer;
    for (auto part = out.parts_.rbegin(); part != out.parts_.rend(); ++part) {
        GRAPE_DCHECK(!part->file->is_packed());
        part->newer = newer;
        if (part + 1 == out.parts_.rend()) break;
        newer = std::make_shared<field::RowBitset>(newer ? *newer : field::RowBitset(rows_high));
        GRAPE_TRY(part->file->for_each_row([&newer](uint32_t, uint32_t row) { newer->set(row); }));
    }
    return out;
}

uint64_t ListSet::rows() const {
    uint64_t sum = 0;
    for (const Part& part : parts_) sum += part.file->rows();
    return sum;
}

void ListSet::remove_unused() {
    std::erase_if(parts_, [](const Part& part) { return part.listed == 0; });
}

std::vector<uint32_t> ListSet::unlisted(const field::RowBitset& rows) const {
    std::vector<uint32_t> out;
    const std::span<const uint64_t> wanted = rows.words(), known = table_->rows.words();
    // Usually only the newest rows lack an entry.
    const uint32_t first = outdated_.empty() ? table_->first_gap / 64 : 0;
    for (uint32_t i = first; i < wanted.size(); ++i) {
        const uint64_t listed = i < known.size() ? known[i] & ~outdated_.word(i) : 0;
        for (uint64_t word = wanted[i] & ~listed; word != 0; word &= word - 1)
            out.push_back(i * 64 + static_cast<uint32_t>(std::countr_zero(word)));
    }
    return out;
}

field::RowBitset ListSet::entries_of(std::span<const uint32_t> rows,
                                     std::vector<uint32_t>& unlisted) const {
    field::RowBitset out(entries_end());
    // The lookups have a loop of their own, so that their cache misses overlap.
    constexpr size_t kAtOnce = 256;
    for (size_t first = 0; first < rows.size(); first += kAtOnce) {
        const auto some = rows.subspan(first, std::min(kAtOnce, rows.size() - first));
        uint32_t entries[kAtOnce];
        const uint32_t* const table = entries_;
        const uint32_t sure = outdated_.empty() ? rows_ : 0;
        for (size_t i = 0; i < some.size(); ++i)
            entries[i] = some[i] < sure ? table[some[i]] : entry_of(some[i]);
        out.set({entries, some.size()});
        if (std::count(entries, entries + some.size(), no_entry) == 0) continue;
        for (size_t i = 0; i < some.size(); ++i) {
            if (entries[i] == no_entry) unlisted.push_back(some[i]);
        }
    }
    return out;
}

// The files and the listed rows determine the entries.
std::shared_ptr<const field::RowBitset> ListSet::cached_entries(const field::RowBitset& rows,
                                                                field::BitsetCache& cache) const {
    field::RowBitset own = table_->rows;
    own.and_with(rows);
    for (size_t i = 0; !outdated_.empty() && i < own.words().size(); ++i)
        own.set_word(i, own.words()[i] & ~outdated_.word(i));
    const base::Bytes bytes(reinterpret_cast<const uint8_t*>(own.words().data()),
                            own.words().size_bytes());
    std::string key = base::cat("entries ", base::checksum(bytes));
    for (const Part& part : parts_)
        key += base::cat(" ", part.file->blob().identity().file_number, ":", part.first_entry);
    const uint64_t file = parts_.back().file->blob().identity().file_number;
    std::shared_ptr<const field::RowBitset> found = cache.find(file, key);
    if (found != nullptr || !cache.note_use(file, key)) return found;
    std::vector<uint32_t> none;
    found = std::make_shared<field::RowBitset>(entries_of(own.list(own.count()), none));
    GRAPE_DCHECK(none.empty());
    cache.insert(file, key, found);
    return found;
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

// Partitions may have more vectors than are marked, if a graph had them and is gone.
Status ListSet::verify(std::span<const SegmentView> segments, uint32_t rows_high) const {
    if (empty()) return {};
    for (const Part& part : parts_) GRAPE_TRY(part.file->verify());
    uint64_t wrong = 0;
    if (parts_.front().file->is_packed()) {
        GRAPE_ASSIGN(const ListSet again, of(parts_, segments, rows_high));
        wrong += again.listed() != listed() ? 1 : 0;
        for (uint32_t row = 0; row < std::max(rows_, rows_high); ++row)
            wrong += (entry_of(row) == no_entry) != (again.entry_of(row) == no_entry) ? 1 : 0;
    } else {
        std::vector<SegmentView> again(segments.begin(), segments.end());
        GRAPE_TRY(mark(parts_, again, rows_high).status());
        for (size_t i = 0; i < again.size(); ++i) {
            uint32_t deleted = 0;
            for (uint32_t at = 0; at < segments[i].length; ++at) {
                if (!segments[i].partitioned.test(at) || again[i].partitioned.test(at)) continue;
                deleted += segments[i].deleted.test(at) ? 1 : 0;
                wrong += segments[i].deleted.test(at) ? 0 : 1;
            }
            wrong += deleted != segments[i].deleted_partitioned ? 1 : 0;
        }
    }
    return wrong == 0 ? Status()
                      : parts_.back().file->damaged(base::cat(wrong, " flags are wrong"));
}

size_t ListSet::heap_bytes() const {
    size_t sum = rows_ * sizeof(uint32_t) + rows_ / 8;
    for (const Part& part : parts_)
        sum += part.file->heap_bytes() + (part.newer ? part.newer->heap_bytes() : 0);
    return sum;
}

}  // namespace grape::index::list
