#include "core/query/column/entry_run.h"

#include <algorithm>

namespace grape::query::column {

using base::Result;
using base::Status;
using index::field::FieldSection;

Status EntryRun::load(const FieldSection& section, uint32_t index) {
    constexpr size_t kBlock = index::field::packed::kBlockNumbers;
    const size_t count = std::min<size_t>(section.row_count() - index, kBlock - index % kBlock);
    rows_.clear();  // until all is read
    at_ = 0;
    facts_.resize(count);
    GRAPE_TRY(section.read_facts(index, facts_));
    GRAPE_TRY(section.forward_offsets(index, count, offsets_));
    const uint64_t values = offsets_.back() - offsets_.front();
    if (values > count * kValuesPerRowMax) return section.damaged("a row has too many values");
    ordinals_.resize(static_cast<size_t>(values));
    GRAPE_TRY(section.read_forward(offsets_.front(), ordinals_));
    std::vector<uint32_t> rows(count);
    GRAPE_TRY(section.read_rows(index, rows));
    rows_ = std::move(rows);
    return {};
}

Result<bool> EntryRun::read(const FieldSection& section, uint32_t row, bool is_kept,
                            index::field::FieldValues& out) {
    GRAPE_DCHECK(suits(section));
    const std::optional<uint32_t> kept = std::exchange(only_ordinal_, std::nullopt);
    if (rows_.empty() || row < rows_[at_] || row > rows_.back()) {
        GRAPE_ASSIGN(const uint32_t index, section.find_row(row));
        if (index == section.row_count()) return false;
        GRAPE_TRY(load(section, index));
    }
    while (at_ + 1 < rows_.size() && rows_[at_] < row) ++at_;
    if (rows_[at_] != row) return false;
    const auto ordinals =
        std::span(ordinals_).subspan(static_cast<size_t>(offsets_[at_] - offsets_.front()),
                                     static_cast<size_t>(offsets_[at_ + 1] - offsets_[at_]));
    if (!is_kept || ordinals.size() != 1 || kept != ordinals[0]) {
        out.clear();
        for (const uint32_t ordinal : ordinals) {
            GRAPE_ASSIGN(const FieldSection::HeldKey held, section.key(ordinal));
            out.add(held.key());
        }
    }
    out.facts = index::field::FieldFacts::unpack(facts_[at_]);
    if (ordinals.size() == 1) only_ordinal_ = ordinals[0];
    return true;
}

}  // namespace grape::query::column
