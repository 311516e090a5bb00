// Finds out how a CSV file is written, from its beginning. Thread-safe: a pure function.
#pragma once

#include <optional>
#include <string_view>

namespace grape::cli::input {

struct CsvDialect {
    char delimiter = ',';
    char line_end = '\n';
    bool has_quotes = true;   // otherwise a quote is an ordinary character
    bool is_aligned = false;  // the tables that psql prints, with padding around cells
    bool has_space = false;   // after each delimiter
    size_t title_bytes = 0;   // before the header, as whole lines
    bool has_title = false;   // these lines are not all empty, or Excel's `sep=`
};

// What the user has said about a file.
struct CsvHints {
    std::optional<char> delimiter;
    std::string_view known_column;  // the name of a column, or empty
    bool has_header = true, has_quotes = true;
};

CsvDialect find_dialect(std::string_view start, const CsvHints& hints);

}  // namespace grape::cli::input
