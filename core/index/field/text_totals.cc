#include "core/index/field/text_totals.h"

#include "core/index/field/field_scan.h"
#include "core/index/field/token_weight.h"

namespace grape::index::field {

using base::Result;
using base::Status;

namespace {

// Finding the length of one row takes about as long as reading this many lengths in sequence.
constexpr uint64_t kRowsPerLookup = 64;

Result<TextTotals> sum(const FieldSection& section, const RowBitset& current) {
    TextTotals out;
    RowScan scan(section, RowScan::With::ordinals);
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) return out;
        if (current.test(scan.row())) out.add(scan.ordinal_count());
    }
}

RowBitset without(const RowBitset& from, const RowBitset& rows) {
    RowBitset out = from;
    out.and_not(rows);
    return out;
}

// The sets may differ in size.
bool are_same_rows(const RowBitset& a, const RowBitset& b) {
    if (a.size() > b.size()) return are_same_rows(b, a);
    return std::equal(a.words().begin(), a.words().end(), b.words().begin()) &&
           b.next(a.size()) == b.size();
}

// Calls visit(length) for each of the rows.
template <typename Visit>
Status visit_lengths(const FieldSection& section, const RowBitset& rows, Visit visit) {
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_ASSIGN(const uint32_t index, section.find_row(row));
        if (index == section.row_count()) return section.damaged("a row is missing");
        GRAPE_ASSIGN(const PartSpan span, section.forward_of(index));
        visit(span.size());
    }
    return {};
}

}  // namespace

void TextTotals::add(uint64_t tokens) {
    documents += tokens > 0 ? 1 : 0;
    length += round_count(tokens);
}

void TextTotals::remove(uint64_t tokens) {
    documents -= tokens > 0 ? 1 : 0;
    length -= round_count(tokens);
}

Result<TextTotals> TextTotalsCache::get(const FieldSection& section, const RowBitset& current) {
    const FieldHeader& header = section.header();
    std::shared_ptr<const Known> known;
    {
        const base::MutexLock lock(mutex_);
        known = known_;
    }
    if (known != nullptr && are_same_rows(known->rows, current)) return known->totals;
    if (known == nullptr) known = std::make_shared<const Known>();
    const RowBitset added = without(current, known->rows), removed = without(known->rows, current);
    const uint64_t changes = uint64_t{added.count()} + removed.count();
    if (changes == 0) return known->totals;
    TextTotals totals = known->totals;
    if (changes * kRowsPerLookup < header.rows) {
        GRAPE_TRY(visit_lengths(section, added, [&](uint64_t length) { totals.add(length); }));
        GRAPE_TRY(visit_lengths(section, removed, [&](uint64_t length) { totals.remove(length); }));
    } else {
        GRAPE_ASSIGN(totals, sum(section, current));
    }
    auto made = std::make_shared<const Known>(Known{current, totals});
    const base::MutexLock lock(mutex_);
    known_ = std::move(made);
    counts_.clear();
    return totals;
}

Result<uint64_t> TextTotalsCache::count_rows(const FieldSection& section, const RowBitset& current,
                                             PartSpan postings) {
    constexpr size_t kCountsMax = 4096;
    const bool is_long = postings.size() > current.words().size() / 2;  // worth comparing the rows
    if (is_long) {
        const base::MutexLock lock(mutex_);
        const auto found = counts_.find(postings.begin);
        if (found != counts_.end() && are_same_rows(known_->rows, current)) return found->second;
    }
    uint64_t count = 0;
    GRAPE_TRY(for_each_posting(section, postings, [&](std::span<const uint32_t> rows) {
        for (const uint32_t row : rows) count += current.test(row) ? 1 : 0;
        return Status();
    }));
    if (!is_long) return count;
    const base::MutexLock lock(mutex_);
    if (known_ != nullptr && counts_.size() < kCountsMax && are_same_rows(known_->rows, current))
        counts_[postings.begin] = count;
    return count;
}

size_t TextTotalsCache::heap_bytes() const {
    const base::MutexLock lock(mutex_);
    return known_ == nullptr ? 0 : known_->rows.heap_bytes();
}

}  // namespace grape::index::field
