// StrayQuotes notices rows that a cell in quotes has swallowed. Many programs write no quoting, so
// a text can begin with a quote that happens to be closed in a later row. Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>

#include "tools/grape/input/csv_cells.h"

namespace grape::cli::input {

class StrayQuotes {
  public:
    // Looks at the current row.
    void add(const CsvCells& cells);
    // Returns the line of the first row that consists of several whole rows.
    std::optional<uint64_t> line() const;

  private:
    uint64_t suspects_ = 0, others_ = 0;  // rows with several lines
    uint64_t first_line_ = 0;
    bool has_escaped_quotes_ = false, has_bare_quotes_ = false;
};

}  // namespace grape::cli::input
