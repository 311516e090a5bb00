// Finds out how a CSV file is written, from its beginning. Thread-safe: a pure function.
#pragma once

#include <optional>
#include <string_view>

namespace grape::cli::input {

struct CsvDialect {
    char delimiter = ',';
    char line_end = '\n';
    bool is_aligned = false;  // the tables that psql prints: no quotes, and padding around cells
    bool has_space = false;   // after each delimiter
    size_t title_bytes = 0;   // before the header, as whole lines
    bool has_title = false;   // these lines are not all empty, or Excel's `sep=`
};

// `known_column` is the name of a column, or empty.
CsvDialect find_dialect(std::string_view start, std::optional<char> delimiter,
                        std::string_view known_column);

}  // namespace grape::cli::input
