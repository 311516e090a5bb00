// EntryRun: the entries of neighbouring rows in one segment of a payload index, unpacked together.
// A scan reads them faster this way than one by one.
// Not thread-safe: belongs to one request. The section must outlive it.
#pragma once

#include "core/index/field/field_section.h"

namespace grape::query::column {

class EntryRun {
  public:
    // As FieldSource::read(). `out` must be what the previous call has left, if `is_kept`.
    base::Result<bool> read(const index::field::FieldSection& section, uint32_t row, bool is_kept,
                            index::field::FieldValues& out);

    // The rows of other sections may have too many values for one run.
    static bool suits(const index::field::FieldSection& section) {
        return section.header().keys_per_row_max <= kValuesPerRowMax;
    }

  private:
    static constexpr size_t kValuesPerRowMax = 64;

    // Unpacks the entries from `index` to the end of their block.
    base::Status load(const index::field::FieldSection& section, uint32_t index);

    std::vector<uint32_t> rows_, facts_, ordinals_;
    std::vector<uint64_t> offsets_;         // in the forward column, with the end of the last row
    size_t at_ = 0;                         // the entry of the previous call
    std::optional<uint32_t> only_ordinal_;  // of that entry, if it has exactly one
};

}  // namespace grape::query::column
